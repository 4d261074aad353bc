#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "tracker/processor/http/jq_process.h"

/* A jq filter of the user's. The functions wait for jq. Their errors do not name the setting. Needs
 * no libcurl. */

enum filter_use {
    FILTER_OF_BODY,   /* processor.body: from the JSON of a record to the body of its request */
    FILTER_OF_RESULT, /* processor.result: from a response to JSON like a command's answer, or "" */
};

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
int jq_filter_init(struct jq_filter *f, enum filter_use use, const char *filter, struct err *e);
void jq_filter_release(struct jq_filter *f);

/* Returns 0, or -1 with ERR_USAGE if there is no usable program, or it does not accept the
 * filter. */
int jq_filter_check(enum filter_use use, const char *filter, struct err *e);

/* Queues a record, which is valid JSON. With several in the queue, jq need not wait for the
 * caller. */
void jq_filter_add(struct jq_filter *f, const char *record, size_t len);

/* False if the queue has enough to keep jq busy. */
bool jq_filter_has_room(const struct jq_filter *f);

/* Waits for the result of the oldest record in the queue. Replaces the text of `out`, or fills
 * `e`. */
enum filter_end jq_filter_take(struct jq_filter *f, struct strbuf *out, struct err *e);
