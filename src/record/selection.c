#include "record/selection.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/rfc3339.h"
#include "base/shell_word.h"
#include "base/utf8.h"
#include "order/order_format.h"
#include "record/cause_shape.h"
#include "record/field_filter.h"
#include "record/journal_line.h"

static bool is_same(const char *text, const char *value)
{
    return text && strcmp(text, value) == 0;
}

/* A printed command has the name as it can be printed. */
static bool is_of_service(const struct selectable *r, const char *value)
{
    const char *name = r->service ? r->service : "";
    LOCAL_STRBUF printed = {0};

    if (strchr(value, '?'))
        printable_add(&printed, name, strlen(name), SIZE_MAX);
    return is_same(name, value) || is_same(printed.data, value);
}

/* The lists show the place of a record instead of an id that it lacks. */
static bool is_of_order(const struct selection *s, const struct selectable *r, const char *value)
{
    const struct trace_topic *topic =
        s->trace && r->topic ? trace_settings_find(s->trace, r->topic) : NULL;
    bool ignores_zeros = topic && topic->ignore_leading_zeros;
    char id[ORDER_ID_SIZE];

    order_id_copy(id, value);
    return is_same(r->record, id) || (r->id && order_is_same_id(r->id, id, ignores_zeros)) ||
           (r->other_id && order_is_same_id(r->other_id, value, ignores_zeros));
}

static bool has_value(const struct selection *s, enum selection_key key, const char *value,
                      const struct selectable *r)
{
    switch (key) {
    case SELECT_SERVICE:
        return is_of_service(r, value);
    case SELECT_CAUSE:
        return r->wording && cause_contains(r->wording, r->error, value);
    case SELECT_EXACT_CAUSE:
        return is_same(r->cause, value);
    case SELECT_ORDER:
        return is_of_order(s, r, value);
    case SELECT_REASON:
        return is_same(record_reason_name(r->reason), value);
    case SELECT_FIELD:
    case SELECT_PLACE:
    case SELECT_KEYS:
        break;
    }
    return false;
}

static int by_text(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool has_place(const struct selection_values *places, const char *place)
{
    return place && bsearch(&place, places->items, places->count, sizeof(place), by_text);
}

struct selection_values selection_sort_places(const char **places, size_t count)
{
    array_sort_items(places, count, sizeof(*places), by_text);
    return (struct selection_values){places, count};
}

bool selection_key_has(const struct selection *s, enum selection_key key,
                       const struct selectable *r)
{
    const struct selection_values *values = &s->values[key];

    if (values->count == 0)
        return true;
    if (key == SELECT_FIELD)
        return field_filter_passes(s->fields, values->items, values->count, r->names);
    if (key == SELECT_PLACE)
        return has_place(values, r->dead_letter) || has_place(values, r->record);
    for (size_t i = 0; i < values->count; i++)
        if (has_value(s, key, values->items[i], r))
            return true;
    return false;
}

static bool has_shape(const char *cause, const char *wanted)
{
    char shape[CAUSE_SIZE];

    cause_shape(shape, cause ? cause : "");
    return strcmp(shape, wanted) == 0;
}

bool selection_has(const struct selection *s, const struct selectable *r)
{
    if (s->shape && !has_shape(r->cause, s->shape))
        return false;
    if ((s->after_ms && r->refused_ms < s->after_ms) ||
        (s->before_ms && r->refused_ms >= s->before_ms))
        return false;
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (!selection_key_has(s, key, r))
            return false;
    return true;
}

/* ---- as options ---- */

const char *selection_option_name(enum selection_key key)
{
    static const char *const names[SELECT_KEYS] = {
        [SELECT_SERVICE] = "service",
        [SELECT_CAUSE] = "cause",
        [SELECT_EXACT_CAUSE] = "exact-cause",
        [SELECT_ORDER] = "order",
        [SELECT_REASON] = "reason",
        [SELECT_PLACE] = "refusal",
        [SELECT_FIELD] = "field",
    };

    return names[key];
}

const char *selection_first_option(const struct selection *s)
{
    if (s->shape)
        return selection_option_name(SELECT_EXACT_CAUSE);
    for (enum selection_key key = 0; key < SELECT_KEYS; key++)
        if (selection_uses(s, key))
            return selection_option_name(key);
    return s->after_ms ? "after" : s->before_ms ? "before" : NULL;
}

static void add_time(const char *option, int64_t ms, struct strbuf *out)
{
    char text[RFC3339_SIZE];

    rfc3339_format(ms, text);
    if (ms)
        strbuf_addf(out, " --%s %s", option, text);
}

void selection_add_options(const struct selection *s, struct strbuf *out)
{
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        ARRAY_EACH (value, &s->values[key]) {
            strbuf_addf(out, " --%s%c", selection_option_name(key), **value == '-' ? '=' : ' ');
            shell_word_add(out, *value);
        }
    }
    add_time("after", s->after_ms, out);
    add_time("before", s->before_ms, out);
}
