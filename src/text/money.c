#include "text/money.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

#include "base/stable_hash.h"

#define DECIMALS_MAX 3

struct money money_of(double total, const char *currency)
{
    double units = round(total * MONEY_UNITS);

    return isfinite(units) ? (struct money){currency, 1, units} : (struct money){currency, 0, 0};
}

double money_total(const struct money *m)
{
    return m->units / MONEY_UNITS;
}

/* ---- sums ---- */

/* Returns where the entry of a currency is, or belongs. */
static struct money_entry **find_place(struct money_entry **at, const char *currency)
{
    uint64_t hash = stable_hash(0, currency, strlen(currency));

    for (; *at && strcmp((*at)->money.currency, currency) != 0; hash >>= 1)
        at = &(*at)->below[hash & 1];
    return at;
}

void money_sum_add(struct money_sum *sum, struct money m, struct arena *arena)
{
    struct money_entry **place;

    if (m.orders == 0)
        return;
    place = find_place(&sum->first, m.currency);
    if (!*place) {
        *place = arena_alloc(arena, sizeof(**place));
        **place = (struct money_entry){.money.currency = arena_strdup(arena, m.currency)};
        if (sum->last)
            sum->last->next = *place;
        sum->last = *place;
        sum->count++;
    }
    (*place)->money.orders += m.orders;
    (*place)->money.units += m.units;
}

static const struct money *money_in(const struct money_entry *entry)
{
    return entry ? &entry->money : NULL;
}

const struct money *money_sum_first(const struct money_sum *sum)
{
    return money_in(sum->first);
}

const struct money *money_sum_next(const struct money *m)
{
    return money_in(((const struct money_entry *)m)->next);
}

const struct money *money_sum_find(const struct money_sum *sum, const char *currency)
{
    struct money_entry *root = sum->first;

    return money_in(*find_place(&root, currency));
}

const struct money *money_sum_usual(const struct money_sum *sum)
{
    const struct money *usual = money_sum_first(sum);

    MONEY_EACH (m, sum) {
        if (m->orders > usual->orders)
            usual = m;
    }
    return usual;
}

/* ---- digits ---- */

int money_decimals(double total, int at_least)
{
    double thousandths = round(total * 1000);
    int decimals = DECIMALS_MAX;

    for (int step = 10; decimals > at_least && fmod(thousandths, step) == 0; step *= 10)
        decimals--;
    return decimals;
}

struct text_buffer money_digits(double total)
{
    return format_text("%.*f", money_decimals(total, 2), total);
}

struct text_buffer money_text(double total, const char *currency)
{
    return format_text("%.*f%s%.11s", money_decimals(total, currency_decimals(currency)), total,
                       *currency ? " " : "", currency);
}

int currency_decimals(const char *currency)
{
    char code[] = "---"; /* in capitals: strcasestr is too slow for each line of a journal */

    for (size_t i = 0; strlen(currency) == 3 && i < 3; i++)
        code[i] = (char)toupper((unsigned char)currency[i]);
    if (strstr("BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF", code))
        return 0;
    return strstr("BHD IQD JOD KWD LYD OMR TND", code) ? 3 : 2;
}
