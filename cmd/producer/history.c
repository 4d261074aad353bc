#include "history.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "monitor/read/trackers.h"
#include "monitor/store/store_failures.h"

#define SKEW_MS  60000 /* by so much a dead letter may seem younger than its line in the journal */
#define SLICE_MS 1000
#define WAIT_MS  2 /* for a monitor that is writing into the store */

struct history {
    struct tracker_source *sources;
    const char **paths;
    struct field_list fields;
    struct store *store;
    struct store_failures failures;
    int64_t read_ms; /* 0 if a file is missing, which may have the later events of any order */
    struct strbuf problem;
    struct arena arena; /* the texts about the last dead letter */
};

/* ---- reading ---- */

/* With the same settings and journals as a monitor, this is the store of that monitor. */
static void open_store(struct history *h, const struct config *cfg, const struct options *o,
                       struct err *e)
{
    int count = o->events.count > 0 ? o->events.count : 1;
    struct trackers t = {
        .source_count = count, .events_kept = 1, .logs_kept = 1, .clock = clock_system()};

    t.sources = h->sources = mem_alloc_array((size_t)count, sizeof(*h->sources));
    h->paths = mem_alloc_array((size_t)count, sizeof(*h->paths));
    for (int i = 0; i < count; i++) {
        h->paths[i] = o->events.count > 0 ? o->events.items[i] : cfg->monitor.events_file;
        h->sources[i] = (struct tracker_source){.events = h->paths[i], .log = "-"};
    }
    field_list_parse(&h->fields, cfg->monitor.fields);
    h->store = store_new(&(struct store_options){.folder = cfg->monitor.index_folder,
                                                 .sources = h->paths,
                                                 .source_count = count,
                                                 .final_statuses = cfg->order.final_statuses,
                                                 .done = cfg->order.done,
                                                 .failed = cfg->order.failed,
                                                 .overdue_after = cfg->order.overdue_after,
                                                 .trace = &cfg->trace,
                                                 .fields = &h->fields,
                                                 .clock = t.clock});
    h->failures.store = h->store;
    trackers_open(&t);
    trackers_check(&t, "--redrive", e);
    for (int i = 0; i < t.count; i++)
        store_name_journal(h->store, t.items[i]->activity->events_reader.path,
                           t.items[i]->activity->log.group);
    trackers_release(&t);
}

static void update(struct history *h)
{
    while (stop_count() == 0 && store_update(h->store, SLICE_MS))
        poll(NULL, 0, store_status(h->store)->is_waiting ? WAIT_MS : 0);
    store_failures_release(&h->failures);
}

struct history *history_read(const struct config *cfg, const struct options *o, struct err *e)
{
    struct history *h = mem_alloc(sizeof(*h));
    const struct store_status *status;
    struct err journals = {0};

    open_store(h, cfg, o, &journals);
    status = store_status(h->store);
    do {
        update(h);
        h->read_ms = clock_wall_ms(clock_system());
        store_take(h->store, STORE_NO_REFUSALS, h->read_ms, h->read_ms);
    } while (stop_count() == 0 && store_must_recover(h->store));
    if (status->failure.kind != ERR_NONE || status->dismissals.kind != ERR_NONE) {
        *e = status->failure.kind != ERR_NONE ? status->failure : status->dismissals;
        history_free(h);
        return NULL;
    }
    if (journals.kind == ERR_NONE)
        journals = status->journals;
    if (status->problems.len > 0) {
        h->read_ms = 0;
        strbuf_adds(&h->problem,
                    "a file of the journal cannot be read; monitor --refused names it");
    } else if (journals.kind != ERR_NONE) {
        strbuf_addf(&h->problem, "%s; --events names the journal", journals.text);
    } else {
        strbuf_addf(&h->problem, "%s has no line about them", h->paths[0]);
    }
    return h;
}

void history_free(struct history *h)
{
    if (!h)
        return;
    store_failures_release(&h->failures);
    store_free(h->store);
    free(h->sources);
    free(h->paths);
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
    ARRAY_EACH (t, &store_answers(h->store)->services.topics) {
        struct trace_topic *added;

        if (t->is_dropped || t->role != TOPIC_DEAD_LETTER || *t->problem ||
            trace_settings_find(settings, t->name))
            continue;
        added = trace_settings_add(out, t->name, TOPIC_DEAD_LETTER, "the trace");
        mem_replace(&added->source, t->source);
        mem_replace(&added->service, t->service);
    }
}

/* ---- what is known about one dead letter ---- */

/* The journal has only a hash of a key. Most keys are an id, and that can be checked. */
static const char *key_of(const struct fact *original, const char *id)
{
    const char *const guesses[] = {id, original->part, original->customer};

    for (size_t i = 0; i < sizeof(guesses) / sizeof(*guesses); i++)
        if (guesses[i] && stable_hash(0, guesses[i], strlen(guesses[i])) == original->key)
            return guesses[i];
    return NULL;
}

static void take_copy(struct history *h, const struct fact *letter, struct redrive_history *known)
{
    const struct fact *original = letter->original;
    char place[DISMISSAL_PLACE_SIZE];

    known->topic = letter->source ? arena_strdup(&h->arena, letter->source->facts.name) : NULL;
    if (!original)
        return;
    dismissal_place(place, known->topic, original->log->partition, original->offset);
    known->original_place = arena_strdup(&h->arena, place);
    known->has_original = true;
    known->value_hash = original->value;
    known->has_other_key = original->key && original->key != letter->key;
    known->key = arena_strdup(&h->arena, key_of(original, known->id));
}

static const struct fact *find_failure(struct history *h, const struct redrive_traits *traits)
{
    int64_t since_ms = traits->timestamp_ms - SKEW_MS;
    const struct fact *found =
        store_failures_find(&h->failures, traits->place, false, NULL, since_ms);

    if (!found && traits->original_place)
        found = store_failures_find(&h->failures, traits->original_place, true, traits->group,
                                    since_ms);
    return found;
}

static struct redrive_history find(const void *self, const struct redrive_traits *traits)
{
    struct history *h = (struct history *)(uintptr_t)self;
    const struct fact *failure = find_failure(h, traits);
    struct redrive_history known = {0};
    const struct refusal *r;

    while (stop_count() == 0 && store_must_recover(h->store)) {
        update(h);
        failure = find_failure(h, traits);
    }
    if (!failure)
        return known;
    r = failure->refusal;
    arena_reset(&h->arena);
    known = (struct redrive_history){
        .read_ms = h->read_ms,
        .id = arena_strdup(&h->arena, r->id),
        .status = arena_strdup(&h->arena, r->status),
        .service = arena_strdup(&h->arena, r->service),
        .cause = arena_strdup(&h->arena, r->cause),
        .outdated_ms = r->outdated_ms,
        .is_closed = refusal_is_processed(r),
        .is_refused = r->state == REFUSAL_REFUSED,
        /* Only the latest dead letter of a record stands for its refusal. */
        .is_resent = !refusal_is_processed(r) &&
                     (r->resent_ms || (r->line != failure->line && r->dead_letter.topic))};
    if (failure->kind == FACT_COPY)
        take_copy(h, failure, &known);
    return known;
}

struct redrive_journal history_journal(const struct history *h)
{
    return (struct redrive_journal){
        .self = h, .dismissals = store_dismissals(h->store), .find = find};
}
