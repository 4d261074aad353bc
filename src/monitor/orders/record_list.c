#include "monitor/orders/record_list.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define BLOCK_RECORDS 512
#define OFFSET_BITS   18 /* the offsets of a block differ by less, so the lower bits are enough */
#define VALUE_SHIFT   24 /* the bits between offset and value are the status */
#define TIME_BITS     42 /* until the year 2109 */

#define MASK(bits) ((UINT64_C(1) << (bits)) - 1)

/* The order's hash is split over the two members that have 22 bits to spare. */
#define HALF_BITS (RECORD_ORDER_BITS / 2)

struct __attribute__((packed, aligned(4))) packed_record {
    uint64_t offset_and_value;
    uint64_t time_and_order;
    uint32_t key_and_order;
};

/* The blocks of a list are sorted and do not overlap. None is empty. */
struct record_block {
    struct packed_record *records; /* NULL: they are forgotten */
    size_t count;
    int64_t first, last; /* offsets */
    int64_t first_ms, last_ms;
};

static struct packed_record pack(const struct listed_record *r)
{
    uint64_t time = (uint64_t)MIN(MAX(r->time_ms, 0), (int64_t)MASK(TIME_BITS));

    return (struct packed_record){
        .offset_and_value = ((uint64_t)r->offset & MASK(OFFSET_BITS)) |
                            (uint64_t)r->status << OFFSET_BITS | r->value << VALUE_SHIFT,
        .time_and_order = time | r->order << TIME_BITS,
        .key_and_order = (uint32_t)(r->key | r->order >> HALF_BITS << RECORD_KEY_BITS),
    };
}

static struct listed_record unpack(const struct record_block *b, size_t i)
{
    const struct packed_record *p = &b->records[i];

    return (struct listed_record){
        .offset =
            b->first + (int64_t)((p->offset_and_value - (uint64_t)b->first) & MASK(OFFSET_BITS)),
        .time_ms = (int64_t)(p->time_and_order & MASK(TIME_BITS)),
        .status = (p->offset_and_value >> OFFSET_BITS) % RECORD_STATUSES,
        .value = p->offset_and_value >> VALUE_SHIFT,
        .order = p->time_and_order >> TIME_BITS | (uint64_t)p->key_and_order >> RECORD_KEY_BITS
                                                                                    << HALF_BITS,
        .key = p->key_and_order & MASK(RECORD_KEY_BITS),
    };
}

void record_list_release(struct record_list *l)
{
    for (size_t i = 0; i < l->block_count; i++)
        free(l->blocks[i].records);
    free(l->blocks);
    *l = (struct record_list){0};
}

/* ---- finding ---- */

