/* Recognizes an export with a row for each item, such as Shopify's. Only the first row of an order
 * has the order's own columns, such as its total. Further rows leave them empty. Pure. */
#pragma once

#include "order/detect/order_choice.h"

/* Returns the number of orders if the records are such rows and `id` joins them; otherwise 0. */
size_t item_rows_count_orders(const struct order_fields *all, const struct order_field *id);

/* Returns the first column that joins the rows of each order, whatever its name is; or NULL. */
const struct order_field *item_rows_find_id(const struct order_fields *all);

/* True if further rows have this column, too. It needs order_choice_set_id. */
bool item_rows_repeat(const struct order_fields *all, const struct order_field *f);
