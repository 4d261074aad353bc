/* The plan of --from-journal: the open refusals whose dead letters are gone.
 *
 * The first offset of a dead letter topic does not tell which these are, because the topic may be
 * compacted or recreated. So the topics are read: `sought` has the refusals by the places of their
 * dead letters, and `found_letters` gets those places and the places of the records.
 *
 * Kafka has no progress for such refusals. Only the file of actions keeps the next run from sending
 * them again. */

#include "redrive/redrive_internal.h"

#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"
#include "record/dead_letter.h"

static void add_to(struct hash_table *places, const char *place)
{
    if (place)
        hash_table_get(places, place, strlen(place), 1);
}

/* ---- which dead letters exist? ---- */

static bool has_source(const struct redrive *r, const char *topic)
{
    ARRAY_EACH (s, &r->sources) {
        if (strcmp((*s)->policy.dlq_topic, topic) == 0)
            return true;
    }
    return false;
}

void redrive_copies_begin(struct redrive *r)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    char place[DISMISSAL_PLACE_SIZE];

    journal->list_open(journal->self, &r->refusals);
    ARRAY_EACH (row, &r->refusals.rows) {
        const struct refusal *refusal = row->refusal;

        if (!record_place_text(place, refusal->dead_letter))
            continue;
        *(const struct refusal **)hash_table_get(&r->sought, place, strlen(place),
                                                 sizeof(struct refusal *)) = refusal;
        if (!has_source(r, refusal->dead_letter.topic) &&
            refusal_is_selected(refusal, &r->policy.selection))
            redrive_add_source(r, refusal->dead_letter.topic, NULL, NULL);
    }
}

int64_t redrive_copies_start(const struct redrive *r, const char *topic,
                             const struct dead_letter_partition *d)
{
    int64_t start = d->high;

    ARRAY_EACH (row, &r->refusals.rows) {
        struct record_place at = row->refusal->dead_letter;

        if (at.topic && at.partition == d->partition && at.offset >= d->low &&
            strcmp(at.topic, topic) == 0)
            start = MIN(start, at.offset);
    }
    return start;
}

void redrive_copies_take_letter(struct redrive *r, const char *topic, const struct message *m)
{
    char place[DISMISSAL_PLACE_SIZE];
    const struct refusal *const *sought;

    dismissal_place(place, topic, m->partition, m->offset);
    sought = hash_table_find(&r->sought, place, strlen(place));
    if (!sought || m->timestamp_ms > (*sought)->refused_ms + REDRIVE_SKEW_MS)
        return;
    /* A share group leaves out key and value. */
    if (dead_letter_is_partial(m->headers, m->header_count) || (!m->value && !m->key))
        return;
    add_to(&r->found_letters, place);
    add_to(&r->found_letters, (*sought)->origin);
}

/* The dead letter of another service counts, too: it has the headers that the journal lacks. In a
 * recreated topic, the dead letter of a newer refusal may have the same place. */
static bool has_letter(const struct redrive *r, const struct refusal *refusal)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *place =
        refusal->origin ? refusal->origin : record_place_text(text, refusal->dead_letter);

    return place && hash_table_find(&r->found_letters, place, strlen(place));
}

/* ---- the plan ---- */

/* Makes the letter's record of what the journal has. */
static int restore(struct redrive *r, const struct refusal *refusal, struct redrive_letter *letter,
                   struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    const struct order_format format = redrive_format_of(&r->policy.letter, refusal->topic);
    struct journal_copy copy;

    if (!refusal->topic)
        return err_set(e, ERR_RUNTIME, "the journal does not say from which topic it is");
    copy = journal->read_copy(journal->self, refusal, &r->arena);
    return journal_copy_restore(&copy, &format, &r->arena, &letter->original, e);
}

static void take_refusal(struct redrive *r, const struct refusal *listed)
{
    const struct redrive_letter_policy *policy = &r->policy.letter;
    uint64_t identity = listed->origin ? stable_hash(0, listed->origin, strlen(listed->origin)) : 0;
    char place[DISMISSAL_PLACE_SIZE];
    struct redrive_letter letter = {.traits = {.place = refusal_position(listed, place),
                                               .original_place = listed->origin,
                                               .group = listed->service,
                                               .timestamp_ms = listed->refused_ms,
                                               .dismissals = policy->journal.dismissals},
                                    .service = listed->service,
                                    .topic = listed->topic,
                                    .partition = (int32_t)listed->record.partition,
                                    .may_lack_headers = true};
    struct refusal refusal = *listed;
    struct redrive_entry *entry;
    enum redrive_fate fate;
    struct err why = {0};

    arena_reset(&r->arena);
    if (restore(r, listed, &letter, &why) < 0)
        letter.fate = REDRIVE_NO_VALUE;
    letter.history = policy->journal.find(policy->journal.self, &letter.traits, listed->refused_ms);
    letter.traits.journal_ms = letter.history.read_ms;
    redrive_letter_compare(policy, &r->arena, &letter);
    refusal.topic = policy->to ? policy->to : listed->topic;
    refusal.likeness = letter.likeness;
    fate = redrive_check(&r->policy, &letter, listed->id, false).fate;
    if (fate != REDRIVE_RESENT && has_letter(r, listed)) {
        r->with_letter++;
    } else if (fate != REDRIVE_SEND) {
        redrive_count(r, r->copies, &refusal, identity, fate, *why.text ? why.text : NULL);
    } else {
        entry =
            redrive_plan_add(&r->plan, r->copies, &letter, &refusal, &letter.original, identity);
        entry->why_not = *why.text ? redrive_plan_keep(&r->plan, why.text) : NULL;
        entry->refused_ms = listed->first_ms;
    }
}

static int oldest_first(const void *left, const void *right)
{
    const struct refusal *a = ((const struct list_row *)left)->refusal;
    const struct refusal *b = ((const struct list_row *)right)->refusal;

    return a->first_ms != b->first_ms ? COMPARE(a->first_ms, b->first_ms)
                                      : strverscmp(a->place, b->place);
}

int redrive_copies_plan(struct redrive *r, struct err *e)
{
    char place[DISMISSAL_PLACE_SIZE];

    ARRAY_EACH (s, &r->sources) {
        if ((*s)->error.kind != ERR_NONE && (*s)->access != LETTERS_MISSING) {
            *e = (*s)->error;
            return err_wrap(e, "nothing was sent, because %s may still have dead letters",
                            (*s)->policy.dlq_topic);
        }
    }
    redrive_add_source(r, NULL, NULL, NULL);
    r->copies = r->sources.items[r->sources.count - 1];
    array_sort(&r->refusals.rows, oldest_first);
    ARRAY_EACH (row, &r->refusals.rows) {
        const struct selectable listed = refusal_selectable(row->refusal, place);

        if (!selection_has(&r->policy.selection, &listed))
            continue;
        redrive_outlook_meet(&r->outlook, &r->policy.selection, &listed, row->refusal->line);
        take_refusal(r, row->refusal);
    }
    return 0;
}
