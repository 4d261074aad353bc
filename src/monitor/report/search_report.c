#include "monitor/report/search_report.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "history/summary/overdue.h"
#include "monitor/report/action_report.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/list_report.h"
#include "monitor/report/miss_report.h"
#include "monitor/report/money_report.h"
#include "monitor/report/refusal_report.h"
#include "monitor/report/story_report.h"
#include "monitor/report/trace_story.h"
#include "order/status/status_words.h"
#include "story/story_actions.h"
#include "monitor/report/retrying_report.h"

void search_report_text(const struct search *s, const char *retried, int width, int64_t now_ms,
                        int (*offset_at)(int64_t ms), struct strbuf *out)
{
    if (*retried)
        strbuf_addf(out, "%s\n", retried);
    if (s->orders.count + s->related.count > 0) {
        story_report_text(s, width, now_ms, offset_at, out);
    } else if (!*retried) {
        miss_report_text(s, offset_at, out);
        strbuf_addc(out, '\n');
    }
    miss_report_matches(s, offset_at, out);
}

void search_report_lines(const struct search *s, struct strbuf *out)
{
    ARRAY_EACH (story, &s->orders) {
        struct search_timeline lines = search_timeline(story);

        ARRAY_EACH (f, &lines) {
            if (!(**f)->text)
                continue;
            strbuf_add(out, (**f)->text->text, (**f)->text->len);
            strbuf_addc(out, '\n');
        }
        free(lines.items);
    }
}

/* ---- an order for the page ---- */

struct writing {
    struct json_writer *w;
    const struct search *search;
    struct trace_story order;
    bool shows_messages;
};

/* A text of the journal line, with its quotes, or null. */
static void put_value(struct json_writer *w, const char *key, const struct scan_value *v)
{
    if (v->kind == JSON_STRING)
        json_raw(w, key, v->text - 1, v->len + 2);
    else
        json_null(w, key);
}

static void put_retrying(struct json_writer *w, const struct story *s, int64_t now_ms)
{
    struct arena arena = {0};
    struct retrying_order order;

    if (story_retrying_order(s, &arena, &order)) {
        order.next_attempt_ms = retrying_next_attempt_ms(order.next_attempt_ms, now_ms);
        retrying_report_put_order(w, &order);
    }
    arena_release(&arena);
}

/* Where the order is, and how long orders usually are there. */
static void put_status(const struct writing *x)
{
    const struct story *s = x->order.story;
    const struct order_summary *orders = &x->search->answers->orders;
    const struct wait_group *peers = overdue_peers(orders, s);
    enum standing standing = overdue_judge_story(orders, s, x->order.now_ms);
    const struct fact *unconfirmed = story_unconfirmed(s);
    bool waits = standing != STANDING_FINISHED;
    bool has_limit = standing == STANDING_IN_TIME || standing == STANDING_OVERDUE;
    LOCAL_STRBUF why = {0};

    json_text(x->w, "status", s->exists ? order_summary_name(orders, s->now.step) : NULL);
    json_known(x->w, "waits_ms", waits ? x->order.now_ms - s->now.since_ms : -1);
    json_known(x->w, "usual_ms", waits && !peers->usual.is_last ? peers->usual.median_ms : -1);
    json_bool(x->w, "is_history_short", waits && wait_history_is_short(peers->usual.sample));
    json_bool(x->w, "is_final", story_is_final(s));
    json_text(x->w, "ending", s->exists ? ending_name(story_ending(s)) : NULL);
    json_bool(x->w, "is_overdue", standing == STANDING_OVERDUE);
    json_bool(x->w, "lacks_beginning", standing == STANDING_NO_BEGINNING);
    json_known(x->w, "limit_ms", has_limit ? peers->limit_ms : -1);
    overdue_explain(orders, s, x->order.now_ms, &why);
    json_text(x->w, "limit_text", why.data);
    action_report_put(x->w, "closed", story_closing(s));
    if (story_refund_ms(s))
        json_time(x->w, "given_up_at", story_refund_ms(s));
    json_bool(x->w, "refused", story_open_refusal(s) != NULL);
    list_report_put_refusal(x->w, "refusal", story_open_refusal(s));
    put_retrying(x->w, s, x->order.now_ms);
    json_bool(x->w, "is_unconfirmed", unconfirmed != NULL);
    if (unconfirmed && unconfirmed->status)
        json_text(x->w, "unconfirmed_status", unconfirmed->status->name);
    json_known_time(x->w, "since", s->exists ? s->now.since_ms : 0);
    if (story_is_traced(s))
        trace_story_put_order(x->w, &x->order);
}

