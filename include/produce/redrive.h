#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/err.h"
#include "base/log.h"
#include "port/dead_letters.h"
#include "port/sink.h"
#include "produce/redrive_progress.h"
#include "produce/redrive_record.h"

/* Sends dead letters back to their original topics, in one pass over the dead letter topic, up to
 * its end at the start of the run.
 *
 * The metadata of each committed offset says which dead letters are still open
 * (produce/redrive_progress.h): not read yet, not asked for, dismissed, outdated, sent back too
 * often already, refused, of a topic that is not available, or of another consumer group. The next
 * run only sends these. After a crash, records that were in flight or acknowledged since the last
 * commit are sent again, unless the witness has saved them. */

/* Learns what a redrive does, to show it and to record it. Each function may be NULL. */
struct redrive_witness {
    void *self;
    /* Gets each selected dead letter that was open. All those of one record get REDRIVE_SEND. */
    void (*judged)(void *self, const struct redrive_record *record, enum redrive_fate fate);
    /* The sink has taken the record, and `reported` will get the same tag. */
    void (*taken)(void *self, const struct redrive_record *record, uint64_t tag);
    void (*reported)(void *self, const struct sink_report *report);
    /* Makes the acknowledged sends durable, and adds them to the `sends` of the journal. It is
     * called before the progress is stored. Returns false if it cannot. */
    bool (*save)(void *self);
};

struct redrive_policy {
    struct redrive_record_policy record;
    bool takes_all_groups; /* also send dead letters of other consumer groups */
    struct selection selection;
    uint64_t identity; /* selects all dead letters of one record, too; 0: none */
    struct redrive_witness witness;
    bool must_save; /* stop if the witness cannot */
    /* The records that were sent, shared by the redrives of one run; NULL: send each dead
     * letter. */
    struct hash_table *sent_records;
    bool skips_outdated;
    int64_t max;  /* records to send; 0: no limit */
    int64_t rate; /* records per second; 0: no limit */
    bool is_dry;  /* count, but send and store nothing */
};

struct redrive_counts {
    int64_t sent; /* taken by the sink */
    int64_t acknowledged;
    int64_t failed; /* refused, or not sent because their topic is not available */
};

/* Counts dead letters of one kind and notes where the first one is. */
struct redrive_place {
    int32_t partition;
    int64_t offset;
    int64_t count;
};

enum redrive_topic_state {
    REDRIVE_TOPIC_UNKNOWN, /* not known yet whether it exists */
    REDRIVE_TOPIC_THERE,
    REDRIVE_TOPIC_UNAVAILABLE, /* until the end of this run */
};

/* One topic to which dead letters go. */
struct redrive_topic {
    char *name; /* "-" if the dead letters name none */
    int64_t counts[RECORD_REASON_COUNT][REDRIVE_FATES];
    enum redrive_topic_state state;
    struct redrive_place failed; /* refused or not sent */
    char why[256];               /* the first error, or the one that made it unavailable */
};

/* Returns how many dead letters for this topic have the fate, whatever their reason. */
int64_t redrive_topic_count(const struct redrive_topic *t, enum redrive_fate fate);

#define REDRIVE_NAMED 10

/* Counts dead letters that people should know about, and names the first ones. */
struct redrive_list {
    int64_t count;
    struct strbuf names; /* a line for each of at most REDRIVE_NAMED; safe to print */
};

/* Max. records in flight: after a stop, at most so many are sent twice. */
#define REDRIVE_WINDOW 1000

struct redrive_sent {
    size_t partition; /* index in `partitions` */
    size_t topic;     /* index in `topics` */
    int64_t offset;
    uint64_t identity; /* of its record */
    bool is_second; /* it was not sent, and shares the fate of an earlier one with its identity */
    bool is_reported;
};

struct redrive {
    struct redrive_policy policy;
    const struct dead_letters *letters;
    const struct sink *sink;
    const struct log *log;
    struct redrive_counts counts;
    int64_t totals[REDRIVE_FATES]; /* of the `counts` of all topics */
    struct redrive_topic *topics;
    size_t topic_count;
    struct redrive_place other_groups; /* dead letters of other groups, left open */
    struct redrive_place incomplete;   /* dead letters that lack a part of their record */
    struct redrive_place full;         /* partitions given up: no room to describe what is open */
    struct redrive_list altered;       /* see REDRIVE_ALTERED */
    int64_t headerless;                /* sent without the headers that the original may have had */
    int64_t unjudged;                  /* sent, although the journal has no line about them */
    int64_t unsure;                    /* left open, see REDRIVE_UNSURE */
    int64_t ownerless;                 /* left open because they may be of another service */
    int64_t most_replays;              /* of the dead letters that are REDRIVE_OVER_LIMIT */
    int64_t timeless; /* of those that are REDRIVE_UNJUDGED: because they have no time */
    int64_t nameless; /* left open because they may be of another order */
    bool is_unsaved;  /* it has ended because the witness could not save */
    bool has_begun;   /* the partitions are known */
    struct redrive_partition *partitions;
    size_t partition_count;
    size_t next_partition; /* the next one to read */
    struct message held; /* waits to be sent, unless its handle is NULL: the next four are of it */
    struct redrive_sent held_as;  /* goes into `window` when it is sent */
    struct redrive_record record; /* what its headers say */
    bool is_held_twice;           /* this run has sent its record already */
    struct arena arena;
    int64_t due_us;                             /* when to send the next record, monotonic */
    bool is_ended;                              /* nothing more is sent */
    struct redrive_sent window[REDRIVE_WINDOW]; /* index: tag modulo size */
    uint64_t first_tag;                         /* the tags in the window: [first_tag, next_tag) */
    uint64_t next_tag;
};

/* `sink` may be NULL for a dry run. The ports must outlive `r`. */
void redrive_init(struct redrive *r, const struct redrive_policy *policy,
                  const struct dead_letters *letters, const struct sink *sink,
                  const struct log *log, int64_t now_ms);

/* Takes the reports, reads, sends what is due, and stores what is settled. Returns how many
 * milliseconds the caller may sleep, 200 at most; or -1 with `e` if the dead letters cannot be
 * read, or another program committed to their group. */
int redrive_turn(struct redrive *r, int64_t now_ms, struct err *e);

/* True if nothing more is read or sent, and everything sent is reported. */
bool redrive_is_done(const struct redrive *r);

/* Stores how far the run came. Records without a report stay open. After this call only
 * redrive_in_flight and redrive_release are allowed. */
void redrive_end(struct redrive *r);

/* Ends the sending; reports still come in. */
void redrive_stop(struct redrive *r);

/* Appends a table for people: how many dead letters of each reason and topic have which fate. */
void redrive_write_table(struct redrive *r, struct strbuf *out);

/* Returns how many records were sent and are not reported yet. */
int64_t redrive_in_flight(const struct redrive *r);

void redrive_release(struct redrive *r);
