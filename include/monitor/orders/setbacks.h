#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/copy_table.h"
#include "monitor/orders/group_table.h"

/* A setback is the failure of one record at one service: all copies that the service has made of
 * the record. The newest of them says what became of it.
 *
 * A copy belongs to the group in its headers; otherwise to the service that the settings or the
 * name of its topic give; otherwise to the only service that has committed beyond the record. If
 * several have, the copy has no owner, and each of them is a suspect. Pure. */

struct setback {
    const struct known_copy *copy;        /* the newest */
    const struct known_copy *dead_letter; /* the newest that is one; or NULL */
    const struct known_group *owner;      /* NULL: not known */
    int retries;                          /* copies on retry topics */
    /* Resent, refused, retrying, missed (on a retry topic), or taken (there). */
    enum service_state state;
};

struct setbacks {
    struct setback *items; /* those of one record are next to each other */
    size_t count;
};

/* Replaces the list. The copies must have been matched. A group that only a copy names is added to
 * `groups`. The list is valid until a copy is forgotten or matched again. */
void setbacks_take(struct setbacks *s, const struct copy_table *copies, struct group_table *groups);
void setbacks_release(struct setbacks *s);

/* Returns the setbacks of one record, and their number. */
const struct setback *setbacks_of(const struct setbacks *s, const struct known_log *log,
                                  int64_t offset, size_t *count);

/* True if a copy without an owner may be from this group. */
bool setback_suspects(const struct setback *s, const struct known_group *group,
                      const struct group_table *all);
