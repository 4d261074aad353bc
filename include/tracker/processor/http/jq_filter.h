#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "tracker/processor/http/jq_process.h"

/* processor.body: a jq filter that makes the body of a request from the JSON of a record. The
 * functions wait for jq. Their errors do not name the setting. Needs no libcurl. */

/* Begin with `= {0}`. */
struct jq_filter {
    struct strbuf program; /* the path of jq or gojq */
    struct strbuf script;  /* the user's filter, and ours around it */
    struct jq_process process;
    struct strbuf lines;   /* of the records whose results are not taken yet */
    unsigned added, taken; /* all records so far */
};

enum filter_end {
    FILTER_DONE,
    FILTER_UNUSABLE,   /* a wrong result, or a limit; the error quotes nothing of the order */
    FILTER_FAILED,     /* the error is jq's own, and may quote the order */
    FILTER_NO_PROGRAM, /* that is not about the order */
};

/* Chooses the program, and leaves no process running. Returns 0, or -1 with ERR_USAGE if PATH has
 * no usable one. Release `f` in both cases. */
int jq_filter_init(struct jq_filter *f, const char *filter, struct err *e);
void jq_filter_release(struct jq_filter *f);

/* Returns 0, or -1 with ERR_USAGE if there is no usable program, or it does not accept the
 * filter. */
int jq_filter_check(const char *filter, struct err *e);

/* Queues a record, which is valid JSON. With several in the queue, jq need not wait for the
 * caller. */
void jq_filter_add(struct jq_filter *f, const char *record, size_t len);

/* Waits for the result of the oldest record in the queue. Replaces the text of `body`, or fills
 * `e`. */
enum filter_end jq_filter_take(struct jq_filter *f, struct strbuf *body, struct err *e);
