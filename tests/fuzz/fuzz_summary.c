/* libFuzzer target: the summary and the detail of an endpoint's answer. Corpus:
 * tests/fuzz/corpus/summary; dictionary: summary.dict.
 *
 * The first line of an input is the order, and the rest is the body. */

#include <stdint.h>
#include <string.h>

#include "base/utf8.h"
#include "tracker/processor/answer/http_explain.h"

#include "expect.h"

#define SECRET "s3cr3t/k3y"

static void check_line(const char *line)
{
    LOCAL_STRBUF printed = {0};

    if (!line)
        return;
    printable_adds(&printed, line);
    EXPECT(*line && strcmp(printed.data, line) == 0);
    EXPECT(line[utf8_prefix_len(line, HTTP_SUMMARY_CHARACTERS + strlen("answered 422: "))] == '\0');
    EXPECT(!strstr(line, SECRET));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct http_secrets secrets = {"x-key: " SECRET, "http://me:letmein@shop/",
                                                "a.token"};
    const uint8_t *newline = size > 0 ? memchr(data, '\n', size) : NULL;
    size_t order_len = newline ? (size_t)(newline - data) : 0;
    struct http_answer answer = {.end = HTTP_ANSWERED, .status = 422};
    struct order_echo order = {.id = "A-1", .status = "paid"};
    struct attempt_result r = {0};
    const char *detail;

    strbuf_add(&answer.body, (const char *)data + order_len, size - order_len);
    order_echo_read(&order, (const char *)data, order_len);
    http_answer_judge(&answer, &(struct http_context){.secrets = secrets}, &r);
    http_explain(&answer, &secrets, &order, &r);
    check_line(r.explanation.summary);
    check_line(r.explanation.masked);
    check_line(r.logged);
    EXPECT(!strstr(r.text, SECRET));
    detail = r.explanation.detail ? r.explanation.detail : "";
    EXPECT(strlen(detail) <= EXPLANATION_DETAIL_BYTES && utf8_valid(detail, strlen(detail), NULL));
    EXPECT(!strstr(detail, SECRET));
    order_echo_release(&order);
    strbuf_release(&answer.body);
    return 0;
}
