/* A search makes one pass through the files, and a second one in three cases:
 *
 *   - It lists refusals. What became of a refused order may be in an earlier file.
 *   - It has found orders of a customer. Not all their events name the customer, and those before
 *     the first one that does were passed over.
 *   - It has found nothing, and has skipped parts of the files. Similar ids may be in these. */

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
#include "base/text_find.h"
#include "base/utf8.h"
#include "monitor/orders/unconfirmed.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/story_report.h"
#include "monitor/text/format.h"

#define HEAD_BYTES 400 /* of a line: the outcome of a success is usually there */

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
    s->numbered = 0;
    if (trackers_open_files(s->trackers, "search for orders", &s->files, e) < 0)
        return -1;
    journal_files_sort(&s->files, NULL, 0);
    s->files.guide = s->trackers->guide;
    s->files.keys = &s->keys;
    return 0;
}

int order_search_begin(struct order_search *s, const struct trackers *t, const char *id,
                       int64_t since_ms, struct err *e)
{
    *s = (struct order_search){.trackers = t};
    search_keys_reset(&s->keys);
    if (id) {
        story_init(&s->story, id, t->order_table);
        story_init(&s->customer, id, t->order_table);
        s->needle = make_needle(s->story.id);
        s->needle_len = strlen(s->needle);
        s->customer.is_customer = true;
        s->story.services = s->customer.services = t->services;
        s->story.since_ms = s->customer.since_ms = since_ms;
        s->story.fields = s->customer.fields = t->fields;
        similar_ids_init(&s->similar, s->story.id);
        search_keys_ask_id(&s->keys, s->story.id);
        search_keys_ask_field(&s->keys, s->story.id);
    } else {
        s->refused = inbox_lines(trackers_inbox(t));
        refused_begin_at(s->refused, since_ms);
        s->keys.wants_refusals = true;
        s->keys.refusals_since_ms = since_ms;
        search_keys_reset(&s->later_keys);
    }
    return open_files(s, e);
}

