/* The plan of --from-journal: the open refusals whose dead letters are gone.
 *
 * The first offset of a dead letter topic does not tell which these are, because the topic may be
 * compacted or recreated. So the topics are read, and the journal says whose dead letter each one
 * is. `sought` has the places to look at, and `found_letters` gets the identity_of each refusal
 * that still has its dead letter.
 *
 * Kafka has no progress for such refusals. Only the file of actions keeps the next run from sending
 * them again. */

#include "producer/redrive/redrive_internal.h"

#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"
#include "record/letters/dead_letter.h"

/* Equal for the refusals of one record by several services. A recreated topic has each place again,
 * so the order and the status count, too. 0 if the record is not known. */
static uint64_t record_identity(const struct refusal *r)
{
    uint64_t hash = stable_hash(0, r->status, strlen(r->status));

    if (!r->origin)
        return 0;
    if (r->id)
        hash = stable_hash(hash, r->id, strlen(r->id));
    return stable_hash(hash, r->origin, strlen(r->origin));
}

static uint64_t identity_of(const struct refusal *r)
{
    return r->origin ? record_identity(r) : (uint64_t)r->line;
}

static bool is_selected(const struct redrive *r, const struct refusal *refusal)
{
    return refusal_is_selected(refusal, &r->policy.selection) || redrive_earlier_adds(r, refusal);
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
        hash_table_get(&r->sought, place, strlen(place), 1);
        if (!has_source(r, refusal->dead_letter.topic) && is_selected(r, refusal))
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

void redrive_copies_take_letter(struct redrive *r, const struct redrive_source *s,
                                const struct message *m)
{
    char place[DISMISSAL_PLACE_SIZE];
    struct redrive_letter letter;
    uint64_t identity;

    dismissal_place(place, s->policy.dlq_topic, m->partition, m->offset);
    if (!hash_table_find(&r->sought, place, strlen(place)))
        return;
    /* A share group leaves out key and value. */
    if (dead_letter_is_partial(m->headers, m->header_count) || (!m->value && !m->key))
        return;
    redrive_letter_judge(&s->policy, m, &r->arena, &letter);
    if (!letter.history.refusal)
        return;
    identity = identity_of(letter.history.refusal);
    hash_table_get(&r->found_letters, &identity, sizeof(identity), 1);
}

/* The dead letter of another service counts, too: it has the headers that the journal lacks. */
static bool has_letter(const struct redrive *r, const struct refusal *refusal)
{
    uint64_t identity = identity_of(refusal);

    return hash_table_find(&r->found_letters, &identity, sizeof(identity)) != NULL;
}

/* ---- the plan ---- */

/* Makes the letter's record of what the journal has. */
static int restore(struct redrive *r, const struct refusal *refusal, struct redrive_letter *letter,
                   struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    const struct order_format format = redrive_format_of(&r->policy.letter, refusal->topic);
    struct journal_copy copy;

    if (!refusal->topic && !r->policy.letter.to)
        return err_set(e, ERR_RUNTIME, "the journal does not say from which topic it is");
    copy = journal->read_copy(journal->self, refusal, &r->arena);
    return journal_copy_restore(&copy, &format, &r->arena, &letter->original, e);
}

static void take_refusal(struct redrive *r, const struct refusal *listed)
{
    const struct redrive_letter_policy *policy = &r->policy.letter;
    uint64_t identity = record_identity(listed);
    char place[DISMISSAL_PLACE_SIZE];
    struct redrive_letter letter = {
        .traits = {.place = refusal_position(listed, place),
                   .original_place = listed->origin,
                   .group = listed->service,
                   .timestamp_ms = listed->refused_ms,
                   .dismissals = policy->journal.dismissals},
        .marks = {.written_ms = listed->refused_ms, .original_place = listed->origin},
        .service = listed->service,
        .topic = listed->topic,
        .topic_evidence = listed->topic_evidence,
        .partition = (int32_t)listed->record.partition,
        .may_lack_headers = true};
    struct refusal refusal = *listed;
    struct redrive_entry *entry;
    struct redrive_verdict verdict;
    struct err why = {0};

    arena_reset(&r->arena);
    if (restore(r, listed, &letter, &why) < 0)
        letter.fate = REDRIVE_NO_VALUE;
    letter.history = policy->journal.find_refusal(policy->journal.self, listed);
    letter.traits.journal_ms = letter.history.read_ms;
    redrive_letter_compare(policy, &r->arena, &letter);
    refusal.topic = policy->to ? policy->to : listed->topic;
    refusal.likeness = letter.likeness;
    if (policy->to)
        refusal.topic_evidence = TOPIC_IS_PROVED;
    verdict = redrive_check(r, &letter, listed->id, false);
    refusal.objection = verdict.objection;
    refusal.outdated_ms = redrive_earlier_outdated_ms(r, &letter.history);
    if (verdict.fate != REDRIVE_RESENT && has_letter(r, listed)) {
        r->with_letter++;
    } else if (verdict.fate != REDRIVE_SEND) {
        redrive_count(r, r->copies, &refusal, identity, verdict.fate, *why.text ? why.text : NULL);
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
    struct refusal_places places;

    ARRAY_EACH (s, &r->sources) {
        if ((*s)->error.kind != ERR_NONE && (*s)->access != LETTERS_MISSING) {
            *e = (*s)->error;
            return err_wrap(
                e, "nothing was sent, because %s cannot be read and may still have dead letters",
                (*s)->policy.dlq_topic);
        }
    }
    if (r->refusals.rows.count > 0 && redrive_prove_cluster(r) < 0) {
        *e = r->other_cluster;
        return -1;
    }
    redrive_add_source(r, NULL, NULL, NULL);
    r->copies = r->sources.items[r->sources.count - 1];
    array_sort(&r->refusals.rows, oldest_first);
    ARRAY_EACH (row, &r->refusals.rows) {
        const struct selectable listed = refusal_selectable(row->refusal, &places);

        if (!is_selected(r, row->refusal))
            continue;
        redrive_outlook_meet(&r->outlook, &r->policy.selection, &listed, row->refusal->line);
        take_refusal(r, row->refusal);
    }
    return 0;
}
