/* A store is brought up to date in rounds, and a round in slices. Each slice is one transaction, so
 * a monitor may be killed at any moment, and several may take turns:
 *
 *   list the files --> read their new lines --> match the guests --> derive the stale orders
 *   store_files.c      store_read.c             store_join.c         store_derive.c
 *
 * When a round ends, the answers are true as of the time at which it began. They stay so during the
 * next round, unless that finds old lines or other rules, and calls store_doubt. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "journal/action_file.h"

#define ROUND_EVERY_MS 1000 /* only a look at the folder shows that a rotated file has gone */
#define FEW_BYTES      ((int64_t)256 << 10) /* so much is read without a delay that people notice */
#define MOMENT_BYTES   ((int64_t)16 << 20)  /* so much is read in a moment */
#define READING_SHARE  75                   /* percent of a round */

void store_loader_reset(struct store *s)
{
    store_files_release(s);
    file_summary_release(s);
    store_ids_forget(s);
    s->loader->round_ms = s->loader->round_bytes = s->loader->round_orders =
        s->loader->joined_version = 0;
    s->loader->as_of_ms = 0;
    s->loader->is_caught_up = false;
}

void store_loader_reload(struct store *s)
{
    file_summary_release(s);
    store_ids_forget(s);
    s->loader->has_settled = store_state(&s->db, "has_settled");
    s->loader->has_values = store_state(&s->db, "has_values");
    store_catalog_load(s);
}

void store_loader_free(struct store_loader *loader)
{
    free(loader->files.items);
    free(loader->changes.items);
    free(loader->slots.days.items);
    store_groups_release(&loader->groups);
    free(loader->step_lists.items);
    free(loader->unsaved_packs.items);
    free(loader->unsaved_records.items);
    free(loader->unsaved_extents.items);
    story_release(&loader->story);
    free(loader);
}

void store_loader_look_again(struct store *s)
{
    s->loader->round_ms = s->loader->compare_ms = s->loader->states_due_ms = 0;
    s->loader->is_in_round = false;
}

static int percent_of(const struct store *s)
{
    int64_t read = s->loader->round_bytes - store_files_unread(s);

    if (s->loader->round_orders > 0)
        return (int)MIN(READING_SHARE + (100 - READING_SHARE) * s->loader->done_orders /
                                            s->loader->round_orders,
                        99);
    return (int)MAX(READING_SHARE * read / MAX(s->loader->round_bytes, 1), 0);
}

/* Returns NULL if there is one. A listing takes a state file by itself for a rotation. */
static const char *why_no_journal(const struct store *s)
{
    if (!s->loader->has_no_file || s->journals.count == 0)
        return NULL;
    return s->status.journals.kind != ERR_NONE ? s->status.journals.text
                                               : "all files of the journal are gone";
}

int64_t store_round_judge(struct store *s)
{
    struct store_status *status = &s->status;

    status->completeness = completeness_judge(&(struct completeness_facts){
        .no_store = status->failure.kind != ERR_NONE ? status->failure.text : NULL,
        .no_journal = why_no_journal(s),
        .holes = &status->holes,
        .as_of_ms = s->db.error ? 0 : s->loader->as_of_ms,
        .is_far_behind = s->loader->round_bytes > MOMENT_BYTES,
        .percent = percent_of(s),
        .is_recent_only = s->skips_history,
        .is_outgrown = status->is_outgrown,
        .losses = s->loader->losses});
    return s->loader->as_of_ms;
}

void store_doubt(struct store *s)
{
    s->loader->as_of_ms = 0;
    store_set_state(&s->db, "is_partial", true);
}

void store_save(struct store *s)
{
    store_facts_save(s);
    store_holes_save(s);
    file_summary_save(s);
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

static bool has_any_action(const struct store *s)
{
    ARRAY_EACH (j, &s->journals) {
        LOCAL_STRBUF path = {0};
        struct stat st;

        if (stat(action_file_path(j->path, FILE_OF_ACTIONS, &path), &st) == 0 && st.st_size > 0)
            return true;
    }
    return false;
}

/* A monitor that waits for its first journal leaves nothing in the cache. But a store that exists
 * must lose the rows of a journal that has gone, and a redrive needs the closings that
 * outlast it. */
bool store_round_has_any_file(struct store *s)
{
    bool has_any;

    s->status.journals = (struct err){0};
    s->loader->listed.since_ms = s->options.since_ms;
    ARRAY_EACH (j, &s->journals)
        journal_files_add(&s->loader->listed, j->path, &s->status.journals);
    has_any = s->loader->listed.count > 0;
    s->loader->has_no_file = !has_any;
    store_holes_find(s);
    journal_files_release(&s->loader->listed);
    return has_any || has_any_action(s) || (s->status.path && access(s->status.path, F_OK) == 0);
}

static int64_t size_of_journals(const struct store *s)
{
    int64_t size = 0;

    ARRAY_EACH (j, &s->journals) {
        struct stat st;

        if (stat(j->path, &st) == 0)
            size += st.st_size;
    }
    return size;
}

/* True if the last round has left nothing to do, and is not old. */
static bool is_recent(const struct store *s, int64_t now_ms)
{
    if (s->loader->is_in_round || s->loader->is_caught_up)
        return false;
    if (!completeness_is_read(&s->status.completeness))
        return false;
    return s->loader->round_ms && now_ms - s->loader->round_ms < ROUND_EVERY_MS;
}

bool store_round_is_due(const struct store *s, int64_t now_ms)
{
    return !is_recent(s, now_ms) || signature_of_files(s) != s->loader->signature;
}

bool store_may_rest(const struct store *s)
{
    if (store_must_recover(s) || !is_recent(s, clock_mono_ms(s->options.clock)))
        return false;
    return llabs(size_of_journals(s) - s->loader->journal_bytes) < FEW_BYTES;
}

static void begin_round(struct store *s)
{
    int64_t unread;

    s->loader->round_ms = clock_mono_ms(s->options.clock);
    s->loader->listed_ms = clock_wall_ms(s->options.clock);
    s->loader->signature = signature_of_files(s);
    s->loader->journal_bytes = size_of_journals(s);
    store_catalog_add_journals(s);
    store_holes_read_states(s);
    store_files_list(s);
    unread = store_files_unread(s);
    s->loader->round_bytes = MAX(s->loader->round_bytes, unread);
    s->loader->round_orders = s->loader->done_orders = 0;
    s->loader->has_no_file = s->loader->listed.count == 0;
    s->loader->knows_holes = false;
    s->loader->is_in_round = true;
}

static void end_round(struct store *s)
{
    s->loader->is_in_round = false;
    s->loader->is_caught_up = s->loader->has_leaving;
    if (s->loader->has_leaving)
        return;
    store_losses_sum_up(s);
    s->status.bad_lines = db_number(&s->db, "SELECT sum(bad_lines) FROM files", );
    store_set_state(&s->db, "is_partial", false);
    s->loader->as_of_ms = s->loader->listed_ms;
    s->loader->round_bytes = 0;
}

/* Returns true at the end of the round. */
bool store_round_work(struct store *s)
{
    if (!s->loader->is_in_round)
        begin_round(s);
    if (!store_read(s))
        return false;
    if (!s->loader->knows_holes)
        store_holes_find(s);
    s->loader->knows_holes = true;
    if (!store_join(s))
        return false;
    store_changes_find(s);
    if (s->loader->round_orders == 0)
        s->loader->round_orders = db_number(&s->db, "SELECT count(*) FROM stale", );
    if (!store_derive(s))
        return false;
    end_round(s);
    return !s->loader->has_leaving;
}
