/* The life of a store. It is brought up to date in rounds, and a round in slices. Each slice is one
 * transaction, so a monitor may be killed at any moment, and several may take turns:
 *
 *   list the files --> read their new lines --> match the guests --> derive the stale orders
 *   store_files.c      store_read.c             store_join.c        store_derive.c
 *
 * When a round ends, the answers are true as of the time at which it began. They stay so during the
 * next round, unless that finds old lines or other rules, and calls store_doubt.
 *
 * The file is deleted or damaged:      build it again; store_check.c looks for hidden damage.
 * It has no room to grow:              remove it, and continue in a temporary store.
 * It cannot be opened:                 continue in a temporary store.
 * Its writer makes no progress:        likewise; that monitor may have been stopped with Ctrl+Z.
 * The temporary store fails, too:      say so, and try again later. */

#include "history/store/store_internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "journal/action_file.h"

#define ROUND_EVERY_MS  1000 /* only a look at the folder shows that a rotated file has gone */
#define STALLED_MS      10000
#define RETRY_MS        INT64_C(300000) /* each attempt reads the journals again, */
#define RETRY_DOUBLINGS 4               /* so the pauses grow */
#define PRESENT_MS      2000            /* answers of this age count as those of the present */
#define REPAIRS_MAX     2
#define MOMENT_BYTES    ((int64_t)16 << 20) /* so much is read in a moment */
#define READING_SHARE   75                  /* percent of a round */
#define QUICK_TAKE_MS   25
#define TAKE_SHARE      10 /* slower summaries take a tenth of the time at most */

/* A store with only a part of the lines is not worth keeping. */
static void choose_kept_store(struct store *s)
{
    s->status.path = s->options.since_ms || s->skips_history ? NULL : s->path;
    s->status.lacks_room = false;
    *s->status.warning = '\0';
}

struct store *store_new(const struct store_options *options)
{
    struct store *s = mem_alloc(sizeof(*s));

    s->options = *options;
    s->lock_fd = -1;
    s->path = store_folder_path(options);
    choose_kept_store(s);
    s->catalog.topics.settings = options->trace;
    s->catalog.statuses.final_statuses = options->final_statuses;
    s->catalog.statuses.done = options->done;
    s->catalog.statuses.failed = options->failed;
    s->catalog.statuses.overdue_after = options->waits.overdue_after;
    s->catalog.fields = options->fields;
    s->catalog.kind_field = store_kind_field(options);
    s->answers.list = store_list;
    s->answers.self = s;
    s->status.completeness = s->answers.completeness =
        completeness_judge(&(struct completeness_facts){.holes = &s->status.holes});
    order_summary_begin(&s->answers.orders, options->final_statuses, &options->waits);
    return s;
}

static int percent_of(const struct store *s)
{
    int64_t read = s->round_bytes - store_files_unread(s);

    if (s->round_orders > 0)
        return (int)MIN(READING_SHARE + (100 - READING_SHARE) * s->done_orders / s->round_orders,
                        99);
    return (int)MAX(READING_SHARE * read / MAX(s->round_bytes, 1), 0);
}

/* Returns NULL if there is one. A listing takes a state file by itself for a rotation. */
static const char *why_no_journal(const struct store *s)
{
    if (!s->has_no_file || s->journals.count == 0)
        return NULL;
    return s->status.journals.kind != ERR_NONE ? s->status.journals.text
                                               : "all files of the journal are gone";
}

static void note_progress(struct store *s)
{
    struct store_status *status = &s->status;

    status->completeness = completeness_judge(&(struct completeness_facts){
        .no_store = status->failure.kind != ERR_NONE ? status->failure.text : NULL,
        .no_journal = why_no_journal(s),
        .holes = &status->holes,
        .as_of_ms = s->db.error ? 0 : s->as_of_ms,
        .is_far_behind = s->round_bytes > MOMENT_BYTES,
        .percent = percent_of(s),
        .is_recent_only = s->skips_history,
        .losses = s->losses});
}

static void close_db(struct store *s)
{
    store_check_cancel(s);
    store_files_release(s);
    store_catalog_release(s);
    hash_table_release(&s->oldest);
    db_close(&s->db);
    disk_close(&s->lock_fd);
    s->lock_fd = -1;
    s->data_version = s->busy_since_ms = s->round_ms = s->good_for_ms = 0;
    s->as_of_ms = s->round_bytes = s->round_orders = s->joined_version = 0;
    s->is_caught_up = false;
    note_progress(s);
}

