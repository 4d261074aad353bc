#pragma once

#include "record/message.h"
#include "tracker/processor/answer/http_answer.h"

/* A verdict says outright what an answer means: the endpoint gives it in the header order-result,
 * or the user's filter processor.result does. Pure. */

/* True if the filter decides about the answer. */
bool verdict_is_needed(const struct http_answer *a);

/* Appends what the filter gets: {"status": 200, "headers": {...}, "body": ...}. */
void verdict_add_input(const struct http_answer *a, struct strbuf *out);

/* Returns a value such as "reject", or an empty one if the answer has no verdict. */
struct header verdict_word(const struct http_answer *a);

/* Appends the error that the filter has given, if there is one. */
void verdict_add_error(const struct http_answer *a, struct strbuf *out);

/* Applies the member retry_after_ms of a JSON object to a result that is ATTEMPT_RETRY. */
void verdict_read_wait(const struct strbuf *json, struct attempt_result *r);
