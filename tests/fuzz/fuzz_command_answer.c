/* libFuzzer target: what the user's command prints. Corpus: tests/fuzz/corpus/command_answer;
 * dictionary: command_answer.dict.
 *
 * The answers must be the same wherever the pipe splits the output, except after a closing bracket:
 * an answer needs no line end, so nothing waits for the rest of that line. The cause of a crash
 * must be safe to print. */

#include <stdint.h>
#include <string.h>

#include "base/stable_hash.h"
#include "base/utf8.h"
#include "record/log/crash_cause.h"
#include "text/plain_line.h"
#include "tracker/processor/command/framing.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void expect_plain(const char *text, size_t len)
{
    LOCAL_STRBUF plain = {0};

    plain_line_add(&plain, text, len, 100);
    EXPECT(utf8_valid(strbuf_text(&plain), plain.len, NULL));
    EXPECT(!strpbrk(strbuf_text(&plain), "\n\r\t\x1b"));
}

/* Adds id and result of each answer to the hash. */
static void take_answers(struct worker_lines *lines, uint64_t *hash)
{
    struct exchange_answer answer;
    struct crash_cause cause = {0};
    const char *text;
    size_t len;

    while (framing_next_answer(lines, &answer, &text, &len) > 0) {
        if (answer.id && answer.has_kind)
            *hash = stable_hash(*hash + answer.kind, (const char *)&answer.id, sizeof(answer.id));
        EXPECT(answer.retry_after_ms >= 0);
        crash_cause_note(&cause, text, len, false, 1);
        EXPECT(utf8_valid(cause.text, strlen(cause.text), NULL));
        EXPECT(!strpbrk(cause.text, "\n\r\x1b"));
        expect_plain(text, len);
    }
    line_reader_drop(&lines->reader);
}

static uint64_t hash_answers(const char *output, size_t len, size_t split)
{
    struct worker_lines lines = {.max_line = SIZE_MAX};
    uint64_t hash = 0;

    strbuf_add(&lines.reader.text, output, split);
    take_answers(&lines, &hash);
    strbuf_add(&lines.reader.text, output + split, len - split);
    framing_end_line(&lines.reader);
    take_answers(&lines, &hash);
    line_reader_release(&lines.reader);
    return hash;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *output = (const char *)data;
    size_t split = size / 2;

    while (split > 0 && strchr("}] \t\r", output[split - 1]))
        split--;
    EXPECT(hash_answers(output, size, 0) == hash_answers(output, size, split));
    return 0;
}