void store_free(struct store *s)
{
    if (!s)
        return;
    close_db(s);
    ARRAY_EACH (j, &s->journals) {
        free(j->path);
        free(j->group);
        free(j->absolute);
        checkpoint_release(&j->state);
    }
    free(s->journals.items);
    free(s->journal_rows.items);
    free(s->files.items);
    free(s->changes.items);
    free(s->kinds.items);
    free(s->step_lists.items);
    free(s->unsaved_packs.items);
    free(s->unsaved_records.items);
    story_release(&s->story);
    actions_release(&s->catalog.dismissals);
    actions_release(&s->catalog.actions);
    order_summary_release(&s->answers.orders);
    inbox_reset(&s->answers.inbox);
    incidents_release(&s->answers.incidents);
    service_summary_release(&s->answers.services);
    free(s->unsaved_extents.items);
    holes_release(&s->status.holes);
    free(s->path);
    free(s);
}

size_t store_journal_count(const struct store *s)
{
    return s->journals.count;
}

const char *store_journal_path(const struct store *s, size_t number)
{
    return s->journals.items[number].path;
}

int store_journal_of_row(const struct store *s, int row)
{
    size_t at = (size_t)row - 1;

    return at < s->journal_rows.count ? s->journal_rows.items[at].number : 0;
}

void store_name_journal(struct store *s, const char *path, const char *group)
{
    struct store_journal *found = NULL;

    ARRAY_EACH (j, &s->journals)
        found = strcmp(j->path, path) == 0 ? j : found;
    if (found && strcmp(found->group, group) == 0)
        return;
    if (!found) {
        found = array_add(&s->journals);
        found->path = mem_strdup(path);
        found->absolute = store_folder_absolute(path);
    }
    mem_replace(&found->group, group);
    store_look_again(s);
}

void store_look_again(struct store *s)
{
    s->good_for_ms = s->incidents_due_ms = 0;
    s->round_ms = s->compare_ms = s->states_due_ms = 0;
    s->is_in_round = false;
}

void store_skip_history(struct store *s, bool skips)
{
    if (skips == s->skips_history)
        return;
    close_db(s);
    s->skips_history = skips;
    s->retry_ms = 0;
    choose_kept_store(s);
}

const struct store_status *store_status(const struct store *s)
{
    return &s->status;
}

bool store_must_recover(const struct store *s)
{
    return s->db.error != DB_OK || s->was_overtaken;
}

/* ---- opening ---- */

void store_connect(struct store *s, const char *path)
{
    db_open(&s->db, path);
    store_list_add_functions(s);
    store_facts_add_table(s);
    store_names_add_table(s);
}

static void open_db(struct store *s)
{
    if (s->status.failure.kind != ERR_NONE) /* there may be room now */
        choose_kept_store(s);
    s->status.failure = (struct err){0};
    s->as_of_ms = 0;
    s->disk = s->status.path ? s->path : store_space_temporary_folder();
    if (!s->status.path) {
        store_connect(s, s->disk ? "" : NULL);
        return;
    }
    s->lock_fd = store_folder_claim(s->path, &s->options);
    if (s->lock_fd >= 0 && stat(s->path, &s->opened) == 0)
        store_connect(s, s->path);
    else
        db_fail(&s->db, disk_is_full(errno) ? DB_FULL : DB_FAILED,
                errno == ENOLCK ? "its file system has no locks" : strerror(errno));
}

static bool was_deleted(const struct store *s)
{
    return s->lock_fd >= 0 && !disk_is_file_at(s->path, &s->opened);
}

static void recover(struct store *s)
{
    struct store_status *status = &s->status;
    bool can_repair = s->db.error == DB_DAMAGED && s->repairs++ < REPAIRS_MAX;

    if (status->path && s->db.error != DB_FAILED)
        store_folder_remove(s->path);
    if (!can_repair && status->path) {
        status->lacks_room = s->db.error == DB_FULL;
        snprintf(status->warning, sizeof(status->warning), "%.280s: %s", s->path, s->db.why);
        status->path = NULL;
    } else if (!can_repair) {
        err_set(&status->failure, ERR_RUNTIME,
                "the monitor cannot write its store: %s%sa temporary one: %s; make room, "
                "or name another folder in monitor.index_folder",
                status->warning, *status->warning ? "; " : "", s->db.why);
        s->retry_ms = clock_mono_ms(s->options.clock) + (RETRY_MS << s->failures);
        s->failures = MIN(s->failures + 1, RETRY_DOUBLINGS);
    }
    close_db(s);
}

