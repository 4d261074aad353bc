/* --refund. It records the give-up and asks the trackers to confirm it, which is one round. It asks
 * again until they have, and says by its exit status whether a person should look at the order. */

#include "run.h"

#include <poll.h>

#include "actions/order_action.h"
#include "actions/refund_advice.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "fit.h"

#define PATIENCE_MS       MINUTE_MS
#define BETWEEN_ROUNDS_MS 3000 /* each round adds lines to the files of actions */
#define POLL_MS           200
#define USUAL_NOTE        "refunded"
#define NEEDS_A_LOOK      3 /* the exit status */

struct round {
    struct plan_preview preview;
    struct plan_result result;
};

struct refunding {
    struct monitor *m;
    struct plan plan;
    struct selection_values ids;
    const char *note;
    struct round last;
};

static void round_release(struct round *round)
{
    plan_preview_release(&round->preview);
    plan_result_release(&round->result);
}

static struct order_action action_of(const struct refunding *r, int64_t now_ms)
{
    return (struct order_action){
        .plan = &r->plan, .store = r->m->store, .now_ms = now_ms, .note = r->note};
}

/* ---- the next command ---- */

static void add_command(const struct refunding *r, struct selection_values services,
                        int64_t new_since_ms)
{
    const struct refund_command command = {
        .ids = r->ids, .services = services, .note = r->note, .new_since_ms = new_since_ms};

    strbuf_adds(&r->m->last_words, "  ");
    refund_advice_add_command(&r->m->invocation, &command, &r->m->last_words);
}

/* The commands may be longer than an error can be. So this takes the error over, and returns its
 * exit status. */
static int advise_naming_group(const struct refunding *r, const struct order_action *a,
                               struct err *why)
{
    struct strbuf *out = &r->m->last_words;
    struct trace_names groups = {0};

    targets_find_groups(&a->trackers, &groups);
    strbuf_adds(out, "monitor: ");
    printable_adds(out, why->text);
    if (groups.count > 1) {
        strbuf_adds(out, ". If the id is right, run the command for each group of the shop:\n");
        ARRAY_EACH (group, &groups)
            add_command(r, SELECTION_OF(*group), r->plan.new_since_ms);
    } else {
        strbuf_adds(out, ". If the id is right, run:\n");
        add_command(r, (struct selection_values){0}, r->plan.new_since_ms);
    }
    trace_names_release(&groups);
    *why = (struct err){0};
    return 1;
}

static void advise_repeating(const struct refunding *r)
{
    strbuf_adds(&r->m->last_words, "monitor: the refund is recorded, but not confirmed. To ask the "
                                   "trackers again, run:\n");
    add_command(r, r->m->options->selection.values[SELECT_SERVICE], 0);
}

/* ---- the rounds. They return 0, the exit status, or -1 with `e`. ---- */

/* Without a reply, there is no tracker that could confirm. */
static bool lacks_confirmation(const struct refunding *r)
{
    return r->last.result.reply && !tracker_reply_is_confirmed(r->last.result.reply);
}

static int await_reply(const struct refunding *r)
{
    return r->last.result.reply ? on_call_await(r->m, r->last.result.reply) : 0;
}

static int ask_first(struct refunding *r, struct err *e)
{
    LOCAL_ORDER_ACTION a = action_of(r, r->m->figures.now_ms);

    if (close_prepare(&a, r->ids, e) < 0)
        return a.needs_group ? advise_naming_group(r, &a, e) : -1;
    if (close_carry_out(&a, &r->last.preview, &r->last.result, e) < 0)
        return -1;
    return await_reply(r);
}

/* A new give-up would undo what a colleague has decided, and take the events sent since. */
static int check_only_repeats(const struct order_action *a, struct err *e)
{
    ARRAY_EACH (o, &a->orders) {
        if (!order_action_repeats(a, o))
            return err_set(e, ERR_IN_USE, "the refund of order %s was undone meanwhile",
                           o->story->id);
    }
    return 0;
}

static int ask_again(struct refunding *r, struct err *e)
{
    LOCAL_ORDER_ACTION a = action_of(r, clock_wall_ms(r->m->clock));
    struct round next = {0};

    if (close_prepare(&a, r->ids, e) < 0 || check_only_repeats(&a, e) < 0 ||
        close_carry_out(&a, &next.preview, &next.result, e) < 0) {
        round_release(&next);
        return err_wrap(e, "stopped waiting for the trackers");
    }
    refund_results_continue(&next.result.refunds, &r->last.result.refunds, r->last.result.reply);
    round_release(&r->last);
    r->last = next;
    return await_reply(r);
}

