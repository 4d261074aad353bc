#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/monitor.h"
#include "support/fake_clock.h"
#include "support/stored_journal.h"
#include "support/test.h"

#define STARTED(group)                                                                        \
    "{\"timestamp\":\"2027-01-04T12:00:00.000Z\",\"level\":\"INFO\",\"event\":"               \
    "\"tracker.started\",\"message\":\"tracker started\",\"metadata\":{\"topic\":\"orders\"," \
    "\"group\":\"" group "\"}}\n"
#define FILLER \
    "{\"timestamp\":\"2027-01-04T12:00:00.000Z\",\"level\":\"INFO\",\"message\":\"%0900d\"}\n"
#define REFUSAL                                                                              \
    "{\"timestamp\":\"2027-01-04T12:00:01.000Z\","                                           \
    "\"event_type\":\"message.received.processing_error\",\"kafka_topic\":\"orders\","       \
    "\"kafka_partition\":0,\"kafka_offset\":0,\"deserialized\":true,\"error\":\"no stock\"," \
    "\"outcome\":\"dead_lettered\",\"reason\":\"PROCESS\",\"order_id\":\"A-1\",\"end\":\"0/0\"}\n"

/* The tracker has changed its group in the course of this log. */
static void write_long_log(const char *path)
{
    FILE *file = fopen(path, "we");

    assert_non_null(file);
    fputs(STARTED("old"), file);
    for (int i = 0; i < 4000; i++)
        fprintf(file, FILLER, i);
    fputs(STARTED("new"), file);
    assert_int_equal(fclose(file), 0);
}

static void assert_answer(struct store *store, const char *query, const char *expected)
{
    struct sql_result result = {0};

    store_take(store, STORE_WHOLE_REFUSALS, 0, 0);
    assert_int_equal(store_sql(store, query, &result, &(struct err){0}), 0);
    assert_int_equal(result.cells.count, 2);
    assert_string_equal(result.cells.items[1].text, expected);
    sql_result_release(&result);
}

TEST(the_store_reads_during_a_long_log_and_learns_the_group_only_at_its_end)
{
    static const char *const query = "SELECT order_id || ':' || ifnull(service, '') FROM refusals";
    static struct monitor m;
    struct fake_clock slow = {.wall = INT64_C(1799064060000), .mono = 1000000, .step = 15};
    const struct clock clock = fake_clock_port(&slow); /* so each turn reads only one block */
    struct stored_journal journal;
    LOCAL_STRBUF log = {0};

    stored_journal_open(&journal, NULL);
    stored_journal_add(&journal, REFUSAL);
    strbuf_addf(&log, "%s.log", journal.path);
    write_long_log(log.data);
    m.store = journal.store;
    m.clock = &clock;
    m.trackers = (struct trackers){.sources = &(struct tracker_source){journal.path, log.data},
                                   .source_count = 1,
                                   .events_kept = 10,
                                   .logs_kept = 10,
                                   .clock = &clock};
    trackers_open(&m.trackers);

    monitor_poll(&m);
    assert_string_equal(trackers_flow(&m.trackers)->log.group, "old");
    assert_true(completeness_is_read(&store_status(m.store)->completeness));
    assert_answer(m.store, query, "A-1:");

    while (trackers_poll_logs(&m.trackers))
        ;
    monitor_catch_up(&m);
    assert_answer(m.store, query, "A-1:new");

    trackers_release(&m.trackers);
    unlink(log.data);
    stored_journal_close(&journal);
}
