/* --dismiss and --reopen: append a line for each chosen record to the file beside its journal. */

#include "run.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "actions/plan.h"
#include "text/plural.h"

/* A text may be a part of more causes than its author has thought of. */
static void add_causes(const struct inbox *s, struct strbuf *out)
{
    for (const struct inbox_cause *c = s->causes; c < s->causes + s->cause_count; c++) {
        strbuf_addf(out, "%7zu  ", c->open);
        printable_adds(out, c->text);
        strbuf_addc(out, '\n');
    }
}

static enum action_kind kind_of(const struct options *o)
{
    return o->reopen ? ACTION_REOPENED : ACTION_DISMISSED;
}

static int change_all(const struct monitor *m, const struct inbox *box, struct plan_result *result,
                      struct err *e)
{
    const struct options *o = m->options;
    LOCAL_STRBUF user = {0};
    const struct action what = {
        .at_ms = m->figures.now_ms, .by = action_file_user(&user), .note = o->note};
    LOCAL_PLAN plan = {.kind = kind_of(o), .takes_long_note = true};
    LOCAL_PLAN_PREVIEW preview = {0};

    plan_refusals(&plan, m->store, (const struct refusal *const *)box->refusals.items,
                  box->refusals.count, what.at_ms, &preview);
    if (preview.of_closed_orders > 0)
        fprintf(stderr,
                "monitor: %" PRId64
                " left dismissed, because the order is closed; use --unclose --order ID\n",
                preview.of_closed_orders);
    if (preview.refusals == 0)
        return err_set(e, ERR_RUNTIME, "no %s refusal matches; monitor refused lists them",
                       o->reopen ? "dismissed" : "open");
    return plan_carry_out(&plan, m->store, NULL, what, result, e);
}

static void name_unmatched(const struct options *o, const struct inbox *box)
{
    struct selection_matches matches = {0};
    LOCAL_STRBUF text = {0};

    ARRAY_EACH (r, &box->refusals) {
        if (plan_applies(kind_of(o), *r))
            refusal_match(*r, &o->selection, &matches);
    }
    selection_write_unmatched(&matches, &o->selection, "monitor: ",
                              o->reopen ? "has no dismissed refusal that matches"
                                        : "has no open refusal that matches",
                              &text);
    fputs(strbuf_text(&text), stderr);
    hash_table_release(&matches.values);
}

int dismiss_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct inbox *all = &store_answers(m->store)->inbox;
    LOCAL_INBOX_PART part = {0};
    const struct inbox *box = inbox_select(all, &o->selection, &part);
    int64_t open = all->open;
    LOCAL_STRBUF out = {0}, warning = {0};
    LOCAL_PLAN_RESULT result = {0};
    int64_t count;
    int rc;

    name_unmatched(o, box);
    rc = change_all(m, box, &result, e);
    already_sent_write(&result.late, "monitor: ", &warning);
    fputs(strbuf_text(&warning), stderr);
    if (rc < 0)
        return -1;
    count = result.refusals;
    open += o->reopen ? count : -count;
    if (!o->reopen)
        add_causes(box, &out);
    strbuf_addf(&out, "%s refusal%s %s, %s open%s\n", format_count(count).text, PLURAL_S(count),
                o->reopen ? "reopened" : "dismissed", open ? format_count(open).text : "none",
                o->reopen ? "" : "; --reopen instead of --dismiss takes this back");
    return standard_print(&out, e);
}
