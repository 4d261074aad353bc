#include "monitor/report/miss_report.h"

#include <string.h>

#include "base/utf8.h"
#include "monitor/report/action_report.h"
#include "monitor/report/failure_text.h"
#include "monitor/report/fields_report.h"
#include "monitor/report/list_report.h"
#include "monitor/report/money_report.h"
#include "monitor/report/retrying_report.h"
#include "monitor/report/story_report.h"
#include "text/format.h"
#include "text/plural.h"
#include "text/screen.h"

static void add_similar_ids(const struct search *s, struct strbuf *out)
{
    for (int i = 0; i < s->similar.count; i++) {
        strbuf_adds(out, i ? ", " : "; similar: ");
        printable_adds(out, s->similar.items[i].id);
    }
}

static void add_older(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    strbuf_adds(out, "All events of ");
    printable_adds(out, s->id);
    strbuf_addf(out, " are from before %s, and --since leaves them out",
                format_minute(s->since_ms, offset_at(s->since_ms)).text);
}

/* Appends the sentences about what the search has left out. */
static void add_limits(const struct search *s, struct strbuf *out)
{
    LOCAL_STRBUF gaps = {0}, limits = {0};

    if (s->similar.count == 0 && s->matches.count == 0)
        field_gaps_explain(&s->answers->field_gaps, s->fields, &gaps);
    if (s->answers->inbox.cut_ms)
        strbuf_adds(&limits, " The oldest files of the journal were deleted.");
    if (s->is_id_cut)
        strbuf_addf(&limits, " Only the first %d bytes of the text were searched.",
                    ORDER_ID_SIZE - 1);
    if (gaps.len > 0)
        strbuf_addf(&limits, " %s.", gaps.data);
    if (limits.len > 0)
        strbuf_addf(out, "%s%s", out->data[out->len - 1] == '.' ? "" : ".", limits.data);
}

static void add_searched_fields(const struct search *s, struct strbuf *out)
{
    size_t before = out->len;

    for (size_t i = 0; i < s->fields->count; i++)
        if (!(s->answers->field_gaps.empty_fields >> i & 1))
            strbuf_addf(out, "%s%s",
                        out->len > before ? ", " : " Also searched: ", s->fields->items[i].name);
    strbuf_adds(out, out->len > before ? "." : "");
}

/* True if "there is no such order" might be wrong. */
static bool may_exist(const struct search *s)
{
    return s->matches.count > 0 || s->answers->field_gaps.empty_fields == ~0U;
}

/* Who has only a name must not read that there is no such customer. */
static void add_refund(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    if (s->refunded_ms)
        strbuf_addf(out, "%s A refund of %s has given this id up, until somebody reopens it.",
                    out->data[out->len - 1] == '.' ? "" : ".",
                    format_minute(s->refunded_ms, offset_at(s->refunded_ms)).text);
}

void miss_report_text(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    const struct field_list *fields = s->fields;
    bool has_example = !s->similar.count && *s->similar.example;
    bool looks_like_name = strchr(s->id, '@') || !strpbrk(s->id, "0123456789");
    bool is_name = has_example && looks_like_name;

    if (s->is_older) {
        add_older(s, offset_at, out);
        return;
    }
    strbuf_adds(out, may_exist(s) ? "No order has the id "
                     : is_name    ? "No order "
                                  : "No order and no customer ");
    strbuf_addc(out, '"');
    printable_adds(out, s->id);
    strbuf_addc(out, '"');
    strbuf_adds(out, may_exist(s) ? "" : " is known");
    if (s->since_ms)
        strbuf_addf(out, " since %s, and --since leaves out older events",
                    format_minute(s->since_ms, offset_at(s->since_ms)).text);
    if (has_example) {
        strbuf_adds(out, ". Customers are found by their number, such as ");
        printable_adds(out, s->similar.example);
        strbuf_adds(out, fields->count > 0 ? "." : ", not by name or e-mail address.");
    }
    if (has_example)
        add_searched_fields(s, out);
    add_refund(s, offset_at, out);
    add_similar_ids(s, out);
    add_limits(s, out);
    if (looks_like_name && s->similar.count == 0 && s->matches.count == 0)
        strbuf_addf(out, "%s The setting monitor.fields says which names are searched.",
                    out->data[out->len - 1] == '.' ? "" : ".");
}

void miss_report_add_doubts(const struct search *s, struct strbuf *out)
{
    add_similar_ids(s, out);
    add_limits(s, out);
}

void miss_report_error(const struct search *s, const char *paths, int (*offset_at)(int64_t ms),
                       struct strbuf *out)
{
    if (s->field) {
        strbuf_addf(out, "%s is not an order, but a value of the field %s", s->id, s->field);
    } else if (s->related.count > 0) {
        strbuf_addf(out, "%s is not an order, but the id of a customer", s->id);
    } else if (s->is_older) {
        add_older(s, offset_at, out);
    } else if (may_exist(s)) {
        strbuf_addf(out, "no order has the id %s", s->id);
        miss_report_add_doubts(s, out);
    } else {
        strbuf_addf(out, "order %s: no order and no customer has this id", s->id);
        add_limits(s, out); /* before the paths, which may be too many for an error */
        strbuf_addf(out, "%s: %s", out->data[out->len - 1] == '.' ? " Searched" : "; searched",
                    paths);
        add_similar_ids(s, out);
        strbuf_addf(out, "; to search for a name or another value, %s monitor.fields",
                    s->fields->count == 0 ? "set" : "add its path to");
    }
}

