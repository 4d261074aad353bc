/* A correction takes four steps:
 *
 *   1. The ending of each named order is wanted for its whole row. The other rows keep theirs,
 *      except that those which end by the same step may have to change with it.
 *   2. ending_search.c finds the steps that must be final, and the failures that are only attempts.
 *      If the result is flawed, it tries again with the topics that set no status.
 *   3. ending_lists.c turns the result into settings.
 *   4. The named rows are decided once more, by these settings alone.
 *
 * The result keeps these rules. In the first five examples, each step has a topic of its own.
 *
 *   - A route ends at its last step, unless that would give another row a wrong ending. Then the
 *     step before is tried. "paid > shipped > notified" is to be done, and "declined > notified"
 *     has failed. So shipped goes under `done`. That needs --force, as most orders go on from it.
 *   - A failure becomes a failed attempt if the named order has gone on after it, and others have
 *     not. "declined > shipped" is to be open, and "declined" alone has failed. So declined moves
 *     to `failed_attempts`.
 *   - If the last steps come in any sequence, one of them becomes final. Three services answer
 *     invoiced, booked and licensed side by side, and licensed goes under `done`.
 *   - The other rows keep their endings if that is possible. If not, keeping a row open comes
 *     first, because a wrongly finished order is never overdue. "reserved > released" is to be
 *     open, and "sold out > released" has failed through released. That row stays failed, now
 *     through sold out, which needs --force.
 *   - Rows with the same last step change together if one of them has to. "paid > shipped" is to be
 *     done. "wrapped > paid > shipped" and a free order with only "shipped" become done, too.
 *   - An order that lacks its first steps ends like the orders that have them. If the journal
 *     begins after created, "shipped" ends as "created > paid > shipped" does.
 *   - When a wrong ending is taken back, the rows that went on from that step lose it, too. If paid
 *     is under `failed` by mistake, "paid > shipped" opens with it.
 *   - An order stays open while one of its parts is behind, and gets a row of its own.
 *   - A topic in brackets sets the status again if nothing else tells two endings apart, as with
 *     "created > [booked]" and "created > [full]".
 *   - If a known word must no longer be final, as for a payment that is "completed", its topic gets
 *     a `final` with the other known words. */

#include "history/endings/correction.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/shell_word.h"
#include "history/endings/ending_search.h"
#include "order/status/route_report.h"
#include "order/status/status_words.h"

#define STATUSES_MAX 1000 /* each trial looks at all of them */

/* ---- what is wanted ---- */

static bool is_named(const struct route_sample *sample)
{
    return sample->orders == 0;
}

/* Two named orders of one row may have different endings, if their sequences differ. Then each
 * speaks only for its own sequence. */
static void follow_named(struct route_sample *sample, const struct route_samples *samples)
{
    ARRAY_EACH (each, &samples->all) {
        const struct route_sample *named = *each;

        if (!is_named(named) || named->sequence->row != sample->sequence->row)
            continue;
        if (named->key == sample->key || sample->need == SAMPLE_KEEPS) {
            sample->need = SAMPLE_MUST;
            sample->wanted = named->wanted;
        } else if (sample->wanted != named->wanted) {
            sample->need = SAMPLE_FOLLOWS;
        }
        if (named->key == sample->key)
            return;
    }
}

/* By how many the orders that begin with this step outnumber those that reach it later. */
static int64_t *lead_of(struct hash_table *leads, const struct route_step *step)
{
    return hash_table_get(leads, &step->key, sizeof(step->key), sizeof(int64_t));
}

/* The journal begins in the middle of the oldest orders. "paid > shipped" is then no route of its
 * own, and must not keep "created > paid > shipped" from ending at its last step. */
static bool lacks_beginning(const struct route *r, struct hash_table *leads)
{
    for (size_t i = 0; i < r->step_count; i++)
        if (*lead_of(leads, &r->steps[i]) > 0)
            return false;
    return true;
}

/* An order whose second parcel is on its way has the same steps as one that has arrived. */
static bool has_straggler(const struct story *s)
{
    ARRAY_EACH (part, &s->parts)
        if (story_route_straggler(s, part->latest))
            return true;
    return false;
}

