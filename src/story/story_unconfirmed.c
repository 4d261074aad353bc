/* When the tracker only assumes a success, the order may be missing in the user's system. The
 * order is unconfirmed until the handler confirms the success, or a person dismisses the doubt. */

#include <string.h>

#include "story/story_steps.h"

/* An event without a status, or with a general one such as `updated`, is like no other. So a
 * copy with a new record id does not confirm such an event. */
static bool is_same_event(const struct fact *a, const struct fact *b)
{
    if (a->log->topic != b->log->topic || fact_is_of_other_buyer(a, b->key, b->customer))
        return false;
    if (!fact_names_step(a) || !fact_is_same_status(a, b))
        return false;
    return a->part && b->part ? strcmp(a->part, b->part) == 0 : a->part == b->part;
}

bool story_is_only_assumed(const struct story *s, size_t fact)
{
    const struct fact *f = s->facts.items[fact];

    if (!fact_is(f, FACT_IS_ASSUMED))
        return false;
    STORY_EACH_NEAR (i, s, fact) {
        const struct fact *other = s->facts.items[i];

        if (!fact_is(other, FACT_IS_CONFIRMED))
            continue;
        if (other->first == f->first)
            return false;
        if (story_has_later_line(s, i, fact) && is_same_event(other, f))
            return false;
    }
    return true;
}

/* A dismissal is about one line: the record may be read again, or its topic created again. */
static bool is_dismissed(const struct story *s, const struct fact *f)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *place = record_place_text(text, fact_place(f));

    for (const struct action_link *l = actions_at(s->catalog->actions, place); l; l = l->older) {
        const struct action *a = l->action;

        if (a->failed_ms != f->line_ms)
            continue;
        if (a->kind == ACTION_ASSUMED_DISMISSED || a->kind == ACTION_ASSUMED_REOPENED)
            return a->kind == ACTION_ASSUMED_DISMISSED;
    }
    return false;
}

/* The inbox lists one line for each record. Its dismissal covers the record's earlier lines. */
bool story_is_unconfirmed(const struct story *s, size_t fact)
{
    const struct fact *f = s->facts.items[fact];

    if (!story_is_only_assumed(s, fact))
        return false;
    STORY_EACH_NEAR (i, s, fact) {
        const struct fact *other = s->facts.items[i];

        if (i >= fact && other->first == f->first && is_dismissed(s, other))
            return false;
    }
    return true;
}

const struct fact *story_unconfirmed(const struct story *s)
{
    for (size_t i = 0; i < s->facts.count; i++)
        if (story_is_unconfirmed(s, i))
            return s->facts.items[i];
    return NULL;
}
