/* libFuzzer target: the decoder of orders. Corpus: tests/fuzz/corpus/order_decode; dictionary:
 * order_decode.dict.
 *
 * Each input must be decoded, or refused with a reason that is safe to print. A decoded order must
 * stay the same when it is minified, or encoded and decoded again. Its journal line must be valid
 * JSON whose members agree. cJSON must accept every text that our parser accepts, and read the same
 * values. */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cjson/cJSON.h>

#include "base/arena.h"
#include "base/json_reader.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "order/order.h"
#include "producer/redrive/journal_copy.h"
#include "record/lines/journal_line.h"
#include "record/lines/journal_line_write.h"
#include "support/cjson_agrees.h"

#include "expect.h"
#include "order/formats/order_json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct bench {
    struct arena arena;
    struct strbuf first;
    struct strbuf again;
    struct strbuf minified;
    struct strbuf line;
};

static void expect_printable(const char *why)
{
    EXPECT(*why);
    for (; *why; why++)
        EXPECT(*why >= 0x20 && *why < 0x7f);
}

/* Decodes an order, which must succeed, and encodes it. */
static void expect_encoding(struct arena *arena, const char *bytes, size_t len, struct strbuf *out)
{
    struct order o;
    struct err why = {0};

    EXPECT(order_decode(bytes, len, arena, &o, &why));
    strbuf_reset(out);
    order_encode(&o, out);
}

static void expect_json(const char *bytes, size_t len)
{
    cJSON *tree = cJSON_ParseWithLength(bytes, len);

    EXPECT(cJSON_IsObject(tree));
    EXPECT(utf8_valid(bytes, len, NULL));
    cJSON_Delete(tree);
}

static void expect_agreement(struct arena *arena, const char *bytes, size_t len)
{
    struct err why = {0};
    struct json_tree tree;

    if (json_tree_read(&tree, bytes, len, JSON_STRICT, ORDER_MAX_DEPTH, arena, &why))
        EXPECT(cjson_agrees(tree.root, bytes, len));
    else
        expect_printable(why.text);
}

/* A redrive from the journal must send the very bytes of the record. */
static void expect_restored(const struct strbuf *line, const struct message *m)
{
    const struct journal_copy copy = {.record = {JSON_OBJECT, line->data, line->len - 1}};
    struct arena arena = {0};
    struct message got;

    EXPECT(journal_copy_restore(&copy, NULL, &arena, &got, NULL) == 0);
    EXPECT(got.key_len == m->key_len && memcmp(got.key, m->key, m->key_len) == 0);
    EXPECT(got.value_len == m->value_len && memcmp(got.value, m->value, m->value_len) == 0);
    arena_release(&arena);
}

static void expect_line(const char *bytes, size_t len, const struct order *o, struct strbuf *line)
{
    const int64_t written_ms = 1797754312650;
    const int64_t received_ms = written_ms - 10;
    int64_t begin_ms = o && o->metadata.timestamp_ms >= 0 ? o->metadata.timestamp_ms : received_ms;
    struct journal_line read;
    const struct order_facts facts = {.is_decoded = o != NULL,
                                      .is_json = true,
                                      .is_compact = o && o->is_compact,
                                      .body = bytes,
                                      .body_len = len,
                                      .id = o ? o->order_id : NULL};
    struct record_line r = {.timestamp_ms = written_ms,
                            .message.topic = "orders",
                            .message.value = bytes,
                            .message.value_len = len,
                            .order = &facts,
                            .message.timestamp_ms = received_ms,
                            .latency_ms = written_ms - begin_ms,
                            .message.key = bytes,
                            .message.key_len = len < 40 ? len : 40,
                            .attempts = 1,
                            .with_raw = true,
                            .with_order = true};

    strbuf_reset(line);
    journal_line_write(&r, line);
    expect_json(line->data, line->len);
    EXPECT(memchr(line->data, '\n', line->len) == line->data + line->len - 1);
    EXPECT(journal_line_parse(&read, line->data, line->len - 1) == 0);
    expect_restored(line, &r.message);
}

static void expect_same_order(struct bench *b, const char *bytes, size_t len, bool is_compact)
{
    expect_encoding(&b->arena, bytes, len, &b->first);
    strbuf_reset(&b->minified);
    json_minify(bytes, len, &b->minified);
    EXPECT(is_compact ? b->minified.len == len : b->minified.len < len);
    expect_encoding(&b->arena, b->minified.data, b->minified.len, &b->again);
    EXPECT(strcmp(b->first.data, b->again.data) == 0);
    expect_encoding(&b->arena, b->first.data, b->first.len, &b->again);
    EXPECT(strcmp(b->first.data, b->again.data) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *bytes = (const char *)data;
    struct bench b = {0};
    struct order o;
    struct err why = {0};
    struct err broken;
    bool decoded = order_decode(bytes, size, &b.arena, &o, &why);

    if (decoded && order_check(&o, &broken) < 0)
        expect_printable(broken.text);
    expect_line(bytes, size, decoded ? &o : NULL, &b.line);
    expect_agreement(&b.arena, bytes, size);
    if (decoded) {
        expect_same_order(&b, bytes, size, o.is_compact);
    } else {
        expect_printable(why.text);
    }
    arena_release(&b.arena);
    strbuf_release(&b.first);
    strbuf_release(&b.again);
    strbuf_release(&b.minified);
    strbuf_release(&b.line);
    return 0;
}
