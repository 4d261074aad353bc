#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/err.h"
#include "base/hash_table.h"
#include "base/rfc3339.h"
#include "base/strbuf.h"
#include "order/outcome.h"
#include "record/filters/file_rows.h"
#include "settings/field_list.h"
#include "settings/trace_settings.h"

/* A selection of orders or refusals: the values that were given for each filter. The command line,
 * the routes, the screen and the actions all use it, so what is listed is what is acted on. The
 * values of one filter mean "or", and different filters mean "and", as do different fields. Some
 * filters keep only their last value: see last_in_url and last_option. Pure. */

/* Each has a row in filter_table.c. Options are listed and printed in this order. */
enum selection_key {
    SELECT_SERVICE,
    SELECT_CAUSE,
    SELECT_EXACT_CAUSE,
    SELECT_SUMMARY,
    SELECT_SHAPE,
    SELECT_RESPONSE,
    SELECT_ORDER,
    SELECT_REASON,
    SELECT_FIELD,
    SELECT_PLACE,
    SELECT_ROW,
    SELECT_STATUS,
    SELECT_CUSTOMER,
    SELECT_MIN_TOTAL,
    SELECT_MAX_TOTAL,
    SELECT_AFTER,
    SELECT_BEFORE,
    SELECT_PERHAPS_CORRECTED,
    SELECT_OPEN,
    SELECT_OVERDUE,
    SELECT_WAITS_FOR,
    SELECT_INCIDENT,
    SELECT_KEYS,
};

#define SELECTION_PLACES_MAX 100000

/* Texts as the filter's parser writes them. A filter without an operand has the one value "". */
struct selection_values {
    const char *const *items;
    size_t count; /* 0: any */
};

/* One value, which lives until the end of the block. */
#define SELECTION_OF(value) ((struct selection_values){(const char *const[]){value}, 1})

/* It borrows all that it points to. A zeroed struct selects everything. */
struct selection {
    struct selection_values values[SELECT_KEYS];
    const struct trace_settings *trace; /* says where leading zeros do not count; may be NULL */
    const struct field_list *fields;    /* may be NULL without SELECT_FIELD */
    struct file_rows *rows;             /* of --refusals; may be NULL */
};

/* A refusal as a selection sees it. A text that is not known is NULL. */
struct selectable {
    const char *id;
    const char *other_id;             /* as a redrive reads it in the dead letter */
    const char *topic;                /* of the record */
    const char *record, *dead_letter; /* see dismissal_place */
    const char *service;
    const char *cause, *wording, *error; /* see record/letters/cause.h */
    const char *summary_key, *summary;   /* without a summary, the cause and the wording */
    enum record_reason reason;
    int64_t refused_ms;

    /* Only a journal knows these. */
    const char *latest_record; /* differs from `record` if it has failed again after a redrive */
    const char *status;
    const char *names; /* its order's customer and fields: see order_names.h */
    const char *shown_refuser, *shown_error; /* as lists have them */
    double total;
    bool has_total;
    bool is_open, is_perhaps_corrected;
};

/* ---- The table of filters ---- */

enum filter_use {
    FOR_ORDERS = 1,   /* lists of orders; store_list.c has the condition in SQL */
    FOR_REFUSALS = 2, /* lists of refusals, and what the page does with them */
    FOR_ACTIONS = 4,  /* --dismiss, --reopen and --redrive */
    FOR_DEFERRED = 8, /* --retrying, and the actions on what it lists */
};

struct selection_reader;

struct filter {
    const char *option;   /* without dashes; NULL: it has none */
    const char *argument; /* its name in a URL; NULL: it has none */
    const char *operand;  /* what the help calls the value; NULL: it takes none */
    const char *help;     /* as in struct arg */
    unsigned uses;
    bool may_be_empty;  /* on the command line, too */
    bool needs_journal; /* a dead letter alone cannot be judged by it */
    bool is_sorted;     /* its values, because there may be very many */
    bool last_in_url;   /* a later value replaces an earlier one there */
    bool last_option;   /* the same on the command line */
    const char *noun;   /* each value names one such thing, and is expected to match; or NULL */

