/* The table `slots` has the tallies that count by slots of five minutes. A row has one tally of
 * one group for a whole day in UTC, since a question reads weeks of them: three packed numbers for
 * each slot that is not empty, which are the distance from the one before, the count and the
 * amount. */

#include "history/store/tables/store_tables.h"

#include <sys/param.h>

#define CHANGED_DAYS_MAX 2048 /* they take 3.5 KB each */

struct day_change {
    struct day_key {
        struct slot_tally tally;
        int64_t day;
    } key;
    int32_t counts[DAY_SLOTS];
    int64_t amounts[DAY_SLOTS];
};

struct slot_reader store_slots_open(struct db_rows *rows, int64_t day)
{
    size_t len;
    const void *bytes = db_blob(rows, &len);

    return (struct slot_reader){.bytes = unpack_begin(bytes, len), .slot = day * DAY_SLOTS};
}

#define OF_ROW "order_group = ? AND kind = ? AND day = ? AND a = ? AND b = ?"
#define KEY_OF(k)                                                                          \
    DB_INT((k).tally.group), DB_INT((k).tally.kind), DB_INT((k).day), DB_INT((k).tally.a), \
        DB_INT((k).tally.b)

static void add_stored(struct store *s, struct day_change *day)
{
    struct db_rows rows =
        db_select(&s->db, "SELECT packed FROM slots WHERE " OF_ROW, KEY_OF(day->key));

    if (!db_next(&rows))
        return;
    for (struct slot_reader r = store_slots_open(&rows, 0); store_slots_next(&r);) {
        day->counts[(uint64_t)r.slot % DAY_SLOTS] += (int32_t)r.count;
        day->amounts[(uint64_t)r.slot % DAY_SLOTS] += r.amount;
    }
}

static void save_day(struct store *s, const struct day_change *day)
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
        db_run(&s->db, "DELETE FROM slots WHERE " OF_ROW, KEY_OF(day->key));
    else
        db_run(&s->db, "REPLACE INTO slots VALUES (?, ?, ?, ?, ?, ?, ?)", KEY_OF(day->key),
               DB_INT(sum), DB_BLOB(packed.data, packed.len));
}

/* An order that gets another step takes most of its tallies out, and adds the same again. */
static bool has_changed(const struct day_change *day)
{
    for (int slot = 0; slot < DAY_SLOTS; slot++)
        if (day->counts[slot] != 0 || day->amounts[slot] != 0)
            return true;
    return false;
}

void store_slots_save(struct store *s, struct slot_changes *changes)
{
    ARRAY_EACH (day, &changes->days) {
        if (has_changed(*day)) {
            add_stored(s, *day);
            save_day(s, *day);
        }
    }
    changes->days.count = 0;
    hash_table_release(&changes->table);
}

void store_slots_add(struct store *s, struct slot_changes *changes, struct slot_tally tally,
                     int64_t ms, int count, int64_t amount)
{
    int64_t slot = MAX(ms, 0) / SLOT_MS;
    const struct day_key key = {tally, slot / DAY_SLOTS};
    struct day_change *day;

    if (changes->days.count == CHANGED_DAYS_MAX)
        store_slots_save(s, changes);
    day = hash_table_get(&changes->table, &key, sizeof(key), sizeof(*day));
    if (changes->table.count > changes->days.count) {
        day->key = key;
        *array_add(&changes->days) = day;
    }
    day->counts[slot % DAY_SLOTS] += count;
    day->amounts[slot % DAY_SLOTS] += count * amount;
}

void store_slots_count(struct store *s, enum tally_kind kind, int64_t first_period,
                       int64_t *periods, size_t count)
{
    const int64_t slots = ARRIVAL_PERIOD_MS / SLOT_MS;
    struct db_rows rows = db_select(
        &s->db, "SELECT day, packed FROM slots WHERE order_group = 0 AND kind = ? AND day >= ?",
        DB_INT(kind), DB_INT(first_period * slots / DAY_SLOTS));

    while (db_next(&rows)) {
        struct slot_reader r = store_slots_open(&rows, db_int(&rows));

        while (store_slots_next(&r))
            if ((uint64_t)(r.slot / slots - first_period) < count)
                periods[r.slot / slots - first_period] += r.count;
    }
}
