#include "order/detect/item_rows.h"

#include <string.h>
#include <sys/param.h>

#include "order/detect/order_detect.h"

static size_t count_rows(const struct order_fields *all)
{
    return MIN(all->records, ORDER_FIELD_VALUES);
}

/* Without such a column, the rows may be events, of which the first often has the total alone. */
static bool has_item_column(const struct order_fields *all)
{
    static const char *const words[] = {"item", "sku", "quantity", "qty", "product", "article"};

    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++)
        for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
            if (*f->path == '/' && f->count == all->objects && strcasestr(f->path, words[i]))
                return true;
    return false;
}

static bool is_further_row(const struct order_field *id, size_t row)
{
    return row > 0 && row < ORDER_FIELD_VALUES && id->values[row] == id->values[row - 1];
}

/* Some orders may have no total. */
static bool is_in_first_rows(const struct order_fields *all, const struct order_field *id,
                             const struct order_field *f, size_t orders)
{
    for (size_t row = 0; row < count_rows(all); row++)
        if (is_further_row(id, row) && f->values[row] != 0)
            return false;
    return f->count * 2 > orders;
}

/* Events of an order may follow each other, too, but each has another status. */
static bool moves_on(const struct order_fields *all, const struct order_field *id,
                     const struct order_field *f, size_t orders)
{
    size_t changes = 0;

    for (size_t row = 0; f->may_be_status && row < count_rows(all); row++)
        changes +=
            is_further_row(id, row) && f->values[row] && f->values[row] != f->values[row - 1];
    return changes * 2 > count_rows(all) - orders;
}

size_t item_rows_count_orders(const struct order_fields *all, const struct order_field *id)
{
    size_t orders = 0;
    bool has_total = false;

    if (!id || id->count < all->objects || !has_item_column(all))
        return 0;
    for (size_t row = 0; row < count_rows(all); row++)
        orders += !is_further_row(id, row);
    if (orders == count_rows(all))
        return 0;
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        if (moves_on(all, id, f, orders))
            return 0;
        has_total |= order_names_score(ORDER_PATH_TOTAL, f->path) > 0 &&
                     is_in_first_rows(all, id, f, orders);
    }
    return has_total ? orders : 0;
}

/* Further rows also repeat the customer and the time, but another order may have the same. */
const struct order_field *item_rows_find_id(const struct order_fields *all)
{
    for (const struct order_field *f = all->fields; f < all->fields + all->field_count; f++) {
        size_t orders = *f->path == '/' ? item_rows_count_orders(all, f) : 0;

        if (orders > 0 && f->usable[ORDER_PATH_TIME] == 0 && !strchr(f->example, '@') &&
            order_names_score(ORDER_PATH_CUSTOMER, f->path) <= 0 &&
            order_choice_count_again(all, f, NULL) <= count_rows(all) - orders)
            return f;
    }
    return NULL;
}

bool item_rows_repeat(const struct order_fields *all, const struct order_field *f)
{
    for (size_t row = 0; row < count_rows(all); row++)
        if (is_further_row(all->id, row) && f->values[row] != 0)
            return true;
    return false;
}
