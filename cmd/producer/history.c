#include "history.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "monitor/read/inbox_reader.h"

#define SKEW_MS 60000 /* by so much a dead letter may seem younger than its line in the journal */

/* One failure, under the place of its dead letter or of its record. */
struct entry {
    const char *place;
    const struct refusal *refusal; /* NULL: a later dead letter of the trace stands for it */
    const struct setback *setback; /* only in a trace */
    int64_t failed_ms;
};

struct history {
    struct tracker_source *sources;
    struct trackers trackers;
    struct inbox_reader reader;
    int64_t read_ms;
    struct entry *entries; /* by place, and then the latest first */
    size_t count;
    struct arena arena;
    struct strbuf problem;
};

/* ---- reading ---- */

static void add_entry(struct history *h, const char *place, struct entry entry)
{
    if (!place)
        return;
    entry.place = place;
    h->entries = mem_realloc_array(h->entries, h->count + 1, sizeof(*h->entries));
    h->entries[h->count++] = entry;
}

static const char *place_of(struct history *h, const struct known_log *log, int64_t offset)
{
    char place[DISMISSAL_PLACE_SIZE];

    if (!log)
        return NULL;
    dismissal_place(place, log->topic->name, log->partition, offset);
    return arena_strndup(&h->arena, place, strlen(place));
}

static int by_place(const void *left, const void *right)
{
    const struct entry *a = left;
    const struct entry *b = right;
    int order = strcmp(a->place, b->place);

    return order ? order : (a->failed_ms < b->failed_ms) - (a->failed_ms > b->failed_ms);
}

static void list_entries(struct history *h, const struct inbox_summary *inbox,
                         const struct service_summary *trace)
{
    for (size_t i = 0; i < inbox->refusal_count; i++) {
        for (const struct failed_record *f = inbox->refusals[i]->records; f; f = f->next) {
            struct entry entry = {.refusal = inbox->refusals[i], .failed_ms = f->failed_ms};

            add_entry(h, f->dead_letter, entry);
            add_entry(h, f->record, entry);
        }
    }
    for (size_t i = 0; i < trace->refusal_count; i++) {
        const struct known_copy *letter = trace->refusals[i]->dead_letter;
        struct entry entry = {.setback = trace->refusals[i], .failed_ms = letter->self.time_ms};

        add_entry(h, place_of(h, letter->log, letter->self.offset), entry);
        add_entry(h, place_of(h, letter->original_log, letter->original.offset), entry);
    }
    if (h->count > 0)
        qsort(h->entries, h->count, sizeof(*h->entries), by_place);
}

static bool ignores_group(const void *settings, const char *group)
{
    return trace_settings_ignores(settings, group);
}

static void open_trackers(struct history *h, const struct config *cfg, const struct options *o)
{
    int count = o->events.count > 0 ? o->events.count : 1;
    struct trackers *t = &h->trackers;

    h->sources = mem_alloc_array((size_t)count, sizeof(*h->sources));
    for (int i = 0; i < count; i++)
        h->sources[i] = (struct tracker_source){
            .events = o->events.count > 0 ? o->events.items[i] : cfg->monitor.events_file,
            .log = "-"};
    *t = (struct trackers){.sources = h->sources,
                           .source_count = count,
                           .events_kept = 1,
                           .logs_kept = 1,
                           .services = services_new(cfg->monitor.max_orders),
                           .is_trace = trackers_find_trace(h->sources, count),
                           .clock = clock_system()};
    services_ignore(t->services, ignores_group, &cfg->trace);
    if (t->is_trace)
        t->order_table = order_table_new(NULL, NULL, cfg->monitor.max_orders);
    trackers_open(t);
    inbox_reader_begin(&h->reader, t);
    h->reader.finds_outdated = true;
}

struct history *history_read(const struct config *cfg, const struct options *o, struct err *e)
{
    struct history *h = mem_alloc(sizeof(*h));
    struct trackers *t = &h->trackers;
    const struct inbox_summary *inbox;

    open_trackers(h, cfg, o);
    while (t->is_trace && stop_count() == 0 && trackers_poll(t) != TRACKERS_IDLE_MS)
        ;
    while (stop_count() == 0 && inbox_reader_turn(&h->reader))
        ;
    if (h->reader.dismissals_error.kind != ERR_NONE) {
        *e = h->reader.dismissals_error;
        history_free(h);
        return NULL;
    }
    h->read_ms = clock_wall_ms(t->clock);
    services_take(t->services, h->read_ms, h->read_ms);
    if (t->order_table)
        order_table_take(t->order_table, h->read_ms, h->read_ms);
    inbox = inbox_take(trackers_inbox(t), t->services, t->order_table, h->read_ms);
    list_entries(h, inbox, services_last(t->services));
    if (h->reader.error.kind != ERR_NONE)
        strbuf_addf(&h->problem, "%s; --events names the journal", h->reader.error.text);
    else
        strbuf_addf(&h->problem, "%s has no line about them", h->sources[0].events);
    return h;
}

