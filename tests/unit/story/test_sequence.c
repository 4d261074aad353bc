/* Offsets are compared only within one partition of one topic. */

#include "story/sequence.h"

#include "support/test.h"

TEST(the_partitions_of_topics_with_similar_names_are_different_ones)
{
    for (int a = 0; a < 8; a++)
        for (int b = 0; b < 8; b++)
            assert_int_not_equal(sequence_partition_hash("a-orders", a),
                                 sequence_partition_hash("b-orders", b));
}
