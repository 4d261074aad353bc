#pragma once

#include "history/search/typed_id.h"
#include "record/lines/journal_line.h"

/* What a search offers if no order has the id that was typed: the ids that may be meant. Pure. */

#define SIMILAR_IDS_MAX 50

/* A zeroed struct is empty. */
struct similar_ids {
    struct similar_id {
        char id[ORDER_ID_SIZE];
        bool is_customer;
    } items[SIMILAR_IDS_MAX]; /* the first ones of those that fit best */
    int count;
    enum id_meaning meaning;     /* of the items */
    char example[ORDER_ID_SIZE]; /* a customer whose id looks like a number */
};

/* Takes the id of an order or a customer. */
void similar_ids_add(struct similar_ids *s, const struct typed_id *typed, const char *id,
                     bool is_customer);

/* Orders first, then customers, each by their ids. */
void similar_ids_sort(struct similar_ids *s);
