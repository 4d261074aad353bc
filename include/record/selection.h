#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/field_list.h"
#include "base/strbuf.h"
#include "base/trace_settings.h"
#include "order/outcome.h"

/* A selection of refusals. The lists, --dismiss, --reopen, the redrive and the page all ask
 * selection_has, so what is listed is what is acted on. The values of one key mean "or", and
 * different keys mean "and". Pure. */

enum selection_key {
    SELECT_SERVICE, /* "" is the unknown one */
    SELECT_CAUSE,   /* see cause_contains */
    SELECT_EXACT_CAUSE,
    SELECT_ORDER,
    SELECT_REASON,
    SELECT_FIELD, /* see field_filter.h */
    SELECT_PLACE, /* of the dead letter or of the record; see selection_sort_places */
    SELECT_KEYS,
};

#define SELECTION_PLACES_MAX 100000

struct selection_values {
    const char *const *items;
    size_t count; /* 0: any */
};

/* It borrows all that it points to. A zeroed struct selects everything. */
struct selection {
    struct selection_values values[SELECT_KEYS];
    const char *shape; /* see cause_shape; NULL: any. It has no option: name its causes instead. */
    int64_t after_ms, before_ms;        /* without `before_ms` itself; 0: no limit */
    const struct trace_settings *trace; /* says where leading zeros do not count; may be NULL */
    const struct field_list *fields;    /* may be NULL without SELECT_FIELD */
};

/* A refusal as a selection sees it. A text that is not known is NULL. */
struct selectable {
    const char *id;
    const char *other_id;             /* as a redrive reads it in the dead letter */
    const char *topic;                /* of the record */
    const char *record, *dead_letter; /* see dismissal_place */
    const char *service;
    const char *cause, *wording, *error; /* see record/cause.h */
    const char *names;                   /* see order_names.h */
    enum record_reason reason;
    int64_t refused_ms;
};

bool selection_has(const struct selection *s, const struct selectable *r);

/* The same for one key alone. */
bool selection_key_has(const struct selection *s, enum selection_key key,
                       const struct selectable *r);

static inline bool selection_uses(const struct selection *s, enum selection_key key)
{
    return s->values[key].count > 0;
}

/* Returns the name of an option that narrows the selection, without dashes; NULL if none does. */
const char *selection_first_option(const struct selection *s);

const char *selection_option_name(enum selection_key key);

/* Returns the values for SELECT_PLACE, which must be sorted because there may be very many. */
struct selection_values selection_sort_places(const char **places, size_t count);

/* Appends the options that select the same, each after a blank and quoted for a shell. Times are
 * absolute, in UTC. */
void selection_add_options(const struct selection *s, struct strbuf *out);
