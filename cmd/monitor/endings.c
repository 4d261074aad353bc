#include "endings.h"

#include <string.h>
#include <strings.h>

#include "actions/command.h"
#include "actions/ending_change.h"
#include "history/store/ask/store_routes.h"
#include "monitor/report/report.h"
#include "order/status/route_report.h"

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

int endings_write(struct monitor *m, const struct request *r, struct reply *out, struct err *)
{
    LOCAL_STRBUF text = {0};
    struct route_table table;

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

int endings_write_json(struct monitor *m, const struct request *r, struct reply *out, struct err *)
{
    struct route_table table;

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

int endings_correct(struct monitor *m, const struct request *, struct reply *out, struct err *e)
{
    const struct arg_list *given = &m->options->endings;
    struct correction c = {.wish_count = (size_t)given->count, .is_forced = m->options->force};
    struct arena arena = {0};
    struct ending_wish *wishes;
    LOCAL_STRBUF command = {0};
    int rc;

    if (store_answers(m->store)->is_traced && !config_is_trace(m->cfg))
        return err_set(e, ERR_USAGE, "--ending " NEEDS_TRACE);
    c.confirms = options_has(m->options, "confirm") && config_is_trace(m->cfg);
    c.wishes = wishes = arena_alloc(&arena, c.wish_count * sizeof(*wishes));
    for (int i = 0; i < given->count; i++)
        wishes[i].id =
            arena_strndup(&arena, given->items[i], read_wish(given->items[i], &wishes[i].ending));
    add_invocation(m, &command);
    rc = ending_change_correct(&(struct ending_owner){m->cfg, m->store, command.data}, &c,
                               out->body, e);
    correction_release(&c);
    arena_release(&arena);
    return rc;
}

int endings_confirm(struct monitor *m, const struct request *r, struct reply *out, struct err *e)
{
    struct route_table table;
    int rc;

    if (!config_is_trace(m->cfg))
        return err_set(e, ERR_USAGE,
                       "--confirm " NEEDS_TRACE "; only a trace has guessed endings to confirm");
    take_table(m, r, &table, out);
    rc = ending_change_confirm(m->cfg, m->store, &table, out->body, &out->remarks, e);
    route_table_release(&table);
    return rc;
}
