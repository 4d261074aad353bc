"""The questions. The file by_WAY.py says what a question looks like in each way of asking."""

import shlex
from urllib.parse import quote


def both(*questions: str) -> list[str]:
    """Each question as text and as JSON."""
    return [question + form for question in questions for form in ("", " --json")]


# ---- what is wrong: for all scenes

VERDICT = ["--check", "--once", "--json", "--metrics", "--once --size 80x24", "--once --size 160x50 --ascii", "--orders"]
VERDICT_ROUTES = ["/health", "/overview"]
VERDICT_KEYS = ["start 120x36", "a", "l"]
BANNER = ["#state .state", "title"]
CHAT = ["slack", "teams", "google_chat", "discord", "test slack", "test teams", "test google_chat", "test discord", "refused"]

# ---- the command line

FILTERS = ["--open", "--overdue", "--status paid", "--status payed", "--min-total 150 --max-total 160", "--after 30m",
           "--after '2026-06-01 09:00' --before 2026-06-01T09:20:00Z", "--waits-for mail --after 1h",
           "--field Country=FR --after 1h"]
REFUSAL_FILTERS = ["--open --after 2h", "--cause postcode --min-total 100", "--exact-cause timeout --by-cause",
                   "--reason DESERIALIZE", "--service shipping --by-cause", "--field Country=FR --by-cause",
                   "--like 'the address of # has no postcode' --before 3h"]
VIEWS = ["orders", "events", "refusals", "services", "actions", "fields"]
QUERIES = ["SELECT id FROM orders WHERE status = 'payed'", 'SELECT id FROM orders WHERE status = "paid" ORDER BY 1 LIMIT 3',
           "SELECT count(*) FROM events WHERE time > datetime('2026-06-01 11:00')", "SELECT nothing FROM orders",
           "DELETE FROM orders"]
REPORTS = [
    *both("report --since 2h", "report --no-history"), "check --fail-on crit",
    "check --warn-success 100 --crit-latency 1 --warn-latency 1", "metrics --output metrics.prom", "$ cat metrics.prom",
    *(f"--once --size {size}" for size in ("40x10", "60x18", "100x30", "200x60")),
]


def lists(incident: str) -> list[str]:
    return [
        *both("orders", "overdue", "refused", "refused --by-cause", "services", "incidents", "routes"),
        *both("orders --since 1h", "refused --since 1h", f"orders --incident {incident}", "orders --open --after 30m"),
        *(f"orders {options}" for options in FILTERS),
        *(f"refused {options}" for options in REFUSAL_FILTERS),
        *(f"sql 'SELECT * FROM {view} ORDER BY 1, 2, 3, 4 LIMIT 300' --csv" for view in VIEWS),
        *both("sql 'SELECT status, count(*), round(sum(total), 2), NULL FROM orders GROUP BY 1'"),
        *(f"sql {shlex.quote(query)}" for query in QUERIES),
        "--merge --since 10m", "--index",
    ]


def stories(ids: list[str]) -> list[str]:
    return [f"order '{id}'" for id in ids] + [f"order '{id}' --json" for id in ids[:3]]


def actions(order: str, refused: str) -> list[str]:
    """Changes the files, and asks what has become of an open order and of one with an open refusal."""
    return [
        f"--note 'the customer has called' --order {order}", "--note hello --order nobody",
        f"--close --order {order}", f"--close --order {order} --note 'paid in cash'", f"order {order}",
        f"--unclose --order {order}", f"--unclose --order {order}",
        f"--dismiss --order {refused} --note 'a test order'", f"order {refused}", f"--reopen --order {refused}",
        f"--close --order {refused} --note 'sent by hand'", f"order {refused}", "--dismiss --cause postcode --after 2h",
        "--dismiss --cause 'no such cause'", "--dismiss --refusal 'nowhere/0 @1'",
        *both("refused --after 2h"), "orders",
        "sql 'SELECT * FROM actions'", "$ cat *.actions */*.actions *.dismissed 2>/dev/null | tail -n 40",
    ]


def endings(*ids: str) -> list[str]:
    """Changes the settings of a trace."""
    changes = [f"--ending {id}={ending}" for id in ids for ending in ("failed", "done", "open")]
    return [*changes, "$ cat trace.yaml", f"--ending {ids[0]}=done --ending {ids[1]}=failed --force", "--ending nobody=done",
            f"--ending {ids[0]}=perhaps", "routes", "--confirm", "--confirm", "$ cat trace.yaml", "routes", "orders"]


COMMON_OPTIONS = ["--help", "--help all", "--version", "--print-config", "--print-config --porcelain", "--no-such-option",
                  "-s monitor.sucess_warn=1"]
USAGE = [
    *(program + option for program in ("", "producer ", "tracker ") for option in COMMON_OPTIONS),
    "", "--act", "--overdue --act", "oders", "help", "order", "orders paid", "refused --help", "sql", "order A-1 A-2",
    "--once --size 3x3", "--after yesterday --orders", "--test-message", "--since soon", "--events a --events b --log c",
    "--crit-success 99 --warn-success 50 --check", "metrics --output tracker.events", "--color sometimes",
]

# ---- the routes

