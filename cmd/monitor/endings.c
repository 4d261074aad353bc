/* --routes shows how the orders end. --ending and --confirm write the owner's answer into the
 * settings file, which stays the only place that says so. */

#include "endings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "actions/command.h"
#include "base/shell_word.h"
#include "base/standard.h"
#include "base/stop.h"
#include "config/ending_settings.h"
#include "history/store/ask/store_routes.h"
#include "monitor/report/report.h"
#include "order/status/route_report.h"
#include "text/format.h"
#include "text/plural.h"

#define NEEDS_TRACE "needs the settings of the trace, as in -c trace.yaml"
#define ONE_EACH    "each order needs its own --ending, as in --ending 1=done --ending 2=open"

/* ---- the table ---- */

/* "./bin/monitor -c trace.yaml". A trace can be read without its settings, but not corrected. */
static void add_invocation(const struct monitor *m, struct strbuf *out)
{
    const struct answers *a = store_answers(m->store);

    command_print(&m->invocation, "monitor", "", out);
    if (a->is_traced && !config_is_trace(m->cfg) && !m->cfg->named_file &&
        !m->cfg->is_file_of_variable)
        strbuf_adds(out, " -c FILE");
}

static void take_table(struct monitor *m, const struct request *r, struct route_table *table,
                       struct reply *out)
{
    store_routes(m->store, table);
    if (table->rows.count > 0 && !m->options->since && !r->is_from_route)
        store_routes_check_lists(m->store, &out->remarks);
}

int endings_write(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    LOCAL_STRBUF text = {0};
    struct route_table table;

    (void)e;
    take_table(m, r, &table, out);
    if (table.rows.count == 0) {
        strbuf_adds(out->body, "No order is on a route yet.\n");
    } else {
        add_invocation(m, &text);
        route_report_table(&table, out->body);
        strbuf_addc(out->body, '\n');
        route_report_advice(&table, text.data, out->body);
    }
    route_table_release(&table);
    return 0;
}

int endings_write_json(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    struct route_table table;

    (void)e;
    take_table(m, r, &table, out);
    report_routes(&table, r->max_rows, &store_answers(m->store)->inbox, out->body);
    route_table_release(&table);
    return 0;
}

/* ---- the owner's answer ---- */

/* An id may have an = of its own. Returns its length, or 0 if the text is not ORDER=ENDING. */
static size_t read_wish(const char *text, enum ending *ending)
{
    const char *equals = strrchr(text, '=');

    for (*ending = ENDING_OPEN; equals && *ending <= ENDING_FAILED; ++*ending)
        if (strcasecmp(equals + 1, ending_name(*ending)) == 0)
            return (size_t)(equals - text);
    return 0;
}

/* "1=done,3=failed" would otherwise be about the order "1=done,3". */
static bool has_several_wishes(const char *text)
{
    LOCAL_STRBUF first = {0};
    enum ending ending;

    strbuf_add(&first, text, strcspn(text, ",; "));
    return read_wish(strbuf_text(&first), &ending) > 0 && strchr(text + first.len, '=');
}

static int check_wish(const struct arg_list *given, int at, struct err *e)
{
    const char *text = given->items[at];
    enum ending ending, other;
    size_t len = read_wish(text, &ending);

    if (has_several_wishes(text))
        return err_set(e, ERR_USAGE, "--ending %s: " ONE_EACH, text);
    if (len == 0)
        return err_set(e, ERR_USAGE, "--ending %s: expected ORDER=done, ORDER=failed or ORDER=open",
                       text);
    for (int i = 0; i < at; i++)
        if (read_wish(given->items[i], &other) == len && other != ending &&
            strncmp(given->items[i], text, len) == 0)
            return err_set(e, ERR_USAGE,
                           "--ending %s and --ending %s: an order has only one ending",
                           given->items[i], text);
    return 0;
}

int endings_check(const struct options *o, struct err *e)
{
    enum ending ending;

    for (int i = 0; i < o->endings.count; i++)
        if (check_wish(&o->endings, i, e) < 0)
            return -1;
    for (int i = 0; o->endings.count && i < o->events.count; i++)
        if (read_wish(o->events.items[i], &ending) > 0) /* a bare argument names a journal */
            return err_set(e, ERR_USAGE, "%s: " ONE_EACH, o->events.items[i]);
    if (o->since)
        return err_set(e, ERR_USAGE,
                       "--ending and --confirm apply to all history, so they take no --since");
    return 0;
}

