#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "record/actions/directives.h"

/* What the log says about tracker.actions_topic. Times are wall clock. Pure. */

struct cJSON;

/* The members of a watched group that report an outage of their handler. */
struct group_outage {
    int64_t trackers;  /* 0: there are none */
    int64_t members;   /* all of the group */
    int64_t tried;     /* the first ones, and those whose handler has worked meanwhile */
    char example[100]; /* the name of one */
};

/* The member `relay` of the metrics, and of the lines about a change in it. */
struct relay_report {
    int64_t foreign, damaged; /* records that this run has skipped */
    int64_t unpaused;         /* at a watcher, in a pause: members that do not say that they obey */
    int64_t vanished_ms;      /* at a watcher: when a tracker has left without a word, or 0, */
    char vanished[100];       /* and its name */
    int64_t changed_ms;       /* at a watcher: when a tracker has last left or come back, or 0 */
    int64_t worked_ms;        /* at a watcher: the latest one in the statuses, or 0 */
    int64_t recreated_ms;     /* when it has found the topic to be a new one; 0: never */
    int64_t failing_ms;       /* since when actions cannot be shared; 0: they can */
    char error[400];          /* why */
    bool waits;               /* the tracker does not start because of that */
    struct group_outage outage;
};

void relay_report_write(const struct relay_report *r, struct json_writer *w);

/* Leaves `r` as it is if the metadata lack that member. */
void relay_report_read(struct relay_report *r, const struct cJSON *metadata);

/* The metadata of the event relay.sent: how far an action has come. */
struct relay_receipt {
    int64_t newest_ms;  /* Kafka has the actions up to this one, */
    int64_t file_bytes; /* and from so much of their file */

    /* Only a watcher knows the rest. */
    bool knows_members;
    int64_t members, answered, paused;
    int64_t unable;             /* members that have said that they give up no whole order */
    char silent[200];           /* who has not answered, or why the members are not known */
    struct directive_hits hits; /* since the last receipt */
};

void relay_receipt_write(const struct relay_receipt *r, struct json_writer *w);
void relay_receipt_read(struct relay_receipt *r, const struct cJSON *metadata);

/* True if all members of the group have answered. */
bool relay_receipt_is_complete(const struct relay_receipt *r);
