#include "actions/refund_result.h"

#include <assert.h>
#include <stdlib.h>

#include "actions/plan.h"
#include "actions/refund_advice.h"
#include "base/utf8.h"
#include "story/story_actions.h"

static const struct invocation *commands_of(struct store *store)
{
    return store_answers(store)->inbox.commands.invocation;
}

/* Appends `"refunded" of order A`. */
static void name_event(const struct refund_result *r, const struct fact *f, struct strbuf *out)
{
    LOCAL_STRBUF status = {0};

    fact_add_status(f, &status);
    if (status.len > 0)
        strbuf_addf(out, "\"%s\" of order %s", status.data, r->id);
    else
        strbuf_addf(out, "an event of order %s", r->id);
}

static void warn_of_ending(struct refund_result *r, const struct fated_event *event,
                           struct store *store)
{
    const struct fact *f = event->latest;
    const char *verb = event->fate == REFUND_MAY_BE_BOOKED ? "may lack" : "will not get";
    LOCAL_STRBUF name = {0};
    struct refusal refusal;

    name_event(r, f, &name);
    if (fact_is(f, FACT_IS_DEFERRED)) {
        printable_add_line(&r->warnings,
                           "warning: your handler %s %s. When the tracker has given that event up, "
                           "it stays in the inbox, with the command that sends it",
                           verb, name.data);
        return;
    }
    printable_add_line(
        &r->warnings, "warning: your handler %s %s. Only if it needs that event:", verb, name.data);
    refusal = *f->refusal;
    refusal.journal = store_journal_of_row(store, refusal.journal);
    strbuf_adds(&r->warnings, "  ");
    refund_advice_add_release(commands_of(store), &refusal, &r->warnings);
    strbuf_addc(&r->warnings, '\n');
}

bool refund_result_spares_events(const struct refund_results *all, const struct refund_result *r)
{
    if (!r->is_repeat)
        return false;
    ARRAY_EACH (event, &r->events) {
        if (event->is_newer && fact_is(event->latest, FACT_IS_DEFERRED))
            return true;
    }
    return all->standing.may_have_lag;
}

static void advise_second_refund(const struct refund_results *all, struct refund_result *r,
                                 struct store *store)
{
    const struct refund_command renewal = {
        .ids = SELECTION_OF(r->id), .note = all->note, .new_since_ms = r->at_ms + 1};

    if (all->reader == PREVIEW_FOR_PAGE) {
        strbuf_adds(&r->warnings, "only for a new refund, choose \"Refund again\"\n");
        return;
    }
    strbuf_adds(&r->warnings, "only for a second refund, run the following command. It gives "
                              "up all that waits now, even a refund or a cancellation:\n  ");
    refund_advice_add_command(commands_of(store), &renewal, &r->warnings);
}

/* The shop's `refunded` is meant to follow the give-up, so it needs no warning. Returns true if it
 * has warned. */
static bool warn_of_newer(struct refund_result *r)
{
    bool has_any = false;

    ARRAY_EACH (event, &r->events) {
        LOCAL_STRBUF name = {0};

        if (!event->is_newer || fact_cancels_order(event->latest))
            continue;
        has_any = true;
        name_event(r, event->latest, &name);
        printable_add_line(&r->warnings, "warning: %s is newer than the give-up (%s)", name.data,
                           refund_fate_name(event->fate));
    }
    return has_any;
}

static void find_fates(struct refund_result *r, struct store *store)
{
    store_search_order(store, r->id, &r->found);
    if (r->found.orders.count == 0 || r->found.is_other_id) {
        refund_advice_warn_of_unknown(r->id, r->similar_ids, &r->warnings);
        return;
    }
    ARRAY_EACH (story, &r->found.orders) {
        story_fates(story, &r->events);
        r->was_too_late |= story_booked_late(story) != NULL;
    }
}

static void finish(const struct refund_results *all, struct refund_result *r, struct store *store)
{
    find_fates(r, store);
    ARRAY_EACH (event, &r->events) {
        if (event->is_withheld_ending)
            warn_of_ending(r, event, store);
    }
    if (warn_of_newer(r) ||
        (all->reader != PREVIEW_FOR_PAGE && refund_result_spares_events(all, r)))
        advise_second_refund(all, r, store);
}

void refund_results_continue(struct refund_results *all, const struct refund_results *earlier,
                             const struct tracker_reply *reply)
{
    assert(all->count == earlier->count);
    ARRAY_EACH (r, all) {
        const struct refund_result *before = &earlier->items[r - all->items];

        r->is_repeat = before->is_repeat;
        r->dismissed = before->dismissed;
        r->has_begun = before->has_begun || tracker_reply_has_begun(reply, r->id);
    }
}

bool refund_results_lack_outcome(const struct refund_results *all, struct store *store)
{
    bool lacks = false;

    ARRAY_EACH (r, all) {
        struct fated_events events = {0};
        struct search found;

        store_search_order(store, r->id, &found);
        ARRAY_EACH (story, &found.orders)
            story_fates(story, &events);
        ARRAY_EACH (event, &events)
            lacks |= event->fate == REFUND_REQUESTED;
        free(events.items);
        search_release(&found);
    }
    return lacks;
}

void refund_results_finish(struct refund_results *all, const struct tracker_reply *reply,
                           struct store *store, const struct clock *clock)
{
    struct err ignored = {0}; /* the refund is written, and the result says that it lacks lines */

    if (all->count == 0)
        return;
    if (reply)
        all->standing = tracker_reply_standing(reply);
    all->lacks_lines = plan_catch_up(store, clock, &ignored) < 0;
    ARRAY_EACH (r, all) {
        r->has_begun |= reply && tracker_reply_has_begun(reply, r->id);
        finish(all, r, store);
    }
    all->lacks_lines |= plan_check_store(store, &ignored) < 0;
    all->is_cut = store_status(store)->cut_ms > 0;
}

void refund_results_release(struct refund_results *all)
{
    ARRAY_EACH (r, all) {
        trace_names_release(&r->groups);
        search_release(&r->found);
        free(r->events.items);
        strbuf_release(&r->warnings);
    }
    free(all->items);
    arena_release(&all->arena);
    *all = (struct refund_results){0};
}