/* Of two shops' orders with this id, it takes the one with the status since `since_ms`, or with 0
 * any. */
static void look_up(const struct search *s, const char *id, int64_t since_ms,
                    struct order_list *out)
{
    struct rfc3339_text time = {0};

    s->answers->list(
        s->answers->self,
        LIST_OLDEST(1, LIST_WHERE(SELECT_ORDER, id),
                    LIST_WHERE(SELECT_AFTER, rfc3339_text(&time, since_ms ? since_ms : INT64_MIN))),
        out);
}

static void add_marks(const struct list_row *order, struct strbuf *rows)
{
    LOCAL_STRBUF failure = {0};

    failure_text_add_row(order, &failure);
    if (failure.len > 0)
        printable_adds(rows, failure.data);
    else if (order->is_overdue)
        strbuf_adds(rows, "overdue");
    strbuf_adds(rows, order->note ? "\tnote" : "");
}

static void add_match(const struct search *s, const struct search_match *match,
                      int (*offset_at)(int64_t ms), struct strbuf *rows)
{
    const char *rest = match->names;
    struct order_list list;

    look_up(s, match->id, match->since_ms, &list);
    printable_adds(rows, match->id);
    strbuf_addc(rows, '\t');
    printable_adds(rows, list.rows.count ? list.rows.items[0].label : "");
    strbuf_addf(rows, "\t%s\t",
                list.rows.count ? format_minute(match->since_ms, offset_at(match->since_ms)).text
                                : "");
    for (struct order_name name; order_names_next(&rest, &name);) {
        printable_adds(rows, search_kind_name(s, name.kind));
        strbuf_addc(rows, ' ');
        printable_add(rows, name.text, name.len, SIZE_MAX);
        strbuf_adds(rows, rest[1] ? ", " : "\t");
    }
    ARRAY_EACH (order, &list.rows)
        add_marks(order, rows);
    strbuf_addc(rows, '\n');
    order_list_release(&list);
}

void miss_report_matches(const struct search *s, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    LOCAL_STRBUF rows = {0};

    if (s->matches.count == 0)
        return;
    strbuf_addf(out, "%s%zu %sorder%s:\n", s->has_more_matches ? "More than " : "",
                s->matches.count, s->related.count > 0 ? "other " : "",
                ONE_OR_MANY(s->matches.count, " matches", "s match"));
    ARRAY_EACH (match, &s->matches)
        add_match(s, match, offset_at, &rows);
    text_align_rows(&rows, ORDER_ID_SIZE, out);
}

static void put_suggested(struct json_writer *w, const struct search *s, const char *id,
                          int64_t since_ms)
{
    struct order_list list;

    look_up(s, id, since_ms, &list);
    ARRAY_EACH (order, &list.rows) {
        json_string(w, "status", order->status);
        json_time(w, "since", order->since_ms);
        money_report_put(w, "total", order->total);
        json_string(w, "currency", order->currency);
        json_bool(w, "is_overdue", order->is_overdue);
        list_report_put_refusal(w, "refusal", order->refusal);
        retrying_report_put_order(w, order->retrying);
        if (order->note)
            action_report_put(w, "noted", order->note);
        fields_report_put(w, s->fields, order->names);
    }
    order_list_release(&list);
}

static void put_similar(struct json_writer *w, const struct search *s, int i)
{
    json_begin_object(w, NULL);
    json_string(w, "id", s->similar.items[i].id);
    json_bool(w, "is_customer", s->similar.items[i].is_customer);
    if (!s->similar.items[i].is_customer)
        put_suggested(w, s, s->similar.items[i].id, 0);
    json_end_object(w);
}

static void put_match(struct json_writer *w, const struct search *s,
                      const struct search_match *match)
{
    const char *rest = match->names;

    json_begin_object(w, NULL);
    json_text(w, "id", match->id);
    put_suggested(w, s, match->id, match->since_ms);
    json_begin_array(w, "matched");
    for (struct order_name name; order_names_next(&rest, &name);) {
        json_begin_object(w, NULL);
        json_text(w, "name", search_kind_name(s, name.kind));
        json_text_n(w, "value", name.text, name.len);
        json_end_object(w);
    }
    json_end_array(w);
    json_end_object(w);
}

void miss_report_put(struct json_writer *w, const struct search *s, const char *doubts,
                     int (*offset_at)(int64_t ms))
{
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, doubts);
    miss_report_text(s, offset_at, &text);
    json_string(w, "id", s->id);
    json_string(w, "text", strbuf_text(&text));
    if (s->refunded_ms)
        json_time(w, "given_up_at", s->refunded_ms);
    json_bool(w, "is_whole", s->similar.count < SIMILAR_IDS_MAX);
    json_begin_array(w, "similar");
    for (int i = 0; i < s->similar.count; i++)
        put_similar(w, s, i);
    json_end_array(w);
    miss_report_put_matches(w, s);
}

void miss_report_put_matches(struct json_writer *w, const struct search *s)
{
    json_bool(w, "has_more_matches", s->has_more_matches);
    json_begin_array(w, "matches");
    ARRAY_EACH (match, &s->matches)
        put_match(w, s, match);
    json_end_array(w);
}
