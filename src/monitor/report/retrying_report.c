#include "monitor/report/retrying_report.h"

#include <inttypes.h>
#include <string.h>

#include "actions/inbox_commands.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/money_report.h"
#include "monitor/report/refusal_report.h"
#include "record/letters/cause.h"
#include "record/retry_wait.h"
#include "text/plural.h"

#define CAUSES_SHOWN    20
#define CAUSES_COMPARED 5  /* in the JSON, which programs ask for every few seconds */
#define RECORDS_SHOWN   20 /* of one order */

#define WHY_NO_OUTCOME \
    "the tracker may be stopped or still trying, or another journal may have the outcome"

/* The commands for a cause. */
static const struct {
    const char *question, *label, *member;
} commands[] = {
    {"--retrying", "list", "list"},
    {"--retry-now", "try now", "retry_now"},
    {"--give-up", "give up", "give_up"},
};

#define COMMAND_COUNT (sizeof(commands) / sizeof(*commands))

static struct text_buffer minute(int64_t ms, int (*offset_at)(int64_t ms))
{
    return format_minute(ms, offset_at(ms));
}

struct text_buffer retrying_report_next_attempt(int64_t at_ms, int64_t now_ms, int offset_s)
{
    const struct text_buffer at = format_minute(at_ms, offset_s);
    int64_t offset_ms = offset_s * INT64_C(1000);
    bool is_today = (at_ms + offset_ms) / DAY_MS == (now_ms + offset_ms) / DAY_MS;

    return format_text("next attempt at %s", is_today ? strchr(at.text, ' ') + 1 : at.text);
}

struct text_buffer retrying_report_how_often(int64_t since_ms, int64_t failing, int64_t now_ms)
{
    int64_t wait_ms = retry_wait_ms(now_ms - since_ms);
    bool may_be_limited = failing * RETRY_WAIT_DOWN_MS > wait_ms;

    return format_text("about every %s%s", format_wait(wait_ms).text,
                       may_be_limited ? " (less often if all orders fail)" : "");
}

/* ---- the inbox ---- */

/* Returns "" unless the schedule decides when the oldest order of the cause is tried. */
static struct text_buffer how_often(const struct retrying *r, const struct retrying_cause *c)
{
    const struct retrying_order *o = c->example;

    if (!retrying_has_error(c) || retrying_is_expired(o->until_ms, r->now_ms) ||
        c->sum.postponed > 0)
        return (struct text_buffer){""};
    return retrying_report_how_often(o->since_ms, r->sum.orders, r->now_ms);
}

static void add_postponed(const struct retrying_sum *sum, int64_t now_ms,
                          int (*offset_at)(int64_t ms), struct strbuf *out)
{
    int64_t at_ms = sum->next_attempt_ms;

    if (sum->postponed == 0)
        return;
    strbuf_addf(out, "    postponed   %" PRId64 ", as the handler has asked; %s\n", sum->postponed,
                retrying_report_next_attempt(at_ms, now_ms, offset_at(at_ms)).text);
}

static void add_times(const struct retrying_sum *sum, int (*offset_at)(int64_t ms),
                      struct strbuf *out)
{
    strbuf_addf(out, "    since       first %s, latest %s\n", minute(sum->first_ms, offset_at).text,
                minute(sum->latest_ms, offset_at).text);
    if (sum->until_ms)
        strbuf_addf(out, "    given up    the first at %s, if it still fails then\n",
                    minute(sum->until_ms, offset_at).text);
    if (sum->expired > 0)
        strbuf_addf(out,
                    "    no outcome  for %" PRId64
                    " whose retries should have ended; " WHY_NO_OUTCOME "\n",
                    sum->expired);
}

static void add_commands(const struct inbox *box, const struct retrying_cause *c,
                         struct strbuf *out)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        strbuf_addf(out, "    %-12s", commands[i].label);
        inbox_add_retrying(box, c, commands[i].question, out);
        strbuf_addc(out, '\n');
    }
}

