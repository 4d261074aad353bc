/* The last final step of an order gives it its ending. So the search begins with all steps final,
 * and each route claims its last one. A step is barred if an open route ends there, or if routes
 * with different endings claim it. Those routes then fall back on the step before:
 *
 *     done    created > paid > shipped > notified      claims notified, then shipped
 *     failed  created > declined > notified            claims notified, then declined
 *     open    created > paid                           bars paid, then created
 *
 * No settings could make a barred step final. So if a route runs out of steps, there is no
 * solution. Otherwise each step gets its former ending back unless a route needs the new one.
 *
 * A failure may also be a mere attempt, which does not hold an order that gets further. One search
 * takes it as given which steps are of that sort. It is repeated for the few steps that the
 * corrected orders put in doubt, and the plan with the fewest flaws and changes wins.
 *
 * story_decide judges every trial, so the result also holds for parts, for clocks that disagree,
 * and for orders that open again. */

#include "history/endings/ending_search.h"

#include <stdlib.h>
#include <string.h>

#include "order/status/status_words.h"

struct step {
    const struct status *status; /* one of its spellings */
    bool is_free;                /* a route has it, and the settings can change it */
    enum ending former, ending;
    bool was_attempt, is_attempt; /* the latter counts only while `ending` is a failure */
    bool is_in_doubt;             /* a corrected order may need `is_attempt` the other way */
    const struct route_sample *claimed_by, *barred_by;
    const struct route_sample *opponent; /* of `barred_by`, with another ending; may be NULL */
};

struct solver {
    const struct route_samples *samples;
    struct statuses *statuses;
    struct hash_table by_key;
    ARRAY(struct step *) steps;
    ARRAY(const struct route_sample *) required;
    struct story trial;
    const struct route_sample *stuck;
};

static struct step *step_at(const struct solver *s, uint64_t route_key)
{
    return hash_table_find(&s->by_key, &route_key, sizeof(route_key));
}

static struct step *step_of(const struct solver *s, const struct status *status)
{
    return step_at(s, status->route_key);
}

static void add_steps(struct solver *s, const struct route_sample *sample)
{
    const struct status *route[ROUTE_STEPS_MAX];
    size_t count = story_route_steps(&sample->story, route);

    for (size_t i = 0; i < count; i++) {
        const struct status *status = route[i];
        struct step *step;

        if (!status->step)
            continue;
        step = hash_table_get(&s->by_key, &status->route_key, sizeof(status->route_key),
                              sizeof(*step));
        if (!step->status) {
            step->status = status;
            step->is_free = !status->topic || status->topic->own_rules.rank > 0;
            step->former = status->ending;
            step->was_attempt = step->is_attempt = status->is_attempt;
            *array_add(&s->steps) = step;
        }
    }
}

/* ---- trials ---- */

static bool acts_as_attempt(const struct step *step)
{
    return step->is_attempt && step->ending == ENDING_FAILED;
}

static void assume_endings(struct solver *s)
{
    ARRAY_EACH (status, &s->statuses->all) {
        const struct step *step = step_of(s, *status);

        if (!step || !step->is_free)
            continue;
        (*status)->ending = step->ending;
        (*status)->is_attempt = acts_as_attempt(step);
    }
    statuses_join(s->statuses);
}

static bool are_all_right(struct solver *s)
{
    assume_endings(s);
    ARRAY_EACH (sample, &s->required) {
        s->stuck = *sample;
        if (!route_sample_try(*sample, &s->trial))
            return false;
    }
    return true;
}

/* Returns the event that has finished the order, even if it has opened again; or NULL. */
static const struct fact *finishing_event(const struct story *s)
{
    for (size_t i = s->facts.count; i-- > 0;) {
        const struct fact *f = s->facts.items[i];

        if (story_route_has(s, f) && f->status->is_final &&
            (!story_is_final(s) || fact_step(f) == s->now.step))
            return f;
    }
    return NULL;
}

/* An order with a delivered and a shipped parcel is open because of the shipped one. */
static struct step *deciding_step(const struct solver *s, bool wants_end)
{
    const struct fact *f = finishing_event(&s->trial);
    const struct fact *behind =
        f && f->part && !wants_end ? story_route_straggler(&s->trial, f) : NULL;

