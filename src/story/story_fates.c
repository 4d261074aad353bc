#include "story/story_fates.h"

#include <string.h>

#include "order/event_marks.h"
#include "record/letters/booked.h"
#include "story/story_actions.h"

const char *refund_fate_name(enum refund_fate fate)
{
    static const char *const names[] = {
        [REFUND_PROCESSED] = "processed",
        [REFUND_MAY_BE_BOOKED] = "may be booked",
        [REFUND_GIVEN_UP] = "given up",
        [REFUND_REFUSED] = "refused",
        [REFUND_REQUESTED] = "give-up requested",
        [REFUND_STILL_TRIED] = "still tried",
        [REFUND_UNKNOWN] = "unknown",
    };

    return names[fate];
}

/* ---- what the tracker is asked to do ---- */

static struct refund_scope scope_of(const struct fact *f)
{
    return (struct refund_scope){f->group, fact_place(f).topic};
}

static struct refund refund_of(const struct story *s, const struct fact *f)
{
    return refund_find(actions_of_order(s->catalog->actions, s->id), scope_of(f));
}

bool story_has_give_up_of(const struct story *s, const struct fact *f)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *place = record_place_text(text, fact_place(f));

    for (const struct action_link *l = actions_at(s->catalog->actions, place); l; l = l->older) {
        const struct action *a = l->action;

        if (a->kind != ACTION_GIVEN_UP || a->at_ms < f->record_ms - FACT_SKEW_MS)
            continue; /* a recreated topic has the same places again */
        if (!f->group || strcmp(f->group, a->group) == 0)
            return true;
    }
    return false;
}

static bool is_requested(const struct story *s, const struct fact *f)
{
    struct rule_subject record = {f->log->partition, f->offset, .is_deferred = true};

    if (!fact_is(f, FACT_IS_DEFERRED))
        return false;
    record.timestamp_ms = f->detail->kafka_ms;
    return story_has_give_up_of(s, f) ||
           refund_judge(refund_of(s, f), scope_of(f), record) != RULE_SPARES;
}

/* ---- one line ---- */

static bool had_no_response(const struct fact *f)
{
    if (fact_is(f, FACT_MAY_BE_BOOKED))
        return true;
    return f->detail && (booked_is_in(f->detail->error) || booked_is_in(f->detail->summary));
}

static struct fated_event because(enum refund_fate fate, const char *reason)
{
    return (struct fated_event){.fate = fate, .reason = reason};
}

static struct fated_event judge_retrying(const struct story *s, const struct fact *f)
{
    if (is_requested(s, f))
        return because(REFUND_REQUESTED, NULL);
    if (refund_of(s, f).at_ms)
        return because(REFUND_STILL_TRIED, "it is newer than the give-up");
    return because(REFUND_STILL_TRIED, "the give-up does not reach its group");
}

static struct fated_event judge_refusal(const struct refusal *r)
{
    if (r && r->resent_ms && !refusal_is_processed(r)) /* the closing may have dismissed it */
        return because(REFUND_UNKNOWN, "it was sent again, and has no new outcome yet");
    return because(r && refusal_is_given_up(r) ? REFUND_GIVEN_UP : REFUND_REFUSED, NULL);
}

static struct fated_event judge_line(const struct story *s, const struct fact *f)
{
    if (f->kind != FACT_OUTCOME)
        return because(REFUND_UNKNOWN, "a trace cannot tell what a service has stored");
    if (fact_is(f, FACT_IS_ASSUMED))
        return because(REFUND_MAY_BE_BOOKED, "its success is only assumed");
    if (fact_is(f, FACT_IS_UNCONFIRMED))
        return because(REFUND_MAY_BE_BOOKED, "its response confirmed nothing");
    if (had_no_response(f))
        return because(REFUND_MAY_BE_BOOKED, "its request had no response");
    if (fact_is(f, FACT_IS_DEFERRED))
        return judge_retrying(s, f);
    if (fact_is(f, FACT_IS_REFUSAL))
        return judge_refusal(f->refusal);
    /* A group that takes our actions consists of trackers, which commit only what is finished. */
    if (fact_is(f, FACT_IS_WATCHED) && !refund_of(s, f).at_ms)
        return because(REFUND_UNKNOWN, "the watcher knows only that its group has read it");
    return because(REFUND_PROCESSED, NULL);
}

/* ---- the lines of one event ---- */

/* A copy comes from a redrive, or from a shop that has published its event twice. But an order may
 * also return to a status with the same value: see event_marks.h. */
static struct fated_event *find_event(const struct fated_events *all, const struct fact *f)
{
    const struct fact *last = NULL;

    for (size_t i = all->count; i-- > 0 && all->count - i <= STORY_NEAR;) {
        const struct fact *known = all->items[i].latest;

        if (known->group && f->group && strcmp(known->group, f->group) != 0)
            continue;
        if (known->first == f->first)
            return &all->items[i];
        if (!f->event || known->log->topic != f->log->topic)
            continue;
        if (known->event == f->event &&
            (!last || event_hash_repeats(f->event, known->event, last->event, true)))
            return &all->items[i];
        last = last ? last : known;
    }
    return NULL;
}

/* A tracker knows more than its watcher, which knows more than a trace. */
static int authority_of(const struct fact *f)
{
    if (f->kind != FACT_OUTCOME)
        return 0;
    return fact_is(f, FACT_IS_WATCHED) ? 1 : 2;
}

static void join(struct fated_event *known, struct fated_event next)
{
    const struct fact *a = known->latest;
    const struct fact *b = next.latest;
    bool is_same_record = a->log == b->log && a->offset == b->offset;
    bool is_later = b->line_ms >= a->line_ms;
    bool is_any_stored = known->fate <= REFUND_MAY_BE_BOOKED || next.fate <= REFUND_MAY_BE_BOOKED;

    if (is_same_record && authority_of(a) != authority_of(b)) {
        if (authority_of(b) > authority_of(a) && known->proof == a)
            *known = next;
        return;
    }
    if (is_any_stored ? next.fate < known->fate : is_later)
        *known = next;
    known->latest = is_later ? b : a;
}

static bool is_withheld(const struct story *s, const struct fact *f)
{
    return is_requested(s, f) || (f->refusal && story_withholds(s, f->refusal, f));
}

static void find_warnings(const struct story *s, struct fated_event *event)
{
    const struct fact *f = event->latest;
    int64_t refund_ms = refund_of(s, f).at_ms;

    if (fact_is(f, FACT_IS_DEFERRED))
        event->is_newer = refund_ms && !is_requested(s, f);
    else
        event->is_newer =
            refund_ms && fact_first_ms(f) > refund_ms && event->fate != REFUND_GIVEN_UP;
    if (event->fate == REFUND_PROCESSED)
        return;
    if (is_requested(s, f))
        event->is_withheld_ending = fact_cancels_order(f);
    else
        event->is_withheld_ending = f->refusal && f->refusal->is_withheld_ending;
    event->is_withheld_final =
        event->is_withheld_ending || (status_ending(f->status) != ENDING_OPEN && is_withheld(s, f));
}

void story_fates(const struct story *s, struct fated_events *out)
{
    ARRAY_EACH (f, &s->facts) {
        struct fated_event event, *known;

        if ((*f)->kind == FACT_COPY)
            continue;
        event = judge_line(s, *f);
        event.proof = event.latest = *f;
        known = find_event(out, *f);
        if (known)
            join(known, event);
        else
            *array_add(out) = event;
    }
    ARRAY_EACH (event, out)
        find_warnings(s, event);
}
