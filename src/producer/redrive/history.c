#include "producer/redrive/history_internal.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "actions/refund_advice.h"
#include "actions/similar_orders.h"
#include "actions/targets.h"
#include "base/clock.h"
#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "history/files/journal_files.h"
#include "history/files/staleness.h"
#include "journal/action_file.h"
#include "journal/redrive_lock.h"
#include "journal/state_file.h"

#define SLICE_MS 1000
#define WAIT_MS  2 /* for a monitor that is writing into the store */

/* ---- one redrive at a time ---- */

static void unlock_journals(struct history *h)
{
    while (h->locks.count > 0)
        disk_close(&h->locks.items[--h->locks.count]);
}

/* Takes all locks or none, so that two redrives cannot wait for each other. */
bool history_lock(struct history *h)
{
    if (h->missing.kind != ERR_NONE)
        return true;
    ARRAY_EACH (path, &h->journals) {
        if (!redrive_lock_take(*path, array_add(&h->locks))) {
            unlock_journals(h);
            return false;
        }
    }
    return true;
}

static void mark(void *self, const struct refusal *r, bool is_on_its_way)
{
    const struct history *h = self;
    char place[DISMISSAL_PLACE_SIZE];

    if ((size_t)r->journal < h->locks.count)
        redrive_lock_mark(h->locks.items[r->journal], h->journals.items[r->journal],
                          refusal_position(r, place), is_on_its_way);
}

/* ---- reading ---- */

/* A watcher's state file has its own group, while a monitor names the watched one. With two names,
 * the programs would take turns at working out all refusals in their common store again. */
static const char *group_of(const struct checkpoint *state)
{
    const char *ending = state->group ? strrchr(state->group, '-') : NULL;
    bool is_watcher = ending && strcmp(ending, "-watch") == 0 && !*state->processor;

    return state->group && !is_watcher ? state->group : "";
}

/* Perhaps only its owner may read a state file. The group and the cluster are unknown then. */
static void add_journal(struct history *h, const struct found_journal *journal)
{
    const char *path = journal->path;
    struct checkpoint state = {0};
    bool has_state = state_file_read(path, &state, NULL) > 0;
    const char *cluster = has_state ? state.cluster_id : "";

    store_name_journal(h->store, path, has_state ? group_of(&state) : "");
    store_name_log(h->store, path, journal->log);
    trace_names_add(&h->journals, path, strlen(path));
    trace_names_add(&h->clusters, cluster, strlen(cluster));
    checkpoint_release(&state);
}

/* With the same settings and journals as a monitor, this is the store of that monitor. */
struct history *history_open(const struct config *cfg, const struct arg_list *events)
{
    struct history *h = mem_alloc(sizeof(*h));
    int count = events->count > 0 ? events->count : 1;
    bool is_own = events->count == 0 ||
                  (count == 1 && strcmp(events->items[0], cfg->tracker.events_file) == 0);
    /* Without a name, the logs are next to the journals. */
    const char *log = is_own ? cfg->monitor.log_file : NULL;
    struct tracker_source *sources = mem_alloc_array((size_t)count, sizeof(*sources));

    h->cfg = cfg;
    h->paths = mem_alloc_array((size_t)count, sizeof(*h->paths));
    for (int i = 0; i < count; i++) {
        h->paths[i] = events->count > 0 ? events->items[i] : cfg->monitor.events_file;
        sources[i] = (struct tracker_source){.events = h->paths[i], .log = log};
    }
    journal_search(&h->found, sources, count);
    free(sources);
    found_journals_check(&h->found, "--redrive", h->paths[0], &h->missing);
    field_list_parse(&h->fields, cfg->monitor.fields);
    h->store = store_new(&(struct store_options){
        .folder = cfg->monitor.index_folder,
        .max_mb = cfg->monitor.index_max_mb,
        .sources = h->paths,
        .source_count = count,
        .final_statuses = cfg->order.final_statuses,
        .done = cfg->order.done,
        .failed = cfg->order.failed,
        .waits = {.overdue_after = cfg->order.overdue_after, .kind_field = cfg->order.kind_field},
        .trace = &cfg->trace,
        .fields = &h->fields,
        .clock = clock_system()});
    h->failures.store = h->scratch.store = h->store;
    ARRAY_EACH (journal, &h->found)
        add_journal(h, journal);
    return h;
}

static uint64_t version_of(const struct history *h, enum action_file file)
{
    uint64_t version = 0;

    ARRAY_EACH (path, &h->journals)
        version = stable_hash_number(version) + action_file_version(*path, file);
    return version;
}