    if (behind && behind->status->is_final)
        f = behind;
    return f ? step_of(s, f->status) : NULL;
}

/* Returns the sample because of which this one could not end at a later step, or NULL. */
static const struct route_sample *rival_of(const struct solver *s,
                                           const struct route_sample *sample)
{
    for (size_t i = sample->story.facts.count; i-- > 0;) {
        const struct fact *f = sample->story.facts.items[i];
        const struct step *step = f->is_step && f->status ? step_of(s, f->status) : NULL;

        if (!step)
            continue;
        if (!step->barred_by)
            break;
        if (step->barred_by->wanted != sample->wanted)
            return step->barred_by;
        if (step->opponent)
            return step->opponent;
    }
    return NULL;
}

/* An attempt leaves a finished order as it is. So a step before it that is final only for the trial
 * must make way, if the attempt is to fail the order. */
static bool hides_attempt(const struct solver *s, const struct step *last)
{
    bool is_after = false;

    if (last->former != ENDING_OPEN || acts_as_attempt(last))
        return false;
    ARRAY_EACH (f, &s->trial.facts) {
        if (!story_route_has(&s->trial, *f))
            continue;
        if (is_after && (*f)->status->is_attempt &&
            topic_rules_of((*f)->status->topic)->rank >= s->trial.furthest)
            return true;
        is_after |= *f == s->trial.event;
    }
    return false;
}

/* Lets the sample claim its last final step. Returns true if it bars that step instead. */
static bool claim_or_bar(struct solver *s, const struct route_sample *sample)
{
    bool wants_end = sample->wanted != ENDING_OPEN;
    struct step *last;

    route_sample_try(sample, &s->trial);
    last = deciding_step(s, wants_end);
    if (!last || !last->is_free || last->barred_by)
        return false;
    if (!wants_end && !story_is_final(&s->trial))
        return false;
    if (wants_end && story_is_final(&s->trial) &&
        !(sample->wanted == ENDING_FAILED && hides_attempt(s, last))) {
        if (!last->claimed_by)
            last->claimed_by = sample;
        last->ending = last->claimed_by->wanted;
        if (last->ending == sample->wanted)
            return false;
    }
    /* An order that has opened again cannot end here, because a later step was barred. */
    last->opponent = story_is_final(&s->trial) ? last->claimed_by : rival_of(s, sample);
    last->barred_by = sample;
    last->ending = ENDING_OPEN;
    return true;
}

/* Returns true if the steps now give all required samples their endings. */
static bool solve(struct solver *s)
{
    bool has_barred;

    ARRAY_EACH (step, &s->steps) {
        (*step)->ending = (*step)->former != ENDING_OPEN ? (*step)->former : ENDING_DONE;
        if ((*step)->is_attempt)
            (*step)->ending = ENDING_FAILED;
        (*step)->claimed_by = (*step)->barred_by = NULL;
    }
    do {
        has_barred = false;
        assume_endings(s);
        ARRAY_EACH (sample, &s->required)
            has_barred |= claim_or_bar(s, *sample);
    } while (has_barred);
    return are_all_right(s);
}

/* Requires as many of the open samples, or of the finished ones, to keep their endings as can, the
 * earlier ones first. Returns the orders of the others. */
static int64_t keep_endings(struct solver *s, const struct route_samples *samples, bool of_open)
{
    int64_t lost = 0;

    for (size_t from = 0, count = samples->all.count; from < samples->all.count;) {
        size_t before = s->required.count;

        for (size_t i = from; i < from + count && i < samples->all.count; i++)
            if (samples->all.items[i]->need == SAMPLE_KEEPS &&
                (samples->all.items[i]->wanted == ENDING_OPEN) == of_open)
                *array_add(&s->required) = samples->all.items[i];
        if (s->required.count == before || solve(s)) {
            from += count;
            count *= 2;
            continue;
        }
        s->required.count = before;
        if (count > 1)
            count /= 2;
        else
            lost += samples->all.items[from++]->orders;
    }
    return lost;
}

/* Returns true if a step has got its former ending back. */
static bool take_back_needless(struct solver *s, bool also_claimed)
{
    bool has_any = false;

    ARRAY_EACH (each, &s->steps) {
        struct step *step = *each;
        enum ending found = step->ending;

        if (found == step->former || (step->claimed_by && !also_claimed))
            continue;
        step->ending = step->former;
        if (are_all_right(s))
            has_any = true;
        else
            step->ending = found;
    }
    return has_any;
}

