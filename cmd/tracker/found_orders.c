/* The orders that discovery has read take the way of every order: their events become journal
 * lines, and story_decide says what they mean. So discovery cannot promise an answer that the
 * monitor will not give. */

#include "found_orders.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/utf8.h"
#include "order/status/route_report.h"
#include "story/story_route.h"
#include "text/format.h"
#include "text/money.h"
#include "text/screen.h"

#define TEXT_MAX   80 /* bytes of a text from Kafka */
#define COLUMN_MAX 40

static void add_text(struct strbuf *out, const char *before, const char *text)
{
    size_t from = out->len + strlen(before);

    strbuf_adds(out, before);
    printable_add(out, text, strlen(text), TEXT_MAX);
    for (size_t i = from; i < out->len; i++)
        out->data[i] = out->data[i] == '\t' || out->data[i] == '\n' ? ' ' : out->data[i];
}

static void add_rules(struct catalog *catalog, const struct discovery *d, int64_t now_ms,
                      struct arena *arena)
{
    struct trace_line_topic *list = arena_alloc(arena, d->ranked.count * sizeof(*list));

    for (size_t i = 0; i < d->ranked.count; i++) {
        const struct found_topic *t = d->ranked.items[i];
        const char **done = arena_alloc(arena, d->flow.steps.count * sizeof(*done));
        const char **failed = arena_alloc(arena, d->flow.steps.count * sizeof(*failed));

        list[i] = (struct trace_line_topic){.name = t->name,
                                            .has_final = true,
                                            .done = done,
                                            .failed = failed,
                                            .sets_no_status = t->silence != SILENCE_NONE,
                                            .follows = t->follows ? t->follows->name : NULL,
                                            .tolerates_skew = true};
        ARRAY_EACH (s, &d->flow.steps) {
            if ((*s)->topic == t && (*s)->ending == ENDING_DONE)
                done[list[i].done_count++] = (*s)->status;
            if ((*s)->topic == t && (*s)->ending == ENDING_FAILED)
                failed[list[i].failed_count++] = (*s)->status;
        }
    }
    topics_add_list(&catalog->topics, &(struct trace_line_topics){now_ms, list, d->ranked.count},
                    0);
}

static void add_fact(struct story *s, struct catalog *catalog, const struct found_event *e,
                     int64_t now_ms)
{
    const struct found_topic *t = e->step->topic;
    const struct order_facts order = {
        .is_decoded = true,
        .id = s->key,
        .status = e->step->status,
        .part = *t->paths[ORDER_PATH_PART] ? e->part_id : NULL,
        .customer = e->customer,
        .total = *t->paths[ORDER_PATH_TOTAL] ? e->total : NULL,
        .currency = *t->paths[ORDER_PATH_CURRENCY] ? e->currency : NULL,
    };
    const struct message m = {.topic = t->name,
                              .partition = e->partition,
                              .offset = e->offset,
                              .timestamp_ms = e->time_ms,
                              .value = ""};
    LOCAL_STRBUF text = {0};
    struct journal_line line;
    char key[ORDER_ID_SIZE];
    struct fact *f;

    trace_line_write_record(
        &(struct trace_record){.timestamp_ms = now_ms, .message = m, .order = &order}, &text);
    if (journal_line_parse(&line, text.data, text.len - 1) < 0)
        return;
    f = arena_alloc(&s->arena, sizeof(*f));
    fact_read(f, key, &line, catalog, &s->arena);
    f->line = (int64_t)s->facts.count + 1;
    *array_add(&s->facts) = f;
}

static void add_head(const struct story *s, bool is_terminal, int64_t now_ms, struct strbuf *out)
{
    add_text(out, "\nFor example, order ", s->id);
    if (s->customer && is_terminal)
        add_text(out, "   customer ", s->customer);
    if (!isnan(s->total) && is_terminal)
        add_text(out, "   ", money_text(s->total, s->currency).text);
    add_text(out,
             story_ending(s) == ENDING_DONE ? "\nDone: "
             : story_is_final(s)            ? "\nFailed: "
                                            : "\nLast seen: ",
             s->now.step->name);
    strbuf_addf(out, " %s ago\n", format_wait(MAX(now_ms - s->now.since_ms, 0)).text);
}

static void add_events(const struct story *s, struct strbuf *out)
{
    LOCAL_STRBUF rows = {0};

    ARRAY_EACH (each, &s->facts) {
        const struct fact *f = *each;
        LOCAL_STRBUF status = {0};

        fact_add_status(f, &status);
        strbuf_adds(&rows, format_time(f->at_ms, clock_utc_offset(f->at_ms)).text);
        add_text(&rows, "\t", strbuf_text(&status));
        strbuf_addf(&rows, "\t%s/%" PRId32 " @%" PRId64 "\n", f->log->topic->facts.name,
                    f->log->partition, f->offset);
    }
    text_align_rows(&rows, COLUMN_MAX, out);
}

/* Returns true if the order has a status. */
static bool decide(struct story *s, struct catalog *catalog, const struct found_order *order,
                   int64_t now_ms)
{
    story_reset(s);
    s->key = NULL;
    for (const struct found_event *e = order->begin; e < order->end && !s->key; e++)
        s->key = e->id;
    if (!s->key)
        return false;
    for (const struct found_event *e = order->begin; e < order->end; e++)
        add_fact(s, catalog, e, now_ms);
    story_decide(s);
    return s->id && s->now.step;
}

static void add_routes(const struct discovery *d, struct story *s, struct catalog *catalog,
                       int64_t now_ms, struct strbuf *out)
{
    struct route_table table = {.is_guessed = true};

    ARRAY_EACH (order, &d->flow.orders)
        if (order->begin->time_ms >= d->flow.complete_from_ms && decide(s, catalog, order, now_ms))
            story_route_add(s, 1, &table);
    route_table_finish(&table);
    if (table.rows.count > 0) {
        strbuf_addc(out, '\n');
        route_report_table(&table, out);
        strbuf_adds(out, "\nThese endings are guesses. Once the trace runs, monitor routes shows "
                         "how to correct them.\n");
    }
    route_table_release(&table);
}

void found_orders_tell(const struct discovery *d, struct strbuf *out)
{
    const struct found_order *example = discovery_example(d);
    struct catalog *catalog = catalog_new();
    struct story s = {.catalog = catalog};
    int64_t now_ms = clock_wall_ms(clock_system());
    struct arena rules = {0};

    add_rules(catalog, d, now_ms, &rules);
    if (example && decide(&s, catalog, example, now_ms)) {
        add_head(&s, isatty(STDERR_FILENO), now_ms, out);
        add_events(&s, out);
    }
    add_routes(d, &s, catalog, now_ms, out);
    story_release(&s);
    catalog_drop(catalog);
    arena_release(&rules);
}
