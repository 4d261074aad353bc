#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "text/format.h"

/* Sums of money, and the digits of an amount. Amounts in different currencies are never added up,
 * and no currency is left out. Pure. */

/* Totals are added as whole numbers of this part of a currency. So a sum does not depend on the
 * sequence of its orders, and an order can be taken out of it again. */
#define MONEY_UNITS 10000.0

/* The value of some orders in one currency. */
struct money {
    const char *currency; /* may be "" */
    int64_t orders;
    double units;
};

/* The value of orders in any currencies. A zeroed struct is empty. */
struct money_sum {
    struct money_entry *first, *last; /* as the currencies were added */
    size_t count;
};

struct money_entry {
    struct money money;
    struct money_entry *next;
    struct money_entry *below[2]; /* a tree by hash, since a wrong path gives many currencies */
};

/* NOLINTBEGIN(bugprone-macro-parentheses): `m` is declared here */
#define MONEY_EACH(m, sum) \
    for (const struct money *m = money_sum_first(sum); m; m = money_sum_next(m))
/* NOLINTEND(bugprone-macro-parentheses) */

/* The value of one order; `orders` is 0 if the total is unknown. It borrows the currency. */
struct money money_of(double total, const char *currency);
double money_total(const struct money *m);

/* Does nothing if `m` has no orders. The sum lives in the arena, with copies of its currencies. */
void money_sum_add(struct money_sum *sum, struct money m, struct arena *arena);

/* Each returns NULL if there is none. */
const struct money *money_sum_first(const struct money_sum *sum);
const struct money *money_sum_next(const struct money *m);
const struct money *money_sum_find(const struct money_sum *sum, const char *currency);
const struct money *money_sum_usual(const struct money_sum *sum); /* that most orders have */

/* How many decimals to write: `at_least`, or up to three if the amount has them. */
int money_decimals(double total, int at_least);

/* For programs: "12.50", "12.345". */
struct text_buffer money_digits(double total);

/* For people: "12.50 EUR"; "1500 JPY", which has no hundredths. */
struct text_buffer money_text(double total, const char *currency);

/* How many digits the amounts of a currency have after the point (ISO 4217): 2 if it is unknown. */
int currency_decimals(const char *currency);
