#include "monitor/read/order_search.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/json_writer.h"
#include "base/mem.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/utf8.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/story_report.h"
#include "monitor/text/format.h"

/* ---- what to search for ---- */

/* Returns the longest part of the id that is the same in all ways to write it: every program writes
 * these characters into JSON as they are. */
static char *make_needle(const char *id)
{
    const char *best = id;
    const char *begin = id;
    size_t best_len = 0;

    for (const char *end = id;; end++) {
        if (*end >= ' ' && *end < 0x7f && !strchr("\"\\/<>&'+`", *end))
            continue;
        if ((size_t)(end - begin) > best_len) {
            best = begin;
            best_len = (size_t)(end - begin);
        }
        if (!*end)
            return mem_strndup(best, best_len);
        begin = end + 1;
    }
}

static int open_files(struct order_search *s, struct err *e)
{
    journal_files_release(&s->files);
    s->unread_in_pass = 0;
    if (trackers_open_files(s->trackers, "search for orders", &s->files, e) < 0)
        return -1;
    journal_files_sort(&s->files, NULL, 0);
    return 0;
}

int order_search_begin(struct order_search *s, const struct trackers *t, const char *id,
                       int64_t since_ms, struct err *e)
{
    *s = (struct order_search){.trackers = t};
    if (id) {
        story_init(&s->story, id, t->order_table);
        story_init(&s->customer, id, t->order_table);
        s->needle = make_needle(s->story.id);
        s->needle_len = strlen(s->needle);
        s->customer.is_customer = true;
        s->story.services = s->customer.services = t->services;
        s->story.since_ms = s->customer.since_ms = since_ms;
    } else {
        s->refused = refused_new(since_ms);
        s->unconfirmed.since_ms = since_ms;
    }
    return open_files(s, e);
}

void order_search_release(struct order_search *s)
{
    journal_files_release(&s->files);
    story_release(&s->story);
    story_release(&s->customer);
    refused_free(s->refused);
    unconfirmed_release(&s->unconfirmed);
    free(s->needle);
    *s = (struct order_search){0};
}

/* ---- searching ---- */

static bool parse(struct order_search *s, const struct tail_line *line, struct journal_line *parsed)
{
    bool is_read = journal_line_parse(parsed, line->text, line->len) == 0;

    s->unread_in_pass += !is_read;
    s->unread = MAX(s->unread, s->unread_in_pass);
    return is_read;
}

void order_search_line(void *self, const struct tail_line *line)
{
    struct order_search *s = self;
    struct journal_line parsed;
    bool has_id = s->needle && memmem(line->text, line->len, s->needle, s->needle_len);

    if (s->refused && parse(s, line, &parsed)) {
        refused_add(s->refused, &parsed);
        unconfirmed_add(&s->unconfirmed, &parsed);
    }
    if (has_id && parse(s, line, &parsed))
        story_add(&s->story, line->text, line->len);
    if (has_id || s->customer.count)
        story_add(&s->customer, line->text, line->len);
}

static void add_similar(struct order_search *s, const char *id, bool is_customer)
{
    int meaning = story_means(s->story.id, id);

    if (strcmp(id, s->story.id) == 0) { /* the first pass has left its events out */
        s->is_older = s->story.since_ms > 0;
        return;
    }
    if (meaning == 0 || meaning < s->meaning)
        return;
    if (meaning > s->meaning)
        s->similar_count = 0;
    s->meaning = meaning;
    for (int i = 0; i < s->similar_count; i++)
        if (strcmp(s->similar[i].id, id) == 0)
            return;
    if (s->similar_count == ORDER_SEARCH_SIMILAR)
        return;
    utf8_copy(s->similar[s->similar_count].id, ORDER_ID_SIZE, id);
    s->similar[s->similar_count++].is_customer = is_customer;
}

