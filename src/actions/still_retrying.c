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

static void add_orders(const struct deferred_events *all, const struct still_retrying *action,
                       struct strbuf *out)
{
    struct hash_table seen = {0};

    ARRAY_EACH (d, &all->all) {
        const char *name = deferred_event_name(*d);

        if (!(*d)->is_selected || hash_table_find(&seen, name, strlen(name)))
            continue;
        hash_table_get(&seen, name, strlen(name), 1);
        if (seen.count > ORDERS_NAMED)
            continue;
        strbuf_addf(out, "%s%s ", action->prefix, (*d)->id ? "order" : "record");
        printable_adds(out, name);
        strbuf_adds(out, " is retrying: the tracker has not given it up\n");
    }
    if (seen.count > ORDERS_NAMED)
        strbuf_addf(out, "%s%zu more order%s retrying\n", action->prefix, seen.count - ORDERS_NAMED,
                    ONE_OR_MANY(seen.count - ORDERS_NAMED, " is", "s are"));
    hash_table_release(&seen);
}

static void add_selected(struct store *store, const struct selection *selection,
                         const struct still_retrying *action, struct strbuf *out)
{
    LOCAL_DEFERRED_EVENTS all = {0};
    struct err why = {0};

    if (store_select_deferred(store, selection, &all, &why) < 0) {
        strbuf_addf(out, "%scannot tell which orders are retrying: %s\n", action->prefix, why.text);
        return;
    }
    if (all.failing.count + all.waiting.count == 0)
        return;
    add_orders(&all, action, out);
    strbuf_addf(out, "%ssee ", action->prefix);
    command_print(action->invocation, "monitor", "--retrying", out);
    strbuf_adds(out, "; --give-up makes dead letters of failing events\n");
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
