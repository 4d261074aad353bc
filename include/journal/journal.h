#pragma once

#include <stdint.h>

#include "base/clock.h"
#include "base/err.h"
#include "journal/recovery.h"
#include "port/journal.h"
#include "record/log/log_event.h"
#include "settings/settings.h"

/* The audit journal: an append-only file of lines. A thread of its own writes and syncs it, so that
 * the flow thread never waits for a disk. The state file `<path>.state` says up to which offset
 * each partition is journaled. */
struct journal;

/* The texts must stay valid until journal_close. */
struct journal_options {
    const char *path;
    const char *topic;  /* the topic of the partitions in the port */
    const char *group;  /* the consumer group whose progress the journal records */
    const char *format; /* order.format; NULL if the journal is not about one, as in a trace */
    enum journal_fsync fsync;
    int64_t fsync_interval_ms;
    int64_t keep_mb, keep_days; /* the settings: see journal/keeper.h */
    int wake_fd;                /* an eventfd, for durable lines and a new state; -1: none */
    const struct log *log;      /* the journal's thread writes to it, too */
    const struct clock *clock;
};

/* Opens or creates the file, locks it, recovers it (journal/recovery.h), and starts the thread.
 * Fills `report` (zeroed; the caller releases it) with what recovery found. Returns NULL with `e`
 * when the file cannot be opened or recovered, is not a regular file, is in use by another tracker
 * (ERR_IN_USE), or the disk is full (ERR_FULL): then try again later. */
struct journal *journal_open(const struct journal_options *options, struct recovery_report *report,
                             struct err *e);

/* Sets the Kafka cluster to which all lines submitted from now on belong. Returns true when the
 * earlier lines belong to another cluster: then the positions of all partitions are unknown. ""
 * means that the id is not known, and changes nothing. */
bool journal_set_cluster(struct journal *j, const char *cluster_id);

/* Returns what the state file says of this tracker, valid until journal_close. By its instance_id,
 * a random name, the tracker that writes to this journal is the same static member of its consumer
 * group after a restart. */
const struct checkpoint *journal_notes(const struct journal *j);

/* Returns true if the journal, or an earlier file of it, has or had a record of the topic that
 * fitted the format of its options. */
bool journal_had_order(const struct journal *j);

/* Notes that the orders of the group are simulated. Code is noted by the marks of its lines. */
void journal_note_simulation(struct journal *j);

/* Names the partitions that the tracker has now, once it has read their deferred records again.
 * Only their deferred records keep old files from being deleted. Until the first call, those of all
 * partitions do. */
void journal_note_partitions(struct journal *j, const int32_t *partitions, size_t count);

/* Makes another instance_id, because another tracker uses this one. */
void journal_renew_instance_id(struct journal *j);

/* The port for the flow thread; valid until journal_close. */
struct journal_port journal_port(struct journal *j);

/* Opens the file again by its path, and then logs `event`, without fields. Lines that are not
 * written yet go to the new one. */
void journal_reopen(struct journal *j, enum log_event_id event);

/* Writes and syncs all submitted lines, stops the thread, closes the file and frees. If the disk is
 * full, the lines that do not fit are dropped: their offsets were not committed, so the records are
 * read again. NULL is accepted. */
void journal_close(struct journal *j);