/* ---- steps that would finish an order too early ---- */

/* Returns the place of the step on the sample's route, or -1. */
static int place_in(const struct route_sample *sample, uint64_t key)
{
    for (size_t i = 0; i < sample->sequence->step_count; i++)
        if (sample->sequence->steps[i].key == key)
            return (int)i;
    return -1;
}

static bool come_in_any_sequence(const struct solver *s, uint64_t step, uint64_t other)
{
    int64_t both = 0;
    int64_t swapped = 0;

    ARRAY_EACH (sample, &s->samples->all) {
        int at = place_in(*sample, step);
        int other_at = place_in(*sample, other);

        if (at < 0 || other_at < 0)
            continue;
        both += (*sample)->orders;
        swapped += other_at < at ? (*sample)->orders : 0;
    }
    return status_steps_are_unordered(both, swapped);
}

/* Several services may answer last, side by side. An order does not go on from one of these answers
 * to another, unless the order that is to end here lacks that other one. */
static void count_going_on(const struct solver *s, const struct step *step, int64_t *reached,
                           int64_t *go_on)
{
    const struct route *own = step->claimed_by ? step->claimed_by->sequence : NULL;
    uint64_t key = step->status->route_key;
    bool is_beside[ROUTE_STEPS_MAX] = {0};

    for (size_t i = 0; own && i < own->step_count; i++)
        is_beside[i] = come_in_any_sequence(s, key, own->steps[i].key);
    ARRAY_EACH (sample, &s->samples->all) {
        const struct route *r = (*sample)->sequence;
        int at = place_in(*sample, key);
        bool goes_on = false;

        if (at < 0)
            continue;
        for (size_t i = (size_t)at + 1; i < r->step_count; i++) {
            int own_at = own ? place_in(step->claimed_by, r->steps[i].key) : -1;

            goes_on |= step_at(s, r->steps[i].key) && (own_at < 0 || !is_beside[own_at]);
        }
        *reached += (*sample)->orders;
        *go_on += goes_on ? (*sample)->orders : 0;
    }
}

static bool is_named_as_failure(const struct step *step)
{
    char label[STATUS_SIZE];

    status_label(step->status->name, strlen(step->status->name), label);
    return status_is_failure(label);
}

static void find_early_end(const struct solver *s, struct ending_plan *plan)
{
    ARRAY_EACH (each, &s->steps) {
        const struct step *step = *each;
        const struct route_sample *cause = step->claimed_by;
        int64_t reached = 0;
        int64_t go_on = 0;

        if (step->former != ENDING_OPEN || step->ending == ENDING_OPEN)
            continue;
        if (acts_as_attempt(step) && is_named_as_failure(step))
            continue; /* most customers may well try again */
        count_going_on(s, step, &reached, &go_on);
        if (2 * go_on <= reached)
            continue;
        if (cause && cause->need == SAMPLE_MUST)
            cause = rival_of(s, cause);
        plan->early.step = step->status;
        plan->early.reached = reached;
        plan->early.go_on = go_on;
        plan->early.cause = cause && cause->need == SAMPLE_KEEPS ? cause : NULL;
        return;
    }
}

/* ---- one plan ---- */

static void complete_plan(struct solver *s, struct ending_plan *plan)
{
    /* An order that is wrongly open gets noticed. One that is wrongly finished does not. */
    plan->lost = keep_endings(s, s->samples, true);
    plan->lost += keep_endings(s, s->samples, false);
    solve(s);
    /* The unclaimed steps go first, or one of them would stand in for the last step of a route. */
    while (take_back_needless(s, false) || take_back_needless(s, true))
        ;
    find_early_end(s, plan);
    assume_endings(s);
    plan->effects = statuses_effects(s->statuses);
    ARRAY_EACH (step, &s->steps)
        plan->changes += (*step)->ending != (*step)->former;
}

/* Without `is_complete`, the plan only says whether the named orders can get their endings. */
static struct ending_plan make_plan(struct solver *s, bool is_complete)
{
    struct ending_plan plan = {0};

