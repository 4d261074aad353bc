#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/log.h"

/* The events of the technical log. Programs, such as the monitor, know an event by its name, which
 * must not change; level and message are for people and may change.
 *
 * To add an event, add a row here and its name to docs/log.schema.json, and run `make reference`.
 * That copies the comment above each row to docs/log-events.md, so write it in Markdown and for
 * users: what has happened, then "Remedy:" if they should act, then "Metadata:" with the fields. */

/* clang-format off */
#define LOG_EVENTS(ROW) \
    /* The tracker has reached Kafka and begins to read.
     * Metadata: `broker`, `topic`, `group`, `cluster` (the id of the cluster), `librdkafka`
     * (its version), `processor` (the value of `processor.kind`, or `trace`). A trace has
     * `topics` (their number) instead of `topic` and `group`. */ \
    ROW(EVENT_TRACKER_STARTED, "tracker.started", LOG_INFO, "tracker started") \
    /* The tracker writes its counters and its lag every `tracker.metrics_interval_seconds`. A
     * trace also writes this line as soon as it has caught up.
     * Metadata: See [the metrics in the log](metrics.md#metrics-in-the-log). */ \
    ROW(EVENT_TRACKER_METRICS, "tracker.metrics", LOG_INFO, "periodic metrics") \
    /* This is the last line of a run. If the tracker has failed, the level is ERROR, `error`
     * has the reason, and the exit status is 1, or 2 for a wrong setting.
     * Metadata: `drained`, `remaining`, and the other [metrics in the
     * log](metrics.md#metrics-in-the-log). A tracker that never reached Kafka has only
     * `drained` and `remaining`. */ \
    ROW(EVENT_TRACKER_STOPPED, "tracker.stopped", LOG_INFO, "tracker stopped") \
    /* A topic was deleted and created again. librdkafka 2.5 to 2.9 cannot continue after that,
     * so the tracker restarts itself. Before the restart, the orders in progress get 3 seconds
     * to finish.
     * Metadata: `librdkafka` (its version). */ \
    ROW(EVENT_TRACKER_RESTARTING, "tracker.restarting", LOG_WARN, \
        "the topic was recreated, restarting the tracker because librdkafka cannot continue") \
    /* While the tracker was stopping, Kafka did not answer within 5 seconds. Another tracker
     * of the group may pass the last orders to your handler again. */ \
    ROW(EVENT_TRACKER_GROUP_NOT_LEFT, "tracker.group_not_left", LOG_WARN, \
        "Kafka did not answer during the shutdown, the last records may be processed again") \
    /* A settings file contains a secret, and all users of the machine can read the file.
     * Remedy: Run `chmod o-r` on the file, or [keep the secret
     * elsewhere](security.md#secrets).
     * Metadata: `file`, `remedy`. */ \
    ROW(EVENT_SETTINGS_EXPOSED, "settings.exposed", LOG_WARN, \
        "a settings file contains a secret and is readable by all users") \
    /* A librdkafka property looks like a mistake, for example a variable with an unknown name
     * or a misspelled reference to a secret. `error` has the details.
     * Remedy: Correct or remove the property.
     * Metadata: `property`, `from` (where the property was set). */ \
    ROW(EVENT_SETTINGS_DOUBTFUL, "settings.doubtful", LOG_WARN, \
        "a librdkafka property looks like a mistake") \
    /* After a SIGHUP, the tracker has read its secrets again, and at least one has changed.
     * Existing connections stay open. */ \
    ROW(EVENT_SECRETS_RENEWED, "secrets.renewed", LOG_INFO, \
        "secrets reloaded, new connections use them") \
    /* After a SIGHUP, a reference to a secret could not be read. All secrets keep their old
     * values.
     * Remedy: Correct what `error` reports, and send SIGHUP again. */ \
    ROW(EVENT_SECRETS_KEPT, "secrets.kept", LOG_WARN, \
        "secrets cannot be reloaded, the old ones stay in use") \
    /* No broker can be reached, or the login fails. The program keeps trying. The line is
     * written again when the reason changes.
     * Remedy: Follow `remedy`. If there is none, check `kafka.broker` and the network.
     * Metadata: If the cause is known, [`reason`](alarms.md#kafka-cannot-be-reached)
     * and `remedy`. Otherwise, `broker`. */ \
    ROW(EVENT_KAFKA_UNAVAILABLE, "kafka.unavailable", LOG_WARN, "Kafka is unavailable, retrying") \
    /* The outage that `kafka.unavailable` reported is over. */ \
    ROW(EVENT_KAFKA_AVAILABLE, "kafka.available", LOG_INFO, "Kafka is available again") \
    /* The program could not get a new OAuth token. It tries again every 10 seconds.
     * Remedy: Repair `kafka.oauth_token_file` or `kafka.oauth_token_command` before the old
     * token expires.
     * Metadata: `reason`, `remedy`. */ \
    ROW(EVENT_KAFKA_TOKEN_FAILED, "kafka.token_failed", LOG_WARN, \
        "the OAuth token cannot be renewed, the old one stays in use") \
    /* The Kafka user lacks the READ permission for the topic or for the consumer group. The
     * tracker keeps trying.
     * Remedy: Grant the permission. `tracker --preflight` checks all permissions.
     * Metadata: `reason`, `remedy`. */ \
    ROW(EVENT_KAFKA_READ_DENIED, "kafka.read_denied", LOG_WARN, \
        "not authorized to read the topic or group, no partition was assigned") \
    /* librdkafka has reported an error that has no event of its own. librdkafka usually
     * recovers by itself.
     * Metadata: `code` (librdkafka's name for the error). */ \
    ROW(EVENT_KAFKA_ERROR, "kafka.error", LOG_WARN, "Kafka client reports an error") \
    /* The consumer has reported an error that is not about a single partition. The tracker
     * keeps trying.
     * Metadata: `code` (librdkafka's name for the error). */ \
    ROW(EVENT_KAFKA_CONSUMER_ERROR, "kafka.consumer_error", LOG_WARN, \
        "Kafka consumer reports an error") \
    /* A partition could not be read. The tracker keeps trying.
     * Remedy: If the error continues, check the brokers and the permissions for the topic.
     * Metadata: `partition`, `code` (librdkafka's name for the error). A trace has `topic`
     * instead of `code`. If a permission is missing, the line has only `reason` and `remedy`. */ \
    ROW(EVENT_KAFKA_PARTITION_ERROR, "kafka.partition_error", LOG_WARN, \
        "Kafka reports an error for a partition") \
    /* This is a line of librdkafka's own log. Its level is lowered: an error of librdkafka
     * appears as WARN, and a warning appears as INFO.
     * Metadata: `facility`, `text`. */ \
    ROW(EVENT_KAFKA_LIBRARY, "kafka.library", LOG_DEBUG, "message from librdkafka") \
    /* The consumer had a fatal error. The tracker creates a new consumer and joins the group
     * again.
     * Metadata: `pause_ms` (the delay before the new consumer is created). */ \
    ROW(EVENT_KAFKA_CONSUMER_REPLACED, "kafka.consumer_replaced", LOG_WARN, \
        "Kafka consumer failed, replacing it") \
    /* Two trackers used the same `group.instance.id`. This happens when you copy a tracker's
     * files or clone its machine. The tracker has chosen a new id. Your handler may get the
     * uncommitted orders twice.
     * Remedy: Give each new tracker an empty folder.
     * Metadata: `instance_id` (the new id). */ \
    ROW(EVENT_KAFKA_INSTANCE_RENEWED, "kafka.instance_renewed", LOG_WARN, \
        "another tracker uses the same group.instance.id, switching to a new id") \
    /* librdkafka failed to close the consumer. The other members of the group may get its
     * partitions only when its session times out. */ \
    ROW(EVENT_KAFKA_CONSUMER_NOT_CLOSED, "kafka.consumer_not_closed", LOG_ERROR, \
        "Kafka consumer cannot be closed") \
    /* The topic has more partitions than before. The tracker fetches less from each partition
     * to stay within `tracker.max_buffered_bytes`.
     * Metadata: `partitions`, `bytes` (the new limit for each partition). */ \
    ROW(EVENT_KAFKA_FETCH_REDUCED, "kafka.fetch_reduced", LOG_INFO, \
        "the topic has more partitions now, fetching less per partition") \
    /* The other members of the group use a different partition assignor, usually because they
     * have another version of librdkafka. The tracker switches to their assignor.
     * Metadata: `assignor`. */ \
    ROW(EVENT_KAFKA_ASSIGNOR_SWITCHED, "kafka.assignor_switched", LOG_INFO, \
        "switching to the partition assignor that the rest of the group uses") \
    /* librdkafka refused a request to continue fetching a partition.
     * Remedy: If the lag of a partition keeps growing, restart the tracker. */ \
    ROW(EVENT_KAFKA_FETCH_NOT_WOKEN, "kafka.fetch_not_woken", LOG_ERROR, \
        "fetching of a partition could not be resumed") \
    /* The Kafka client that writes orders or dead letters had a fatal error, so the program
     * creates a new client. Records without an acknowledgment are sent again and may then be
     * in the topic twice. Two copies of a dead letter have the same `dlq.id` header.
     * Metadata: `in_flight` (the number of records that are sent again). */ \
    ROW(EVENT_KAFKA_PRODUCER_REPLACED, "kafka.producer_replaced", LOG_WARN, \
        "Kafka producer failed, replacing it") \
    /* After a fatal error of the producer, no new producer could be created.
     * Remedy: Correct what `error` reports. */ \
    ROW(EVENT_KAFKA_PRODUCER_NOT_REPLACED, "kafka.producer_not_replaced", LOG_ERROR, \
        "Kafka producer cannot be replaced") \
    /* A batch was too large for the topic. From now on, the program sends smaller batches, so
     * that Kafka rejects only the records that are too large themselves.
     * Remedy: To avoid this, set the librdkafka property `batch.size` below the
     * `max.message.bytes` of the topic.
     * Metadata: `batch_bytes` (the new limit). */ \
    ROW(EVENT_KAFKA_BATCH_REFUSED, "kafka.batch_refused", LOG_INFO, \
        "Kafka refused a batch, its records are sent again in smaller batches") \
    /* One broker cannot be reached, but other brokers can. The partitions that this broker
     * leads wait until it is back or until they have a new leader.
     * Remedy: Check that broker, and whether its advertised address can be reached from this
     * machine.
     * Metadata: `broker`; also `reason` and `remedy` if the cause is known. */ \
    ROW(EVENT_BROKER_UNAVAILABLE, "broker.unavailable", LOG_WARN, \
        "a broker is unavailable, its partitions are on hold") \
    /* The outage that `broker.unavailable` reported is over.
     * Metadata: `broker`. */ \
    ROW(EVENT_BROKER_AVAILABLE, "broker.available", LOG_INFO, "broker available again") \
    /* The order topic or the dead letter topic does not exist, and it was not created. `error`
     * has the name of the topic and the reason.
     * Remedy: Correct the name in the settings, or create the topic.
     * Metadata: `remedy` (in some cases). */ \
    ROW(EVENT_TOPIC_UNAVAILABLE, "topic.unavailable", LOG_WARN, \
        "a topic does not exist, waiting for it") \
    /* The topic was deleted and created again, or a broker has lost data. The tracker has
     * noticed that the records in Kafka differ from those in its journal. The tracker
     * continues with the new records.
     * Remedy: If nobody recreated the topic, check the brokers. See also
     * [the guarantee](guarantee.md#because-of-another-program).
     * Metadata: `partition`, `from` (where reading continues), `journal` (the offset that the
     * journal had reached). A trace has `topic`, and `to` instead of `journal`. */ \
    ROW(EVENT_TOPIC_RECREATED, "topic.recreated", LOG_ERROR, \
        "the topic was recreated or truncated, reading its new records") \
    /* The partition ends before the last offset in the journal. Kafka has lost records, for
     * example in an unclean leader election. Orders that the tracker had not read yet may be
     * lost.
     * Remedy: Check the brokers, and have any missing orders sent again from their source.
     * Metadata: `partition`, `from` (where reading continues), `journal` (the offset that the
     * journal had reached). */ \
    ROW(EVENT_TOPIC_RECORDS_LOST, "topic.records_lost", LOG_ERROR, \
        "Kafka has lost records that are in the journal, continuing at the end of the partition") \
    /* The group has given a partition to this tracker, and the tracker has decided [where to
     * start reading](internals.md#where-a-partition-starts).
     * Metadata: `partition`, `start` (the first offset to read), `journal_offset` (the offset
     * after the last one in the journal), `committed_offset`, `low_watermark`,
     * `high_watermark`. An offset of -1 means none or unknown. */ \
    ROW(EVENT_PARTITION_ASSIGNED, "partition.assigned", LOG_INFO, "partition assigned") \
    /* The group is taking partitions away from this tracker in a rebalance. The tracker
     * commits its finished records first.
     * Metadata: `count` (the number of partitions). */ \
    ROW(EVENT_PARTITION_REVOKED, "partition.revoked", LOG_INFO, "partitions revoked") \
    /* The topic was deleted or replaced, and the tracker could not finish the orders that it
     * had already read. They get no journal line. These orders can be lost.
     * Remedy: Check whether your handler has processed the orders. If not, send them again
     * from their source.
     * Metadata: `partition`, `from` and `to` (the unfinished offsets). */ \
    ROW(EVENT_PARTITION_ABANDONED, "partition.abandoned", LOG_ERROR, \
        "gave up on unfinished records of a deleted or replaced topic") \
    /* The group has removed this tracker without a normal rebalance, usually because its
     * session timed out. The tracker could not commit, so the next owner of the partitions may
     * pass some orders to your handler again.
     * Remedy: If this happens often, raise the librdkafka property `session.timeout.ms`.
     * Metadata: `count` (the number of partitions). */ \
    ROW(EVENT_PARTITION_LOST, "partition.lost", LOG_WARN, \
        "the tracker lost its partitions, uncommitted records will be read again") \
    /* An assigned partition has no leader. The tracker starts to read it when it has one.
     * Remedy: If this lasts, check the brokers.
     * Metadata: `partition`. */ \
    ROW(EVENT_PARTITION_LEADERLESS, "partition.leaderless", LOG_INFO, \
        "partition has no leader, waiting") \
    /* The group has left some partitions of the topic unassigned, so nobody reads them. The
     * tracker joins the group again to cause a rebalance.
     * Remedy: If this happens often, check the brokers, and check whether another program uses
     * the same group.
     * Metadata: `partitions` (the number in the topic), `assigned` (the number that have an
     * owner). */ \
    ROW(EVENT_PARTITION_UNASSIGNED, "partition.unassigned", LOG_WARN, \
        "some partitions are not assigned to any consumer, rejoining the group") \
    /* librdkafka refused to start reading partitions.
     * Remedy: Nothing, if it happens once. If it keeps happening, restart the tracker and
     * report the `error`. */ \
    ROW(EVENT_PARTITION_ASSIGN_FAILED, "partition.assign_failed", LOG_ERROR, \
        "librdkafka failed to assign partitions") \
    /* librdkafka refused to stop reading partitions.
     * Remedy: Nothing, if it happens once. If it keeps happening, restart the tracker and
     * report the `error`. */ \
    ROW(EVENT_PARTITION_UNASSIGN_FAILED, "partition.unassign_failed", LOG_ERROR, \
        "librdkafka failed to unassign partitions") \
    /* The tracker pauses partitions to limit its memory, and librdkafka refused to pause or
     * resume one.
     * Remedy: Nothing, if it happens once. If it keeps happening, restart the tracker and
     * report the `error`. */ \
    ROW(EVENT_PARTITION_PAUSE_FAILED, "partition.pause_failed", LOG_WARN, \
        "partitions could not be paused or resumed") \
    /* librdkafka delivered records of a partition through the wrong internal queue. The
     * tracker reads these records again, so that none is skipped.
     * Metadata: `partition`, `offset` (of the misrouted record), `position` (where reading
     * continues). */ \
    ROW(EVENT_PARTITION_MISROUTED, "partition.misrouted", LOG_ERROR, \
        "records were in the wrong queue of librdkafka, reading them again") \
    /* Kafka has confirmed a commit.
     * Metadata: `partition`, `offset`. */ \
    ROW(EVENT_OFFSETS_COMMITTED, "offsets.committed", LOG_DEBUG, "offset committed") \
    /* A commit failed. The next commit also covers these records. The level is DEBUG if
     * another line already explains the failure, such as `kafka.unavailable`.
     * Remedy: If commits keep failing, correct what `error` reports. */ \
    ROW(EVENT_OFFSETS_COMMIT_FAILED, "offsets.commit_failed", LOG_WARN, \
        "offsets could not be committed, no record is lost") \
    /* Kafka no longer has the offset that this tracker committed earlier. The journal shows
     * where to continue, so no record is processed twice.
     * Remedy: Nothing, if the offsets of the group were deleted or have expired
     * (`offsets.retention.minutes`). Otherwise, check the brokers.
     * Metadata: `partition`, `acknowledged` (the last commit that Kafka confirmed),
     * `journal_offset`. */ \
    ROW(EVENT_OFFSETS_COMMIT_MISSING, "offsets.commit_missing", LOG_WARN, \
        "the group has lost its committed offset, continuing after the last record in the " \
        "journal") \
    /* Kafka does not report the offsets of newly assigned partitions, so these partitions
     * wait. For the first 3 seconds, the level is DEBUG.
     * Remedy: If this lasts, check the brokers. */ \
    ROW(EVENT_OFFSETS_QUERY_FAILED, "offsets.query_failed", LOG_WARN, \
        "cannot read partition offsets, retrying") \
    /* Kafka deleted records before the tracker had read them, or before a watched group had
     * committed them. These orders are lost.
     * Remedy: Send the orders again from their source. To prevent this, raise `retention.ms`
     * of the topic, or add trackers.
     * Metadata: `partition`, `from` and `to` (the deleted offsets). A trace also has `topic`. */ \
    ROW(EVENT_OFFSETS_EXPIRED, "offsets.expired", LOG_WARN, \
        "retention deleted records before they were read, continuing after them") \
    /* The oldest unfinished order has reached 80% of the retention time of the topic. The
     * order can be lost when Kafka deletes it.
     * Remedy: Raise `retention.ms` of the topic now. Then repair the handler, or add trackers.
     * Metadata: `partition`, `offset`, `age_ms`, `retention_ms`, `remedy`. */ \
    ROW(EVENT_OFFSETS_EXPIRING, "offsets.expiring", LOG_WARN, \
        "retention will soon delete unprocessed orders") \
    /* Another program has moved the offset of the group forward, past records that the tracker
     * has not processed. Usually somebody has read the topic with the same
     * `kafka.consumer_group`, or has reset its offsets. Your handler does not get the skipped
     * orders.
     * Remedy: If this was not intended, run the command in `remedy`, which moves the offset
     * back. Ignore the event if a tracker of version 0.1.0 in the same group has processed the
     * records.
     * Metadata: `partition`, `from` and `to` (the skipped offsets). A tracker that processes
     * orders also has `remedy`. */ \
    ROW(EVENT_OFFSETS_SKIPPED, "offsets.skipped", LOG_WARN, \
        "another program moved the group's offset forward, records were skipped") \
    /* Somebody has reset the offset of the group to an earlier record. Your handler gets these
     * orders again, and their new journal lines have `"replay": true`.
     * Remedy: If this was not intended, stop the tracker. Then move the offset forward with
     * `kafka-consumer-groups --reset-offsets --to-offset N`, where N is `metadata.to`.
     * Metadata: `partition`, `from` and `to` (the offsets that are processed again). */ \
    ROW(EVENT_OFFSETS_REWOUND, "offsets.rewound", LOG_WARN, \
        "the group's offset was moved back, reprocessing records") \
    /* The records in a partition seem to differ from those in the journal, or some seem to be
     * missing. A broker with outdated information can cause this, so the tracker keeps
     * checking for at least 20 seconds. The partition waits meanwhile.
     * Remedy: If this lasts, check the brokers.
     * Metadata: `partition`, `journal_offset`, `committed_offset`, `low_watermark`,
     * `high_watermark`. */ \
    ROW(EVENT_OFFSETS_DOUBTFUL, "offsets.doubtful", LOG_WARN, \
        "the records in Kafka do not match the journal, checking again") \
    /* Only earlier versions wrote this event. Some offsets held no record, for example because
     * they belonged to transaction markers. */ \
    ROW(EVENT_OFFSETS_EMPTY, "offsets.empty", LOG_DEBUG, \
        "there is a gap in the offsets, but no record is missing") \
    /* Only earlier versions wrote this event. The consumer had skipped records, and the
     * tracker read them again. */ \
    ROW(EVENT_OFFSETS_JUMPED, "offsets.jumped", LOG_ERROR, \
        "the consumer skipped records, reading again from the first skipped one") \
    /* The tracker regularly reads its last record again, to verify that the topic has not been
     * replaced. Kafka has not answered this check yet.
     * Remedy: If this lasts, check the brokers and their quotas.
     * Metadata: `partition`, `from` (the offset of that record), `to` (the next offset). */ \
    ROW(EVENT_OFFSETS_CHECK_DELAYED, "offsets.check_delayed", LOG_WARN, \
        "the check for a replaced topic is delayed, retrying") \
    /* The tracker tried to read its last record again, to verify that the topic has not been
     * replaced. Kafka answered with an error, and the tracker keeps trying.
     * Remedy: If this lasts, correct what `error` reports. */ \
    ROW(EVENT_OFFSETS_CHECK_FAILED, "offsets.check_failed", LOG_WARN, \
        "the check for a replaced topic failed, retrying") \
    /* This tracker only simulates the processing, but its consumer group already has committed
     * offsets. A tracker with a real handler may have committed them. Your handler does not
     * get the orders that a simulation commits.
     * Remedy: If the group belongs to your handler, stop the tracker and set `processor.kind`.
     * Metadata: `group`, `orders` (how many of the records in the topic the group has already
     * committed), `remedy`. */ \
    ROW(EVENT_GROUP_UNKNOWN, "group.unknown", LOG_WARN, \
        "this tracker only simulates processing, but its consumer group may belong to a real " \
        "handler") \
    /* The tracker now has a real handler, but a simulation has already committed orders in
     * this consumer group. Your handler does not get those orders. Unless `format` is
     * `builtin`, the monitor shows this as a note until the orders are read again.
     * Remedy: To process them, follow `remedy`.
     * Metadata: `group`, `orders` (how many were simulated), `format` (the value of
     * `order.format`), `remedy`. */ \
    ROW(EVENT_GROUP_SIMULATED, "group.simulated", LOG_WARN, \
        "earlier orders in this group were only simulated, your handler will not get them") \
    /* A member has joined or left the tracker's group, or the group that it watches.
     * Metadata: `others` (the names of the other members). */ \
    ROW(EVENT_GROUP_MEMBERS, "group.members", LOG_INFO, "other members of the group have changed") \
    /* A tracker that [watches another group](operations.md#watch-a-group) has found a change in
     * the state of that group.
     * Metadata: `watched`, as in [the metrics in the log](metrics.md#metrics-in-the-log). */ \
    ROW(EVENT_GROUP_CHECKED, "group.checked", LOG_INFO, \
        "the state of the watched group has changed") \
    /* Records are waiting for the watched group, and the group has not committed for an
     * unusually long time. `error` has the details.
     * Remedy: Check whether the consumers of that group are running. */ \
    ROW(EVENT_GROUP_STUCK, "group.stuck", LOG_WARN, \
        "the watched group is stuck, orders are waiting") \
    /* The consumer delivered an offset that the tracker had already read. The tracker ignores
     * the second copy.
     * Metadata: `partition`, `offset`, `position` (the offset that was expected). */ \
    ROW(EVENT_RECORD_DUPLICATE, "record.duplicate", LOG_WARN, "duplicate record skipped") \
    /* A tracker that watches another group finds no order id in the records, so you cannot
     * search for their orders.
     * Remedy: Run `tracker --detect`, which proposes `order.format` and the paths.
     * Metadata: `records` (how many had no id), `remedy`. */ \
    ROW(EVENT_RECORD_WITHOUT_ID, "record.without_id", LOG_WARN, \
        "no order id found in the records, so their orders cannot be looked up") \
    /* An attempt failed, and the order will [get another attempt](handlers.md#retries). `error`
     * has the reason.
     * Metadata: `order_id` (if the record has one), `partition`, `offset`, `attempt` (the number
     * of the failed attempt), `delay_ms` (the time until the next attempt). */ \
    ROW(EVENT_RECORD_RETRIED, "record.retried", LOG_WARN, "attempt failed, retrying") \
    /* The tracker has given an order up, and Kafka has acknowledged its dead letter. `error` says
     * why. In a flood, [one line stands for many](formats.md#the-log).
     * Remedy: [Deal with the refusal](dead-letters.md). `monitor refused` lists all of them.
     * Metadata: `order_id` (if the record has one), `partition`, `offset`, `reason` and
     * `attempts`, all as in the journal. */ \
    ROW(EVENT_RECORD_DEAD_LETTERED, "record.dead_lettered", LOG_WARN, \
        "order became a dead letter") \
    /* The tracker has given an order up, and `dlq.enabled` is false. Only the journal keeps a copy
     * of the order. `error` says why. In a flood, [one line stands for many](formats.md#the-log).
     * Remedy: Repair the cause, and [send the order again from the
     * journal](dead-letters.md#when-the-dead-letter-is-gone).
     * Metadata: `order_id` (if the record has one), `partition`, `offset`, `reason` and
     * `attempts`, all as in the journal. */ \
    ROW(EVENT_RECORD_DROPPED, "record.dropped", LOG_WARN, \
        "order dropped, dead letters are disabled") \
    /* The tracker counts the order as processed, but the answer of the endpoint is doubtful.
     * For example, a 2xx response contained an error message or a whole web page. A [409 that
     * is assumed to mean success](protocol.md#409-conflict) also causes this event. `error`
     * has the answer. If your system did not process the order, the order is lost.
     * Remedy: Look the order up in your system. Make the endpoint [answer
     * unambiguously](protocol.md#what-each-answer-causes).
     * Metadata: `partition`, `offset`. */ \
    ROW(EVENT_RECORD_ASSUMED, "record.assumed", LOG_WARN, \
        "the order counts as processed, but the endpoint's answer is ambiguous") \
    /* The tracker cannot connect to the endpoint, or cannot run the command. All orders wait
     * and use up no attempts. The line is written again when the reason changes.
     * Remedy: Repair the handler, or correct the settings in the section `processor`. The
     * tracker then continues by itself.
     * Metadata: `partitions` (how many wait), `remedy`. */ \
    ROW(EVENT_PROCESSOR_UNAVAILABLE, "processor.unavailable", LOG_ERROR, \
        "the handler is unavailable, orders are waiting") \
    /* The outage that `processor.unavailable` reported is over.
     * Metadata: `lasted_ms` (the length of the outage). */ \
    ROW(EVENT_PROCESSOR_AVAILABLE, "processor.available", LOG_INFO, \
        "the handler is available again") \
    /* The schema registry does not answer, or refuses to return a schema. Partitions whose
     * next record needs that schema wait. The line is written again when the reason changes.
     * Remedy: Check the registry, `order.registry_url`, and the login in that URL. */ \
    ROW(EVENT_REGISTRY_UNAVAILABLE, "registry.unavailable", LOG_ERROR, \
        "schema registry is unavailable, orders are waiting") \
    /* The outage that `registry.unavailable` reported is over. */ \
    ROW(EVENT_REGISTRY_AVAILABLE, "registry.available", LOG_INFO, \
        "schema registry is available again") \
    /* A process of `processor.command` has exited, or the tracker has killed it after a
     * timeout. The tracker starts the command again and resends the unanswered orders.
     * Remedy: `error` has the exit status. If the same order appears in `oldest` each time,
     * that order probably crashes your handler.
     * Metadata: `worker` (counted from 0), `in_progress` (the number of unanswered orders),
     * `oldest` (the partition and offset of the oldest one), `delay_ms` (the time until the
     * restart), `remedy` (if the command has printed lines, but never a valid answer). */ \
    ROW(EVENT_PROCESSOR_ENDED, "processor.ended", LOG_WARN, "the command ended, restarting it") \
    /* The command wrote a line to its standard error. `error` has the line.
     * Metadata: `worker` (counted from 0), or `similar_lines_omitted` (how many lines were beyond
     * the limit of the last minute). */ \
    ROW(EVENT_PROCESSOR_STDERR, "processor.stderr", LOG_WARN, "command wrote to standard error") \
    /* The command wrote a line to its standard output that is not a [valid
     * answer](protocol.md). An answer needs a `result`, and the `id` of an unanswered request
     * (the record id, not the order id). `error` has the line.
     * Remedy: Write your own log messages to standard error. Copy the `id` of the request into
     * each answer.
     * Metadata: `worker` (counted from 0). */ \
    ROW(EVENT_PROCESSOR_ANSWER_IGNORED, "processor.answer_ignored", LOG_WARN, \
        "ignored a line from the command: an answer needs a result and the id of an open " \
        "request") \
    /* So many orders have failed that the handler seems to be down. The [circuit
     * breaker](handlers.md#the-circuit-breaker) now parks failing orders instead of writing
     * dead letters. Parked orders wait until any order succeeds. If one particular order keeps
     * failing, `error` identifies that order. With the `reason` `DESERIALIZE` or `VALIDATE`, the
     * handler is not at fault: no record has fitted the settings yet.
     * Remedy: Follow `remedy`. After a repair, the parked orders are processed automatically.
     * Metadata: `partition`, `offset`, `reason` (as in the journal), `waiting` (the number of
     * parked orders in the partition), `pause_ms` (the time between two tries),
     * `may_be_deployment` (the endpoint has just begun to answer 429, 502 or 503), `remedy`. */ \
    ROW(EVENT_CIRCUIT_BREAKER_OPENED, "circuit_breaker.opened", LOG_ERROR, \
        "orders keep failing, so they are parked") \
    /* The partition has no parked orders any more.
     * Metadata: `partition`. */ \
    ROW(EVENT_CIRCUIT_BREAKER_CLOSED, "circuit_breaker.closed", LOG_INFO, \
        "the partition has no more parked orders") \
    /* Kafka did not accept a dead letter. The tracker keeps trying, and the partition of the
     * order waits.
     * Remedy: Check that `dlq.topic` exists, that the user may write to it, and that its
     * `max.message.bytes` is large enough.
     * Metadata: `partition` and `offset` (of the original record), `topic`, `sends` (the
     * number of tries). */ \
    ROW(EVENT_DEAD_LETTER_REFUSED, "dead_letter.refused", LOG_ERROR, \
        "a dead letter could not be written, retrying") \
    /* The Kafka user is not allowed to write to the dead letter topic. The error "Cluster
     * authorization failed" means that the user cannot write to any topic.
     * Remedy: Grant WRITE on `dlq.topic`.
     * Metadata: `topic`. */ \
    ROW(EVENT_DEAD_LETTER_WRITE_DENIED, "dead_letter.write_denied", LOG_WARN, \
        "not authorized to write dead letters, grant WRITE on their topic") \
    /* Dead letters have waited for 10 seconds or more for Kafka's acknowledgment.
     * Remedy: If no earlier line gives a reason, check whether the dead letter topic has
     * enough in-sync replicas. librdkafka retries such errors without logging them.
     * Metadata: `count` (how many wait); `partition`, `offset` and `waiting_ms` of the order
     * that has waited longest. */ \
    ROW(EVENT_DEAD_LETTER_DELAYED, "dead_letter.delayed", LOG_WARN, \
        "Kafka has not acknowledged dead letters, their partitions are on hold") \
    /* The delay that `dead_letter.delayed` reported is over. */ \
    ROW(EVENT_DEAD_LETTER_NOT_DELAYED, "dead_letter.not_delayed", LOG_INFO, \
        "dead letters are acknowledged again") \
    /* Dead letters of the watched group do not specify the partition and offset of their
     * original record. The tracker therefore looks for a record with the same key and value as
     * the dead letter.
     * Metadata: `topic`. */ \
    ROW(EVENT_DEAD_LETTER_UNKNOWN, "dead_letter.unknown", LOG_WARN, \
        "dead letters do not name their original offset, matching them by key and value") \
    /* The tracker might miss some dead letters of the watched group. An order that the group
     * has refused can then appear as taken. `error` has the reason.
     * Remedy: Check that `dlq.topic` is the dead letter topic of that group, and that the user
     * may read it. */ \
    ROW(EVENT_DEAD_LETTER_HIDDEN, "dead_letter.hidden", LOG_WARN, \
        "dead letters of the watched group may be missed, so refused orders may count as taken") \
    /* The watched group committed a record first and wrote its dead letter later, as happens
     * with retry topics. The journal already lists the order as taken.
     * Remedy: Use a [trace](trace.md), which shows such refusals.
     * Metadata: `topic`, `count`, `remedy`; `partition` and `offset` of the last such record,
     * or -1. */ \
    ROW(EVENT_DEAD_LETTER_LATE, "dead_letter.late", LOG_WARN, \
        "a dead letter arrived after the commit, so the journal lists its order as taken") \
    /* The dead letter topic was deleted and created again. A redrive cannot send the earlier
     * dead letters.
     * Remedy: [Send the orders again](dead-letters.md#when-the-dead-letter-is-gone) from the
     * journal, if it has a copy of them.
     * Metadata: `remedy`, `partition`, `from` and `to` (the offsets of the lost dead letters). */ \
    ROW(EVENT_DEAD_LETTER_TOPIC_RECREATED, "dead_letter.topic_recreated", LOG_WARN, \
        "the dead letter topic was deleted and created again, its earlier dead letters are lost") \
    /* `producer --redrive` found that the dead letter topic is shorter than at the last
     * redrive, so the topic must have been recreated or truncated. The redrive reads the topic
     * from the beginning.
     * Metadata: `partition`, `committed` (the position of the last redrive), `end` (the end of
     * the partition). */ \
    ROW(EVENT_REDRIVE_TOPIC_RECREATED, "redrive.topic_recreated", LOG_WARN, \
        "the dead letter topic was recreated or truncated, reading all of it") \
    /* Kafka deleted dead letters before `producer --redrive` had read them. These orders
     * cannot be redriven.
     * Remedy: [Send the orders again](dead-letters.md#when-the-dead-letter-is-gone) from the
     * journal. To prevent this, raise `retention.ms` of the dead letter topic.
     * Metadata: `partition`, `from` and `to` (the deleted offsets). */ \
    ROW(EVENT_REDRIVE_OFFSETS_EXPIRED, "redrive.offsets_expired", LOG_WARN, \
        "retention deleted dead letters before they were read, continuing after them") \
    /* Redrives of an earlier version committed their offsets in other consumer groups, and the
     * Kafka user is not allowed to read those groups. This redrive may therefore send some
     * dead letters a second time.
     * Remedy: If you ran redrives with an earlier version, grant READ on the groups in
     * `groups`.
     * Metadata: `groups`. */ \
    ROW(EVENT_REDRIVE_COMMITS_UNKNOWN, "redrive.commits_unknown", LOG_WARN, \
        "not authorized to read the offsets of an earlier version's redrives, dead letters may " \
        "be sent twice") \
    /* A topic of the trace does not exist, or the Kafka user is not allowed to read it. The
     * trace tries again every 10 seconds.
     * Remedy: Run `tracker --preflight`, which shows any [missing
     * permission](trace.md#permissions).
     * Metadata: `topic`, `remedy`. */ \
    ROW(EVENT_TRACE_TOPIC_UNREADABLE, "trace.topic_unreadable", LOG_WARN, \
        "a topic cannot be read, the trace continues without it") \
    /* The problem that `trace.topic_unreadable` reported is over.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TOPIC_READABLE, "trace.topic_readable", LOG_INFO, \
        "a previously unreadable topic can now be read") \
    /* The name of a topic suggests that it is a retry or dead letter topic for one of the
     * traced topics. The trace now reads it, too.
     * Remedy: If the guess is wrong, add the topic to `trace.ignore_topics`.
     * Metadata: `topic`, `role` (`retry` or `dead_letter`), `source` (the traced topic). */ \
    ROW(EVENT_TRACE_TOPIC_ADDED, "trace.topic_added", LOG_INFO, \
        "added a topic that is named like a retry or dead letter topic; see trace.ignore_topics") \
    /* A topic was created while the trace was running. The trace does not read it.
     * Remedy: If the topic has orders, add it to `trace.topics` and restart the trace.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TOPIC_FOUND, "trace.topic_found", LOG_INFO, \
        "Kafka has a new topic; if it has orders, add it to trace.topics") \
    /* A producer has a transaction open in the topic. The trace cannot read newer records
     * until the transaction is committed or aborted.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TRANSACTION_OPEN, "trace.transaction_open", LOG_INFO, \
        "waiting for an open transaction to end") \
    /* The trace has found a consumer group that reads one of its topics. The group now counts
     * as a service.
     * Remedy: If the group is not one of your services, add it to `trace.ignore_groups`.
     * Metadata: `name` (of the group), `topic`. */ \
    ROW(EVENT_TRACE_GROUP_FOUND, "trace.group_found", LOG_INFO, \
        "a consumer group reads a traced topic") \
    /* The Kafka user is not allowed to read the committed offsets of a consumer group.
     * Remedy: Grant [DESCRIBE on the group](trace.md#permissions).
     * Metadata: `name` (of the group), `remedy`. */ \
    ROW(EVENT_TRACE_GROUP_DENIED, "trace.group_denied", LOG_WARN, \
        "not authorized to read the offsets of a consumer group") \
    /* The trace has found no services. If the Kafka user lacks the DESCRIBE permission for a
     * group, Kafka hides that group without an error.
     * Remedy: Run `tracker --preflight`, which shows any [missing
     * permission](trace.md#permissions).
     * Metadata: `visible_groups` (the number of groups that the user can see). */ \
    ROW(EVENT_TRACE_NO_GROUPS, "trace.no_groups", LOG_INFO, \
        "found no consumer group that reads the traced topics; check the permissions with " \
        "tracker --preflight") \
    /* For 20 seconds, Kafka has not reported the offsets of some consumer groups. Records may
     * appear to wait for a service that has already taken them.
     * Remedy: If this lasts, check the brokers. */ \
    ROW(EVENT_TRACE_GROUPS_UNAVAILABLE, "trace.groups_unavailable", LOG_WARN, \
        "Kafka does not report the offsets of some consumer groups") \
    /* The problem that `trace.groups_unavailable` reported is over. */ \
    ROW(EVENT_TRACE_GROUPS_AVAILABLE, "trace.groups_available", LOG_INFO, \
        "Kafka reports the offsets of all consumer groups again") \
    /* The tracker is starting. It has opened its journal and checked the last lines.
     * Metadata: `journal` (the path), `after_clean_stop` (false if the last run was killed),
     * `scanned_lines` and `scanned_bytes` (how much of the journal the state file did not
     * cover yet). `previous_group` is empty unless `kafka.consumer_group` has changed. */ \
    ROW(EVENT_JOURNAL_OPENED, "journal.opened", LOG_INFO, "journal opened") \
    /* After a SIGHUP, the tracker has reopened the journal, but could not reopen the log.
     * Remedy: See `log.reopen_failed`, which is logged as well. */ \
    ROW(EVENT_JOURNAL_REOPENED, "journal.reopened", LOG_INFO, "journal reopened") \
    /* The journal file was deleted or replaced while the tracker was running. Editors and `sed
     * -i` also replace a file. The lines of a deleted file are gone.
     * Remedy: To [rotate the journal](operations.md#rotation), rename it and send SIGHUP. */ \
    ROW(EVENT_JOURNAL_REPLACED, "journal.replaced", LOG_ERROR, \
        "the journal was deleted or replaced, a new file was opened") \
    /* Something went wrong with the journal or its state file, and the tracker continues. For
     * example, the journal was renamed without a SIGHUP.
     * Remedy: Read `error`, and see [Damaged files](alarms.md#damaged-files). */ \
    ROW(EVENT_JOURNAL_WARNING, "journal.warning", LOG_WARN, \
        "problem with the journal or its state file") \
    /* The journal cannot be written, usually because the disk is full. The tracker stops
     * reading and commits nothing. The orders wait in Kafka, and are safe until the retention
     * time of the topic ends.
     * Remedy: [Free some disk space](alarms.md#disk). The tracker then
     * continues by itself.
     * Metadata: `remedy`. */ \
    ROW(EVENT_JOURNAL_BLOCKED, "journal.blocked", LOG_ERROR, \
        "journal cannot be written, processing is paused") \
    /* The problem that `journal.blocked` reported is over. */ \
    ROW(EVENT_JOURNAL_UNBLOCKED, "journal.unblocked", LOG_INFO, "journal can be written again") \
    /* The disk was already full when the tracker started.
     * Remedy: [Free some disk space](alarms.md#disk). The tracker then
     * continues by itself. */ \
    ROW(EVENT_JOURNAL_NO_SPACE, "journal.no_space", LOG_ERROR, \
        "no disk space to open the journal, waiting") \
    /* The problem that `journal.no_space` reported is over. */ \
    ROW(EVENT_JOURNAL_SPACE_AVAILABLE, "journal.space_available", LOG_INFO, \
        "disk space is available again") \
    /* The state file could not be used, so the tracker has read the whole journal to find out
     * where to continue. It writes a new state file. */ \
    ROW(EVENT_JOURNAL_STATE_UNUSED, "journal.state_unused", LOG_WARN, \
        "the journal's state file is corrupt, the whole journal was read") \
    /* A crash cut off the last line of the journal. The tracker reads that record from Kafka
     * again.
     * Remedy: You can delete the file in `moved_to`.
     * Metadata: `journal`, `bytes`, `moved_to`. */ \
    ROW(EVENT_JOURNAL_TORN_LINE, "journal.torn_line", LOG_WARN, \
        "an incomplete line at the end of the journal was moved to another file") \
    /* The last lines of the journal may not have reached the disk intact, usually because of a
     * power failure. The tracker reads those records from Kafka again, so your handler gets
     * the orders again.
     * Remedy: Nothing, if the machine has been rebooted since the last run, or if you have
     * moved the files to another machine. Otherwise, check the disk.
     * Metadata: `journal`, `moved_to`; `bytes` and `lines` count what was moved. */ \
    ROW(EVENT_JOURNAL_TORN_END, "journal.torn_end", LOG_WARN, \
        "the end of the journal may be damaged and was moved to another file") \
    /* The journal has lines that are not valid. Another program wrote to the file, or the disk
     * is faulty.
     * Remedy: Look at the journal at the byte position `first_at`.
     * Metadata: `journal`, `lines`, `first_at`. */ \
    ROW(EVENT_JOURNAL_BROKEN_LINES, "journal.broken_lines", LOG_WARN, \
        "ignoring corrupt lines in the journal") \
    /* The journal was replaced with an older copy, for example from a backup. Orders that were
     * processed since then have no line in it.
     * Remedy: Keep the newer journal if you still have it. If you want to process those orders
     * again, run the command in `remedy`.
     * Metadata: `remedy`, `partition`, `from` and `to` (the offsets without a line). */ \
    ROW(EVENT_JOURNAL_SET_BACK, "journal.set_back", LOG_WARN, \
        "the journal was replaced with an older copy, some processed records are missing from " \
        "it") \
    /* The journal was written for one Kafka cluster, and the tracker is now connected to
     * another. The tracker starts at the offsets that the group has committed in the new
     * cluster.
     * Remedy: Use a separate journal for each cluster.
     * Metadata: `cluster` (the id of the new cluster). The line for a single partition has
     * `partition`, `from` (where reading starts) and `journal` (the offset that the journal
     * had reached) instead. */ \
    ROW(EVENT_JOURNAL_OTHER_CLUSTER, "journal.other_cluster", LOG_WARN, \
        "the journal was written for another cluster, the offsets in it are ignored") \
    /* `kafka.consumer_group` has changed since the journal was written. Your handler gets the
     * orders again, and their new journal lines have `"replay": true`.
     * Remedy: Nothing, if you changed the group to process the orders again. Otherwise, use a
     * separate journal for each group.
     * Metadata: `partition`, `from` and `to` (the offsets that are processed again). */ \
    ROW(EVENT_JOURNAL_OTHER_GROUP, "journal.other_group", LOG_WARN, \
        "the journal was written for another consumer group, processing the records again") \
    /* The tracker could not reopen its log file. It keeps writing to the old file.
     * Remedy: Correct what `error` reports, and send SIGHUP. */ \
    ROW(EVENT_LOG_REOPEN_FAILED, "log.reopen_failed", LOG_ERROR, "log file cannot be reopened") \
    /* The log file was deleted or replaced while the tracker was running. Lines that were
     * written before the tracker noticed this are lost.
     * Remedy: To [rotate the log](operations.md#rotation), rename it and send SIGHUP. */ \
    ROW(EVENT_LOG_REPLACED, "log.replaced", LOG_ERROR, \
        "the log file was deleted or replaced, a new file was opened") \
    /* The log file was renamed, and no SIGHUP followed. The tracker has opened a new file. No
     * line is lost. */ \
    ROW(EVENT_LOG_RENAMED, "log.renamed", LOG_WARN, \
        "the log file was renamed without a SIGHUP, a new file was opened") \
    /* Some lines could not be written to the log, usually because the disk was full.
     * Remedy: [Make room on the disk](alarms.md#disk).
     * Metadata: `lost` (the number of lines). */ \
    ROW(EVENT_LOG_LINES_LOST, "log.lines_lost", LOG_WARN, \
        "log lines were lost, the file could not be written") \
    /* After a SIGHUP, the tracker has closed and reopened its log and its journal. This is the
     * normal end of a [rotation](operations.md#rotation). */ \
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

/* True for the events that say that the tracker has given an order up. Pure. */
bool log_event_is_refusal(const struct log_event *event);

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
