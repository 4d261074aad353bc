/* A value is named if it passes two tests. Its share must be larger by LEAD_MIN, so that it
 * matters. And Fisher's exact test, with Bonferroni's correction for the number of values that were
 * tried, must leave chance less than CHANCE_MAX. */

#include "history/summary/common_values.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"
#include "base/stable_hash.h"
#include "base/utf8.h"

#define CHANCE_MAX 0.01
#define LEAD_MIN   0.25
#define RARE_FIELD 0.25 /* of the other orders have it, at most */
#define SEVERAL    1

#define PERSONAL_WORDS                                                                      \
    "name, mail, phone, mobile, address, street, zip, postal, postcode, customer, client, " \
    "user, buyer, recipient, contact, account, company, iban, number"

enum { OTHERS, CHOSEN };

/* The orders with one value of a field, or with any. */
struct common_count {
    int orders[2];
    int last_order;
    int values;        /* of a field: how many different ones the other orders have */
    uint64_t customer; /* a hash of the one that all these orders have; or SEVERAL, or 0 */

    /* Only for one value. */
    const struct common_count *any;
    enum common_kind kind;
    const char *name, *value;
    double log_chance;
};

/* ---- counting ---- */

void common_counts_begin(struct common_counts *c, bool is_chosen, const char *customer)
{
    c->is_chosen = is_chosen;
    c->customer = customer ? stable_hash(0, customer, strlen(customer)) : 0;
    c->orders[is_chosen]++;
}

/* Like a filter, this ignores the case of the letters A to Z. */
static struct common_count *count_once(struct common_counts *c, const char *name, const char *value,
                                       size_t len)
{
    int order = c->orders[OTHERS] + c->orders[CHOSEN];
    char key[sizeof(name) + ORDER_ID_SIZE];
    struct common_count *n;

    memcpy(key, &name, sizeof(name));
    for (size_t i = 0; i < len; i++)
        key[sizeof(name) + i] =
            (char)(value[i] >= 'A' && value[i] <= 'Z' ? value[i] | 0x20 : value[i]);
    n = hash_table_get(&c->table, key, sizeof(name) + len, sizeof(*n));
    n->orders[c->is_chosen] += n->last_order != order;
    n->last_order = order;
    return n;
}

void common_counts_add(struct common_counts *c, enum common_kind kind, const char *name,
                       const char *value, size_t len)
{
    struct common_count *any = count_once(c, name, "", 0);
    struct common_count *n = count_once(c, name, value, MIN(len, ORDER_ID_SIZE));

    any->values += !c->is_chosen && n->orders[OTHERS] == 1;
    if (c->customer)
        n->customer = !n->customer || n->customer == c->customer ? c->customer : SEVERAL;
    if (n->any || n->orders[OTHERS] + n->orders[CHOSEN] < COMMON_ORDERS_MIN)
        return;
    n->any = any;
    n->kind = kind;
    n->name = name;
    n->value = arena_strndup(&c->table.arena, value, len);
    *array_add(&c->values) = n;
}

/* ---- judging ---- */

static double log_choose(int n, int k)
{
    return lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1);
}

/* The logarithm of the chance that `of` orders, drawn blindly from all, have the value `count`
 * times or more. */
static double log_chance(int count, int of, int others, int of_others)
{
    double term = 1;
    double sum = 1;

    for (int more = 0; more < MIN(of - count, others); more++) {
        term *= (double)(of - count - more) * (others - more) / (count + more + 1) /
                (of_others - others + more + 1);
        sum += term;
    }
    return log_choose(of, count) + log_choose(of_others, others) -
           log_choose(of + of_others, count + others) + log(sum);
}

/* An order that is not paid yet has no provider, and would make each provider look rare. So only
 * the others that have the field count. But with a rare field, such as a coupon, having it is what
 * may matter. */
