/* Chooses the bytes of each entry. The dead letter of another program may be a changed copy or a
 * notice, and may have lost key and headers. So the first of these that there is counts:
 *
 *   1. the original in Kafka, with its key and headers
 *   2. the dead letter, if it has the original's value
 *   3. the journal's copy of the original
 *   4. the dead letter as it is, unless it is plainly no record of the topic
 *
 * The first three must have the hash that the journal knows: a topic may have been recreated. A
 * watcher's journal has no hash, so the time and the size of the original must fit instead.
 *
 * The original is never guessed. Step 4 applies if a dead letter without an offset fits several
 * different records of its order. It also applies if no record of the order has the dead letter's
 * status, unless that is a word such as FAILED or ERROR. */

#include "producer/redrive/redrive_internal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define BATCH_MIN 1000 /* entries that are fetched together, if --max needs only a few */

/* ---- the original in Kafka ---- */

struct fetching {
    struct redrive *redrive;
    struct redrive_entry **entries; /* of the places in the request */
};

static void use_original(struct redrive_plan *plan, struct redrive_entry *entry,
                         const struct message *m)
{
    entry->bytes = spool_add(&plan->spool, m);
    entry->fate = REDRIVE_SEND;
    entry->why_not = NULL;
    entry->refusal.is_letter_replaced |=
        entry->refusal.likeness == LETTER_DIFFERS || entry->refusal.likeness == LETTER_NO_RECORD;
    entry->refusal.likeness = LETTER_EXACT;
}

static void take_original(void *ctx, size_t index, const struct message *m)
{
    const struct fetching *f = ctx;
    struct redrive_entry *entry = f->entries[index];
    uint64_t key_hash = entry->original.key_hash;

    /* Where the key names the order, many records have the same value, as all tombstones do. */
    if (key_hash ? key_hash != fact_key_hash(m->key, m->key_len) : !m->value)
        return;
    if (!redrive_is_original(&entry->original, m))
        return;
    use_original(&f->redrive->plan, entry, m);
    entry->may_lack_headers = false;
    entry->guessed_headers = NULL;
}

static int by_place(const void *left, const void *right)
{
    const struct record_place *a = &(*(struct redrive_entry *const *)left)->original.place;
    const struct record_place *b = &(*(struct redrive_entry *const *)right)->original.place;

    if (a->topic != b->topic) /* the plan keeps each name once */
        return strcmp(a->topic, b->topic);
    if (a->partition != b->partition)
        return COMPARE(a->partition, b->partition);
    return COMPARE(a->offset, b->offset);
}

/* While Kafka may still have the original, a passing fault must not send something else. */
static void leave_unread(struct redrive_entry **entries, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (entries[i]->fate != REDRIVE_SEND || entries[i]->refusal.likeness != LETTER_EXACT)
            entries[i]->fate = REDRIVE_UNREAD;
}

/* Another replica may have these originals, so only for --as-is are they gone. */
static void note_damage(void *ctx, size_t first, size_t end, const struct damaged_range *d)
{
    const struct fetching *f = ctx;
    struct redrive *r = f->redrive;
    const char *topic = f->entries[first]->original.place.topic;

    damaged_range_log_skip(d, topic, r->ports.log);
    if (r->policy.letter.takes_any_value)
        return;
    leave_unread(f->entries + first, end - first);
    err_set(&r->unread, ERR_RUNTIME,
            "%s; " DAMAGE_REMEDY ", or else send the dead letters instead with --as-is",
            damaged_range_words(d, topic).text);
}

static void fetch_of_topic(struct redrive *r, struct redrive_entry **entries, size_t count)
{
    const struct originals *port = r->ports.originals;
    struct original_place *places = mem_alloc_array(count, sizeof(*places));
    struct fetching fetching = {r, entries};
    const struct originals_request request = {
        entries[0]->original.place.topic, places, count, take_original, &fetching, note_damage};

    for (size_t i = 0; i < count; i++) {
        const struct record_place *place = &entries[i]->original.place;

        places[i] = (struct original_place){(int32_t)place->partition, place->offset};
    }
    if (port->read(port->self, &request, &r->unread) < 0)
        leave_unread(entries, count);
    free(places);
}

/* Returns true if any entry in [first, end) has an original to fetch. */
static bool fetch_originals(struct redrive *r, size_t first, size_t end)
{
    ARRAY(struct redrive_entry *) wanted = {0};

    for (size_t i = first; i < end; i++)
        if (r->plan.items[i]->original.place.topic && r->plan.items[i]->state == ENTRY_WAITS)
            *array_add(&wanted) = r->plan.items[i];
    array_sort(&wanted, by_place);
    for (size_t from = 0, to = 0; from < wanted.count; from = to) {
        const char *topic = wanted.items[from]->original.place.topic;

        while (to < wanted.count && wanted.items[to]->original.place.topic == topic)
            to++;
        fetch_of_topic(r, &wanted.items[from], to - from);
    }
    free(wanted.items);
    return wanted.count > 0;
}

/* ---- the journal's copy ---- */

