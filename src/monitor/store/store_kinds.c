/* Which kinds of orders the store tells apart. Each has tallies of its own, so a field with
 * thousands of values must not give as many kinds. Those that come first are kept. */

#include "monitor/store/store_internal.h"

#include <string.h>

#include "record/field_filter.h"

int store_kind_field(const struct store_options *o)
{
    const char *name = o->waits.kind_field;

    return name ? field_filter_find(o->fields, name, strlen(name)) : -1;
}

static bool is_known(const struct known_kinds *known, int64_t kind)
{
    ARRAY_EACH (each, known)
        if (*each == kind)
            return true;
    return false;
}

static bool has_limit(const struct store *s, int64_t kind)
{
    const char *rest = s->options.waits.overdue_after;

    for (struct limit limit; limit_list_next(&rest, &limit);)
        if (kind_key(limit.kind, limit.kind_len) == kind)
            return true;
    return false;
}

uint64_t store_kinds_hash(const struct store *s)
{
    const char *rest = s->options.waits.overdue_after;
    uint64_t sum = (uint64_t)s->catalog.kind_field + 1;

    for (struct limit limit; limit_list_next(&rest, &limit);)
        sum += (uint64_t)kind_key(limit.kind, limit.kind_len);
    return sum;
}

void store_kinds_forget(struct store *s)
{
    db_run(&s->db, "UPDATE order_rows SET order_kind = 0 WHERE order_kind != 0", );
    db_run(&s->db, "DELETE FROM tallies WHERE kind IN (?, ?)", DB_INT(TALLY_KINDS),
           DB_INT(TALLY_KIND_WAITS));
}

void store_kinds_load(struct store *s)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT DISTINCT b FROM tallies WHERE kind = ? AND count > 0", DB_INT(TALLY_KINDS));

    s->kinds.count = 0;
    while (db_next(&rows))
        *array_add(&s->kinds) = db_int(&rows);
}

int64_t store_kinds_admit(struct store *s, int64_t kind)
{
    if (kind == 0 || is_known(&s->kinds, kind))
        return kind;
    if (s->kinds.count >= KINDS_MAX && !has_limit(s, kind))
        return 0;
    *array_add(&s->kinds) = kind;
    return kind;
}

const char *store_kinds_unknown(struct store *s, size_t *len)
{
    const char *rest = s->options.waits.overdue_after;

    store_kinds_load(s);
    for (struct limit limit; limit_list_next(&rest, &limit);) {
        *len = limit.kind_len;
        if (*len > 0 && !is_known(&s->kinds, kind_key(limit.kind, *len)))
            return limit.kind;
    }
    return NULL;
}
