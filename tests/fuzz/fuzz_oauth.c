/* libFuzzer target: the answer of a token server, and a token for Kafka. Corpus:
 * tests/fuzz/corpus/oauth; dictionary: oauth.dict.
 *
 * Each input gives either a token or an error. A token cannot begin another header, and has not
 * expired. */

#include <stdint.h>
#include <string.h>

#include "kafka/client/oauth_token.h"
#include "tracker/processor/http/oauth_message.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define NOW_MS 1000

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    LOCAL_STRBUF body = {0};
    struct oauth_answer answer = {0};
    struct oauth_token token;
    struct err e = {0};

    strbuf_add(&body, (const char *)data, size);
    oauth_read_answer(&answer, 200, &body);
    EXPECT((answer.token.len > 0) != (answer.error.len > 0));
    EXPECT(!strpbrk(strbuf_text(&answer.token), " \r\n") && answer.life_ms >= 0);
    oauth_answer_release(&answer);

    if (oauth_token_read(&token, (const char *)data, size, NOW_MS, &e) < 0)
        EXPECT(*e.text);
    else
        EXPECT(!strpbrk(token.value, " \r\n") && *token.principal && token.expires_ms > NOW_MS);
    oauth_token_release(&token);
    return 0;
}