static void on_other_line(void *self, const struct tail_line *line)
{
    struct order_search *s = self;
    struct journal_line parsed;
    struct journal_order order;
    char id[ORDER_ID_SIZE];

    if (!parse(s, line, &parsed))
        return;
    if (journal_line_id(&parsed, id))
        add_similar(s, id, false);
    journal_line_order(&parsed, &order);
    add_similar(s, order.customer, true);
    if (strpbrk(order.customer, "0123456789") && !strchr(order.customer, '@'))
        memcpy(s->example, order.customer, sizeof(order.customer));
}

static bool has_found(const struct order_search *s)
{
    return s->refused || s->story.count + s->customer.count > 0;
}

/* Begins again with the only similar id. The new search takes no further one. */
static bool take_similar(struct order_search *s)
{
    const struct trackers *t = s->trackers;
    int64_t since_ms = s->story.since_ms;
    struct err e = {0};
    char typed[ORDER_ID_SIZE];
    char id[ORDER_ID_SIZE];
    int rc;

    utf8_copy(typed, sizeof(typed), s->story.id);
    memcpy(id, s->similar[0].id, sizeof(id));
    order_search_release(s);
    rc = order_search_begin(s, t, id, since_ms, &e);
    memcpy(s->typed, typed, sizeof(typed));
    return rc == 0;
}

/* Returns true if there is something else to search for. What became of refused orders may be in an
 * earlier file. Not all events of a customer's orders name the customer: those before the first one
 * that does are found when all files are read again. If nothing was found, other ids are. */
static bool search_again(struct order_search *s)
{
    struct err e = {0};

    if (s->passes++ == 0 && (s->customer.count || !s->story.count) && !s->customer.is_full)
        return open_files(s, &e) == 0;
    if (s->is_older) /* it is the id that was meant */
        s->similar_count = 0;
    return !has_found(s) && s->takes_similar && s->similar_count == 1 && take_similar(s);
}

bool order_search_turn(struct order_search *s)
{
    const struct tail_sink sink = {
        .line = s->passes == 0 || has_found(s) ? order_search_line : on_other_line, .self = s};

    return journal_files_poll(&s->files, s->trackers->clock, &sink) || search_again(s);
}

int order_search_percent(const struct order_search *s)
{
    int64_t size;
    int64_t done = journal_files_position(&s->files, &size);

    if (s->files.at == s->files.count)
        return 100;
    return done < size ? (int)(done * 100 / size) : 99; /* the journal grows */
}

static void add_similar_ids(const struct order_search *s, struct strbuf *out)
{
    for (int i = 0; i < s->similar_count; i++) {
        strbuf_adds(out, i ? ", " : "; similar: ");
        printable_add(out, s->similar[i].id, strlen(s->similar[i].id), SIZE_MAX);
    }
}

static void add_older(const struct order_search *s, struct strbuf *out)
{
    int64_t since_ms = s->story.since_ms;

    strbuf_adds(out, "All events of ");
    printable_add(out, s->story.id, strlen(s->story.id), SIZE_MAX);
    strbuf_addf(out, " are from before %s, and --since leaves them out",
                format_minute(since_ms, clock_utc_offset(since_ms)).text);
}

/* Who has only a name must not read that there is no such customer. */
static void add_none(const struct order_search *s, struct strbuf *out)
{
    bool has_example = !s->similar_count && *s->example;
    bool is_name = has_example && (strchr(s->story.id, '@') || !strpbrk(s->story.id, "0123456789"));

    if (s->is_older) {
        add_older(s, out);
        return;
    }
    strbuf_adds(out, is_name ? "No order " : "No order and no customer ");
    printable_add(out, s->story.id, strlen(s->story.id), SIZE_MAX);
    strbuf_adds(out, " is known");
    if (has_example) {
        strbuf_adds(out, ". Customers are found by their number, as ");
        printable_add(out, s->example, strlen(s->example), SIZE_MAX);
        strbuf_adds(out, ", not by name or e-mail address.");
    }
    add_similar_ids(s, out);
}

