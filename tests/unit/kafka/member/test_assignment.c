#include "kafka/member/assignment.h"

#include "support/test.h"

static const char bytes[] = "\0\1"
                            "\0\0\0\2"
                            "\0\5order\0\0\0\1\0\0\0\7"
                            "\0\6orders\0\0\0\2\0\0\0\3\0\0\1\4";
#define SIZE ((int)sizeof(bytes) - 1)

TEST(only_the_partitions_of_the_topic_are_read)
{
    struct assignment a;

    assert_true(assignment_read(&a, bytes, SIZE, "orders"));
    assert_int_equal(a.count, 2);
    assert_int_equal(assignment_partition(&a, 0), 3);
    assert_int_equal(assignment_partition(&a, 1), 260);
    assert_true(assignment_read(&a, bytes, SIZE, "invoices"));
    assert_int_equal(a.count, 0);
}

TEST(bytes_that_end_too_early_are_no_assignment)
{
    static const char endless[] = "\0\0\xff\xff\xff\xff\0\6orders\xff\xff\xff\xff";
    struct assignment a;

    for (int size = -1; size < SIZE; size++)
        assert_false(assignment_read(&a, bytes, size, "orders"));
    assert_false(assignment_read(&a, NULL, 0, "orders"));
    assert_false(assignment_read(&a, endless, sizeof(endless), "orders"));
    assert_int_equal(a.count, 0);
}
