#include "record/record_id.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/stable_hash.h"

static size_t place_len(const char *id)
{
    const char *end = id;

    for (int slashes = 0; *end; end++)
        if (*end == '/' && ++slashes == 3)
            break;
    return (size_t)(end - id);
}

/* Copies the first `len` bytes. Returns false if they are no id that this program writes: a header
 * may come from anywhere, and the id becomes a line of an HTTP request. */
static bool copy_id(struct record_id *id, const char *text, size_t len)
{
    static const char allowed[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/";

    if (len == 0 || len >= sizeof(id->text))
        return false;
    memcpy(id->text, text, len);
    id->text[len] = '\0';
    return strspn(id->text, allowed) == len;
}

static uint32_t content_hash(const struct message *m)
{
    return (uint32_t)(stable_hash(stable_hash(0, m->key, m->key_len), m->value, m->value_len) >>
                      32);
}

/* Copies the id in the header of a redrive. Returns false if there is none, or only a short one. */
static bool read_first(struct record_id *id, const struct message *m)
{
    const struct header *first = header_find(m->headers, m->header_count, RECORD_ID_HEADER);

    if (!first || !header_find(m->headers, m->header_count, "dlq.replay-count"))
        return false;
    return copy_id(id, first->value, first->value_len) && id->text[place_len(id->text)] == '/';
}

void record_id_content(const struct message *m, char out[RECORD_CONTENT_SIZE])
{
    snprintf(out, RECORD_CONTENT_SIZE, "%08" PRIx32, content_hash(m));
}

static bool fits_content(const struct record_id *id, const struct message *m)
{
    char hash[RECORD_CONTENT_SIZE];

    record_id_content(m, hash);
    return strcmp(strrchr(id->text, '/') + 1, hash) == 0;
}

bool record_id_is_passed_on(const struct message *m)
{
    struct record_id id;

    return read_first(&id, m) && !fits_content(&id, m);
}

/* Returns true with the id of the first time if the record was redriven. A redrive sends the same
 * key and value to the same topic. Any other record has only got the headers of a redriven one. */
static bool find_first(struct record_id *id, const struct message *m)
{
    size_t topic_len = strlen(m->topic);

    if (!read_first(id, m))
        return false;
    if (strncmp(id->text, m->topic, topic_len) != 0 || id->text[topic_len] != '/')
        return false;
    return fits_content(id, m);
}

bool record_id_is_kept(const struct message *m)
{
    struct record_id id;

    return find_first(&id, m);
}

struct record_id record_id_of(const struct message *m)
{
    struct record_id id;
    bool has_first = find_first(&id, m);
    const char *partition = has_first ? strchr(id.text, '/') + 1 : NULL;

    id.first_timestamp_ms = has_first ? strtoll(id.text + place_len(id.text) + 1, NULL, 10) : 0;
    id.first_partition = partition ? (int32_t)strtol(partition, NULL, 10) : 0;
    id.first_offset = partition ? strtoll(strchr(partition, '/') + 1, NULL, 10) : 0;
    id.is_redriven = has_first && !m->has_short_id;
    if (m->has_short_id)
        snprintf(id.text, sizeof(id.text), "%s/%" PRId32 "/%" PRId64, m->topic, m->partition,
                 m->offset);
    else if (!id.is_redriven)
        snprintf(id.text, sizeof(id.text), "%s/%" PRId32 "/%" PRId64 "/%" PRId64 "/%08" PRIx32,
                 m->topic, m->partition, m->offset, m->timestamp_ms, content_hash(m));
    id.place_len = place_len(id.text);
    return id;
}
