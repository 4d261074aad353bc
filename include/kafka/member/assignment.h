#pragma once

#include <stddef.h>
#include <stdint.h>

/* The partitions of one topic that a member holds, from the bytes of Kafka's
 * ConsumerProtocolAssignment. librdkafka decodes these only in rd_kafka_DescribeConsumerGroups,
 * which in 2.0.2 uses freed memory if the broker lacks the request. */
struct assignment {
    const unsigned char *numbers; /* borrowed from the bytes */
    size_t count;
};

/* Returns false if the bytes are no assignment. Any program in the group may have written them. */
bool assignment_read(struct assignment *a, const void *bytes, int size, const char *topic);

uint32_t assignment_partition(const struct assignment *a, size_t i);
