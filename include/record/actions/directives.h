#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/hash_table.h"
#include "record/actions/action.h"
#include "record/actions/order_rule.h"
#include "record/actions/too_late.h"
#include "record/log/pause_report.h"

/* What people have told one tracker to do: the sum of its lines in the file of actions. A give-up
 * and a pause hold for as long as their lines are there. A retry is done once. Pure. */

/* A recreated topic has the same places again, so the timestamp belongs to a record's name. */
struct directive_record {
    int64_t partition, offset, timestamp_ms;
};

/* The deferred records that some lines have hit. */
struct directive_hits {
    int64_t given_up;
    int64_t retried;
    struct too_late too_late;
};

/* Set `group` and `topic`, which are borrowed, and zero the rest. */
struct directives {
    const char *group, *topic;
    struct hash_table given_up; /* the errors of these records */
    struct hash_table errors;   /* each of them once */
    struct order_rules orders;
    struct pause_report pause; /* of the last such line; its time may be over */
    int64_t newest_ms;         /* of all lines; 0: there is none */
    int64_t newest_retry_ms;   /* likewise, also of lines that are gone */
    int64_t file_bytes;        /* how much of the file these lines are from */

    /* What has changed since directives_take_news. */
    bool has_news;
    bool gives_up_more; /* records by their names */
    bool retries_all;
    struct hash_table retried;
};

void directives_release(struct directives *d);

/* Adds a line. One for another group or topic is ignored. So is a retry that is not after
 * `old_to_ms`, since it was done when the file was read before. */
void directives_add(struct directives *d, const struct action *a, int64_t old_to_ms);

/* Forgets all lines, because the file will be read again. */
void directives_reset(struct directives *d);

/* The tracker has done what the new lines say. */
void directives_take_news(struct directives *d);

/* Returns the error for a record that is given up, or NULL. */
const char *directives_find_give_up(const struct directives *d, struct directive_record record);

bool directives_has_retry(const struct directives *d, struct directive_record record);
