#include "producer/redrive/redrive_letter.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/scan.h"
#include "base/stable_hash.h"
#include "record/actions/replacement.h"
#include "record/letters/booked.h"
#include "record/letters/cause.h"
#include "record/letters/dead_letter.h"
#include "record/letters/dialect.h"
#include "record/letters/hand_made.h"
#include "record/message.h"
#include "record/record_id.h"
#include "record/earlier/redrive.h"

static const char ID[] = "dlq.id";
static const char FIRST_FAILURE[] = "dlq.first-failure-ms";
static const char ORIGINAL_TIMESTAMP[] = "dlq.original-timestamp-ms";
static const char REPLAY_COUNT[] = "dlq.replay-count";
static const char TYPE_ID[] = "__TypeId__"; /* of Spring */

/* Returns the number in decimal digits, or `otherwise` if the header is missing or has none. */
static int64_t read_number(const struct header *h, int64_t otherwise)
{
    const struct scan_value v = {JSON_NUMBER, h ? h->value : NULL, h ? h->value_len : 0};
    int64_t n;

    return v.len > 0 && scan_int(&v, &n) == 0 && n >= 0 ? n : otherwise;
}

static const struct header *find(const struct message *m, const char *name)
{
    return header_find(m->headers, m->header_count, name);
}

static const char *first_text(const char *a, const char *b, const char *c)
{
    return a ? a : b ? b : c;
}

static const char *place_in(struct arena *arena, const char *topic, int32_t partition,
                            int64_t offset)
{
    char *place = arena_alloc(arena, DISMISSAL_PLACE_SIZE);

    dismissal_place(place, topic, partition, offset);
    return place;
}

struct order_format redrive_format_of(const struct redrive_letter_policy *policy, const char *topic)
{
    const struct trace_topic *traced =
        policy->trace && topic ? trace_settings_find(policy->trace, topic) : NULL;

    return traced ? order_format_of_topic(traced) : policy->format;
}

/* ---- our own dead letters ---- */

static struct closing_clues read_closing(const struct redrive_letter *r)
{
    int64_t closed_ms = read_number(dead_letter_find_own(&r->original, DEAD_LETTER_CLOSED), 0);

    return (struct closing_clues){
        .is_ours = true,
        .is_given_up = closed_ms > 0 || action_is_unlisted_error(r->traits.error),
        .is_resent = r->traits.replays > 0,
        .is_id_named = dead_letter_find_own(&r->original, DEAD_LETTER_ORDER_ID) != NULL,
        .closed_ms = closed_ms,
        .record_ms = r->marks.original_ms};
}

static void judge_own(const struct redrive_letter_policy *policy, const struct message *m,
                      struct arena *arena, struct redrive_letter *out)
{
    const struct header *topic = find(m, "__dlq.errors.topic");
    int64_t partition = read_number(find(m, "__dlq.errors.partition"), -1);

    if (!message_is_topic_name(topic->value, topic->value_len) ||
        header_is(topic, policy->dlq_topic))
        return;
    out->topic = out->traits.topic = arena_strndup(arena, topic->value, topic->value_len);
    out->partition = partition <= INT32_MAX ? (int32_t)partition : -1;
    out->traits.replays = read_number(find(m, REPLAY_COUNT), 0);
    out->closing = read_closing(out);
    if (dead_letter_is_partial(m->headers, m->header_count))
        out->fate = REDRIVE_NO_VALUE;
    else
        out->fate = out->traits.replays < policy->max_replays ? REDRIVE_SEND : REDRIVE_OVER_LIMIT;
}

/* ---- the dead letters of other programs ---- */

static uint64_t hash_of(const char *value, size_t len)
{
    return value ? stable_hash(0, value, len) : 0;
}

static bool has_hash(const struct redrive_original *original)
{
    return original->place.topic && !original->is_watched;
}

static bool is_original(const struct redrive_history *h, const char *value, size_t len)
{
    return has_hash(&h->original) && hash_of(value, len) == h->original.hash;
}

