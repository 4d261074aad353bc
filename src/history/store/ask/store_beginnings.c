/* Finds the steps with which orders begin, and how far back the history of each status reaches. An
 * order without such a step is no new order, and may be the rest of one that we have forgotten.
 *
 * That matters only in a status which may follow the end of an order. There it is taken for such a
 * rest if a partition's history begins after offset 0, and the order reached its status soon after
 * that beginning: within twice the longest time that orders have needed to reach this status, or
 * within a day if that is longer. */

#include "history/store/ask/store_asker.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/time_units.h"

#define SAMPLE_ORDERS 100 /* the latest ones of a status show whether orders begin with it */
#define SAMPLE_DONE   500 /* the latest ones of an ending show which statuses orders skip */

/* Of the status in one row of the summary. */
struct sample {
    int64_t day; /* from which `reached` and `began` are counted */
    int64_t reached, began;
    int64_t first_ms; /* when the first order reached it; 0: not known */
    int64_t age_days; /* no order was older when it reached it */
    int64_t skipped;  /* by so many of the sampled done orders */
};

static struct sample *sample_of(struct store *s, struct sample *samples, int64_t status)
{
    return &samples[store_row_of(s, status) - s->asker->answers.orders.statuses];
}

static void take_samples(struct store *s, struct sample *samples)
{
    struct db_rows rows = db_select(&s->db,
                                    "SELECT kind, day, a, count FROM slots WHERE order_group = 0"
                                    " AND kind IN (?, ?) ORDER BY kind DESC, day DESC",
                                    DB_INT(TALLY_BEGAN), DB_INT(TALLY_REACHED));

    static_assert(TALLY_REACHED > TALLY_BEGAN, "the sample is chosen first");
    while (db_next(&rows)) {
        int64_t kind = db_int(&rows);
        int64_t day = db_int(&rows);
        struct sample *x = sample_of(s, samples, db_int(&rows));

        if (kind == TALLY_REACHED && x->reached < SAMPLE_ORDERS) {
            x->reached += db_int(&rows);
            x->day = day;
        } else if (kind == TALLY_BEGAN && day >= x->day) {
            x->began += db_int(&rows);
        }
    }
}

/* The slots are five minutes long, so the first order says more in a young journal. */
static void take_first_times(struct store *s, struct sample *samples)
{
    int64_t oldest_ms = db_number(&s->db, "SELECT min(began_ms) FROM order_rows", );
    struct db_rows rows = db_select(
        &s->db,
        "SELECT a, min(day), packed FROM slots WHERE order_group = 0 AND kind = ? GROUP BY a",
        DB_INT(TALLY_REACHED));

    while (db_next(&rows)) {
        struct sample *x = sample_of(s, samples, db_int(&rows));
        struct slot_reader first = store_slots_open(&rows, db_int(&rows));

        if (store_slots_next(&first) && (!x->first_ms || first.slot * SLOT_MS < x->first_ms))
            x->first_ms = first.slot * SLOT_MS;
    }
    for (int row = 0; row < STATUS_ROWS; row++)
        samples[row].first_ms = MAX(samples[row].first_ms, oldest_ms);
}

/* What is left of an order without any status may have come at any step. */
static void take_ages(struct store *s, struct sample *samples)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT a, max(b) FROM tallies WHERE kind = ? GROUP BY a", DB_INT(TALLY_AGES));
    struct sample *none = &samples[STATUS_ROW_NONE];

    while (db_next(&rows)) {
        struct sample *x = sample_of(s, samples, db_int(&rows));
        int64_t days = db_int(&rows);

        x->age_days = MAX(x->age_days, days);
        none->age_days = MAX(none->age_days, days);
    }
}

/* Kafka or logrotate has deleted records. A question that leaves out the older lines itself would
 * otherwise find hardly any order overdue. */
static bool is_history_cut(struct store *s)
{
    return !s->options.since_ms && !s->skips_history &&
           db_number(&s->db, "SELECT 1 FROM extents GROUP BY topic, part HAVING min(first) > 0", );
}