void retrying_report_cause(const struct inbox *box, const struct retrying_cause *c,
                           int (*offset_at)(int64_t ms), struct strbuf *out)
{
    const struct retrying *r = &box->retrying;
    const struct retrying_order *example = c->example;
    struct common_values common;
    LOCAL_STRBUF text = {0};

    strbuf_addf(out, "%" PRId64 " retrying: ", c->sum.orders);
    printable_adds(out, inbox_title(&c->shown));
    strbuf_addc(out, '\n');
    money_report_text(&c->sum.value, &text);
    refusal_report_row(out, "value", strbuf_text(&text));
    if (c->sum.may_be_booked > 0)
        strbuf_addf(out, "    warning     %" PRId64 " " RETRYING_MAY_BE_BOOKED "\n",
                    c->sum.may_be_booked);
    add_times(&c->sum, offset_at, out);
    refusal_report_row(out, "tried", how_often(r, c).text);
    add_postponed(&c->sum, r->now_ms, offset_at, out);
    retrying_find_common(r, c, &common);
    fields_report_common(&common, "    in common   ", out);
    strbuf_reset(&text);
    strbuf_addf(&text, "%s%s%s", retrying_name(example), *example->status ? " " : "",
                example->status);
    culprit_add_other_example(inbox_title(&c->shown), example->wording, example->answer, &text);
    refusal_report_row(out, "example", text.data);
    if (retrying_has_error(c))
        add_commands(box, c, out);
}

void retrying_report_causes(const struct inbox *box, int (*offset_at)(int64_t ms),
                            struct strbuf *out)
{
    const struct retrying *r = &box->retrying;
    size_t count = r->cause_count;

    for (size_t i = 0; i < r->causes.count && i < CAUSES_SHOWN; i++) {
        retrying_report_cause(box, &r->causes.items[i], offset_at, out);
        strbuf_addc(out, '\n');
    }
    if (count > CAUSES_SHOWN)
        strbuf_addf(out, "Retrying orders have %zu more cause%s.\n\n", count - CAUSES_SHOWN,
                    PLURAL_S(count - CAUSES_SHOWN));
}

void retrying_report_count(const struct retrying *r, struct strbuf *out)
{
    strbuf_addf(out, "%" PRId64 " order%s retrying", r->sum.orders,
                ONE_OR_MANY(r->sum.orders, " is", "s are"));
}

static void put_sum(struct json_writer *w, const struct retrying_sum *sum)
{
    json_int(w, "orders", sum->orders);
    json_int(w, "records", sum->records);
    json_int(w, "expired", sum->expired);
    money_report_put_sum(w, "value", &sum->value);
    json_known_time(w, "since", sum->first_ms);
    json_known_time(w, "until", sum->until_ms);
    json_int(w, "postponed", sum->postponed);
    json_int(w, "may_be_booked", sum->may_be_booked);
    json_known_time(w, "next_attempt", sum->next_attempt_ms);
}

static void put_commands(struct json_writer *w, const struct inbox *box,
                         const struct retrying_cause *c)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        LOCAL_STRBUF command = {0};

        inbox_add_retrying(box, c, commands[i].question, &command);
        json_text(w, commands[i].member, command.data);
    }
}

static void put_schedule(struct json_writer *w, const struct retrying *r,
                         const struct retrying_cause *c)
{
    struct text_buffer tried = how_often(r, c);
    const char *whose = c->sum.orders > 1 ? "for the oldest order " : "";

    if (!*tried.text)
        return;
    json_text(w, "schedule", format_text("an attempt %s%s", whose, tried.text).text);
    json_text(w, "tried", tried.text);
}

static void put_cause(struct json_writer *w, const struct inbox *box,
                      const struct retrying_cause *c, bool is_compared)
{
    struct common_values common = {.count = 0};
    LOCAL_STRBUF example = {0};

    json_begin_object(w, NULL);
    json_text(w, "cause", c->shown.text);
    if (c->shown.title)
        json_text(w, "title", c->shown.title);
    json_text(w, "key", c->shown.cause);
    cause_response_put(w, c->shown.response);
    put_sum(w, &c->sum);
    json_text(w, "example", retrying_name(c->example));
    culprit_explain(inbox_title(&c->shown), "", c->example->wording, c->example->answer, &example);
    if (example.len > 0)
        json_text(w, "example_text", example.data);
    put_schedule(w, &box->retrying, c);
    if (retrying_has_error(c))
        put_commands(w, box, c);
    if (is_compared)
        retrying_find_common(&box->retrying, c, &common);
    fields_report_put_common(w, &common);
    json_end_object(w);
}

void retrying_report_put_causes(struct json_writer *w, const struct inbox *box)
{
    json_begin_object(w, "retrying_orders");
    put_sum(w, &box->retrying.sum);
    json_int(w, "cause_count", (int64_t)box->retrying.cause_count);
    json_begin_array(w, "causes");
    for (size_t i = 0; i < box->retrying.causes.count && i < CAUSES_SHOWN; i++)
        put_cause(w, box, &box->retrying.causes.items[i], i < CAUSES_COMPARED);
    json_end_array(w);
    json_end_object(w);
}

/* ---- one order ---- */