bool redrive_is_original(const struct redrive_original *original, const struct message *m)
{
    const char *topic = original->place.topic;

    if (!topic || !original->is_watched)
        return topic && hash_of(m->value, m->value_len) == original->hash;
    return original->hash ==
           fact_outcome_value(topic, strlen(topic), m->timestamp_ms, (int64_t)m->value_len);
}

/* Spring writes bytes that it could not read in base64, and calls their type "[B". */
static bool is_spring_bytes(const struct header *h)
{
    return h && strcmp(h->name, TYPE_ID) == 0 && header_is(h, "[B");
}

/* Which part of a wrapper is the original is a guess, unless the trace knows the same bytes. */
static enum redrive_fate restore_value(const struct order_format *format,
                                       const struct copy_facts *facts, struct arena *arena,
                                       struct redrive_letter *r)
{
    const struct message letter = r->original;
    struct message inner;
    struct order_facts order;

    if (is_original(&r->history, letter.value, letter.value_len))
        return REDRIVE_SEND;
    if (!letter.value) /* it would delete the order; a share group leaves key and value out */
        return has_hash(&r->history.original) || r->is_hand_made || !letter.key ? REDRIVE_NO_VALUE
                                                                                : REDRIVE_SEND;
    dialect_read_order(&letter, facts, format, arena, &inner, &order);
    if (inner.value == letter.value && !facts->wrapped)
        return r->is_hand_made && hand_made_unwrap(&letter, arena).member_count > 0
                   ? REDRIVE_ALTERED
                   : REDRIVE_SEND;
    if (facts->wrapped) {
        inner.value = facts->wrapped;
        inner.value_len = facts->wrapped_len;
    }
    if (!is_original(&r->history, inner.value, inner.value_len) &&
        !(facts->wrapped && is_spring_bytes(find(&letter, TYPE_ID))))
        return REDRIVE_ALTERED;
    r->original = inner;
    r->is_unwrapped = true;
    return REDRIVE_SEND;
}

/* Karafka writes no key, or has it in a header. Returns false if the original had a key that is not
 * known: without it, the record would overtake or miss the other events of its order. */
static bool restore_key(const struct copy_facts *facts, struct redrive_letter *r)
{
    const struct header *kept = find(&r->original, "original_key");

    kept = kept ? kept : find(&r->original, "source_key");
    if (kept && facts->dialect && strcmp(facts->dialect, "karafka") == 0) {
        r->original.key = kept->value;
        r->original.key_len = kept->value_len;
    } else if (r->history.has_other_key) {
        r->original.key = r->history.key;
        r->original.key_len = r->history.key ? strlen(r->history.key) : 0;
        return r->history.key != NULL;
    }
    return true;
}

/* A dead letter may name the retry topic on which its record has failed last. */
static const char *source_of(const struct redrive_letter_policy *policy, const char *topic)
{
    const struct trace_topic *traced =
        policy->trace && topic ? trace_settings_find(policy->trace, topic) : NULL;

    if (!policy->trace || (traced && traced->role == TOPIC_ORDERS))
        return topic && strcmp(topic, policy->dlq_topic) != 0 ? topic : NULL;
    return traced && *traced->source ? traced->source : NULL;
}

static bool is_of_other_order(const struct redrive_letter_policy *policy,
                              const struct redrive_letter *r, struct arena *arena)
{
    const struct order_format format = redrive_format_of(policy, r->topic);
    const char *id = r->history.listed.id;
    struct order_facts facts;

    format.read(&format, &r->original, arena, &facts, NULL);
    return id && facts.id && !order_is_same_id(id, facts.id, true);
}

void redrive_letter_compare(const struct redrive_letter_policy *policy, struct arena *arena,
                            struct redrive_letter *r)
{
    const struct redrive_history *h = &r->history;
    const struct record_place *place = &h->original.place;

