#include "story/likeness.h"

#include "story/copy_match.h"
#include "story/story_steps.h"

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

/* A dead letter that names no place may be about any earlier record of its topic. If it has the
 * status of some of them, it is about one of these. Otherwise a much later record with that status
 * counts, too, since a clock may be far behind. */
static struct suspects find_suspects(const struct story *s, size_t at)
{
    const struct fact *letter = s->facts.items[at];
    bool goes_by_status = fact_is_same_status(letter, letter->original);
    struct suspects all = {0};

    add_suspect(&all, letter, letter->original);
    if (letter->names_original)
        return all;
    STORY_EACH_IN_REACH (i, s, at) {
        const struct fact *record = s->facts.items[i];
        bool is_in_time = record->record_ms <= letter->record_ms + FACT_SKEW_MS;
        bool has_status = fact_is_same_status(letter, record);

        if (record->kind != FACT_RECORD || record->log->topic != letter->source ||
            fact_is_of_other_buyer(record, letter->key, letter->customer))
            continue;
        if (goes_by_status ? is_in_time && has_status : is_in_time || has_status)
            add_suspect(&all, letter, record);
    }
    return all;
}

struct likeness likeness_judge(const struct story *s, size_t letter)
{
    const struct fact *copy = s->facts.items[letter];
    struct suspects suspects;
    bool has_other_format, has_other_status, may_be_of_unread;

    if (!copy->original)
        return (struct likeness){.letter = LETTER_UNCOMPARED};
    if (copy->value == copy->original->value)
        return (struct likeness){.letter = LETTER_EXACT};
    suspects = find_suspects(s, letter);
    has_other_format = fact_is(copy, FACT_IS_UNREAD) && !copy->part && !suspects.is_any_unread;
    has_other_status = fact_has_own_status(copy) && !suspects.may_have_status;
    /* Any status but that of a notice may be that of a record which the trace has not read yet. */
    may_be_of_unread =
        has_other_status && !copy->names_original && !copy_status_is_notice(copy->status->name);
    return (struct likeness){.letter = has_other_format || has_other_status ? LETTER_NO_RECORD
                                                                            : LETTER_DIFFERS,
                             .is_original_unsure = suspects.differ || may_be_of_unread};
}