static void put_fields(const struct writing *x)
{
    struct arena arena = {0};
    struct search_fields found;

    if (x->search->fields->count == 0)
        return;
    search_fields(x->search, x->order.story, &arena, &found);
    json_begin_array(x->w, "fields");
    for (const struct search_field *f = found.items; f < found.items + found.count; f++) {
        json_begin_object(x->w, NULL);
        json_string(x->w, "name", f->name);
        json_text(x->w, "value", f->value);
        if (f->is_json)
            json_bool(x->w, "is_json", true);
        json_end_object(x->w);
    }
    json_end_array(x->w);
    arena_release(&arena);
}

static void put_total(const struct writing *x)
{
    money_report_put(x->w, "total", x->order.story->total);
    json_string(x->w, "currency", x->order.story->currency);
    put_fields(x);
}

/* As a text, so that the reader sees long numbers as they were sent. */
static void put_message(struct json_writer *w, const struct journal_line *line)
{
    if (line->order.kind != JSON_NONE)
        json_text_n(w, "message", line->order.text, line->order.len);
    else if (line->raw.kind == JSON_STRING)
        put_value(w, "message", &line->raw);
}

static void put_label(struct json_writer *w, const struct fact *f)
{
    const char *name = fact_is(f, FACT_IS_TOMBSTONE) ? "deleted" : f->status ? f->status->name : "";
    char label[STATUS_SIZE];

    status_label(name, strlen(name), label);
    json_text(w, "label", label);
}

/* Writes the members of an event whose line has been read. */
static void put_event(const struct writing *x, size_t at)
{
    const struct fact *f = x->order.story->facts.items[at];
    const struct journal_line *line = &f->text->parsed;
    struct json_writer *w = x->w;

    if (x->shows_messages)
        put_message(w, line);
    json_time(w, "time", f->at_ms);
    json_string(w, "status", f->status ? f->status->name : "");
    put_label(w, f);
    if (f->part)
        json_text(w, "part", f->part);
    json_bool(w, "is_repeat", fact_is_repeat(f));
    if (f->is_duplicate)
        json_bool(w, "is_duplicate", true);
    json_bool(w, "is_superseded", story_is_superseded(x->order.story, at));
    if (line->trace)
        json_null(w, "outcome");
    else
        json_string(w, "outcome",
                    line->has_outcome ? record_outcome_name(line->outcome)
                                      : story_report_outcome(f));
    if (line->is_skipped)
        json_bool(w, "skipped", true);
    if (line->is_taken)
        json_bool(w, "taken", true);
    if (line->watched_group.kind == JSON_STRING)
        put_value(w, "group", &line->watched_group);
    if (story_is_unconfirmed(x->order.story, at))
        put_value(w, "assumed", &line->assumed);
    if (story_is_booked_late(x->order.story, f))
        json_bool(w, "despite_give_up", true);
    list_report_put_refusal(w, "refusal", story_refusal_of(x->order.story, at));
    retrying_report_put_event(w, f, x->order.now_ms, x->shows_messages);
    put_value(w, "reason", &line->reason);
    put_value(w, "error", &line->error);
    json_int(w, "attempts", line->attempts);
    json_time(w, "read", line->timestamp_ms);
    put_value(w, "topic", &line->topic);
    json_int(w, "partition", line->partition);
    json_int(w, "offset", line->offset);
    if (story_is_traced(x->order.story))
        trace_story_put_event(w, &x->order, at);
}

static void put_amount(struct json_writer *w, const struct fact *f)
{
    if (isnan(f->total))
        return;
    money_report_put(w, "total", f->total);
    json_text(w, "currency", f->currency);
}

static void put_parts(const struct writing *x)
{
    json_begin_array(x->w, "parts");
    ARRAY_EACH (part, &x->order.story->parts) {
        json_begin_object(x->w, NULL);
        json_text(x->w, "id", part->id);
        json_text(x->w, "topic", part->latest->log->topic->facts.name);
        json_text(x->w, "status", part->latest->status->name);
        put_label(x->w, part->latest);
        json_bool(x->w, "is_final", part->latest->status->is_final);
        json_time(x->w, "since", part->since_ms);
        json_end_object(x->w);
    }
    json_end_array(x->w);
}

