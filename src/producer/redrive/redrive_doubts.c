/* Applies the answers of --ask to the plan, and counts the doubts about what remains. The answers
 * come before --max, so that what is held back does not use it up. */

#include "producer/redrive/redrive_internal.h"

#include "order/status/status_words.h"

static void object(struct redrive_record *record, enum objection objection)
{
    for (struct redrive_entry *entry = record->entries; entry; entry = entry->same_record)
        if (!entry->refusal.objection)
            entry->refusal.objection = objection;
}

/* The plan keeps each of these texts once. */
static bool are_twins(const struct redrive_entry *a, const struct redrive_entry *b)
{
    return a->own_topic == b->own_topic && a->refusal.part == b->refusal.part &&
           (a->refusal.status == b->refusal.status ||
            status_is_same(a->refusal.status, b->refusal.status));
}

/* The newest record takes the place of its twins, so these hold up no later event. It cannot do so
 * across another step: of created, paid, created, the service would get paid first. */
static void supersede_older(const struct redrive_entry *newest)
{
    for (struct redrive_entry *entry = newest->after; entry; entry = entry->after) {
        if (entry->own_topic == newest->own_topic && !entry->refusal.twins)
            return;
        if (entry->refusal.objection == OBJECTION_NOT_NEWEST && are_twins(entry, newest))
            entry->is_superseded = true;
    }
}

static void hold_later_events(struct redrive_plan *plan)
{
    ARRAY_EACH (each, plan) {
        struct redrive_entry *entry = *each;
        const struct redrive_entry *before = entry->after;

        if (!before || !before->refusal.objection || before->is_superseded)
            continue;
        entry->is_superseded = false;
        object(entry->record, OBJECTION_EARLIER_EVENT);
    }
}

void redrive_doubts_apply(struct redrive *r)
{
    const struct consent *consent = r->policy.consent;

    if (!consent)
        return;
    ARRAY_EACH (entry, &r->plan)
        object((*entry)->record, consent_objection(consent, &r->facts, &(*entry)->refusal));
    ARRAY_EACH (entry, &r->plan) {
        const struct refusal *refusal = &(*entry)->refusal;

        if (consent->answers[DOUBT_TWIN] == ANSWER_NEWEST && refusal->twins && !refusal->objection)
            supersede_older(*entry);
    }
    hold_later_events(&r->plan);
    ARRAY_EACH (entry, &r->plan) {
        if (!(*entry)->refusal.objection)
            continue;
        (*entry)->fate = REDRIVE_HELD_BACK;
        (*entry)->state = ENTRY_DOUBTED;
    }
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
