#pragma once

#include "history/endings/ending_lists.h"

/* `monitor --confirm`: from the statuses that the journal has to the setting `confirmed_statuses`.
 * The owner says that the endings are right as they are, so no order gets another one. Pure. */

/* Begins zeroed. */
struct confirmation {
    ARRAY(struct confirmed_change) changes; /* only the entries that change */
    struct strbuf remarks;                  /* whole lines for the owner, safe to print */
};

/* A word for success that has finished no order while it was new must not do so afterwards, so this
 * may also change `lists`. The catalog then keeps these rules until ending_lists_withdraw. */
void confirmation_find(struct confirmation *c, struct ending_lists *lists);

void confirmation_release(struct confirmation *c);
