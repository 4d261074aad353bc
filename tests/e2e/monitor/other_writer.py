"""Asks everything while the store seems to have another writer. other_writer.bats runs this file with a real Kafka.

The sanitizers judge the memory, and other tests judge the answers. These tests make sure that each question gets one."""

import json
import re
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / folder) for folder in ("released/compare", "released", "support", "stress/model")]
import stage  # noqa: E402
from by_command import by_command  # noqa: E402
from by_keys import press  # noqa: E402
from by_route import by_route  # noqa: E402
from questions import ARMED  # noqa: E402
from refusing_shop import ROOT, hours_ago  # noqa: E402
from shop_scenes import SHOP_SCENES  # noqa: E402
from shop_test import ShopTest  # noqa: E402
from terminal import terminal_with  # noqa: E402
from transcript import NO_ANSWER  # noqa: E402

# ---- the questions about files, which are those of `make compare`

VISITS_OF_SCENES = {
    "shop_tracker": ["screen", "lists", "stories", "routes", "actions", "figures", "health", "chat"],
    "random_trace": ["screen", "lists", "stories", "routes", "actions", "verdict", "endings", "dialogs", "operator"],
}
SCENES = {scene.name: scene for scene in SHOP_SCENES}
VISITS = [(SCENES[scene], {visit.name: visit for visit in SCENES[scene].visits}[name])
          for scene, names in VISITS_OF_SCENES.items() for name in names]

# ---- the actions at a running tracker, which has refused the orders R-n and keeps trying F-n

HANDLER = """{id} + if .order.status == "created" then {result: "ok"}
             elif .order.id | startswith("R") then {result: "reject", error: "no postcode"}
             else {result: "retry", error: "no stock"} end"""
BUYERS = {"R-1": "Muller", "R-2": "Müller", "F-1": "Muller", "F-2": "Müller", "F-3": "Meier"}
# An order, a customer, a name that also has another spelling, a part of a name, and an id with a mistake.
SEARCHES = ["F-1", "C-1", "muller", "mull", "F1"]
RECORDED = {("order.noted", "R-1"), ("refusal.dismissed", "R-1"), ("order.closed", "R-1"), ("order.unclosed", "R-1"),
            ("retry.now", "F-1"), ("retry.given_up", "F-2"), ("retry.order_given_up", "F-3"), ("refusal.sent_again", "R-2"),
            ("tracker.paused", None), ("tracker.resumed", None)}

COMMANDS = [
    "--retrying", "--retrying --json", "--retrying --csv", "refused --by-cause", "report", *(f"order {text}" for text in SEARCHES),
    "failures", "failures --json", "failures --csv",
    "--note called --order R-1", "--dismiss R-1", "--reopen R-1", "--dismiss-deleted", "--close R-1 --note paid", "--unclose R-1",
    "--retry-now --order F-1", "--give-up --order F-2", "--refund F-3", "--refund F-3 --json",
    "producer -c tracker.yaml --redrive --order R-2", "--pause 30m", "--resume", "order F-3", "report",
]


def posted(action, query="", **members):
    return [f"POST /acting/preview{query} {json.dumps({'action': action, **members})}",
            'POST /acting/confirm {"token":"$TOKEN","name":"Anna","note":"as agreed"}']


REQUESTS = [
    "/failures", "/list?retrying", "/overview", *(f"/order?id={text}{form}" for text in SEARCHES for form in ("", " as text/plain")),
    *posted("note", order="R-1"), *posted("dismiss", "?id=R-1", refusals="all"),
    *posted("close", order="R-1"), *posted("unclose", order="R-1"),
    *posted("retry_now", order="F-1"), *posted("give_up", order="F-2"), *posted("close", order="F-3", give_up=True),
    *posted("send", "?id=R-2", refusals="all"), '/acting until "redrive":{"state":"done"',
    *posted("pause", duration_ms=1800000), '/acting until "paused_until":"', *posted("resume"), "/order?id=F-3",
]


def confirmed(*keys):
    return [*keys, "as agreed", ARMED, "y"]


def searched(text):
    return "<Esc>", "<Esc>", f"/<Ctrl+U>{text}<Enter>"


def opened(order):
    return *searched(order), f"<Enter> until order {order}"


KEYS = [
    " until no stock", "x", "<Enter>", "<Esc>", "j<Enter>", "<Esc>", "u", "<Esc>", "U", "<Esc>", "e",
    *(keys for text in SEARCHES for keys in searched(text)),
    *opened("R-1"), *confirmed("+"), *confirmed("D"), *confirmed("C"), *confirmed("C"),
    *opened("F-1"), *confirmed("R"), *opened("F-2"), *confirmed("X"), *opened("F-3"), *confirmed("C", "<Tab>"),
    *opened("R-2"), *confirmed("S"), " until 1 sent", "O", "<Esc>", "<Esc>",
    *confirmed("P"), " until paused by", *confirmed("P"),
]


def by_live_keys(monitor, questions):
    """by_keys waits for a screen that stands still, which needs a stopped clock."""
    with terminal_with(monitor, ["--act"], 120, 36) as terminal:
        for question in questions:
            press(terminal, question)
            yield terminal.picture.text()


