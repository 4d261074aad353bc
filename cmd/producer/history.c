#include "history.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/disk.h"
#include "base/mem.h"
#include "base/rng.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "journal/redrive_lock.h"
#include "monitor/read/trackers.h"
#include "monitor/store/store_failures.h"

#define SLICE_MS 1000
#define WAIT_MS  2   /* for a monitor that is writing into the store */
#define TURN_MS  200 /* the longest pause while another redrive runs */

struct history {
    struct tracker_source *sources;
    const char **paths;
    struct trace_names journals; /* the paths, by their numbers */
    ARRAY(int) locks;
    struct field_list fields;
    struct store *store;
    struct store_failures failures;
    int64_t read_ms;    /* 0 if a file is missing, which may have the later events of any order */
    struct err missing; /* why there is no journal */
    struct strbuf problem;
    char letter[DISMISSAL_PLACE_SIZE], original[DISMISSAL_PLACE_SIZE]; /* of the last dead letter */
};

/* ---- one redrive at a time ---- */

static void unlock_journals(struct history *h)
{
    while (h->locks.count > 0)
        disk_close(&h->locks.items[--h->locks.count]);
}

/* Takes all locks or none, so that two redrives cannot wait for each other. */
static bool lock_journals(struct history *h)
{
    ARRAY_EACH (path, &h->journals) {
        if (!redrive_lock_take(*path, array_add(&h->locks))) {
            unlock_journals(h);
            return false;
        }
    }
    return true;
}

/* Two that come at the same moment both step back, so the pauses differ. */
static int await_turn(struct history *h, bool is_quiet, struct err *e)
{
    for (bool has_said = is_quiet; !lock_journals(h); has_said = true) {
        if (!has_said)
            fputs("producer: waiting for the end of another redrive with this journal\n", stderr);
        poll(NULL, 0, (int)(rng_random_seed() % TURN_MS));
        if (stop_count() > 0)
            return err_set(e, ERR_RUNTIME, "stopped; nothing was sent");
    }
    return 0;
}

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
                                                 .max_mb = cfg->monitor.index_max_mb,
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
    for (int i = 0; i < t.count; i++) {
        const char *path = t.items[i]->activity->events_reader.path;

        store_name_journal(h->store, path, t.items[i]->activity->log.group);
        if (!trace_names_has(&h->journals, path))
            trace_names_add(&h->journals, path, strlen(path));
    }
    trackers_release(&t);
}

static void update(struct history *h)
{
    while (stop_count() == 0 && store_update(h->store, SLICE_MS))
        poll(NULL, 0, store_status(h->store)->is_waiting ? WAIT_MS : 0);
    store_failures_release(&h->failures);
}

/* Only the journal knows the fields of a dead letter's order. */
static int check_fields(const struct history *h, const struct selection *selection, struct err *e)
{
    if (selection_uses(selection, SELECT_FIELD) && h->missing.kind != ERR_NONE)
        return err_set(e, ERR_USAGE, "--field: %s; --events names the journal", h->missing.text);
    return field_gaps_check(&store_answers(h->store)->field_gaps, selection, e);
}

struct history *history_read(const struct config *cfg, const struct options *o, struct err *e)
{
    struct history *h = mem_alloc(sizeof(*h));
    const struct store_status *status;
    struct err journals = {0};

