#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "history/summary/service_summary.h"
#include "story/refusal.h"

/* The ways in which a redrive may give somebody a step twice. Only a person knows whether that does
 * harm, so a doubt decides nothing by itself. The question of --ask, the previews and the warnings
 * all come from doubts_find. Pure. */

enum doubt_kind {
    DOUBT_READERS, /* another service reads the topic, and has not refused the record */
    DOUBT_TWIN,    /* see enum refusal_twin */
    DOUBT_STALE,   /* the journal may lack what has become of the order */
    DOUBTS,
};

/* A set of doubts has this bit for each. */
#define DOUBT_BIT(doubt) (1U << (doubt))

/* Returns "stale", "twin" or "readers". */
const char *doubt_name(enum doubt_kind doubt);

/* ---- what is known beyond the refusals ---- */

struct topic_reader {
    const char *topic, *group;
};

struct retry_topic {
    const char *name, *service, *source; /* the last two may be "" */
};

/* A zeroed struct knows nothing. It owns its texts. */
struct doubt_facts {
    ARRAY(struct topic_reader) readers;
    ARRAY(struct retry_topic) retry_topics;
    bool knows_readers;
    bool is_stale;
    struct hash_table stale_orders; /* ids with a record in Kafka that the journal lacks */
    struct strbuf warnings;         /* lines that say so, or what else is not known */
    struct arena arena;
};

void doubt_facts_add_reader(struct doubt_facts *f, const char *topic, const char *group);

/* Adds the services and the retry topics of a trace. `services` may be NULL. */
void doubt_facts_add_services(struct doubt_facts *f, const struct service_summary *services);

void doubt_facts_release(struct doubt_facts *f);
#define LOCAL_DOUBT_FACTS __attribute__((cleanup(doubt_facts_release))) struct doubt_facts

/* Returns the set of doubts about sending this refusal's record to its `topic`. */
unsigned doubts_find(const struct doubt_facts *f, const struct refusal *r);

/* Returns how many services would get it although they have not refused it. */
size_t doubts_count_readers(const struct doubt_facts *f, const struct refusal *r);

/* ---- the doubts about many refusals, for people ---- */

/* A zeroed struct is empty. */
struct doubts {
    int64_t records[DOUBTS];
    struct strbuf examples[DOUBTS];
    struct trace_names readers, topics, ways_around; /* of DOUBT_READERS */
    struct hash_table counted;                       /* by record: a set of doubts */
};

void doubts_add(struct doubts *d, const struct doubt_facts *f, const struct refusal *r);

/* Appends lines about one doubt, each after `indent`, if it applies. They are safe to print. */
void doubts_write_one(const struct doubts *d, enum doubt_kind doubt, const char *indent,
                      struct strbuf *out);

/* Appends the warnings of the facts, and the lines about the other doubts. */
void doubts_write(const struct doubts *d, const struct doubt_facts *f, const char *indent,
                  struct strbuf *out);

void doubts_release(struct doubts *d);
#define LOCAL_DOUBTS __attribute__((cleanup(doubts_release))) struct doubts
