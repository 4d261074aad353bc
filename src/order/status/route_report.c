#include "order/status/route_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/shell_word.h"
#include "base/utf8.h"

#define EXAMPLES_WIDTH 40 /* an id is never cut, so there is room for only one UUID */

/* The orders with this ending that are not in the first rows. */
static int64_t count_rest(const struct route_table *t, size_t shown, enum ending ending)
{
    int64_t orders = t->others[ending];

    for (size_t i = shown; i < t->rows.count; i++)
        orders += t->rows.items[i]->ending == ending ? t->rows.items[i]->orders : 0;
    return orders;
}

/* ---- text ---- */

void route_report_step(const struct route_step *step, struct strbuf *out)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "%s%s", step->is_silent ? "[" : "", step->label);
    if (step->has_namesake)
        strbuf_addf(&text, " (%s)", step->topic);
    strbuf_adds(&text, step->is_silent ? "]" : "");
    printable_add(out, strbuf_text(&text), text.len, SIZE_MAX);
}

void route_report_steps(const struct route *r, struct strbuf *out)
{
    if (r->step_count == 0)
        strbuf_adds(out, "no status yet");
    for (size_t i = 0; i < r->step_count; i++) {
        strbuf_adds(out, i > 0 ? " > " : "");
        route_report_step(&r->steps[i], out);
    }
}

/* Returns the number of characters that it has appended. */
static int add_examples(const struct route *r, struct strbuf *out)
{
    size_t from = out->len;
    int width = 0;

    for (size_t i = 0; i < r->example_count; i++) {
        const char *id = r->examples[i].id;

        if (i > 0 && out->len - from + strlen(id) >= EXAMPLES_WIDTH)
            break;
        strbuf_adds(out, i > 0 ? " " : "");
        shell_word_add(out, id);
    }
    for (size_t i = from; i < out->len; i++)
        width += ((unsigned char)out->data[i] & 0xc0) != 0x80;
    return width;
}

void route_report_table(const struct route_table *t, struct strbuf *out)
{
    size_t shown = MIN(t->rows.count, ROUTE_ROWS_SHOWN);
    int digits = (int)strlen("orders");
    int width = (int)strlen("examples");

    for (size_t i = 0; i < shown; i++) {
        LOCAL_STRBUF examples = {0};
        int used = add_examples(t->rows.items[i], &examples);

        width = MAX(width, used);
    }
    for (enum ending e = 0; e < ENDING_COUNT; e++)
        digits = MAX(digits, snprintf(NULL, 0, "%" PRId64, count_rest(t, 0, e)));
    strbuf_addf(out, "%*s  ending  %-*s  route\n", digits, "orders", width, "examples");
    for (size_t i = 0; i < shown; i++) {
        const struct route *r = t->rows.items[i];

        strbuf_addf(out, "%*" PRId64 "  %-6s  ", digits, r->orders, ending_name(r->ending));
        strbuf_addf(out, "%*s  ", width - add_examples(r, out), "");
        route_report_steps(r, out);
        strbuf_addc(out, '\n');
    }
    for (enum ending e = 0; e < ENDING_COUNT; e++)
        if (count_rest(t, shown, e) > 0)
            strbuf_addf(out, "%*" PRId64 "  %-6s  %*s  (%s)\n", digits, count_rest(t, shown, e),
                        ending_name(e), width, "",
                        e == ENDING_CLOSED ? "by hand, on any route" : "rarer routes");
}

/* The rows of a new status are rare at first, so the table may not show them. */
static void add_new_steps(const struct route_table *t, struct strbuf *out)
{
    struct hash_table seen = {0};

    strbuf_adds(out, "There are new statuses since the endings were confirmed.\n");
    ARRAY_EACH (each, &t->rows) {
        const struct route *row = *each;

        for (const struct route_step *s = row->steps; s < row->steps + row->step_count; s++) {
            if (!s->is_new || row->example_count == 0 || seen.count == ROUTE_ROWS_SHOWN ||
                hash_table_find(&seen, &s->key, sizeof(s->key)))
                continue;
            hash_table_get(&seen, &s->key, sizeof(s->key), 1);
            strbuf_adds(out, "  ");
            printable_adds(out, s->status);
            strbuf_adds(out, " on ");
            printable_adds(out, s->topic);
            strbuf_addf(out, ", as in the %s order ", ending_name(row->ending));
            shell_word_add(out, row->examples[0].id);
            strbuf_addc(out, '\n');
        }
    }
    hash_table_release(&seen);
}

void route_report_advice(const struct route_table *t, const char *monitor, struct strbuf *out)
{
    if (t->is_guessed)
        strbuf_adds(
            out,
            "These endings are guesses. Check in your shop how the example orders really ended.\n");
    if (t->has_new_statuses)
        add_new_steps(t, out);
    strbuf_addf(out, "If a row is wrong:  %s --ending ORDER=done, =failed or =open\n", monitor);
    if (t->is_guessed || t->has_new_statuses)
        strbuf_addf(out, "If all are right:   %s --confirm\n", monitor);
}

/* ---- JSON ---- */

static void put_route(struct json_writer *w, const struct route *r)
{
    json_begin_object(w, NULL);
    json_int(w, "orders", r->orders);
    json_string(w, "ending", ending_name(r->ending));
    json_begin_array(w, "examples");
    for (size_t i = 0; i < r->example_count; i++)
        json_text(w, NULL, r->examples[i].id);
    json_end_array(w);
    json_begin_array(w, "steps");
    for (const struct route_step *step = r->steps; step < r->steps + r->step_count; step++) {
        LOCAL_STRBUF label = {0};

        route_report_step(step, &label);
        json_begin_object(w, NULL);
        json_text(w, "topic", step->topic);
        json_text(w, "status", step->status);
        json_text(w, "label", strbuf_text(&label));
        json_bool(w, "sets_status", !step->is_silent);
        json_bool(w, "is_new", step->is_new);
        json_end_object(w);
    }
    json_end_array(w);
    json_end_object(w);
}

void route_report_json(const struct route_table *t, size_t max_rows, struct json_writer *w)
{
    size_t shown = MIN(t->rows.count, max_rows);

    json_bool(w, "is_confirmed", !t->is_guessed);
    json_bool(w, "has_new_statuses", t->has_new_statuses);
    json_begin_array(w, "routes");
    for (size_t i = 0; i < shown; i++)
        put_route(w, t->rows.items[i]);
    json_end_array(w);
    json_begin_object(w, "others");
    for (enum ending e = 0; e <= ENDING_CLOSED; e++)
        json_int(w, ending_name(e), count_rest(t, shown, e));
    json_end_object(w);
}
