/* A compacted topic keeps only the last record of each key. Suppose that `paid` was refused, and
 * `cancelled` has followed. If `paid` is sent again, Kafka deletes `cancelled` for good. So such an
 * entry is held back, unless the later record is sent after it. */

#include "producer/redrive/redrive_internal.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"

/* Where a record was first written. */
struct spot {
    uint64_t partition;
    int64_t offset;
};

static struct spot spot_of(const struct sequence *s)
{
    return (struct spot){s->partition, s->offset};
}

static bool goes_to(const struct redrive_entry *entry, const char *topic)
{
    return entry->state == ENTRY_WAITS && entry->refusal.topic &&
           strcmp(entry->refusal.topic, topic) == 0;
}

static bool is_later(const struct redrive_keyed *record, const struct sequence *entry)
{
    const struct sequence *s = &record->sequence;

    if (s->partition != entry->partition)
        return s->ms > entry->ms;
    if (entry->epoch >= 0 && s->epoch != entry->epoch)
        return s->epoch > entry->epoch;
    /* A tracker's lines have no epoch, so only the times show a recreated topic. */
    if (!record->is_traced && s->ms > entry->ms + FACT_SMALL_SKEW_MS)
        return true;
    return s->offset > entry->offset;
}

/* ---- the records that must stay ---- */

/* Of the records with one key, two are enough to judge any entry. A key of 0 means none. */
struct last_records {
    struct redrive_keyed last;
    struct redrive_keyed other; /* the last one with another value than `last` */
};

struct compacted_topic {
    struct hash_table by_key;      /* struct last_records, for the key of each entry */
    struct hash_table planned;     /* a set of the spots of the entries */
    struct redrive_keyed *entries; /* as records; one that goes elsewhere has the key 0 */
};

static bool have_same_value(const struct redrive_keyed *a, const struct redrive_keyed *b)
{
    return a->value && a->value == b->value;
}

static struct last_records *last_of(const struct compacted_topic *t, uint64_t key)
{
    return hash_table_find(&t->by_key, &key, sizeof(key));
}

static void protect(struct compacted_topic *t, const struct redrive_keyed *record)
{
    struct last_records *l = last_of(t, record->key);

    if (!l)
        return;
    if (!l->last.key || is_later(record, &l->last.sequence)) {
        if (!have_same_value(record, &l->last))
            l->other = l->last;
        l->last = *record;
        return;
    }
    if (have_same_value(record, &l->last))
        return;
    if (!l->other.key || is_later(record, &l->other.sequence))
        l->other = *record;
}

static void protect_unplanned(void *ctx, const struct redrive_keyed *record)
{
    struct compacted_topic *t = ctx;
    const struct spot spot = spot_of(&record->sequence);

    if (!hash_table_find(&t->planned, &spot, sizeof(spot)))
        protect(t, record);
}

static bool replaces_later(const struct compacted_topic *t, const struct redrive_keyed *entry)
{
    const struct last_records *l = last_of(t, entry->key);
    const struct redrive_keyed *rival = have_same_value(entry, &l->last) ? &l->other : &l->last;

    return rival->key && is_later(rival, &entry->sequence);
}

/* ---- the entries ---- */

static int read_entries(struct redrive *r, const char *topic, struct compacted_topic *t,
                        struct err *e)
{
    for (size_t i = 0; i < r->end; i++) {
        const struct redrive_entry *entry = r->plan.items[i];
        const struct spot spot = spot_of(&entry->sequence);
        struct message m;

        if (!goes_to(entry, topic))
            continue;
        arena_reset(&r->arena);
        if (redrive_plan_read(&r->plan, entry, &r->arena, &m, e) < 0)
            return -1;
        t->entries[i] =
            (struct redrive_keyed){.sequence = entry->sequence,
                                   .is_traced = r->policy.letter.trace != NULL,
                                   .key = fact_key_hash(m.key, m.key_len),
                                   .value = m.value ? stable_hash(0, m.value, m.value_len) : 0};
        hash_table_get(&t->by_key, &t->entries[i].key, sizeof(uint64_t),
                       sizeof(struct last_records));
        hash_table_get(&t->planned, &spot, sizeof(spot), 1);
    }
    return 0;
}

static void judge(const struct redrive *r, const struct compacted_topic *t, size_t at)
{
    struct evidence evidence = redrive_evidence(r, &(struct evidence){0});
    struct refusal *refusal = &r->plan.items[at]->refusal;

    evidence.replaces_later = replaces_later(t, &t->entries[at]);
    if (refusal->objection == OBJECTION_NONE)
        refusal->objection = proof_objection(&evidence);
    if (refusal->objection && r->end < r->plan.count) /* it has passed with the whole plan */
        refusal->objection = OBJECTION_CUT_BY_MAX;
}

/* An entry must not replace a record that is not sent at all, or is sent before it. */
static void judge_forwards(const struct redrive *r, struct compacted_topic *t)
{
    for (size_t i = 0; i < r->end; i++) {
        if (!t->entries[i].key)
            continue;
        judge(r, t, i);
        protect(t, &t->entries[i]);
    }
}

/* Nor one that would be sent after it, but is held back. */
static void judge_backwards(struct redrive *r, struct compacted_topic *t)
{
    for (size_t i = 0; i < r->end; i++)
        if (t->entries[i].key)
            *last_of(t, t->entries[i].key) = (struct last_records){0};
    for (size_t i = r->end; i-- > 0;) {
        if (!t->entries[i].key)
            continue;
        judge(r, t, i);
        if (r->plan.items[i]->refusal.objection)
            protect(t, &t->entries[i]);
    }
}

static int check_topic(struct redrive *r, const char *topic, struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    struct compacted_topic t = {.entries = mem_alloc_array(r->end, sizeof(*t.entries))};
    int rc = read_entries(r, topic, &t, e);

    if (rc == 0) {
        journal->visit_keyed(journal->self, topic, protect_unplanned, &t);
        judge_forwards(r, &t);
        judge_backwards(r, &t);
    }
    for (size_t i = 0; i < r->end; i++)
        if (t.entries[i].key && r->plan.items[i]->refusal.objection)
            redrive_leave_out(r, r->plan.items[i], REDRIVE_HELD_BACK);
    hash_table_release(&t.by_key);
    hash_table_release(&t.planned);
    free(t.entries);
    return rc;
}

void redrive_find_compacted(const struct redrive *r, struct trace_names *out)
{
    const struct cluster_facts *cluster = r->ports.cluster;
    struct trace_names asked = {0};

    if (!cluster || !r->policy.letter.journal.visit_keyed)
        return;
    ARRAY_EACH (entry, &r->plan) {
        const char *topic = (*entry)->refusal.topic;

        if (!topic || trace_names_has(&asked, topic))
            continue;
        trace_names_add(&asked, topic, strlen(topic));
        if (cluster->is_compacted(cluster->self, topic))
            trace_names_add(out, topic, strlen(topic));
    }
    trace_names_release(&asked);
}

int redrive_check_compaction(struct redrive *r, const struct trace_names *topics, struct err *e)
{
    ARRAY_EACH (topic, topics) {
        if (check_topic(r, *topic, e) < 0)
            return -1;
    }
    return 0;
}