    if (h->refusal)
        r->likeness = h->refusal->likeness;
    if (!place->topic || !r->topic || strcmp(place->topic, r->topic) != 0)
        return;
    r->partition = (int32_t)place->partition;
    /* Without a proved topic, `h` has only an original that --to has made certain. */
    if (r->topic_evidence == TOPIC_IS_UNPROVED) {
        r->knows_original = policy->to != NULL;
        return;
    }
    r->knows_original = h->is_equal_as_json || (h->refusal && !h->refusal->lacks_original);
    if (is_original(h, r->original.value, r->original.value_len))
        r->likeness = LETTER_EXACT;
    else if (r->likeness == LETTER_DIFFERS && is_of_other_order(policy, r, arena))
        r->likeness = LETTER_NO_RECORD;
    if (r->fate == REDRIVE_SEND && r->likeness == LETTER_NO_RECORD && !policy->takes_any_value)
        r->fate = REDRIVE_NO_RECORD;
}

/* Reads the order in a dead letter as a trace would: see tracker/trace/recorder.c. */
static void read_order(const struct redrive_letter_policy *policy, const struct message *letter,
                       const struct copy_facts *facts, const char *source, struct arena *arena,
                       struct message *original, struct order_facts *order)
{
    const struct order_format format = redrive_format_of(policy, source);

    dialect_read_order(letter, facts, &format, arena, original, order);
    if (source && !dialect_order_is_partial(order, &format))
        return;
    for (size_t i = 0; i < policy->trace->topic_count; i++) {
        const struct trace_topic *t = &policy->trace->topics[i];
        const struct order_format other_format = order_format_of_topic(t);
        struct message other_original;
        struct order_facts other;

        if (t->role != TOPIC_ORDERS)
            continue;
        dialect_read_order(letter, facts, &other_format, arena, &other_original, &other);
        if (dialect_order_is_fuller(&other, order) || (!source && !order->id)) {
            *original = other_original;
            *order = other;
        }
    }
}

/* Asks the journal about the order of a dead letter. `names` lacks the id and the service. */
static void match(const struct redrive_letter_policy *policy, const struct copy_facts *facts,
                  struct letter_names names, struct arena *arena, struct redrive_letter *r)
{
    const char *source = names.topic ? names.topic : names.source;
    struct redrive_clues clues = {.names = names};
    struct message original;
    struct order_facts order;

    read_order(policy, &r->original, facts, source, arena, &original, &order);
    clues.names.service = r->service;
    clues.names.id = order.id ? order.id : order_key_id(&original, arena);
    clues.of_letter = (struct copy_clues){
        .value = hash_of(original.value, original.value_len),
        .key = fact_key_hash(original.key, original.key_len),
        .has_id = order.id != NULL,
        .customer = order.customer,
        .written_ms = r->traits.timestamp_ms > 0 ? r->traits.timestamp_ms : INT64_MAX / 2,
        .partition = facts->topic ? -1 : facts->partition,
        .offset = facts->topic ? -1 : facts->offset};
    if (order.status)
        copy_clues_set_status(&clues.of_letter, order.status);
    policy->journal.match(policy->journal.self, &clues, &r->history);
}

/* {"orderId": 7, "refund": 50} has only the id in common with the records of its order. Unless it
 * speaks of a failure, it is no notice about one of them, but a record of some other topic. */
static bool is_of_other_kind(const struct redrive_letter *r, struct arena *arena)
{
    return r->history.is_matched_by_id && hand_made_unwrap(&r->original, arena).member_count == 0;
}

/* With --to, a person says on which topic the record was, so its original can be found there. */
static void follow_to(const struct redrive_letter_policy *policy, const struct copy_facts *facts,
                      struct arena *arena, struct redrive_letter *r)
{
    const char *topic = source_of(policy, policy->to);

    r->history.original = (struct redrive_original){0};
    r->history.has_other_key = false;
    if (!topic || strcmp(topic, policy->to) != 0)
        return;
    r->topic = topic;
    match(policy, facts, (struct letter_names){.topic = topic}, arena, r);
}

