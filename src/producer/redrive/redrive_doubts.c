/* Applies the answers of --ask to the plan, and counts the doubts about what remains. The answers
 * come before --max, so that what is held back does not use it up. */

#include "producer/redrive/redrive_internal.h"

#include "order/status/status_words.h"

void redrive_doubts_object(struct redrive_entry *entry, enum objection objection)
{
    for (struct redrive_entry *each = entry->record->entries; each; each = each->same_record) {
        if (!objection || each->refusal.objection)
            continue;
        each->refusal.objection = objection;
        each->fate = REDRIVE_HELD_BACK;
        each->state = ENTRY_DOUBTED;
    }
}

/* The plan keeps each of these texts once. */
static bool are_twins(const struct redrive_entry *a, const struct redrive_entry *b)
{
    return a->own_topic == b->own_topic && a->refusal.part == b->refusal.part &&
           (a->refusal.status == b->refusal.status ||
            status_is_same(a->refusal.status, b->refusal.status));
}

static bool share_a_reader(const struct redrive_entry *a, const struct redrive_entry *b)
{
    return a->own_topic == b->own_topic ||
           (a->refusal.service && a->refusal.service == b->refusal.service);
}

/* The newest record takes the place of its twins, so these hold up no later event. It cannot do so
 * for a twin that lies before the beginning of a step which is sent earlier:
 *
 *     created, paid, created          the service would get paid first
 *     created, paid, paid, created    likewise
 *     created, paid, created, paid    the two newest are in the right sequence
 *
 * Call it in the sequence of the plan, so that only the steps that are sent earlier are marked. */
static void supersede_older(struct redrive_entry *newest)
{
    struct redrive_entry *oldest = newest;

    for (struct redrive_entry *entry = newest->after; entry; entry = entry->after) {
        bool is_twin = are_twins(entry, newest);

        if (share_a_reader(entry, newest) &&
            (!entry->refusal.twins || (entry->begins_step && !is_twin)))
            break;
        if (is_twin && entry->refusal.objection == OBJECTION_NOT_NEWEST) {
            entry->is_superseded = true;
            oldest = entry;
        }
    }
    oldest->begins_step = true;
}

static void hold_later_events(struct redrive_plan *plan)
{
    ARRAY_EACH (each, plan) {
        struct redrive_entry *entry = *each;
        const struct redrive_entry *before = entry->after;

        if (!before || !before->refusal.objection || before->is_superseded)
            continue;
        entry->is_superseded = false;
        redrive_doubts_object(entry, OBJECTION_EARLIER_EVENT);
    }
}

void redrive_doubts_apply(struct redrive *r)
{
    const struct consent *consent = r->policy.consent;

    if (!consent)
        return;
    ARRAY_EACH (entry, &r->plan)
        redrive_doubts_object(*entry, consent_objection(consent, &r->facts, &(*entry)->refusal));
    ARRAY_EACH (entry, &r->plan) {
        const struct refusal *refusal = &(*entry)->refusal;

        if (consent->answers[DOUBT_TWIN] == ANSWER_NEWEST && refusal->twins && !refusal->objection)
            supersede_older(*entry);
    }
    hold_later_events(&r->plan);
}

void redrive_doubts_count(struct redrive *r)
{
    for (size_t i = 0; i < r->end; i++) {
        struct redrive_entry *entry = r->plan.items[i];

        if (entry->state == ENTRY_WAITS) {
            doubts_add(&r->doubts, &r->facts, &entry->refusal);
        } else if (entry->is_superseded) {
            entry->state = ENTRY_SETTLED;
            r->superseded++;
        } else if (entry->state == ENTRY_DOUBTED) {
            redrive_leave_out(r, entry, REDRIVE_HELD_BACK);
        }
    }
}
