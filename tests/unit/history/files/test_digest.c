/* Health must not depend on whether it has counted a line or its digest. */

#include "history/files/digest.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "monitor/counts/flow_summary.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

static const struct place place = {.file = 1};

static void recall(void *self, int64_t, size_t, const struct journal_line *line)
{
    flow_summary_recall(self, line, &place, tracked.now_ms);
}

/* Compares all that a flow summary remembers of the journal outside of its tables. */
static void expect_same_counts(void)
{
    const size_t from = offsetof(struct flow_summary, latency_total);
    const size_t to = offsetof(struct flow_summary, history);
    struct flow_summary *of_lines = flow_summary_new(1, 1);
    struct flow_summary *of_digest = flow_summary_new(1, 1);
    FILE *journal = fopen(tracked.stored.path, "re");
    struct digest digest = {0};
    char text[4096];

    while (fgets(text, sizeof(text), journal)) {
        struct journal_line line;

        assert_int_equal(journal_line_parse(&line, text, strlen(text)), 0);
        flow_summary_event(of_lines, &line, &place, tracked.now_ms);
        digest_add(&digest, digest.end, strlen(text), &line);
    }
    assert_true(
        digest_read(digest.bytes.data, digest.bytes.len, &(struct digest_sink){recall, of_digest}));
    assert_true(of_lines->has_event);
    assert_memory_equal((char *)of_lines + from, (char *)of_digest + from, to - from);
    fclose(journal);
    digest_release(&digest);
    flow_summary_free(of_lines);
    flow_summary_free(of_digest);
}

TEST(each_kind_of_line_counts_the_same_from_its_digest)
{
    const int64_t until_ms = SHOP_START_MS + HOURS(1);
    const struct tracked_event events[] = {
        {.id = "A", .status = "placed"},
        {.id = "A", .is_tombstone = true},
        {.id = "B", .error = "no stock"},
        {.id = "C", .error = "no stock", .is_dropped = true},
        {.id = "D", .assumed = "no answer"},
        {.id = "E", .until_ms = until_ms, .error = "bad gateway"},
        {.id = "E", .until_ms = until_ms},
        {.id = "F", .is_late = true},
        {.id = "F", .own_ms = AGO(5000), .is_late = true, .pending = PENDING_UNKNOWN},
        {.id = "F", .own_ms = AGO(5000), .line_wait_ms = 4000},
        {.id = "F", .own_ms = AGO(5000), .line_wait_ms = 4000, .error = "no stock"},
        {.id = "G", .watched_group = "billing"},
        {.id = "H", .watched_group = "billing", .until_ms = until_ms},
    };

    for (size_t i = 0; i < sizeof(events) / sizeof(*events); i++) {
        tracked_event(events[i]);
        expect_same_counts();
    }
}
