#pragma once

#include <stddef.h>

#include "base/log.h"

/* The events of the technical log. Programs, such as the monitor, know an event by its name, which
 * must not change; level and message are for people and may change.
 *
 * To add an event, add a row here and its name to docs/log.schema.json. If a user has to know more
 * than the line says, docs/formats.md explains it. */

/* clang-format off */
#define LOG_EVENTS(ROW) \
    ROW(EVENT_TRACKER_STARTED, "tracker.started", LOG_INFO, "tracker started") \
    ROW(EVENT_TRACKER_METRICS, "tracker.metrics", LOG_INFO, "periodic metrics") \
    ROW(EVENT_TRACKER_STOPPED, "tracker.stopped", LOG_INFO, "tracker stopped") \
    ROW(EVENT_TRACKER_RESTARTING, "tracker.restarting", LOG_WARN, \
        "the topic was recreated, and this version of librdkafka cannot read on: the tracker " \
        "starts again") \
    ROW(EVENT_TRACKER_GROUP_NOT_LEFT, "tracker.group_not_left", LOG_WARN, \
        "Kafka did not confirm the last commit or the exit from the group in time, the last " \
        "records may be processed again") \
    ROW(EVENT_SETTINGS_EXPOSED, "settings.exposed", LOG_WARN, \
        "every user of this machine can read a settings file that holds a secret") \
    ROW(EVENT_SETTINGS_DOUBTFUL, "settings.doubtful", LOG_WARN, \
        "a librdkafka property may not do what was meant") \
    ROW(EVENT_SECRETS_RENEWED, "secrets.renewed", LOG_INFO, \
        "secrets reloaded, new connections use them") \
    ROW(EVENT_SECRETS_KEPT, "secrets.kept", LOG_WARN, \
        "secrets cannot be reloaded, the old ones stay in use") \
    ROW(EVENT_KAFKA_UNAVAILABLE, "kafka.unavailable", LOG_WARN, "Kafka is unavailable, retrying") \
    ROW(EVENT_KAFKA_AVAILABLE, "kafka.available", LOG_INFO, "Kafka is available again") \
    ROW(EVENT_KAFKA_TOKEN_FAILED, "kafka.token_failed", LOG_WARN, \
        "the OAuth token cannot be renewed, the old one stays in use") \
    ROW(EVENT_KAFKA_READ_DENIED, "kafka.read_denied", LOG_WARN, \
        "not authorized to read the topic or group, no partition was assigned") \
    ROW(EVENT_KAFKA_ERROR, "kafka.error", LOG_WARN, "Kafka client reports an error") \
    ROW(EVENT_KAFKA_CONSUMER_ERROR, "kafka.consumer_error", LOG_WARN, \
        "Kafka consumer reports an error") \
    ROW(EVENT_KAFKA_PARTITION_ERROR, "kafka.partition_error", LOG_WARN, \
        "Kafka reports an error for a partition") \
    ROW(EVENT_KAFKA_LIBRARY, "kafka.library", LOG_DEBUG, "message from librdkafka") \
    ROW(EVENT_KAFKA_CONSUMER_REPLACED, "kafka.consumer_replaced", LOG_WARN, \
        "Kafka consumer failed, replacing it") \
    ROW(EVENT_KAFKA_INSTANCE_RENEWED, "kafka.instance_renewed", LOG_WARN, \
        "another tracker has joined the group with the same id, probably from a copy of this " \
        "tracker's files; this one takes a new id") \
    ROW(EVENT_KAFKA_CONSUMER_NOT_CLOSED, "kafka.consumer_not_closed", LOG_ERROR, \
        "Kafka consumer cannot be closed") \
    ROW(EVENT_KAFKA_FETCH_REDUCED, "kafka.fetch_reduced", LOG_INFO, \
        "the topic has more partitions now, fetching less per partition") \
    ROW(EVENT_KAFKA_ASSIGNOR_SWITCHED, "kafka.assignor_switched", LOG_INFO, \
        "joining the group with the assignor of its other members") \
    ROW(EVENT_KAFKA_FETCH_NOT_WOKEN, "kafka.fetch_not_woken", LOG_ERROR, \
        "fetching of a partition could not be resumed") \
    ROW(EVENT_KAFKA_PRODUCER_REPLACED, "kafka.producer_replaced", LOG_WARN, \
        "Kafka producer failed, replacing it") \
    ROW(EVENT_KAFKA_PRODUCER_NOT_REPLACED, "kafka.producer_not_replaced", LOG_ERROR, \
        "Kafka producer cannot be replaced") \
    ROW(EVENT_KAFKA_BATCH_REFUSED, "kafka.batch_refused", LOG_INFO, \
        "Kafka refused a batch, its records are sent again in smaller batches") \
    ROW(EVENT_BROKER_UNAVAILABLE, "broker.unavailable", LOG_WARN, \
        "broker unavailable, its partitions wait") \
    ROW(EVENT_BROKER_AVAILABLE, "broker.available", LOG_INFO, "broker available again") \
    ROW(EVENT_TOPIC_UNAVAILABLE, "topic.unavailable", LOG_WARN, \
        "a topic does not exist, waiting for it") \
    ROW(EVENT_TOPIC_RECREATED, "topic.recreated", LOG_ERROR, \
        "the topic was recreated or truncated, reading its new records") \
    ROW(EVENT_TOPIC_RECORDS_LOST, "topic.records_lost", LOG_ERROR, \
        "Kafka has lost records that were journaled, continuing at the end of the partition") \
    ROW(EVENT_PARTITION_ASSIGNED, "partition.assigned", LOG_INFO, "partition assigned") \
    ROW(EVENT_PARTITION_REVOKED, "partition.revoked", LOG_INFO, "partitions revoked") \
    ROW(EVENT_PARTITION_ABANDONED, "partition.abandoned", LOG_ERROR, \
        "records were not finished in time; if Kafka has deleted them, they get no journal line") \
    ROW(EVENT_PARTITION_LOST, "partition.lost", LOG_WARN, \
        "the tracker lost its partitions, uncommitted records are read again") \
    ROW(EVENT_PARTITION_LEADERLESS, "partition.leaderless", LOG_INFO, \
        "partition has no leader, waiting") \
    ROW(EVENT_PARTITION_UNASSIGNED, "partition.unassigned", LOG_WARN, \
        "no member of the group has some partitions, joining it again") \
    ROW(EVENT_PARTITION_ASSIGN_FAILED, "partition.assign_failed", LOG_ERROR, \
        "an assignment was refused by librdkafka") \
    ROW(EVENT_PARTITION_UNASSIGN_FAILED, "partition.unassign_failed", LOG_ERROR, \
        "an unassignment was refused by librdkafka") \
    ROW(EVENT_PARTITION_PAUSE_FAILED, "partition.pause_failed", LOG_WARN, \
        "partitions could not be paused or resumed") \
    ROW(EVENT_PARTITION_MISROUTED, "partition.misrouted", LOG_ERROR, \
        "records were in the wrong queue of librdkafka, reading them again") \
    ROW(EVENT_OFFSETS_COMMITTED, "offsets.committed", LOG_DEBUG, "offset committed") \
    ROW(EVENT_OFFSETS_COMMIT_FAILED, "offsets.commit_failed", LOG_WARN, \
        "offsets could not be committed; no record is lost, and none gets a second line in " \
        "this journal") \
    ROW(EVENT_OFFSETS_COMMIT_MISSING, "offsets.commit_missing", LOG_WARN, \
        "the group has lost its committed offset, continuing after the last record in the " \
        "journal") \
    ROW(EVENT_OFFSETS_QUERY_FAILED, "offsets.query_failed", LOG_WARN, \
        "cannot read partition offsets, retrying") \
    ROW(EVENT_OFFSETS_EXPIRED, "offsets.expired", LOG_WARN, \
        "retention deleted records before they were read, continuing after them") \
    ROW(EVENT_OFFSETS_EXPIRING, "offsets.expiring", LOG_WARN, \
        "retention will soon delete orders that wait") \
    ROW(EVENT_OFFSETS_SKIPPED, "offsets.skipped", LOG_WARN, \
        "another program has committed offsets for this group, this tracker has not processed " \
        "the records before them") \
    ROW(EVENT_OFFSETS_REWOUND, "offsets.rewound", LOG_WARN, \
        "the group's committed offset was set back, reprocessing records") \
    ROW(EVENT_OFFSETS_DOUBTFUL, "offsets.doubtful", LOG_WARN, \
        "the records in Kafka do not match the journal, checking again") \
    /* The next two are only in the logs of earlier versions. */ \
    ROW(EVENT_OFFSETS_EMPTY, "offsets.empty", LOG_DEBUG, \
        "there is a gap in the offsets, but no record is missing") \
    ROW(EVENT_OFFSETS_JUMPED, "offsets.jumped", LOG_ERROR, \
        "the consumer skipped records, reading again from the first skipped one") \
    ROW(EVENT_OFFSETS_CHECK_DELAYED, "offsets.check_delayed", LOG_WARN, \
        "cannot check yet which records the partition holds, retrying") \
    ROW(EVENT_OFFSETS_CHECK_FAILED, "offsets.check_failed", LOG_WARN, \
        "cannot read the partition to check which records it holds, retrying") \
    ROW(EVENT_GROUP_UNKNOWN, "group.unknown", LOG_WARN, \
        "nothing says who has processed the orders of this group so far, and this tracker only " \
        "simulates it") \
    ROW(EVENT_GROUP_SIMULATED, "group.simulated", LOG_WARN, \
        "orders of this group were only simulated, your code does not get them") \
    ROW(EVENT_GROUP_MEMBERS, "group.members", LOG_INFO, "other members of the group have changed") \
    ROW(EVENT_GROUP_CHECKED, "group.checked", LOG_INFO, \
        "the state of the watched group has changed") \
    ROW(EVENT_GROUP_STUCK, "group.stuck", LOG_WARN, "orders wait too long for the watched group") \
    ROW(EVENT_RECORD_DUPLICATE, "record.duplicate", LOG_WARN, "duplicate record skipped") \
    ROW(EVENT_RECORD_WITHOUT_ID, "record.without_id", LOG_WARN, \
        "the settings find no order id in the records, so their orders cannot be looked up") \
    ROW(EVENT_RECORD_RETRIED, "record.retried", LOG_WARN, "attempt failed, retrying") \
    ROW(EVENT_RECORD_ASSUMED, "record.assumed", LOG_WARN, \
        "the order counts as processed, but check the answer") \
    ROW(EVENT_PROCESSOR_UNAVAILABLE, "processor.unavailable", LOG_ERROR, \
        "processor is unavailable, partitions wait") \
    ROW(EVENT_PROCESSOR_AVAILABLE, "processor.available", LOG_INFO, \
        "processor is available again") \
    ROW(EVENT_REGISTRY_UNAVAILABLE, "registry.unavailable", LOG_ERROR, \
        "schema registry is unavailable, partitions wait") \
    ROW(EVENT_REGISTRY_AVAILABLE, "registry.available", LOG_INFO, \
        "schema registry is available again") \
    ROW(EVENT_PROCESSOR_ENDED, "processor.ended", LOG_WARN, "the command ended, restarting it") \
    ROW(EVENT_PROCESSOR_STDERR, "processor.stderr", LOG_WARN, "command wrote to standard error") \
    ROW(EVENT_PROCESSOR_ANSWER_IGNORED, "processor.answer_ignored", LOG_WARN, \
        "ignored what the command wrote: it needs the id of an order that waits, and a result") \
    ROW(EVENT_CIRCUIT_BREAKER_OPENED, "circuit_breaker.opened", LOG_ERROR, \
        "failed orders wait until another one is processed") \
    ROW(EVENT_CIRCUIT_BREAKER_CLOSED, "circuit_breaker.closed", LOG_INFO, \
        "no failed order waits any longer") \
    ROW(EVENT_DEAD_LETTER_REFUSED, "dead_letter.refused", LOG_ERROR, \
        "dead letter not delivered, retrying while its partition waits") \
    ROW(EVENT_DEAD_LETTER_WRITE_DENIED, "dead_letter.write_denied", LOG_WARN, \
        "not authorized to write dead letters, grant WRITE on their topic") \
    ROW(EVENT_DEAD_LETTER_DELAYED, "dead_letter.delayed", LOG_WARN, \
        "dead letters are not acknowledged, their partitions wait") \
    ROW(EVENT_DEAD_LETTER_NOT_DELAYED, "dead_letter.not_delayed", LOG_INFO, \
        "dead letters are acknowledged again") \
    ROW(EVENT_DEAD_LETTER_UNKNOWN, "dead_letter.unknown", LOG_WARN, \
        "dead letters do not say which record they are about, so they are matched by value") \
    ROW(EVENT_DEAD_LETTER_HIDDEN, "dead_letter.hidden", LOG_WARN, \
        "dead letters of the watched group may be missed, so refused orders may count as taken") \
    ROW(EVENT_DEAD_LETTER_LATE, "dead_letter.late", LOG_WARN, \
        "a dead letter came after the commit, so its order counts as taken") \
    ROW(EVENT_DEAD_LETTER_TOPIC_RECREATED, "dead_letter.topic_recreated", LOG_WARN, \
        "the dead letter topic was deleted and created again, its earlier dead letters are lost") \
    ROW(EVENT_REDRIVE_TOPIC_RECREATED, "redrive.topic_recreated", LOG_WARN, \
        "the dead letter topic was recreated or truncated, reading all of it") \
    ROW(EVENT_REDRIVE_OFFSETS_EXPIRED, "redrive.offsets_expired", LOG_WARN, \
        "retention deleted dead letters before they were read, continuing after them") \
    ROW(EVENT_REDRIVE_COMMITS_UNKNOWN, "redrive.commits_unknown", LOG_WARN, \
        "not authorized to read how far redrives of an earlier version came, they may be " \
        "repeated") \
    ROW(EVENT_TRACE_TOPIC_UNREADABLE, "trace.topic_unreadable", LOG_WARN, \
        "a topic cannot be read, the trace continues without it") \
    ROW(EVENT_TRACE_TOPIC_READABLE, "trace.topic_readable", LOG_INFO, \
        "a topic that was left out can be read now") \
    ROW(EVENT_TRACE_TOPIC_ADDED, "trace.topic_added", LOG_INFO, \
        "a retry or dead letter topic was taken up by its name; see trace.ignore_topics") \
    ROW(EVENT_TRACE_TOPIC_FOUND, "trace.topic_found", LOG_INFO, \
        "Kafka has a new topic; if it has orders, add it to trace.topics") \
    ROW(EVENT_TRACE_TRANSACTION_OPEN, "trace.transaction_open", LOG_INFO, \
        "an open transaction holds back records, they are read when it ends") \
    ROW(EVENT_TRACE_GROUP_FOUND, "trace.group_found", LOG_INFO, \
        "a consumer group reads a traced topic") \
    ROW(EVENT_TRACE_GROUP_DENIED, "trace.group_denied", LOG_WARN, \
        "not authorized to see where a consumer group is") \
    ROW(EVENT_TRACE_NO_GROUPS, "trace.no_groups", LOG_INFO, \
        "no consumer group that this user can see reads the traced topics; tracker --preflight " \
        "says whether a permission is missing") \
    ROW(EVENT_TRACE_GROUPS_UNAVAILABLE, "trace.groups_unavailable", LOG_WARN, \
        "Kafka does not say where some consumer groups are, their last commits are out of date") \
    ROW(EVENT_TRACE_GROUPS_AVAILABLE, "trace.groups_available", LOG_INFO, \
        "Kafka says again where all consumer groups are") \
    ROW(EVENT_JOURNAL_OPENED, "journal.opened", LOG_INFO, "journal opened") \
    ROW(EVENT_JOURNAL_REOPENED, "journal.reopened", LOG_INFO, "journal reopened") \
    ROW(EVENT_JOURNAL_REPLACED, "journal.replaced", LOG_ERROR, \
        "the journal was deleted or replaced, a new file was opened") \
    ROW(EVENT_JOURNAL_WARNING, "journal.warning", LOG_WARN, \
        "a problem with a journal file, see the error") \
    ROW(EVENT_JOURNAL_BLOCKED, "journal.blocked", LOG_ERROR, \
        "journal cannot be written, all partitions wait") \
    ROW(EVENT_JOURNAL_UNBLOCKED, "journal.unblocked", LOG_INFO, "journal can be written again") \
    ROW(EVENT_JOURNAL_NO_SPACE, "journal.no_space", LOG_ERROR, \
        "no disk space to open the journal, waiting") \
    ROW(EVENT_JOURNAL_SPACE_AVAILABLE, "journal.space_available", LOG_INFO, \
        "disk space is available again") \
    ROW(EVENT_JOURNAL_STATE_UNUSED, "journal.state_unused", LOG_WARN, \
        "the journal's state file is corrupt, the whole journal was read") \
    ROW(EVENT_JOURNAL_TORN_LINE, "journal.torn_line", LOG_WARN, \
        "an incomplete line at the end of the journal was moved to another file") \
    ROW(EVENT_JOURNAL_TORN_END, "journal.torn_end", LOG_WARN, \
        "the end of the journal may be damaged and was moved to another file") \
    ROW(EVENT_JOURNAL_BROKEN_LINES, "journal.broken_lines", LOG_WARN, \
        "the journal has corrupt lines, they are kept and not used") \
    ROW(EVENT_JOURNAL_SET_BACK, "journal.set_back", LOG_WARN, \
        "the journal is an earlier copy and lacks records that this tracker has processed") \
    ROW(EVENT_JOURNAL_OTHER_CLUSTER, "journal.other_cluster", LOG_WARN, \
        "the journal was written for another cluster, the offsets in it are ignored") \
    ROW(EVENT_JOURNAL_OTHER_GROUP, "journal.other_group", LOG_WARN, \
        "the journal was written for another consumer group, processing its records again for " \
        "this one") \
    ROW(EVENT_LOG_REOPEN_FAILED, "log.reopen_failed", LOG_ERROR, "log file cannot be reopened") \
    ROW(EVENT_LOG_REPLACED, "log.replaced", LOG_ERROR, \
        "the log file was deleted or replaced, a new file was opened") \
    ROW(EVENT_LOG_RENAMED, "log.renamed", LOG_WARN, \
        "the log file was renamed without a SIGHUP, a new file was opened") \
    ROW(EVENT_LOG_LINES_LOST, "log.lines_lost", LOG_WARN, \
        "log lines were lost, the file could not be written") \
    ROW(EVENT_FILES_REOPENED, "files.reopened", LOG_INFO, "reopened the log and the journal")