    /* Checks what was typed, and writes the value. Returns 0, or -1 with ERR_USAGE. NULL: any text
     * is its own value. */
    int (*read)(const struct selection_reader *reader, const char *text, struct strbuf *value,
                struct err *e);

    /* The condition for refusals: either for one value, or for all values together. */
    bool (*fits)(const struct selection *s, const char *value, const struct selectable *r);
    bool (*fits_all)(const struct selection *s, const struct selectable *r);
};

extern const struct filter filter_table[SELECT_KEYS];

/* Return SELECT_KEYS if there is no such filter. */
enum selection_key filter_of_option(const char *option);
enum selection_key filter_of_argument(const char *argument);

/* Reads a time in RFC 3339, or a local one such as "2026-12-26 14:00". */
bool filter_read_absolute_time(const char *text, int64_t *ms);

/* ---- Reading a selection ---- */

/* The caller sets `now_ms`, and `trace` and `fields` of the selection. The rest begins zeroed. */
struct selection_reader {
    struct selection selection; /* valid after selection_reader_finish */
    int64_t now_ms;             /* an age counts back from it */
    ARRAY(const char *) values[SELECT_KEYS];
    struct file_rows rows;
    struct arena arena;
};

/* Returns 0, or -1 with ERR_USAGE. The caller adds the filter's name to the error. */
int selection_reader_add(struct selection_reader *r, enum selection_key key, const char *text,
                         struct err *e);
void selection_reader_finish(struct selection_reader *r);
void selection_reader_release(struct selection_reader *r);
#define LOCAL_SELECTION_READER [[gnu::cleanup(selection_reader_release)]] struct selection_reader

/* Returns the values for SELECT_PLACE, after sorting them. */
struct selection_values selection_sort_places(const char **places, size_t count);

/* ---- Using it ---- */

bool selection_has(const struct selection *s, const struct selectable *r);

/* The same for one filter alone. */
bool selection_key_has(const struct selection *s, enum selection_key key,
                       const struct selectable *r);

static inline bool selection_uses(const struct selection *s, enum selection_key key)
{
    return s->values[key].count > 0;
}

/* Replaces the values of a filter with one, which is borrowed. If that is NULL, nothing changes. */
static inline void selection_set(struct selection *s, enum selection_key key,
                                 const char *const *value)
{
    if (*value)
        s->values[key] = (struct selection_values){value, 1};
}

/* Returns the name of an option that narrows the selection, without dashes; NULL if none does. */
const char *selection_first_option(const struct selection *s);

/* Returns the name by which people know the filter on the command line. */
const char *selection_option_name(enum selection_key key);

/* Returns the widest limit of SELECT_AFTER or SELECT_BEFORE, or 0 if there is none. */
int64_t selection_time_ms(const struct selection *s, enum selection_key key);

/* True if that range ends before it begins. An empty list would look like good news. */
bool selection_has_reversed_times(const struct selection *s);
bool selection_has_reversed_totals(const struct selection *s);

/* Appends the options that select the same, each after a blank and quoted for a shell. Times are
 * absolute, in UTC. */
void selection_add_options(const struct selection *s, struct strbuf *out);

/* ---- Values that match nothing ---- */

/* An action says so if one of several ids or positions matches nothing, which is often a typing
 * error. It begins zeroed, and hash_table_release(&m.values) releases it. */
struct selection_matches {
    struct hash_table values;
};

/* Call it for each refusal that is acted on. */
void selection_match(struct selection_matches *m, const struct selection *s,
                     const struct selectable *r);

/* Appends a line for each of the first values that have not matched, as in "PREFIXorder 7 TEXT". */
void selection_write_unmatched(const struct selection_matches *m, const struct selection *s,
                               const char *prefix, const char *text, struct strbuf *out);
