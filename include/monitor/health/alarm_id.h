#pragma once

/* Tells the alarms of one rule apart for the chat. Kinds of problems that end in the same way share
 * an id. A row has the name of an id, and the words which say that its alarm is over. */
#define ALARMS(ROW)                                                                \
    ROW(CLOCKS_DISAGREE, "The clocks agree again")                                 \
    ROW(TRACKER_UNSEEN, "The monitor can see the tracker again")                   \
    ROW(TRACKER_STARTS, "The restarted tracker reports its metrics")               \
    ROW(WATCHER_STARTS, "The watcher has started")                                 \
    ROW(TRACKER_REPLACED, "The alarm about another tracker's takeover has ended")  \
    ROW(NO_PARTITION, "The alarm about the tracker without a partition has ended") \
    ROW(GROUP_STUCK, "The group commits again")                                    \
    ROW(TRACE_STUCK, "The trace reads records again")                              \
    ROW(TRACKER_DOWN, "The tracker runs again")                                    \
    ROW(TRACKER_MISSING, "The alarm about the missing tracker has ended")          \
    ROW(PAUSED, "The pause is over")                                               \
    ROW(RECORDS_RETRIED, "The retried orders have been handled")                   \
    ROW(ORDERS_RETRYING, "The orders are no longer retrying, or only a few are")   \
    ROW(RATE_LIMIT, "The backlog behind the rate limit is gone")                   \
    ROW(QUOTA, "The quota holds no orders back any more")                          \
    ROW(WATCHER_BLIND, "The watcher can see the orders again")                     \
    ROW(PAUSE_IGNORED, "No tracker ignores a pause any more")                      \
    ROW(COMMAND_ENDS, "The handler's command stays running again")                 \
    ROW(HANDLER_SLOW, "The handler keeps up again")                                \
    ROW(KAFKA_UNAVAILABLE, "The tracker can read from Kafka again")                \
    ROW(OFFSETS_RESET, "Records are no longer processed twice")                    \
    ROW(RECORDS_SKIPPED, "New records are read without losses again")              \
    ROW(LAG_FROZEN, "Orders are handled again")                                    \
    ROW(LAG_GROWS, "The tracker keeps up again")                                   \
    ROW(STALLED, "The tracker can read its partitions again")                      \
    ROW(HELD_BACK, "An open transaction no longer hides records")                  \
    ROW(WAITS_FOR_ACTIONS, "The tracker can read the topic of actions")            \
    ROW(ACTIONS_NOT_SHARED, "Actions are shared again")                            \
    ROW(ACTIONS_LOST, "The topic of actions needs no attention any more")          \
    ROW(TRACE_CANNOT_DECODE, "The trace can read records again")                   \
    ROW(TRACE_LACKS_ALL_ORDERS, "The trace can read orders again")                 \
    ROW(TRACE_LACKS_GROUPS, "The trace gets the groups' offsets again")            \
    ROW(TRACE_MISSED_RECORDS, "New records reach the trace without losses again")  \
    ROW(UNSERVED, "The alarm about unserved partitions has ended")                 \
    ROW(LETTER_UNWRITTEN, "Kafka acknowledges dead letters again")                 \
    ROW(LATE_LETTERS, "Dead letters come in time again")

#define ALARM_CONSTANT(name, end) ALARM_##name,
enum alarm_id {
    ALARM_OF_RULE, /* it ends with the `end` of its rule */
    ALARM_OF_PART, /* a single service, cause or the like, which has a key and an end of its own */
    ALARMS(ALARM_CONSTANT)
};
#undef ALARM_CONSTANT
