#include "support/tracked_shop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/report/search_report.h"
#include "record/lines/journal_line_write.h"
#include "support/test.h"

struct tracked_shop tracked;

int tracked_end(void **)
{
    search_release(&tracked.found);
    stored_journal_close(&tracked.stored);
    for (int i = 0; i < TRACKED_JOURNALS - 1; i++)
        stored_journal_close(&tracked.others[i]);
    strbuf_release(&tracked.answer);
    tracked = (struct tracked_shop){0};
    return 0;
}

void tracked_with(const struct store_options *options)
{
    tracked_end(NULL);
    tracked.now_ms = SHOP_START_MS;
    stored_journal_open(&tracked.stored, options);
    store_name_journal(tracked.stored.store, tracked.stored.path, "billing");
}

int tracked_begin(void **)
{
    tracked_with(NULL);
    return 0;
}

/* ---- writing ---- */

static struct stored_journal *journal_at(int number)
{
    struct stored_journal *j = number ? &tracked.others[number - 1] : &tracked.stored;

    if (!*j->path) {
        snprintf(j->path, sizeof(j->path), "%.240s_of_%c", tracked.stored.path, 'a' + number);
        store_name_journal(tracked.stored.store, j->path, number == 1 ? "mail" : "billing");
    }
    return j;
}

void tracked_write(const struct tracked_event *e)
{
    static const struct order_facts none = {.kind = ORDER_BYTES, .is_decoded = true};
    const struct order_facts order = {.kind = ORDER_JSON,
                                      .is_decoded = e->id != NULL,
                                      .is_json = e->json != NULL,
                                      .body = e->json,
                                      .body_len = e->json ? strlen(e->json) : 0,
                                      .id = e->id,
                                      .status = e->status,
                                      .customer = e->customer,
                                      .total = e->total,
                                      .currency = e->total && !e->currency ? "EUR" : e->currency,
                                      .part = e->part,
                                      .marks.id = e->event,
                                      .number = e->number};
    struct record_line line = {.timestamp_ms = tracked.now_ms,
                               .message = {.topic = e->topic ? e->topic : "orders",
                                           .partition = e->partition,
                                           .offset = e->offset,
                                           .timestamp_ms = e->record_ms,
                                           .key = e->key,
                                           .key_len = e->key ? strlen(e->key) : 0,
                                           .value = e->is_tombstone ? NULL : ""},
                               .order = &order,
                               .error = e->error,
                               .explanation = {.summary = e->summary, .masked = e->masked},
                               .next_attempt_ms = e->next_attempt_ms,
                               .may_be_booked = e->may_be_booked,
                               .assumed = e->assumed,
                               .processor = e->watched_group ? "watch" : "http",
                               .processor_ms = -1,
                               .first_timestamp_ms = e->first ? e->first->record_ms : 0,
                               .first_partition = e->first ? e->first->partition : 0,
                               .first_offset = e->first ? e->first->offset : 0,
                               .outcome = e->is_dropped ? RECORD_DROPPED
                                          : e->error    ? RECORD_DEAD_LETTERED
                                                        : RECORD_PROCESSED,
                               .reason = e->error ? RECORD_PROCESS : RECORD_REASON_NONE,
                               .latency_ms = tracked.now_ms - e->own_ms,
                               .dlq_topic = e->error && !e->is_dropped ? "orders-dlq" : NULL,
                               .dlq_offset = e->offset,
                               .is_late = e->is_late,
                               .pending = e->pending,
                               .line_wait_ms = e->line_wait_ms,
                               .watched_group = e->watched_group,
                               .with_order = e->json != NULL};
    LOCAL_STRBUF text = {0};

    if (e->is_lost) {
        line.order = &none;
        line.message.value = line.dlq_topic = line.processor = NULL;
        line.message.timestamp_ms = -1;
        line.outcome = RECORD_DROPPED;
    }
    if (e->until_ms)
        journal_line_write_deferred(&line, e->record_ms, e->until_ms, &text);
    else
        journal_line_write(&line, &text);
    stored_journal_add(journal_at(e->journal), text.data);
}

struct tracked_event tracked_event(struct tracked_event e)
{
    tracked.now_ms += SECONDS(1);
    e.offset = tracked.next_offset++;
    if (!e.record_ms)
        e.record_ms = e.own_ms ? e.own_ms : tracked.now_ms;
    if (!e.own_ms)
        e.own_ms = e.first ? e.first->own_ms : e.record_ms;
    tracked_write(&e);
    return e;
}

/* ---- asking ---- */

const struct answers *tracked_take(void)
{
    search_release(&tracked.found);
    strbuf_reset(&tracked.answer);
    return stored_journal_take(&tracked.stored, tracked.now_ms);
}

const struct status_summary *tracked_status(const char *name)
{
    const struct order_summary *r = &tracked_take()->orders;

    for (int i = 0; i < r->shown_count; i++)
        if (strcmp(r->statuses[r->shown[i]].name, name) == 0)
            return &r->statuses[r->shown[i]];
    fail_msg("no order has had the status %s", name);
    return NULL;
}

const struct search *tracked_search(const char *id)
{
    tracked_take();
    store_search(tracked.stored.store, id, 0, &tracked.found);
    return &tracked.found;
}

const struct story *tracked_story(const char *id)
{
    assert_int_equal(tracked_search(id)->orders.count, 1);
    return tracked.found.orders.items;
}

const char *tracked_text(const char *id, int width)
{
    search_report_text(tracked_search(id), "", width, tracked.now_ms, tracked_utc, &tracked.answer);
    return strbuf_text(&tracked.answer);
}

int tracked_utc(int64_t)
{
    return 0;
}
