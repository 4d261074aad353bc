#include "actions/ending_change.h"

#include <stdio.h>
#include <strings.h>

#include "base/shell_word.h"
#include "base/standard.h"
#include "base/stop.h"
#include "config/ending_settings.h"
#include "order/status/route_report.h"
#include "text/format.h"
#include "text/plural.h"

static void add_restarts(const struct config *cfg, struct strbuf *out)
{
    strbuf_adds(out, "Restart each monitor that is running.\n");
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

static int refuse(const struct ending_owner *o, struct correction *c, struct err *e)
{
    const struct config *cfg = o->cfg;

    for (size_t i = 0; i < c->wish_count; i++)
        add_similar_orders(o->store, c->wishes[i].id, &c->refusal);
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

static bool needs_confirming(const struct ending_owner *o)
{
    return o->cfg->trace.has_guessed_endings ||
           store_answers(o->store)->orders.changes.counts[CHANGE_NEW_STATUS] > 0;
}

static int grant(const struct ending_owner *o, const struct correction *c, struct strbuf *out,
                 struct err *e)
{
    const struct ending_settings change = settings_of(o->cfg, c);

    if (c->moved.rows.count == 0)
        strbuf_adds(out, "These orders have these endings already.\n");
    if (!is_empty(&change)) {
        if (save(o->cfg, &change, out, e) < 0)
            return -1;
        strbuf_addf(out, "%s now has:\n", o->cfg->file);
        add_changes(o->cfg, c, out);
        strbuf_adds(out, strbuf_text(&c->confirmation.remarks));
        strbuf_adds(out, c->confirms ? "The endings are confirmed.\n" : "");
        add_restarts(o->cfg, out);
    }
    if (!c->confirms && needs_confirming(o))
        strbuf_addf(out, "When all rows of monitor routes are right:  %s --confirm\n", o->command);
    return 0;
}

static int confirm(const struct config *cfg, const struct correction *c,
                   const struct route_table *table, struct strbuf *out, struct strbuf *remarks,
                   struct err *e)
{
    const struct ending_settings change = settings_of(cfg, c);
    /* Such settings are right without the statuses, and may be read-only on purpose. */
    bool is_optional = !cfg->trace.has_guessed_endings && cfg->trace.confirmed.count == 0;
    struct err why;

    if (table->rows.count == 0 && cfg->trace.has_guessed_endings)
        return err_set(e, ERR_RUNTIME,
                       "--confirm: no order is on a route yet, so there is nothing to confirm");
    if (table->rows.count == 0 || is_empty(&change)) {
        strbuf_adds(out, "The endings are confirmed already.\n");
        return 0;
    }
    if (is_optional && ending_settings_save(cfg, &change, &why) < 0) {
        strbuf_adds(out, "The endings are confirmed already, but the list of known statuses could "
                         "not be saved. The monitor needs it to notice a new status.\n");
        add_by_hand(&change, out);
        strbuf_addf(remarks, "monitor: %s\n", why.text);
        return 0;
    }
    if (!is_optional && save(cfg, &change, out, e) < 0)
        return -1;
    route_report_table(table, out);
    strbuf_addf(out, "\nThese endings are confirmed. %s now has:\n", cfg->file);
    add_changes(cfg, c, out);
    strbuf_adds(out, strbuf_text(&c->confirmation.remarks));
    add_restarts(cfg, out);
    return 0;
}

int ending_change_correct(const struct ending_owner *o, struct correction *c, struct strbuf *out,
                          struct err *e)
{
    store_routes_correct(o->store, c);
    if (store_must_recover(o->store) || stop_count() > 0)
        return 0;
    return c->refusal.len > 0 ? refuse(o, c, e) : grant(o, c, out, e);
}

int ending_change_confirm(const struct config *cfg, struct store *store,
                          const struct route_table *table, struct strbuf *out,
                          struct strbuf *remarks, struct err *e)
{
    struct correction c = {.confirms = true};
    int rc = 0;

    store_routes_correct(store, &c);
    if (!store_must_recover(store) && stop_count() == 0)
        rc = confirm(cfg, &c, table, out, remarks, e);
    correction_release(&c);
    return rc;
}
