/* libFuzzer target: the dead letters of other programs. Corpus: tests/fuzz/corpus/dialect;
 * dictionary: dialect.dict.
 *
 * The input is lines of NAME=VALUE, the headers, and then the value. What is read from them must be
 * valid UTF-8 of a bounded length, and the cause must be printable and not empty. */

#include <stdint.h>
#include <string.h>

#include "base/utf8.h"
#include "record/letters/cause.h"
#include "record/letters/dialect.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define HEADERS_MAX 32

static void expect_text(const char *text)
{
    EXPECT(!text || strlen(text) <= DIALECT_TEXT_MAX_BYTES);
    EXPECT(!text || utf8_valid(text, strlen(text), NULL));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"orderId", "", "", "", "", ""};
    struct order_format format = order_format_make(ORDER_JSON, paths);
    struct header headers[HEADERS_MAX];
    struct message m = {.headers = headers}, original;
    const char *at = (const char *)data, *end = at + size, *line_end, *sign;
    struct arena arena = {0};
    struct order_facts order;
    struct copy_facts facts;
    char cause[CAUSE_SIZE];

    while (at < end && m.header_count < HEADERS_MAX &&
           (line_end = memchr(at, '\n', (size_t)(end - at))) &&
           (sign = memchr(at, '=', (size_t)(line_end - at)))) {
        headers[m.header_count++] = (struct header){arena_strndup(&arena, at, (size_t)(sign - at)),
                                                    sign + 1, (size_t)(line_end - sign - 1)};
        at = line_end + 1;
    }
    m.value = at < end ? at : NULL;
    m.value_len = (size_t)(end - at);
    dialect_read(&m, &arena, &facts);
    expect_text(facts.topic);
    expect_text(facts.group);
    expect_text(facts.error);
    expect_text(facts.exception);
    EXPECT((facts.partition >= 0) == (facts.offset >= 0));
    EXPECT(dialect_read_order(&m, &facts, &format, &arena, &original, &order) ==
           (order.id != NULL));
    cause_make(cause, facts.exception, facts.error);
    expect_text(cause);
    EXPECT(*cause && !strpbrk(cause, "\n\r\x1b"));
    arena_release(&arena);
    return 0;
}
