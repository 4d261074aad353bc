#pragma once

#include "base/json_writer.h"
#include "record/letters/cause.h"

/* A cause is identified by its key and by its *response*, which is the HTTP status. The key alone
 * is not enough, since it hides all numbers and since two statuses may have one body. But an order
 * with 422 is invalid, and one with 500 only needs to be sent again. Pure. */

#define CAUSE_RESPONSE_EXPECTED "expected an HTTP status, such as 422, or none"

/* For a filter: it selects the errors without a status. */
#define RESPONSE_NONE "none"

struct response {
    char text[sizeof(RESPONSE_NONE)]; /* "": there is none */
};

/* Returns the status in the first clause of a stored error. `error` may be NULL. */
struct response cause_response_of(const char *error);

/* Returns the status in a text that a user gives: "422", "answered 422" or "none". */
struct response cause_response_read(const char *text);

/* True if the error has the status that cause_response_read has returned. */
bool cause_response_is(const char *error, const char *response);

/* These two take the text of a response, or NULL. */

/* Writes the member "response", as in "answered 422", or "none", or null. */
void cause_response_put(struct json_writer *w, const char *response);

/* Returns the key with the status in the place of its #, which is then in `out`. Returns the key
 * itself unless it hides a status. */
const char *cause_response_fill(char out[CAUSE_WORDING_SIZE], const char *key,
                                const char *response);
