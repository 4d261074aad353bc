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
 * story_decide judges every trial, so the result also holds for parts, for clocks that disagree,
 * and for orders that open again. */

#include "monitor/orders/ending_search.h"

#include <stdlib.h>

#include "base/mem.h"

struct step {
    const struct status *status; /* one of its spellings */
    bool is_free;                /* a route has it, and the settings can change it */
    enum ending former, ending;
    const struct route_sample *claimed_by, *barred_by;
    const struct route_sample *opponent; /* of `barred_by`, with another ending; may be NULL */
    int64_t reached, go_on;              /* orders */
};

struct solver {
    struct statuses *statuses;
    struct hash_table by_key;
    ARRAY(struct step *) steps;
    ARRAY(const struct route_sample *) required;
    struct story trial;
    const struct route_sample *stuck;
};

static struct step *step_of(const struct solver *s, const struct status *status)
{
    return hash_table_find(&s->by_key, &status->route_key, sizeof(status->route_key));
}

static void add_steps(struct solver *s, const struct route_sample *sample)
{
    const struct status *route[ROUTE_STEPS_MAX];
    size_t count = story_route_steps(&sample->story, route);
    struct step *before = NULL;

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
            *array_add(&s->steps) = step;
        }
        step->reached += sample->orders;
        if (before)
            before->go_on += sample->orders;
        before = step;
    }
}

/* ---- trials ---- */

static void assume_endings(struct solver *s)
{
    ARRAY_EACH (status, &s->statuses->all) {
        const struct step *step = step_of(s, *status);

        if (step && step->is_free)
            (*status)->ending = step->ending;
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
    if (wants_end && story_is_final(&s->trial)) {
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

/* ---- the result ---- */

static void find_early_end(const struct solver *s, struct ending_plan *plan)
{
    ARRAY_EACH (each, &s->steps) {
        const struct step *step = *each;
        const struct route_sample *cause = step->claimed_by;

        if (step->former != ENDING_OPEN || step->ending == ENDING_OPEN ||
            2 * step->go_on <= step->reached)
            continue;
        if (cause && cause->need == SAMPLE_MUST)
            cause = rival_of(s, cause);
        plan->early.step = step->status;
        plan->early.reached = step->reached;
        plan->early.go_on = step->go_on;
        plan->early.cause = cause && cause->need == SAMPLE_KEEPS ? cause : NULL;
        return;
    }
}

static void complete_plan(struct solver *s, const struct route_samples *samples,
                          struct ending_plan *plan)
{
    /* An order that is wrongly open gets noticed. One that is wrongly finished does not. */
    plan->lost = keep_endings(s, samples, true);
    plan->lost += keep_endings(s, samples, false);
    solve(s);
    /* The unclaimed steps go first, or one of them would stand in for the last step of a route. */
    while (take_back_needless(s, false) || take_back_needless(s, true))
        ;
    find_early_end(s, plan);
    assume_endings(s);
    plan->endings = mem_alloc_array(s->statuses->all.count + 1, sizeof(*plan->endings));
    ARRAY_EACH (status, &s->statuses->all)
        plan->endings[(*status)->number] = (*status)->ending;
}

static bool solve_for_named(struct solver *s, const struct route_samples *samples)
{
    ARRAY_EACH (sample, &samples->all) {
        add_steps(s, *sample);
        if ((*sample)->need == SAMPLE_MUST)
            *array_add(&s->required) = *sample;
    }
    return solve(s);
}

static void release_solver(struct solver *s)
{
    statuses_judge(s->statuses);
    story_release(&s->trial);
    hash_table_release(&s->by_key);
    free(s->steps.items);
    free(s->required.items);
}

struct ending_plan ending_search(const struct route_samples *samples, struct statuses *statuses)
{
    struct solver s = {.statuses = statuses};
    struct ending_plan plan = {.is_possible = solve_for_named(&s, samples)};

    if (plan.is_possible) {
        complete_plan(&s, samples, &plan);
    } else {
        plan.stuck = s.stuck;
        plan.rival = rival_of(&s, s.stuck);
    }
    release_solver(&s);
    return plan;
}

bool ending_search_is_possible(const struct route_samples *samples, struct statuses *statuses)
{
    struct solver s = {.statuses = statuses};
    bool is_possible = solve_for_named(&s, samples);

    release_solver(&s);
    return is_possible;
}
