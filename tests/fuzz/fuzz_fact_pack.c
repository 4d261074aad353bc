/* libFuzzer target: the facts of an order as the store keeps them. The input is taken twice: as
 * journal lines, and as the bytes of a pack in a damaged store. Corpus:
 * tests/fuzz/corpus/fact_pack; dictionary: fact_pack.dict.
 *
 * Either way, the facts are the same after they are packed and unpacked. */

#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "history/store/tables/fact_pack.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct facts {
    struct fact *items;
    size_t count, capacity;
};

static bool is_same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

static void expect_same_detail(const struct fact_detail *a, const struct fact_detail *b)
{
    EXPECT(is_same_text(a->error, b->error) && is_same_text(a->error_class, b->error_class));
    EXPECT(is_same_text(a->source, b->source) && is_same_text(a->service, b->service));
    EXPECT(is_same_text(a->other.topic, b->other.topic));
    EXPECT(a->other.partition == b->other.partition && a->other.offset == b->other.offset);
}

static void expect_same(const struct fact *a, const struct fact *b)
{
    EXPECT(a->kind == b->kind && a->flags == b->flags && a->status == b->status);
    EXPECT(a->line == b->line && a->journal == b->journal);
    EXPECT(a->log == b->log && a->offset == b->offset);
    EXPECT(a->line_ms == b->line_ms && a->record_ms == b->record_ms && a->own_ms == b->own_ms);
    EXPECT(a->value == b->value && a->key == b->key && a->first_ms == b->first_ms);
    EXPECT(!a->first_ms ||
           (a->first_partition == b->first_partition && a->first_offset == b->first_offset));
    EXPECT(a->total == b->total || (isnan(a->total) && isnan(b->total)));
    EXPECT(is_same_text(a->part, b->part) && is_same_text(a->customer, b->customer));
    EXPECT(is_same_text(a->currency, b->currency) && is_same_text(a->names, b->names));
    EXPECT(is_same_text(a->group, b->group) && !a->detail == !b->detail);
    if (a->detail && b->detail)
        expect_same_detail(a->detail, b->detail);
}

/* Releases the facts. */
static void pack_and_unpack(struct facts *facts, const struct catalog *catalog, struct arena *arena)
{
    struct fact_pack pack = {0};
    struct fact again = {0};
    struct unpacker u;

    ARRAY_EACH (f, facts)
        fact_pack_add(&pack, f);
    u = unpack_begin(strbuf_text(&pack.bytes), pack.bytes.len);
    ARRAY_EACH (f, facts) {
        EXPECT(fact_pack_next(&u, catalog, &again, arena));
        expect_same(f, &again);
    }
    EXPECT(!unpack_has_more(&u) && !u.is_damaged);
    strbuf_release(&pack.bytes);
    free(facts->items);
}

static void try_lines(const char *text, size_t size, struct catalog *catalog, struct arena *arena)
{
    struct facts facts = {0};

    for (size_t at = 0, len; at < size; at += len + 1) {
        const char *end = memchr(text + at, '\n', size - at);
        char key[ORDER_ID_SIZE];
        struct journal_line line;

        len = end ? (size_t)(end - text) - at : size - at;
        if (journal_line_parse(&line, text + at, len) < 0 || line.kind != JOURNAL_MESSAGE)
            continue;
        fact_read(array_add(&facts), key, &line, catalog, arena);
        facts.items[facts.count - 1].line = (int64_t)at;
    }
    pack_and_unpack(&facts, catalog, arena);
}

static void try_bytes(const void *bytes, size_t size, struct catalog *catalog, struct arena *arena)
{
    struct unpacker u = unpack_begin(bytes, size);
    struct facts facts = {0};

    for (struct fact f = {0}; fact_pack_next(&u, catalog, &f, arena);)
        *array_add(&facts) = f;
    pack_and_unpack(&facts, catalog, arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct field_list fields;
    struct catalog catalog = {.fields = &fields, .statuses = {.final_statuses = ""}};
    struct arena arena = {0};
    struct topic *topic = topics_get(&catalog.topics, "orders");

    EXPECT(field_list_parse(&fields, "Country=country"));
    catalog.statuses.overdue_after = "";
    topics_get_log(&catalog.topics, topic, 0, 0);
    statuses_get(&catalog.statuses, topic, "paid");
    try_bytes(data, size, &catalog, &arena);
    try_lines((const char *)data, size, &catalog, &arena);
    arena_release(&arena);
    statuses_release(&catalog.statuses);
    topics_release(&catalog.topics);
    return 0;
}