    s->required.count = 0;
    ARRAY_EACH (sample, &s->samples->all)
        if ((*sample)->need == SAMPLE_MUST)
            *array_add(&s->required) = *sample;
    plan.is_possible = solve(s);
    if (!plan.is_possible) {
        plan.stuck = s->stuck;
        plan.rival = rival_of(s, s->stuck);
    } else if (is_complete) {
        complete_plan(s, &plan);
    }
    return plan;
}

bool ending_plan_is_better(const struct ending_plan *a, const struct ending_plan *b)
{
    if (!a->is_possible || !b->is_possible)
        return a->is_possible;
    return a->lost != b->lost ? a->lost < b->lost : !a->early.step && b->early.step;
}

/* ---- which failures are attempts ---- */

/* True if an order that is not to fail has this step, and also one on a later topic. */
static bool is_overcome(const struct solver *s, const struct step *step)
{
    ARRAY_EACH (sample, &s->samples->all)
        if ((*sample)->wanted != ENDING_FAILED && place_in(*sample, step->status->route_key) >= 0 &&
            (*sample)->story.furthest > step->status->topic->own_rules.rank)
            return true;
    return false;
}

static void find_doubts(const struct solver *s, const struct route_sample *corrected)
{
    const struct route *r = corrected->sequence;
    bool is_last = true;

    for (size_t i = r->step_count; i-- > 0;) {
        struct step *step = step_at(s, r->steps[i].key);

        if (!step || !step->is_free || !step->status->topic)
            continue;
        if (step->was_attempt)
            step->is_in_doubt = true;
        else if (corrected->wanted != ENDING_FAILED)
            step->is_in_doubt |= step->former == ENDING_FAILED;
        else if (is_last || is_named_as_failure(step))
            step->is_in_doubt |= is_overcome(s, step) || is_named_as_failure(step);
        is_last = false;
    }
}

static bool is_preferred(const struct ending_plan *a, const struct ending_plan *b)
{
    if (ending_plan_is_better(a, b))
        return true;
    return !ending_plan_is_better(b, a) && a->changes < b->changes;
}

/* Turns one step the other way, and keeps that if the plan gains by it. A step goes back to what it
 * was unless the plan loses by that. */
static void try_turning(struct solver *s, struct step *step, struct ending_plan *best,
                        bool is_complete)
{
    struct ending_plan other;
    bool is_kept;

    step->is_attempt = !step->is_attempt;
    other = make_plan(s, is_complete);
    is_kept = step->is_attempt == step->was_attempt ? !is_preferred(best, &other)
                                                    : is_preferred(&other, best);
    free(is_kept ? best->effects : other.effects);
    if (is_kept)
        *best = other;
    else
        step->is_attempt = !step->is_attempt;
}

/* Several steps may help only together, so the first round begins with all of them turned. */
static struct ending_plan find_best_plan(struct solver *s, bool is_complete)
{
    struct ending_plan best;

    ARRAY_EACH (step, &s->steps)
        (*step)->is_attempt = (*step)->is_in_doubt != (*step)->was_attempt;
    best = make_plan(s, is_complete);
    for (int round = 0; round < 2; round++)
        ARRAY_EACH (step, &s->steps)
            if ((*step)->is_in_doubt)
                try_turning(s, *step, &best, is_complete);
    return best;
}

static struct ending_plan search(const struct route_samples *samples, struct statuses *statuses,
                                 bool is_complete)
{
    struct solver s = {.samples = samples, .statuses = statuses};
    struct ending_plan plan;

    ARRAY_EACH (sample, &samples->all)
        add_steps(&s, *sample);
    ARRAY_EACH (sample, &samples->all)
        if ((*sample)->need == SAMPLE_MUST && (*sample)->wanted != (*sample)->sequence->ending)
            find_doubts(&s, *sample);
    plan = find_best_plan(&s, is_complete);
    statuses_judge(statuses);
    story_release(&s.trial);
    hash_table_release(&s.by_key);
    free(s.steps.items);
    free(s.required.items);
    return plan;
}

struct ending_plan ending_search(const struct route_samples *samples, struct statuses *statuses)
{
    return search(samples, statuses, true);
}

bool ending_search_is_possible(const struct route_samples *samples, struct statuses *statuses)
{
    return search(samples, statuses, false).is_possible;
}
