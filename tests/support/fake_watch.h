#pragma once

#include "record/lines/journal_line.h"
#include "support/flow_world.h"

/* Makes a world the watcher of other worlds, with the real rules of watching. The test does the
 * rounds, in the place of kafka/onlooker/watch.c. */

struct fake_watch;

/* Sets the processor of `w`. Each of the `count` sources has the partition with its number. */
struct fake_watch *fake_watch_new(struct world *w, const struct fake_source *const *sources,
                                  int count);
void fake_watch_free(struct fake_watch *f);

/* The watcher forgets all that it has seen. Call it before each run. */
void fake_watch_begin(struct fake_watch *f);

/* The group has written a dead letter of this record. */
void fake_watch_add_letter(struct fake_watch *f, const struct journal_line *line);

/* A program that is no tracker has written one. */
void fake_watch_add_foreign_letter(struct fake_watch *f, int64_t partition, int64_t offset);

/* One round. `error` is "" if Kafka answers. */
void fake_watch_look(struct fake_watch *f, bool has_members, const char *error);
