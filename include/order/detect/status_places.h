#pragma once

#include "base/strbuf.h"
#include "order/detect/order_choice.h"

/* Finds a status where no name says "status": in the key, in true or false, in which member is
 * there, or in a word such as PASS or FAIL. Pure. */

/* `named` is the field that order_choice_make has chosen, or NULL. If another place tells more
 * about an order, appends it as a status_path, and returns a field with an example. Otherwise
 * returns NULL. */
const struct order_field *status_places_find(const struct order_fields *all,
                                             const struct order_field *named, struct strbuf *path);

/* True for a name that says what has happened, such as PaymentFailed or order-shipped. */
bool status_places_is_outcome(const char *name);
