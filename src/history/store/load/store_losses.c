/* A journal file that is deleted takes its open refusals and its waiting records with it, and their
 * alarms end although nobody has dealt with them. So the store remembers how many they were: a
 * tracker's refusals until a person dismisses them, and the rest for a week. It keeps nothing about
 * the orders, but only what shows that they are back:
 *
 *   the period of the file    The file was only edited, or has been restored.
 *   their offsets             A trace has read them from Kafka again, as after --read-again.
 *
 * No journal can tell this again, so a new store inherits it from the others, whatever version they
 * have. The two tables are the same if STORED BY 0.7.0. */

#include "history/store/load/store_loader.h"

#include <sys/param.h>

#define KEPT_MS   (7 * INT64_C(86400000))
#define RECENT_MS INT64_C(3600000)

/* Some records nearly always wait for a moment. Old commits would make a loss of them. */
static bool knows_commits(const struct store *s)
{
    int64_t newest_ms = 0;

    ARRAY_EACH (f, &s->loader->files)
        newest_ms = MAX(newest_ms, f->last_ms);
    return s->loader->is_caught_up || clock_wall_ms(s->options.clock) - newest_ms < RECENT_MS;
}

bool store_losses_has_any(struct store *s, const struct store_file *gone)
{
    ARRAY_EACH (log, &s->catalog->topics.logs)
        if (store_services_waiting_in(s, *log, gone->number).count > 0)
            return true;
    return db_number(&s->db,
                     "SELECT 1 FROM refusal_rows WHERE state < 2 AND line >= ? AND line < ?",
                     LINES_OF(gone->number));
}

static void note_waiting(struct store *s, const struct store_file *gone)
{
    ARRAY_EACH (log, &s->catalog->topics.logs) {
        struct offset_range waiting = store_services_waiting_in(s, *log, gone->number);

        if (waiting.count > 0)
            db_run(&s->db, "INSERT INTO lost_offsets VALUES (?, ?, ?, ?, ?, 0, ?)",
                   DB_INT(gone->number), DB_TEXT((*log)->topic->facts.name),
                   DB_INT((*log)->partition), DB_INT(waiting.first), DB_INT(waiting.next),
                   DB_INT(waiting.count));
    }
}

void store_losses_note(struct store *s, const struct store_file *gone)
{
    if (!store_losses_has_any(s, gone))
        return;
    db_run(&s->db, "INSERT OR IGNORE INTO losses SELECT ?, ?, ?, ?, ?, max(n) FROM files",
           DB_INT(gone->number), DB_INT(gone->journal), DB_INT(gone->first_ms),
           DB_INT(gone->last_ms), DB_INT(clock_wall_ms(s->options.clock)));
    if (!db_has_changed(&s->db))
        return;
    db_run(&s->db,
           "INSERT INTO lost_offsets SELECT ?, letter_topic, letter_partition, letter_offset,"
           " letter_offset + 1, 1, 0 FROM refusal_rows WHERE state < 2 AND line >= ? AND line < ?",
           DB_INT(gone->number), LINES_OF(gone->number));
    if (knows_commits(s))
        note_waiting(s, gone);
}

/* Kafka deletes the oldest records first, so the start of a range may remain lost. The files that
 * were there before the loss do not count: they may be about a recreated topic. An inherited
 * loss has no `newest_file`. */
static void shorten_by_new_files(struct store *s)
{
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT l.file, topic, part, min(first), max(next) FROM losses l"
                  " CROSS JOIN files f ON f.journal = l.journal"
                  " AND coalesce(f.n > l.newest_file, f.first_ms > l.gone_ms)"
                  " CROSS JOIN extents x ON x.file = f.n WHERE f.is_trace GROUP BY 1, 2, 3", );

    while (db_next(&rows)) {
        int64_t file = db_int(&rows);
        const char *topic = db_text(&rows);
        int64_t partition = db_int(&rows);
        int64_t first = db_int(&rows);

        db_run(&s->db,
               "UPDATE lost_offsets SET next = ?4 WHERE file = ?1 AND topic = ?2 AND part = ?3"
               " AND next > ?4 AND next <= ?5",
               DB_INT(file), DB_TEXT(topic), DB_INT(partition), DB_INT(first),
               DB_INT(db_int(&rows)));
    }
}