static int count_others(const struct common_counts *c, const struct common_count *n)
{
    bool is_rare = n->any->orders[OTHERS] < RARE_FIELD * c->orders[OTHERS];

    return is_rare && n->kind == COMMON_FIELD ? c->orders[OTHERS] : n->any->orders[OTHERS];
}

static void judge(const struct common_counts *c, struct common_count *n)
{
    int of_others = count_others(c, n);

    if (n->orders[CHOSEN] < COMMON_ORDERS_MIN || of_others == 0)
        return;
    if ((double)n->orders[CHOSEN] / c->orders[CHOSEN] - (double)n->orders[OTHERS] / of_others >=
        LEAD_MIN)
        n->log_chance =
            log_chance(n->orders[CHOSEN], c->orders[CHOSEN], n->orders[OTHERS], of_others);
}

bool common_value_may_be_personal(const char *name, const char *value)
{
    const char *words = PERSONAL_WORDS;
    const char *word;
    size_t len;

    while (list_next(&words, &word, &len))
        for (const char *at = name; *at; at++)
            if (strncasecmp(at, word, len) == 0)
                return true;
    return strchr(value, '@') != NULL;
}

/* One customer may have made all the chosen orders, as when stolen cards are tried. A guest has a
 * new id in each order, so the name of the field matters, too. */
static bool is_impersonal(const struct common_count *n)
{
    bool is_category = n->any->orders[OTHERS] >= COMMON_SHARED_BY * MAX(n->any->values, 1);

    if (n->kind == COMMON_PARTITION)
        return true;
    if (!is_category || common_value_may_be_personal(n->name, n->value))
        return false;
    return n->customer == 0 || n->customer == SEVERAL;
}

static int by_chance(const void *left, const void *right)
{
    const struct common_count *a = *(struct common_count *const *)left;
    const struct common_count *b = *(struct common_count *const *)right;
    int order = COMPARE(a->log_chance, b->log_chance);

    order = order ? order : strcmp(a->name, b->name);
    return order ? order : strcmp(a->value, b->value);
}

/* Topics with the same key have an order in the same partition, which is one finding. */
static bool is_repeat(const struct common_values *named, const struct common_count *n)
{
    for (size_t i = 0; n->kind == COMMON_PARTITION && i < named->count; i++)
        if (named->items[i].kind == n->kind && strcmp(named->items[i].value, n->value) == 0)
            return true;
    return false;
}

void common_counts_finish(struct common_counts *c, struct common_values *out)
{
    *out = (struct common_values){0};
    ARRAY_EACH (n, &c->values)
        judge(c, *n);
    array_sort(&c->values, by_chance);
    for (size_t i = 0; i < c->values.count && out->count < COMMON_VALUES_MAX; i++) {
        const struct common_count *n = c->values.items[i];
        struct common_value *v = &out->items[out->count];

        if (n->log_chance > log(CHANCE_MAX / (double)c->values.count) || is_repeat(out, n))
            continue;
        *v = (struct common_value){n->kind,
                                   .count = n->orders[CHOSEN],
                                   .of = c->orders[CHOSEN],
                                   .others = n->orders[OTHERS],
                                   .of_others = count_others(c, n),
                                   .is_impersonal = is_impersonal(n)};
        utf8_copy(v->name, sizeof(v->name), n->name);
        utf8_copy(v->value, sizeof(v->value), n->value);
        out->count++;
    }
    free(c->values.items);
    hash_table_release(&c->table);
    *c = (struct common_counts){0};
}

void common_value_add_text(const struct common_value *v, bool is_sample, struct strbuf *out)
{
    int percent = (100 * v->others + v->of_others / 2) / v->of_others;

    strbuf_addf(out, "%s%s is %s in %d of %d%s, and in %s%d %% of the others",
                v->kind == COMMON_PARTITION ? "Partition of " : "", v->name, v->value, v->count,
                v->of, is_sample ? " sampled" : "", v->others && !percent ? "less than " : "",
                v->others && !percent ? 1 : percent);
}
