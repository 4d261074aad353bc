#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/typed_id.h"
#include "record/journal_line.h"

/* What a search offers if no order has the id that was typed: the ids that may be meant. Pure. */

#define SIMILAR_IDS_MAX 50

struct similar_ids {
    struct {
        char id[ORDER_ID_SIZE];
        bool is_customer;
    } items[SIMILAR_IDS_MAX]; /* the first ones of those that fit best */
    int count;
    enum id_meaning meaning;     /* of the items */
    bool has_same;               /* a line has exactly the id, which is not among the items */
    char example[ORDER_ID_SIZE]; /* the first customer whose id looks like a number */
    uint64_t unread;             /* lines that could not be parsed; not all are tried */

    const char *id; /* borrowed */
    struct typed_id typed;
};

void similar_ids_init(struct similar_ids *s, const char *id);
void similar_ids_release(struct similar_ids *s);

/* Takes a journal line. All lines of a month may come, so a line is only parsed if a glance at its
 * ids shows that it may matter, or if `has_id` says that it contains the typed id.
 * Returns true if the items or the example have changed. */
bool similar_ids_add(struct similar_ids *s, const char *line, size_t len, bool has_id);

/* Could another id with this meaning still change the items? */
bool similar_ids_want(const struct similar_ids *s, enum id_meaning meaning);

/* Would this id show people what the ids of customers look like? */
bool similar_ids_is_example(const char *customer);
