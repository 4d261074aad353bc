#pragma once

#include "record/message.h"

/* What is known of a lane's log: see same_log.h. */
struct same_log {
    struct record_mark last; /* the newest record at the last check; offset -1: none */
    bool is_last_there;      /* this check has found it; the newest one follows */
    bool is_replaced;        /* the lane begins again when it is idle */
    struct record_mark lost; /* the record by which that was found */
    bool is_asking;          /* the source has no answer yet: it needs turns */
    int unanswered;          /* probes without an answer since the last answer */
    /* Compaction may have removed the last record that was taken. Then the partition has begun
     * again once, and is the same log as long as this record is the next one there. */
    struct record_mark compacted;
    struct record_mark after_compacted;
};
