/* libFuzzer target: what a schema registry answers, or whatever answers at its address. Corpus:
 * tests/fuzz/corpus/registry_answer; dictionary: registry_answer.dict.
 *
 * The first byte chooses the status. Schemas that the answer refers to are not fetched here: their
 * URL has no protocol. */

#include <stdint.h>

#include "../../src/kafka/schemas/schema_fetch.c"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const long statuses[] = {200, 401, 403, 404, 503};
    struct order_schema schema = {0};
    struct err e = {0};
    struct fetch f = {.easy = curl_easy_init(), .url = "none:", .schema = &schema, .e = &e};
    struct strbuf body = {0};
    enum schema_answer answer;
    long status;

    if (size > 0) {
        status = statuses[data[0] % 5];
        strbuf_add(&body, (const char *)data + 1, size - 1);
        answer = status == 200 ? read_answer(&f, &body)
                               : refuse_status(status, "/schemas/ids/7", &body, &e);
        EXPECT((answer == SCHEMA_FOUND) == (e.kind == ERR_NONE));
        EXPECT(answer != SCHEMA_MISSING || status == 200 || status == 404);
        EXPECT(answer != SCHEMA_FOUND || schema.avro.root);
    }
    curl_easy_cleanup(f.easy);
    order_schema_release(&schema);
    strbuf_release(&f.seen);
    strbuf_release(&body);
    return 0;
}
