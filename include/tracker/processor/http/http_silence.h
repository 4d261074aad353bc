#pragma once

#include <stdint.h>

#include "port/processor.h"

/* With `no_answer: reject`, an endpoint that hangs would make a dead letter of every order. So
 * after ten in a row it counts as unavailable, and gets only one order in 30 seconds, the trial,
 * until it answers with a status below 500 that counts as an answer. Times are monotonic. Pure. */

#define HTTP_SILENCE_ERROR \
    "ten requests in a row had no answer, so at most one order in 30 seconds is sent"

/* Begin with `= {0}`. */
struct http_silence {
    int unanswered;   /* requests since the last such status */
    int64_t trial_ms; /* the next trial does not begin before */
};

bool http_silence_is_outage(const struct http_silence *s);
bool http_silence_allows_request(const struct http_silence *s, int64_t now_ms);

/* Call it for each result. */
void http_silence_note(struct http_silence *s, const struct attempt_result *r, int64_t now_ms);
