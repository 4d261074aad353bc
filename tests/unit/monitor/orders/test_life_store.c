#include "monitor/orders/life_store.h"

#include <stdio.h>
#include <string.h>

#include "base/rng.h"
#include "support/test.h"

/* The store against a plain list of the same orders. */

enum { ORDERS = 300, STEPS = 3000, EVENTS = 6, WORDS_EACH = 26 };

struct copy {
    char id[16];
    char customer[40];
    bool is_second; /* of two shops with this id */
    size_t count;   /* of events; 0: it is not in the store */
    int64_t at_ms;
};

static struct life *find(const struct life_store *s, const struct copy *c)
{
    return life_find(s, c->id, c->is_second ? c->customer : NULL);
}

static void put(struct life_store *s, struct copy *c, struct rng *rng)
{
    struct life_event events[EVENTS] = {{0}};
    struct life *old = find(s, c);
    struct life head = {.is_second = c->is_second};

    c->count = (size_t)rng_range(rng, 1, EVENTS);
    c->at_ms = rng_range(rng, 1, 1000000);
    if (!c->is_second) /* that of the second one tells them apart */
        snprintf(c->customer, sizeof(c->customer), "%.*s", (int)rng_range(rng, 0, 30),
                 "somebody.with.a.long@address.example");
    events[c->count - 1].at_ms = c->at_ms;
    head.count = (uint8_t)c->count;
    life_put(s, old, &head, events, c->id, c->customer);
}

static void assert_is_same(const struct life_store *s, const struct copy *all)
{
    size_t count = 0;

    for (const struct copy *c = all; c < all + ORDERS; c++) {
        const struct life *o = find(s, c);

        assert_int_equal(o != NULL, c->count > 0);
        if (!o)
            continue;
        count++;
        assert_int_equal(o->count, c->count);
        assert_int_equal(o->events[o->count - 1].at_ms, c->at_ms);
        assert_string_equal(life_id(o), c->id);
        assert_string_equal(life_customer(o), c->customer);
    }
    assert_int_equal(s->count, count);
    for (const struct life *o = NULL; (o = life_next(s, o));)
        count--;
    assert_int_equal(count, 0);
}

TEST(orders_that_grow_shrink_and_go_are_found_as_they_were_put)
{
    static struct copy all[ORDERS];
    struct life_store s = {0};
    struct rng rng;

    (void)state;
    rng_seed(&rng, 1);
    for (int i = 0; i < ORDERS; i++) {
        snprintf(all[i].id, sizeof(all[i].id), "order-%d", i / 2);
        all[i].is_second = i % 2;
        strcpy(all[i].customer, "the second shop's");
    }
    for (int step = 1; step <= STEPS; step++) {
        put(&s, &all[rng_range(&rng, 0, ORDERS - 1)], &rng);
        assert_true(s.used <=
                    ORDERS * WORDS_EACH * 4 / 3); /* the places they left are used again */
        if (step % 500 == 0) {
            for (int i = 0; i < ORDERS; i += 7) {
                struct life *o = find(&s, &all[i]);

                if (o)
                    o->count = 0;
                all[i].count = 0;
            }
            life_store_tidy(&s);
        }
        if (step % 10 == 0)
            assert_is_same(&s, all);
    }
    life_store_release(&s);
}
