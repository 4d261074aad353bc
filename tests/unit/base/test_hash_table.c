#include "base/hash_table.h"

#include "support/test.h"

TEST(values_keep_their_keys_and_addresses_while_the_table_grows)
{
    struct hash_table t = {0};
    int *first = hash_table_get(&t, "", 0, sizeof(int));

    for (int i = 0; i < 5000; i++)
        *(int *)hash_table_get(&t, &i, sizeof(i), sizeof(int)) += 2 * i;
    for (int i = 0; i < 5000; i++)
        assert_int_equal(*(int *)hash_table_find(&t, &i, sizeof(i)), 2 * i);
    assert_ptr_equal(hash_table_get(&t, "", 0, sizeof(int)), first);
    assert_null(hash_table_find(&t, "other", 5));
    assert_int_equal(t.count, 5001);
    hash_table_release(&t);
    assert_null(hash_table_find(&t, "", 0));
}

TEST(a_key_that_is_removed_leaves_the_others_and_its_memory_to_the_next)
{
    struct hash_table t = {0};
    size_t bytes;

    for (int i = 0; i < 5000; i++)
        *(int *)hash_table_get(&t, &i, sizeof(i), sizeof(int)) = 1;
    bytes = arena_size(&t.arena);
    for (int i = 0; i < 5000; i += 2)
        hash_table_remove(&t, &i, sizeof(i));
    for (int i = 0; i < 5000; i++)
        assert_int_equal(hash_table_find(&t, &i, sizeof(i)) != NULL, i % 2);
    for (int i = 5000; i < 7500; i++)
        assert_int_equal(*(int *)hash_table_get(&t, &i, sizeof(i), sizeof(int)), 0);
    assert_int_equal(t.count, 5000);
    assert_int_equal(arena_size(&t.arena), bytes);
    hash_table_release(&t);
}
