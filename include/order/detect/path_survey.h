#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "order/order_format.h"

/* Finds out from some records which of the configured paths (order.status_path and its like) lead
 * to nothing, and which places the records have instead. Only a wrong id_path makes an order fail;
 * a typing error in another path would go unnoticed. Pure. */

/* Begins zeroed. */
struct path_survey {
    size_t objects;                   /* records that were read as JSON objects */
    bool has_value[ORDER_PATH_COUNT]; /* at least one of them had a usable value at this path */
    bool has_place[ORDER_PATH_COUNT]; /* or a single value that is of no use, such as null */
    bool has_flag;                    /* true or false, at the path of the status */
    size_t with_first_id;             /* objects with the id of the first one, */
    size_t with_other_key;            /* and those of them whose key differs from the one before */
    uint64_t first_id, last_key;      /* hashes */
    struct strbuf places;             /* the paths of their texts and numbers, a line for each */
};

/* Looks at one record. `facts` is what `f->read` made of it. */
void path_survey_add(struct path_survey *s, const struct order_format *f, const struct message *m,
                     const struct order_facts *facts, struct arena *arena);

/* True if the path is set, there were objects, and none had a usable value there. */
bool path_survey_is_unmatched(const struct path_survey *s, const struct order_format *f,
                              enum order_path path);

/* True if many records with different keys all have the same id. */
bool path_survey_has_one_id(const struct path_survey *s);

/* Appends a path as names with dots, however the user has written it. */
void path_survey_spell(const struct json_path *path, struct strbuf *out);

void path_survey_release(struct path_survey *s);
