/* --close, --unclose, and --note without --dismiss: the actions on a whole order. */

#include "run.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "actions/plan.h"
#include "text/plural.h"

static int report(const char *id, enum action_kind kind, int64_t changed, struct err *e)
{
    LOCAL_STRBUF out = {0};

    strbuf_adds(&out, "order ");
    printable_adds(&out, id);
    strbuf_addf(&out, " %s", kind == ACTION_NOTED ? "has your note" : action_kind_name(kind));
    if (changed > 0)
        strbuf_addf(&out, ", %" PRId64 " refusal%s %s", changed, PLURAL_S(changed),
                    kind == ACTION_CLOSED ? "dismissed" : "reopened");
    strbuf_adds(&out,
                kind == ACTION_CLOSED ? "; --unclose instead of --close takes this back\n" : "\n");
    return standard_print(&out, e);
}

static enum action_kind kind_of(const struct options *o)
{
    if (options_has(o, "close"))
        return ACTION_CLOSED;
    return options_has(o, "unclose") ? ACTION_UNCLOSED : ACTION_NOTED;
}

static int check(const struct monitor *m, const char *id, struct err *e)
{
    LOCAL_PLAN plan = {.kind = kind_of(m->options)};
    LOCAL_PLAN_PREVIEW preview = {0};

    return plan_order(&plan, m->store, id, &preview, e);
}

static int act(const struct monitor *m, const char *id, struct err *e)
{
    LOCAL_STRBUF user = {0};
    const struct action what = {
        .at_ms = m->figures.now_ms, .by = action_file_user(&user), .note = m->options->note};
    LOCAL_PLAN plan = {.kind = kind_of(m->options)};
    LOCAL_PLAN_PREVIEW preview = {0};
    LOCAL_PLAN_RESULT result = {0};
    LOCAL_STRBUF warning = {0};
    int rc;

    if (plan_order(&plan, m->store, id, &preview, e) < 0)
        return -1;
    rc = plan_carry_out(&plan, m->store, NULL, what, &result, e);
    already_sent_write(&result.late, "monitor: ", &warning);
    fputs(strbuf_text(&warning), stderr);
    if (rc < 0)
        return -1;
    return report(preview.examples.items[0], plan.kind, result.refusals, e);
}

/* A typing error in one id changes none of the orders. */
int close_run(struct monitor *m, struct err *e)
{
    const struct arg_list *ids = &m->options->selecting.values[SELECT_ORDER];
    const struct store_status *status = store_status(m->store);

    if (status->dismissals.kind != ERR_NONE || status->actions.kind != ERR_NONE)
        return err_set(e, ERR_RUNTIME,
                       "nothing was recorded, since earlier actions cannot be read");
    for (int i = 0; i < ids->count; i++)
        if (check(m, ids->items[i], e) < 0)
            return -1;
    for (int i = 0; i < ids->count; i++)
        if (act(m, ids->items[i], e) < 0)
            return -1;
    return 0;
}
