#pragma once

#include "port/processor.h"
#include "tracker/processor/answer/http_answer.h"
#include "tracker/processor/answer/http_secrets.h"
#include "tracker/processor/answer/order_echo.h"

/* Puts an endpoint's answer into words for people: see record/letters/explanation.h. Pure. */

#define HTTP_SUMMARY_CHARACTERS 200

/* Sets `explanation` and `logged` of a result that has a text. They are in the order's arena. */
void http_explain(const struct http_answer *a, const struct http_secrets *secrets,
                  struct order_echo *order, struct attempt_result *r);
