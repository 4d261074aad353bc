/* The life of a store. It is brought up to date in rounds, and a round in slices. Each slice is one
 * transaction, so a monitor may be killed at any moment, and several may take turns:
 *
 *   list the files --> read their new lines --> match the guests --> derive the stale orders
 *   store_files.c      store_read.c             store_match.c        store_derive.c
 *
 * The file is damaged:                 remove it, and build it again.
 * It cannot be written:                continue in a temporary store.
 * Its writer makes no progress:        likewise; that monitor may have been stopped with Ctrl+Z.
 * The temporary store fails, too:      say so, and try again later. */

#include "monitor/store/store_internal.h"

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

#define ROUND_EVERY_MS 1000 /* only a look at the folder shows that a rotated file has gone */
#define STALLED_MS     10000
#define RETRY_MS       300000 /* each attempt may fill a disk for a moment */
#define REPAIRS_MAX    2
#define MOMENT_BYTES   ((int64_t)16 << 20) /* so much is read in a moment, */
#define MOMENT_ORDERS  50000               /* and so many orders are derived */
#define READING_SHARE  75                  /* percent of a round */
#define QUICK_TAKE_MS  25
#define TAKE_SHARE     10 /* slower summaries take a tenth of the time at most */

struct store *store_new(const struct store_options *options)
{
    struct store *s = mem_alloc(sizeof(*s));

    s->options = *options;
    s->lock_fd = -1;
    s->path = store_folder_path(options);
    s->status.path = s->path;
    s->catalog.topics.settings = options->trace;
    s->catalog.statuses.final_statuses = options->final_statuses;
    s->catalog.statuses.done = options->done;
    s->catalog.statuses.failed = options->failed;
    s->catalog.statuses.overdue_after = options->overdue_after;
    s->catalog.fields = options->fields;
    s->answers.list = store_list;
    s->answers.self = s;
    order_summary_begin(&s->answers.orders, options->final_statuses, options->overdue_after);
    return s;
}

static void close_db(struct store *s)
{
    store_files_release(s);
    store_catalog_release(s);
    db_close(&s->db);
    disk_close(&s->lock_fd);
    s->lock_fd = -1;
    s->data_version = s->busy_since_ms = s->round_ms = s->good_for_ms = 0;
    s->status.is_complete = false;
    s->status.percent = 0;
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
    }
    free(s->journals.items);
    free(s->journal_rows.items);
    free(s->files.items);
    free(s->changes.items);
    free(s->unsaved_packs.items);
    free(s->unsaved_records.items);
    story_release(&s->story);
    actions_release(&s->catalog.dismissals);
    actions_release(&s->catalog.actions);
    inbox_release(&s->answers.inbox);
    service_summary_release(&s->answers.services);
    strbuf_release(&s->status.problems);
    free(s->path);
    free(s);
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
    s->good_for_ms = 0;
    s->round_ms = 0;
    s->is_in_round = false;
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

static void open_db(struct store *s)
{
    if (s->status.path && (s->lock_fd = store_folder_claim(s->path, &s->options)) < 0) {
        db_fail(&s->db, DB_FAILED, strerror(errno));
        return;
    }
    db_open(&s->db, s->status.path ? s->path : "");
    store_list_add_functions(s);
    store_lines_add_table(s);
}

static void recover(struct store *s)
{
    struct store_status *status = &s->status;
    bool can_repair = s->db.error == DB_DAMAGED && s->repairs++ < REPAIRS_MAX;

    if (can_repair && status->path) {
        store_folder_remove(s->path);
    } else if (!can_repair && status->path) {
        snprintf(status->warning, sizeof(status->warning), "%.280s: %s", s->path, s->db.why);
        status->path = NULL;
    } else if (!can_repair) {
        err_set(&status->failure, ERR_RUNTIME,
                "the monitor cannot write its store: %s%sin the temporary folder: %s; make room, "
                "or name another folder in monitor.index_folder",
                status->warning, *status->warning ? "; " : "", s->db.why);
        s->retry_ms = clock_mono_ms(s->options.clock) + RETRY_MS;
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
        s->is_in_round = false;
        if (s->status.is_complete && store_state(&s->db, "is_partial")) {
            s->status.is_complete = false;
            s->was_overtaken = !writes;
        }
    }
    s->data_version = version;
    return true;
}

/* ---- a round ---- */

void store_doubt(struct store *s)
{
    s->status.is_complete = false;
}

void store_save(struct store *s)
{
    store_lines_save(s);
    store_catalog_save(s);
}

