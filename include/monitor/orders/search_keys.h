#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/field_list.h"
#include "base/strbuf.h"
#include "monitor/orders/similar_ids.h"
#include "record/journal_line.h"

/* The words by which an index finds journal lines. Both sides are here: the keys that a line has,
 * and the keys for which a search asks. The rule between them: if a line could change the answer of
 * a search, it has one of the keys that the search asks for. Many other lines may have them, too.
 *
 * A key consists of lower-case letters, digits and bytes above 0x7f, and a blank follows it. Pure.
 */

/* Indexes store the keys. Raise this when a line gets other keys, so that they are built again. */
#define SEARCH_KEYS_VERSION 2

/* Appends the keys of a line; `line` is NULL if it cannot be parsed. */
void search_keys_of_line(const struct journal_line *line, const struct field_list *fields,
                         struct strbuf *out);

/* True if the line is among those that `refusals_since_ms` asks for. */
bool search_keys_is_refusal(const struct journal_line *line);

/* A trace repeats the state of its groups and topics in many lines. Those of one series differ only
 * in what the last of them makes obsolete, such as a commit that has advanced. Returns a number
 * that is the same for the lines of a series, or 0 if the line has no such state. */
uint64_t search_keys_series(const struct journal_line *line);

/* What a search asks for. A zeroed struct asks for nothing. */
struct search_keys {
    struct strbuf keys; /* one that ends with * stands for all that begin so */
    bool wants_refusals;
    int64_t refusals_since_ms;
    bool wants_series; /* the last line of each series */
    bool wants_all;    /* there were too many keys: it is faster to read everything */
    int resets;        /* between two resets, keys are only added */
};

/* Asks only for the lines that cannot be parsed, which every search counts. */
void search_keys_reset(struct search_keys *k);
void search_keys_release(struct search_keys *k);

/* Each of these asks for further lines: those of the order or customer with this id, */
void search_keys_ask_id(struct search_keys *k, const char *id);

/* those in which one of the fields has this value, */
void search_keys_ask_field(struct search_keys *k, const char *value);

/* the copies in a trace that name the place of this line's record, or have its value, */
void search_keys_ask_copies(struct search_keys *k, const struct journal_line *line);

/* and those about the same order or the same record as this line. */
void search_keys_ask_same(struct search_keys *k, const struct journal_line *line);

/* Asks for the lines that could still change the similar ids, instead of what was asked before. */
void search_keys_ask_similar(struct search_keys *k, const struct similar_ids *s);