static void catch_up(struct history *h)
{
    h->versions[FILE_OF_DISMISSALS] = version_of(h, FILE_OF_DISMISSALS);
    h->versions[FILE_OF_ACTIONS] = version_of(h, FILE_OF_ACTIONS);
    h->signature = store_signature(h->store);
    while (stop_count() == 0 && store_update(h->store, SLICE_MS))
        poll(NULL, 0, store_status(h->store)->is_waiting ? WAIT_MS : 0);
    ARRAY_EACH (path, &h->journals) {
        int64_t begin_ms = journal_files_beginning(*path);

        h->begin_ms = MAX(h->begin_ms, begin_ms);
    }
    h->read_ms = clock_wall_ms(clock_system());
    if (store_status(h->store)->completeness.level == COMPLETENESS_HOLE)
        h->read_ms = 0;
}

bool history_recovers(struct history *h)
{
    if (stop_count() > 0 || !store_must_recover(h->store))
        return false;
    catch_up(h);
    return true;
}

/* Without all dismissals, a redrive would send what somebody has ruled out. */
static int check_store(const struct history *h, struct err *e)
{
    const struct store_status *status = store_status(h->store);

    if (store_lacks_actions(h->store))
        return err_set(e, ERR_RUNTIME,
                       "the watcher has not read tracker.actions_topic yet, so it may not know "
                       "which orders were closed or dismissed; try again, or see monitor check");
    *e = status->failure.kind != ERR_NONE ? status->failure : status->dismissals;
    return e->kind == ERR_NONE ? 0 : -1;
}

static int update(void *self, bool is_thorough, struct err *e)
{
    struct history *h = self;
    bool has_news = version_of(h, FILE_OF_DISMISSALS) != h->versions[FILE_OF_DISMISSALS];

    if (is_thorough)
        has_news |= version_of(h, FILE_OF_ACTIONS) != h->versions[FILE_OF_ACTIONS] ||
                    store_signature(h->store) != h->signature;
    if (!has_news)
        return 0;
    catch_up(h);
    return check_store(h, e) < 0 ? err_wrap(e, "stopped") : 1;
}

/* Only the journal knows the order of a dead letter. */
static int check_filters(const struct history *h, const struct selection *selection, struct err *e)
{
    for (enum selection_key key = 0; key < SELECT_KEYS && h->missing.kind != ERR_NONE; key++)
        if (selection_uses(selection, key) && filter_table[key].needs_journal)
            return err_set(e, ERR_USAGE, "--%s: %s; --events names the journal",
                           selection_option_name(key), h->missing.text);
    if (field_gaps_check(&store_answers(h->store)->field_gaps, selection, e) < 0)
        return -1;
    return store_find_rows(h->store, selection, e);
}

int history_read(struct history *h, const struct selection *selection, struct err *e)
{
    history_read_checkpoints(h, &h->journaled);
    do {
        int64_t now_ms;

        catch_up(h);
        now_ms = clock_wall_ms(clock_system());
        store_take(h->store, STORE_NO_REFUSALS, now_ms, now_ms);
    } while (stop_count() == 0 && store_must_recover(h->store));
    if (h->missing.kind == ERR_NONE)
        h->missing = store_status(h->store)->journals;
    if (check_store(h, e) < 0 || check_filters(h, selection, e) < 0)
        return -1;
    if (h->missing.kind != ERR_NONE) /* a state file without its journal proves nothing */
        trace_names_release(&h->clusters);
    if (!history_is_whole(h))
        strbuf_adds(&h->problem,
                    "a file of the journal cannot be read or is missing; monitor refused names it");
    else if (h->missing.kind != ERR_NONE)
        strbuf_addf(&h->problem, "%s; --events names the journal", h->missing.text);
    else
        strbuf_addf(&h->problem, "%s has no line about them", h->paths[0]);
    return 0;
}

void history_free(struct history *h)
{
    if (!h)
        return;
    store_failures_release(&h->failures);
    store_failures_release(&h->scratch);
    store_free(h->store);
    unlock_journals(h);
    free(h->locks.items);
    found_journals_release(&h->found);
    free(h->paths);
    trace_names_release(&h->journals);
    trace_names_release(&h->clusters);
    checkpoint_release(&h->journaled);
    strbuf_release(&h->problem);
    free(h);
}

const char *history_path(const struct history *h)
{
    return h->journals.count > 0 ? h->journals.items[0] : h->paths[0];
}

bool history_is_whole(const struct history *h)
{
    return h->read_ms != 0;
}

static void list_open(void *self, struct order_list *out)
{
    struct history *h = self;
    const struct answers *a = store_answers(h->store);
    const struct list_spec *query =
        LIST_OLDEST(SIZE_MAX, .of_refusals = true, LIST_WHERE(SELECT_OPEN, ""));

    a->list(a->self, query, out);
    while (history_recovers(h)) {
        order_list_release(out);
        a->list(a->self, query, out);
    }
}

static void list_maybe_passed(void *self, struct order_list *out)
{
    struct history *h = self;

    store_list_maybe_passed(h->store, out);
    while (history_recovers(h)) {
        order_list_release(out);
        store_list_maybe_passed(h->store, out);
    }
}