/* Returns the first block that reaches the offset, or the number of blocks. */
static size_t block_at(const struct record_list *l, int64_t offset)
{
    size_t low = 0;
    size_t high = l->block_count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (l->blocks[middle].last < offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* The share of a block's offsets that lie before this one. */
static double share_before(const struct record_block *b, int64_t offset)
{
    return (double)(offset - b->first) / (double)(b->last - b->first + 1);
}

/* Returns how many records of the block lie before the offset. */
static size_t count_before(const struct record_block *b, int64_t offset)
{
    size_t low = 0;
    size_t high = b->count;

    if (offset <= b->first || offset > b->last)
        return offset <= b->first ? 0 : b->count;
    if (!b->records)
        return (size_t)(share_before(b, offset) * (double)b->count + 0.5);
    while (low < high) {
        size_t middle = (low + high) / 2;

        if (unpack(b, middle).offset < offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

int64_t record_list_count(const struct record_list *l, int64_t from, int64_t to)
{
    size_t count = 0;

    for (size_t i = block_at(l, from); from < to && i < l->block_count && l->blocks[i].first < to;
         i++)
        count += count_before(&l->blocks[i], to) - count_before(&l->blocks[i], from);
    return (int64_t)count;
}

bool record_list_first(const struct record_list *l, int64_t from, struct listed_record *r)
{
    size_t at = block_at(l, from);
    const struct record_block *b;

    if (at == l->block_count)
        return false;
    b = &l->blocks[at];
    if (b->records) {
        *r = unpack(b, count_before(b, from));
        return true;
    }
    *r = (struct listed_record){
        .offset = MAX(from, b->first), .time_ms = b->first_ms, .is_forgotten = true};
    r->time_ms += (int64_t)(share_before(b, r->offset) * (double)(b->last_ms - b->first_ms));
    return true;
}

bool record_list_each(const struct record_list *l, int64_t from,
                      void (*visit)(void *self, const struct listed_record *r), void *self)
{
    bool is_whole = true;

    for (size_t i = block_at(l, from); i < l->block_count; i++) {
        const struct record_block *b = &l->blocks[i];

        is_whole &= b->records != NULL;
        for (size_t k = count_before(b, from); b->records && k < b->count; k++) {
            struct listed_record r = unpack(b, k);

            visit(self, &r);
        }
    }
    return is_whole;
}

/* ---- changing ---- */

static void note_ends(struct record_block *b)
{
    struct listed_record first = unpack(b, 0);
    struct listed_record last = unpack(b, b->count - 1);

    b->first = first.offset;
    b->first_ms = first.time_ms;
    b->last = last.offset;
    b->last_ms = last.time_ms;
}

/* Inserts an empty block, which the caller must fill. The other blocks may move. */
static struct record_block *insert_block(struct record_list *l, size_t at, int64_t first)
{
    l->blocks = mem_realloc_array(l->blocks, l->block_count + 1, sizeof(*l->blocks));
    memmove(&l->blocks[at + 1], &l->blocks[at], (l->block_count++ - at) * sizeof(*l->blocks));
    l->blocks[at] = (struct record_block){
        .records = mem_realloc_array(NULL, BLOCK_RECORDS, sizeof(struct packed_record)),
        .first = first,
        .last = first};
    return &l->blocks[at];
}

static void split_block(struct record_list *l, size_t at)
{
    struct record_block *upper = insert_block(l, at + 1, l->blocks[at].first);
    struct record_block *lower = upper - 1;

    lower->count = upper->count = BLOCK_RECORDS / 2;
    memcpy(upper->records, &lower->records[lower->count], upper->count * sizeof(*upper->records));
    note_ends(lower);
    note_ends(upper);
}

static bool has_room(const struct record_block *b, int64_t offset)
{
    return b->records && b->count < BLOCK_RECORDS && (offset - b->first) >> OFFSET_BITS == 0;
}

/* Returns a block with room for the offset, or NULL if the record must not be added. A journal has
 * its records in rising runs, so a record between two blocks goes to the earlier one. */
static struct record_block *block_for(struct record_list *l, int64_t offset)
{
    size_t at = block_at(l, offset);
    struct listed_record there;

    if (at == l->block_count || offset < l->blocks[at].first)
        return at > 0 && has_room(&l->blocks[at - 1], offset) ? &l->blocks[at - 1]
                                                              : insert_block(l, at, offset);
    if (record_list_first(l, offset, &there) && there.offset == offset)
        return NULL;
    if (has_room(&l->blocks[at], offset))
        return &l->blocks[at];
    split_block(l, at);
    return &l->blocks[offset > l->blocks[at + 1].first ? at + 1 : at];
}

bool record_list_add(struct record_list *l, const struct listed_record *r)
{
    struct record_block *b = block_for(l, r->offset);
    size_t at;

    if (!b)
        return false;
    at = count_before(b, r->offset);
    memmove(&b->records[at + 1], &b->records[at], (b->count++ - at) * sizeof(*b->records));
    b->records[at] = pack(r);
    note_ends(b);
    return true;
}

size_t record_list_forget(struct record_list *l, int64_t until_ms)
{
    size_t count = 0;

    for (size_t i = 0; i < l->block_count; i++) {
        struct record_block *b = &l->blocks[i];

        if (!b->records || b->last_ms > until_ms)
            continue;
        count += b->count;
        free(b->records);
        b->records = NULL;
    }
    return count;
}