/* The first known event of an old order may be any. So a status is a beginning only if most of its
 * orders begin with it, and a final one only where orders have a single event. Returns since when
 * beginnings are known; 0 if orders have none. */
static int64_t mark_beginnings(struct order_summary *r, const struct sample *samples)
{
    struct status_summary *none = &r->statuses[STATUS_ROW_NONE];
    bool are_single = 2 * r->moving < r->orders;
    int64_t since_ms = 0;

    for (int i = 0; i <= STATUS_ROW_OTHER; i++) {
        struct status_summary *row = &r->statuses[i];
        const struct sample *x = &samples[i];

        row->is_beginning =
            x->began > 0 && 2 * x->began >= x->reached && (are_single || !row->is_final);
        if (!row->is_beginning)
            continue;
        r->beginnings |= status_bit(row->number);
        since_ms = since_ms ? MIN(since_ms, x->first_ms) : x->first_ms;
    }
    none->is_beginning = 2 * none->orders > r->orders;
    return none->is_beginning || r->statuses[STATUS_ROW_OTHER].is_beginning ? 0 : since_ms;
}

/* Returns how many orders it has sampled. They are done, and have a known beginning. */
static int64_t take_skips(struct store *s, const struct order_summary *r, struct sample *samples)
{
    int64_t done = 0;

    for (int end = 0; end < r->status_count; end++) {
        struct db_rows rows;

        if (r->statuses[end].ending != ENDING_DONE)
            continue;
        rows = db_select(
            &s->db,
            "SELECT reached, count(*) FROM (SELECT reached FROM order_rows WHERE status = ?"
            " ORDER BY since_ms DESC LIMIT ?) WHERE reached & ? GROUP BY 1",
            DB_INT(r->statuses[end].number), DB_INT(SAMPLE_DONE), DB_INT(r->beginnings));
        while (db_next(&rows)) {
            int64_t reached = db_int(&rows);
            int64_t count = db_int(&rows);

            done += count;
            for (int row = 0; row < r->status_count; row++)
                samples[row].skipped += reached & status_bit(r->statuses[row].number) ? 0 : count;
        }
    }
    return done;
}

/* An invoice is paid after the delivery. If that takes longer than the history is, the only sign is
 * that done orders lack the payment. */
static bool may_follow_end(const struct order_summary *r, int row, int64_t skipped, int64_t done)
{
    int64_t by_mistake = r->statuses[row].entered / 400; /* a few events have a wrong time */

    if (row >= r->status_count || done == 0 || 20 * skipped > done)
        return true;
    for (int end = 0; end < r->status_count; end++)
        if (r->statuses[end].is_final && r->steps[end][row].later > by_mistake)
            return true;
    return false;
}

void store_take_beginnings(struct store *s)
{
    struct order_summary *r = &s->asker->answers.orders;
    struct sample *samples = mem_alloc_array(STATUS_ROWS, sizeof(*samples));
    int64_t since_ms, done;
    bool is_cut;

    take_samples(s, samples);
    take_first_times(s, samples);
    take_ages(s, samples);
    since_ms = mark_beginnings(r, samples);
    r->history_from_ms = db_number(&s->db, "SELECT min(first_ms) FROM files WHERE first_ms > 0", );
    r->is_history_cut = is_history_cut(s);
    is_cut = since_ms > 0 && r->is_history_cut;
    done = is_cut ? take_skips(s, r, samples) : 0;
    for (int i = 0; i < STATUS_ROWS; i++) {
        r->statuses[i].history_ms = s->asker->now_ms - samples[i].first_ms;
        /* Twice the age, because the history hides the oldest orders. */
        if (is_cut && may_follow_end(r, i, samples[i].skipped, done))
            r->statuses[i].cut_until_ms = since_ms + MAX(2 * samples[i].age_days, 1) * DAY_MS;
    }
    free(samples);
}
