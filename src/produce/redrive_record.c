#include "produce/redrive_record.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/scan.h"
#include "record/dead_letter.h"
#include "record/record_id.h"

#define TOPIC_MAX_BYTES 249 /* Kafka's limit */

static const char ID[] = "dlq.id";
static const char FIRST_FAILURE[] = "dlq.first-failure-ms";
static const char REPLAY_COUNT[] = "dlq.replay-count";

/* Returns the number in decimal digits, or `otherwise` if the header is missing or has none. */
static int64_t read_number(const struct header *h, int64_t otherwise)
{
    const struct scan_value v = {JSON_NUMBER, h ? h->value : NULL, h ? h->value_len : 0};
    int64_t n;

    return v.len > 0 && scan_int(&v, &n) == 0 && n >= 0 ? n : otherwise;
}

static bool is_topic_name(const struct header *h)
{
    size_t len = 0;

    while (len < h->value_len && (isalnum((unsigned char)h->value[len]) ||
                                  (h->value[len] && strchr("._-", h->value[len]))))
        len++;
    return len > 0 && len == h->value_len && len <= TOPIC_MAX_BYTES;
}

void redrive_record_judge(const struct redrive_record_policy *policy, const struct header *headers,
                          size_t count, struct arena *arena, struct redrive_record *out)
{
    const struct header *topic = header_find(headers, count, "__dlq.errors.topic");
    int64_t partition = read_number(header_find(headers, count, "__dlq.errors.partition"), -1);
    const struct header *group = header_find(headers, count, "__dlq.errors.group");
    const struct header *reason = header_find(headers, count, "dlq.reason");

    *out =
        (struct redrive_record){.traits.is_other_group = group && !header_is(group, policy->group),
                                .fate = REDRIVE_FOREIGN,
                                .partition = partition <= INT32_MAX ? (int32_t)partition : -1};
    if (reason)
        out->traits.reason = record_reason_find(reason->value, reason->value_len);
    if (!topic || !header_find(headers, count, ID) || !is_topic_name(topic) ||
        header_is(topic, policy->dlq_topic))
        return;
    out->traits.topic = arena_strndup(arena, topic->value, topic->value_len);
    out->traits.replays = read_number(header_find(headers, count, REPLAY_COUNT), 0);
    if (dead_letter_is_partial(headers, count))
        out->fate = REDRIVE_NO_VALUE;
    else
        out->fate = out->traits.replays < policy->max_replays ? REDRIVE_SEND : REDRIVE_OVER_LIMIT;
}

void redrive_record_build(const struct redrive_record *r, const struct message *m,
                          struct arena *arena, struct message *out)
{
    const char *const kept[] = {ID, RECORD_ID_HEADER, FIRST_FAILURE};
    struct header *all = arena_alloc(arena, (m->header_count + 4) * sizeof(*all));
    size_t n = 0;
    char replays[32];
    size_t len = (size_t)snprintf(replays, sizeof(replays), "%" PRId64, r->traits.replays + 1);

    for (size_t i = 0; i < m->header_count; i++)
        if (!dead_letter_writes(m->headers[i].name) &&
            strcmp(m->headers[i].name, REPLAY_COUNT) != 0)
            all[n++] = m->headers[i];
    for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
        const struct header *h = header_find(m->headers, m->header_count, kept[i]);

        if (h)
            all[n++] = *h;
    }
    all[n++] = (struct header){REPLAY_COUNT, arena_strndup(arena, replays, len), len};
    *out = *m;
    out->topic = r->traits.topic;
    out->partition = r->partition;
    out->timestamp_ms = 0;
    out->headers = all;
    out->header_count = n;
}

int redrive_reason_read(const char *text, enum record_reason *reason, struct err *e)
{
    LOCAL_STRBUF names = {0};

    *reason = record_reason_find(text, strlen(text));
    if (strcmp(text, record_reason_name(*reason)) == 0)
        return 0;
    for (int i = RECORD_REASON_NONE + 1; i < RECORD_REASON_COUNT; i++)
        strbuf_addf(&names, "%s, ", record_reason_name((enum record_reason)i));
    return err_set(e, ERR_USAGE, "unknown reason; allowed: %s%s", names.data,
                   record_reason_name(RECORD_REASON_NONE));
}
