/* Hides the passwords in a shell command of the settings. Pure. */
#pragma once

#include "base/strbuf.h"

/* Appends the command with SECRET_MASK for what follows the = in each word, as in NAME=value and
 * --name=value, and with each URL as url_mask shows it. A value that is only a variable stays. */
void command_mask(struct strbuf *out, const char *command);
