/* Which groups of orders the store tallies. Each has rows of its own in the table `slots`, so a
 * field with thousands of values must not give as many groups.
 *
 * A field is *crowded* from its first value beyond FIELD_GROUPS_MAX on, and its tallies are
 * deleted. When orders have lost values, as with their journal files, store_groups_review counts
 * the values again. The tallies therefore do not depend on what the store has once had. */

#include "history/store/load/store_loader.h"

#include <stdlib.h>
#include <string.h>

#define ALL_FIELDS ((1U << FIELD_LIST_MAX) - 1)

static unsigned bit_of(const struct order_name *name)
{
    return order_name_is_field(name) ? 1U << (name->kind - NAME_FIELD) : 0;
}

/* Returns false if the field has no room for another value. */
static bool admit(struct group_keys known[FIELD_LIST_MAX], int64_t key)
{
    struct group_keys *of_field = &known[order_group_field(key)];

    if (group_keys_have(of_field, key))
        return true;
    if (of_field->count == FIELD_GROUPS_MAX)
        return false;
    *array_add(of_field) = key;
    return true;
}

void store_groups_load(struct store *s)
{
    struct tallied_groups *g = &s->loader->groups;
    struct db_rows rows =
        db_select(&s->db, "SELECT a FROM tallies WHERE kind = ?", DB_INT(TALLY_GROUPS));

    g->crowded = (unsigned)store_state(&s->db, "crowded_fields");
    g->needs_review = store_state(&s->db, "groups_need_review");
    for (int field = 0; field < FIELD_LIST_MAX; field++)
        g->known[field].count = 0;
    while (db_next(&rows)) {
        int64_t key = db_int(&rows);

        if (key >= order_group_first_key(0) && key < order_group_first_key(FIELD_LIST_MAX))
            admit(g->known, key);
    }
}

static const struct group_keys *groups_among(struct store *s, const char *names, unsigned fields)
{
    struct tallied_groups *g = &s->loader->groups;

    g->of_order.count = 0;
    for (struct order_name name; order_names_next(&names, &name);) {
        int64_t key;

        if (!(bit_of(&name) & fields & ~g->crowded))
            continue;
        key = order_group_key(&name);
        if (!admit(g->known, key)) {
            g->crowded |= bit_of(&name);
            g->needs_review = true; /* one of the known values may have gone meanwhile */
        } else if (!group_keys_have(&g->of_order, key)) {
            *array_add(&g->of_order) = key;
        }
    }
    return &g->of_order;
}

const struct group_keys *store_groups_of(struct store *s, const char *names)
{
    return groups_among(s, names, ALL_FIELDS);
}

static bool has_name(const char *names, const struct order_name *wanted)
{
    for (struct order_name name; order_names_next(&names, &name);)
        if (name.kind == wanted->kind && name.len == wanted->len &&
            memcmp(name.text, wanted->text, name.len) == 0)
            return true;
    return false;
}

void store_groups_note_change(struct store *s, const char *before, const char *now)
{
    struct tallied_groups *g = &s->loader->groups;

    for (struct order_name name; !g->needs_review && order_names_next(&before, &name);)
        g->needs_review = (bit_of(&name) & g->crowded) && !has_name(now, &name);
}

void store_groups_save(struct store *s)
{
    const struct tallied_groups *g = &s->loader->groups;

    store_set_state(&s->db, "groups_need_review", g->needs_review);
    if (!store_set_state(&s->db, "crowded_fields", g->crowded))
        return;
    for (int field = 0; field < FIELD_LIST_MAX; field++) {
        int64_t first = order_group_first_key(field);
        int64_t end = order_group_first_key(field + 1);

        if (!(g->crowded >> field & 1))
            continue;
        db_run(&s->db, "DELETE FROM slots WHERE order_group >= ? AND order_group < ?",
               DB_INT(first), DB_INT(end));
        db_run(&s->db, "DELETE FROM tallies WHERE kind = ? AND a >= ? AND a < ?",
               DB_INT(TALLY_GROUPS), DB_INT(first), DB_INT(end));
    }
}

/* Returns those of the fields that have few enough values. A few orders show that a name or an
 * address has too many. */
static unsigned find_room(struct store *s, unsigned fields)
{
    struct group_keys seen[FIELD_LIST_MAX] = {0};
    struct db_rows rows = db_select(&s->db, "SELECT names FROM order_rows", );

    while (fields && db_next(&rows)) {
        const char *names = db_text(&rows);

        for (struct order_name name; order_names_next(&names, &name);)
            if ((bit_of(&name) & fields) && !admit(seen, order_group_key(&name)))
                fields &= ~bit_of(&name);
    }
    for (int field = 0; field < FIELD_LIST_MAX; field++)
        free(seen[field].items);
    return fields;
}

static void tally_again(struct store *s, unsigned fields)
{
    struct db_rows rows = db_select(&s->db, "SELECT names, past FROM order_rows", );

    while (db_next(&rows)) {
        const struct group_keys *groups = groups_among(s, db_text(&rows), fields);
        size_t len;
        const void *past = db_blob(&rows, &len);

        store_tally_groups(s, past, len, groups, 1);
    }
    store_tallies_save(s);
}

void store_groups_review(struct store *s)
{
    struct tallied_groups *g = &s->loader->groups;
    unsigned with_room;

    if (!g->needs_review)
        return;
    store_groups_load(s);
    with_room = find_room(s, g->crowded);
    g->crowded &= ~with_room;
    g->needs_review = false;
    if (with_room)
        tally_again(s, with_room);
    store_groups_save(s);
}

void store_groups_release(struct tallied_groups *g)
{
    for (int field = 0; field < FIELD_LIST_MAX; field++)
        free(g->known[field].items);
    free(g->of_order.items);
}