void history_free(struct history *h)
{
    if (!h)
        return;
    inbox_reader_release(&h->reader);
    trackers_release(&h->trackers);
    order_table_free(h->trackers.order_table);
    services_free(h->trackers.services);
    free(h->sources);
    free(h->entries);
    arena_release(&h->arena);
    strbuf_release(&h->problem);
    free(h);
}

const char *history_problem(const struct history *h)
{
    return strbuf_text(&h->problem);
}

void history_add_topics(const struct history *h, const struct trace_settings *settings,
                        struct trace_settings *out)
{
    const struct topic_table *topics = services_last(h->trackers.services)->topics;

    for (size_t i = 0; i < topics->count; i++) {
        const struct known_topic *t = topics->items[i];
        struct trace_topic *added;

        if (!t->is_read || t->role != TOPIC_DEAD_LETTER || !t->has_copies || t->problem ||
            trace_settings_find(settings, t->name))
            continue;
        added = trace_settings_add(out, t->name, TOPIC_DEAD_LETTER, "the trace");
        mem_replace(&added->source, t->source ? t->source : "");
        mem_replace(&added->service, t->service ? t->service : "");
    }
}

/* ---- what is known about one dead letter ---- */

static size_t first_at(const struct history *h, const char *place)
{
    size_t low = 0;
    size_t high = h->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (strcmp(h->entries[middle].place, place) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static const char *service_of(const struct entry *entry)
{
    if (entry->refusal)
        return entry->refusal->service;
    return entry->setback->owner ? entry->setback->owner->name : NULL;
}

/* Fills what `found` lacks with the failures at a place. With a group, only its own count. */
static void search(const struct history *h, const char *place, const char *group, int64_t time_ms,
                   struct entry *found)
{
    for (size_t i = first_at(h, place); i < h->count; i++) {
        const struct entry *entry = &h->entries[i];

        if (strcmp(entry->place, place) != 0 || entry->failed_ms + SKEW_MS < time_ms)
            return;
        if (group && service_of(entry) && strcmp(service_of(entry), group) != 0)
            continue;
        found->refusal = found->refusal ? found->refusal : entry->refusal;
        found->setback = found->setback ? found->setback : entry->setback;
    }
}

/* The trace keeps only a hash of a key. Most keys are the id, and that can be checked. */
static bool is_key(const struct listed_record *record, const char *id)
{
    uint64_t mask = (UINT64_C(1) << RECORD_KEY_BITS) - 1;

    return id && record->key == (stable_hash(0, id, strlen(id)) & mask);
}

static void take_setback(const struct setback *setback, struct redrive_history *known)
{
    const struct known_copy *letter = setback->dead_letter;

    known->is_resent = setback->state != SERVICE_REFUSED;
    known->topic = letter->topic ? letter->topic->name : NULL;
    known->service = setback->owner ? setback->owner->name : NULL;
    known->has_original = letter->original_log && !letter->original.is_forgotten;
    known->value_hash = letter->original.value;
    known->hash_mask = (UINT64_C(1) << RECORD_VALUE_BITS) - 1;
    known->has_other_key = known->has_original && letter->original.key != letter->self.key;
    known->key = is_key(&letter->original, known->id) ? known->id : NULL;
}

static struct redrive_history find(const void *self, const struct redrive_traits *traits)
{
    const struct history *h = self;
    struct redrive_history known = {0};
    struct entry found = {0};

    search(h, traits->place, NULL, traits->timestamp_ms, &found);
    if (!found.refusal && !found.setback && traits->original_place)
        search(h, traits->original_place, traits->group, traits->timestamp_ms, &found);
    if (found.refusal)
        known = (struct redrive_history){.id = found.refusal->id,
                                         .status = found.refusal->status,
                                         .service = found.refusal->service,
                                         .outdated_ms = found.refusal->outdated_ms,
                                         .original_place =
                                             found.setback ? found.refusal->latest->record : NULL};
    if (found.setback)
        take_setback(found.setback, &known);
    known.read_ms = found.refusal || found.setback ? h->read_ms : 0;
    return known;
}

struct redrive_journal history_journal(const struct history *h)
{
    return (struct redrive_journal){
        .self = h, .dismissals = inbox_dismissals(trackers_inbox(&h->trackers)), .find = find};
}