static bool any_tracker_runs(const struct refunding *r)
{
    LOCAL_TARGETS all = {0};

    targets_find(&all, r->m->store, clock_wall_ms(r->m->clock));
    ARRAY_EACH (asked, tracker_reply_targets(r->last.result.reply)) {
        const struct target *now = targets_of_journal(&all, asked->number);

        if (now && now->runs)
            return true;
    }
    return false;
}

/* Returns false if the time is up, or if a signal came. */
static bool await_next_round(const struct refunding *r, int64_t until_ms)
{
    int64_t due_ms = clock_mono_ms(r->m->clock) + BETWEEN_ROUNDS_MS;

    while (stop_count() == 0 && clock_mono_ms(r->m->clock) < until_ms) {
        if (clock_mono_ms(r->m->clock) >= due_ms && any_tracker_runs(r)) {
            monitor_read_store(r->m, INT64_MAX);
            return stop_count() == 0;
        }
        poll(NULL, 0, POLL_MS);
    }
    return false;
}

/* Only the first round waits for the events, and a tracker that has just started confirms before
 * it has given them up. */
static void await_outcomes(const struct refunding *r)
{
    int64_t until_ms = clock_mono_ms(r->m->clock) + TRACKER_REPLY_SILENCE_MS;

    while (stop_count() == 0 && clock_mono_ms(r->m->clock) < until_ms) {
        monitor_read_store(r->m, until_ms);
        if (!refund_results_lack_outcome(&r->last.result.refunds, r->m->store))
            return;
        poll(NULL, 0, POLL_MS);
    }
}

static int insist(struct refunding *r, int64_t until_ms, struct err *e)
{
    int status = 0;

    fit_say("monitor: waiting up to a minute for the trackers to confirm the refund\n");
    while (status == 0 && lacks_confirmation(r) && await_next_round(r, until_ms))
        status = ask_again(r, e);
    if (status != 0)
        return status;
    if (lacks_confirmation(r))
        return stop_count() > 0 ? stop_early_status() : 0;
    await_outcomes(r);
    return 0;
}

/* ---- the result ---- */

static int print_results(const struct monitor *m, const struct refund_results *all, struct err *e)
{
    LOCAL_STRBUF out = {0};

    if (!m->options->json)
        refund_report_add_text(all, clock_wall_ms(m->clock), &out);
    for (size_t i = 0; m->options->json && i < all->count; i++) {
        struct json_writer w = json_writer_on(&out);

        refund_report_put(&w, NULL, all, &all->items[i]);
        strbuf_addc(&out, '\n');
    }
    return m->options->json ? standard_print(&out, e) : fit_print(&out, e);
}

static int report(struct refunding *r, struct err *e)
{
    struct refund_results *all = &r->last.result.refunds;
    const struct tracker_reply *reply = r->last.result.reply;
    LOCAL_STRBUF warnings = {0};
    int status = 0;

    refund_results_finish(all, reply, r->m->store, r->m->clock);
    if (print_results(r->m, all, e) < 0)
        return -1;
    if (r->last.preview.may_miss_events || (reply && tracker_reply_has_failed(reply)))
        status = 1;
    else if (refund_report_add_doubts(all, &warnings))
        status = NEEDS_A_LOOK;
    refund_report_add_warnings(all, &warnings);
    if (reply)
        tracker_reply_add_warnings(reply, &warnings);
    on_call_warn(&warnings);
    return status;
}

static int run(struct refunding *r, struct err *e)
{
    int64_t until_ms = clock_mono_ms(r->m->clock) + PATIENCE_MS;
    int status = ask_first(r, e);

    if (r->last.result.refunds.count == 0) /* it is not recorded */
        return status;
    if (status == 0 && lacks_confirmation(r))
        status = insist(r, until_ms, e);
    if (status >= 0 && lacks_confirmation(r))
        advise_repeating(r);
    if (status == 0)
        status = report(r, e);
    on_call_warn(r->last.result.reply ? &r->last.preview.risks : &r->last.preview.text);
    return status;
}

int refund_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    struct refunding r = {.m = m,
                          .plan = {.kind = ACTION_CLOSED,
                                   .gives_up = true,
                                   .ensures = true,
                                   .new_since_ms = o->new_since_ms},
                          .ids = {o->refunds.items, (size_t)o->refunds.count},
                          .note = o->note ? o->note : USUAL_NOTE};
    int status;

    ARRAY_EACH (service, &o->selection.values[SELECT_SERVICE])
        trace_names_add_once(&r.plan.groups, *service);
    status = run(&r, e);
    round_release(&r.last);
    plan_release(&r.plan);
    return status;
}
