#pragma once

#include <sys/stat.h>

#include "base/err.h"
#include "base/strbuf.h"

/* The token of processor.token_file, which another program may renew while the tracker runs. */

/* A bearer token in a file that may be replaced. Begin with the path, the rest zeroed. */
struct token {
    const char *path;   /* borrowed; "": the endpoint needs no token */
    struct strbuf text; /* the caller releases it; if it is empty, the file is read again */
    struct stat file;   /* the state of the file when `text` was read */
};

/* Reads the file if it has changed since the last call. Returns 0 with the token in `text`, which
 * stays empty without a path, or -1 with ERR_USAGE if the file cannot be read or holds no valid
 * token. */
int token_refresh(struct token *t, struct err *e);