static void set_needs(struct route_samples *samples)
{
    struct hash_table leads = {0};

    ARRAY_EACH (row, &samples->table.rows)
        for (size_t i = 0; i < (*row)->step_count; i++)
            *lead_of(&leads, &(*row)->steps[i]) += i == 0 ? (*row)->orders : -(*row)->orders;
    ARRAY_EACH (each, &samples->all) {
        struct route_sample *sample = *each;

        if (is_named(sample))
            continue;
        follow_named(sample, samples);
        if (sample->need == SAMPLE_MUST && has_straggler(&sample->story))
            sample->need = SAMPLE_FOLLOWS;
        if (sample->need == SAMPLE_KEEPS && lacks_beginning(sample->sequence, &leads))
            sample->need = SAMPLE_FOLLOWS;
    }
    hash_table_release(&leads);
}

/* ---- topics that set no status ---- */

static bool is_silent(const struct topic *topic)
{
    return topic->own_rules.sets_no_status;
}

static bool is_in_table(const struct route_table *table, const struct topic *topic)
{
    ARRAY_EACH (row, &table->rows)
        for (const struct route_step *s = (*row)->steps; s < (*row)->steps + (*row)->step_count;
             s++)
            if (s->topic && strcmp(s->topic, topic->facts.name) == 0)
                return true;
    return false;
}

/* Searches as if the topics with a voice, by their numbers, would set the status. */
static struct ending_plan search_with(const struct route_samples *samples, struct catalog *catalog,
                                      const bool *has_voice)
{
    struct ending_lists lists = {.catalog = catalog};
    struct ending_plan plan;

    ARRAY_EACH (topic, &catalog->topics.all)
        if (has_voice[(*topic)->number])
            ending_lists_give_voice(&lists, *topic);
    plan = ending_search(samples, &catalog->statuses);
    ending_lists_withdraw(&lists);
    ending_lists_release(&lists);
    return plan;
}

/* Gives all silent topics a voice, and then takes it from each one that is not needed. A topic that
 * the table does not show is tried only if nothing else helps. */
static void try_voices(struct correction *c, const struct route_samples *samples,
                       struct ending_plan *plan)
{
    struct catalog *catalog = c->lists.catalog;
    bool *has_voice = mem_alloc_array(catalog->topics.all.count + 1, sizeof(*has_voice));
    struct ending_plan best;

    ARRAY_EACH (topic, &catalog->topics.all)
        has_voice[(*topic)->number] =
            is_silent(*topic) && (!plan->is_possible || is_in_table(&samples->table, *topic));
    best = search_with(samples, catalog, has_voice);
    for (size_t i = 0; i < catalog->topics.all.count; i++) {
        struct ending_plan without;

        if (!has_voice[i])
            continue;
        has_voice[i] = false;
        without = search_with(samples, catalog, has_voice);
        has_voice[i] = ending_plan_is_better(&best, &without);
        free(has_voice[i] ? without.effects : best.effects);
        if (!has_voice[i])
            best = without;
    }
    if (ending_plan_is_better(&best, plan)) {
        free(plan->effects);
        *plan = best;
        ARRAY_EACH (topic, &catalog->topics.all)
            if (has_voice[(*topic)->number])
                ending_lists_give_voice(&c->lists, *topic);
    } else {
        free(best.effects);
    }
    free(has_voice);
}

/* ---- rows with the same last step ---- */

static uint64_t last_step_of(const struct route *r)
{
    for (size_t i = r->step_count; i-- > 0;)
        if (!r->steps[i].is_silent)
            return r->steps[i].key;
    return 0;
}

static bool end_alike(const struct route_sample *a, const struct route_sample *b)
{
    return a->sequence->ending == b->sequence->ending &&
           last_step_of(a->sequence) == last_step_of(b->sequence);
}

static bool is_possible_with_voices(const struct route_samples *samples, struct catalog *catalog)
{
    struct ending_lists lists = {.catalog = catalog};
    bool is_possible;

    ARRAY_EACH (topic, &catalog->topics.all)
        if (is_silent(*topic) && is_in_table(&samples->table, *topic))
            ending_lists_give_voice(&lists, *topic);
    is_possible = ending_search_is_possible(samples, &catalog->statuses);
    ending_lists_withdraw(&lists);
    ending_lists_release(&lists);
    return is_possible;
}

