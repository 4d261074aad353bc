/* --close, --unclose, and --note without --dismiss: the actions on a whole order. */

#include "monitor.h"

#include <stdio.h>
#include <string.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "monitor/store/store_record.h"

static int report(const struct story *order, enum action_kind kind, struct err *e)
{
    LOCAL_STRBUF out = {0};
    size_t changed = 0;

    ARRAY_EACH (r, &order->refusals)
        changed += store_record_changes(order, kind, *r);
    strbuf_adds(&out, "order ");
    printable_add(&out, order->id, strlen(order->id), SIZE_MAX);
    strbuf_addf(&out, " %s", kind == ACTION_NOTED ? "has your note" : action_kind_name(kind));
    if (changed > 0)
        strbuf_addf(&out, ", %zu refusal%s %s", changed, changed == 1 ? "" : "s",
                    kind == ACTION_CLOSED ? "dismissed" : "reopened");
    strbuf_adds(&out,
                kind == ACTION_CLOSED ? "; --unclose instead of --close takes this back\n" : "\n");
    return standard_print(&out, e);
}

static int record(struct store *store, const struct story *order, const struct action *what,
                  struct err *e)
{
    LOCAL_TOO_LATE late = {0};
    LOCAL_STRBUF warning = {0};
    int rc = store_record_order(store, order, *what, &late, e);

    too_late_write(&late, "monitor: ", &warning);
    fputs(strbuf_text(&warning), stderr);
    return rc < 0 ? -1 : report(order, what->kind, e);
}

static enum action_kind kind_of(const struct options *o)
{
    if (options_has(o, "close"))
        return ACTION_CLOSED;
    return options_has(o, "unclose") ? ACTION_UNCLOSED : ACTION_NOTED;
}

static int act(struct monitor *m, const char *id, const struct action *what, bool only_checks,
               struct err *e)
{
    const struct story *order;
    struct search found;
    int rc = 0;

    store_search(m->store, id, 0, &found);
    order = store_record_check(&found, what->kind, e);
    if (!order)
        rc = -1;
    else if (!only_checks)
        rc = record(m->store, order, what, e);
    search_release(&found);
    return rc;
}

/* A typing error in one id changes none of the orders. */
int close_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct arg_list *ids = &o->selecting.values[SELECT_ORDER];
    const struct store_status *status = store_status(m->store);
    LOCAL_STRBUF user = {0};
    const struct action what = {.kind = kind_of(o),
                                .at_ms = m->figures.now_ms,
                                .by = action_file_user(&user),
                                .note = o->note};

    if (status->dismissals.kind != ERR_NONE || status->actions.kind != ERR_NONE)
        return err_set(e, ERR_RUNTIME,
                       "nothing was recorded, since earlier actions cannot be read");
    for (int pass = 0; pass < 2; pass++)
        for (int i = 0; i < ids->count; i++)
            if (act(m, ids->items[i], &what, pass == 0, e) < 0)
                return -1;
    return 0;
}
