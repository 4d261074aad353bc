/* --dismiss and --reopen: append a line for each chosen record to the file beside its journal. */

#include "run.h"

#include <inttypes.h>
#include <string.h>

#include "base/utf8.h"
#include "fit.h"
#include "history/summary/cause_hint.h"
#include "journal/action_file.h"
#include "actions/action_write.h"
#include "actions/plan.h"
#include "actions/similar_orders.h"
#include "actions/still_retrying.h"
#include "text/plural.h"
#include "base/standard.h"

/* A text may be a part of more causes than its author has thought of. */
static void add_causes(const struct inbox *s, struct strbuf *out)
{
    for (const struct inbox_cause *c = s->causes; c < s->causes + s->cause_count; c++) {
        strbuf_addf(out, "%7zu  ", c->open);
        printable_adds(out, c->text);
        if (inbox_hides_status(c))
            strbuf_addf(out, " (HTTP status %s)", c->response);
        culprit_explain(c->text, "\n         example: ", refusal_summary_wording(c->refusals[0]),
                        refusal_answer(c->refusals[0]), out);
        strbuf_addc(out, '\n');
    }
}

static enum action_kind kind_of(const struct options *o)
{
    return o->reopen ? ACTION_REOPENED : ACTION_DISMISSED;
}

/* ---- unconfirmed orders ---- */

/* A person has to look up each unconfirmed order in their own system, so only ids select them. */
static bool names_only_orders(const struct options *o)
{
    size_t typed = (size_t)o->selecting.values[SELECT_ORDER].count;

    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (o->selection.values[key].count != (key == SELECT_ORDER ? typed : 0))
            return false;
    return typed > 0;
}

/* Returns how many assumptions the command changes, and notes their orders. */
static int64_t match_assumptions(const struct options *o, const struct inbox *box,
                                 struct selection_matches *matches)
{
    int64_t count = 0;

    if (!names_only_orders(o))
        return 0;
    ARRAY_EACH (a, &box->assumptions) {
        char place[DISMISSAL_PLACE_SIZE];
        const struct selectable view = inbox_selectable(a, place);

        if (a->is_open == o->reopen)
            continue;
        selection_match(matches, &o->selection, &view);
        count++;
    }
    return count;
}

/* ---- refusals ---- */

/* `has_others`: the command has something else to do, so it needs no refusal. */
static int change_refusals(const struct monitor *m, const struct inbox *box, struct action what,
                           bool has_others, struct plan_result *result, struct err *e)
{
    LOCAL_PLAN plan = {.kind = what.kind,
                       .takes_long_note = true,
                       .names_refusals = options_has(m->options, "refusal")};
    LOCAL_PLAN_PREVIEW preview = {0};
    LOCAL_STRBUF hint = {0};

    plan_refusals(&plan, m->store, (const struct refusal *const *)box->refusals.items,
                  box->refusals.count, what.at_ms, &preview);
    if (preview.of_closed_orders > 0)
        fit_say("monitor: %" PRId64
                " left dismissed, because the order is closed; use --unclose --order ID\n",
                preview.of_closed_orders);
    if (preview.refusals > 0)
        return plan_carry_out(&plan, m->store, NULL, what, result, e);
    if (has_others)
        return 0;
    command_add_hint(&m->invocation, HINT("", "refused", " lists them"), &hint);
    return err_set(e, ERR_RUNTIME, "no %s refusal matches; %s",
                   m->options->reopen ? "dismissed" : "open",
                   box->assumptions.count > 0 && !names_only_orders(m->options)
                       ? "to select an unconfirmed order, use --order ID without other filters"
                       : hint.data);
}

/* `matches` has those of the assumptions already, and is released. Returns true if it has said that
 * orders are retrying. */
static bool name_unmatched(const struct monitor *m, const struct inbox *box,
                           struct selection_matches *matches)
{
    const struct options *o = m->options;
    const struct still_retrying action = {.selection = &o->selection,
                                          .matches = matches,
                                          .has_found_any = box->open > 0,
                                          .explained = matches,
                                          .invocation = &m->invocation,
                                          .prefix = "monitor: "};
    LOCAL_STRBUF text = {0};
    bool are_retrying;

