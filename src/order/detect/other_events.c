/* A skipped record never reaches the handler, so a wrong proposal could lose orders. A type is
 * therefore proposed only if nothing connects it with an order: no record of that type has an id,
 * its name does not say "order", and none mentions the id of an order in the sample. */

#include "order/detect/other_events.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "order/detect/order_detect.h"
#include "order/skip_list.h"

#define LIST_MAX_BYTES 1000 /* the setting must stay valid if the statuses are free text */

/* ---- the sample ---- */

static const char *copy_bytes(struct arena *arena, const char *bytes, size_t len)
{
    return bytes ? arena_strndup(arena, bytes, len) : NULL;
}

void other_events_add(struct other_events *o, const struct message *m)
{
    struct header *headers = arena_alloc(&o->arena, m->header_count * sizeof(*headers));

    for (size_t i = 0; i < m->header_count; i++) {
        headers[i] = m->headers[i];
        headers[i].name = arena_strdup(&o->arena, headers[i].name);
        headers[i].value = copy_bytes(&o->arena, headers[i].value, headers[i].value_len);
    }
    *array_add(&o->records) = (struct message){
        .key = copy_bytes(&o->arena, m->key, m->key_len),
        .key_len = m->key_len,
        .value = copy_bytes(&o->arena, m->value, m->value_len),
        .value_len = m->value_len,
        .headers = headers,
        .header_count = m->header_count,
        .schema = m->schema,
        .key_schema = m->key_schema,
    };
}

void other_events_release(struct other_events *o)
{
    free(o->records.items);
    arena_release(&o->arena);
    *o = (struct other_events){0};
}

/* ---- what connects a type with orders ---- */

/* A record as the format reads it. Each text may be NULL. */
struct reading {
    const char *status, *id;
    bool is_order;
    const char *key, *value; /* only if it is no order */
};

static struct reading read_record(const struct message *m, const struct order_format *format,
                                  struct arena *arena)
{
    struct arena scratch = {0};
    struct order_facts facts;
    struct reading r = {0};

    if (!m->value)
        return r;
    r.is_order = format->read(format, m, &scratch, &facts, NULL) == RECORD_REASON_NONE;
    r.status = arena_strdup(arena, facts.status);
    if (r.is_order) {
        r.id = arena_strdup(arena, facts.id);
    } else {
        r.key = arena_strdup(arena, order_key_id(m, &scratch));
        r.value = copy_bytes(arena, facts.body, facts.body_len);
    }
    arena_release(&scratch);
    return r;
}

static bool are_digits(char a, char b)
{
    return isdigit((unsigned char)a) && isdigit((unsigned char)b);
}

/* The id 1001 is in ORD-1001, but not in a timestamp that happens to have these digits. */
static bool mentions(const char *text, const char *id)
{
    size_t len = strlen(id);

    for (const char *at = text; at && len > 0 && (at = strcasestr(at, id)); at++) {
        bool begins_in_number = at > text && are_digits(at[-1], at[0]);

        if (!begins_in_number && !are_digits(at[len - 1], at[len]))
            return true;
    }
    return false;
}

static bool is_about_order(const struct reading *r, const struct reading *all, size_t count)
{
    if (r->is_order)
        return true;
    for (size_t i = 0; i < count; i++)
        if (all[i].id && (mentions(r->key, all[i].id) || mentions(r->value, all[i].id)))
            return true;
    return false;
}

static bool has_status(const struct reading *r, const char *status)
{
    return r->status && strcmp(r->status, status) == 0;
}

/* True for the first record of such a type. */
static bool begins_other_type(size_t at, const struct reading *all, size_t count)
{
    const char *status = all[at].status;

    if (!status || !skip_list_can_name(status))
        return false;
    if (strcasestr(status, "order") || order_names_has_order_word(status))
        return false;
    for (size_t i = 0; i < count; i++)
        if (has_status(all + i, status) && (i < at || is_about_order(all + i, all, count)))
            return false;
    return true;
}

void other_events_find(struct other_events *o, const struct order_format *format,
                       struct event_types *out)
{
    size_t count = o->records.count;
    struct reading *all = arena_alloc(&o->arena, count * sizeof(*all));
    bool has_order = false;
    size_t bytes = 0;

    for (size_t i = 0; i < count; i++) {
        all[i] = read_record(&o->records.items[i], format, &o->arena);
        has_order |= all[i].id != NULL;
    }
    /* Without any id, the path is wrong. An invalid built-in order is a broken order. */
    if (!has_order || format->kind == ORDER_BUILTIN)
        return;
    for (size_t i = 0; i < count && bytes < LIST_MAX_BYTES; i++) {
        if (!begins_other_type(i, all, count))
            continue;
        *array_add(out) = all[i].status;
        bytes += strlen(all[i].status) + strlen(", ");
    }
}

void event_types_write(const struct event_types *types, struct strbuf *out)
{
    for (size_t i = 0; i < types->count; i++) {
        strbuf_adds(out, i > 0 ? ", " : "");
        yaml_string(out, types->items[i]);
    }
}
