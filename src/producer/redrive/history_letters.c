/* What the journals know about one dead letter, and about the records around it. */

#include "producer/redrive/history_internal.h"

#include <string.h>
#include <sys/param.h>

#include "base/stable_hash.h"
#include "story/story_retrying.h"
#include "story/story_steps.h"

static struct store_failures *empty_scratch(struct history *h)
{
    store_failures_reset(&h->scratch);
    return &h->scratch;
}

/* ---- a failure that the journal has ---- */

/* The journal has only a hash of a key. Most keys are an id, and that can be checked. */
static const char *key_of(const struct fact *original, const char *id)
{
    const char *const guesses[] = {id, original->part, original->customer};

    for (size_t i = 0; i < sizeof(guesses) / sizeof(*guesses); i++)
        if (guesses[i] && stable_hash(0, guesses[i], strlen(guesses[i])) == original->key)
            return guesses[i];
    return NULL;
}

static struct redrive_original original_of(const struct fact *record)
{
    return (struct redrive_original){
        .place = fact_place(record), .hash = record->value, .key_hash = record->key};
}

static void take_copy(struct history *h, const struct fact *letter, const struct fact *original,
                      struct redrive_history *known)
{
    known->letter_hash = letter->value;
    if (!original)
        return;
    known->original = original_of(original);
    known->is_matched_by_id = letter->is_matched_by_id && !known->is_equal_as_json;
    known->original_place = record_place_text(h->original, known->original.place);
    known->has_other_key = original->key && original->key != letter->key;
    known->key = key_of(original, known->listed.id);
}

static struct redrive_history describe(struct history *h, const struct fact *failure)
{
    const struct refusal *r = failure->refusal;
    const struct fact *equal = store_failures_find_equal(&h->failures, failure);
    const struct fact *original = equal ? equal : failure->original;
    const struct fact *record = original ? original : failure;
    /* Only the latest dead letter of a record counts for its refusal. */
    bool is_replaced = r->line != failure->line && r->dead_letter.topic;
    bool has_come_again = r->resent_ms && !r->is_send_unseen;
    struct redrive_history known = {.read_ms = h->read_ms,
                                    .listed = refusal_selectable(r, &h->places),
                                    .refusal = r,
                                    .journal =
                                        store_journal_of_row(h->failures.store, failure->journal),
                                    .outdated_ms = r->outdated_ms,
                                    .is_closed = refusal_is_processed(r),
                                    .is_refused = r->state == REFUSAL_REFUSED,
                                    .sequence = sequence_of(record->first, r->id),
                                    .is_equal_as_json = equal != NULL,
                                    .topic = r->topic};

    known.is_resent = !known.is_closed && (has_come_again || is_replaced);
    known.evidence.topic = equal ? TOPIC_IS_PROVED : r->topic_evidence;
    if ((size_t)known.journal < h->clusters.count)
        known.evidence.journal_cluster = h->clusters.items[known.journal];
    if (failure->kind == FACT_COPY)
        take_copy(h, failure, original, &known);
    else if (fact_is(failure, FACT_IS_WATCHED))
        known.original =
            (struct redrive_original){fact_place(failure), failure->value, .is_watched = true};
    return known;
}

/* ---- by a dead letter in Kafka ---- */

struct letter_search {
    const struct letter_marks *marks;
    const char *group;
    int64_t other_ms; /* of the newest line about another dead letter at its place; or 0 */
};

static bool accepts_letter(void *ctx, const struct fact *failure)
{
    struct letter_search *search = ctx;

    if (proof_is_same_letter(failure, search->marks))
        return true;
    search->other_ms = MAX(search->other_ms, failure->line_ms);
    return false;
}

/* After a crash, a tracker writes a dead letter again, and its line names only the second one. */
static bool accepts_twin(void *ctx, const struct fact *failure)
{
    const struct letter_search *search = ctx;
    const char *service = failure->refusal->service;

    if (failure->kind != FACT_OUTCOME)
        return false;
    if (search->group && service && strcmp(service, search->group) != 0)
        return false;
    return proof_is_same_letter(failure, search->marks);
}

/* For a dead letter that the journal lacks. One that a trace has yet to read may have any time,
 * since some frameworks give it that of the original. */
