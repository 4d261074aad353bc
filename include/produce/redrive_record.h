#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/trace_settings.h"
#include "order/order_format.h"
#include "produce/redrive_progress.h"
#include "record/message.h"
#include "record/selection.h"

/* One dead letter in a redrive: what it says, what the journal knows of it, and the record that it
 * was made of. Pure. */

/* What a redrive does with a dead letter. It sends only those that are REDRIVE_SEND. */
enum redrive_fate {
    REDRIVE_SEND,          /* goes back to its original topic */
    REDRIVE_NO_TOPIC,      /* the original topic is not available */
    REDRIVE_OVER_LIMIT,    /* was already redriven --max-replays times */
    REDRIVE_NO_VALUE,      /* incomplete: it lacks the value, key or headers of the record */
    REDRIVE_DISMISSED,     /* somebody has said that nobody will repair it */
    REDRIVE_OUTDATED,      /* its order has moved on, and such ones are skipped */
    REDRIVE_UNJUDGED,      /* nothing tells whether it is outdated, or when it was refused */
    REDRIVE_RESENT,        /* the record is on its topic again already */
    REDRIVE_CLOSED,        /* the service has since taken the record, or a correction of it */
    REDRIVE_ALTERED,       /* it is not the original, which cannot be restored with certainty */
    REDRIVE_UNTRACED,      /* the topic of its record is not known, or not one of the trace */
    REDRIVE_OTHER_PROGRAM, /* our tracker has not written it, and nobody has asked for such ones */
    REDRIVE_FOREIGN,       /* it is no dead letter */
};
#define REDRIVE_FATES (REDRIVE_FOREIGN + 1)

/* What the journal says about a dead letter. A zeroed struct says nothing. */
struct redrive_history {
    int64_t read_ms; /* when the journal was read; 0: it lacks this dead letter, or a whole file */
    struct selectable listed;      /* as the monitor's lists have it */
    const struct refusal *refusal; /* for the witness of the redrive; NULL: the journal has none */
    int journal;                   /* the number of the journal that has it */
    int64_t outdated_ms;           /* see struct refusal */
    bool is_resent;                /* see REDRIVE_RESENT */
    bool is_only_recorded; /* only the file of actions says so, and the record was not edited */
    bool is_order_closed;  /* by hand */
    bool is_closed;        /* see REDRIVE_CLOSED */
    bool is_refused;       /* nothing has happened since, and nobody has dismissed it */

    /* Only a trace knows the rest. */
    const char *topic, *original_place;
    bool has_original;   /* then the next three are known */
    uint64_t value_hash; /* the value's stable_hash; 0 for a null value */
    bool has_other_key;  /* than the dead letter; */
    const char *key;     /* that key, if it is known */
};

struct redrive_journal {
    const void *self;
    const struct actions *dismissals, *actions; /* may be NULL, as may the next */
    const struct redrive_sends *sends;
    /* May be NULL. It uses the places, the group and the timestamp of `traits`. */
    struct redrive_history (*find)(const void *self, const struct redrive_traits *traits);
};

struct redrive_record_policy {
    const char *dlq_topic;
    const char *group;                  /* the consumer group whose dead letters are redriven */
    int64_t max_replays;                /* a record that was sent back so often is not sent again */
    struct order_format format;         /* finds the id, unless the trace has one for the topic */
    const struct trace_settings *trace; /* NULL unless the settings are those of a trace */
    bool takes_foreign;                 /* also send the dead letters of other programs */
    /* The topic and the service of a dead letter that names none; both may be NULL. */
    const char *source, *service;
    const char *to;              /* send everything to this topic; NULL: to the original ones */
    const struct strbuf *edited; /* send this value instead; NULL: the original one */
    struct redrive_journal journal;
};

/* Its texts live in the arena, in the policy or in the journal. */
struct redrive_record {
    struct redrive_traits traits;
    struct redrive_history history;
    enum redrive_fate fate;  /* as far as the dead letter itself decides it */
    const char *service;     /* NULL: not known */
    const char *topic;       /* to which it would be sent; NULL: not known */
    int32_t partition;       /* in that topic, -1 if unknown */
    bool may_be_resent;      /* for another service; the journal will tell when it has this one */
    bool is_hand_made;       /* it is in no dialect of a framework */
    bool may_lack_headers;   /* its dialect need not copy the headers of the original */
    bool is_unwrapped;       /* its value was not the original, but had it inside */
    struct message original; /* the dead letter with the key and value of its record */
};

/* Judges a record of the dead letter topic, whose headers were read. It is a dead letter of ours if
 * it has an id and names an original topic other than the dead letter topic itself. */
void redrive_record_judge(const struct redrive_record_policy *policy, const struct message *m,
                          struct arena *arena, struct redrive_record *out);

/* Returns the id of the order, or without one the key, or NULL. */
const char *redrive_record_id(const struct redrive_record_policy *policy,
                              const struct redrive_record *r, struct arena *arena);

/* Returns the dead letter as a selection sees it: as the journal has it, or else as it describes
 * itself. Reading its id takes a while, so that happens only if the selection asks for it. */
struct selectable redrive_record_selectable(const struct redrive_record_policy *policy,
                                            const struct redrive_record *r,
                                            const struct selection *selection, struct arena *arena);

/* Returns the place of the refused record, or NULL. */
const char *redrive_record_origin(const struct redrive_record *r);

/* Returns a number that all dead letters of one record share; 0 if the record is not known. */
uint64_t redrive_record_identity(const struct redrive_record *r);

/* Returns the format of the records on a topic, which may be NULL. */
struct order_format redrive_format_of(const struct redrive_record_policy *policy,
                                      const char *topic);

/* Fills `out` with the original record: its key, value and headers, byte for byte, and its
 * partition. Of the headers of our own dead letters it keeps `dlq.id`, `dlq.first-id` and
 * `dlq.first-failure-ms`, and adds 1 to `dlq.replay-count`. Of the headers that other programs have
 * added it keeps none. */
void redrive_record_build(const struct redrive_record *r, struct arena *arena, struct message *out);

/* Gives a record another value. It loses the four headers of a redrive, so that a handler which
 * skips repeats takes it for a new record. */
void redrive_record_edit(struct message *m, const struct strbuf *value, struct arena *arena);
