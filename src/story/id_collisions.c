#include "story/id_collisions.h"

#include <string.h>
#include <strings.h>
#include <sys/param.h>

/* The trackers' topics on which the id has a customer. */
struct shop_topics {
    struct shop_topic {
        const struct topic *topic;
        int64_t first_ms;
        int shop;
    } items[SHOPS_MAX];
    size_t count;
};

static bool names_customer(const struct fact *f)
{
    return f->kind == FACT_OUTCOME && f->customer;
}

static struct shop_topic *topic_of(struct shop_topics *all, const struct fact *f)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].topic == f->log->topic)
            return &all->items[i];
    return NULL;
}

static int by_time(const void *left, const void *right)
{
    const struct shop_topic *a = left;
    const struct shop_topic *b = right;

    return a->first_ms != b->first_ms ? COMPARE(a->first_ms, b->first_ms)
                                      : strcmp(a->topic->facts.name, b->topic->facts.name);
}

/* Each topic begins as a shop of its own. */
static void find_topics(const struct story *s, struct shop_topics *all)
{
    all->count = 0;
    ARRAY_EACH (each, &s->facts) {
        const struct fact *f = *each;
        struct shop_topic *t = topic_of(all, f);

        if (!names_customer(f))
            continue;
        if (t)
            t->first_ms = MIN(t->first_ms, f->line_ms);
        else if (all->count < SHOPS_MAX)
            all->items[all->count++] = (struct shop_topic){f->log->topic, f->line_ms, 0};
    }
    array_sort(all, by_time);
    for (size_t i = 0; i < all->count; i++)
        all->items[i].shop = (int)i;
}

/* Makes one shop of two, and closes the gap in the numbers. */
static void join(struct shop_topics *all, int kept, int gone)
{
    for (struct shop_topic *t = all->items; t < all->items + all->count; t++)
        t->shop = t->shop == gone ? kept : t->shop - (t->shop > gone);
}

/* A customer may be an e-mail address, so the case does not matter. */
static int by_customer(const void *left, const void *right)
{
    const struct fact *a = *(const struct fact *const *)left;
    const struct fact *b = *(const struct fact *const *)right;

    return strcasecmp(names_customer(a) ? a->customer : "", names_customer(b) ? b->customer : "");
}

/* Returns how many shops remain. */
static int join_by_customers(struct story *s, struct shop_topics *all)
{
    struct fact **facts = s->facts.items;
    int count = (int)all->count;

    array_sort(&s->facts, by_customer);
    for (size_t i = 1; i < s->facts.count; i++) {
        const struct shop_topic *a = topic_of(all, facts[i - 1]);
        const struct shop_topic *b = topic_of(all, facts[i]);

        if (!names_customer(facts[i]) || by_customer(&facts[i - 1], &facts[i]) != 0)
            continue;
        if (a && b && a->shop != b->shop) {
            join(all, MIN(a->shop, b->shop), MAX(a->shop, b->shop));
            count--;
        }
    }
    return count;
}

int id_collisions_keep_shop(struct story *s, int shop)
{
    struct shop_topics all;
    size_t kept = 0;
    int count;

    find_topics(s, &all);
    count = all.count > 1 ? join_by_customers(s, &all) : 1;
    ARRAY_EACH (f, &s->facts) {
        const struct shop_topic *t = (*f)->kind == FACT_OUTCOME ? topic_of(&all, *f) : NULL;

        if ((t && (*f)->line_ms >= t->first_ms ? t->shop : 0) == shop)
            s->facts.items[kept++] = *f;
    }
    s->facts.count = kept;
    return count;
}