static bool is_older(struct history *h, const struct redrive_traits *t)
{
    char topic[DISMISSAL_PLACE_SIZE];
    const struct record_place at = record_place_read(t->place, topic);

    if (!h->begin_ms || t->timestamp_ms > h->begin_ms)
        return false;
    if (!store_answers(h->store)->is_traced || h->journaled.entry_count == 0 || !at.topic)
        return true;
    return at.offset < checkpoint_find(&h->journaled, at.topic, (int32_t)at.partition)->next;
}

static struct redrive_history ask_about_letter(struct history *h, const struct redrive_traits *t,
                                               const struct letter_marks *marks)
{
    struct letter_search search = {.marks = marks, .group = t->group};
    const struct failure_query by_letter = {
        .place = t->place, .accepts = accepts_letter, .ctx = &search};
    const struct failure_query by_record = {.place = t->original_place,
                                            .is_record = true,
                                            .since_ms = t->timestamp_ms - PROOF_SKEW_MS,
                                            .accepts = accepts_twin,
                                            .ctx = &search};
    const struct fact *failure = store_failures_find(&h->failures, &by_letter);
    struct redrive_history known = {0};

    if (!failure && t->original_place)
        failure = store_failures_find(&h->failures, &by_record);
    if (failure) {
        known = describe(h, failure);
        known.evidence.place = store_failures_place_of(&h->failures, known.refusal);
        return known;
    }
    known.is_older = is_older(h, t);
    known.other_letter_ms = search.other_ms;
    known.evidence.place =
        store_failures_look_at(&h->failures, t->original_place, t->timestamp_ms, NULL);
    return known;
}

static struct redrive_history find(void *self, const struct redrive_traits *traits,
                                   const struct letter_marks *marks)
{
    struct history *h = self;
    struct redrive_history known;

    store_failures_reset(&h->failures);
    do
        known = ask_about_letter(h, traits, marks);
    while (history_recovers(h));
    return known;
}

/* ---- by a refusal of a list ---- */

static const struct fact *find_failure_of(struct history *h, struct store_failures *answers,
                                          const struct refusal *r)
{
    char text[DISMISSAL_PLACE_SIZE];
    const char *letter = record_place_text(text, r->dead_letter);
    const struct fact *failure;

    do
        failure = store_failures_find_known(answers, letter ? letter : r->origin, !letter,
                                            r->refused_ms, r->id);
    while (history_recovers(h));
    return failure;
}

static struct redrive_history ask_about_refusal(struct history *h, const struct refusal *r)
{
    const struct fact *failure = find_failure_of(h, &h->failures, r);
    struct redrive_history known = {0};

    if (failure) {
        known = describe(h, failure);
        known.evidence.place = store_failures_place_of(&h->failures, known.refusal);
    }
    return known;
}

static struct redrive_history find_refusal(void *self, const struct refusal *r)
{
    struct history *h = self;
    struct redrive_history known;

    store_failures_reset(&h->failures);
    do
        known = ask_about_refusal(h, r);
    while (history_recovers(h));
    return known;
}

static bool is_replaced(void *self, const struct refusal *r)
{
    return store_failures_is_replaced(&((struct history *)self)->failures, r);
}

static struct scan_value read_line(struct history *h, int64_t number, struct arena *arena)
{
    const struct fact_line *line = store_failures_read(&h->failures, number, arena);

    return line ? (struct scan_value){JSON_OBJECT, line->text, line->len} : (struct scan_value){0};
}

/* If Kafka has deleted a deferred record, only the deferred line has its key and value. */
static int64_t line_with_value(struct history *h, const struct refusal *r)
{
    int64_t line = r->line;
    const struct fact *failure =
        r->dead_letter.topic ? NULL : find_failure_of(h, empty_scratch(h), r);

    return failure && failure->deferred_line ? failure->deferred_line : line;
}

static struct journal_copy read_copy(void *self, const struct refusal *r, struct arena *arena)
{
    struct history *h = self;
    const struct fact *letter = r->refused_by ? find_failure_of(h, empty_scratch(h), r) : NULL;
    const struct fact *original = letter ? letter->original : NULL;
    int64_t original_line = original && !letter->refusal->lacks_original ? original->line : 0;
    struct journal_copy copy = {.value_hash = original ? original->value : 0};

