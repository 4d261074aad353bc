#pragma once

#include <stdint.h>

#include "base/array.h"
#include "base/strbuf.h"
#include "history/store/sqlite/db.h"

/* The table `words`, which leads from a word or its beginning to orders. A word has no byte below
 * the blank. */

#define WORD_INDEX_COLUMNS "(first BLOB PRIMARY KEY, run BLOB) WITHOUT ROWID"

/* Orders with neighboring numbers share a volume of the index. */
#define WORD_VOLUME_BITS 21

/* Changes that wait for word_index_save. A zeroed struct has none. */
struct word_changes {
    ARRAY(struct word_change) all;
    struct arena arena;
};

/* Of several changes to one word of one order, the last one counts. */
void word_index_change(struct word_changes *c, const char *word, int64_t order, bool adds);

/* Writes the changes, and releases them. */
void word_index_save(struct db *db, struct word_changes *c);

/* SQLite leaves bytes of rows that it has moved in the unused part of a page. This takes the words
 * of all orders up to `last_order` out of their pages, which are then overwritten, and puts them
 * back. */
void word_index_rewrite(struct db *db, int64_t last_order);

enum word_match {
    WORD_IS,
    WORD_IS_FIRST, /* it may go on after a blank */
    WORD_BEGINS,
};

struct order_numbers {
    int64_t *items;
    size_t count, capacity;
};

/* Appends the orders of one volume that have such a word; an order once for each. */
void word_index_find(struct db *db, int64_t volume, const char *word, enum word_match match,
                     struct order_numbers *out);

/* Sorts the numbers and removes repeats, as order_numbers_has needs it. */
void order_numbers_sort(struct order_numbers *n);
bool order_numbers_has(const struct order_numbers *n, int64_t order);