static void choose_topic(const struct redrive_letter_policy *policy, const struct copy_facts *facts,
                         struct arena *arena, struct redrive_letter *r)
{
    const char *source = source_of(policy, facts->topic ? facts->topic : policy->source);
    bool is_named = source && facts->topic && strcmp(source, facts->topic) == 0;
    bool may_match = policy->trace && policy->journal.match && (source || !facts->topic);
    const struct redrive_history *h = &r->history;

    if (!h->refusal && !is_named && may_match)
        match(policy, facts, (struct letter_names){.source = source}, arena, r);
    if (h->topic || h->evidence.topic == TOPIC_IS_UNPROVED) {
        r->topic = source_of(policy, h->topic);
        r->topic_evidence = h->evidence.topic;
    } else {
        r->topic = source;
        r->topic_evidence = is_named ? TOPIC_IS_PROVED : TOPIC_IS_GUESSED;
    }
    if (!is_named && is_of_other_kind(r, arena))
        r->topic_evidence = TOPIC_IS_UNPROVED;
    if (r->topic_evidence == TOPIC_IS_UNPROVED && policy->to && policy->journal.match)
        follow_to(policy, facts, arena, r);
}

static void judge_foreign(const struct redrive_letter_policy *policy,
                          const struct copy_facts *facts, struct arena *arena,
                          struct redrive_letter *out)
{
    struct order_format format;

    out->traits.topic = facts->topic;
    if (!policy->takes_foreign) {
        out->fate = facts->dialect ? REDRIVE_OTHER_PROGRAM : REDRIVE_FOREIGN;
        out->topic = facts->topic;
        return;
    }
    out->may_lack_headers = out->is_hand_made || find(&out->original, "__dlq.errors.topic");
    choose_topic(policy, facts, arena, out);
    if (out->topic && facts->topic && strcmp(out->topic, facts->topic) == 0)
        out->partition = facts->partition;
    format = redrive_format_of(policy, out->topic);
    if (!out->topic && out->topic_evidence != TOPIC_IS_UNPROVED && (!policy->to || facts->topic))
        out->fate = REDRIVE_UNTRACED;
    else
        out->fate = restore_value(&format, facts, arena, out);
    if (out->fate == REDRIVE_SEND && !restore_key(facts, out))
        out->fate = REDRIVE_ALTERED;
    redrive_letter_compare(policy, arena, out);
}

/* ---- any dead letter ---- */

static void read_traits(const struct redrive_letter_policy *policy, const struct message *m,
                        const struct copy_facts *facts, struct arena *arena,
                        struct redrive_traits *t)
{
    const struct header *group = find(m, "__dlq.errors.group");
    const struct header *reason = find(m, "dlq.reason");
    char *wording = arena_alloc(arena, CAUSE_WORDING_SIZE);
    char *first_wording = arena_alloc(arena, CAUSE_WORDING_SIZE);
    char *cause = arena_alloc(arena, CAUSE_SIZE);
    char *summary_key = facts->summary ? arena_alloc(arena, CAUSE_SIZE) : cause;

    cause_word(wording, facts->exception, facts->error);
    earlier_redrive_wording(first_wording, facts->exception, facts->raw_error);
    cause_make(cause, facts->exception, facts->error);
    if (facts->summary)
        cause_of_summary(summary_key, facts->summary);
    *t = (struct redrive_traits){.is_other_group = group && !header_is(group, policy->group),
                                 .is_foreign = dead_letter_writer_of(m) != WRITER_TRACKER,
                                 .may_be_booked = facts->may_be_booked,
                                 .is_unconfirmed = facts->is_unconfirmed,
                                 .group = facts->group,
                                 .wording = wording,
                                 .error = facts->error,
                                 .first_wording = first_wording,
                                 .raw_error = facts->raw_error,
                                 .cause = cause,
                                 .summary_key = summary_key,
                                 .summary = facts->summary ? facts->summary : wording,
                                 .place =
                                     place_in(arena, policy->dlq_topic, m->partition, m->offset),
                                 .timestamp_ms = m->timestamp_ms,
                                 .dismissals = policy->journal.dismissals};
    if (reason)
        t->reason = record_reason_find(reason->value, reason->value_len);
    if (facts->topic && facts->offset >= 0)
        t->original_place = place_in(arena, facts->topic, facts->partition, facts->offset);
}

