#include "actions/still_retrying.h"

#include <string.h>

#include "base/utf8.h"
#include "history/summary/deferred_events.h"
#include "text/plural.h"

#define ORDERS_NAMED 5

static struct selection_values unmatched_orders(const struct still_retrying *action,
                                                struct arena *arena)
{
    const struct selection_values *typed = &action->selection->values[SELECT_ORDER];
    const char **ids = arena_alloc(arena, (typed->count + 1) * sizeof(*ids));
    size_t count = 0;

    ARRAY_EACH (id, typed) {
        if (!hash_table_find(&action->matches->values, *id, strlen(*id)))
            ids[count++] = *id;
    }
    return (struct selection_values){ids, count};
}

static bool is_named(const struct deferred_event *d)
{
    return d->is_selected && deferred_event_is_retrying(d);
}

static bool names_any(const struct deferred_events *all)
{
    ARRAY_EACH (d, &all->all) {
        if (is_named(*d))
            return true;
    }
    return false;
}

/* Appends "order A is" or "orders A, B and 3 more are". Returns their number. */
static size_t add_orders(const struct deferred_events *all, struct strbuf *out)
{
    struct hash_table seen = {0};
    LOCAL_STRBUF names = {0};
    bool has_id = false;
    size_t count;

    ARRAY_EACH (d, &all->all) {
        const char *name = deferred_event_name(*d);

        if (!is_named(*d) || hash_table_find(&seen, name, strlen(name)))
            continue;
        hash_table_get(&seen, name, strlen(name), 1);
        has_id |= (*d)->id != NULL;
        if (seen.count > ORDERS_NAMED)
            continue;
        strbuf_adds(&names, seen.count > 1 ? ", " : "");
        printable_adds(&names, name);
    }
    count = seen.count;
    hash_table_release(&seen);
    if (count > ORDERS_NAMED)
        strbuf_addf(&names, " and %zu more", count - ORDERS_NAMED);
    strbuf_addf(out, "%s%s %s %s", has_id ? "order" : "record", PLURAL_S(count),
                strbuf_text(&names), ONE_OR_MANY(count, "is", "are"));
    return count;
}

static void note_explained(const struct deferred_events *all, const struct selection *selection,
                           struct selection_matches *explained)
{
    ARRAY_EACH (id, &selection->values[SELECT_ORDER]) {
        if (explained && hash_table_find(&all->matches.values, *id, strlen(*id)))
            hash_table_get(&explained->values, *id, strlen(*id), 1);
    }
}

static void add_selected(struct store *store, const struct selection *selection,
                         const struct still_retrying *action, struct strbuf *out)
{
    LOCAL_DEFERRED_EVENTS all = {0};
    struct err why = {0};
    size_t count;

    if (store_select_deferred(store, selection, &all, &why) < 0) {
        strbuf_addf(out, "%scannot tell which orders are retrying: %s\n", action->prefix, why.text);
        return;
    }
    if (!names_any(&all))
        return;
    strbuf_adds(out, action->prefix);
    count = add_orders(&all, out);
    strbuf_addf(out, " retrying, and not refused; --give-up ends that, and ");
    command_print(action->invocation, "monitor", "--retrying", out);
    strbuf_addf(out, " lists %s\n", ONE_OR_MANY(count, "it", "them"));
    note_explained(&all, selection, action->explained);
}

void still_retrying_write(struct store *store, const struct still_retrying *action,
                          struct strbuf *out)
{
    struct selection selection = *action->selection;
    struct arena arena = {0};

    /* A deferred event has no reason yet, and a script may try each reason in turn. */
    if (selection_uses(&selection, SELECT_REASON) && !selection_uses(&selection, SELECT_ORDER))
        return;
    selection.values[SELECT_REASON].count = 0;
    selection.values[SELECT_ORDER] = unmatched_orders(action, &arena);
    if (selection_uses(action->selection, SELECT_ORDER) ? selection_uses(&selection, SELECT_ORDER)
                                                        : !action->has_found_any)
        add_selected(store, &selection, action, out);
    arena_release(&arena);
}