static void put_refusals(const struct writing *x)
{
    json_begin_array(x->w, "refusals");
    ARRAY_EACH (r, &x->order.story->refusals)
        list_report_put_refusal(x->w, NULL, *r);
    json_end_array(x->w);
}

/* The steps that the order waits for. A refused or retrying order does not move. */
static void put_lacking(const struct writing *x)
{
    const struct story *s = x->order.story;
    const struct order_summary *orders = &x->search->answers->orders;
    const struct status_summary *now = order_summary_status(orders, s->now.step);
    const struct status_summary *rows[STATUS_ROWS];
    bool moves = !story_open_refusal(s) && !story_deferred(s) && overdue_expects_more(orders, s);
    int count = moves ? order_summary_lacking(orders, s, rows) : 0;

    json_begin_array(x->w, "lacks");
    for (int i = 0; i < count; i++) {
        const struct order_step *step =
            &orders->steps[now - orders->statuses][rows[i] - orders->statuses];

        json_begin_object(x->w, NULL);
        json_text(x->w, "status", rows[i]->name);
        json_known(x->w, "usual_ms", step->count ? step->usual_ms : -1);
        json_end_object(x->w);
    }
    json_end_array(x->w);
}

static void put_order(struct writing x, const struct story *s)
{
    struct field_history history = {0};

    x.order.story = s;
    json_string(x.w, "id", s->id ? s->id : x.search->id);
    json_text(x.w, "number", s->number);
    put_status(&x);
    json_string(x.w, "customer", s->customer ? s->customer : "");
    put_total(&x);
    put_parts(&x);
    put_refusals(&x);
    refusal_report_put(x.w, x.search, s, x.shows_messages);
    action_report_put_all(x.w, s);
    put_lacking(&x);
    json_bool(x.w, "is_whole", search_shows_all(x.search, s));
    json_begin_array(x.w, "events");
    for (size_t i = 0; i < s->facts.count; i++) {
        if (s->facts.items[i]->kind == FACT_COPY || !s->facts.items[i]->text)
            continue;
        json_begin_object(x.w, NULL);
        put_event(&x, i);
        put_amount(x.w, s->facts.items[i]);
        fields_report_put_event(x.w, &history, s, s->facts.items[i]);
        json_end_object(x.w);
    }
    json_end_array(x.w);
    field_history_release(&history);
}

/* Each order is one event here: its latest. */
static void put_related(struct writing x)
{
    x.shows_messages = false;
    json_string(x.w, "id", x.search->id);
    if (x.search->field)
        json_string(x.w, "field", x.search->field);
    json_bool(x.w, "is_whole", !x.search->is_cut);
    miss_report_put_matches(x.w, x.search);
    json_begin_array(x.w, "events");
    ARRAY_EACH (s, &x.search->related) {
        if (!s->facts.items[search_latest(s)]->text)
            continue;
        x.order.story = s;
        json_begin_object(x.w, NULL);
        json_text(x.w, "id", s->id);
        if (story_note(s))
            action_report_put(x.w, "noted", story_note(s));
        json_begin_object(x.w, "now");
        put_status(&x);
        json_end_object(x.w);
        put_total(&x);
        put_event(&x, search_latest(s));
        json_end_object(x.w);
    }
    json_end_array(x.w);
}

void search_report_object(const struct search *s, const char *retried, const char *doubts,
                          bool shows_messages, int64_t now_ms, int (*offset_at)(int64_t ms),
                          struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);
    const struct writing x = {&w, s, {.answers = s->answers, .now_ms = now_ms}, shows_messages};

    json_begin_object(&w, NULL);
    if (s->orders.count > 0)
        put_order(x, &s->orders.items[0]);
    else if (s->related.count > 0)
        put_related(x);
    else
        miss_report_put(&w, s, doubts, offset_at);
    if (s->orders.count > 0 && *doubts)
        json_string(&w, "doubts", doubts);
    if (*retried)
        json_string(&w, "retrying", retried);
    if (s->orders.count > 1) {
        json_begin_array(&w, "same_id");
        for (size_t i = 1; i < s->orders.count; i++) {
            json_begin_object(&w, NULL);
            put_order(x, &s->orders.items[i]);
            json_end_object(&w);
        }
        json_end_array(&w);
    }
    if (s->orders.count > 0 && s->related.count > 0) {
        json_begin_object(&w, "same_customer");
        put_related(x);
        json_end_object(&w);
    }
    json_end_object(&w);
    strbuf_addc(out, '\n');
}
