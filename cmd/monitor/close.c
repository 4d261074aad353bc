/* --close, --unclose, and --note without --dismiss: the actions on whole orders. */

#include "run.h"

#include "actions/order_action.h"
#include "base/utf8.h"
#include "fit.h"
#include "journal/action_file.h"
#include "text/plural.h"

/* ---- what was done ---- */

static void add_deed(const struct order_action *a, const struct acted_order *o, struct strbuf *out)
{
    enum action_kind kind = a->plan->kind;
    size_t changed = 0;

    ARRAY_EACH (r, &o->story->refusals)
        changed += order_action_changes(a, o, *r);
    strbuf_addf(out, " %s", kind == ACTION_NOTED ? "has your note" : action_kind_name(kind));
    if (changed > 0)
        strbuf_addf(out, ", %zu refusal%s %s", changed, PLURAL_S(changed),
                    kind == ACTION_CLOSED ? "dismissed" : "reopened");
    if (o->story->facts.count == 0)
        strbuf_adds(out, ", although no journal has it, so check the id");
    if (kind == ACTION_CLOSED)
        strbuf_adds(out, "; --unclose instead of --close takes this back");
}

static int report(const struct order_action *a, struct err *e)
{
    LOCAL_STRBUF out = {0};

    ARRAY_EACH (o, &a->orders) {
        strbuf_adds(&out, "order ");
        printable_adds(&out, o->story->id);
        add_deed(a, o, &out);
        strbuf_addc(&out, '\n');
    }
    return fit_print(&out, e);
}

/* ---- the run ---- */

int close_prepare(struct order_action *a, struct selection_values ids, struct err *e)
{
    const struct store_status *status = store_status(a->store);

    if (status->dismissals.kind != ERR_NONE || status->actions.kind != ERR_NONE)
        return err_set(e, ERR_RUNTIME,
                       "nothing was recorded, since earlier actions cannot be read");
    if (order_action_prepare(a, ids, e) == 0 && order_action_check_covered(a, e) == 0)
        return 0;
    return ids.count > 1 ? err_wrap(e, "no order was changed") : -1;
}

int close_carry_out(struct order_action *a, struct plan_preview *preview,
                    struct plan_result *result, struct err *e)
{
    LOCAL_STRBUF user = {0}, too_late = {0};
    const struct action what = {.by = action_file_user(&user), .note = a->note};
    int rc;

    order_action_preview(a, preview);
    rc = order_action_carry_out(a, what, result, e);
    already_sent_write(&result->late, "monitor: ", &too_late);
    fit_say("%s", strbuf_text(&too_late));
    return rc;
}

static enum action_kind kind_of(const struct options *o)
{
    if (options_has(o, "close"))
        return ACTION_CLOSED;
    return options_has(o, "unclose") ? ACTION_UNCLOSED : ACTION_NOTED;
}

int close_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct arg_list *ids = &o->selecting.values[SELECT_ORDER];
    LOCAL_PLAN plan = {.kind = kind_of(o)};
    LOCAL_ORDER_ACTION a = {
        .plan = &plan, .store = m->store, .now_ms = m->figures.now_ms, .note = o->note};
    LOCAL_PLAN_PREVIEW preview = {0};
    LOCAL_PLAN_RESULT result = {0};
    int status;

    if (close_prepare(&a, (struct selection_values){ids->items, (size_t)ids->count}, e) < 0 ||
        close_carry_out(&a, &preview, &result, e) < 0)
        return -1;
    status = report(&a, e);
    on_call_warn(&preview.text);
    return status;
}
