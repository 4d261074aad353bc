#pragma once

#include "order/order_format.h"

/* order.skip_statuses: the records of the topic that are no orders. Pure. */

#define SKIP_LIST_TOMBSTONE "(tombstone)"

/* True if the record is to be skipped. `facts` are what the format has read of it. */
bool skip_list_matches(const char *list, const struct message *m, const struct order_facts *facts);

/* True if the status, as an element of the list, would match only itself. */
bool skip_list_can_name(const char *status);
