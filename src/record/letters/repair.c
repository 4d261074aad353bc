#include "record/letters/repair.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/scan.h"
#include "record/record_id.h"

#define MARK_HEADER  "dlq.repair" /* released trackers compare its value exactly */
#define PLACE_HEADER "dlq.repair-of"
#define UNKNOWN      "unknown"
#define PLACE_SIZE   40
#define BEFORE_ALL   (-1)

static const struct header *find(const struct message *m, const char *name)
{
    return header_find(m->headers, m->header_count, name);
}

static bool is_marked(const struct message *m)
{
    char hash[RECORD_CONTENT_SIZE];

    if (!find(m, MARK_HEADER))
        return false;
    record_id_content(m, hash);
    return header_is(find(m, MARK_HEADER), hash);
}

/* ---- the tracker ---- */

static bool read_number(const char *from, const char *to, int64_t *out)
{
    const struct scan_value v = {JSON_NUMBER, from, (size_t)(to - from)};

    return from < to && scan_int(&v, out) == 0;
}

static bool read_place(const struct header *h, int64_t *partition, int64_t *offset)
{
    const char *slash = h->value ? memchr(h->value, '/', h->value_len) : NULL;

    return slash && read_number(h->value, slash, partition) &&
           read_number(slash + 1, h->value + h->value_len, offset);
}

/* An offset that is not below the record's own is one of a topic that was recreated since. */
static int64_t offset_here(const struct message *m, int64_t partition, int64_t offset)
{
    if (partition != m->partition || offset < 0)
        return m->offset;
    return offset < m->offset ? offset : BEFORE_ALL;
}

static int64_t marked_offset(const struct message *m)
{
    const struct header *place = find(m, PLACE_HEADER);
    int64_t partition, offset;

    if (!place)
        return BEFORE_ALL;
    return read_place(place, &partition, &offset) ? offset_here(m, partition, offset) : m->offset;
}

/* An edited record that is redriven once more has both. Its id names only the edition. */
int64_t repair_first_offset(const struct message *m)
{
    struct record_id id;

    if (is_marked(m))
        return marked_offset(m);
    if (!record_id_is_kept(m))
        return m->offset;
    id = record_id_of(m);
    return offset_here(m, id.first_partition, id.first_offset);
}

/* ---- the redrive ---- */

static const char *write_place(int32_t partition, int64_t offset, struct arena *arena)
{
    char *place = arena_alloc(arena, PLACE_SIZE);

    snprintf(place, PLACE_SIZE, "%" PRId32 "/%" PRId64, partition, offset);
    return place;
}

const char *repair_place_of(const struct message *m, int64_t offset, struct arena *arena)
{
    const struct header *place = find(m, PLACE_HEADER);
    struct record_id id;

    if (is_marked(m) && !place)
        return NULL;
    if (is_marked(m))
        return place->value ? arena_strndup(arena, place->value, place->value_len) : UNKNOWN;
    if (!record_id_is_kept(m))
        return offset >= 0 ? write_place(m->partition, offset, arena) : UNKNOWN;
    id = record_id_of(m);
    return write_place(id.first_partition, id.first_offset, arena);
}

void repair_mark(struct message *m, const char *place, struct arena *arena)
{
    struct header *all;
    char *hash;
    size_t count = 0;

    if (record_id_is_kept(m))
        return;
    all = arena_alloc(arena, (m->header_count + 2) * sizeof(*all));
    for (size_t i = 0; i < m->header_count; i++) {
        const char *name = m->headers[i].name;

        if (strcmp(name, MARK_HEADER) != 0 && strcmp(name, PLACE_HEADER) != 0)
            all[count++] = m->headers[i];
    }
    hash = arena_alloc(arena, RECORD_CONTENT_SIZE);
    record_id_content(m, hash);
    all[count++] = (struct header){MARK_HEADER, hash, strlen(hash)};
    if (place)
        all[count++] = (struct header){PLACE_HEADER, place, strlen(place)};
    m->headers = all;
    m->header_count = count;
}
