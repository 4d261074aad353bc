#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/actions/action.h"

/* The two files of what people have done: tracker.events.dismissed and tracker.events.actions
 * beside tracker.events. The monitor and the redrive write them, and they only append. A tracker
 * reads the second one: see action_feed.h.
 *
 * A kill or a power loss can tear the last line. Reading skips it, and appending removes it. */

/* Returns the path of the file, which is in `out`. */
const char *action_file_path(const char *journal, enum action_file file, struct strbuf *out);

/* Returns a number that changes when the file changes; 0 if there is no file. */
uint64_t action_file_version(const char *journal, enum action_file file);

/* True if the file that begins with this text is UTF-16. Such a file is not converted, since the
 * next line would be appended in UTF-8. */
bool action_file_is_utf16(const struct strbuf *text);

/* Adds the lines of the file, if there is one, that are new to `all->source`: see actions_add.
 * Returns 0, or -1 with `e` if the file or some of its lines cannot be read; the other lines are
 * added. */
int action_file_read(const char *journal, enum action_file file, struct actions *all,
                     struct err *e);

/* Appends whole lines and syncs them: all, or none. Who can read the journal can read a new file.
 * Without lines, this checks that the file can be written, and creates it. Returns 0, or -1 with
 * `e`. */
int action_file_append(const char *journal, enum action_file file, const struct strbuf *lines,
                       struct err *e);

/* The same, but it returns the offset at which the lines end. */
int64_t action_file_extend(const char *journal, enum action_file file, const struct strbuf *lines,
                           struct err *e);

/* Returns the name of the person who runs this program, which is in `out`. */
const char *action_file_user(struct strbuf *out);
