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
