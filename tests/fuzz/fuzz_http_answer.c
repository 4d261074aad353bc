/* libFuzzer target: what the user's endpoint answers, with its Retry-After. Corpus:
 * tests/fuzz/corpus/http_answer; dictionary: http_answer.dict.
 *
 * An input is the head and the body, as they come over the connection. A delay must be a time in
 * the future, and a reason safe to print. */

#include <stdint.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/utf8.h"
#include "tracker/processor/http/http.h"

#include "expect.h"
#include "tracker/processor/answer/http_answer.h"
#include "tracker/processor/answer/verdict.h"

#define INTERIM_MAX 200

/* Anything else would end jq, and make a dead letter of the order. */
static void expect_json_for_filter(const struct http_answer *answer)
{
    LOCAL_STRBUF input = {0};
    struct arena arena = {.block_bytes = 4096};
    struct json_tree tree;

    verdict_add_input(answer, &input);
    EXPECT(json_tree_read(&tree, input.data, input.len, JSON_ANY, 256, &arena, NULL));
    arena_release(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *p = (const char *)data;
    const char *end = p + size;
    const char *line_end;
    const struct http_context context = {.secrets = {"authorization: Bearer a/b+c=d", "", ""},
                                         .order = "{\"status\":\"failed\"}",
                                         .order_len = 19};
    struct http_answer answer = {0};
    struct attempt_result result = {0};

    while (p < end && (line_end = memchr(p, '\n', (size_t)(end - p)))) {
        size_t len = (size_t)(line_end + 1 - p);

        strbuf_add(&answer.head, p, len);
        p = line_end + 1;
        if (len <= 2)
            break;
    }
    strbuf_add(&answer.body, p, (size_t)(end - p));
    answer.end = HTTP_ANSWERED;
    answer.status = size ? INTERIM_MAX + data[size - 1] * 2 : 0;
    http_answer_judge(&answer, &context, &result);
    EXPECT(result.kind == ATTEMPT_OK || *result.text);
    EXPECT(utf8_valid(result.text, strlen(result.text), NULL));
    expect_json_for_filter(&answer);
    strbuf_release(&answer.head);
    strbuf_release(&answer.body);
    return 0;
}
