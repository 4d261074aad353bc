/* A journal file that is deleted takes its open refusals and its waiting records with it, and their
 * alarms end although nobody has dealt with them. So the store remembers how many they were, for a
 * week. It keeps nothing about the orders: only the two numbers, and the period of the file, by
 * which it notices that the file was only edited, or is back. */

#include "monitor/store/store_internal.h"

#include <sys/param.h>

#define KEPT_MS   (7 * INT64_C(86400000))
#define RECENT_MS INT64_C(3600000)

/* Some records nearly always wait for a moment. Old commits would make a loss of them. */
static bool knows_commits(const struct store *s)
{
    int64_t newest_ms = 0;

    ARRAY_EACH (f, &s->files)
        newest_ms = MAX(newest_ms, f->last_ms);
    return s->is_caught_up || clock_wall_ms(s->options.clock) - newest_ms < RECENT_MS;
}

struct losses store_losses_of(struct store *s, const struct store_file *gone)
{
    return (struct losses){
        .refusals = db_number(
            &s->db, "SELECT count(*) FROM refusal_rows WHERE state < 2 AND line >= ? AND line < ?",
            LINES_OF(gone->number)),
        .waiting = store_services_count_waiting(s, gone->number)};
}

void store_losses_note(struct store *s, const struct store_file *gone)
{
    struct losses lost = store_losses_of(s, gone);

    if (!knows_commits(s))
        lost.waiting = 0;
    if (lost.refusals + lost.waiting > 0)
        db_run(&s->db, "INSERT INTO losses VALUES (?, ?, ?, ?, ?, ?)", DB_INT(gone->journal),
               DB_INT(gone->first_ms), DB_INT(gone->last_ms),
               DB_INT(clock_wall_ms(s->options.clock)), DB_INT(lost.refusals),
               DB_INT(lost.waiting));
}

void store_losses_sum_up(struct store *s)
{
    struct db_rows rows;

    db_run(&s->db,
           "DELETE FROM losses WHERE gone_ms <= ? OR EXISTS (SELECT * FROM files f"
           " WHERE f.journal = losses.journal AND (f.first_ms = losses.first_ms"
           " OR f.first_ms < losses.last_ms AND f.last_ms > losses.first_ms))",
           DB_INT(clock_wall_ms(s->options.clock) - KEPT_MS));
    rows = db_select(&s->db, "SELECT sum(refusals), sum(waiting) FROM losses", );
    if (!db_next(&rows))
        return;
    s->losses.refusals = db_int(&rows);
    s->losses.waiting = db_int(&rows);
}