    ARRAY_EACH (r, &box->refusals) {
        if (plan_applies(kind_of(o), *r))
            refusal_match(*r, &o->selection, matches);
    }
    if (!o->reopen)
        still_retrying_write(m->store, &action, &text);
    are_retrying = text.len > 0;
    selection_write_unmatched(matches, &o->selection, "monitor: ",
                              o->reopen ? "has no dismissed refusal that matches"
                                        : "has no open refusal that matches",
                              &text);
    similar_orders_write(m->store, &o->selection, matches, "monitor: ", &text);
    cause_hint_of_inbox(&store_answers(m->store)->inbox, &o->selection, "monitor: ", &text);
    fit_say("%s", strbuf_text(&text));
    hash_table_release(&matches->values);
    return are_retrying;
}

/* ---- both ---- */

static void add_result(const struct options *o, const char *noun, int64_t count,
                       int64_t open_before, struct strbuf *out)
{
    int64_t open = open_before + (o->reopen ? count : -count);

    if (count == 0)
        return;
    strbuf_addf(out, "%s %s%s %s, %s open%s\n", format_count(count).text, noun, PLURAL_S(count),
                o->reopen ? "reopened" : "dismissed", open ? format_count(open).text : "none",
                o->reopen ? "" : "; --reopen instead of --dismiss takes this back");
}

/* The refusals belong to the watcher, but only a tracker knows which events are unconfirmed. */
static int change_without_watcher(const struct monitor *m, const struct inbox *box,
                                  struct action what, int64_t assumed, struct err *e)
{
    int64_t open = store_answers(m->store)->inbox.unconfirmed;
    LOCAL_STRBUF out = {0};

    if (assumed == 0)
        return store_check_watcher(m->store, e);
    if (action_write_assumptions(m->store, box, what, e) < 0)
        return -1;
    add_result(m->options, "unconfirmed event", assumed, open, &out);
    if (fit_print(&out, e) < 0)
        return -1;
    if (box->refusals.count > 0 && store_check_watcher(m->store, e) < 0)
        return err_wrap(e, "the refusals are unchanged");
    return 0;
}

int dismiss_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct inbox *all = &store_answers(m->store)->inbox;
    LOCAL_INBOX_PART part = {0};
    const struct inbox *box = inbox_select(all, &o->selection, &part);
    struct selection_matches matches = {0};
    int64_t assumed = match_assumptions(o, box, &matches);
    LOCAL_STRBUF user = {0}, out = {0}, warning = {0};
    const struct action what = {.kind = kind_of(o),
                                .at_ms = m->figures.now_ms,
                                .by = action_file_user(&user),
                                .note = o->note};
    LOCAL_PLAN_RESULT result = {0};
    int rc;

    if (store_lacks_watcher(m->store)) {
        hash_table_release(&matches.values);
        return change_without_watcher(m, box, what, assumed, e);
    }
    if (name_unmatched(m, box, &matches) && box->open + assumed == 0)
        return 1;
    rc = change_refusals(m, box, what, assumed > 0, &result, e);
    already_sent_write(&result.late, "monitor: ", &warning);
    fit_say("%s", strbuf_text(&warning));
    if (rc < 0)
        return -1;
    if (!o->reopen)
        add_causes(box, &out);
    add_result(o, "refusal", result.refusals, all->open, &out);
    if (assumed > 0)
        rc = action_write_assumptions(m->store, box, what, e);
    if (rc == 0)
        add_result(o, "unconfirmed event", assumed, all->unconfirmed, &out);
    return fit_print(&out, rc == 0 ? e : NULL) < 0 ? -1 : rc;
}

/* Each monitor has a store of its own, so the decision goes into the file that all of them read. */
int dismiss_deleted_run(struct monitor *m, struct err *e)
{
    int64_t count = store_answers(m->store)->completeness.losses.refusals;
    LOCAL_STRBUF user = {0}, line = {0}, text = {0};
    const struct action what = {.kind = ACTION_LOSSES_DISMISSED,
                                .at_ms = clock_wall_ms(m->clock),
                                .by = action_file_user(&user)};

    action_write(&what, &line);
    ARRAY_EACH (journal, &m->trackers.found) {
        if (action_file_append(journal->path, FILE_OF_ACTIONS, &line, e) < 0)
            return -1;
    }
    strbuf_addf(&text, "%s refusal%s of deleted journal files dismissed\n",
                format_count(count).text, PLURAL_S(count));
    return standard_print(&text, e);
}
