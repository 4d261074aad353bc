#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/dismissal.h"

/* The file of dismissals: tracker.events.dismissed beside tracker.events. Only `monitor --dismiss`
 * and `monitor --reopen` write it, and they only append. */

#define DISMISSAL_FILE_END ".dismissed"

/* Returns a number that changes when the file of this journal changes; 0 if there is no file. */
uint64_t dismissal_file_version(const char *journal);

/* Adds the lines of the journal's file, if it has one. Returns 0, or -1 with `e` if the file or
 * some of its lines cannot be read; the other lines are added. */
int dismissal_file_read(const char *journal, struct dismissals *all, struct err *e);

/* Appends whole lines and syncs them. Who can read the journal can read a new file. Returns 0, or
 * -1 with `e`. */
int dismissal_file_append(const char *journal, const struct strbuf *lines, struct err *e);
