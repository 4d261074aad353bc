#pragma once

#include "base/err.h"
#include "base/strbuf.h"

/* A value can refer to text that is kept elsewhere, such as a password:
 *
 *     ${file:/run/secrets/password}   the content of the file
 *     ${env:NAME}                     the environment variable
 *     ${credential:password}          the file of that name in $CREDENTIALS_DIRECTORY (systemd)
 *
 * A reference may be a part of the value. $${ means ${. A ${ that begins none of these is
 * plain text: a password may have one. */

/* Appends `text` with its references replaced. Returns 0, or -1 with ERR_USAGE if a reference
 * cannot be read. The error does not contain `text`, which may be a secret.
 *
 * `is_url`: the text has one or more URLs. A user or a password that comes from a reference may
 * have any characters: they are written as the URL needs them. */
int reference_expand(const char *text, bool is_url, struct strbuf *out, struct err *e);

/* The same for a text that is no URL. */
int reference_read_secret(const char *text, struct strbuf *out, struct err *e);

/* Returns true if `text` has a ${ that begins no reference and is not written as $${. */
bool reference_is_misspelt(const char *text);

/* Appends the content of the file without line ends after its last line. Returns 0, or -1 with
 * ERR_USAGE. */
int reference_read_file(const char *path, struct strbuf *out, struct err *e);

/* True if this process has read a value from a pipe, which need not give it a second time. */
bool reference_has_read_pipe(void);

/* Returns true if the whole text is one reference. Such a text is no secret itself. */
bool reference_is_whole(const char *text);
