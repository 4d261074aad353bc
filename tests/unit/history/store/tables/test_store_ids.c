/* An id keeps its number, whether it still waits for the index or not. */

#include "history/store/load/store_loader.h"

#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

/* Returns the store, within a transaction and with the order A. */
static struct store *begin(void)
{
    EVENT("A", "placed");
    tracked_take();
    assert_true(store_begin(tracked.stored.store, true));
    return tracked.stored.store;
}

static int64_t get(struct store *s, const char *key)
{
    int64_t n = store_ids_get(s, key);

    store_ids_save(s);
    return n;
}

static void end(struct store *s, int64_t ids)
{
    store_ids_index(s);
    assert_int_equal(db_number(&s->db, "SELECT count(*) FROM ids", ), ids);
    assert_int_equal(db_number(&s->db, "SELECT count(*) FROM id_hashes", ), ids);
    assert_true(db_end(&s->db));
}

TEST(two_ids_with_the_same_hash_are_two_orders)
{
    struct store *s = begin();
    int64_t first = get(s, "so-1a");
    int64_t second = get(s, "so-1q");

    assert_int_equal(store_ids_hash("so-1a"), store_ids_hash("so-1q"));
    assert_int_not_equal(first, second);
    assert_int_equal(get(s, "so-1q"), second);
    store_ids_index(s);
    assert_int_equal(get(s, "so-1a"), first);
    assert_int_equal(get(s, "so-1q"), second);
    store_ids_drop(s, first);
    assert_int_equal(store_ids_find(s, "so-1a"), 0);
    assert_int_equal(store_ids_find(s, "so-1q"), second);
    end(s, 2);
}

TEST(a_monitor_finds_the_ids_that_another_one_has_left_waiting)
{
    struct store *s = begin();
    int64_t n = get(s, "B");

    store_ids_forget(s);
    assert_int_equal(get(s, "B"), n);
    end(s, 2);
}

TEST(more_ids_than_may_wait_are_all_found_again)
{
    const int count = 530000;
    struct store *s = begin();
    int64_t first = store_ids_find(s, "A") + SHOPS_MAX;

    for (int i = 0; i < count; i++)
        store_ids_get(s, format_text("so-%d", i).text);
    store_ids_save(s);
    assert_in_range(s->loader->waiting_ids.count, 1, count / 2);
    for (int i = 0; i < count; i += 101)
        assert_int_equal(get(s, format_text("so-%d", i).text), first + (int64_t)i * SHOPS_MAX);
    end(s, count + 1);
}