static struct letter_marks read_marks(const struct message *m, const struct copy_facts *facts,
                                      const struct redrive_traits *t)
{
    struct letter_marks marks = {.value = hash_of(m->value, m->value_len),
                                 .wrapped = hash_of(facts->wrapped, facts->wrapped_len),
                                 .key = fact_key_hash(m->key, m->key_len),
                                 .written_ms = m->timestamp_ms,
                                 .original_place = t->original_place,
                                 .letter = m};

    if (!t->is_foreign)
        marks.original_ms = read_number(find(m, ORIGINAL_TIMESTAMP), 0);
    return marks;
}

/* Without the journal's word, a dead letter tells where and about when its record was written. */
static struct sequence own_sequence(const struct redrive_letter *r, const struct copy_facts *facts)
{
    struct sequence sequence = {.epoch = -1, .offset = facts->offset};

    sequence.ms = r->marks.original_ms ? r->marks.original_ms : r->marks.written_ms;
    if (r->traits.original_place)
        sequence.partition = sequence_partition_hash(facts->topic, facts->partition);
    return sequence;
}

/* A recreated topic has the same places again, so the dead letter must be older than its send. The
 * journal's copy is sent when the dead letter is gone, and another one may be there by then. */
static const struct action *unless_older(const struct action *send, const struct redrive_traits *t)
{
    if (!send || t->timestamp_ms <= send->failed_ms)
        return send;
    return !send->is_from_journal && t->timestamp_ms <= send->at_ms ? send : NULL;
}

const struct action *redrive_letter_find_send(const struct redrive_letter_policy *policy,
                                              const struct redrive_traits *traits,
                                              const char *service)
{
    const struct actions *all = policy->journal.actions;

    if (!all || all->lines.count == 0)
        return NULL;
    for (const struct action_link *l = actions_at(all, traits->place); l; l = l->older)
        if (action_sends_for(l->action, traits->place, policy->group, service) &&
            unless_older(l->action, traits))
            return l->action;
    return NULL;
}

static bool is_recorded(const struct redrive_letter_policy *policy, const struct redrive_letter *r)
{
    const struct actions *all = policy->journal.actions;

    return redrive_letter_find_send(policy, &r->traits, r->service) ||
           (all && unless_older(actions_sent_back(all, r->traits.original_place), &r->traits));
}

void redrive_letter_judge(const struct redrive_letter_policy *policy, const struct message *m,
                          struct arena *arena, struct redrive_letter *out)
{
    struct copy_facts facts;

    dialect_read(m, arena, &facts);
    *out = (struct redrive_letter){.fate = REDRIVE_FOREIGN,
                                   .partition = -1,
                                   .is_hand_made = !facts.dialect ||
                                                   strcmp(facts.dialect, DIALECT_HAND_MADE) == 0,
                                   .original = *m};
    read_traits(policy, m, &facts, arena, &out->traits);
    out->marks = read_marks(m, &facts, &out->traits);
    if (policy->journal.find)
        out->history = policy->journal.find(policy->journal.self, &out->traits, &out->marks);
    if (!out->history.refusal)
        out->history.sequence = own_sequence(out, &facts);
    out->traits.journal_ms = out->history.read_ms;
    out->traits.outdated_ms = out->history.outdated_ms;
    out->service = policy->trace
                       ? first_text(out->history.listed.service, facts.group, policy->service)
                       : first_text(facts.group, out->history.listed.service, policy->service);
    if (out->traits.is_foreign)
        judge_foreign(policy, &facts, arena, out);
    else
        judge_own(policy, m, arena, out);
    out->traits.is_recorded = is_recorded(policy, out);
    if (!out->history.refusal && policy->journal.actions)
        out->replaced_by =
            replacement_find(policy->journal.actions, out->traits.place, m->timestamp_ms);
}

