#pragma once

#include <stddef.h>
#include <stdint.h>

/* Says why a line of a command's standard output was not taken as an answer. The verdict is that of
 * exchange_read, so it cannot differ from what the tracker has done. Only messages use it. Pure. */

/* A later kind is more likely to be meant as an answer. */
enum ignored_kind {
    IGNORED_NOTHING,
    IGNORED_TEXT,      /* it is no JSON object */
    IGNORED_NO_RESULT, /* as the line of a logger */
    IGNORED_TOO_LONG,
    IGNORED_NO_ID,
    IGNORED_UNKNOWN_ID,
    IGNORED_BROKEN,     /* it begins like an object, but is no JSON */
    IGNORED_TEXT_FIRST, /* an answer follows other text */
};

struct ignored_line {
    enum ignored_kind kind;
    const char *text; /* borrowed, with the bytes as they came; NULL with IGNORED_TOO_LONG */
    size_t len;
    uint64_t id;    /* the exchange_id_hash of the id that it has, or 0 */
    char fault[80]; /* IGNORED_BROKEN: what the reader of JSON says */
};

/* `text` answers no open request. It is NULL if it was longer than processor.max_answer_bytes. */
struct ignored_line ignored_line_judge(const char *text, size_t len);
