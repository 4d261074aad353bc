#include "kafka/onlooker/made_up.h"

#include <string.h>

#include "kafka/onlooker/kafka_preflight.h"

#define SAMPLE_MAX 200 /* records */

static bool has_text(const struct message *m, const char *text)
{
    return m->value && memmem(m->value, m->value_len, text, strlen(text));
}

/* The Go original's orders have the same source. The header ce_source does not tell, because
 * producer --input gives it to real orders, too. */
static bool is_made_up(const struct message *m)
{
    return has_text(m, "\"source\":\"producer-service\"") ||
           has_text(m, "\"source\": \"producer-service\"") ||
           header_find(m->headers, m->header_count, HEADER_BROKEN_ON_PURPOSE);
}

static void count_record(void *ctx, struct message *m)
{
    struct made_up_count *count = ctx;
    const struct header *from = header_find(m->headers, m->header_count, "original-topic");

    count->records++;
    count->made_up += is_made_up(m) || (count->source && header_is(from, count->source));
}

bool made_up_count(const struct config *cfg, struct made_up_count *count)
{
    return kafka_sample_read(cfg, SAMPLE_MAX, count_record, count, NULL) == 0;
}

bool made_up_is_foreign(const struct made_up_count *count)
{
    return count->records > 0 && count->made_up * 2 <= count->records;
}
