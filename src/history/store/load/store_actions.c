/* What people have done. The lines of the two files stay in memory, and only their effect on the
 * orders is saved. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"
#include "journal/action_file.h"

const struct actions *store_dismissals(const struct store *s)
{
    return &s->dismissals;
}

const struct actions *store_actions(const struct store *s)
{
    return &s->actions;
}

/* Returns the consumer group that the tracker of a journal has now, or NULL. */
static const char *group_of(struct store *s, const struct store_journal *j)
{
    size_t row = (size_t)store_catalog_journal(s, (size_t)(j - s->journals.items)) - 1;

    return row < s->journal_rows.count ? s->journal_rows.items[row].group : NULL;
}

/* Returns false if a file no longer begins with the lines that it had. */
static bool add_new_lines(struct store *s, enum action_file file, struct actions *all,
                          struct err *problem)
{
    *problem = (struct err){0};
    ARRAY_EACH (j, &s->journals) {
        all->source = j->action_files[file].source;
        all->source.number = (int)(j - s->journals.items);
        all->source.present_group = group_of(s, j);
        action_file_read(j->path, file, all, problem);
        j->action_files[file].source = all->source;
        if (all->source.passed != all->source.added)
            return false;
    }
    return true;
}

/* Returns true if a file has changed. */
static bool read_files(struct store *s, enum action_file file, struct actions *all,
                       struct err *problem)
{
    bool has_changed = false, has_other_group = false;

    ARRAY_EACH (j, &s->journals) {
        const char *group = group_of(s, j); /* each line is given it */
        uint64_t group_hash = group ? stable_hash(0, group, strlen(group)) : 0;
        uint64_t version = action_file_version(j->path, file);
        struct store_action_file *known = &j->action_files[file];

        has_changed |= version != known->version;
        has_other_group |= known->version && group_hash != known->group_hash;
        known->version = version;
        known->group_hash = group_hash;
    }
    if (!has_changed && !has_other_group)
        return false;
    store_answers_expire(s);
    if (has_other_group || !add_new_lines(s, file, all, problem)) {
        actions_release(all);
        ARRAY_EACH (j, &s->journals)
            j->action_files[file].source = (struct action_source){0};
        add_new_lines(s, file, all, problem);
    }
    return true;
}

/* A dead letter without an id joins an order by its original, and leaves it when that line goes. */
static bool has_its_refusal(struct store *s, int64_t order, const struct action *a)
{
    return db_number(&s->db, "SELECT 1 FROM refusal_rows WHERE order_n = ? AND refused_ms = ?",
                     DB_INT(order), DB_INT(a->failed_ms));
}

/* Returns false if the line may be about a record whose order it does not name. */
static bool mark_order(struct store *s, const struct action *a)
{
    char key[ORDER_ID_SIZE];
    int64_t order;

    if (action_is_about_events(a->kind) || action_is_about_pause(a->kind))
        return true; /* only the journal says what has come of it */
    if (a->kind == ACTION_CLOSED)
        statuses_get(&s->catalog->statuses, NULL, STATUS_CLOSED);
    if (a->kind == ACTION_DISMISSED)
        statuses_get(&s->catalog->statuses, NULL, STATUS_UNPROCESSED);
    fact_key_of(key, a->id ? a->id : "");
    order = store_ids_find(s, key);
    if (order)
        db_run(&s->db, "INSERT OR IGNORE INTO stale VALUES (?)", DB_INT(order));
    if (a->kind == ACTION_DISMISSED || a->kind == ACTION_REOPENED)
        return has_its_refusal(s, order, a);
    return order != 0 || action_is_order_rule(a->kind);
}

/* The state has the hash of the lines that the orders have seen. If no change leads back to it,
 * somebody may have edited a file. */
static bool mark_new_lines(struct store *s, const struct actions *all, const char *state)
{
    uint64_t seen = (uint64_t)store_state(&s->db, state);
    uint64_t hash = all->hash;
    bool are_all_known = true;

    store_set_state(&s->db, state, hash);
    for (size_t i = all->changes.count; hash != seen && i-- > 0;) {
        are_all_known &= mark_order(s, all->changes.items[i].action);
        hash = all->changes.items[i].hash;
    }
    if (hash == seen)
        return !are_all_known;
    if (s->catalog->statuses.closed)
        db_run(&s->db, "INSERT OR IGNORE INTO stale SELECT n FROM order_rows WHERE status = ?",
               DB_INT(s->catalog->statuses.closed->number));
    return true;
}

bool store_actions_read(struct store *s)
{
    bool concerns_others;

    read_files(s, FILE_OF_DISMISSALS, &s->dismissals, &s->status.dismissals);
    if (read_files(s, FILE_OF_ACTIONS, &s->actions, &s->status.actions)) {
        free(s->status.lost_rules.items);
        s->status.lost_rules = lost_rules_find(&s->actions);
    }
    concerns_others = mark_new_lines(s, &s->dismissals, "dismissals");
    return mark_new_lines(s, &s->actions, "actions") || concerns_others;
}

/* ---- the redrive of a monitor ---- */

void store_note_redrive(struct store *s, struct noted_redrive redrive)
{
    if (!store_begin(s, true))
        return;
    store_set_state(&s->db, "redrive_ms", (uint64_t)redrive.started_ms);
    store_set_state(&s->db, "redrive_records", (uint64_t)redrive.records);
    db_end(&s->db);
}

struct noted_redrive store_noted_redrive(struct store *s)
{
    struct noted_redrive redrive = {0};

    if (!store_begin(s, false))
        return redrive;
    redrive.started_ms = store_state(&s->db, "redrive_ms");
    redrive.records = store_state(&s->db, "redrive_records");
    db_end(&s->db);
    return redrive;
}
