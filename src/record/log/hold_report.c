#include "record/log/hold_report.h"

#include <string.h>

#include "base/json_doc.h"
#include "record/letters/fault.h"
#include "record/log/log_member.h"

static const char *const names[HOLD_REASONS] = {
    [HOLD_PAUSED] = "paused",   [HOLD_JOURNAL] = "journal", [HOLD_UNREACHABLE] = "unreachable",
    [HOLD_FAILING] = "failing", [HOLD_MEMORY] = "memory",   [HOLD_QUOTA] = "quota",
    [HOLD_RATE] = "rate",       [HOLD_BUSY] = "busy",       [HOLD_RETRY] = "retry",
};

static const char *const shared_names[] = {
    [SHARED_BY_KEY] = "key", [SHARED_BY_PARTITION] = "partition"};

const char *hold_reason_name(enum hold_reason reason)
{
    return names[reason];
}

bool hold_stops_all(enum hold_reason reason)
{
    return reason >= HOLD_PAUSED && reason <= HOLD_FAILING;
}

bool hold_is_only_bad_start(const struct hold *hold)
{
    return hold->reason == HOLD_UNREACHABLE && !hold->is_down;
}

bool hold_is_outage(enum hold_reason reason)
{
    return reason == HOLD_UNREACHABLE || reason == HOLD_FAILING;
}

bool hold_keeps_new_orders(const struct hold *h)
{
    if (h->reason == HOLD_QUOTA)
        return h->waited_ms >= HOLD_QUOTA_WAIT_MS;
    return hold_stops_all(h->reason) || h->reason == HOLD_MEMORY || h->reason == HOLD_RATE;
}

bool hold_is_in_grace(const struct hold *h, int64_t now_ms)
{
    if (h->is_down)
        return h->may_be_deployment && now_ms - h->since_ms < HOLD_GRACE_MS;
    return h->reason == HOLD_FAILING && now_ms - h->since_ms <= HOLD_GRACE_MS;
}

bool hold_evidence_has_fault(const struct hold_evidence *e, uint32_t fault)
{
    for (int i = 0; i < e->fault_count; i++)
        if (e->faults[i] == fault)
            return true;
    return false;
}

static void add_fault(struct hold_evidence *e, uint32_t fault)
{
    if (fault != 0 && e->fault_count < HOLD_FAULTS_MAX && !hold_evidence_has_fault(e, fault))
        e->faults[e->fault_count++] = fault;
}

void hold_evidence_add_error(struct hold_evidence *e, const char *error)
{
    add_fault(e, (uint32_t)fault_of_error(error));
}

/* ---- writing ---- */

static void write_hold(const struct hold *h, const char *name, struct json_writer *w)
{
    if (h->reason == HOLD_NONE)
        return;
    json_begin_object(w, name);
    json_string(w, "reason", names[h->reason]);
    json_time(w, "since", h->since_ms);
    if (h->until_ms > 0)
        json_time(w, "until", h->until_ms);
    json_int(w, "records", h->records);
    json_int(w, "waited_ms", h->waited_ms);
    if (h->status > 0)
        json_int(w, "status", h->status);
    if (*h->error)
        json_text(w, "error", h->error);
    if (h->lead)
        json_string(w, "lead", lead_name(h->lead));
    if (h->is_hanging)
        json_bool(w, "hanging", true);
    if (h->shared)
        json_string(w, "shared", shared_names[h->shared]);
    if (h->is_down)
        json_bool(w, "down", true);
    if (h->may_be_deployment)
        json_bool(w, "may_be_deployment", true);
    if (h->is_unanswered)
        json_bool(w, "unanswered", true);
    json_end_object(w);
}

void hold_report_write(const struct hold_report *r, struct json_writer *w)
{
    write_hold(&r->present, "hold", w);
    write_hold(&r->ended, "last_hold", w);
}

void hold_evidence_write(const struct hold_evidence *e, struct json_writer *w)
{
    json_begin_object(w, "evidence");
    json_known_time(w, "worked", e->worked_ms);
    json_known(w, "unfinished", e->unfinished);
    if (e->knows_orders) {
        json_known_time(w, "all_failing_since", e->all_failing_ms);
        json_begin_array(w, "faults");
        for (int i = 0; i < e->fault_count; i++)
            json_int(w, NULL, e->faults[i]);
        json_end_array(w);
    }
    json_end_object(w);
}

/* ---- reading ---- */

static enum hold_reason find_reason(const char *name)
{
    for (int reason = HOLD_NONE + 1; name && reason < HOLD_REASONS; reason++)
        if (strcmp(names[reason], name) == 0)
            return (enum hold_reason)reason;
    return HOLD_NONE;
}

static enum hold_shared find_shared(const char *name)
{
    for (int shared = SHARED_BY_KEY; name && shared <= SHARED_BY_PARTITION; shared++)
        if (strcmp(shared_names[shared], name) == 0)
            return (enum hold_shared)shared;
    return SHARED_NOTHING;
}

static void read_hold(struct hold *h, const cJSON *object)
{
    *h = (struct hold){.reason = find_reason(json_doc_text(object, "reason"))};
    if (h->reason == HOLD_NONE)
        return;
    h->since_ms = log_member_time(object, "since");
    h->until_ms = log_member_time(object, "until");
    h->records = log_member_count(object, "records");
    h->waited_ms = log_member_count(object, "waited_ms");
    h->status = (int)log_member_count(object, "status");
    h->lead = lead_find(json_doc_text(object, "lead"));
    h->is_hanging = log_member_is_true(object, "hanging");
    h->shared = find_shared(json_doc_text(object, "shared"));
    h->is_down = log_member_is_true(object, "down");
    h->may_be_deployment = log_member_is_true(object, "may_be_deployment");
    h->is_unanswered = log_member_is_true(object, "unanswered");
    log_member_copy(object, "error", h->error, sizeof(h->error));
}

void hold_report_read(struct hold_report *r, const cJSON *metadata)
{
    read_hold(&r->present, json_doc_get(metadata, "hold"));
    read_hold(&r->ended, json_doc_get(metadata, "last_hold"));
}

bool hold_evidence_read(struct hold_evidence *e, const cJSON *metadata)
{
    const cJSON *object = json_doc_get(metadata, "evidence");
    const cJSON *faults = json_doc_get(object, "faults");

    *e = (struct hold_evidence){.knows_orders = faults != NULL};
    for (const cJSON *fault = faults ? faults->child : NULL; fault; fault = fault->next)
        add_fault(e, (uint32_t)json_doc_integer(fault, 0));
    e->all_failing_ms = log_member_time(object, "all_failing_since");
    e->worked_ms = log_member_time(object, "worked");
    e->unfinished = json_doc_integer(json_doc_get(object, "unfinished"), -1);
    return object != NULL;
}
