#pragma once

#include <stdint.h>

#include "history/answers.h"
#include "history/search/similar_ids.h"
#include "story/line_fields.h"
#include "story/story.h"

/* What the store has found for an id that somebody has typed. Pure. */

/* A search shows the latest events, up to so many of them, or so many bytes of their lines. */
#define SEARCH_EVENTS_MAX  10000
#define SEARCH_BYTES_MAX   ((size_t)64 << 20)
#define SEARCH_MATCHES_MAX 50

struct stories {
    struct story *items;
    size_t count, capacity;
};

enum urgency { URGENCY_REFUSED, URGENCY_OVERDUE, URGENCY_NONE };

/* An order that a part of a name has led to. */
struct search_match {
    const char *id;
    const char *names; /* those that have matched: see order_names.h */
    int64_t since_ms;
    bool is_whole; /* no word was cut short */
    enum urgency urgency;
};

struct search {
    char id[ORDER_ID_SIZE];
    bool is_other_id; /* the order was found by its number or by a part */
    bool is_id_cut;   /* a longer one was typed */
    int64_t since_ms; /* older events are left out; 0: none are */
    const struct answers *answers;
    const struct field_list *fields;

    /* The order with this id, number or part. There are two if two shops use the same id. The
     * lines of its facts have been read. */
    struct stories orders;

    /* The orders with this id as their customer or in a field, by the time of their status. Of
     * each, the lines of search_latest and search_row have been read; if a field may be a list,
     * all have. */
    struct stories related;
    const char *field; /* the name of the field; NULL for a customer */

    bool is_cut;         /* the oldest events or orders are left out */
    bool is_large;       /* SEARCH_BYTES_MAX is the reason */
    bool is_older;       /* the id is known, but only from before `since_ms` */
    int64_t refunded_ms; /* without an order: when a refund has given its id up; or 0 */

    /* Suggestions, if nothing was found. The value of a field may have `matches`, too. */
    struct similar_ids similar;
    ARRAY(struct search_match) matches;
    bool has_more_matches;
    struct arena arena;
};

void search_release(struct search *s);

/* For a text that is the id of no order: appends the first orders that it has led to, as in
 * "SO-303, SO-1303", or nothing. They are not safe to print. */
void search_add_similar_ids(const struct search *s, struct strbuf *out);

/* Returns what people call a kind of name, such as "number" or "E-mail". */
const char *search_kind_name(const struct search *s, int kind);

/* Returns the names of an order that a list of the results should show: those that have matched, or
 * else all of its `names`, with those first that are the typed text. They are in `arena`. */
const char *search_shown_names(const struct search *s, const char *id, const char *names,
                               struct arena *arena);

/* False if the oldest events of one of its `orders` are left out. */
bool search_shows_all(const struct search *s, const struct story *story);

/* Returns the place of an order's latest event, or else of its latest copy. */
size_t search_latest(const struct story *s);

/* The event that people need in the one row of an order: its open refusal, or else the one that is
 * retrying or unconfirmed, or else the latest. */
const struct fact *search_row(const struct story *s);

/* The latest SEARCH_EVENTS_MAX facts in the sequence of their times, as pointers into the story.
 * The story itself has a record that was sent again next to its original. Free `items`. */
struct search_timeline {
    struct fact *const **items;
    size_t count, capacity;
};
struct search_timeline search_timeline(const struct story *s);

struct search_field {
    const char *name;
    const char *value;
    bool is_json; /* an array or an object, such as the items */
};

struct search_fields {
    struct search_field *items;
    size_t count;
};

/* Lists the latest value at each path of monitor.fields, and a value that two paths of one field
 * share only once. For a path with [*], it lists all that the field has in its latest record. The
 * values are in `arena`. */
void search_fields(const struct search *s, const struct story *story, struct arena *arena,
                   struct search_fields *out);

/* True if search_fields needs the story's lines, since its facts do not tell all. */
bool search_fields_need_lines(const struct search *s, const struct story *story);