const char *history_problem(const struct history *h)
{
    return strbuf_text(&h->problem);
}

void history_add_facts(const struct history *h, struct doubt_facts *out)
{
    const struct answers *a = store_answers(h->store);
    int64_t now_ms = clock_wall_ms(clock_system());

    doubt_facts_add_services(out, &a->services);
    out->is_stale =
        h->missing.kind != ERR_NONE ||
        staleness_warn(staleness_read(&h->found, h->cfg->monitor.stale_seconds * 1000, now_ms),
                       &a->completeness, a->is_traced, now_ms, &out->warnings);
}

void history_read_checkpoints(const struct history *h, struct checkpoint *out)
{
    ARRAY_EACH (path, &h->journals) {
        struct checkpoint state = {0};
        bool is_read = h->missing.kind == ERR_NONE && state_file_read(*path, &state, NULL) > 0;

        for (size_t i = 0; is_read && i < state.entry_count; i++) {
            const struct checkpoint_entry *own = &state.entries[i];
            struct checkpoint_entry *all = checkpoint_find(out, own->topic, own->partition);

            all->next = MAX(all->next, own->next);
        }
        checkpoint_release(&state);
    }
}

void history_add_topics(const struct history *h, struct trace_settings *out)
{
    ARRAY_EACH (t, &store_answers(h->store)->services.topics) {
        struct trace_topic *added;

        if (t->is_dropped || t->role == TOPIC_ORDERS || *t->problem ||
            trace_settings_find(&h->cfg->trace, t->name))
            continue;
        added = trace_settings_add(out, t->name, t->role, "the trace");
        mem_replace(&added->source, t->source);
        mem_replace(&added->service, t->service);
    }
}

/* ---- the file of actions ---- */

static int check_file(const char *journal, bool is_dry, struct err *e)
{
    LOCAL_STRBUF path = {0};

    if (!is_dry)
        return action_file_append(journal, FILE_OF_ACTIONS, &(struct strbuf){0}, e);
    if (access(action_file_path(journal, FILE_OF_ACTIONS, &path), W_OK) == 0 ||
        (errno == ENOENT && disk_folder_allows(path.data, W_OK)))
        return 0;
    return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
}

int history_check_actions(const struct history *h, bool is_dry, struct err *e)
{
    if (h->missing.kind != ERR_NONE)
        return err_set(e, ERR_USAGE, "%s; --events names the journal", h->missing.text);
    *e = store_status(h->store)->actions;
    if (e->kind != ERR_NONE)
        return -1;
    ARRAY_EACH (path, &h->journals) {
        if (check_file(*path, is_dry, e) < 0)
            return -1;
    }
    return 0;
}

/* The redrive knows its own sends, so they alone are no reason to read the files again. */
static int append(void *self, int journal, const struct strbuf *lines, struct err *e)
{
    struct history *h = self;
    bool has_news = version_of(h, FILE_OF_ACTIONS) != h->versions[FILE_OF_ACTIONS];

    if (action_file_append(h->journals.items[journal], FILE_OF_ACTIONS, lines, e) < 0)
        return -1;
    if (!has_news)
        h->versions[FILE_OF_ACTIONS] = version_of(h, FILE_OF_ACTIONS);
    return 0;
}

struct redrive_journal history_journal(struct history *h, bool can_record)
{
    struct redrive_journal journal = {.self = h,
                                      .dismissals = store_dismissals(h->store),
                                      .actions = store_actions(h->store),
                                      .clusters = &h->clusters,
                                      .list_open = list_open,
                                      .list_maybe_passed = list_maybe_passed,
                                      .update = h->missing.kind == ERR_NONE ? update : NULL,
                                      .mark = mark,
                                      .append = can_record ? append : NULL};

    history_letters_fill(&journal);
    return journal;
}

void history_warn_of_lost_rules(const struct history *h, const struct invocation *i,
                                struct strbuf *out)
{
    refund_advice_warn_of_lost(&store_status(h->store)->lost_rules, i, "producer: ", out);
}

void history_write_retrying(struct history *h, const struct still_retrying *action,
                            struct strbuf *out)
{
    if (h->missing.kind != ERR_NONE)
        return;
    similar_orders_write(h->store, action->selection, action->matches, action->prefix, out);
    still_retrying_write(h->store, action, out);
}

/* ---- other trackers ---- */

bool history_lacks_watcher(const struct history *h)
{
    if (store_lacks_watcher(h->store))
        return true;
    if (!*h->cfg->tracker.actions_topic || config_is_trace(h->cfg))
        return false;
    return !store_has_watcher(h->store, h->cfg->kafka.consumer_group);
}

void history_warn_of_partitions(const struct history *h, struct strbuf *out)
{
    LOCAL_TARGETS targets = {0};

    targets_find(&targets, h->store, clock_wall_ms(clock_system()));
    targets_warn_of_outdated(&targets, out);
}