    if (!r->refused_by)
        return (struct journal_copy){.record = read_line(h, line_with_value(h, r), arena)};
    if (original_line)
        copy.record = read_line(h, original_line, arena);
    copy.letter = read_line(h, r->line, arena);
    return copy;
}

/* ---- around a dead letter that the journal lacks ---- */

static bool is_order_closed(void *self, const char *id, const char *original_place)
{
    struct history *h = self;
    bool is_closed;

    do
        is_closed = store_failures_is_order_closed(empty_scratch(h), id, original_place);
    while (history_recovers(h));
    return is_closed;
}

static bool accepts_confirmation(void *ctx, const struct fact *line)
{
    const struct letter_search *search = ctx;

    return proof_is_confirmed_since(line, search->group, search->marks);
}

static bool is_confirmed(void *self, const char *id, const char *group,
                         const struct letter_marks *marks)
{
    struct history *h = self;
    struct letter_search search = {.marks = marks, .group = group};
    char topic[DISMISSAL_PLACE_SIZE];
    struct record_place place = record_place_read(marks->original_place, topic);
    bool has;

    if (!place.topic)
        return false;
    do
        has = store_failures_has_record(empty_scratch(h), id, place, accepts_confirmation, &search);
    while (history_recovers(h));
    return has;
}

bool history_has_record(struct history *h, const char *id, struct record_place place)
{
    bool has;

    do
        has = store_failures_has_record(empty_scratch(h), id, place, NULL, NULL);
    while (history_recovers(h));
    return has;
}

static void match(void *self, const struct redrive_clues *clues, struct redrive_history *known)
{
    struct history *h = self;
    struct copy_match found;

    do
        found = store_failures_match(&h->failures, clues->of_letter, &clues->names);
    while (history_recovers(h));
    if (clues->names.topic) {
        known->original =
            found.original ? original_of(found.original) : (struct redrive_original){0};
        return;
    }
    known->topic = found.topic ? found.topic->facts.name : NULL;
    known->evidence.topic = found.evidence;
    if (!found.original)
        return;
    known->sequence = sequence_of(found.original->first, NULL);
    known->is_matched_by_id = found.is_by_id;
}

/* ---- the later events of an order ---- */

/* Without the lines of the record that it repeats, only the offsets can tell. */
static bool repeats_later_offset(const struct actions *all, const struct action *send,
                                 const struct sequence *refused)
{
    char topic[DISMISSAL_PLACE_SIZE];
    struct record_place first;

    while (send->record) {
        const struct action *before = actions_sent_to(all, send->record);

        if (!before || before->at_ms >= send->at_ms)
            break;
        send = before;
    }
    first = record_place_read(send->record, topic);
    if (!first.topic || sequence_partition_hash(first.topic, first.partition) != refused->partition)
        return false;
    return first.offset > refused->offset;
}

static bool is_later(const struct actions *all, const struct fact *f,
                     const struct sequence *refused)
{
    char place[DISMISSAL_PLACE_SIZE];
    const struct action *send =
        actions_sent_to(all, record_place_text(place, fact_place(f->first)));
    const struct sequence own = sequence_of(f->first, NULL);

    if (send && !f->first->first_ms)
        return repeats_later_offset(all, send, refused);
    return own.partition == refused->partition ? own.offset > refused->offset
                                               : own.ms > refused->ms;
}

bool history_is_later_send(struct history *h, const struct action *send,
                           const struct sequence *refused)
{
    const struct failure_query query = {.place =
                                            send->dead_letter ? send->dead_letter : send->record,
                                        .is_record = !send->dead_letter};
    const struct fact *failure = store_failures_find(empty_scratch(h), &query);

    if (!failure)
        return repeats_later_offset(store_actions(h->store), send, refused);
    return is_later(store_actions(h->store), failure->original ? failure->original : failure,
                    refused);
}

struct later_search {
    const struct refusal *refusal;
    const struct sequence *refused;
    int64_t outdated_ms;
    bool has_pending;
};

