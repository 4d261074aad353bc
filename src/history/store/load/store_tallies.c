/* The sums over all orders are tallies. An order takes out what it has added before, and adds
 * again. The changes wait in memory until store_tallies_save. */

#include "history/store/load/store_loader.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "base/histogram.h"

#define DAY_SECONDS 86400
#define TOTAL_MAX   1e13 /* a larger total is no price, and would not fit into a sum */

struct tally_change {
    struct tally_key {
        int64_t a, b, c;
        int32_t kind;
        char currency[12];
    } key;
    int64_t count;
    uint64_t amount;
};

static void tally(struct store *s, struct tally_key key, int by, int64_t amount)
{
    struct tally_change *change =
        hash_table_get(&s->loader->tallies, &key, sizeof(key), sizeof(*change));

    if (s->loader->tallies.count > s->loader->changes.count) {
        change->key = key;
        *array_add(&s->loader->changes) = change;
    }
    change->count += by;
    change->amount += (uint64_t)(by * amount);
}

/* Most orders have the same steps, so the pairs are counted once for all of them. */
struct step_list {
    int64_t count;
    size_t len;
    unsigned char entries[];
};

static void note_steps(struct store *s, const char *entries, size_t len, int by)
{
    struct step_list *list = hash_table_get(&s->loader->steps, entries, len, sizeof(*list) + len);

    if (list->len == 0) {
        memcpy(list->entries, entries, list->len = len);
        *array_add(&s->loader->step_lists) = list;
    }
    list->count += by;
}

static void tally_pairs(struct store *s, const struct step_list *list)
{
    for (struct unpacker a = unpack_begin(list->entries, list->len); unpack_has_more(&a);) {
        struct unpacker b = a;
        int64_t step = unpack_number(&a) / PAST_KINDS;

        for (unpack_number(&a); unpack_has_more(&b); unpack_number(&b))
            tally(s, (struct tally_key){step, unpack_number(&b) / PAST_KINDS, .kind = TALLY_PAIRS},
                  (int)list->count, 0);
    }
}

/* ---- by slots ---- */

static void tally_slot(struct store *s, struct slot_tally tally, int64_t ms, int by)
{
    store_slots_add(s, &s->loader->slots, tally, ms, by, 0);
}

static enum tally_kind pace_of(const struct order_past *past, size_t step)
{
    if (store_past_has_stalled(past, step, SLOW_STALL_MS))
        return TALLY_STALLED;
    return store_past_has_stalled(past, step, STALL_MS) ? TALLY_SLOW : TALLY_QUICK;
}

static void tally_group(struct store *s, const struct order_past *past, int64_t group, int by)
{
    tally_slot(s, (struct slot_tally){group, TALLY_BEGAN, past->first, 0}, past->began_ms, by);
    for (size_t n = 0; n < past->count; n++) {
        struct slot_tally tally = {group, .a = past->steps[n].status};
        int64_t at_ms = past->steps[n].at_ms;

        if (past->steps[n].is_failure) {
            tally.kind = TALLY_FAILED;
            tally.b = past->first;
            store_slots_add(s, &s->loader->slots, tally, past->began_ms, by,
                            (at_ms - past->began_ms) / 1000);
        } else if (store_past_knows(past, group, n)) {
            tally.kind = pace_of(past, n);
            tally_slot(s, tally, at_ms, by);
        }
    }
}

static void tally_shop(struct store *s, const void *bytes, size_t len, int by)
{
    struct order_past past;

    store_past_read(bytes, len, &past);
    tally_group(s, &past, WHOLE_SHOP, by);
    for (size_t n = 0; n < past.count; n++)
        tally_slot(s, (struct slot_tally){WHOLE_SHOP, TALLY_REACHED, past.steps[n].status, 0},
                   past.steps[n].at_ms, by);
}

void store_tally_groups(struct store *s, const void *bytes, size_t len,
                        const struct group_keys *groups, int by)
{
    struct order_past past;

    if (groups->count > 0 && len > 0)
        store_past_read(bytes, len, &past);
    ARRAY_EACH (group, groups) {
        tally(s, (struct tally_key){*group, .kind = TALLY_GROUPS}, by, 0);
        if (len > 0)
            tally_group(s, &past, *group, by);
    }
}

