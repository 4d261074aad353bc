/* The table `slots` has the tallies that count by slots of five minutes. A row has one tally for a
 * whole day in UTC, since a question reads weeks of them: three packed numbers for each slot that
 * is not empty, which are the distance from the one before, the count and the amount. */

#include "history/store/tables/store_tables.h"

struct day {
    int64_t counts[DAY_SLOTS], amounts[DAY_SLOTS];
};

bool store_slots_next(struct slot_reader *r)
{
    if (!unpack_has_more(&r->bytes))
        return false;
    r->slot += unpack_number(&r->bytes);
    r->count = unpack_number(&r->bytes);
    r->amount = unpack_number(&r->bytes);
    return true;
}

struct slot_reader store_slots_open(struct db_rows *rows, int64_t day)
{
    size_t len;
    const void *bytes = db_blob(rows, &len);

    return (struct slot_reader){.bytes = unpack_begin(bytes, len), .slot = day * DAY_SLOTS};
}

#define OF_ROW    "kind = ? AND day = ? AND a = ? AND b = ?"
#define KEY_OF(k) DB_INT((k)->kind), DB_INT((k)->c / DAY_SLOTS), DB_INT((k)->a), DB_INT((k)->b)

static void load_day(struct store *s, const struct tally_key *key, struct day *day)
{
    struct db_rows rows = db_select(&s->db, "SELECT packed FROM slots WHERE " OF_ROW, KEY_OF(key));

    if (!db_next(&rows))
        return;
    for (struct slot_reader r = store_slots_open(&rows, 0); store_slots_next(&r);) {
        day->counts[(uint64_t)r.slot % DAY_SLOTS] = r.count;
        day->amounts[(uint64_t)r.slot % DAY_SLOTS] = r.amount;
    }
}

static void save_day(struct store *s, const struct tally_key *key, const struct day *day)
{
    LOCAL_STRBUF packed = {0};
    int64_t sum = 0;

    for (int slot = 0, before = 0; slot < DAY_SLOTS; slot++) {
        if (day->counts[slot] == 0)
            continue;
        PACK_NUMBERS(&packed, slot - before, day->counts[slot], day->amounts[slot]);
        sum += day->counts[slot];
        before = slot;
    }
    if (packed.len == 0)
        db_run(&s->db, "DELETE FROM slots WHERE " OF_ROW, KEY_OF(key));
    else
        db_run(&s->db, "REPLACE INTO slots VALUES (?, ?, ?, ?, ?, ?)", KEY_OF(key), DB_INT(sum),
               DB_BLOB(packed.data, packed.len));
}

static int by_row(const void *left, const void *right)
{
    const struct tally_key *x = &(*(struct tally_change *const *)left)->key;
    const struct tally_key *y = &(*(struct tally_change *const *)right)->key;

    if (x->kind != y->kind)
        return COMPARE(x->kind, y->kind);
    if (x->c / DAY_SLOTS != y->c / DAY_SLOTS)
        return COMPARE(x->c, y->c);
    return x->a != y->a ? COMPARE(x->a, y->a) : COMPARE(x->b, y->b);
}

void store_slots_save(struct store *s, struct tally_change **changes, size_t count)
{
    array_sort_items(changes, count, sizeof(*changes), by_row);
    for (size_t first = 0, i = 0; first < count; first = i) {
        struct day day = {0};

        load_day(s, &changes[first]->key, &day);
        for (; i < count && by_row(&changes[first], &changes[i]) == 0; i++) {
            day.counts[changes[i]->key.c % DAY_SLOTS] += changes[i]->count;
            day.amounts[changes[i]->key.c % DAY_SLOTS] += (int64_t)changes[i]->amount;
        }
        save_day(s, &changes[first]->key, &day);
    }
}

void store_slots_count(struct store *s, enum tally_kind kind, int64_t first_period,
                       int64_t *periods, size_t count)
{
    const int64_t slots = ARRIVAL_PERIOD_MS / SLOT_MS;
    struct db_rows rows =
        db_select(&s->db, "SELECT day, packed FROM slots WHERE kind = ? AND day >= ?", DB_INT(kind),
                  DB_INT(first_period * slots / DAY_SLOTS));

    while (db_next(&rows)) {
        struct slot_reader r = store_slots_open(&rows, db_int(&rows));

        while (store_slots_next(&r))
            if ((uint64_t)(r.slot / slots - first_period) < count)
                periods[r.slot / slots - first_period] += r.count;
    }
}