const char *redrive_letter_id(const struct redrive_letter_policy *policy,
                              const struct redrive_letter *r, struct arena *arena)
{
    struct order_format format = redrive_format_of(policy, r->topic);
    const struct header *named = dead_letter_find_own(&r->original, DEAD_LETTER_ORDER_ID);
    struct order_facts facts;

    format.read(&format, &r->original, arena, &facts, NULL);
    if (!facts.id && named) /* the producer asks no schema registry */
        return arena_strndup(arena, named->value, named->value_len);
    return first_text(facts.id, r->history.listed.id, order_key_id(&r->original, arena));
}

struct selectable redrive_letter_selectable(const struct redrive_letter_policy *policy,
                                            const struct redrive_letter *r,
                                            const struct selection *selection, struct arena *arena)
{
    const struct redrive_traits *t = &r->traits;
    struct selectable s = r->history.listed;

    /* The journal has the error as it was. In a header, a line break became a question mark. */
    if (!s.cause)
        s = (struct selectable){.record = t->original_place,
                                .cause = t->cause,
                                .wording = t->wording,
                                .summary_key = t->summary_key,
                                .summary = t->summary,
                                .error = t->error,
                                .refused_ms = t->timestamp_ms};
    s.dead_letter = t->place;
    s.topic = r->topic;
    s.service = r->service;
    s.reason = t->reason;
    if (selection_uses(selection, SELECT_ORDER))
        s.other_id = redrive_letter_id(policy, r, arena);
    return s;
}

/* Some frameworks keep the first origin in the headers, so the journal knows better. */
static const char *origin_of(const struct redrive_letter *r)
{
    return r->history.original_place ? r->history.original_place : r->traits.original_place;
}

static bool is_guessed(const struct redrive_letter *r)
{
    if (r->topic_evidence == TOPIC_IS_UNPROVED)
        return true;
    return r->history.refusal && r->history.refusal->lacks_original;
}

static void read_step(const struct redrive_letter_policy *policy, const struct redrive_letter *r,
                      struct arena *arena, struct refusal *out)
{
    const struct order_format format = redrive_format_of(policy, r->topic);
    struct order_facts facts;

    format.read(&format, &r->original, arena, &facts, NULL);
    out->status = facts.id && facts.status ? facts.status : "";
    out->part = facts.part;
}

struct refusal redrive_letter_refusal(const struct redrive_letter_policy *policy,
                                      const struct redrive_letter *r, struct arena *arena)
{
    const struct redrive_traits *t = &r->traits;
    struct refusal refusal;

    if (r->history.refusal)
        refusal = *r->history.refusal;
    else
        refusal = (struct refusal){.id = redrive_letter_id(policy, r, arena),
                                   .status = "",
                                   .total = NAN,
                                   .is_older = r->history.is_older,
                                   .cause = t->cause,
                                   .summary_key = t->summary_key};
    if (refusal.is_older)
        read_step(policy, r, arena, &refusal);
    refusal.is_unconfirmed |= !r->history.refusal && t->is_unconfirmed;
    refusal.had_no_answer |= t->may_be_booked || booked_is_in(t->error) || booked_is_in(t->summary);
    refusal.wording = t->summary; /* it is only shown */
    refusal.reason = t->reason;
    refusal.journal = r->history.journal;
    if (refusal.service && r->service && strcmp(refusal.service, r->service) != 0) {
        LOCAL_STRBUF names = {0}; /* our tracker has changed its group since */

        strbuf_addf(&names, "%s\n%s", refusal.service,
                    refusal.other_refusers ? refusal.other_refusers : "");
        refusal.other_refusers = arena_strdup(arena, names.data);
    }
    refusal.service = r->service;
    refusal.topic = policy->to ? policy->to : r->topic;
    refusal.origin = is_guessed(r) ? NULL : origin_of(r);
    refusal.dead_letter =
        (struct record_place){policy->dlq_topic, r->original.partition, r->original.offset};
    refusal.likeness = r->likeness;
    refusal.topic_evidence = policy->to ? TOPIC_IS_PROVED : r->topic_evidence;
    return refusal;
}