LIST_ARGUMENTS = ["", "open&sort=-total", "overdue&sort=since", "status=paid&status=packed&sort=customer&page=2",
                  "min=150&max=160&sort=status", "waits_for=mail&rows=5", "field=Country=FR&rows=5&no_common",
                  "field=Nothing=1", "incident=20200101-0000-000000", "sort=nothing", "refused", "refused&open&sort=-total",
                  "refused&cause_contains=postcode&sort=id", "refused&reason=PROCESS&overdue"]
FIGURE_ROUTES = ["/json", "/metrics", "/metrics as application/openmetrics-text", "/json without key", "/health without key"]


def routes(searches: list[str], incident: str) -> list[str]:
    return [
        "/overdue?first=20", "/refused?first=40", "/refused?by=cause", "/services", "/routes", "/routes?first=2",
        "/incidents", "/incidents?days=3&first=1", "/incidents?days=0", f"/incidents?incident={incident}",
        "/chart", "/chart?days=7", "/chart?days=30", "/causes", "/causes?service=shipping", "/acting", "/nowhere",
        *(f"/list?{arguments}" for arguments in LIST_ARGUMENTS), f"/list?incident={incident}",
        "/list.csv?from=2026-06-01T11:00:00Z", "/list.csv?refused&decimal_comma&utc_offset=120",
        *(f"/order?id={quote(text)}" for text in searches), "/order", "/order?id=nobody as text/plain",
    ]


def acting_routes(order: str) -> list[str]:
    """Previews each action of an operator, and confirms those that send nothing."""
    confirm = 'POST /acting/confirm {"token":"$TOKEN","name":"Anna","note":"as agreed"}'
    return [
        'POST /acting/preview {"action":"send","refusals":"all"}',
        'POST /acting/preview {"action":"send","refusals":"all","with_outdated":true}',
        'POST /acting/preview?service=shipping&id=nobody {"action":"send","refusals":"all"}',
        'POST /acting/preview {"action":"send","refusals":["0000000000000000"],"except":[]}',
        'POST /acting/preview?cause_contains=postcode {"action":"dismiss","refusals":"all"}', confirm, confirm,
        "/refused?by=cause",
        *(question for action in ("note", "close", "unclose") for question in (
            f'POST /acting/preview {{"action":"{action}","order":"{order}"}}', confirm, f"/order?id={order}")),
        'POST /acting/preview {"action":"close","order":"nobody"}', 'POST /acting/preview {"action":"fly"}',
        'POST /acting/preview?sort=id {"action":"send","refusals":"all"}', "POST /acting/preview no JSON",
        "POST /acting/stop {}", "POST /json {}", "/acting",
    ]


# The embedded broker lists no groups, so the send ends with an error. No visit compares a successful send.
SENDING_ROUTES = ['POST /acting/preview {"action":"send","refusals":"all"}',
                  'POST /acting/confirm {"token":"$TOKEN","name":"Anna","rate":1000}', '/acting until "state":"failed"']

# ---- the screen

def tour(size: str, search: str) -> list[str]:
    """Visits each panel, list and page. `search` is the id of an order."""
    return [
        f"start {size}", "?", "<PageDown>", "<Esc>", "a", "j", "a",
        "e", "jj", "<Enter>", "j", "n", "y", "h", "<PageDown>", "N", "<Esc>", "g", "G",
        "<Space>", "<Space>", "f", "d", "<Esc>", "f", "z", "z",
        "l", "j<Enter>", "h", "<Esc>", "p", "o", "<Down><Enter>", "<Esc>", "t", "jd", "<Esc>", "<Tab>", "<BackTab>",
        "x", "jd", "y", "<Esc>", "<Enter>", "o", "oo", "jy", "<Enter>", "n", "S", "<Esc>", "<Esc>", "<Esc>",
        "v", "j", "h", "<Esc>", "<Enter>", "o", "<End>", "<Enter>", "<Esc>", "<Esc>",
        "s", "jd", "<Esc>", "h", "<Esc>", "<Enter>", "<Esc>", "i", "j", "y", "<Enter>", "<Enter>", "<Esc>", "<Esc>", "i",
        "e", f"/{search}x", "<Backspace><Enter>", "<Enter>", "<Esc>", "<Esc>", "<Esc>", "/nobody<Enter>", "<Esc>",
        "/C-1<Enter>", "<Esc>", "/@17", "<Ctrl+U><Esc>", "m", "w", "w", "<Ctrl+L>",
    ]


ARMED = "<Enter> until ? Press "


def dialogs(order: str) -> list[str]:
    """Opens each dialog of --act, and confirms those that send nothing."""
    return [
        "start 120x36 --act", "S", "O", "<Paste>y<EndPaste>", "x", "<Enter>", "<Space><Space>", "S", "<Tab>", "<Down>", "<Esc>",
        "*", "*", "D", "a test ordex<Backspace>r", ARMED, "n", ARMED, "y", "<Esc>",
        f"start 80x24 --act --order {order}", "<Enter>", "+", "<Enter>", "<Paste>has called<EndPaste>", ARMED, "y",
        "C", "paid in cash", ARMED, "y", "C", ARMED, "y", "D", "<Esc>",
        "start 100x30 --act --overdue --ascii --color never",
    ]
