#pragma once

#include <stdbool.h>

/* Only one redrive runs for a journal, whether a page or a person has started it. The lock needs no
 * file and no permission to write, and it ends with its process. */

/* Returns false if another redrive has the lock. Otherwise the caller has it until it closes `fd`.
 * That is -1 if the journal's folder cannot be locked, which is no reason to refuse a redrive. */
bool redrive_lock_take(const char *journal, int *fd);
