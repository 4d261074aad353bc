#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "record/journal_line.h"

/* The records that count as processed although the user's code has never said so: their journal
 * line has the member `assumed`. A record is confirmed if any other line says that the code has
 * processed it, for example after the group's offsets were reset. Pure. */

struct assumption {
    char topic[250];
    int32_t partition;
    int64_t offset;
    int64_t record_ms; /* the timestamp of the record: a recreated topic has the same offsets */
    char id[ORDER_ID_SIZE]; /* of the order; "" if it has none */
    char status[STATUS_SIZE];
    char why[200];
    int64_t assumed_ms; /* the time of the latest line that assumes the success */
    bool is_confirmed;
};

/* Begins zeroed, except for `since_ms`. */
struct unconfirmed {
    int64_t since_ms; /* earlier assumptions are left out */
    void *tree;       /* of tsearch, by the place of the record */
    struct assumption **items;
    size_t count;
    size_t open; /* those of the items that are not confirmed */
};

struct refused;

/* The assumptions in the lines that refused_add has taken. They belong to `r`. */
struct unconfirmed *unconfirmed_of(struct refused *r);

void unconfirmed_release(struct unconfirmed *u);

/* Takes a journal line. A confirmation may come before its assumption: give all lines twice. */
void unconfirmed_add(struct unconfirmed *u, const struct journal_line *line);

/* True if the line assumes a success that no line has confirmed. */
bool unconfirmed_has(const struct unconfirmed *u, const struct journal_line *line);

/* Returns the assumptions that no line has confirmed, the latest first. They are valid until the
 * next line is added. */
const struct assumption *const *unconfirmed_latest_first(struct unconfirmed *u, size_t *count);
