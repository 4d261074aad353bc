#pragma once

#include <stdint.h>

#include "history/summary/service_summary.h"
#include "story/refusal.h"
#include "base/err.h"

/* The ways in which a redrive may give somebody a step twice, or out of sequence. Only a person
 * knows whether that does harm, so a redrive holds such a record back until somebody agrees. Its
 * questions, the previews and the warnings all come from doubts_find. Pure. */

/* --ask asks in this sequence. Scripts give their answers in it, so a new doubt goes to the end. */
enum doubt_kind {
    DOUBT_READERS, /* another service reads the topic, and has not refused the record */
    DOUBT_TWIN,    /* see enum refusal_twin */
    DOUBT_STALE,   /* the journal may lack what has become of the order */
    /* What a journal cannot know, however long one waits. */
    DOUBT_OLDER,       /* the dead letter is older than what is left of the journal */
    DOUBT_TRACKER,     /* it is from one of our trackers, whose dismissals a trace does not see */
    DOUBT_SHARE_GROUP, /* a share group reads the topic, and has not refused the record */
    DOUBT_BOOKED,      /* see refusal_may_be_booked */
    /* Only a redrive finds these two: see doubt_facts_mark. */
    DOUBT_UNREAD,    /* the records that wait in its partition were not read to their end */
    DOUBT_OVERTAKES, /* it would come before an earlier refusal of its order */
    DOUBT_OUTDATED,
    DOUBT_UNCONFIRMED, /* see `is_unconfirmed` of struct refusal */
    DOUBT_CLOSED,      /* a refund has given it up; this is never a question */
    DOUBTS,
};

/* A set of doubts has this bit for each. */
#define DOUBT_BIT(doubt) (1U << (doubt))

/* The screen and the page leave these out at first. */
#define DOUBTS_BEYOND_JOURNAL                                                           \
    (DOUBT_BIT(DOUBT_OLDER) | DOUBT_BIT(DOUBT_TRACKER) | DOUBT_BIT(DOUBT_SHARE_GROUP) | \
     DOUBT_BIT(DOUBT_BOOKED) | DOUBT_BIT(DOUBT_UNREAD) | DOUBT_BIT(DOUBT_UNCONFIRMED) | \
     DOUBT_BIT(DOUBT_CLOSED))

/* Returns the case of --send that agrees to this doubt. Several doubts may share one. */
const char *doubt_case(enum doubt_kind doubt);

/* Adds the doubts of cases such as "twin,booked" to the set. Returns 0, or -1 with ERR_USAGE. */
int doubts_read_cases(const char *text, unsigned *set, struct err *e);

/* The reverse: appends each case of the set once. */
void doubts_write_cases(unsigned set, struct strbuf *out);

/* Returns the name for programs, such as "stale". */
const char *doubt_name(enum doubt_kind doubt);

/* ---- what is known beyond the refusals ---- */

struct topic_reader {
    const char *topic, *group;
};

/* A line of producer --list-readers: this, the topic, a tab and the group. */
#define READER_LINE "reader\t"

struct topic_readers {
    struct topic_reader *items;
    size_t count, capacity;
};

struct retry_topic {
    const char *name, *service, *source; /* the last two may be "" */
};

/* A zeroed struct knows nothing. It owns its texts. */
struct doubt_facts {
    struct topic_readers readers;
    struct topic_readers trackers, share_groups; /* see struct topic_refuser */
    struct trace_names journaled, former;        /* groups: see struct service_summary */
    ARRAY(struct retry_topic) retry_topics;
    bool knows_readers;
    bool is_stale;
    struct hash_table stale_orders;   /* ids with a record in Kafka that the journal lacks */
    struct hash_table waiting_orders; /* such ids that --skip-outdated holds back, unasked */
    struct hash_table marked;         /* by refusal_position: a set of doubts */
    struct strbuf warnings;           /* lines that say so, or what else is not known */
    struct arena arena;
};

void doubt_facts_add_reader(struct doubt_facts *f, const char *topic, const char *group);
void doubt_facts_add_refuser(struct doubt_facts *f, const struct topic_refuser *r);

/* Notes a doubt about this one refusal. */
void doubt_facts_mark(struct doubt_facts *f, const struct refusal *r, enum doubt_kind doubt);

/* Adds the services and the retry topics of a trace. `services` may be NULL. */
void doubt_facts_add_services(struct doubt_facts *f, const struct service_summary *services);

void doubt_facts_release(struct doubt_facts *f);
#define LOCAL_DOUBT_FACTS [[gnu::cleanup(doubt_facts_release)]] struct doubt_facts

/* Returns the set of doubts about sending this refusal's record to its `topic`. */
unsigned doubts_find(const struct doubt_facts *f, const struct refusal *r);

/* Returns how many services would get it although they have not refused it. */
size_t doubts_count_readers(const struct doubt_facts *f, const struct refusal *r);

/* ---- the doubts about many refusals, for people ---- */

/* A zeroed struct is empty. */
struct doubts {
    int64_t records[DOUBTS];
    struct strbuf examples[DOUBTS];
    struct trace_names groups[DOUBTS];                      /* that cause it */
    struct trace_names topics[DOUBTS], ways_around[DOUBTS]; /* of the doubts about readers */
    struct hash_table counted;                              /* by record: a set of doubts */
};

/* Counts the doubts of the refusal that are not in the set `agreed`. */
void doubts_add(struct doubts *d, const struct doubt_facts *f, const struct refusal *r,
                unsigned agreed);

/* Appends lines about one doubt, each after `indent`, if it applies. They are safe to print. */
void doubts_write_one(const struct doubts *d, enum doubt_kind doubt, const char *indent,
                      struct strbuf *out);

/* Appends the warnings of the facts, and the lines about the other doubts. */
void doubts_write(const struct doubts *d, const struct doubt_facts *f, const char *indent,
                  struct strbuf *out);

/* For a redrive: appends the lines about one doubt, and for DOUBT_STALE the warnings of the
 * facts. */
void doubts_explain(const struct doubts *d, const struct doubt_facts *f, enum doubt_kind doubt,
                    struct strbuf *out);

/* Does that for each doubt, and says how to send its records anyway. */
void doubts_write_held(const struct doubts *d, const struct doubt_facts *f, struct strbuf *out);

void doubts_release(struct doubts *d);
#define LOCAL_DOUBTS [[gnu::cleanup(doubts_release)]] struct doubts
