#pragma once

#include <stddef.h>

#include "record/lines/journal_line.h"

/* What somebody has typed to find an order or a customer, and which ids they may mean by it. Pure.
 */

/* The letters and digits of an id, in lower case and without the zeros before a number. */
struct simple_id {
    char text[ORDER_ID_SIZE];
    size_t len;
};

/* One way to read what was typed. */
struct id_reading {
    struct simple_id id;
    bool may_be_ending;
};

struct typed_id {
    /* First the whole text; then the words that may be an id, if it is a sentence or an address.
     * There are none if it has no letter and no digit. */
    struct id_reading *readings;
    size_t count;
};

void typed_id_init(struct typed_id *t, const char *typed);
void typed_id_release(struct typed_id *t);

enum id_meaning {
    ID_NOT_MEANT,
    ID_BEGUN, /* the id begins with what was typed */
    ID_MEANT, /* one of the readings is the id, or an ending of it */
};

enum id_meaning typed_id_means(const struct typed_id *t, const char *id);

/* True if `typed` is some id, or this one, with a part left out, as the screen shows it: "8f3a…c1".
 * Three dots and the one dot of an ASCII screen count as that mark, too. */
bool typed_id_is_shortened(const char *typed);
bool typed_id_shortens(const char *typed, const char *id);
