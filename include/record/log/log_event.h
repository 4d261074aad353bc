#pragma once

#include <stddef.h>

#include "base/log.h"

/* The events of the technical log. Programs, such as the monitor, know an event by its name, which
 * must not change; level and message are for people and may change.
 *
 * To add an event, add a row here and its name to docs/log.schema.json, and run `make reference`.
 * That copies the comment above each row to docs/reference/log-events.md, so write it in Markdown
 * and for users: what the message leaves unsaid, then "Remedy:" if they should act, then
 * "Metadata:" with the fields. The top of that page explains the fields that many events have.
 *
 * Two marks can follow the message. UNTIL names the event that ends an outage. OWN_WORDS says that
 * `error` never quotes a handler or an order. Alarms quote the errors of ERROR lines, and mask them
 * unless the row has this mark. */

/* clang-format off */
#define LOG_EVENTS(ROW) \
    /* The tracker has reached Kafka and begins to read.
     * Metadata: `broker`, `topic`, `group`, `cluster`, `librdkafka`, `processor` (the value of
     * `processor.kind`, or `trace`), and `keep_trying` if it has a handler. `reports_holds` is
     * true if this tracker logs `tracker.hold` events. `gives_up_orders` is true if `monitor
     * --refund` also applies to events that this tracker has not read from Kafka yet. A
     * trace has `topics` (their number) instead of `topic` and `group`. */ \
    ROW(EVENT_TRACKER_STARTED, "tracker.started", LOG_INFO, "tracker started") \
    /* The tracker writes its counters and its lag every `tracker.metrics_interval_seconds`. A
     * trace also writes this line as soon as it has caught up.
     * Metadata: See [the metrics in the log](metrics.md#metrics-in-the-log). */ \
    ROW(EVENT_TRACKER_METRICS, "tracker.metrics", LOG_INFO, "periodic metrics") \
    /* The tracker has started or stopped holding orders back. The field `hold` gives the
     * [reason](alarms.md#processor): `paused`, `journal`, `unreachable`, `failing` or `quota`. If
     * the field is missing, orders are no longer held back. The end of a hold for `quota` is not
     * logged.
     * Metadata: `hold` and `last_hold`, as in [the metrics in the
     * log](metrics.md#metrics-in-the-log). */ \
    ROW(EVENT_TRACKER_HOLD, "tracker.hold", LOG_INFO, "the reason for holding orders has changed") \
    /* This is the last line of a run. If the tracker has failed, the level is ERROR, `error`
     * has the reason, and the exit status is 1, or 2 for a wrong setting.
     * Metadata: `drained`, `remaining`, and the other [metrics in the
     * log](metrics.md#metrics-in-the-log). A tracker that never reached Kafka has only
     * `drained` and `remaining`. */ \
    ROW(EVENT_TRACKER_STOPPED, "tracker.stopped", LOG_INFO, "tracker stopped") \
    /* This happens with librdkafka 2.5 to 2.9. The orders in progress get 3 seconds to finish.
     * The new process reads the settings again, and so applies an edited file.
     * Metadata: `librdkafka`. */ \
    ROW(EVENT_TRACKER_RESTARTING, "tracker.restarting", LOG_WARN, \
        "the topic was recreated, restarting the tracker because librdkafka cannot continue") \
    /* The tracker [restarts itself](deployment.md#when-certificates-or-addresses-change), as after
     * a renewed client certificate or new addresses of all brokers.
     * Metadata: `librdkafka`. */ \
    ROW(EVENT_TRACKER_RECONNECTING, "tracker.reconnecting", LOG_WARN, \
        "only a new client reaches Kafka, restarting the tracker") \
    /* The tracker waited 5 seconds for Kafka before it exited. Another tracker may pass the last
     * orders to your handler again. */ \
    ROW(EVENT_TRACKER_GROUP_NOT_LEFT, "tracker.group_not_left", LOG_WARN, \
        "Kafka did not answer during the shutdown, the last records may be processed again") \
    /* Remedy: Run `chmod o-r` on the file, or [keep the secret elsewhere](security.md#secrets).
     * Metadata: `file`, `remedy`. */ \
    ROW(EVENT_SETTINGS_EXPOSED, "settings.exposed", LOG_WARN, \
        "a settings file contains a secret and is readable by all users") \
    /* Examples are an environment variable for a librdkafka property that does not exist, and a
     * misspelled reference to a secret. A starting tracker also lists the variables that begin with
     * `DLQ_`, `RETRY_` or `PROCESSOR_` and are not settings, unless a setting refers to them.
     * Remedy: Correct or remove the property or the variables.
     * Metadata: For a property, `property` and `from` (where it was set). Otherwise, `remedy`. */ \
    ROW(EVENT_SETTINGS_DOUBTFUL, "settings.doubtful", LOG_WARN, \
        "a setting looks like a mistake") \
    /* After a SIGHUP, at least one [secret has changed](security.md#change-a-password). */ \
    ROW(EVENT_SECRETS_RENEWED, "secrets.renewed", LOG_INFO, \
        "secrets reloaded, new connections use them") \
    /* Remedy: Correct what `error` reports, and send SIGHUP again. */ \
    ROW(EVENT_SECRETS_KEPT, "secrets.kept", LOG_WARN, \
        "secrets cannot be reloaded, the old ones stay in use") \
    /* No broker can be reached, or authentication fails.
     * Remedy: Follow the advice in the `remedy` field. If the line has no such field, check
     * `kafka.broker` and the network.
     * Metadata: If the cause is known, [`reason`](troubleshooting.md#kafka-cannot-be-reached) and
     * `remedy`. Otherwise, `broker`. */ \
    ROW(EVENT_KAFKA_UNAVAILABLE, "kafka.unavailable", LOG_WARN, "Kafka is unavailable, retrying", \
        UNTIL(EVENT_KAFKA_AVAILABLE)) \
    /* `error` says why the tracker does not
     * [restart itself](deployment.md#when-certificates-or-addresses-change).
     * Remedy: Check that, and restart the tracker.
     * Metadata: `remedy`. */ \
    ROW(EVENT_KAFKA_RESTART_NEEDED, "kafka.restart_needed", LOG_WARN, \
        "only a new client reaches Kafka", UNTIL(EVENT_KAFKA_AVAILABLE)) \
    /* This ends `kafka.unavailable` and `kafka.restart_needed`. */ \
    ROW(EVENT_KAFKA_AVAILABLE, "kafka.available", LOG_INFO, "Kafka is available again") \
    /* The program tries again every 10 seconds.
     * Remedy: Repair `kafka.oauth_token_file` or `kafka.oauth_token_command` before the old token
     * expires.
     * Metadata: `reason`, `remedy`. */ \
    ROW(EVENT_KAFKA_TOKEN_FAILED, "kafka.token_failed", LOG_WARN, \
        "the OAuth token cannot be renewed, the old one stays in use") \
    /* The tracker keeps trying.
     * Remedy: Grant the READ permission. `tracker --preflight` checks all permissions.
     * Metadata: `reason`, `remedy`. */ \
    ROW(EVENT_KAFKA_READ_DENIED, "kafka.read_denied", LOG_WARN, \
        "not authorized to read the topic or group, no partition was assigned") \
    /* librdkafka usually recovers by itself.
     * Metadata: `code`. */ \
    ROW(EVENT_KAFKA_ERROR, "kafka.error", LOG_WARN, "Kafka client reports an error") \
    /* The error is not about a single partition. The tracker keeps trying.
     * Metadata: `code`. */ \
    ROW(EVENT_KAFKA_CONSUMER_ERROR, "kafka.consumer_error", LOG_WARN, \
        "Kafka consumer reports an error") \
    /* The tracker keeps trying.
     * Remedy: If the error continues, check the brokers and the permissions for the topic.
     * Metadata: `partition`, `code`. A trace has `topic` instead of `code`. If a permission is
     * missing, the line has only `reason` and `remedy`. */ \
    ROW(EVENT_KAFKA_PARTITION_ERROR, "kafka.partition_error", LOG_WARN, \
        "Kafka reports an error for a partition") \
    /* An error of librdkafka appears as WARN, and a warning appears as INFO.
     * Metadata: `facility`, `text`. */ \
    ROW(EVENT_KAFKA_LIBRARY, "kafka.library", LOG_DEBUG, "message from librdkafka") \
    /* Metadata: `pause_ms` (until the replacement). */ \
    ROW(EVENT_KAFKA_CONSUMER_REPLACED, "kafka.consumer_replaced", LOG_WARN, \
        "Kafka consumer failed, replacing it") \
    /* This happens when you copy a tracker's files or clone its machine. Your handler may get the
     * uncommitted orders twice.
     * Remedy: Give each new tracker an empty folder.
     * Metadata: `instance_id` (the new id). */ \
    ROW(EVENT_KAFKA_INSTANCE_RENEWED, "kafka.instance_renewed", LOG_WARN, \
        "another tracker uses the same group.instance.id, switching to a new id") \
    /* The other members of the group may have to wait for this tracker's partitions until its
     * session times out. */ \
    ROW(EVENT_KAFKA_CONSUMER_NOT_CLOSED, "kafka.consumer_not_closed", LOG_ERROR, \
        "Kafka consumer cannot be closed", OWN_WORDS) \
    /* This keeps the tracker within `tracker.max_buffered_bytes`.
     * Metadata: `partitions`, `bytes` (the new limit for each partition). */ \
    ROW(EVENT_KAFKA_FETCH_REDUCED, "kafka.fetch_reduced", LOG_INFO, \
        "the topic has more partitions now, fetching less per partition") \
    /* The usual cause is that the other members of the group run a different version of librdkafka.
     * Metadata: `assignor`. */ \
    ROW(EVENT_KAFKA_ASSIGNOR_SWITCHED, "kafka.assignor_switched", LOG_INFO, \
        "switching to the partition assignor that the rest of the group uses") \
    /* The tracker had to adopt `cooperative-sticky`. With that assignor, librdkafka before 2.10 can
     * lose its partitions in a rebalance. This is logged once.
     * Remedy: [Change the group's assignor](../upgrading.md#change-the-assignor).
     * Metadata: `librdkafka`, `remedy`. */ \
    ROW(EVENT_KAFKA_ASSIGNOR_UNSAFE, "kafka.assignor_unsafe", LOG_WARN, \
        "with the group's assignor, a tracker that joins or leaves can make orders come twice") \
    /* Remedy: If the lag of a partition keeps growing, restart the tracker. */ \
    ROW(EVENT_KAFKA_FETCH_NOT_WOKEN, "kafka.fetch_not_woken", LOG_ERROR, \
        "fetching of a partition could not be resumed", OWN_WORDS) \
    /* Orders or dead letters without an acknowledgment are sent again and may then be in the topic
     * twice. Two copies of a dead letter have the same `dlq.id` header.
     * Metadata: `in_flight` (the number of records that are sent again). */ \
    ROW(EVENT_KAFKA_PRODUCER_REPLACED, "kafka.producer_replaced", LOG_WARN, \
        "Kafka producer failed, replacing it") \
    /* Remedy: Correct what `error` reports. */ \
    ROW(EVENT_KAFKA_PRODUCER_NOT_REPLACED, "kafka.producer_not_replaced", LOG_ERROR, \
        "Kafka producer cannot be replaced", OWN_WORDS) \
    /* The batch was too large for the topic. Later batches stay smaller, so that Kafka rejects only
     * the records that are too large themselves.
     * Remedy: To avoid this, set the librdkafka property `batch.size` below the `max.message.bytes`
     * of the topic.
     * Metadata: `batch_bytes` (the new limit). */ \
    ROW(EVENT_KAFKA_BATCH_REFUSED, "kafka.batch_refused", LOG_INFO, \
        "Kafka refused a batch, its records are sent again in smaller batches") \
    /* Other brokers can be reached. The partitions wait until this broker is back or they have a
     * new leader.
     * Remedy: Check that broker, and whether its advertised address can be reached from this
     * machine.
     * Metadata: `broker`; also `reason` and `remedy` if the cause is known. */ \
    ROW(EVENT_BROKER_UNAVAILABLE, "broker.unavailable", LOG_WARN, \
        "a broker is unavailable, its partitions are on hold", UNTIL(EVENT_BROKER_AVAILABLE)) \
    /* This ends `broker.unavailable`.
     * Metadata: `broker`. */ \
    ROW(EVENT_BROKER_AVAILABLE, "broker.available", LOG_INFO, "broker available again") \
    /* The order topic or the dead letter topic was missing. See [what each topic
     * needs](../guides/production.md#what-each-topic-needs).
     * Metadata: `topic`, `partitions`, `replicas`. */ \
    ROW(EVENT_TOPIC_CREATED, "topic.created", LOG_INFO, "created a topic") \
    /* `error` names the order topic or the dead letter topic, and says why it was not created.
     * Remedy: Correct the name in the settings, or create the topic.
     * Metadata: `remedy` (in some cases). */ \
    ROW(EVENT_TOPIC_UNAVAILABLE, "topic.unavailable", LOG_WARN, \
        "a topic does not exist, waiting for it") \
    /* The records in Kafka differ from those in the journal. A broker that has lost data also
     * causes this.
     * Remedy: If nobody recreated the topic, check the brokers. See also [the
     * guarantee](../guides/guarantee.md#how-an-event-can-be-lost).
     * Metadata: `partition`, `from` (where reading continues), `journal` (the offset that the
     * journal had reached). A trace has `topic`, and `to` instead of `journal`. */ \
    ROW(EVENT_TOPIC_RECREATED, "topic.recreated", LOG_ERROR, \
        "the topic was recreated or truncated, reading its new records", OWN_WORDS) \
    /* The partition ends before the last offset in the journal, for example after an unclean leader
     * election. Orders that the tracker had not read yet may be lost.
     * Remedy: Check the brokers, and have any missing orders sent again from their source.
     * Metadata: `partition`, `from` (where reading continues), `journal` (the offset that the
     * journal had reached). */ \
    ROW(EVENT_TOPIC_RECORDS_LOST, "topic.records_lost", LOG_ERROR, \
        "Kafka has lost records that are in the journal, continuing at the end of the partition", \
        OWN_WORDS) \
    /* The tracker has decided [where to start reading](internals.md#where-a-partition-starts).
     * Metadata: `partition`, `start` (the first offset to read), `journal_offset`,
     * `committed_offset`, `low_watermark`, `high_watermark`. An offset of -1 means none or
     * unknown. */ \
    ROW(EVENT_PARTITION_ASSIGNED, "partition.assigned", LOG_INFO, "partition assigned") \
    /* The tracker commits its finished records first.
     * Metadata: `count`. */ \
    ROW(EVENT_PARTITION_REVOKED, "partition.revoked", LOG_INFO, "partitions revoked") \
    /* These orders get no journal line, and can be lost.
     * Remedy: Check whether your handler has processed the orders. If not, send them again from
     * their source.
     * Metadata: `partition`, `from`, `to`. */ \
    ROW(EVENT_PARTITION_ABANDONED, "partition.abandoned", LOG_ERROR, \
        "gave up on unfinished records of a deleted or replaced topic", OWN_WORDS) \
    /* Usually the tracker's session has timed out. The next owner of the partitions may pass some
     * orders to your handler again.
     * Remedy: If this happens often, raise the librdkafka property `session.timeout.ms`.
     * Metadata: `count`. */ \
    ROW(EVENT_PARTITION_LOST, "partition.lost", LOG_WARN, \
        "the tracker lost its partitions, uncommitted records will be read again") \
    /* Remedy: If this lasts, check the brokers.
     * Metadata: `partition`. */ \
    ROW(EVENT_PARTITION_LEADERLESS, "partition.leaderless", LOG_INFO, \
        "partition has no leader, waiting") \
    /* Remedy: If this happens often, check the brokers, and check whether another program uses the
     * same group.
     * Metadata: `partitions` (the number in the topic), `assigned` (the number that have an
     * owner). */ \
    ROW(EVENT_PARTITION_UNASSIGNED, "partition.unassigned", LOG_WARN, \
        "some partitions are not assigned to any consumer, rejoining the group") \
    /* Orders wait in a partition that [no tracker serves](alarms.md#unserved-partitions), or Kafka
     * does not let the tracker find that out. `error` has the cause. The line comes again when the
     * cause changes, and every minute while it has a number of records.
     * Metadata: `remedy`. The metrics have the details, as `unserved`. */ \
    ROW(EVENT_PARTITION_UNSERVED, "partition.unserved", LOG_WARN, "orders may be stuck", \
        UNTIL(EVENT_PARTITION_SERVED)) \
    /* This ends `partition.unserved`. Orders that another program has skipped stay skipped. */ \
    ROW(EVENT_PARTITION_SERVED, "partition.served", LOG_INFO, "all partitions are served again") \
    /* Remedy: If this keeps happening, restart the tracker and report the `error`. */ \
    ROW(EVENT_PARTITION_ASSIGN_FAILED, "partition.assign_failed", LOG_ERROR, \
        "librdkafka failed to assign partitions", OWN_WORDS) \
    /* Remedy: If this keeps happening, restart the tracker and report the `error`. */ \
    ROW(EVENT_PARTITION_UNASSIGN_FAILED, "partition.unassign_failed", LOG_ERROR, \
        "librdkafka failed to unassign partitions", OWN_WORDS) \
    /* The tracker pauses partitions to limit its memory.
     * Remedy: If this keeps happening, restart the tracker and report the `error`. */ \
    ROW(EVENT_PARTITION_PAUSE_FAILED, "partition.pause_failed", LOG_WARN, \
        "partitions could not be paused or resumed") \
    /* No record is skipped.
     * Metadata: `partition`, `offset` (of the misrouted record), `position` (where reading
     * continues). */ \
    ROW(EVENT_PARTITION_MISROUTED, "partition.misrouted", LOG_ERROR, \
        "records were in the wrong queue of librdkafka, reading them again", OWN_WORDS) \
    /* Metadata: `partition`, `offset`. */ \
    ROW(EVENT_OFFSETS_COMMITTED, "offsets.committed", LOG_DEBUG, "offset committed") \
    /* The next commit also covers these records. The level is DEBUG if another line already
     * explains the failure, such as `kafka.unavailable`.
     * Remedy: If commits keep failing, correct what `error` reports. */ \
    ROW(EVENT_OFFSETS_COMMIT_FAILED, "offsets.commit_failed", LOG_WARN, \
        "offsets could not be committed, no record is lost") \
    /* No record is processed twice.
     * Remedy: Check the brokers, unless the offsets were deleted or have expired
     * (`offsets.retention.minutes`).
     * Metadata: `partition`, `acknowledged` (the last commit that Kafka confirmed),
     * `journal_offset`. */ \
    ROW(EVENT_OFFSETS_COMMIT_MISSING, "offsets.commit_missing", LOG_WARN, \
        "the group has lost its committed offset, continuing after the last record in the " \
        "journal") \
    /* The tracker does not read newly assigned partitions until it has their offsets. For the first
     * 3 seconds, the level is DEBUG.
     * Remedy: If this lasts, check the brokers. */ \
    ROW(EVENT_OFFSETS_QUERY_FAILED, "offsets.query_failed", LOG_WARN, \
        "cannot read partition offsets, retrying") \
    /* These orders are lost. A watcher logs this event if records were deleted before the watched
     * group had committed them.
     * Remedy: Send the orders again from their source. To prevent this, raise `retention.ms` of the
     * topic, or add trackers.
     * Metadata: `partition`, `from`, `to`. A trace also has `topic`. */ \
    ROW(EVENT_OFFSETS_EXPIRED, "offsets.expired", LOG_WARN, \
        "retention deleted records before they were read, continuing after them") \
    /* A watcher, a trace or a redrive has left out a [damaged
     * batch](troubleshooting.md#damaged-batches). A tracker does so only for retrying records,
     * after you have moved its group past them.
     * Remedy: Check the disk of the partition's leader.
     * Metadata: `topic`, `partition`, `from`, `to`. */ \
    ROW(EVENT_OFFSETS_DAMAGED, "offsets.damaged", LOG_WARN, \
        "records are damaged in Kafka, continuing after them") \
    /* The oldest unfinished order has reached 80% of the retention time of the topic.
     * Remedy: Raise `retention.ms` of the topic now. Then repair the handler, or add trackers.
     * Metadata: `partition`, `offset`, `age_ms`, `retention_ms`, `remedy`. */ \
    ROW(EVENT_OFFSETS_EXPIRING, "offsets.expiring", LOG_WARN, \
        "retention will soon delete unprocessed orders") \
    /* Usually somebody has read the topic with the same `kafka.consumer_group`, or has reset its
     * offsets. Your handler does not get the skipped orders.
     * Remedy: If this was not intended, run the command in `remedy`, which moves the offset back.
     * Metadata: `partition`, `from`, `to`. A tracker that processes orders also has `remedy`. */ \
    ROW(EVENT_OFFSETS_SKIPPED, "offsets.skipped", LOG_WARN, \
        "another program moved the group's offset forward, records were skipped") \
    /* Your handler gets these orders again, and their new journal lines have `"replay": true`.
     * Remedy: If this was not intended, stop the tracker. Then move the offset forward with
     * `kafka-consumer-groups --reset-offsets --to-offset N`, where N is `metadata.to`.
     * Metadata: `partition`, `from`, `to`. */ \
    ROW(EVENT_OFFSETS_REWOUND, "offsets.rewound", LOG_WARN, \
        "the group's offset was moved back, reprocessing records") \
    /* The group's offset was at the oldest deferred record, and another program has committed the
     * same offset again. `kafka-consumer-groups --reset-offsets --to-current` does that.
     * Remedy: If you want to reprocess the later records, reset the group to a lower offset.
     * Metadata: `partition`, `offset`, `journal_offset`. */ \
    ROW(EVENT_OFFSETS_UNMOVED, "offsets.unmoved", LOG_INFO, \
        "the group's offset was written again but has not moved, reprocessing nothing") \
    /* A broker with outdated information can cause this, so the tracker keeps checking for at least
     * 20 seconds. The partition waits meanwhile.
     * Remedy: If this lasts, check the brokers.
     * Metadata: `partition`, `journal_offset`, `committed_offset`, `low_watermark`,
     * `high_watermark`. */ \
    ROW(EVENT_OFFSETS_DOUBTFUL, "offsets.doubtful", LOG_WARN, \
        "the records in Kafka do not match the journal, checking again") \
    /* An old log can have this event, for example for transaction markers. */ \
    ROW(EVENT_OFFSETS_EMPTY, "offsets.empty", LOG_DEBUG, \
        "there is a gap in the offsets, but no record is missing") \
    /* An old log can have this event. */ \
    ROW(EVENT_OFFSETS_JUMPED, "offsets.jumped", LOG_ERROR, \
        "the consumer skipped records, reading again from the first skipped one", OWN_WORDS) \
    /* The tracker regularly fetches its most recent record again, to detect whether the topic has
     * been deleted and recreated.
     * Remedy: If this lasts, check the brokers and their quotas.
     * Metadata: `partition`, `from` (the offset of that record), `to` (the next offset). */ \
    ROW(EVENT_OFFSETS_CHECK_DELAYED, "offsets.check_delayed", LOG_WARN, \
        "the check for a replaced topic is delayed, retrying") \
    /* The tracker regularly fetches its most recent record again, to detect whether the topic has
     * been deleted and recreated. Kafka has returned an error for this fetch.
     * Remedy: If this lasts, correct what `error` reports. */ \
    ROW(EVENT_OFFSETS_CHECK_FAILED, "offsets.check_failed", LOG_WARN, \
        "the check for a replaced topic failed, retrying") \
    /* The group already has committed offsets. Your handler does not get the orders that a
     * simulation commits.
     * Remedy: If the group belongs to your handler, stop the tracker and set `processor.kind`.
     * If it belongs to another program, stop the tracker, and
     * [get the simulated orders back](troubleshooting.md#simulated-orders).
     * Metadata: `group`, `orders` (how many of the records in the topic the group has already
     * committed), `remedy`. */ \
    ROW(EVENT_GROUP_UNKNOWN, "group.unknown", LOG_WARN, \
        "this tracker only simulates processing, but its consumer group may belong to a real " \
        "handler") \
    /* The monitor shows a note about these orders until the tracker reads them again. There is no
     * note for demonstration orders (`order.format: builtin`).
     * Remedy: To process the orders, follow the advice in the `remedy` field.
     * Metadata: `group`, `orders` (how many were simulated), `format` (the value of
     * `order.format`), `remedy`. */ \
    ROW(EVENT_GROUP_SIMULATED, "group.simulated", LOG_WARN, \
        "earlier orders in this group were only simulated, your handler will not get them") \
    /* Metadata: `others` (their names). */ \
    ROW(EVENT_GROUP_MEMBERS, "group.members", LOG_INFO, "other members of the group have changed") \
    /* See [Watch a group](../guides/machines.md#watch-a-group).
     * Metadata: `watched`, as in [the metrics in the log](metrics.md#metrics-in-the-log). */ \
    ROW(EVENT_GROUP_CHECKED, "group.checked", LOG_INFO, \
        "the state of the watched group has changed") \
    /* The group has not committed for an unusually long time.
     * Remedy: Check whether the consumers of that group are running. */ \
    ROW(EVENT_GROUP_STUCK, "group.stuck", LOG_WARN, \
        "the watched group is stuck, orders are waiting") \
    /* The consumer delivered an offset that the tracker had already read.
     * Metadata: `partition`, `offset`, `position` (the offset that was expected). */ \
    ROW(EVENT_RECORD_DUPLICATE, "record.duplicate", LOG_WARN, "duplicate record skipped") \
    /* A watcher logs this event if it finds no order id with the current `order` settings.
     * Remedy: Run `tracker --detect`, which proposes `order.format` and field paths such as
     * `order.id_path`.
     * Metadata: `records` (how many had no id), `remedy`. */ \
    ROW(EVENT_RECORD_WITHOUT_ID, "record.without_id", LOG_WARN, \
        "no order id found in the records, so their orders cannot be looked up") \
    /* See [Retries](protocol.md#retrying-orders).
     * Metadata: `order_id`, `partition`, `offset`, `attempt`, `delay_ms` (until the next
     * attempt). */ \
    ROW(EVENT_RECORD_RETRIED, "record.retried", LOG_WARN, "attempt failed, retrying") \
    /* The order [is tried again](../guides/handlers.md#when-an-order-fails) until
     * `retry.keep_trying` is over.
     * Metadata: `order_id`, `partition`, `offset`, `attempts`, `left_ms` (the longest time until
     * the order is given up). */ \
    ROW(EVENT_RECORD_DEFERRED, "record.deferred", LOG_WARN, \
        "order deferred, other orders go on") \
    /* The deferred records have reached their limit, which is half of `tracker.max_buffered_bytes`.
     * The tracker stops reading their partitions until some of the records are processed or
     * refused. `error` has the most frequent error of the deferred records.
     * Remedy: Repair the cause, or raise `tracker.max_buffered_bytes`. With a lower
     * `retry.keep_trying`, failing orders become dead letters sooner, which frees their memory.
     * Metadata: `records`, `bytes`, `remedy`. */ \
    ROW(EVENT_DEFERRED_FULL, "deferred.full", LOG_ERROR, \
        "the memory for deferred orders is full, new orders wait", UNTIL(EVENT_DEFERRED_NOT_FULL)) \
    /* At least a tenth of the memory for deferred records is free. */ \
    ROW(EVENT_DEFERRED_NOT_FULL, "deferred.not_full", LOG_INFO, \
        "the memory for deferred orders has room again") \
    /* The tracker lists a partition's deferred records in the commit metadata. This list now fills
     * three quarters of [the available
     * space](offsets.md#retrying-records).
     * Remedy: Repair what makes the orders fail.
     * Metadata: `partition`, `percent`, `room_bytes` (for the whole metadata), `remedy`. */ \
    ROW(EVENT_DEFERRED_COMMIT_NEARLY_FULL, "deferred.commit_nearly_full", LOG_WARN, \
        "the list of deferred records nearly fills a partition's commit metadata") \
    /* The tracker lists a partition's deferred records in the commit metadata, and this list no
     * longer fits. No order is lost. But if another tracker takes over the partition without this
     * tracker's files, it processes all orders again, starting at the offset in `from`.
     * Remedy: Repair what makes the orders fail. Until then, keep the tracker's files, and neither
     * add nor remove a tracker.
     * Metadata: `partition`, `from` (the first deferred offset that is missing from the commit
     * metadata), `room_bytes`, `remedy`. */ \
    ROW(EVENT_DEFERRED_COMMIT_FULL, "deferred.commit_full", LOG_WARN, \
        "too many deferred records for the commit metadata, another tracker would repeat orders") \
    /* The tracker lists each partition's deferred records in the commit metadata, where space is
     * limited. The monitor reads this line to decide whether to show the [note](alarms.md#notes)
     * `commit_room`.
     * Metadata: `nearly_full` and `full` (the number of partitions whose commit metadata is in that
     * state). */ \
    ROW(EVENT_DEFERRED_COMMITS, "deferred.commits", LOG_INFO, \
        "counted the partitions whose commit metadata is full or nearly full") \
    /* Retention, compaction or a recreated topic has removed a deferred record, and the tracker had
     * no copy in memory. The record gets the outcome `dropped`. The order may be lost.
     * Remedy: Find the [deferred line](formats.md#deferred-and-late-lines) of this offset in the
     * journal, and send its order again.
     * Metadata: `partition`, `offset`, `remedy`. */ \
    ROW(EVENT_DEFERRED_LOST, "deferred.lost", LOG_ERROR, \
        "Kafka has deleted a deferred order", OWN_WORDS) \
    /* The monitor passes commands such as `--give-up` to the tracker through [this
     * file](formats.md#actions).
     * Metadata: `newest` (the newest action's timestamp), `given_up` and `retried` (how many
     * deferred records were affected), `unbounded` (the number of given-up orders for which the
     * tracker still needs the end offsets from Kafka), `file_bytes` (how much of the file has been
     * read). A `--give-up` comes too late if the order's request to the handler has already
     * started. `too_late_for` is the timestamp of the newest action that came too late. `too_late`
     * lists the affected orders as hashes, unless there are more than 256. */ \
    ROW(EVENT_ACTIONS_READ, "actions.read", LOG_INFO, "read new lines in the file of actions") \
    /* The monitor passes commands such as `--give-up` to the tracker through this file. The tracker
     * skips the invalid lines and applies the rest. If `error` is set, the tracker cannot read the
     * file at all.
     * Remedy: Correct or delete the invalid lines, or let the tracker's user read the file.
     * Metadata: `path`, `lines` (their number). */ \
    ROW(EVENT_ACTIONS_SKIPPED, "actions.skipped", LOG_WARN, \
        "cannot use some lines in the file of actions") \
    /* `monitor --refund` applies only to the order's events that are already in Kafka, so
     * the tracker asks Kafka for the current end offsets and saves them in the file of actions. If
     * Kafka does not respond, the order's events wait. If the offsets cannot be saved, the tracker
     * still gives up the events. But after a restart it asks Kafka again, and may then give up
     * newer events, too.
     * Remedy: Correct what `error` reports. */ \
    ROW(EVENT_ACTIONS_UNBOUNDED, "actions.unbounded", LOG_WARN, \
        "cannot record the offsets of a given-up order") \
    /* A `--pause`, `--resume`, `--give-up` or `--retry-now` was written to `tracker.actions_topic`.
     * The `monitor` command that requested the action waits until this line appears in the log. A
     * watcher logs the event again as the trackers confirm the action.
     * Metadata: `newest` (the timestamp of the newest action sent), `file_bytes` (how much of the
     * file of actions has been sent). A watcher adds these counts of trackers: `members` (all in
     * the group), `answered`, `paused`, and `unable` (those that cannot give up an order).
     * In a watcher's line, `silent`
     * names the trackers that have not answered, or says why the watcher cannot tell. `given_up`,
     * `retried`, `too_late_for` and `too_late` are as in `actions.read`. */ \
    ROW(EVENT_RELAY_SENT, "relay.sent", LOG_INFO, "sent an action to the other trackers") \
    /* A running tracker continues to process orders, but a starting tracker waits for the topic. In
     * both cases, the tracker keeps trying to reach the topic.
     * Remedy: Correct what `error` reports. `tracker --preflight` checks the topic.
     * Metadata: `relay`, as in [the metrics in the log](metrics.md#metrics-in-the-log), and
     * `remedy`. */ \
    ROW(EVENT_RELAY_UNAVAILABLE, "relay.unavailable", LOG_WARN, \
        "actions cannot be shared through tracker.actions_topic", UNTIL(EVENT_RELAY_AVAILABLE)) \
    /* This ends `relay.unavailable`.
     * Metadata: `relay`. */ \
    ROW(EVENT_RELAY_AVAILABLE, "relay.available", LOG_INFO, "actions are shared again") \
    /* The tracker reads the new topic from its beginning. A new tracker does not learn of the
     * actions that were in the old topic.
     * Remedy: If you have paused the group, run `monitor --pause` again.
     * Metadata: `relay`, `remedy`. */ \
    ROW(EVENT_RELAY_RECREATED, "relay.recreated", LOG_WARN, "the topic of actions was recreated") \
    /* According to their keys, these records of `tracker.actions_topic` are meant for this consumer
     * group, but they are damaged or too large. Or they are in a [damaged
     * batch](troubleshooting.md#damaged-batches), which `error` then names.
     * Remedy: Find out which other program writes to the topic. After a damaged batch, repeat your
     * recent pauses and refunds.
     * Metadata: `records` (their number), `offset` (of the last one). */ \
    ROW(EVENT_RELAY_SKIPPED, "relay.skipped", LOG_WARN, \
        "skipped some records in the topic of actions") \
    /* The file in `path` records which actions the tracker has already sent and read. If the file
     * is damaged, the tracker sends and reads all actions again. If the file was written for
     * another cluster, group or order topic, the tracker does not send its earlier actions to the
     * other trackers.
     * Metadata: `path`. */ \
    ROW(EVENT_RELAY_RESET, "relay.reset", LOG_WARN, \
        "cannot use the file that records which actions were sent and read") \
    /* This file also tells the monitor whether the tracker shares its actions. Until it is written,
     * the monitor does not notice that you have changed the setting `tracker.actions_topic`.
     * Remedy: Make room on the disk, or let the tracker create files in the journal's folder. */ \
    ROW(EVENT_RELAY_NOT_SAVED, "relay.not_saved", LOG_WARN, \
        "cannot write the file that records which actions were sent and read") \
    /* Remedy: `monitor --resume` ends the pause sooner.
     * Metadata: `until`, `by`. */ \
    ROW(EVENT_TRACKER_PAUSED, "tracker.paused", LOG_INFO, "paused, starting no new attempts") \
    /* Metadata: `lasted_ms`. */ \
    ROW(EVENT_TRACKER_RESUMED, "tracker.resumed", LOG_INFO, "the pause is over") \
    /* Remedy: [Deal with the refusal](../guides/dead-letters.md).
     * Metadata: `order_id`, `partition`, `offset`, `reason` and `attempts`, all as in the
     * journal. */ \
    ROW(EVENT_RECORD_DEAD_LETTERED, "record.dead_lettered", LOG_WARN, \
        "order became a dead letter") \
    /* `dlq.enabled` is false, so only the journal has a copy of the order.
     * Remedy: Repair the cause, and [send the order again from the
     * journal](../guides/dead-letters.md#when-the-dead-letter-is-gone).
     * Metadata: `order_id`, `partition`, `offset`, `reason` and `attempts`, all as in the
     * journal. */ \
    ROW(EVENT_RECORD_DROPPED, "record.dropped", LOG_WARN, \
        "order dropped, dead letters are disabled") \
    /* The endpoint has responded with 2xx, but [the body confirms
     * nothing](protocol.md#a-2xx-that-confirms-nothing). This is logged once per run.
     * Remedy: If such responses are normal, say what they mean with `processor.result`.
     * Metadata: `remedy`. */ \
    ROW(EVENT_PROCESSOR_UNCONFIRMED, "processor.unconfirmed", LOG_WARN, \
        "a 2xx response confirms nothing, so its order is not sent again") \
    /* `error` has the response, such as a [409 that is assumed to mean
     * success](protocol.md#409-conflict). If your system did not process
     * the order, the order is lost. One such response, the empty 200 that the proxy Caddy returns
     * for an unknown host, is logged only once per run.
     * Remedy: Look the order up in your system. Make the endpoint [respond
     * unambiguously](protocol.md#what-each-response-causes).
     * Metadata: `partition`, `offset`. */ \
    ROW(EVENT_RECORD_ASSUMED, "record.assumed", LOG_WARN, \
        "the order counts as processed, but the endpoint's answer is ambiguous") \
    /* `error` names the headers that [cannot be passed on in the HTTP
     * request](protocol.md#requests-to-an-endpoint), or says that the endpoint has rejected them.
     * Remedy: If your endpoint needs these values, put them into the order itself.
     * Metadata: `partition`, `offset`. */ \
    ROW(EVENT_RECORD_HEADERS_OMITTED, "record.headers_omitted", LOG_WARN, \
        "the endpoint does not get all headers of the record") \
    /* A record has the header `authorization`, `proxy-authorization` or `cookie`. Such a login is
     * meant for your own services, so no endpoint gets it. This is logged once in each run.
     * Remedy: If your endpoint needs a token, set `processor.token_file`.
     * Metadata: `header`, `partition`, `offset`. */ \
    ROW(EVENT_RECORD_LOGIN_WITHHELD, "record.login_withheld", LOG_WARN, \
        "the endpoint does not get the headers with a login") \
    /* The endpoint may have processed the first request, too, and so get the order
     * [twice](protocol.md#repeated-requests). Once a repeat gets a response, the tracker uses
     * HTTP/1.1 until it restarts.
     * Remedy: Unless the endpoint is idempotent, check whether it has stored the order twice.
     * Metadata: `partition`, `offset`. */ \
    ROW(EVENT_PROCESSOR_DOWNGRADED, "processor.downgraded", LOG_WARN, \
        "HTTP/2 has failed, so the request was repeated with HTTP/1.1") \
    /* Metadata: `program` (the path of jq or gojq). */ \
    ROW(EVENT_PROCESSOR_FILTER, "processor.filter", LOG_INFO, \
        "a jq filter is in use") \
    /* Each request needs a connection, and the tracker keeps room for its files and for Kafka.
     * Remedy: Raise the hard limit of open files, or lower the setting.
     * Metadata: `from` (the setting), `to` (the value in use), `open_files` (the limit),
     * `remedy`. */ \
    ROW(EVENT_PROCESSOR_LIMIT_LOWERED, "processor.limit_lowered", LOG_WARN, \
        "the limit of open files lowers processor.max_in_flight") \
    /* The tracker cannot connect to the endpoint, or cannot run the command. These failures do not
     * count toward `retry.max_attempts`.
     * Remedy: Repair the handler, or correct the settings in the section `processor`.
     * Metadata: `partitions` (how many wait), `remedy`. */ \
    ROW(EVENT_PROCESSOR_UNAVAILABLE, "processor.unavailable", LOG_ERROR, \
        "the handler is unavailable, orders are waiting", UNTIL(EVENT_PROCESSOR_AVAILABLE)) \
    /* This ends `processor.unavailable`.
     * Metadata: `lasted_ms`. */ \
    ROW(EVENT_PROCESSOR_AVAILABLE, "processor.available", LOG_INFO, \
        "the handler is available again") \
    /* A partition waits if its next record needs a new schema.
     * Remedy: Check the registry, `order.registry_url`, and the credentials in that URL. */ \
    ROW(EVENT_REGISTRY_UNAVAILABLE, "registry.unavailable", LOG_ERROR, \
        "schema registry is unavailable, orders are waiting", UNTIL(EVENT_REGISTRY_AVAILABLE)) \
    /* This ends `registry.unavailable`. */ \
    ROW(EVENT_REGISTRY_AVAILABLE, "registry.available", LOG_INFO, \
        "schema registry is available again") \
    /* A worker has exited, or was killed after a timeout. The tracker resends the unanswered
     * orders.
     * Remedy: `error` has the exit status. If the same order appears in `oldest` each time, that
     * order probably crashes your handler.
     * Metadata: `worker`, `in_progress` (the number of unanswered orders), `oldest` (the partition
     * and offset of the oldest one), `delay_ms` (the time until the restart), `remedy` (if the
     * command has printed lines, but never a valid answer). */ \
    ROW(EVENT_PROCESSOR_ENDED, "processor.ended", LOG_WARN, "the command ended, restarting it") \
    /* `error` contains the line that the command wrote.
     * Metadata: `worker`, or `similar_lines_omitted` (how many lines of the last minute were not
     * logged because there were too many). */ \
    ROW(EVENT_PROCESSOR_STDERR, "processor.stderr", LOG_WARN, "command wrote to standard error") \
    /* `error` has the line from standard output. The `id` of a [valid answer](protocol.md) is the
     * record id, not the order id.
     * Remedy: Write your own log messages to standard error. Copy the `id` of the request into each
     * answer.
     * Metadata: `worker`. */ \
    ROW(EVENT_PROCESSOR_ANSWER_IGNORED, "processor.answer_ignored", LOG_WARN, \
        "ignored a line from the command: an answer needs a result and the id of an open " \
        "request") \
    /* The handler [seems to be down](protocol.md#retrying-orders), so it gets few requests until
     * one succeeds. `error` has the newest error. If `reason` is `DESERIALIZE` or `VALIDATE`, the
     * handler is not at fault: no record so far has matched the `order` settings, such as
     * `order.format`.
     * Remedy: Follow the advice in the `remedy` field.
     * Metadata: `partition`, `offset`, `reason` (as in the journal), `waiting` (the number of
     * records that wait), `pause_ms` (the time between two tries), `failing_ms` (the time since the
     * first of these failures), `may_be_deployment` (the endpoint has just begun to return 429, 502
     * or 503), `remedy`. */ \
    ROW(EVENT_CIRCUIT_BREAKER_OPENED, "circuit_breaker.opened", LOG_ERROR, \
        "orders keep failing, so they wait") \
    /* Metadata: `partition`. */ \
    ROW(EVENT_CIRCUIT_BREAKER_CLOSED, "circuit_breaker.closed", LOG_INFO, \
        "orders no longer keep failing") \
    /* A retrying event stays only in its own topic. That topic is compacted, or keeps its records
     * for less than twice `retry.keep_trying`. The tracker retries an order for at most half of the
     * retention. Or Kafka has refused the retention of 30 days for a new dead letter topic.
     * Remedy: Follow the advice in the `remedy` field, or in `error`.
     * Metadata: `remedy`, or the `topic` that was created. */ \
    ROW(EVENT_TOPIC_SHORT_LIVED, "topic.short_lived", LOG_WARN, \
        "Kafka does not keep the records for long enough") \
    /* The order has no outcome until its dead letter is written, and its later events wait.
     * Remedy: Check that `dlq.topic` exists, that the user may write to it, and that its
     * `max.message.bytes` is large enough.
     * Metadata: `partition` and `offset` (of the original record), `topic`, `sends` (the number of
     * tries). */ \
    ROW(EVENT_DEAD_LETTER_REFUSED, "dead_letter.refused", LOG_ERROR, \
        "a dead letter could not be written, retrying", OWN_WORDS) \
    /* The error "Cluster authorization failed" means that the user cannot write to any topic.
     * Remedy: Grant WRITE on `dlq.topic`.
     * Metadata: `topic`. */ \
    ROW(EVENT_DEAD_LETTER_WRITE_DENIED, "dead_letter.write_denied", LOG_WARN, \
        "not authorized to write dead letters, grant WRITE on their topic") \
    /* The dead letters have waited for 10 seconds or more.
     * Remedy: If no earlier line gives a reason, check whether the dead letter topic has enough
     * in-sync replicas. librdkafka retries such errors without logging them.
     * Metadata: `count` (how many wait); `partition`, `offset` and `waiting_ms` of the order that
     * has waited longest. */ \
    ROW(EVENT_DEAD_LETTER_DELAYED, "dead_letter.delayed", LOG_WARN, \
        "Kafka has not acknowledged dead letters, their orders are on hold", \
        UNTIL(EVENT_DEAD_LETTER_NOT_DELAYED)) \
    /* This ends `dead_letter.delayed`. */ \
    ROW(EVENT_DEAD_LETTER_NOT_DELAYED, "dead_letter.not_delayed", LOG_INFO, \
        "dead letters are acknowledged again") \
    /* A watcher logs this event about the dead letters of the group that it watches.
     * Metadata: `topic`. */ \
    ROW(EVENT_DEAD_LETTER_UNKNOWN, "dead_letter.unknown", LOG_WARN, \
        "dead letters lack the original offset, matching them to records by key and value") \
    /* Remedy: Check that `dlq.topic` is the dead letter topic of that group, and that the user may
     * read it. */ \
    ROW(EVENT_DEAD_LETTER_HIDDEN, "dead_letter.hidden", LOG_WARN, \
        "dead letters of the watched group may be missed, so refused orders may count as taken") \
    /* This happens, for example, if the watched group uses retry topics.
     * Remedy: Use a [trace](../guides/trace.md), which shows such refusals.
     * Metadata: `topic`, `count`, `remedy`; `partition` and `offset` of the last such record, or
     * -1. */ \
    ROW(EVENT_DEAD_LETTER_LATE, "dead_letter.late", LOG_WARN, \
        "a dead letter arrived after the commit, so the journal lists its order as taken") \
    /* Remedy: [Send the orders again](../guides/dead-letters.md#when-the-dead-letter-is-gone) from
     * the journal, if it has a copy of them.
     * Metadata: `remedy`, `partition`, `from`, `to`. */ \
    ROW(EVENT_DEAD_LETTER_TOPIC_RECREATED, "dead_letter.topic_recreated", LOG_WARN, \
        "the dead letter topic was deleted and created again, its earlier dead letters are lost") \
    /* The partition now ends before the offset that the last redrive had reached.
     * Metadata: `partition`, `committed` (the position of the last redrive), `end` (the end of the
     * partition). */ \
    ROW(EVENT_REDRIVE_TOPIC_RECREATED, "redrive.topic_recreated", LOG_WARN, \
        "the dead letter topic was recreated or truncated, reading all of it") \
    /* Remedy: [Send the orders again](../guides/dead-letters.md#when-the-dead-letter-is-gone) from
     * the journal. To prevent this, raise `retention.ms` of the dead letter topic.
     * Metadata: `partition`, `from`, `to`. */ \
    ROW(EVENT_REDRIVE_OFFSETS_EXPIRED, "redrive.offsets_expired", LOG_WARN, \
        "retention deleted dead letters before they were read, continuing after them") \
    /* Earlier versions saved the progress of a redrive under other consumer groups.
     * Remedy: If you ran redrives with an earlier version, grant READ on the groups in `groups`.
     * Metadata: `groups`. */ \
    ROW(EVENT_REDRIVE_COMMITS_UNKNOWN, "redrive.commits_unknown", LOG_WARN, \
        "not authorized to read the offsets of an earlier version's redrives, dead letters may " \
        "be sent twice") \
    /* The topic does not exist, or the Kafka user may not read it. The trace tries again every 10
     * seconds.
     * Remedy: Check [the permissions](../guides/trace.md#permissions).
     * Metadata: `topic`, `remedy`. */ \
    ROW(EVENT_TRACE_TOPIC_UNREADABLE, "trace.topic_unreadable", LOG_WARN, \
        "a topic cannot be read, the trace continues without it") \
    /* This ends `trace.topic_unreadable`.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TOPIC_READABLE, "trace.topic_readable", LOG_INFO, \
        "a previously unreadable topic can now be read") \
    /* Remedy: If it is not a retry or dead letter topic, add it to `trace.ignore_topics`.
     * Metadata: `topic`, `role` (`retry` or `dead_letter`), `source` (the traced topic). */ \
    ROW(EVENT_TRACE_TOPIC_ADDED, "trace.topic_added", LOG_INFO, \
        "added a topic that is named like a retry or dead letter topic; see trace.ignore_topics") \
    /* Remedy: Restart the trace after you have added the topic.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TOPIC_FOUND, "trace.topic_found", LOG_INFO, \
        "Kafka has a new topic; if it has orders, add it to trace.topics") \
    /* The trace cannot read newer records of the topic until the transaction is committed or
     * aborted.
     * Metadata: `topic`. */ \
    ROW(EVENT_TRACE_TRANSACTION_OPEN, "trace.transaction_open", LOG_INFO, \
        "waiting for an open transaction to end") \
    /* The group now counts as a service.
     * Remedy: If the group is not one of your services, add it to `trace.ignore_groups`.
     * Metadata: `name`, `topic`. */ \
    ROW(EVENT_TRACE_GROUP_FOUND, "trace.group_found", LOG_INFO, \
        "a consumer group reads a traced topic") \
    /* Remedy: Grant [DESCRIBE on the group](../guides/trace.md#permissions).
     * Metadata: `name`, `remedy`. */ \
    ROW(EVENT_TRACE_GROUP_DENIED, "trace.group_denied", LOG_WARN, \
        "not authorized to read the offsets of a consumer group") \
    /* If the Kafka user lacks the DESCRIBE permission for a group, Kafka hides that group without
     * an error.
     * Remedy: Check [the permissions](../guides/trace.md#permissions).
     * Metadata: `visible_groups` (their number). */ \
    ROW(EVENT_TRACE_NO_GROUPS, "trace.no_groups", LOG_INFO, \
        "found no consumer group that reads the traced topics; check the permissions with " \
        "tracker --preflight") \
    /* The offsets have been unavailable for 20 seconds. Records may appear to wait for a service
     * that has already taken them.
     * Remedy: If this lasts, check the brokers. */ \
    ROW(EVENT_TRACE_GROUPS_UNAVAILABLE, "trace.groups_unavailable", LOG_WARN, \
        "Kafka does not report the offsets of some consumer groups") \
    /* This ends `trace.groups_unavailable`. */ \
    ROW(EVENT_TRACE_GROUPS_AVAILABLE, "trace.groups_available", LOG_INFO, \
        "Kafka reports the offsets of all consumer groups again") \
    /* Metadata: `journal` (the path), `after_clean_stop` (false if the last run was killed),
     * `scanned_lines` and `scanned_bytes` (how much of the journal had to be read because it was
     * newer than the tracker's state file). `previous_group` is empty unless `kafka.consumer_group`
     * has changed. */ \
    ROW(EVENT_JOURNAL_OPENED, "journal.opened", LOG_INFO, "journal opened") \
    /* After a SIGHUP, the tracker has reopened the journal, but could not reopen the log.
     * Remedy: See `log.reopen_failed`, which is logged as well. */ \
    ROW(EVENT_JOURNAL_REOPENED, "journal.reopened", LOG_INFO, "journal reopened") \
    /* Editing the journal in an editor or with `sed -i` can also replace the file. The lines of a
     * deleted file are gone.
     * Remedy: To [rotate the journal](files.md#rotation), rename it and send SIGHUP. */ \
    ROW(EVENT_JOURNAL_REPLACED, "journal.replaced", LOG_ERROR, \
        "the journal was deleted or replaced, a new file was opened", OWN_WORDS) \
    /* For example, the journal was renamed without a SIGHUP. The tracker continues.
     * Remedy: Read `error`, and see [Damaged files](files.md#damaged-files). */ \
    ROW(EVENT_JOURNAL_WARNING, "journal.warning", LOG_WARN, \
        "problem with the journal or its state file") \
    /* Usually the disk is full. The orders are safe in Kafka until their retention ends.
     * Remedy: [Free some disk space](alarms.md#disk).
     * Metadata: `remedy`. */ \
    ROW(EVENT_JOURNAL_BLOCKED, "journal.blocked", LOG_ERROR, \
        "journal cannot be written, processing is paused", \
        UNTIL(EVENT_JOURNAL_UNBLOCKED), OWN_WORDS) \
    /* This ends `journal.blocked`. */ \
    ROW(EVENT_JOURNAL_UNBLOCKED, "journal.unblocked", LOG_INFO, "journal can be written again") \
    /* Remedy: [Free some disk space](alarms.md#disk). */ \
    ROW(EVENT_JOURNAL_NO_SPACE, "journal.no_space", LOG_ERROR, \
        "no disk space to open the journal, waiting", \
        UNTIL(EVENT_JOURNAL_SPACE_AVAILABLE), OWN_WORDS) \
    /* This ends `journal.no_space`. */ \
    ROW(EVENT_JOURNAL_SPACE_AVAILABLE, "journal.space_available", LOG_INFO, \
        "disk space is available again") \
    /* The tracker writes a new state file. */ \
    ROW(EVENT_JOURNAL_STATE_UNUSED, "journal.state_unused", LOG_WARN, \
        "the journal's state file is corrupt, the whole journal was read") \
    /* A crash cut off the line. The tracker reads that record from Kafka again.
     * Remedy: You can delete the file in `moved_to`.
     * Metadata: `journal`, `bytes`, `moved_to`. */ \
    ROW(EVENT_JOURNAL_TORN_LINE, "journal.torn_line", LOG_WARN, \
        "an incomplete line at the end of the journal was moved to another file") \
    /* The usual cause is a power failure. The tracker reads those records from Kafka again, so your
     * handler gets the orders again.
     * Remedy: Check the disk, unless the machine has restarted or the files were copied from
     * another machine.
     * Metadata: `journal`, `moved_to`; `bytes` and `lines` count what was moved. */ \
    ROW(EVENT_JOURNAL_TORN_END, "journal.torn_end", LOG_WARN, \
        "the end of the journal may be damaged and was moved to another file") \
    /* Another program wrote to the file, or the disk is faulty.
     * Remedy: Look at the journal at the byte position `first_at`.
     * Metadata: `journal`, `lines`, `first_at`. */ \
    ROW(EVENT_JOURNAL_BROKEN_LINES, "journal.broken_lines", LOG_WARN, \
        "ignoring corrupt lines in the journal") \
    /* This happens when you restore a backup, for example.
     * Remedy: Keep the newer journal if you still have it. If you want to process those orders
     * again, run the command in `remedy`.
     * Metadata: `remedy`, `partition`, `from`, `to`. */ \
    ROW(EVENT_JOURNAL_SET_BACK, "journal.set_back", LOG_WARN, \
        "the journal was replaced with an older copy, some processed records are missing from " \
        "it") \
    /* The tracker starts at the offsets that the group has committed in the new cluster.
     * Remedy: Use a separate journal for each cluster.
     * Metadata: `cluster` (the id of the new cluster). If the line is about a single partition, it
     * has `partition`, `from` (where reading starts) and `journal` (the offset that the journal had
     * reached) instead. */ \
    ROW(EVENT_JOURNAL_OTHER_CLUSTER, "journal.other_cluster", LOG_WARN, \
        "the journal was written for another cluster, the offsets in it are ignored") \
    /* `kafka.consumer_group` has changed. Your handler gets the orders again, and their new journal
     * lines have `"replay": true`.
     * Remedy: If this was not intended, use a separate journal for each group.
     * Metadata: `partition`, `from`, `to`. */ \
    ROW(EVENT_JOURNAL_OTHER_GROUP, "journal.other_group", LOG_WARN, \
        "the journal was written for another consumer group, processing the records again") \
    /* The tracker keeps writing to the old file.
     * Remedy: Correct what `error` reports, and send SIGHUP. */ \
    ROW(EVENT_LOG_REOPEN_FAILED, "log.reopen_failed", LOG_ERROR, "log file cannot be reopened", \
        OWN_WORDS) \
    /* Lines that were written before the tracker noticed this are lost.
     * Remedy: To [rotate the log](files.md#rotation), rename it and send SIGHUP. */ \
    ROW(EVENT_LOG_REPLACED, "log.replaced", LOG_ERROR, \
        "the log file was deleted or replaced, a new file was opened", OWN_WORDS) \
    /* No line is lost. */ \
    ROW(EVENT_LOG_RENAMED, "log.renamed", LOG_WARN, \
        "the log file was renamed without a SIGHUP, a new file was opened") \
    /* Usually the disk was full. If the log goes to standard error or a pipe, its reader was
     * [too slow](deployment.md#when-nobody-reads-the-output).
     * Remedy: [Make room on the disk](alarms.md#disk).
     * Metadata: `lost` (the number of lines). */ \
    ROW(EVENT_LOG_LINES_LOST, "log.lines_lost", LOG_WARN, \
        "log lines were lost, the file could not be written") \
    /* With `tracker.log_to_stderr`, the reader of standard error was too slow or has gone. The log
     * file has these lines.
     * Metadata: `lines`. */ \
    ROW(EVENT_LOG_COPY_INCOMPLETE, "log.copy_incomplete", LOG_WARN, \
        "log lines were left out of the copy on standard error") \
    /* The reader of standard output or standard error was
     * [too slow](deployment.md#when-nobody-reads-the-output) or has gone. This does not affect the
     * journal or the log.
     * Metadata: `lines`. */ \
    ROW(EVENT_LOG_OUTPUT_INCOMPLETE, "log.output_incomplete", LOG_WARN, \
        "lines were left out of the tracker's output") \
    /* A crash or a power failure has left NUL bytes or a part of a line. Every whole line was kept.
     * Metadata: `bytes` (the size of the damage). */ \
    ROW(EVENT_LOG_TORN_END, "log.torn_end", LOG_WARN, "the damaged end of the log was repaired") \
    /* The tracker continues, and appends to the log as it is.
     * Remedy: Allow the tracker's user to read and write the file. */ \
    ROW(EVENT_LOG_REPAIR_FAILED, "log.repair_failed", LOG_WARN, \
        "the end of the log could not be checked or repaired") \
    /* See [Limit the files](files.md#limit-the-files).
     * Metadata: `file` (the new name). */ \
    ROW(EVENT_FILES_ROTATED, "files.rotated", LOG_INFO, "rotated a file") \
    /* Metadata: `file`, `bytes` and `setting`. */ \
    ROW(EVENT_FILES_DELETED, "files.deleted", LOG_INFO, "deleted an old file") \
    /* `tracker.keep_mb` was not set when the file was created, or when it was rotated.
     * Remedy: Move the file to your archive, or set `tracker.keep_days`.
     * Metadata: `file` and `bytes`. */ \
    ROW(EVENT_FILES_EARLIER, "files.earlier", LOG_INFO, \
        "tracker.keep_mb neither counts nor deletes this earlier file") \
    /* The files grow beyond `tracker.keep_mb` or `tracker.keep_days`. The tracker keeps trying.
     * Remedy: Read `error`. The tracker must be allowed to change the folder, and the file must not
     * be a symbolic link or a mount point.
     * Metadata: `remedy`. */ \
    ROW(EVENT_FILES_NOT_LIMITED, "files.not_limited", LOG_ERROR, \
        "a file could not be rotated or deleted", OWN_WORDS) \
    /* The tracker still retries these orders, but the monitor may no longer list them. While their
     * journal lines are missing, `monitor --give-up` exits with status 1, but `--refund` works.
     * Remedy: Enlarge the disk. Then restart the tracker, which writes the journal lines of the
     * retrying events again. */ \
    ROW(EVENT_FILES_RETRYING_DELETED, "files.retrying_deleted", LOG_WARN, \
        "the disk is nearly full, so files with retrying orders were deleted") \
    /* This follows a SIGHUP, and is the normal end of a [rotation](files.md#rotation). */ \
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

/* True if the event begins an outage that lasts until `end`. Pure. */
bool log_event_lasts_until(enum log_event_id event, enum log_event_id end);

/* True for the events that say that the tracker has given an order up. Pure. */
bool log_event_is_refusal(const struct log_event *event);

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
