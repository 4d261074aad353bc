#include "record/actions/relay_record.h"

#include <string.h>

#include "base/json_doc.h"
#include "base/utf8.h"
#include "record/log/log_member.h"

#define TYPE_OF_ERROR    "record.deferred"
#define TYPE_OF_DOUBT    "record.interrupted"
#define TYPE_OF_STATUS   "member.status"
#define TYPE_OF_GREETING "watcher.started"

#define NOTE_SIZE (4 * ACTION_NOTE_MAX + 1) /* only a dismissal can have a longer one */

/* ---- writing ---- */

/* The name of a topic has no slash, so no two groups get the same key. */
void relay_record_write_key(const char *topic, const char *group, struct strbuf *out)
{
    strbuf_addf(out, "%s/%s", topic, group);
}

void relay_record_write_action(const struct action *a, struct strbuf *out)
{
    struct action sent = *a;
    char note[NOTE_SIZE];

    if (a->note) {
        utf8_copy(note, sizeof(note), a->note);
        sent.note = note;
    }
    action_write(&sent, out);
}

static struct json_writer begin(const char *type, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_string(&w, "event_type", type);
    return w;
}

static void end(struct json_writer *w)
{
    json_end_object(w);
    strbuf_addc(w->out, '\n');
}

void relay_record_write_error(const struct deferred_error *error, struct strbuf *out)
{
    struct json_writer w = begin(*error->text ? TYPE_OF_ERROR : TYPE_OF_DOUBT, out);

    json_int(&w, "partition", error->record.partition);
    json_int(&w, "offset", error->record.offset);
    json_int(&w, "record_ms", error->record.timestamp_ms);
    json_text(&w, "error", error->text);
    json_text(&w, "summary", error->summary);
    json_known_time(&w, "until", error->until_ms);
    json_known_time(&w, "next_attempt", error->next_attempt_ms);
    json_bool(&w, "may_be_booked", error->may_be_booked);
    end(&w);
}

void relay_record_write_status(const struct member_status *status, struct strbuf *out)
{
    struct json_writer w = begin(TYPE_OF_STATUS, out);

    json_text(&w, "tracker", status->tracker);
    json_text(&w, "member", status->member);
    json_int(&w, "obeys_to", status->obeys_to);
    json_bool(&w, "paused", status->is_paused);
    json_int(&w, "given_up", status->hits.given_up);
    json_int(&w, "retried", status->hits.retried);
    if (status->hits.too_late.newest_ms == 0)
        json_null(&w, "too_late_for");
    too_late_write(&status->hits.too_late, &w);
    json_bool(&w, "gives_up_orders", status->gives_up_orders);
    json_known_time(&w, "worked", status->worked_ms);
    hold_report_write(&(struct hold_report){.present = status->hold}, &w);
    end(&w);
}

void relay_record_write_greeting(struct strbuf *out)
{
    struct json_writer w = begin(TYPE_OF_GREETING, out);

    end(&w);
}

/* ---- reading ---- */

static int64_t read_number(const struct cJSON *document, const char *name)
{
    return json_doc_integer(json_doc_get(document, name), -1);
}

static bool read_error(struct deferred_error *error, const struct cJSON *document)
{
    *error = (struct deferred_error){.record.partition = read_number(document, "partition"),
                                     .record.offset = read_number(document, "offset"),
                                     .record.timestamp_ms = read_number(document, "record_ms"),
                                     .text = json_doc_text(document, "error"),
                                     .summary = json_doc_text(document, "summary"),
                                     .until_ms = log_member_time(document, "until"),
                                     .next_attempt_ms = log_member_time(document, "next_attempt")};
    error->may_be_booked = cJSON_IsTrue(json_doc_get(document, "may_be_booked"));
    if (error->record.partition < 0 || error->record.offset < 0)
        return false;
    return error->text && (*error->text || error->may_be_booked);
}

static bool read_status(struct member_status *status, const struct cJSON *document)
{
    const char *tracker = json_doc_text(document, "tracker");
    const char *member = json_doc_text(document, "member");
    struct hold_report holds;

    if (!tracker || !member)
        return false;
    hold_report_read(&holds, document);
    *status = (struct member_status){.obeys_to = read_number(document, "obeys_to"),
                                     .is_paused = cJSON_IsTrue(json_doc_get(document, "paused")),
                                     .hits.given_up = log_member_count(document, "given_up"),
                                     .hits.retried = log_member_count(document, "retried"),
                                     .worked_ms = log_member_time(document, "worked"),
                                     .hold = holds.present};
    utf8_copy(status->tracker, sizeof(status->tracker), tracker);
    utf8_copy(status->member, sizeof(status->member), member);
    too_late_read(&status->hits.too_late, document);
    status->gives_up_orders = cJSON_IsTrue(json_doc_get(document, "gives_up_orders"));
    return true;
}

static enum relay_kind read_document(struct relay_record *r)
{
    const char *type = json_doc_text(r->document, "event_type");
    int as_action = action_read(r->document, &r->action);

    if (as_action != 0)
        return as_action > 0 ? RELAY_ACTION : RELAY_DAMAGED;
    if (strcmp(type, TYPE_OF_ERROR) == 0 || strcmp(type, TYPE_OF_DOUBT) == 0)
        return read_error(&r->error, r->document) ? RELAY_ERROR : RELAY_DAMAGED;
    if (strcmp(type, TYPE_OF_STATUS) == 0)
        return read_status(&r->status, r->document) ? RELAY_STATUS : RELAY_DAMAGED;
    return strcmp(type, TYPE_OF_GREETING) == 0 ? RELAY_GREETING : RELAY_FOREIGN;
}

void relay_record_read(struct relay_record *r, const char *value, size_t len)
{
    bool is_text = value && len <= RELAY_RECORD_MAX_BYTES && utf8_valid(value, len, NULL);

    r->document = is_text ? json_doc_read(value, len) : NULL;
    r->kind = read_document(r);
}

void relay_record_release(struct relay_record *r)
{
    cJSON_Delete(r->document);
    r->document = NULL;
}