static void put_retry(struct json_writer *w, const char *record, const char *summary,
                      int64_t since_ms, int64_t until_ms, int64_t next_attempt_ms)
{
    json_text(w, "record", record);
    json_text(w, "summary", summary);
    json_known_time(w, "since", since_ms);
    json_known_time(w, "until", until_ms);
    if (next_attempt_ms)
        json_time(w, "next_attempt", next_attempt_ms);
}

static void put_title(struct json_writer *w, const char *summary, const char *error)
{
    LOCAL_STRBUF title = {0};

    culprit_unmask(summary, error, &title);
    if (strcmp(strbuf_text(&title), summary) != 0)
        json_text(w, "title", title.data);
}

void retrying_report_put_order(struct json_writer *w, const struct retrying_order *o)
{
    if (!o)
        return;
    json_begin_object(w, "retry");
    if (o->may_be_booked)
        json_bool(w, "may_be_booked", true);
    put_retry(w, o->place, o->wording, o->since_ms, o->until_ms, o->next_attempt_ms);
    put_title(w, o->wording, o->answer);
    json_text(w, "status", o->status);
    json_end_object(w);
}

void retrying_report_put_event(struct json_writer *w, const struct fact *f, int64_t now_ms,
                               bool shows_messages)
{
    const struct scan_value *detail = &f->text->parsed.error_detail;
    char place[DISMISSAL_PLACE_SIZE];

    if (fact_pending(f))
        json_text(w, "pending_for",
                  f->waits_for ? pending_words(PENDING_TURN) : pending_words(fact_pending(f)));
    if (!fact_is_retrying(f))
        return;
    json_begin_object(w, "retry");
    put_retry(w, record_place_text(place, fact_place(f)), retrying_summary(f), f->detail->since_ms,
              f->detail->until_ms, retrying_next_attempt_ms(f->detail->next_attempt_ms, now_ms));
    put_title(w, retrying_summary(f), f->detail->error);
    json_text(w, "waits_for",
              f->waits_for ? record_place_text(place, fact_place(f->waits_for)) : NULL);
    if (fact_is(f, FACT_MAY_BE_BOOKED))
        json_bool(w, "may_be_booked", true);
    if (shows_messages && detail->kind == JSON_STRING)
        json_raw(w, "detail", detail->text - 1, detail->len + 2);
    json_end_object(w);
}

static void add_end(const struct fact_detail *d, int64_t now_ms, int (*offset_at)(int64_t ms),
                    struct strbuf *out)
{
    int64_t next_ms = retrying_next_attempt_ms(d->next_attempt_ms, now_ms);

    if (d->since_ms)
        strbuf_addf(out, "    since       %s\n", minute(d->since_ms, offset_at).text);
    if (next_ms)
        strbuf_addf(out, "    postponed   as the handler has asked; %s\n",
                    retrying_report_next_attempt(next_ms, now_ms, offset_at(next_ms)).text);
    if (retrying_is_expired(d->until_ms, now_ms))
        strbuf_addf(out,
                    "    no outcome  although its retries should have ended at %s; " WHY_NO_OUTCOME
                    "\n",
                    minute(d->until_ms, offset_at).text);
    else if (d->until_ms)
        strbuf_addf(out, "    given up    at %s, in %s, if it still fails then\n",
                    minute(d->until_ms, offset_at).text, format_wait(d->until_ms - now_ms).text);
}

static void add_deferred(const struct fact *f, int64_t now_ms, int (*offset_at)(int64_t ms),
                         bool is_on_screen, struct strbuf *out)
{
    char place[DISMISSAL_PLACE_SIZE];
    LOCAL_STRBUF title = {0};

    culprit_unmask(retrying_summary(f), f->detail->error, &title);
    strbuf_adds(out, "\nretrying ");
    printable_adds(out, record_place_text(place, fact_place(f)));
    strbuf_adds(out, ": ");
    printable_adds(out, strbuf_text(&title));
    strbuf_addc(out, '\n');
    if (fact_is(f, FACT_MAY_BE_BOOKED))
        strbuf_adds(out, "    warning     " RETRYING_MAY_BE_BOOKED "\n");
    add_end(f->detail, now_ms, offset_at, out);
    refusal_report_evidence(f, retrying_summary(f), f->detail->error, is_on_screen, out);
}

void retrying_report_story(const struct story *s, int64_t now_ms, int (*offset_at)(int64_t ms),
                           bool is_on_screen, struct strbuf *out)
{
    int count = 0;

    ARRAY_EACH (f, &s->facts) {
        if (fact_is_retrying(*f) && !(*f)->waits_for && count++ < RECORDS_SHOWN)
            add_deferred(*f, now_ms, offset_at, is_on_screen, out);
    }
    if (count > RECORDS_SHOWN)
        strbuf_addf(out, "\n%d more records are retrying\n", count - RECORDS_SHOWN);
}