/* With optional steps, hundreds of rows end in "shipped". If one of them is done and the others
 * cannot all stay open, then "shipped" is meant, and not some earlier step that would leave a few
 * of them open. Returns true if they are to follow the named order. */
static bool take_peers_along(const struct route_sample *named, struct route_samples *samples,
                             struct catalog *catalog)
{
    ARRAY(struct route_sample *) peers = {0};
    bool follow;

    ARRAY_EACH (other, &samples->all)
        if (is_named(*other) && end_alike(*other, named) && (*other)->wanted != named->wanted)
            return false;
    ARRAY_EACH (other, &samples->all) {
        if ((*other)->need != SAMPLE_KEEPS || !end_alike(*other, named))
            continue;
        (*other)->need = SAMPLE_MUST;
        *array_add(&peers) = *other;
    }
    follow = peers.count > 0 && !is_possible_with_voices(samples, catalog);
    ARRAY_EACH (peer, &peers)
        (*peer)->need = follow ? SAMPLE_FOLLOWS : SAMPLE_KEEPS;
    free(peers.items);
    return follow;
}

/* ---- rows that have gone on from a final step ---- */

/* Returns the status that has finished the order if no other step came after it, or else NULL. */
static const struct status *final_last_step(const struct story *s)
{
    const struct status *steps[ROUTE_STEPS_MAX];

    for (size_t i = story_route_steps(s, steps); i-- > 0;)
        if (steps[i]->step)
            return steps[i]->is_final && steps[i]->step == s->now.step ? steps[i] : NULL;
    return NULL;
}

/* The order has got further than this failure, so the failure may stay one for other orders. */
static bool may_be_attempt(const struct status *failure, const struct story *s)
{
    const struct status_change *before =
        s->changes.count > 1 ? &s->changes.items[s->changes.count - 2] : NULL;

    if (failure->ending != ENDING_FAILED)
        return false;
    return s->furthest > topic_rules_of(failure->topic)->rank ||
           (before && status_ending(before->step) == ENDING_DONE);
}

/* A wrong `failed: [paid]` also fails "paid > shipped". When the owner takes it back, keeping that
 * ending would turn the mistake into `failed: [shipped]`. Returns true if there are such rows. */
static bool take_heirs_along(const struct route_sample *named, struct route_samples *samples)
{
    const struct status *wrong = final_last_step(&named->story);
    bool has_any = false;

    if (!wrong || !status_is_listed_on_topic(wrong) || may_be_attempt(wrong, &named->story))
        return false;
    ARRAY_EACH (each, &samples->all) {
        const struct story *s = &(*each)->story;

        if ((*each)->need == SAMPLE_KEEPS && s->now.step == wrong->step && !final_last_step(s)) {
            (*each)->need = SAMPLE_FOLLOWS;
            has_any = true;
        }
    }
    return has_any;
}

/* ---- refusals ---- */

/* Shows the route with the order that the user has named for it, if there is one. */
static void add_route(const struct route_sample *sample, const struct route_samples *samples,
                      struct strbuf *out)
{
    ARRAY_EACH (other, &samples->all)
        if (!is_named(sample) && is_named(*other) && (*other)->key == sample->key &&
            (*other)->wanted == sample->wanted)
            sample = *other;
    strbuf_addf(out, "  %-6s  ", ending_name(sample->wanted));
    shell_word_add(out, sample->story.id);
    strbuf_adds(out, "  ");
    route_report_steps(sample->sequence, out);
    strbuf_addc(out, '\n');
}

static void refuse_impossible(struct correction *c, const struct route_samples *samples,
                              const struct route_sample *stuck, const struct route_sample *rival)
{
    strbuf_adds(&c->refusal,
                rival
                    ? "No list of statuses can tell these two routes apart:\n"
                    : "No status on the traced topics can give this route the requested ending:\n");
    add_route(stuck, samples, &c->refusal);
    if (rival)
        add_route(rival, samples, &c->refusal);
    c->lacks_step = true;
}

