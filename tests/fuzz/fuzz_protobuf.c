/* libFuzzer target: Protobuf descriptors, and values that they describe. Corpus:
 * tests/fuzz/corpus/protobuf; dictionary: protobuf.dict.
 *
 * An input is the length of a descriptor file in two bytes, that file, and a value, which may begin
 * with the id of a schema and message indexes. A refusal must say why. What is accepted must be
 * JSON of a bounded length. */

#include <stdint.h>

#include "base/json_reader.h"
#include "order/formats/order_schema.h"

#include "expect.h"

#define MAX_DEPTH 200 /* as order_format.c accepts */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void expect_json(const struct order_schema *s, const char *bytes, size_t len, size_t size)
{
    struct strbuf json = {0};
    struct arena arena = {0};
    struct json_tree tree;
    struct err why = {0};

    if (!order_schema_to_json(s, NULL, bytes, len, &json, &why))
        EXPECT(*why.text);
    else
        EXPECT(json_tree_read(&tree, json.data, json.len, JSON_ANY, MAX_DEPTH, &arena, &why));
    EXPECT(json.len <= ((size_t)2 << 20) + 200 * size);
    arena_release(&arena);
    strbuf_release(&json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    size_t file_len = size >= 2 ? (size_t)data[0] << 8 | data[1] : size;
    struct order_schema s = {0};
    struct strbuf file = {0};
    struct err e = {0};

    if (2 + file_len > size)
        return 0;
    strbuf_add(&file, (const char *)data + 2, file_len);
    if (order_schema_from_descriptors(&s, &file, "", &e) < 0)
        EXPECT(*e.text);
    else
        expect_json(&s, (const char *)data + 2 + file_len, size - 2 - file_len, size);
    order_schema_release(&s);
    strbuf_release(&file);
    return 0;
}
