/* The help: the keys, and below them the words of the screen. In a terminal of 80x24, the keys fill
 * the first page exactly: two columns of 20 rows, each at most KEYS_WIDTH wide. The manual names
 * only a few keys, so each key must be here. */

#include "monitor/screen/panel.h"

#include <sys/param.h>

#define KEYS_WIDTH 38

static const char left_keys[] = "Everyday keys\n"
                                "j k    down, up; arrows, PgDn, PgUp\n"
                                "Enter  open the row\n"
                                "Esc    go back, or clear the filter\n"
                                "/      filter; [Enter] finds orders\n"
                                "h      history of the row's order\n"
                                "e l    events; log, with the retries\n"
                                "x      refused (DLQ) and retrying\n"
                                "v      orders by status\n"
                                "a      all alarms and notes\n"
                                "Space  freeze or unfreeze the lists\n"
                                "? q    this help; quit (also Ctrl+C)\n"
                                "With monitor --act\n"
                                "Space  mark a refusal; [*] marks all\n"
                                "S D    send refusals again; dismiss\n"
                                "X R    give up retrying; retry now\n"
                                "P      pause the tracker, or resume\n"
                                "C      close or refund; or undo that\n"
                                "+      add a note to the order\n"
                                "O      more about the latest action\n";

static const char right_keys[] = "More lists\n"
                                 "p      partitions, with their lag\n"
                                 "s      services of a trace\n"
                                 "t      trackers, if there are several\n"
                                 "i      incidents\n"
                                 "u      overdue orders\n"
                                 "U      unconfirmed orders\n"
                                 "Tab    next list; also Shift+Tab, 1-7\n"
                                 "More keys\n"
                                 "f      only refusals and warnings\n"
                                 "d      details of a cause or service\n"
                                 "o      sort in another way\n"
                                 "g G    oldest, newest; also Home, End\n"
                                 "n N    next, previous; also in details\n"
                                 "z      zoom: only this list\n"
                                 "y      copy the row\n"
                                 "w      write the screen into a file\n"
                                 "r      redraw (also Ctrl+L)\n"
                                 "m      mouse wheel on or off\n"
                                 "b      stop reading older lines\n";

static const char words[] =
    "\n"
    "The first row\n"
    "refused      orders that were given up, and that nobody has dealt with\n"
    "verdict      + OK, ! WARN: look at it, X CRIT: act now, ? UNKNOWN\n"
    "LIVE         events come. IDLE: none come or wait. HELD: some wait\n"
    "QUIET        none come; some may wait. STUCK: some have waited for long\n"
    "STOPPED      somebody stopped the tracker. GONE: it crashed or was killed\n"
    "STALE        no sign of the tracker, and nobody knows why\n"
    "SIMULATED    no code of yours gets the orders; they count as done\n"
    "\n"
    "Flow\n"
    "events       handled per second\n"
    "success rate  the share of the events that were processed. Refused and failing ones count "
    "against it\n"
    "waiting      the consumer lag: events in Kafka that are not handled yet\n"
    "handler      your code; its time for an order, without the wait in a queue\n"
    "done after   from the order's own time to the handler's answer: the median, then the 99th "
    "percentile. A watcher sees only the commit\n"
    "refused      given up: the order is invalid, the handler rejects it, or all attempts have "
    "failed. The dead letter queue (DLQ) keeps it, unless it is dropped\n"
    "journal      the file that has a line for each event\n"
    "\n"
    "Orders\n"
    "open         in a status that is not final\n"
    "overdue      in its status for longer than the limit; ▲ in the bar\n"
    "REFUSED      the last event of the order was refused\n"
    "\n"
    "Lists\n"
    "following    new rows appear at the top; held: paused by the cursor\n"
    "shop/3 @123  the record in Kafka: topic shop, partition 3, offset 123\n"
    "redelivered  Kafka sent it again. Reprocessed: again, on purpose\n"
    "EVENTS/S     of a partition: in the last 60 s\n"
    "BEHIND       age of the event done last, while others wait behind it\n"
    "LATEST       the newest event, or the newest refusal with this cause\n"
    "OFFSET       of the last record with a line in the journal\n";

static const char trace_words[] =
    "\n"
    "The first row\n"
    "verdict      + OK, ! WARN: look at it, X CRIT: act now, ? UNKNOWN\n"
    "LIVE         the trace reads records. IDLE, QUIET: none come\n"
    "STOPPED      somebody stopped the trace. GONE, STALE: it ended otherwise\n"
    "\n"
    "Services\n"
    "service      a consumer group that reads a topic with orders\n"
    "waiting      its lag: records that it has not committed, and how many orders they belong to\n"
    "longest      the age of the oldest of them\n"
    "retrying     records that wait on one of its retry topics\n"
    "refused      records that it gave up, and that nobody has dealt with. Unknown: it has no dead "
    "letter topic (DLQ), so it may fail in silence\n"
    "stuck        records have waited for much longer than it usually needs\n"
    "behind       it commits, but records have waited for more than 15 minutes\n"
    "missed       Kafka deleted records before the service had committed them\n"
    "taken        committed. That does not say what the service did with it\n"
    "\n"
    "Orders\n"
    "open         in a status that is not final\n"
    "overdue      in its status for longer than the limit; ▲ in the bar\n"
    "\n"
    "Lists\n"
    "following    new rows appear at the top; held: paused by the cursor\n"
    "shop/3 @123  the record in Kafka: topic shop, partition 3, offset 123\n";

static struct line_look help_look(const char *line, size_t len)
{
    size_t lead = panel_first_column(line, len);

    return (struct line_look){lead, lead == len ? STYLE_TITLE : STYLE_KEY, STYLE_TEXT};
}

int panel_help(struct screen *s, const struct ui *ui, struct rect r, int skip)
{
    int x = MIN(r.width / 2, KEYS_WIDTH + 8);
    int rows = panel_text(s, r, left_keys, skip, help_look);

    if (x >= KEYS_WIDTH) /* both columns have as many rows */
        panel_text(s, (struct rect){r.x + x, r.y, r.width - x, r.height}, right_keys, skip,
                   help_look);
    else
        rows += panel_text(s, r, right_keys, skip - rows, help_look);
    return rows + panel_text(s, r, ui->is_trace ? trace_words : words, skip - rows, help_look);
}