    open_store(h, cfg, o, &journals);
    if (!o->dry_run && journals.kind == ERR_NONE && await_turn(h, o->quiet, e) < 0) {
        history_free(h);
        return NULL;
    }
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
    h->missing = journals;
    if (check_fields(h, &o->selection, e) < 0) {
        history_free(h);
        return NULL;
    }
    if (status->coverage.level == COVERAGE_HOLE) {
        h->read_ms = 0;
        strbuf_adds(
            &h->problem,
            "a file of the journal cannot be read or is missing; monitor --refused names it");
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
    unlock_journals(h);
    free(h->locks.items);
    free(h->sources);
    free(h->paths);
    trace_names_release(&h->journals);
    strbuf_release(&h->problem);
    free(h);
}

const char *history_path(const struct history *h, int journal)
{
    return (size_t)journal < h->journals.count ? h->journals.items[journal] : NULL;
}

int history_check(const struct history *h, struct err *e)
{
    if (h->missing.kind != ERR_NONE)
        return err_set(e, ERR_USAGE, "%s; --events names the journal", h->missing.text);
    *e = store_status(h->store)->actions;
    return e->kind == ERR_NONE ? 0 : -1;
}

bool history_is_whole(const struct history *h)
{
    return h->read_ms != 0;
}

void history_list_open(struct history *h, struct order_list *out)
{
    const struct answers *a = store_answers(h->store);
    const struct list_query *query = LIST_OLDEST(SIZE_MAX, .of_refusals = true, .only_open = true);

    a->list(a->self, query, out);
    while (stop_count() == 0 && store_must_recover(h->store)) {
        order_list_release(out);
        update(h);
        a->list(a->self, query, out);
    }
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

    known->topic = letter->source ? letter->source->facts.name : NULL;
    if (!original)
        return;
    dismissal_place(h->original, known->topic, original->log->partition, original->offset);
    known->original_place = h->original;
    known->has_original = true;
    known->value_hash = original->value;
    known->has_other_key = original->key && original->key != letter->key;
    known->key = key_of(original, known->listed.id);
}

static const struct fact *find_failure(struct history *h, const struct redrive_traits *traits)
{
    int64_t since_ms = traits->timestamp_ms - HISTORY_SKEW_MS;

    for (;;) {
        const struct fact *found =
            store_failures_find(&h->failures, traits->place, false, NULL, since_ms);

        if (!found && traits->original_place)
            found = store_failures_find(&h->failures, traits->original_place, true, traits->group,
                                        since_ms);
        if (stop_count() > 0 || !store_must_recover(h->store))
            return found;
        update(h);
    }
}

static struct redrive_history find(const void *self, const struct redrive_traits *traits)
{
    struct history *h = (struct history *)(uintptr_t)self;
    const struct fact *failure = find_failure(h, traits);
    struct redrive_history known = {0};
    const struct action *send;
    const struct refusal *r;
    bool is_replaced;

    if (!failure)
        return known;
    r = failure->refusal;
    send = r->resent_ms ? refusal_find_send(r, store_actions(h->store), NULL) : NULL;
    /* Only the latest dead letter of a record stands for its refusal. */
    is_replaced = r->line != failure->line && r->dead_letter.topic;
    known = (struct redrive_history){
        .read_ms = h->read_ms,
        .listed = refusal_selectable(r, h->letter),
        .refusal = r,
        .journal = store_failures_journal(&h->failures, failure),
        .outdated_ms = r->outdated_ms,
        .is_closed = refusal_is_processed(r),
        .is_refused = r->state == REFUSAL_REFUSED,
        .is_order_closed = r->dismissal && r->dismissal->kind == ACTION_CLOSED,
        .is_resent = !refusal_is_processed(r) && (r->resent_ms || is_replaced),
        .is_only_recorded =
            !is_replaced && send && send->at_ms == r->resent_ms && !send->is_edited};
    if (failure->kind == FACT_COPY)
        take_copy(h, failure, &known);
    return known;
}

static struct scan_value read_line(struct history *h, int64_t number, struct arena *arena)
{
    const struct fact_line *line = store_failures_read(&h->failures, number, arena);

    return line ? (struct scan_value){JSON_OBJECT, line->text, line->len} : (struct scan_value){0};
}

struct journal_copy history_read_copy(struct history *h, const struct refusal *r,
                                      struct arena *arena)
{
    const struct redrive_traits traits = {.place = refusal_position(r, h->letter),
                                          .timestamp_ms = r->refused_ms};
    const struct fact *letter = r->refused_by ? find_failure(h, &traits) : NULL;
    const struct fact *original = letter ? letter->original : NULL;
    int64_t original_line = original ? original->line : 0;
    struct journal_copy copy = {.value_hash = original ? original->value : 0};

    if (!r->refused_by)
        return (struct journal_copy){.record = read_line(h, r->line, arena)};
    if (original_line)
        copy.record = read_line(h, original_line, arena);
    copy.letter = read_line(h, r->line, arena);
    return copy;
}

struct redrive_journal history_journal(const struct history *h)
{
    return (struct redrive_journal){.self = h,
                                    .dismissals = store_dismissals(h->store),
                                    .actions = store_actions(h->store),
                                    .find = find};
}
