#include "record/message.h"

#include <string.h>

#include "base/stable_hash.h"

bool message_is_topic_name(const char *name, size_t len)
{
    static const char legal[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";

    if (len == 0 || len > TOPIC_MAX_BYTES)
        return false;
    for (size_t i = 0; i < len; i++)
        if (name[i] == '\0' || !strchr(legal, name[i]))
            return false;
    return true;
}

const struct header *header_find(const struct header *headers, size_t count, const char *name)
{
    while (count-- > 0)
        if (headers[count].value && strcmp(headers[count].name, name) == 0)
            return &headers[count];
    return NULL;
}

bool header_is(const struct header *h, const char *text)
{
    return h && h->value_len == strlen(text) && memcmp(h->value, text, h->value_len) == 0;
}

uint64_t message_key_hash(const char *key, size_t len)
{
    return stable_hash(1, key, len);
}

struct record_mark message_mark(const struct message *m)
{
    uint64_t h = stable_hash_number((uint64_t)m->timestamp_ms);

    h = stable_hash(h, m->key, m->key ? m->key_len : 0);
    h = stable_hash(h, m->value, m->value ? m->value_len : 0);
    return (struct record_mark){
        .offset = m->offset, .timestamp_ms = m->timestamp_ms, .hash = h ? h : 1};
}

bool record_mark_is_known(const struct record_mark *m)
{
    return m->offset >= 0 && (m->hash || m->timestamp_ms >= 0);
}

bool record_mark_is_same(const struct record_mark *a, const struct record_mark *b)
{
    if (a->offset != b->offset)
        return false;
    return a->hash && b->hash ? a->hash == b->hash : a->timestamp_ms == b->timestamp_ms;
}
