#include "base/queue.h"

#include "support/test.h"

static struct letter {
    struct queue_link link;
    char name;
} letters[128];

static struct queue queue_of(const char *names)
{
    struct queue q = {0};

    for (; *names; names++) {
        letters[(int)*names].name = *names;
        queue_add(&q, &letters[(int)*names]);
    }
    return q;
}

static void assert_holds(const struct queue *q, const char *names)
{
    const struct letter *previous = NULL;

    assert_int_equal(queue_is_empty(q), !*names);
    for (const struct letter *l = q->first; l; previous = l, l = l->link.next) {
        assert_int_equal(l->name, *names++);
        assert_ptr_equal(l->link.previous, previous);
    }
    assert_string_equal(names, "");
    assert_ptr_equal(q->last, previous);
}

TEST(an_item_can_be_removed_from_any_place)
{
    static const char *const rows[][2] = {{"x", ""}, {"xab", "ab"}, {"axb", "ab"}, {"abx", "ab"}};

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct queue q = queue_of(rows[i][0]);

        queue_remove(&q, &letters['x']);
        assert_holds(&q, rows[i][1]);
    }
}

TEST(the_items_of_another_queue_go_to_the_end)
{
    static const char *const rows[][2] = {{"", "abcd"}, {"ab", "cd"}, {"abcd", ""}};

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct queue q = queue_of(rows[i][0]), from = queue_of(rows[i][1]);

        queue_take_all(&q, &from);
        assert_holds(&q, "abcd");
        assert_holds(&from, "");
    }
}