/* The value tells apart the records of a recreated topic, and those whose place is a guess. */
uint64_t redrive_letter_identity(const struct redrive_letter *r)
{
    const char *place = origin_of(r);
    uint64_t value = has_hash(&r->history.original) && !is_guessed(r)
                         ? r->history.original.hash
                         : stable_hash(0, r->original.value, r->original.value_len);

    return place ? stable_hash(value, place, strlen(place)) : 0;
}

/* ---- the record that is sent ---- */

static bool sounds_like_failure(const struct redrive_letter *r, const struct header *h)
{
    for (enum copy_field field = 0; r->is_hand_made && field < COPY_FIELD_COUNT; field++)
        if (hand_made_find(h, 1, field))
            return true;
    return false;
}

static bool is_failure_header(const struct redrive_letter *r, const struct header *h)
{
    if (!r->traits.is_foreign)
        return dead_letter_writes(h->name) || strcmp(h->name, REPLAY_COUNT) == 0;
    return sounds_like_failure(r, h) || dialect_is_failure_header(h->name) ||
           (is_spring_bytes(h) && r->is_unwrapped);
}

void redrive_letter_add_guessed_headers(const struct redrive_letter *r, struct strbuf *out)
{
    for (size_t i = 0; r->traits.is_foreign && i < r->original.header_count; i++) {
        const struct header *h = &r->original.headers[i];

        if (sounds_like_failure(r, h) && !dialect_is_failure_header(h->name))
            strbuf_addf(out, "%s%s", out->len > 0 ? ", " : "", h->name);
    }
}

static size_t add_own_headers(const struct redrive_letter *r, struct arena *arena,
                              struct header *out)
{
    const char *const kept[] = {ID, RECORD_ID_HEADER, FIRST_FAILURE};
    char replays[32];
    size_t len = (size_t)snprintf(replays, sizeof(replays), "%" PRId64, r->traits.replays + 1);
    size_t n = 0;

    for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++)
        if (find(&r->original, kept[i]))
            out[n++] = *find(&r->original, kept[i]);
    out[n++] = (struct header){REPLAY_COUNT, arena_strndup(arena, replays, len), len};
    return n;
}

void redrive_letter_build(const struct redrive_letter *r, struct arena *arena, struct message *out)
{
    const struct message *m = &r->original;
    struct header *all = arena_alloc(arena, (m->header_count + 4) * sizeof(*all));
    size_t n = 0;

    for (size_t i = 0; i < m->header_count; i++)
        if (!is_failure_header(r, &m->headers[i]))
            all[n++] = m->headers[i];
    if (!r->traits.is_foreign)
        n += add_own_headers(r, arena, all + n);
    *out = *m;
    out->topic = r->topic;
    out->partition = r->partition;
    out->timestamp_ms = 0;
    out->headers = all;
    out->header_count = n;
}

void redrive_letter_edit(struct message *m, const struct strbuf *value, struct arena *arena)
{
    struct header *kept = arena_alloc(arena, (m->header_count + 1) * sizeof(*kept));
    size_t count = 0;

    for (size_t i = 0; i < m->header_count; i++) {
        const char *name = m->headers[i].name;

        if (strcmp(name, ID) != 0 && strcmp(name, RECORD_ID_HEADER) != 0 &&
            strcmp(name, FIRST_FAILURE) != 0 && strcmp(name, REPLAY_COUNT) != 0)
            kept[count++] = m->headers[i];
    }
    m->headers = kept;
    m->header_count = count;
    m->value = value->data;
    m->value_len = value->len;
}