static void add_restarts(const struct config *cfg, struct strbuf *out)
{
    strbuf_adds(out, "Restart each screen or page of the monitor that is running.\n");
    if (config_is_trace(cfg))
        strbuf_adds(out, "The tracker needs a restart only if a monitor reads its journal without "
                         "these settings.\n");
}

static struct ending_settings settings_of(const struct config *cfg, const struct correction *c)
{
    return (struct ending_settings){.lists = c->lists.changes.items,
                                    .count = c->lists.changes.count,
                                    .confirms = c->confirms && cfg->trace.has_guessed_endings,
                                    .confirmed = c->confirmation.changes.items,
                                    .confirmed_count = c->confirmation.changes.count};
}

/* The new lines of the settings, and the orders that get another ending by them. */
static void add_changes(const struct config *cfg, const struct correction *c, struct strbuf *out)
{
    struct ending_settings lines = settings_of(cfg, c);
    int64_t orders = 0;

    lines.confirms = false; /* that removes a line */
    ending_settings_print(&lines, out);
    if (c->moved.rows.count == 0) {
        strbuf_addc(out, '\n');
        return;
    }
    ARRAY_EACH (row, &c->moved.rows)
        orders += (*row)->orders;
    strbuf_addf(out, "\n%s order%s %s %s ending:\n", format_count(orders).text, PLURAL_S(orders),
                c->needs_force ? "would change"
                               : ONE_OR_MANY(orders, "has changed", "have changed"),
                ONE_OR_MANY(orders, "its", "their"));
    route_report_table(&c->moved, out);
    if (c->moves_others)
        strbuf_adds(
            out,
            "Check the rows that you have not named: their endings depend on the same steps.\n");
    strbuf_addc(out, '\n');
}

static void add_other_id(const char *typed, const char *id, struct strbuf *out)
{
    if (strcasecmp(typed, id) == 0)
        return;
    strbuf_addc(out, ' ');
    shell_word_add(out, id);
}

/* A correction takes only the exact id, so it offers what --order would show or suggest. */
static void add_similar_orders(struct store *store, const char *id, struct strbuf *out)
{
    LOCAL_STRBUF ids = {0};
    struct search found;

    store_search(store, id, 0, &found);
    ARRAY_EACH (order, &found.orders)
        add_other_id(id, order->id, &ids);
    for (int i = 0; found.orders.count == 0 && i < found.similar.count; i++)
        if (!found.similar.items[i].is_customer)
            add_other_id(id, found.similar.items[i].id, &ids);
    search_release(&found);
    if (ids.len == 0)
        return;
    strbuf_adds(out, "Similar to ");
    shell_word_add(out, id);
    strbuf_addf(out, ":%s\n", ids.data);
}

static int refuse(const struct monitor *m, struct correction *c, struct err *e)
{
    const struct config *cfg = m->cfg;

    for (size_t i = 0; i < c->wish_count; i++)
        add_similar_orders(m->store, c->wishes[i].id, &c->refusal);
    if (c->needs_force) {
        strbuf_adds(&c->refusal, "\nThe settings would get:\n");
        add_changes(cfg, c, &c->refusal);
        strbuf_adds(&c->refusal, "If all of this is right, add --force.\n");
    }
    if (c->lacks_step && config_is_trace(cfg)) {
        strbuf_adds(&c->refusal,
                    "A topic may be missing from trace.topics, or may need another status_path.\n");
        ending_settings_left_out(cfg, &c->refusal);
    }
    fputs(c->refusal.data, stderr);
    return err_set(e, ERR_RUNTIME, "--ending: nothing was changed");
}

static bool is_empty(const struct ending_settings *change)
{
    return change->count == 0 && change->confirmed_count == 0 && !change->confirms;
}

static void add_by_hand(const struct ending_settings *change, struct strbuf *out)
{
    strbuf_adds(out, "Put these lines into the settings yourself, in place of the same keys:\n");
    ending_settings_print(change, out);
}

/* If the file cannot be changed, this prints the lines that it needs. */
static int save(const struct config *cfg, const struct ending_settings *change, struct strbuf *out,
                struct err *e)
{
    if (ending_settings_save(cfg, change, e) == 0)
        return 0;
    add_by_hand(change, out);
    standard_print(out, e);
    return -1;
}

