#pragma once

/* For the tests of actions on a tracker: what a person does, and what the tracker writes. */

#include <stdio.h>
#include <unistd.h>

#include "actions/plan.h"
#include "journal/action_file.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define STORE tracked.stored.store

#define ALL_PARTITIONS "\"lag\":0,\"topic_partitions\":1,\"partitions\":[{\"partition\":0}]"

static struct plan plan;
static struct plan_preview preview;
static struct plan_result result;
static struct actions written;
static struct strbuf said;
static struct err e;

static inline const char *journal_of(int number)
{
    return number ? tracked.others[number - 1].path : tracked.stored.path;
}

static inline const char *log_of(int number, struct strbuf *path)
{
    strbuf_addf(path, "%s.log", journal_of(number));
    return path->data;
}

static inline void forget_plan(void)
{
    plan_release(&plan);
    plan_preview_release(&preview);
    plan_result_release(&result);
    preview = (struct plan_preview){0};
    result = (struct plan_result){0};
    e = (struct err){0};
}

static inline int end(void **state)
{
    for (int i = 0; i < TRACKED_JOURNALS; i++) {
        LOCAL_STRBUF path = {0};

        if (*journal_of(i))
            unlink(log_of(i, &path));
    }
    forget_plan();
    actions_release(&written);
    strbuf_release(&said);
    return tracked_end(state);
}
EACH_TEST(tracked_begin, end)

/* ---- what a tracker writes ---- */

static inline void logs(int journal, const char *event, const char *metadata)
{
    LOCAL_STRBUF path = {0};
    FILE *file = fopen(log_of(journal, &path), "ae");
    char now[RFC3339_SIZE];

    assert_non_null(file);
    rfc3339_format(tracked.now_ms, now);
    fprintf(file,
            "{\"timestamp\":\"%s\",\"level\":\"INFO\",\"event\":\"%s\",\"message\":\"-\","
            "\"metadata\":{%s}}\n",
            now, event, metadata);
    assert_int_equal(fclose(file), 0);
}

/* Its journal must have a line. The second journal is that of mail, the others are of billing. */
static inline void starts_with(int journal, const char *processor, const char *metrics)
{
    LOCAL_STRBUF path = {0}, metadata = {0};

    strbuf_addf(&metadata, "\"group\":\"%s\",\"processor\":\"%s\",\"topic\":\"%s\"",
                journal == 1 ? "mail" : "billing", processor, journal == 1 ? "mails" : "orders");
    logs(journal, "tracker.started", metadata.data);
    logs(journal, "tracker.metrics", metrics);
    store_name_log(STORE, journal_of(journal), log_of(journal, &path));
}

static inline void starts(int journal)
{
    starts_with(journal, "http", ALL_PARTITIONS);
}

static inline void answers(int journal, const char *counts, const char *metrics)
{
    LOCAL_STRBUF metadata = {0};

    strbuf_addf(&metadata, "%s%s", strstr(counts, "file_bytes") ? "" : "\"file_bytes\":9000,",
                counts);
    logs(journal, "actions.read", metadata.data);
    logs(journal, "tracker.metrics", metrics);
}

#define FAILS(...) EVENT(__VA_ARGS__, .error = "the ledger is locked", .until_ms = INT64_C(1) << 42)
#define WAITS(...) EVENT(__VA_ARGS__, .until_ms = INT64_C(1) << 42)

static inline void ends(struct tracked_event event, const char *error)
{
    event.until_ms = 0;
    event.is_late = true;
    event.error = error;
    tracked_write(&event);
}

/* ---- what a person does ---- */

static inline int plan_for(enum action_kind kind, enum selection_key key, const char *value)
{
    struct selection selection = {0};

    selection.values[key] = SELECTION_OF(value);
    selection.values[key].count = value != NULL;
    forget_plan();
    tracked.now_ms += SECONDS(1);
    tracked_take();
    plan.kind = kind;
    plan.pause_ms = MINUTES(30);
    if (kind == ACTION_PAUSED || kind == ACTION_RESUMED)
        return plan_trackers(&plan, STORE, selection.values[SELECT_SERVICE], tracked.now_ms,
                             &preview, &e);
    if (kind == ACTION_UNCLOSED)
        return plan_order(&plan, STORE, value, tracked.now_ms, &preview, &e);
    return plan_events(&plan, STORE, &selection, tracked.now_ms, &preview, &e);
}

static inline int plan_close(const char *id, bool gives_up)
{
    forget_plan();
    tracked.now_ms += SECONDS(1);
    tracked_take();
    plan.kind = ACTION_CLOSED;
    plan.gives_up = gives_up;
    return plan_order(&plan, STORE, id, tracked.now_ms, &preview, &e);
}

static inline int confirm(void)
{
    const struct action what = {.at_ms = tracked.now_ms, .by = "anna", .note = "by phone"};

    tracked_take();
    return plan_carry_out(&plan, STORE, NULL, what, &result, &e);
}

static inline void act(enum action_kind kind, enum selection_key key, const char *value)
{
    assert_int_equal(plan_for(kind, key, value), 0);
    assert_int_equal(confirm(), 0);
}

static inline void close_and_give_up(const char *id)
{
    assert_int_equal(plan_close(id, true), 0);
    assert_int_equal(confirm(), 0);
}

static inline size_t lines_beside(int journal)
{
    actions_release(&written);
    assert_int_equal(action_file_read(journal_of(journal), FILE_OF_ACTIONS, &written, &e), 0);
    return written.lines.count;
}

/* Returns all that the reply says so long after its first poll. It must be final then. */
static inline const char *reply_after(int64_t ms)
{
    tracker_reply_poll(result.reply, 0);
    assert_true(tracker_reply_poll(result.reply, ms));
    strbuf_reset(&said);
    tracker_reply_add_summary(result.reply, &said);
    strbuf_addc(&said, '\n');
    tracker_reply_add_advice(result.reply, &said);
    tracker_reply_add_warnings(result.reply, &said);
    return said.data;
}

#define OBEYS_RULES ALL_PARTITIONS ",\"gives_up_orders\":true"

static inline void bounds_rule(const char *bounds)
{
    LOCAL_STRBUF line = {0};
    struct action rule;

    lines_beside(0);
    rule = *written.lines.items[0];
    rule.bounds = bounds;
    action_write(&rule, &line);
    assert_int_equal(action_file_append(journal_of(0), FILE_OF_ACTIONS, &line, &e), 0);
}

static inline void start_two_groups(const char *id_at_mail)
{
    EVENT("A", "created");
    EVENT(id_at_mail, "greeted", .topic = "mails", .journal = 1);
    starts_with(0, "http", OBEYS_RULES);
    starts_with(1, "http", OBEYS_RULES);
}

static inline int ensure(const char *id, const char *group)
{
    forget_plan();
    tracked.now_ms += SECONDS(1);
    tracked_take();
    plan = (struct plan){.kind = ACTION_CLOSED, .gives_up = true, .ensures = true};
    if (group)
        trace_names_add_once(&plan.groups, group);
    return plan_order(&plan, STORE, id, tracked.now_ms, &preview, &e) < 0 ? -1 : confirm();
}