/* The rule of take_later in story/refusal.c, for a refusal that the story lacks. */
static bool outdates(const struct story *s, size_t at, const struct refusal *r)
{
    const struct fact *f = s->facts.items[at];
    const struct fact letter = {.kind = f->kind == FACT_RECORD ? FACT_COPY : FACT_OUTCOME,
                                .owner = r->service,
                                .group = r->service};
    bool is_same_topic = r->topic && strcmp(r->topic, fact_place(f).topic) == 0;

    if (f->kind == FACT_COPY || fact_is(f, FACT_IS_NOT_TAKEN | FACT_IS_ASSUMED))
        return false;
    if (is_same_topic && f->part && r->part && strcmp(f->part, r->part) != 0)
        return false;
    if (story_is_final(s) && fact_step(f) && f->status->is_final)
        return true;
    return r->service && story_has_refuser_taken(s, &letter, at);
}

static void search_later(void *ctx, const struct story *s)
{
    struct later_search *search = ctx;

    for (size_t i = 0; i < s->facts.count && !search->outdated_ms; i++)
        if (outdates(s, i, search->refusal) &&
            is_later(s->catalog->actions, s->facts.items[i], search->refused))
            search->outdated_ms = s->facts.items[i]->line_ms;
}

static struct later_search search_order(struct history *h, const struct refusal *r,
                                        const struct sequence *refused,
                                        void (*visit)(void *ctx, const struct story *s))
{
    struct later_search search;

    do {
        search = (struct later_search){.refusal = r, .refused = refused};
        store_failures_visit_order(empty_scratch(h), r->id, visit, &search);
    } while (history_recovers(h));
    return search;
}

static int64_t find_outdated_ms(void *self, const struct refusal *r, const struct sequence *refused)
{
    return search_order(self, r, refused, search_later).outdated_ms;
}

static void search_pending(void *ctx, const struct story *s)
{
    struct later_search *search = ctx;
    const char *service = search->refusal->service;

    ARRAY_EACH (each, &s->facts) {
        const struct fact *f = *each;

        if (!fact_is(f, FACT_IS_DEFERRED) || fact_is_retrying(f))
            continue;
        if (!service || !f->group || strcmp(service, f->group) == 0)
            search->has_pending |= is_later(s->catalog->actions, f, search->refused);
    }
}

bool history_has_later_pending(struct history *h, const struct refusal *r,
                               const struct sequence *refused)
{
    return search_order(h, r, refused, search_pending).has_pending;
}

/* ---- the records of a compacted topic ---- */

struct key_search {
    const struct actions *actions;
    void (*visit)(void *ctx, const struct redrive_keyed *record);
    void *ctx;
};

static bool is_repeat(const struct fact *record, const struct actions *actions)
{
    char place[DISMISSAL_PLACE_SIZE];
    const struct action *send =
        actions_sent_to(actions, record_place_text(place, fact_place(record)));

    if (record->first_ms)
        return true;
    return send && !send->is_edited && send->at_ms + PROOF_SKEW_MS >= record->record_ms;
}

static void take_keyed(void *ctx, const struct fact *record)
{
    const struct key_search *search = ctx;
    bool is_traced = record->kind == FACT_RECORD;

    if (record->log->is_replaced || is_repeat(record, search->actions))
        return;
    search->visit(search->ctx, &(struct redrive_keyed){.sequence = sequence_of(record, NULL),
                                                       .is_traced = is_traced,
                                                       .key = record->key,
                                                       .value = is_traced ? record->value : 0});
}

static void visit_keyed(void *self, const char *topic,
                        void (*visit)(void *ctx, const struct redrive_keyed *record), void *ctx)
{
    struct history *h = self;

    do
        store_failures_visit_records(&h->failures, topic, take_keyed,
                                     &(struct key_search){store_actions(h->store), visit, ctx});
    while (history_recovers(h));
}

void history_letters_fill(struct redrive_journal *journal)
{
    journal->find = find;
    journal->find_refusal = find_refusal;
    journal->is_replaced = is_replaced;
    journal->read_copy = read_copy;
    journal->is_order_closed = is_order_closed;
    journal->is_confirmed = is_confirmed;
    journal->find_outdated_ms = find_outdated_ms;
    journal->match = match;
    journal->visit_keyed = visit_keyed;
}
