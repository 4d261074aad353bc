/* A compacted topic keeps only the last record of each key. Suppose that `paid` was refused, and
 * `cancelled` has followed. If `paid` is sent again, Kafka deletes `cancelled` for good. So such an
 * entry is held back, unless the later record is sent after it. */

#include "redrive/redrive_internal.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stable_hash.h"

/* The key and the value of an entry, as the journal hashes them. */
struct content {
    uint64_t key, value;
};

/* Where a record was first written. */
struct spot {
    uint64_t partition;
    int64_t offset;
};

static struct spot spot_of(const struct redrive_sequence *s)
{
    return (struct spot){s->partition, s->offset};
}

static bool goes_to(const struct redrive_entry *entry, const char *topic)
{
    return entry->state == ENTRY_WAITS && strcmp(entry->refusal.topic, topic) == 0;
}

static bool is_later(const struct redrive_keyed *record, const struct redrive_sequence *entry)
{
    const struct redrive_sequence *s = &record->sequence;

    if (s->partition != entry->partition)
        return s->ms > entry->ms;
    if (entry->epoch >= 0 && s->epoch != entry->epoch)
        return s->epoch > entry->epoch;
    /* A tracker's lines have no epoch, so only the times show a recreated topic. */
    if (!record->is_traced && s->ms > entry->ms + FACT_SMALL_SKEW_MS)
        return true;
    return s->offset > entry->offset;
}

/* `sent_later` has the spots of the entries after this one that are sent. */
static bool replaces_later(const struct redrive_entry *entry, struct content content,
                           const struct hash_table *by_key, const struct hash_table *sent_later)
{
    struct redrive_keyed *const *first = hash_table_find(by_key, &content.key, sizeof(content.key));

    for (const struct redrive_keyed *k = first ? *first : NULL; k; k = k->next) {
        const struct spot spot = spot_of(&k->sequence);

        if (!is_later(k, &entry->sequence) || (k->is_traced && k->value == content.value))
            continue;
        if (!hash_table_find(sent_later, &spot, sizeof(spot)))
            return true;
    }
    return false;
}

static int read_contents(struct redrive *r, const char *topic, struct content *contents,
                         struct hash_table *by_key, struct err *e)
{
    for (size_t i = 0; i < r->end; i++) {
        struct message m;

        if (!goes_to(r->plan.items[i], topic))
            continue;
        arena_reset(&r->arena);
        if (redrive_plan_read(&r->plan, r->plan.items[i], &r->arena, &m, e) < 0)
            return -1;
        contents[i].key = fact_key_hash(m.key, m.key_len);
        contents[i].value = m.value ? stable_hash(0, m.value, m.value_len) : 0;
        hash_table_get(by_key, &contents[i].key, sizeof(uint64_t), sizeof(struct redrive_keyed *));
    }
    return 0;
}

/* From the last entry to the first, since one that is held back excuses no earlier one. */
static void judge_entries(struct redrive *r, const char *topic, const struct content *contents,
                          const struct hash_table *by_key)
{
    struct hash_table sent_later = {0};

    for (size_t i = r->end; i-- > 0;) {
        struct redrive_entry *entry = r->plan.items[i];
        const struct spot spot = spot_of(&entry->sequence);
        struct evidence evidence = redrive_evidence(r, &(struct evidence){0});

        if (!goes_to(entry, topic))
            continue;
        evidence.replaces_later = replaces_later(entry, contents[i], by_key, &sent_later);
        entry->refusal.objection = proof_objection(&evidence);
        if (entry->refusal.objection == OBJECTION_NONE)
            hash_table_get(&sent_later, &spot, sizeof(spot), 1);
    }
    for (size_t i = 0; i < r->end; i++)
        if (goes_to(r->plan.items[i], topic) && r->plan.items[i]->refusal.objection)
            redrive_leave_out(r, r->plan.items[i], REDRIVE_HELD_BACK);
    hash_table_release(&sent_later);
}

static int check_topic(struct redrive *r, const char *topic, struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    struct content *contents = mem_alloc_array(r->end, sizeof(*contents));
    struct hash_table by_key = {0};
    int rc = read_contents(r, topic, contents, &by_key, e);

    if (rc == 0) {
        journal->find_keyed(journal->self, topic, &by_key);
        judge_entries(r, topic, contents, &by_key);
    }
    hash_table_release(&by_key);
    free(contents);
    return rc;
}

int redrive_check_compaction(struct redrive *r, struct err *e)
{
    const struct cluster_facts *cluster = r->ports.cluster;
    struct trace_names topics = {0};
    int rc = 0;

    if (!cluster || !r->policy.letter.journal.update)
        return 0;
    for (size_t i = 0; i < r->end; i++) {
        const struct redrive_entry *entry = r->plan.items[i];

        if (entry->state == ENTRY_WAITS && !trace_names_has(&topics, entry->refusal.topic))
            trace_names_add(&topics, entry->refusal.topic, strlen(entry->refusal.topic));
    }
    ARRAY_EACH (topic, &topics) {
        if (rc == 0 && cluster->is_compacted(cluster->self, *topic))
            rc = check_topic(r, *topic, e);
    }
    trace_names_release(&topics);
    return rc;
}
