#include "monitor/orders/likeness.h"

#include "monitor/orders/story_steps.h"

/* The records that a changed dead letter may be about. */
struct suspects {
    bool is_any_unread;
    bool may_have_status; /* of the dead letter: one has it, or has none to compare with */
    bool differ;          /* in their values */
};

static void add_suspect(struct suspects *all, const struct fact *letter, const struct fact *record)
{
    all->is_any_unread |= fact_is(record, FACT_IS_UNREAD);
    all->may_have_status |= !fact_has_own_status(record) || fact_is_same_status(letter, record);
    all->differ |= record->value != letter->original->value;
}

/* A dead letter that names no place may be about any earlier record of its order. If it has the
 * status of some of them, it is about one of these. */
static struct suspects find_suspects(const struct story *s, size_t at)
{
    const struct fact *letter = s->facts.items[at];
    bool goes_by_status = fact_is_same_status(letter, letter->original);
    struct suspects all = {0};

    add_suspect(&all, letter, letter->original);
    if (fact_names_place(letter, &s->catalog->topics))
        return all;
    STORY_EACH_IN_REACH (i, s, at) {
        const struct fact *record = s->facts.items[i];

        if (fact_fit(letter, record, true, &s->catalog->topics) > 0 &&
            record->record_ms <= letter->record_ms + FACT_SMALL_SKEW_MS &&
            (!goes_by_status || fact_is_same_status(letter, record)))
            add_suspect(&all, letter, record);
    }
    return all;
}

void likeness_judge(const struct story *s, size_t letter, struct refusal *r)
{
    const struct fact *copy = s->facts.items[letter];
    struct suspects suspects;
    bool has_other_format, has_other_status;

    if (!copy->original || copy->value == copy->original->value) {
        r->likeness = copy->original ? LETTER_EXACT : LETTER_UNCOMPARED;
        return;
    }
    suspects = find_suspects(s, letter);
    has_other_format = fact_is(copy, FACT_IS_UNREAD) && !copy->part && !suspects.is_any_unread;
    has_other_status = fact_has_own_status(copy) && !suspects.may_have_status;
    r->likeness = has_other_format || has_other_status ? LETTER_NO_RECORD : LETTER_DIFFERS;
    r->lacks_original = suspects.differ;
}