static bool needs_confirming(const struct monitor *m)
{
    return m->cfg->trace.has_guessed_endings ||
           store_answers(m->store)->orders.changes.counts[CHANGE_NEW_STATUS] > 0;
}

static int grant(const struct monitor *m, const struct correction *c, struct strbuf *out,
                 struct err *e)
{
    const struct ending_settings change = settings_of(m->cfg, c);

    if (c->moved.rows.count == 0)
        strbuf_adds(out, "These orders have these endings already.\n");
    if (!is_empty(&change)) {
        if (save(m->cfg, &change, out, e) < 0)
            return -1;
        strbuf_addf(out, "%s now has:\n", m->cfg->file);
        add_changes(m->cfg, c, out);
        strbuf_adds(out, strbuf_text(&c->confirmation.remarks));
        strbuf_adds(out, c->confirms ? "The endings are confirmed.\n" : "");
        add_restarts(m->cfg, out);
    }
    if (!c->confirms && needs_confirming(m)) {
        strbuf_adds(out, "When all rows of monitor routes are right:  ");
        add_invocation(m, out);
        strbuf_adds(out, " --confirm\n");
    }
    return 0;
}

int endings_correct(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    const struct arg_list *given = &m->options->endings;
    struct correction c = {.wish_count = (size_t)given->count, .is_forced = m->options->force};
    struct arena arena = {0};
    struct ending_wish *wishes;
    int rc = 0;

    (void)r;
    if (store_answers(m->store)->is_traced && !config_is_trace(m->cfg))
        return err_set(e, ERR_USAGE, "--ending " NEEDS_TRACE);
    c.confirms = options_has(m->options, "confirm") && config_is_trace(m->cfg);
    c.wishes = wishes = arena_alloc(&arena, c.wish_count * sizeof(*wishes));
    for (int i = 0; i < given->count; i++)
        wishes[i].id =
            arena_strndup(&arena, given->items[i], read_wish(given->items[i], &wishes[i].ending));
    store_routes_correct(m->store, &c);
    if (!store_must_recover(m->store) && stop_count() == 0)
        rc = c.refusal.len > 0 ? refuse(m, &c, e) : grant(m, &c, out->body, e);
    correction_release(&c);
    arena_release(&arena);
    return rc;
}

static int confirm(const struct config *cfg, const struct correction *c,
                   const struct route_table *table, struct reply *out, struct err *e)
{
    const struct ending_settings change = settings_of(cfg, c);
    /* Such settings are right without the statuses, and may be read-only on purpose. */
    bool is_optional = !cfg->trace.has_guessed_endings && cfg->trace.confirmed.count == 0;
    struct err why;

    if (table->rows.count == 0 && cfg->trace.has_guessed_endings)
        return err_set(e, ERR_RUNTIME,
                       "--confirm: no order is on a route yet, so there is nothing to confirm");
    if (table->rows.count == 0 || is_empty(&change)) {
        strbuf_adds(out->body, "The endings are confirmed already.\n");
        return 0;
    }
    if (is_optional && ending_settings_save(cfg, &change, &why) < 0) {
        strbuf_adds(out->body, "The endings are confirmed already, but the monitor cannot notice "
                               "a new status.\n");
        add_by_hand(&change, out->body);
        strbuf_addf(&out->remarks, "monitor: %s\n", why.text);
        return 0;
    }
    if (!is_optional && save(cfg, &change, out->body, e) < 0)
        return -1;
    route_report_table(table, out->body);
    strbuf_addf(out->body, "\nThese endings are confirmed. %s now has:\n", cfg->file);
    add_changes(cfg, c, out->body);
    strbuf_adds(out->body, strbuf_text(&c->confirmation.remarks));
    add_restarts(cfg, out->body);
    return 0;
}

int endings_confirm(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    struct correction c = {.confirms = true};
    struct route_table table;
    int rc = 0;

    if (!config_is_trace(m->cfg))
        return err_set(e, ERR_USAGE, "--confirm " NEEDS_TRACE "; other settings have no guesses");
    take_table(m, r, &table, out);
    store_routes_correct(m->store, &c);
    if (!store_must_recover(m->store) && stop_count() == 0)
        rc = confirm(m->cfg, &c, &table, out, e);
    correction_release(&c);
    route_table_release(&table);
    return rc;
}