static uint64_t signature_of_journals(const struct store *s)
{
    uint64_t hash = 0;

    ARRAY_EACH (j, &s->journals) {
        struct stat st = {0};

        stat(j->path, &st);
        hash = stable_hash_number(hash + st.st_ino) + (uint64_t)st.st_size;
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
    ARRAY_EACH (j, &s->journals)
        journal_files_add(&s->listed, j->path, &s->status.journals);
    has_any = s->listed.count > 0;
    journal_files_release(&s->listed);
    return has_any || (s->status.path && access(s->path, F_OK) == 0);
}

static void begin_round(struct store *s)
{
    int64_t unread;

    s->round_ms = clock_mono_ms(s->options.clock);
    s->signature = signature_of_journals(s);
    store_catalog_add_journals(s);
    store_files_list(s);
    unread = store_files_unread(s);
    s->round_bytes = s->status.is_complete ? unread : MAX(s->round_bytes, unread);
    s->round_orders = s->done_orders = 0;
    s->status.is_complete &= unread <= MOMENT_BYTES;
    s->is_in_round = true;
}

static void end_round(struct store *s)
{
    struct store_status *status = &s->status;

    strbuf_reset(&status->problems);
    strbuf_adds(&status->problems, strbuf_text(&s->listed.problems));
    ARRAY_EACH (f, &s->files) {
        struct db_rows rows = db_select(
            &s->db, "SELECT problem FROM files WHERE n = ? AND problem NOTNULL", DB_INT(f->number));

        if (f->file && db_next(&rows))
            strbuf_addf(&status->problems, "monitor: %s: %s\n", f->file->path, db_text(&rows));
    }
    status->bad_lines = db_number(&s->db, "SELECT sum(bad_lines) FROM files", );
    s->is_in_round = false;
}

/* Returns true at the end of the round. */
static bool work(struct store *s)
{
    if (!s->is_in_round)
        begin_round(s);
    if (!store_read(s) || !store_match(s))
        return false;
    store_changes_find(s);
    if (s->round_orders == 0)
        s->round_orders = db_number(&s->db, "SELECT count(*) FROM stale", );
    s->status.is_complete &= s->round_orders <= MOMENT_ORDERS;
    if (!store_derive(s))
        return false;
    end_round(s);
    return true;
}

static int percent_of(const struct store *s)
{
    int64_t read = s->round_bytes - store_files_unread(s);

    if (s->round_orders > 0)
        return (int)MIN(READING_SHARE + (100 - READING_SHARE) * s->done_orders / s->round_orders,
                        99);
    return (int)MAX(READING_SHARE * read / MAX(s->round_bytes, 1), 0);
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
    return s->is_in_round || !s->status.is_complete || !s->round_ms ||
           now_ms - s->round_ms >= ROUND_EVERY_MS || signature_of_journals(s) != s->signature;
}

bool store_update(struct store *s, int64_t slice_ms)
{
    int64_t now_ms = clock_mono_ms(s->options.clock);
    bool is_done;

    if (s->db.error)
        recover(s);
    s->was_overtaken = false;
    if (now_ms < s->retry_ms || !is_due(s, now_ms))
        return false;
    s->status.failure = (struct err){0};
    if (!s->db.handle && !has_any_file(s)) {
        s->status.is_complete = true;
        s->status.percent = 100;
        return false;
    }
    if (!s->db.handle) {
        s->status.is_complete = false;
        open_db(s);
    }
    s->status.is_waiting = !store_begin(s, true);
    if (s->status.is_waiting) {
        wait_for_writer(s, now_ms);
        return true;
    }
    s->busy_since_ms = 0;
    s->deadline_ms = now_ms + slice_ms;
    story_reset(&s->story); /* store_find_failure leaves its facts there */
    is_done = work(s);
    store_save(s);
    store_set_state(&s->db, "is_partial", !is_done && !s->status.is_complete);
    is_done &= db_end(&s->db);
    s->status.is_complete |= is_done;
    s->status.percent = s->status.is_complete ? 100 : percent_of(s);
    return !is_done;
}

/* ---- the answers ---- */

struct answers *store_answers(struct store *s)
{
    return &s->answers;
}

void store_take(struct store *s, enum store_scope scope, int64_t now_ms, int64_t midnight_ms)
{
    int64_t began_ms = clock_mono_ms(s->options.clock);
    struct answers *a = &s->answers;
    int64_t took_ms;

    if (began_ms - s->taken_ms < s->good_for_ms && s->was_complete == s->status.is_complete)
        return;
    s->now_ms = now_ms;
    s->was_complete = s->status.is_complete;
    order_summary_begin(&a->orders, s->options.final_statuses, s->options.overdue_after);
    a->orders.midnight_ms = midnight_ms;
    inbox_reset(&a->inbox);
    if (store_begin(s, false)) {
        a->is_traced = db_number(&s->db, "SELECT max(is_trace) FROM files", );
        store_take_orders(s, midnight_ms);
        store_take_services(s, scope != STORE_NO_REFUSALS);
        store_take_inbox(s, scope);
        db_end(&s->db);
    }
    a->inbox.is_complete = s->status.is_complete && !s->db.error;
    utf8_copy(a->inbox.problem, sizeof(a->inbox.problem), s->status.dismissals.text);
    s->taken_ms = clock_mono_ms(s->options.clock);
    took_ms = s->taken_ms - began_ms;
    s->good_for_ms = took_ms > QUICK_TAKE_MS ? took_ms * TAKE_SHARE : 0;
}
