#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/scan.h"
#include "base/strbuf.h"
#include "port/processor.h"

/* The lines that tracker and command exchange: a request for each attempt and an answer to each
 * request, one JSON object per line. docs/reference/protocol.md describes their members. Pure. */

/* By this hash of its id an answer is matched with its request. */
uint64_t exchange_id_hash(const char *id, size_t len);

/* Appends the request with its newline. */
void exchange_write(const struct attempt *a, int64_t timeout_ms, struct strbuf *out);

struct exchange_answer {
    uint64_t id;        /* its exchange_id_hash, 0 if it has none */
    uint64_t broken_id; /* likewise, if the text is no JSON after it */
    struct scan_value result;
    bool has_kind; /* false if `result` is missing or is not ok, retry or reject */
    enum result_kind kind;
    int64_t retry_after_ms; /* 0 if missing */
    struct scan_value error;
    struct scan_value receipt;
};

/* Reads an answer, a line without its newline. `error` and `receipt` borrow from `text`. Returns 0,
 * or -1 if the line is not one JSON object or array. */
int exchange_read(struct exchange_answer *answer, const char *text, size_t len);

/* The same, and -1 comes with `e`, which may be NULL, if the text begins like an object. */
int exchange_read_or_explain(struct exchange_answer *answer, const char *text, size_t len,
                             struct err *e);

/* Finds the end of the object or array with which `text` begins; another object may follow. Returns
 * its length, 0 if more text is needed, or -1 if it is no JSON, or only a part of a line. As pretty
 * printers indent what is in an object, one that begins a line is in no other. */
int64_t exchange_object_len(const char *text, size_t len);
