#include "record/log/retry_report.h"

#include <string.h>
#include <sys/param.h>

#include "base/json_doc.h"
#include "base/time_units.h"
#include "record/log/log_member.h"

struct retried_order *retry_report_add(struct retry_report *r, int64_t since_ms)
{
    int at = r->listed;

    r->count++;
    while (at > 0 && r->orders[at - 1].since_ms > since_ms)
        at--;
    if (at == RETRY_REPORT_ORDERS)
        return NULL;
    r->listed = MIN(r->listed + 1, RETRY_REPORT_ORDERS);
    for (int i = r->listed - 1; i > at; i--)
        r->orders[i] = r->orders[i - 1];
    r->orders[at] = (struct retried_order){.since_ms = since_ms};
    return &r->orders[at];
}

bool retry_report_is_failing(const struct retry_report *r, int64_t report_ms)
{
    return r->failing_ms > 0 && report_ms - r->failing_ms >= RETRY_REPORT_BRIEF_MS;
}

bool retry_report_holds_up(const struct retry_report *r, int64_t report_ms)
{
    return r->listed > 0 && report_ms - r->orders[0].since_ms >= RETRY_REPORT_BRIEF_MS;
}

bool retry_report_is_lasting(const struct retry_report *r, int64_t report_ms)
{
    return r->listed > 0 && report_ms - r->orders[0].since_ms >= MINUTE_MS;
}

/* ---- writing ---- */

static void write_order(const struct retried_order *o, struct json_writer *w)
{
    json_begin_object(w, NULL);
    json_text(w, "order_id", *o->id ? o->id : NULL);
    json_int(w, "partition", o->partition);
    json_int(w, "offset", o->offset);
    json_time(w, "since", o->since_ms);
    json_int(w, "attempts", o->attempts);
    json_bool(w, "parked", o->is_parked);
    json_text(w, "error", o->error);
    json_end_object(w);
}

void retry_report_write(const struct retry_report *r, struct json_writer *w)
{
    json_known_time(w, "last_success", r->success_ms);
    if (r->failing_ms > 0)
        json_time(w, "failing_since", r->failing_ms);
    if (r->count == 0)
        return;
    json_begin_object(w, "retrying");
    json_int(w, "count", r->count);
    json_int(w, "finished", r->finished);
    json_int(w, "processed", r->processed);
    json_int(w, "refused", r->refused);
    json_begin_array(w, "orders");
    for (int i = 0; i < r->listed; i++)
        write_order(&r->orders[i], w);
    json_end_array(w);
    json_end_object(w);
}

/* ---- reading ---- */

static void read_order(struct retried_order *o, const cJSON *item)
{
    order_id_copy(o->id, log_member_text(item, "order_id"));
    o->partition = log_member_count(item, "partition");
    o->offset = json_doc_integer(json_doc_get(item, "offset"), 0);
    o->attempts = log_member_count(item, "attempts");
    o->is_parked = log_member_is_true(item, "parked");
    log_member_copy(item, "error", o->error, sizeof(o->error));
}

void retry_report_read(struct retry_report *r, const cJSON *metadata)
{
    const cJSON *retrying = json_doc_get(metadata, "retrying");
    const cJSON *orders = json_doc_get(retrying, "orders");
    const cJSON *item;

    r->is_known = json_doc_get(metadata, "last_success") != NULL;
    r->success_ms = log_member_time(metadata, "last_success");
    r->failing_ms = log_member_time(metadata, "failing_since");
    r->finished = log_member_count(retrying, "finished");
    r->processed = json_doc_integer(json_doc_get(retrying, "processed"), -1);
    r->refused = json_doc_integer(json_doc_get(retrying, "refused"), -1);
    r->count = r->listed = 0;
    cJSON_ArrayForEach(item, orders)
    {
        struct retried_order *o = retry_report_add(r, log_member_time(item, "since"));

        if (o)
            read_order(o, item);
    }
    r->count = MAX(r->count, log_member_count(retrying, "count"));
}
