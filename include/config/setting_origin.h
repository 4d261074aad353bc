#pragma once

#include <stddef.h>

/* Where a setting or a librdkafka property was set. Decide by the fields, and only show the text: a
 * file may have any name, even "env X". */

enum setting_origin_kind { ORIGIN_DEFAULT, ORIGIN_FILE, ORIGIN_ENV, ORIGIN_FLAG };

/* A zeroed struct means the default. */
struct setting_origin {
    enum setting_origin_kind kind;
    const char *name; /* the file's path, the variable, or the option with its dashes; or NULL */
    size_t line;      /* in the file; 0: the file as a whole */
};

enum { ORIGIN_PATH_SHOWN = 300 }; /* bytes from the end of a path */

/* Both `place` and `text` are printable. */
struct setting_origin_words {
    const char *source;                 /* "default", "file", "env" or "flag" */
    char place[ORIGIN_PATH_SHOWN + 32]; /* "-", "FILE:LINE", "NAME" or "--name" */
    char text[ORIGIN_PATH_SHOWN + 40];  /* "default", "FILE:LINE", "env NAME" or "flag --name" */
};
struct setting_origin_words setting_origin_words(struct setting_origin origin);

/* Returns an origin that owns a copy of the name. Release only such an origin. */
struct setting_origin setting_origin_copy(struct setting_origin origin);
void setting_origin_release(struct setting_origin *origin);
