#pragma once

#include "actions/command.h"
#include "base/strbuf.h"
#include "history/summary/shop_changes.h"

/* The words of the note `shop_changed`: what has changed, and how to repair it. They name no order
 * and no customer. Pure. */

/* It follows the repair of a new status. */
#define CHANGE_NOTE_HINT HINT("", "routes", ", then run ", "--confirm")

/* True if the topic of a new status has so many that its status_path is probably wrong. */
bool change_note_is_flood(const struct shop_change *c);

/* What has changed, and what to do about it. Both texts begin with a small letter. */
void change_note_add_what(enum change_kind kind, const struct shop_change *c, struct strbuf *out);
const char *change_note_repair(enum change_kind kind, const struct shop_change *c);

/* Appends the first change of each kind with its repair, and how many more there are. Appends
 * nothing if the shop has not changed. The repair of a new status is returned instead, and the
 * changes after it are appended to `rest`. Returns NULL if no status is new. */
const char *change_note_add_all(const struct shop_changes *changes, struct strbuf *out,
                                struct strbuf *rest);
