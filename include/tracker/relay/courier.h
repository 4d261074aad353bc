#pragma once

#include "base/clock.h"
#include "journal/relay_file.h"
#include "port/action_topic.h"
#include "record/damaged_range.h"
#include "tracker/relay/arrivals.h"

/* Carries records between the files of actions and their topic, one round at a time. A round waits
 * for Kafka and for the disk, so it runs in a thread of its own, and logs nothing. */

struct heard_status {
    struct member_status status;
    int64_t wall_ms;
    bool was_missed; /* it came while the watcher did not run */
};

/* What a round has brought. */
struct courier_news {
    int64_t sent_ms;    /* of the newest action for the trackers that it has sent, or 0, */
    int64_t sent_to;    /* and the offset after it */
    int64_t sent_bytes; /* of the file of actions, by then */
    bool has_action;    /* one for the trackers was in the topic, and is in the file now */
    bool has_outage;    /* a tracker of the group reports one */
    bool was_recreated;
    int64_t foreign, damaged;   /* records */
    int64_t damaged_offset;     /* of the last one */
    struct damaged_range batch; /* the last damaged one; `to` is 0 if there was none */

    /* Only for a watcher. */
    ARRAY(struct deferred_error) errors;
    ARRAY(struct heard_status) statuses;
    struct group_members members; /* if they were wanted, */
    struct err no_members;        /* or why they are not known */
    struct arena arena;
};

/* Reading, writing and saving fail by themselves, and are tried again by themselves. */
struct courier_task {
    struct err error; /* of the last try */
    int64_t due_ms;   /* of the next one, monotonic */
};

struct courier {
    const char *journal;
    struct action_topic topic;
    const struct clock *clock;
    struct relay_state state;

    /* The caller sets these between two rounds. */
    struct strbuf reports; /* records to send; a round empties it when Kafka has them */
    bool wants_members;
    bool is_last; /* the round only sends and saves */

    /* And reads these. */
    struct courier_news news;
    bool has_read; /* once, to the end of the topic */
    bool is_idle;  /* the round could not wait for records, so the caller should pause */
    struct courier_task reading, writing, saving;

    struct strbuf key;
    struct arrivals arrivals;
    int64_t next;                 /* to read; a watcher begins before `state.read` */
    int64_t end;                  /* of the topic at the last check */
    struct read_position checked; /* how far it had read then */
    int64_t check_due_ms;
    bool is_unsaved;
};

/* Borrows the journal's name and the clock. `c` must not move. */
void courier_init(struct courier *c, const char *journal, const struct relay_state *state,
                  struct action_topic topic, const struct clock *clock);
void courier_release(struct courier *c);

void courier_run_round(struct courier *c);
