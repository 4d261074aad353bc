#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/strbuf.h"

/* A dismissal says that nobody will repair a refused record. Dismissals are lines in a file beside
 * the journal (journal/dismissal_file.h), and a later line can take one back. Pure. */

/* A text that a line lacks is NULL. */
struct dismissal {
    int64_t at_ms;
    bool is_taken_back;
    const char *by, *note;
    const char *record, *dead_letter; /* see dismissal_place; a line has at least one of them */
    const char *service;
    int64_t failed_ms;               /* a later failure is not dismissed */
    const char *id, *status, *cause; /* only for people who read the file */
};

#define DISMISSAL_PLACE_SIZE 288

/* Writes the place of a record as dismissals name it: "orders/0 @17". */
void dismissal_place(char out[DISMISSAL_PLACE_SIZE], const char *topic, int32_t partition,
                     int64_t offset);

/* Appends the line and its newline. */
void dismissal_write(const struct dismissal *d, struct strbuf *out);

/* The lines of some files. A zeroed struct has none. */
struct dismissals {
    struct dismissal_key *keys; /* by place and time */
    size_t count;
    int64_t newest_ms; /* of all lines */
    struct arena arena;
};

/* Adds the lines of a file. Returns how many of them cannot be read. */
size_t dismissals_add(struct dismissals *all, const char *text, size_t len);
void dismissals_release(struct dismissals *all);

/* Returns the dismissal of a dead letter as it was at `until_ms`, or NULL if there was none or it
 * was taken back. */
const struct dismissal *dismissals_of_dead_letter(const struct dismissals *all, const char *place,
                                                  int64_t until_ms);

/* The same for a record that this service has refused. A service that is NULL equals any other. */
const struct dismissal *dismissals_of_record(const struct dismissals *all, const char *place,
                                             const char *service, int64_t until_ms);
