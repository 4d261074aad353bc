/* --close, --unclose, and --note without --dismiss: the actions on whole orders. */

#include "run.h"

#include <stdio.h>

#include "actions/order_action.h"
#include "actions/refund_advice.h"
#include "base/standard.h"
#include "base/utf8.h"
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
    return standard_print(&out, e);
}

/* ---- the way to --ensure ---- */

static struct selection_values ids_of(const struct options *o)
{
    const struct arg_list *ids = &o->selecting.values[SELECT_ORDER];

    return (struct selection_values){ids->items, (size_t)ids->count};
}

static void add_command(struct monitor *m, struct selection_values services, int64_t new_since_ms)
{
    const struct refund_command command = {ids_of(m->options), services, m->options->note,
                                           .ensures = true, .new_since_ms = new_since_ms};

    strbuf_adds(&m->last_words, "  ");
    refund_advice_add_command(&m->invocation, &command, &m->last_words);
}

/* The commands may be longer than an error can be. So this takes the error over, and returns its
 * exit status. */
static int advise_ensuring(struct monitor *m, const struct order_action *a, struct err *why)
{
    struct trace_names groups = {0};

    targets_find_groups(&a->trackers, &groups);
    strbuf_adds(&m->last_words, "monitor: ");
    printable_adds(&m->last_words, why->text);
    if (a->needs_group && groups.count > 1) {
        strbuf_adds(&m->last_words,
                    ". If the id is right, run the command for each group of the shop:\n");
        ARRAY_EACH (group, &groups)
            add_command(m, SELECTION_OF(*group), a->plan->new_since_ms);
    } else if (a->needs_group) {
        strbuf_adds(&m->last_words, ". If the id is right, run:\n");
        add_command(m, (struct selection_values){0}, a->plan->new_since_ms);
    } else {
        strbuf_adds(&m->last_words, ". If the id is right, ask the trackers again with:\n");
        add_command(m, (struct selection_values){0}, 0);
        strbuf_adds(&m->last_words, "Only for a new refund, add --new-since with its time.\n");
    }
    trace_names_release(&groups);
    *why = (struct err){0};
    return 1;
}

/* ---- the run ---- */

static int print_refunds(const struct monitor *m, const struct refund_results *all, struct err *e)
{
    LOCAL_STRBUF out = {0};

    if (!m->options->json)
        refund_report_add_text(all, clock_wall_ms(m->clock), &out);
    for (size_t i = 0; m->options->json && i < all->count; i++) {
        struct json_writer w = json_writer_on(&out);

        refund_report_put(&w, NULL, all, &all->items[i]);
        strbuf_addc(&out, '\n');
    }
    return standard_print(&out, e);
}

/* Waits for the trackers first. Returns the exit status, or -1. */
static int report_refunds(struct monitor *m, struct plan_result *result, struct err *e)
{
    struct tracker_reply *reply = result->reply;
    int status = reply ? on_call_await(m, reply) : 0;
    LOCAL_STRBUF warnings = {0};

    if (reply && !tracker_reply_is_confirmed(reply)) {
        strbuf_adds(
            &m->last_words,
            "monitor: to make sure that all trackers obey, repeat this until it exits with 0:\n");
        add_command(m, m->options->selection.values[SELECT_SERVICE], 0);
    }
    if (status != 0)
        return status;
    refund_results_finish(&result->refunds, reply, m->store, m->clock);
    if (print_refunds(m, &result->refunds, e) < 0)
        return -1;
    refund_report_add_warnings(&result->refunds, &warnings);
    if (reply)
        tracker_reply_add_warnings(reply, &warnings);
    on_call_warn(&warnings);
    return reply && tracker_reply_has_failed(reply);
}

static int act(struct monitor *m, struct order_action *a, struct err *e)
{
    LOCAL_STRBUF user = {0}, too_late = {0};
    const struct action what = {.by = action_file_user(&user), .note = m->options->note};
    LOCAL_PLAN_PREVIEW preview = {0};
    LOCAL_PLAN_RESULT result = {0};
    int status;

    order_action_preview(a, &preview);
    status = order_action_carry_out(a, what, &result, e);
    already_sent_write(&result.late, "monitor: ", &too_late);
    fputs(strbuf_text(&too_late), stderr);
    if (status < 0)
        return -1;
    status = a->plan->gives_up ? report_refunds(m, &result, e) : report(a, e);
    on_call_warn(result.reply ? &preview.risks : &preview.text);
    return status != 0 ? status : preview.may_miss_events;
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
    const struct store_status *status = store_status(m->store);
    LOCAL_PLAN plan = {.kind = kind_of(o),
                       .gives_up = options_has(o, "give-up"),
                       .ensures = o->ensure,
                       .new_since_ms = o->new_since_ms};
    LOCAL_ORDER_ACTION a = {
        .plan = &plan, .store = m->store, .now_ms = m->figures.now_ms, .note = o->note};

    if (status->dismissals.kind != ERR_NONE || status->actions.kind != ERR_NONE)
        return err_set(e, ERR_RUNTIME,
                       "nothing was recorded, since earlier actions cannot be read");
    ARRAY_EACH (service, &o->selection.values[SELECT_SERVICE])
        trace_names_add_once(&plan.groups, *service);
    if (order_action_prepare(&a, ids_of(o), e) == 0 && order_action_check_covered(&a, e) == 0)
        return act(m, &a, e);
    if (ids_of(o).count > 1)
        err_wrap(e, "no order was changed");
    return a.needs_ensuring ? advise_ensuring(m, &a, e) : -1;
}
