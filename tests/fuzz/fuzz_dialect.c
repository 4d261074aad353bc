/* libFuzzer target: dead letters, our own and those of other programs. Corpus:
 * tests/fuzz/corpus/dialect; dictionary: dialect.dict.
 *
 * The input is lines of NAME=VALUE, the headers, and then the value. What is read from them must be
 * valid UTF-8 of a bounded length, and the cause must be printable and not empty. Whatever headers
 * a record has, a redrive of our dead letter must send it to its topic, with its value and id. */

#include <stdint.h>
#include <string.h>

#include "base/utf8.h"
#include "producer/redrive/redrive_letter.h"
#include "record/letters/cause.h"
#include "record/letters/dead_letter.h"
#include "record/letters/dialect.h"
#include "record/letters/repair.h"
#include "record/record_id.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define HEADERS_MAX 32

static void expect_text(const char *text)
{
    EXPECT(!text || strlen(text) <= DIALECT_TEXT_MAX_BYTES);
    EXPECT(!text || utf8_valid(text, strlen(text), NULL));
}

static void check_redrive(const struct message *m, struct order_format format, struct arena *arena)
{
    const struct dead_letter_facts facts = {
        .group = "shop", .error = "no", .reason = RECORD_PROCESS};
    const struct redrive_letter_policy policy = {.dlq_topic = "dlq",
                                                 .group = "shop",
                                                 .max_replays = 3,
                                                 .format = format,
                                                 .takes_foreign = true};
    struct redrive_letter letter;
    struct message ours, sent;

    EXPECT(repair_first_offset(m) >= -1);
    redrive_letter_judge(&policy, m, arena, &letter);
    if (letter.fate == REDRIVE_SEND)
        redrive_letter_build(&letter, arena, &sent);

    dead_letter_build(m, &facts, policy.dlq_topic, arena, &ours);
    redrive_letter_judge(&policy, &ours, arena, &letter);
    if (letter.fate == REDRIVE_OVER_LIMIT)
        return;
    EXPECT(letter.fate == REDRIVE_SEND);
    redrive_letter_build(&letter, arena, &sent);
    EXPECT(strcmp(sent.topic, m->topic) == 0 && sent.partition == m->partition);
    EXPECT(sent.value == m->value && sent.value_len == m->value_len);
    EXPECT(strcmp(record_id_of(&sent).text, record_id_of(m).text) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const paths[ORDER_PATH_COUNT] = {"orderId", "", "", "", "", ""};
    struct order_format format = order_format_make(ORDER_JSON, paths);
    struct header headers[HEADERS_MAX];
    struct message m = {.topic = "orders", .offset = 7, .timestamp_ms = 9, .headers = headers};
    struct message original;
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
    check_redrive(&m, format, &arena);
    arena_release(&arena);
    return 0;
}
