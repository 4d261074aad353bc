/* libFuzzer target: Avro schemas, and values that they describe. Corpus: tests/fuzz/corpus/avro;
 * dictionary: avro.dict.
 *
 * An input is a schema, a line end, and the bytes of a value. A refusal must say why. What is
 * accepted must be JSON of a bounded length. */

#include <stdint.h>
#include <string.h>

#include "base/json_reader.h"
#include "order/formats/avro_schema.h"

#include "expect.h"

#define MAX_DEPTH 250

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void expect_json(const struct avro_schema *s, const char *bytes, size_t len)
{
    struct strbuf json = {0};
    struct arena arena = {0};
    struct json_tree tree;
    struct err why = {0};

    if (!avro_value_to_json(s->root, bytes, len, &json, &why))
        EXPECT(*why.text);
    else if (!json_tree_read(&tree, json.data, json.len, JSON_ANY, MAX_DEPTH, &arena, &why))
        EXPECT(!*why.text);
    EXPECT(json.len <= ((size_t)2 << 20) + 200 * len);
    arena_release(&arena);
    strbuf_release(&json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *schema = (const char *)data;
    const char *end = size ? memchr(data, '\n', size) : NULL;
    struct avro_schema s = {0};
    struct strbuf text = {0};
    struct err e = {0};

    if (!end)
        return 0;
    strbuf_add(&text, schema, (size_t)(end - schema));
    if (avro_schema_add(&s, strbuf_text(&text), text.len, &e) < 0)
        EXPECT(*e.text);
    else
        expect_json(&s, end + 1, size - (size_t)(end + 1 - schema));
    avro_schema_release(&s);
    strbuf_release(&text);
    return 0;
}