/* The sequence that has given a row its steps stands for the row. */
static void add_peers(const struct route_sample *first, const struct route_samples *samples,
                      struct strbuf *out)
{
    int shown = 1;

    add_route(first, samples, out);
    ARRAY_EACH (each, &samples->all) {
        const struct route *r = (*each)->sequence;

        if ((*each)->need == SAMPLE_KEEPS && end_alike(*each, first) && r->steps == r->row->steps &&
            r->row != first->sequence->row && shown++ < ROUTE_ROWS_SHOWN)
            add_route(*each, samples, out);
    }
}

static void refuse_early(struct correction *c, const struct route_samples *samples,
                         const struct ending_plan *plan)
{
    const struct status *status = plan->early.step;
    char label[STATUS_SIZE];

    status_label(status->name, strlen(status->name), label);
    strbuf_adds(&c->refusal, "The step \"");
    route_report_step(
        &(struct route_step){.topic = status->topic ? status->topic->facts.name : NULL,
                             .label = label,
                             .has_namesake = status->topic != NULL},
        &c->refusal);
    strbuf_addf(&c->refusal,
                "\" would become final, but %" PRId64 " of its %" PRId64
                " orders go on from there.\n"
                "Every order that gets stuck at this step would then count as finished.\n",
                plan->early.go_on, plan->early.reached);
    if (plan->early.cause) {
        strbuf_adds(&c->refusal,
                    "The status would have to be final for these routes to keep their endings:\n");
        add_peers(plan->early.cause, samples, &c->refusal);
        strbuf_adds(&c->refusal,
                    "For each one that is wrong, too, add an --ending to the same command.\n");
    } else {
        strbuf_adds(
            &c->refusal,
            "Somebody may have finished your example order by hand, so check another order.\n");
    }
    c->needs_force = true;
}

/* ---- the whole ---- */

static void check_named(struct correction *c, const struct route_samples *samples)
{
    struct story trial = {0};

    ARRAY_EACH (sample, &samples->all)
        if (c->refusal.len == 0 && (*sample)->need == SAMPLE_MUST &&
            !route_sample_try(*sample, &trial))
            refuse_impossible(c, samples, *sample, NULL);
    story_release(&trial);
}

static bool is_all_as_wanted(const struct route_samples *samples)
{
    ARRAY_EACH (sample, &samples->all)
        if ((*sample)->wanted != (*sample)->sequence->ending)
            return false;
    return true;
}

bool correction_find(struct correction *c, struct route_samples *samples, struct catalog *catalog)
{
    struct ending_plan plan;

    c->lists.catalog = catalog;
    if (is_all_as_wanted(samples))
        return true;
    if (catalog->statuses.all.count > STATUSES_MAX) {
        strbuf_addf(&c->refusal,
                    "The orders have more than %d statuses, so a status_path is probably wrong.\n",
                    STATUSES_MAX);
        return false;
    }
    set_needs(samples);
    ARRAY_EACH (sample, &samples->all) {
        if (!is_named(*sample) || (*sample)->wanted == (*sample)->sequence->ending)
            continue;
        c->moves_others |= take_heirs_along(*sample, samples);
        c->moves_others |= take_peers_along(*sample, samples, catalog);
    }
    plan = ending_search(samples, &catalog->statuses);
    if (!plan.is_possible || plan.lost > 0 || plan.early.step)
        try_voices(c, samples, &plan);
    if (!plan.is_possible) {
        refuse_impossible(c, samples, plan.stuck, plan.rival);
    } else {
        ending_lists_derive(&c->lists, plan.effects);
        check_named(c, samples);
        if (c->refusal.len == 0 && plan.early.step && !c->is_forced)
            refuse_early(c, samples, &plan);
    }
    c->moves_others |= plan.lost > 0;
    free(plan.effects);
    return c->refusal.len == 0 || c->needs_force;
}

void correction_release(struct correction *c)
{
    strbuf_release(&c->refusal);
    ending_lists_release(&c->lists);
    route_table_release(&c->moved);
    confirmation_release(&c->confirmation);
    c->lacks_step = c->needs_force = c->moves_others = false;
}