bool store_begin(struct store *s, bool writes)
{
    int64_t version;

    if ((!writes && s->data_version == 0) || !db_begin(&s->db, writes))
        return false;
    if (s->data_version == 0)
        store_schema_create(&s->db);
    version = db_number(&s->db, "PRAGMA data_version", );
    if (version != s->data_version) {
        store_catalog_load(s);
        hash_table_release(&s->oldest);
        s->is_in_round = false;
        if (s->as_of_ms && store_state(&s->db, "is_partial")) {
            s->as_of_ms = 0;
            s->was_overtaken = !writes;
            note_progress(s);
        }
    }
    s->data_version = version;
    return true;
}

/* ---- a round ---- */

void store_doubt(struct store *s)
{
    s->as_of_ms = 0;
    store_set_state(&s->db, "is_partial", true);
}

void store_save(struct store *s)
{
    store_facts_save(s);
    store_holes_save(s);
    store_catalog_save(s);
}

uint64_t store_signature(const struct store *s)
{
    uint64_t hash = 0;

    ARRAY_EACH (j, &s->journals) {
        struct stat st = {0};

        stat(j->path, &st);
        hash = stable_hash_number(hash + st.st_ino) + (uint64_t)st.st_size;
    }
    return hash;
}

static uint64_t signature_of_files(const struct store *s)
{
    uint64_t hash = store_signature(s);

    ARRAY_EACH (j, &s->journals) {
        hash = stable_hash_number(hash) + action_file_version(j->path, FILE_OF_DISMISSALS);
        hash = stable_hash_number(hash) + action_file_version(j->path, FILE_OF_ACTIONS);
    }
    return hash;
}

/* A monitor that waits for its first journal leaves nothing in the cache. But a store that exists
 * must lose the rows of a journal that has gone. */
static bool has_any_file(struct store *s)
{
    bool has_any;

    s->status.journals = (struct err){0};
    s->listed.since_ms = s->options.since_ms;
    ARRAY_EACH (j, &s->journals)
        journal_files_add(&s->listed, j->path, &s->status.journals);
    has_any = s->listed.count > 0;
    s->has_no_file = !has_any;
    store_holes_find(s);
    journal_files_release(&s->listed);
    return has_any || (s->status.path && access(s->path, F_OK) == 0);
}

static void begin_round(struct store *s)
{
    int64_t unread;

    s->round_ms = clock_mono_ms(s->options.clock);
    s->listed_ms = clock_wall_ms(s->options.clock);
    s->signature = signature_of_files(s);
    store_catalog_add_journals(s);
    store_holes_read_states(s);
    store_files_list(s);
    unread = store_files_unread(s);
    s->round_bytes = MAX(s->round_bytes, unread);
    s->round_orders = s->done_orders = 0;
    s->has_no_file = s->listed.count == 0;
    s->knows_holes = false;
    s->is_in_round = true;
}

static void end_round(struct store *s)
{
    s->is_in_round = false;
    s->is_caught_up = s->has_leaving;
    if (s->has_leaving)
        return;
    store_losses_sum_up(s);
    s->status.bad_lines = db_number(&s->db, "SELECT sum(bad_lines) FROM files", );
    store_set_state(&s->db, "is_partial", false);
    s->as_of_ms = s->listed_ms;
    s->round_bytes = 0;
}

/* Returns true at the end of the round. */
static bool work(struct store *s)
{
    if (!s->is_in_round)
        begin_round(s);
    if (!store_read(s))
        return false;
    if (!s->knows_holes)
        store_holes_find(s);
    s->knows_holes = true;
    if (!store_join(s))
        return false;
    store_changes_find(s);
    if (s->round_orders == 0)
        s->round_orders = db_number(&s->db, "SELECT count(*) FROM stale", );
    if (!store_derive(s))
        return false;
    end_round(s);
    return !s->has_leaving;
}