/* ---- all ---- */

void store_tally_past(struct store *s, const void *bytes, size_t len, int64_t order_kind, int by)
{
    int64_t changes = 0;
    int64_t before = 0;

    for (struct unpacker past = unpack_begin(bytes, len); unpack_has_more(&past);) {
        const char *entry = past.at;
        int64_t head = unpack_number(&past);
        int64_t value = unpack_number(&past);
        int64_t kind = head % PAST_KINDS;
        int64_t status = head / PAST_KINDS;

        if (kind == PAST_BEGINNING)
            tally_shop(s, bytes, len, by);
        if (kind == PAST_REACHED && value > DAY_SECONDS / 2)
            tally(s, (struct tally_key){status, value / DAY_SECONDS + 1, .kind = TALLY_AGES}, by,
                  0);
        if (kind == PAST_SECOND_EVENT)
            tally(s, (struct tally_key){.kind = TALLY_MOVING}, by, 0);
        if (kind == PAST_FIRST_CHANGE || kind == PAST_CHANGE)
            tally(s, (struct tally_key){status, .kind = TALLY_ENTERED}, by, changes++);
        if (kind == PAST_CHANGE)
            tally(s, (struct tally_key){before, status, value, .kind = TALLY_WAITS}, by, 0);
        if (kind == PAST_CHANGE && order_kind)
            tally(s, (struct tally_key){before, order_kind, value, .kind = TALLY_KIND_WAITS}, by,
                  0);
        if (kind == PAST_STEP) {
            note_steps(s, entry, (size_t)(past.end - entry), by);
            return;
        }
        before = status;
    }
}

void store_tallies_save(struct store *s)
{
    ARRAY_EACH (list, &s->loader->step_lists)
        tally_pairs(s, *list);
    s->loader->step_lists.count = 0;
    hash_table_release(&s->loader->steps);
    ARRAY_EACH (each, &s->loader->changes) {
        const struct tally_change *c = *each;

        if (c->count == 0 && c->amount == 0)
            continue;
        db_run(&s->db,
               "INSERT INTO tallies VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)"
               " ON CONFLICT (kind, a, b, c, currency)"
               " DO UPDATE SET count = count + ?6, amount = amount + ?7",
               DB_INT(c->key.kind), DB_INT(c->key.a), DB_INT(c->key.b), DB_INT(c->key.c),
               DB_TEXT(c->key.currency), DB_INT(c->count), DB_INT(c->amount));
        if (c->count < 0)
            db_run(&s->db,
                   "DELETE FROM tallies WHERE kind = ? AND a = ? AND b = ? AND c = ? AND count = 0",
                   DB_INT(c->key.kind), DB_INT(c->key.a), DB_INT(c->key.b), DB_INT(c->key.c));
    }
    store_slots_save(s, &s->loader->slots);
    s->loader->changes.count = 0;
    hash_table_release(&s->loader->tallies);
}

void store_tally_order(struct store *s, int64_t status, double total, const char *currency, int by)
{
    struct tally_key key = {status,
                            .kind = fabs(total) < TOTAL_MAX ? TALLY_ORDERS : TALLY_NO_TOTAL};

    for (size_t i = 0; key.kind == TALLY_ORDERS && currency && i < 11 && currency[i]; i++)
        key.currency[i] = currency[i];
    tally(s, key, by, key.kind == TALLY_ORDERS ? llround(total * MONEY_UNITS) : 0);
}

void store_tally_kind(struct store *s, int64_t status, int64_t kind, int by)
{
    if (kind)
        tally(s, (struct tally_key){status, kind, .kind = TALLY_KINDS}, by, 0);
}

void store_tally_route(struct store *s, int64_t route, int64_t status, int by)
{
    tally(s, (struct tally_key){route, status, .kind = TALLY_ROUTES}, by, 0);
}

void store_tally_fields(struct store *s, const char *names, int by)
{
    tally(s, (struct tally_key){store_names_fields(names), .kind = TALLY_FIELDS}, by, 0);
}