void order_search_text(struct order_search *s, struct strbuf *out)
{
    if (*s->typed) {
        strbuf_adds(out, "No order ");
        printable_add(out, s->typed, strlen(s->typed), SIZE_MAX);
        strbuf_adds(out, " is known. This is the only similar id:\n");
    }
    if (s->story.count)
        story_text(&s->story, clock_utc_offset, out);
    if (s->customer.count)
        story_text(&s->customer, clock_utc_offset, out);
    if (s->story.count + s->customer.count || order_search_percent(s) < 100)
        return;
    add_none(s, out);
    strbuf_addc(out, '\n');
}

void order_search_object(struct order_search *s, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, strbuf_text(&s->files.problems));
    add_none(s, &text);
    json_begin_object(&w, NULL);
    json_string(&w, "id", s->story.id);
    json_string(&w, "text", strbuf_text(&text));
    json_bool(&w, "is_whole", s->similar_count < ORDER_SEARCH_SIMILAR);
    json_begin_array(&w, "similar");
    for (int i = 0; i < s->similar_count; i++) {
        struct listed_order order;

        json_begin_object(&w, NULL);
        json_string(&w, "id", s->similar[i].id);
        json_bool(&w, "is_customer", s->similar[i].is_customer);
        if (!s->similar[i].is_customer &&
            order_table_find(s->story.order_table, s->similar[i].id, &order)) {
            json_string(&w, "status", order.status->name);
            json_time(&w, "since", order.since_ms);
        }
        json_end_object(&w);
    }
    json_end_array(&w);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}

/* ---- --order and --refused ---- */

static int print(struct order_search *s, bool as_json, struct err *e)
{
    LOCAL_STRBUF out = {0};

    if (s->refused)
        refused_list(s->refused, clock_utc_offset, as_json, &out);
    else if (as_json)
        story_json(&s->story, &out);
    else
        order_search_text(s, &out);
    if (s->refused && !as_json) /* scripts take each object for a refusal, and send it again */
        unconfirmed_list(&s->unconfirmed, clock_utc_offset, &out);
    return standard_print(&out, e);
}

/* Says where it was searched for. */
static int report_none(const struct order_search *s, const char *id, struct err *e)
{
    LOCAL_STRBUF files = {0};

    if (s->customer.count > 0)
        return err_set(e, ERR_RUNTIME, "%s is no order, but the id of a customer", id);
    if (s->is_older) {
        add_older(s, &files);
        return err_set(e, ERR_RUNTIME, "%s", strbuf_text(&files));
    }
    for (size_t i = 0; i < s->files.count; i++)
        strbuf_addf(&files, "%s%s", i ? ", " : "", s->files.items[i].path);
    add_similar_ids(s, &files);
    return err_set(
        e, ERR_RUNTIME,
        "order %s: no journal has a line about it, nor about such a customer; searched: %s", id,
        strbuf_text(&files));
}

int order_search_run(const struct trackers *t, const char *id, bool as_json, struct err *e)
{
    struct order_search s;
    int status = order_search_begin(&s, t, id, t->since_ms, e);

    if (status == 0 && s.refused)
        refused_keep_orders(s.refused);
    while (status == 0 && stop_count() == 0 && order_search_turn(&s) &&
           !(as_json && id && s.passes))
        ;
    if (status == 0 && stop_count() > 0)
        status = stop_early_status();
    else if (status == 0 && id && s.story.count == 0 && (as_json || s.customer.count == 0))
        status = report_none(&s, id, e);
    else if (status == 0)
        status = print(&s, as_json, e);
    fputs(strbuf_text(&s.files.problems), stderr);
    if (s.unread > 0)
        fprintf(stderr,
                "monitor: at least %" PRIu64
                " line%s cannot be read, so orders may be missing; a journal "
                "has one JSON object on each line\n",
                s.unread, s.unread == 1 ? "" : "s");
    if (status == 0 && s.files.problems.len > 0)
        status = 1;
    order_search_release(&s);
    return status;
}
