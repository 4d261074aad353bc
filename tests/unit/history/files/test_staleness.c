#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/json_writer.h"
#include "history/files/staleness.h"
#include "support/stored_journal.h"
#include "support/test.h"

/* The tracker has logged this event so long ago, and nothing since. */
static void warn_after(const char *event, int64_t age_ms, struct strbuf *out)
{
    int64_t now_ms = clock_wall_ms(clock_system());
    LOCAL_STRBUF log = {0}, line = {0};
    struct json_writer w = json_writer_on(&line);
    struct stored_journal j;
    struct found_journals journals;

    stored_journal_open(&j, NULL);
    json_begin_object(&w, NULL);
    json_time(&w, "timestamp", now_ms - age_ms);
    json_string(&w, "level", "INFO");
    json_string(&w, "message", event);
    json_string(&w, "event", event);
    json_end_object(&w);
    strbuf_addc(&line, '\n');
    strbuf_addf(&log, "%s.log", j.path);
    assert_int_equal(disk_replace(log.data, &line, 0600), 0);
    journals = (struct found_journals){&(struct found_journal){j.path, log.data}, .count = 1};
    staleness_warn(staleness_read(&journals, 120000, now_ms), &(struct completeness){0}, false,
                   now_ms, out);
    unlink(log.data);
    stored_journal_close(&j);
}

TEST(only_a_tracker_that_is_stopped_or_silent_gets_a_warning)
{
    LOCAL_STRBUF running = {0}, stopped = {0}, silent = {0};

    warn_after("tracker.started", 1000, &running);
    warn_after("tracker.stopped", 1000, &stopped);
    warn_after("tracker.started", 600000, &silent);
    assert_string_equal(strbuf_text(&running), "");
    assert_non_null(strstr(strbuf_text(&stopped), "warning: the tracker is stopped"));
    assert_non_null(strstr(strbuf_text(&silent), "no sign of life, so events of the last 10m"));
}

TEST(a_tracker_that_cannot_get_its_records_is_behind)
{
    LOCAL_STRBUF without_kafka = {0}, without_handler = {0};

    warn_after("kafka.unavailable", 5000, &without_kafka);
    warn_after("processor.unavailable", 5000, &without_handler);
    assert_non_null(strstr(strbuf_text(&without_kafka), "is behind, so events of the last 5.0 s"));
    assert_string_equal(strbuf_text(&without_handler), without_kafka.data);
}