class Table(unittest.TestCase):
    def test_each_row_is_asked(self):
        asked = [(visit.way, visit.questions) for _, visit in VISITS] + [(by_command, COMMANDS), (by_route, REQUESTS)]
        commands = [question.split() for way, questions in asked if way is by_command for question in questions]
        names = {words[0] for words in commands}
        options = {word[2:] for words in commands for word in words if word.startswith("--")}
        options |= {"listen", "test-message"}  # by_route and by_chat add them
        routes = {re.split("[ ?]", question)[0] for way, questions in asked if way is by_route for question in questions}

        table = (ROOT / "cmd/monitor/question_table.c").read_text()
        rows = re.findall(r'(?:\.name = "(.*?)",\s*)?\.option = "(.*?)"', table)
        paths = re.findall(r'\.route = \{"(.*?)"', table)
        self.assertTrue(rows and paths)
        self.assertEqual(len(rows) + len(paths), len(re.findall(r"\.(option|route) =", table)))
        self.assertEqual([option for name, option in rows if name not in names and option not in options], [])
        self.assertEqual([path for path in paths if path not in routes], [])


class WithOtherWriter(ShopTest):
    def setUp(self):
        self.proof = self.new_folder() / "proof"
        self.variables = {"OTHER_WRITER": "1", "OTHER_WRITER_PROOF": str(self.proof)}

    def tearDown(self):
        self.assertTrue(self.proof.exists(), "the imitation of another writer has had no effect")

    def assert_answered(self, question, answer):
        self.assertFalse(answer.startswith(NO_ANSWER), f"{question}: {answer}")
        self.assertNotRegex(answer, r"^status (66|-\d+)\n", question)  # a sanitizer, or a signal


class Questions(WithOtherWriter):
    def pay(self, scene, visit):
        return stage.pay_visit(replace(scene, variables=scene.variables | self.variables), visit)

    def test_of_a_tracker_and_a_trace(self):
        for scene, _ in VISITS:
            stage.write_files(scene)
        stage.install(ROOT / "bin")
        with ThreadPoolExecutor(4) as pool:
            for (scene, visit), answers in zip(VISITS, pool.map(self.pay, *zip(*VISITS))):
                with self.subTest(f"{scene.name}/{visit.name}"):
                    for question, answer in answers:
                        self.assert_answered(question, answer)


class Actions(WithOtherWriter):
    def start_tracker(self):
        self.open_tracked_shop()
        self.shop.environment |= self.variables | {
            "RETRY_KEEP_TRYING": "6h", "TRACKER_METRICS_INTERVAL_SECONDS": "1", "PROCESSOR_TIMEOUT_MS": "60000",
            "MONITOR_FIELDS": "Name=name", "ORDER_CUSTOMER_PATH": "customer", "LANG": "C.UTF-8"}
        del self.shop.environment["MONITOR_NOW"]
        (self.shop.folder / "handler.jq").write_text(HANDLER)
        for status in "created", "paid":
            for order, name in BUYERS.items():
                self.shop.event(order, status, hours_ago(0), customer="C-1", name=name)
        self.shop.send()
        tracker = self.enterContext(self.shop.running("tracker", "-c", self.shop.settings_file, "-q"))
        self.enterContext(stage.ending(tracker))
        for _ in stage.attempts("the retrying orders", tracker):
            if self.shop.monitor.run("--retrying", "--json").stdout.count("\n") == 3:
                return

    def check(self, way, questions):
        """A busy tracker may confirm an action too late for its exit status, so the file of actions decides."""
        self.start_tracker()
        for question, answer in zip(questions, way(self.shop.monitor, questions), strict=True):
            print(question, answer, sep="\n")
            self.assert_answered(question, answer)
        text = self.actions.read_text() + self.actions.with_suffix(".dismissed").read_text()
        lines = map(json.loads, text.splitlines())
        self.assertEqual(RECORDED - {(line["event_type"], line.get("id")) for line in lines}, set())

    def test_on_the_command_line(self):
        self.check(by_command, COMMANDS)

    def test_on_the_page(self):
        self.check(by_route, REQUESTS)

    def test_on_the_screen(self):
        self.check(by_live_keys, KEYS)


class Redrives(WithOtherWriter):
    def send_in_each_way(self):
        self.shop.environment |= self.variables
        staging = self.shop.create(f"{self.shop.name}-staging")
        self.preview()
        self.redrive("--order", "A", "--to", staging.name)
        self.assert_orders_arrived("A", staging)
        self.redrive("--order", "B", "--with-earlier", "--skip-outdated")
        self.redrive("--order", "C", "--to", self.shop.name)
        self.assert_orders_arrived("BC")

    def test_of_a_tracker(self):
        self.open_tracked_shop()
        for order in "ABCD":
            self.shop.event(order, "paid", hours_ago(2))
        self.shop.process()
        self.send_in_each_way()
        self.shop.run("kafka-topic", "cut", self.shop.settings["dlq"]["topic"], "0", "4")
        self.redrive("--order", "D", "--from-journal")
        self.assert_orders_arrived("D")

    def test_of_a_trace(self):
        self.open_shop("billing")
        self.refuse(*"ABC")
        nameless, stranger = (self.shop.event(order, "paid", hours_ago(2)) for order in "DE")
        self.shop.refuse(nameless, self.services[0], "", hours_ago(1), headers=["error", "it names no topic"])
        self.shop.refuse(stranger, self.services[0], "no", hours_ago(1), payload=json.dumps({"id": "other", "status": "paid"}))
        self.shop.trace()
        self.send_in_each_way()
        self.redrive("--order", "D")
        self.assert_orders_arrived("D")


if __name__ == "__main__":
    unittest.main(buffer=True)