void order_search_release(struct order_search *s)
{
    journal_files_release(&s->files);
    story_release(&s->story);
    story_release(&s->customer);
    similar_ids_release(&s->similar);
    search_keys_release(&s->keys);
    search_keys_release(&s->later_keys);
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

static bool has_found(const struct order_search *s)
{
    return s->refused || s->story.count + s->customer.count > 0;
}

/* True if the id is in the journals, but only before `since_ms`. */
static bool is_older(const struct order_search *s)
{
    return s->similar.has_same && s->story.since_ms > 0;
}

/* A payload may have any members, but it comes later in a line. */
static bool is_in_head(const struct tail_line *line, const char *member)
{
    const char *found = memmem(line->text, MIN(line->len, HEAD_BYTES), member, strlen(member));

    return found && !memchr(line->text + 1, '{', (size_t)(found - line->text));
}

/* Spares the parsing of most lines. */
static bool can_skip(const struct order_search *s, const struct tail_line *line)
{
    static const char success[] = ",\"outcome\":\"processed\",";
    static const char assumed[] = ",\"assumed\":"; /* it comes soon after the outcome */
    int64_t at_ms;

    if (s->passes == 0) /* a redrive closes most refusals, which keeps the count so far close */
        return s->wants_only_refusals && is_in_head(line, success) &&
               !is_in_head(line, ",\"first_timestamp_ms\":") &&
               !text_find(line->text, MIN(line->len, (size_t)2 * HEAD_BYTES), assumed,
                          strlen(assumed));
    at_ms = s->closes_since_ms ? journal_line_time(line->text, line->len) : -1;
    return at_ms >= 0 && at_ms < s->closes_since_ms;
}

static int tracker_of_file(struct order_search *s)
{
    if (s->numbered != s->files.at + 1 && s->files.at < s->files.count) {
        s->numbered = s->files.at + 1;
        s->number = trackers_number_of(s->trackers, s->files.items[s->files.at].path);
    }
    return s->number;
}

static void add_to_refusals(struct order_search *s, const struct tail_line *line)
{
    struct journal_line parsed;

    if (can_skip(s, line) || !parse(s, line, &parsed))
        return;
    refused_add(s->refused, &parsed, tracker_of_file(s));
    if (s->passes == 0 && search_keys_is_refusal(&parsed) &&
        parsed.timestamp_ms >= s->keys.refusals_since_ms)
        search_keys_ask_same(&s->later_keys, &parsed);
}

/* Returns true if the line may contain the id. */
static bool add_to_stories(struct order_search *s, const struct tail_line *line)
{
    bool has_id = text_find(line->text, line->len, s->needle, s->needle_len);
    const char *new_order = NULL;
    struct journal_line parsed;

    if (has_id && parse(s, line, &parsed))
        story_add(&s->story, line->text, line->len);
    if (has_id || s->customer.count)
        new_order = story_add(&s->customer, line->text, line->len);
    if (new_order)
        search_keys_ask_id(&s->keys, new_order);
    return has_id;
}

void order_search_line(void *self, const struct tail_line *line)
{
    struct order_search *s = self;

    if (s->refused)
        add_to_refusals(s, line);
    else if (s->needle)
        add_to_stories(s, line);
}

/* Takes a line of a pass in which nothing was found so far. The more similar ids there are, the
 * fewer lines can still matter. */
static void on_line_of_unknown(void *self, const struct tail_line *line)
{
    struct order_search *s = self;
    bool has_id = add_to_stories(s, line);

    if (!has_found(s) && similar_ids_add(&s->similar, line->text, line->len, has_id) &&
        s->passes > 0)
        search_keys_ask_similar(&s->keys, &s->similar);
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
    memcpy(id, s->similar.items[0].id, sizeof(id));
    order_search_release(s);
    rc = order_search_begin(s, t, id, since_ms, &e);
    memcpy(s->typed, typed, sizeof(typed));
    return rc == 0;
}

/* Returns false if no second pass is needed. */
static bool prepare_second_pass(struct order_search *s)
{
    if (s->refused) {
        bool has_unconfirmed = unconfirmed_of(s->refused)->open > 0; /* any line may confirm */

        search_keys_release(&s->keys);
        s->keys = s->later_keys;
        s->later_keys = (struct search_keys){0};
        s->closes_since_ms =
            s->wants_only_open && !has_unconfirmed ? refused_oldest_ms(s->refused) : 0;
        return !s->wants_only_refusals || has_unconfirmed || refused_oldest_ms(s->refused) > 0;
    }
    if (has_found(s))
        return s->customer.count > 0 && !s->customer.is_full;
    if (!s->files.has_skipped)
        return false;
    similar_ids_release(&s->similar);
    similar_ids_init(&s->similar, s->story.id);
    search_keys_ask_similar(&s->keys, &s->similar);
    return true;
}

/* Returns true if there is something else to search for. */
static bool search_again(struct order_search *s)
{
    if (s->passes++ == 0 && prepare_second_pass(s))
        return open_files(s, &s->error) == 0;
    if (is_older(s)) /* it is the id that was meant */
        s->similar.count = 0;
    return !has_found(s) && s->takes_similar && s->similar.count == 1 && take_similar(s);
}

bool order_search_turn(struct order_search *s)
{
    const struct tail_sink sink = {.line = has_found(s) ? order_search_line : on_line_of_unknown,
                                   .self = s};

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
    for (int i = 0; i < s->similar.count; i++) {
        strbuf_adds(out, i ? ", " : "; similar: ");
        printable_add(out, s->similar.items[i].id, strlen(s->similar.items[i].id), SIZE_MAX);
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
    const struct field_list *fields = s->story.fields;
    bool has_fields = fields && fields->count > 0;
    bool has_example = !s->similar.count && *s->similar.example;
    bool is_name = has_example && (strchr(s->story.id, '@') || !strpbrk(s->story.id, "0123456789"));

    if (is_older(s)) {
        add_older(s, out);
        return;
    }
    strbuf_adds(out, is_name ? "No order " : "No order and no customer ");
    printable_add(out, s->story.id, strlen(s->story.id), SIZE_MAX);
    strbuf_adds(out, " is known");
    if (has_example) {
        strbuf_adds(out, ". Customers are found by their number, as ");
        printable_add(out, s->similar.example, strlen(s->similar.example), SIZE_MAX);
        strbuf_adds(out, has_fields ? "." : ", not by name or e-mail address.");
    }
    for (size_t i = 0; has_example && has_fields && i < fields->count; i++)
        strbuf_addf(out, "%s%s%s",
                    i ? ", " : " Also searched, except for lists: ", fields->items[i].name,
                    i + 1 == fields->count ? "." : "");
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
        story_text_within(&s->story, s->width, clock_utc_offset, out);
    if (s->customer.count)
        story_text_within(&s->customer, s->width, clock_utc_offset, out);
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
    json_bool(&w, "is_whole", s->similar.count < SIMILAR_IDS_MAX);
    json_begin_array(&w, "similar");
    for (int i = 0; i < s->similar.count; i++) {
        struct listed_order order;

        json_begin_object(&w, NULL);
        json_string(&w, "id", s->similar.items[i].id);
        json_bool(&w, "is_customer", s->similar.items[i].is_customer);
        if (!s->similar.items[i].is_customer &&
            order_table_find(s->story.order_table, s->similar.items[i].id, &order)) {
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
        refused_list(inbox_take(trackers_inbox(s->trackers), NULL, NULL, 0), 0, clock_utc_offset,
                     as_json, &out);
    else if (as_json)
        story_json(&s->story, &out);
    else
        order_search_text(s, &out);
    if (s->refused && !as_json) /* scripts take each object for a refusal, and send it again */
        unconfirmed_list(unconfirmed_of(s->refused), clock_utc_offset, &out);
    return standard_print(&out, e);
}

/* Says where it was searched for. */
static int report_none(const struct order_search *s, const char *id, struct err *e)
{
    LOCAL_STRBUF files = {0};

    if (s->customer.field)
        return err_set(e, ERR_RUNTIME, "%s is no order, but a value of the field %s", id,
                       s->customer.field);
    if (s->customer.count > 0)
        return err_set(e, ERR_RUNTIME, "%s is no order, but the id of a customer", id);
    if (is_older(s)) {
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

void order_search_finish(struct order_search *s, bool as_json)
{
    if (s->refused)
        refused_keep_orders(s->refused);
    while (stop_count() == 0 && order_search_turn(s) &&
           !(as_json && !s->refused && s->passes && has_found(s)))
        ;
}

int order_search_print(struct order_search *s, const char *id, bool as_json, struct err *e)
{
    uint64_t unread = has_found(s) ? s->unread : MAX(s->unread, s->similar.unread);
    int status;

    if (stop_count() > 0)
        status = stop_early_status();
    else if (s->error.kind != ERR_NONE)
        status = err_set(e, s->error.kind, "%s", s->error.text);
    else if (id && s->story.count == 0 && (as_json || s->customer.count == 0))
        status = report_none(s, id, e);
    else
        status = print(s, as_json, e);
    fputs(strbuf_text(&s->files.problems), stderr);
    if (unread > 0)
        fprintf(stderr,
                "monitor: at least %" PRIu64
                " line%s cannot be read, so orders may be missing; a journal "
                "has one JSON object on each line\n",
                unread, unread == 1 ? "" : "s");
    return status == 0 ? s->files.problems.len > 0 : status;
}
