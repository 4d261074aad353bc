#pragma once

#include <stdint.h>

#include "base/array.h"
#include "base/strbuf.h"
#include "producer/redrive/redrive_letter.h"

/* What a redrive has done with the dead letters of one topic, for its report. A zeroed struct has
 * counted nothing. Pure. */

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
    int64_t counts[RECORD_REASON_COUNT][REDRIVE_FATES];
    enum redrive_topic_state state;
    struct redrive_place failed; /* refused or not sent */
    char why[256];               /* the first error, or the one that made it unavailable */
    char name[];                 /* "-" if the dead letters name none */
};

#define REDRIVE_NAMED 10

struct redrive_tally {
    struct redrive_counts counts;
    int64_t totals[REDRIVE_FATES];  /* of the `counts` of all topics */
    int64_t excused[REDRIVE_FATES]; /* those of them that are no failure, whatever their fate */
    /* For each fate, a line for each of at most REDRIVE_NAMED; safe to print. */
    struct strbuf names[REDRIVE_FATES];
    ARRAY(struct redrive_topic *) topics; /* sorted by name */
    ARRAY(struct record_place) given_up;  /* all with that fate; it borrows their topic */

    struct redrive_place other_groups;  /* dead letters of other groups, left open */
    struct redrive_place incomplete;    /* dead letters that lack a part of their record */
    struct redrive_place full;          /* partitions given up: no room to describe what is open */
    struct trace_names guessed_headers; /* see redrive_letter_add_guessed_headers */
    int64_t headerless;   /* sent without the headers that the original may have had */
    int64_t unsure;       /* left open, see REDRIVE_UNSURE */
    int64_t ownerless;    /* left open because they may be of another service */
    int64_t nameless;     /* left open because they may be of another order */
    int64_t most_replays; /* of the dead letters that are REDRIVE_OVER_LIMIT */
    int64_t timeless;     /* of those that are REDRIVE_UNJUDGED: because they have no time */
};

/* Returns the topic of this name, which may be NULL, and adds it if it is new. */
struct redrive_topic *redrive_tally_topic(struct redrive_tally *t, const char *name);

/* Counts a dead letter. `remark` follows its name, and may be NULL. */
void redrive_tally_add(struct redrive_tally *t, const struct refusal *r, enum redrive_fate fate,
                       const char *remark);

/* Counts a record that Kafka has not taken, or will not take. */
void redrive_tally_failure(struct redrive_tally *t, const struct refusal *r);

void redrive_count_at(struct redrive_place *place, int64_t partition, int64_t offset);

/* Returns how many dead letters for this topic have the fate, whatever their reason. */
int64_t redrive_topic_count(const struct redrive_topic *t, enum redrive_fate fate);

/* Appends a table for people: how many dead letters of each reason and topic have which fate. */
void redrive_tally_write_table(const struct redrive_tally *t, struct strbuf *out);

void redrive_tally_release(struct redrive_tally *t);