static void wait_for_writer(struct store *s, int64_t now_ms)
{
    int64_t version = db_number(&s->db, "PRAGMA data_version", );

    if (!s->busy_since_ms || version != s->busy_version)
        s->busy_since_ms = now_ms;
    s->busy_version = version;
    if (now_ms - s->busy_since_ms > STALLED_MS)
        db_fail(&s->db, DB_FAILED, "another monitor holds it and does nothing");
}

static bool is_due(const struct store *s, int64_t now_ms)
{
    return s->is_in_round || s->is_caught_up || !completeness_is_read(&s->status.completeness) ||
           !s->round_ms || now_ms - s->round_ms >= ROUND_EVERY_MS ||
           signature_of_files(s) != s->signature;
}

/* Returns true if more remains. */
static bool run_slice(struct store *s, int64_t now_ms, int64_t slice_ms)
{
    bool is_done;

    if (!s->db.handle && !has_any_file(s)) {
        s->as_of_ms = clock_wall_ms(s->options.clock);
        return false;
    }
    if (!s->db.handle)
        open_db(s);
    s->status.is_waiting = !store_begin(s, true);
    if (s->status.is_waiting) {
        wait_for_writer(s, now_ms);
        return true;
    }
    s->busy_since_ms = 0;
    s->deadline_ms = now_ms + slice_ms;
    store_space_limit(s);
    is_done = work(s);
    store_save(s);
    if (db_end(&s->db) && is_done)
        store_erase(s);
    return !is_done || s->db.error;
}

bool store_update(struct store *s, int64_t slice_ms)
{
    int64_t now_ms = clock_mono_ms(s->options.clock);
    bool has_more;

    if (was_deleted(s))
        close_db(s);
    if (s->db.error)
        recover(s);
    s->was_overtaken = false;
    has_more = now_ms >= s->retry_ms && is_due(s, now_ms) && run_slice(s, now_ms, slice_ms);
    note_progress(s);
    return has_more;
}

/* ---- the answers ---- */

struct answers *store_answers(struct store *s)
{
    return &s->answers;
}

/* False if the last answers cover more or less than new ones would. */
static bool is_taken(const struct store *s)
{
    const struct completeness *then = &s->answers.completeness;
    const struct completeness *now = &s->status.completeness;

    return then->level == now->level && then->has_hole == now->has_hole &&
           then->losses.refusals == now->losses.refusals &&
           then->losses.waiting == now->losses.waiting;
}

static void take_completeness(struct store *s, struct answers *a)
{
    note_progress(s);
    a->completeness = s->status.completeness;
    if (completeness_can_judge(&a->completeness))
        a->completeness.as_of_ms = s->now_ms;
    a->orders.is_complete = a->inbox.is_complete = a->services.is_complete =
        completeness_is_whole(&a->completeness);
}

void store_take(struct store *s, enum store_scope scope, int64_t now_ms, int64_t midnight_ms)
{
    int64_t began_ms = clock_mono_ms(s->options.clock);
    int64_t age_ms = clock_wall_ms(s->options.clock) - s->as_of_ms;
    struct answers *a = &s->answers;
    int64_t took_ms;

    if (began_ms - s->taken_ms < s->good_for_ms && is_taken(s))
        return;
    s->now_ms = s->as_of_ms && age_ms > PRESENT_MS ? now_ms - age_ms : now_ms;
    order_summary_begin(&a->orders, s->options.final_statuses, &s->options.waits);
    a->orders.midnight_ms = midnight_ms;
    inbox_reset(&a->inbox);
    if (store_begin(s, false)) {
        a->is_traced = db_number(&s->db, "SELECT max(is_trace) FROM files", );
        store_take_orders(s, midnight_ms);
        store_take_services(s, scope != STORE_NO_REFUSALS);
        store_take_inbox(s, scope);
        store_take_fields(s);
        db_end(&s->db);
    }
    take_completeness(s, a);
    utf8_copy(a->inbox.problem, sizeof(a->inbox.problem),
              *s->status.dismissals.text ? s->status.dismissals.text : s->status.actions.text);
    s->taken_ms = clock_mono_ms(s->options.clock);
    took_ms = s->taken_ms - began_ms;
    s->good_for_ms = took_ms > QUICK_TAKE_MS ? took_ms * TAKE_SHARE : 0;
}