void store_losses_sum_up(struct store *s)
{
    const struct action *dismissal = store_actions(s)->last_of_kind[ACTION_LOSSES_DISMISSED];
    struct db_rows rows;

    db_run(&s->db,
           "DELETE FROM losses WHERE gone_ms <= ? AND (EXISTS (SELECT * FROM files f"
           " WHERE f.journal = losses.journal AND is_trace) OR NOT EXISTS (SELECT * FROM"
           " lost_offsets o WHERE o.file = losses.file AND refusals))"
           " OR EXISTS (SELECT * FROM files f"
           " WHERE f.journal = losses.journal AND (f.first_ms = losses.first_ms"
           " OR f.first_ms < losses.last_ms AND f.last_ms > losses.first_ms))",
           DB_INT(clock_wall_ms(s->options.clock) - KEPT_MS));
    shorten_by_new_files(s);
    db_run(&s->db,
           "DELETE FROM lost_offsets WHERE next <= first"
           " OR file NOT IN (SELECT file FROM losses WHERE gone_ms > ?)",
           DB_INT(dismissal ? dismissal->at_ms : INT64_MIN));
    rows = db_select(&s->db,
                     "SELECT sum(refusals), sum(min(waiting, next - first)) FROM lost_offsets", );
    if (!db_next(&rows))
        return;
    s->loader->losses.refusals = db_int(&rows);
    s->loader->losses.waiting = db_int(&rows);
}

/* ---- the losses of another store ---- */

static void inherit_offsets(struct store *s, struct db *other, int64_t its_file, int64_t file)
{
    struct db_rows rows = db_select(
        other,
        "SELECT topic, part, first, next, refusals, waiting FROM lost_offsets WHERE file = ?",
        DB_INT(its_file));

    while (db_next(&rows)) {
        const char *topic = db_text(&rows);
        int64_t partition = db_int(&rows);
        int64_t first = db_int(&rows);
        int64_t next = db_int(&rows);
        int64_t refusals = db_int(&rows);
        int64_t waiting = db_int(&rows);

        db_run(&s->db, "INSERT INTO lost_offsets VALUES (?, ?, ?, ?, ?, ?, ?)", DB_INT(file),
               DB_TEXT(topic), DB_INT(partition), DB_INT(first), DB_INT(next), DB_INT(refusals),
               DB_INT(waiting));
    }
}

/* The lost file gets a negative number, which no file of this store will have. */
static void inherit_loss(struct store *s, struct db_rows *row)
{
    int64_t file = db_number(&s->db, "SELECT min(file) FROM losses WHERE file < 0", ) - 1;
    int64_t its_file = db_int(row);
    const char *journal = db_text(row);
    int64_t first_ms = db_int(row);
    int64_t last_ms = db_int(row);
    int64_t gone_ms = db_int(row);

    db_run(&s->db, "INSERT OR IGNORE INTO journals (path) VALUES (?)", DB_TEXT(journal));
    db_run(&s->db,
           "INSERT INTO losses SELECT ?1, n, ?2, ?3, ?4, NULL FROM journals WHERE path = ?5"
           " AND NOT EXISTS (SELECT * FROM losses WHERE journal = n AND first_ms = ?2)",
           DB_INT(file), DB_INT(first_ms), DB_INT(last_ms), DB_INT(gone_ms), DB_TEXT(journal));
    if (db_has_changed(&s->db))
        inherit_offsets(s, row->db, its_file, file);
}

void store_losses_inherit(void *store, const char *path)
{
    struct db other;
    struct db_rows rows;

    db_open(&other, path);
    rows = db_select(&other,
                     "SELECT file, path, first_ms, last_ms, gone_ms FROM losses"
                     " JOIN journals ON n = journal", );
    while (db_next(&rows))
        inherit_loss(store, &rows);
    db_close(&other);
}