enum log_event_id {
    EVENT_NONE, /* for lines that were read and name no known event; never written */
#define CONSTANT(id, ...) id,
    LOG_EVENTS(CONSTANT)
#undef CONSTANT
    EVENT_COUNT,
};
/* clang-format on */

/* Indexed by log_event_id. */
extern const struct log_event log_events[EVENT_COUNT];

/* The event of this name, or EVENT_NONE. Pure. */
enum log_event_id log_event_find(const char *name, size_t len);

/* The log of commit 493f350 had no events and other names for some fields. Programs that read them
 * still find them: such a field is written under both names. Returns the earlier name of the field
 * `name` of `event`, or NULL. Pure. */
const char *log_event_earlier_field(const struct log_event *event, const char *name);

/* The event of a line of commit 493f350, which is known by its message; or EVENT_NONE. Only those
 * that the monitor needs. Pure. */
enum log_event_id log_event_find_earlier(const char *message);

/* Logs an event with one field or more; `error` may be NULL:
 *     log_with(log, EVENT_RECORD_RETRIED, error, LOG_INT("partition", 3)); */
#define log_with(log, event, error, ...) \
    log_with_level((log), log_events[event].level, (event), (error), __VA_ARGS__)

/* Logs an event without fields. */
#define log_plain(log, event, error) \
    log_emit((log), log_events[event].level, &log_events[event], (error), NULL, 0)

/* Like log_with, but at `level` instead of the event's own level. */
#define log_with_level(log, level, event, error, ...)                                              \
    log_emit((log), (level), &log_events[event], (error), (const struct log_field[]){__VA_ARGS__}, \
             sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field))
