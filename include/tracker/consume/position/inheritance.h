#pragma once

#include <stdint.h>

#include "record/commits/deferred_set.h"
#include "tracker/consume/position/placement.h"

/* Which deferred records are still open when a partition starts. The journal and the group's commit
 * each name some, and either may be behind. The top of inheritance.c has the rule. `p` is a
 * placement that is decided. The caller releases the sets. Pure. */

/* Returns the open records before the start. Those after it are read again anyway. */
struct deferred_set inheritance_kept(const struct placement_facts *f, const struct placement *p);

/* Returns the offset from which on Kafka has replaced the records, or INT64_MAX. */
int64_t inheritance_lost_from(const struct placement *p);

/* Returns the open records that were lost in that way. */
struct deferred_set inheritance_lost(const struct placement_facts *f, const struct placement *p);

/* Returns the first offset of `kept` that has an outcome in the journal already, or -1. */
int64_t inheritance_first_repeat(const struct placement_facts *f, const struct deferred_set *kept);