/* It has no headers, so those of the dead letter stay. */
static int try_journal(struct redrive *r, struct redrive_entry *entry, struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    const struct order_format format = redrive_format_of(&r->policy.letter, entry->own_topic);
    struct journal_copy copy;
    struct message m;

    arena_reset(&r->arena);
    if (redrive_plan_read(&r->plan, entry, &r->arena, &m, e) < 0)
        return -1;
    copy = journal->read_copy(journal->self, &entry->refusal, &r->arena);
    copy.letter = (struct scan_value){0};
    if (journal_copy_restore(&copy, &format, &r->arena, &m, NULL) == 0 &&
        (entry->original.is_watched || redrive_is_original(&entry->original, &m)))
        use_original(&r->plan, entry, &m);
    return 0;
}

/* The record that would be sent may have lost what lets its service give up. */
static int check_replays(struct redrive *r, struct redrive_entry *entry, struct err *e)
{
    struct redrive_tally *tally = &entry->source->tally;
    struct message m;

    arena_reset(&r->arena);
    if (redrive_plan_read(&r->plan, entry, &r->arena, &m, e) < 0)
        return -1;
    if (!failure_counts_are_lost(entry->counts, &m))
        return 0;
    entry->fate = REDRIVE_OVER_LIMIT;
    tally->most_replays = MAX(tally->most_replays, entry->refusal.repeats);
    return 0;
}

static int choose_bytes(struct redrive *r, struct redrive_entry *entry, struct err *e)
{
    bool is_exact = entry->fate == REDRIVE_SEND && entry->refusal.likeness == LETTER_EXACT;

    if (!is_exact && entry->original.place.topic && try_journal(r, entry, e) < 0)
        return -1;
    if (entry->fate == REDRIVE_SEND && entry->counts.count > 0 && check_replays(r, entry, e) < 0)
        return -1;
    entry->refusal.lacks_original = true; /* unless it has replaced the dead letter by now */
    if (entry->fate != REDRIVE_SEND)
        redrive_leave_out(r, entry, entry->fate);
    if (entry->fate == REDRIVE_UNREAD)
        entry->state = ENTRY_HELD;
    return 0;
}

/* ---- all entries ---- */

/* The table of a dry run also has the dead letters that --max leaves to a later run. */
static void count_rest(struct redrive *r)
{
    for (size_t i = r->end; r->policy.is_dry && i < r->plan.count; i++) {
        struct redrive_entry *entry = r->plan.items[i];

        if (entry->state != ENTRY_WAITS)
            continue;
        redrive_tally_add(&entry->source->tally, &entry->refusal,
                          entry->record->is_counted ? REDRIVE_RESENT : REDRIVE_SEND, NULL);
        entry->record->is_counted = true;
    }
}

/* Returns false if --max leaves no room for the record of this entry. */
static bool has_room(const struct redrive_entry *entry, size_t records, size_t max)
{
    return records < max || entry->record->is_counted;
}

/* Returns 1 if that is a further record to send. */
static size_t count_record(struct redrive_entry *entry)
{
    if (entry->fate != REDRIVE_SEND || entry->record->is_counted)
        return 0;
    entry->record->is_counted = true;
    return 1;
}

static int fetch_up_to(struct redrive *r, size_t max, struct err *e)
{
    size_t fetched = 0, records = 0;
    bool has_waited = false;

    for (r->end = 0; r->end < r->plan.count; r->end++) {
        struct redrive_entry *entry = r->plan.items[r->end];

        if (!has_room(entry, records, max))
            break;
        if (r->end == fetched) {
            fetched += MIN(MAX(max, BATCH_MIN), r->plan.count - fetched);
            has_waited |= fetch_originals(r, r->end, fetched);
        }
        if (entry->state == ENTRY_WAITS && choose_bytes(r, entry, e) < 0)
            return -1;
        records += count_record(entry);
    }
    return has_waited;
}

static void cut_at(struct redrive *r, size_t max)
{
    size_t records = 0;

    ARRAY_EACH (entry, &r->plan)
        (*entry)->record->is_counted = false;
    for (r->end = 0; r->end < r->plan.count; r->end++) {
        if (!has_room(r->plan.items[r->end], records, max))
            break;
        records += count_record(r->plan.items[r->end]);
    }
}

/* What is held back must not use up --max. And a record that --max leaves to a later run no longer
 * excuses an earlier one with its key, so the check runs once more. */
static int fetch_for_compacted(struct redrive *r, const struct trace_names *topics, size_t max,
                               struct err *e)
{
    if (fetch_up_to(r, r->plan.count, e) < 0 || redrive_check_compaction(r, topics, e) < 0)
        return -1;
    cut_at(r, max);
    if (r->end < r->plan.count && redrive_check_compaction(r, topics, e) < 0)
        return -1;
    return true;
}

int redrive_fetch(struct redrive *r, struct err *e)
{
    size_t max = r->policy.max > 0 ? (size_t)r->policy.max : r->plan.count;
    struct trace_names compacted = {0};
    int rc;

    redrive_find_compacted(r, &compacted);
    if (compacted.count > 0)
        rc = fetch_for_compacted(r, &compacted, max, e);
    else
        rc = fetch_up_to(r, max, e);
    trace_names_release(&compacted);
    if (rc >= 0)
        count_rest(r);
    return rc;
}
