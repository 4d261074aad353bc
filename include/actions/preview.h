#pragma once

#include <stdint.h>

#include "actions/doubts.h"
#include "actions/proof.h"
#include "history/summary/inbox.h"
#include "history/summary/service_summary.h"

/* What a redrive would do with some refusals. The page makes it from the journal, and a dry run
 * from the dead letters that it finds in Kafka. Pure. */

enum preview_fate {
    PREVIEW_SEND,
    PREVIEW_OUTDATED, /* and left out for that */
    PREVIEW_RESENT,   /* its record is on its topic again already */
    PREVIEW_CLOSED,
    PREVIEW_DISMISSED,
    PREVIEW_NO_LETTER, /* there is no dead letter to send */
    PREVIEW_NO_RECORD, /* see LETTER_NO_RECORD; the original is not available */
    PREVIEW_HELD_BACK, /* the refusal has an objection */
    PREVIEW_FATES,
};

/* What would go to one topic. */
struct preview_topic {
    const char *name; /* "": not known */
    int64_t records, orders;
    struct money_sum value;
};

/* What people should know about some of the refusals. */
enum preview_remark {
    REMARK_OUTDATED, /* whether it is sent or not */
    REMARK_GUESSED_TOPIC,
    REMARK_UNCOMPARED,
    REMARK_DIFFERS,
    REMARK_REPLACED,
    REMARK_MAY_BE_REPLACED, /* it differs, and only Kafka knows whether it still has the original */
    REMARK_MAY_BE_LEFT,     /* the same for a dead letter that is no record of its topic */
    REMARK_NO_RECORD,
    PREVIEW_REMARKS,
};

struct preview_list {
    int64_t count;
    struct strbuf names; /* a line for each of the first ones */
};

/* Each reader has its own way to send or to leave out the outdated events. */
enum preview_reader { PREVIEW_FOR_COMMAND, PREVIEW_FOR_SCREEN, PREVIEW_FOR_PAGE };

/* It owns all that it points to. A zeroed struct is empty. */
struct preview {
    int64_t records;               /* to send: each once, however many services have refused it */
    int64_t counts[PREVIEW_FATES]; /* of refusals */
    ARRAY(struct preview_topic) topics;
    bool knows_readers;           /* see struct doubt_facts */
    struct trace_names first_ids; /* of the orders of these records; "" for a record without one */
    int64_t first_refused_ms;     /* the earliest of their refusals */

    enum preview_reader reader;
    const char *broker; /* borrowed; that would get the records */

    struct preview_list lists[PREVIEW_REMARKS];
    struct preview_list held_back[OBJECTIONS];
    int64_t resent_ms;          /* the latest time of those that are PREVIEW_RESENT; or 0 */
    struct trace_names awaited; /* the services for which these wait */

    struct hash_table seen;
    struct arena arena;
};

/* What a redrive does with a refusal, as far as the journal can tell. */
enum preview_fate preview_fate_of(const struct refusal *r, bool skips_outdated);

void preview_add(struct preview *p, const struct refusal *r, enum preview_fate fate);

/* Appends lines for people, which are safe to print. */
void preview_write(const struct preview *p, int64_t now_ms, struct strbuf *out);

/* The same lines in two parts, for a window that shows only the first ones. The first part says
 * what goes where. The second has the remarks about the records that are sent, and then the
 * others. */
void preview_write_topics(const struct preview *p, struct strbuf *out);
void preview_write_sent_first(const struct preview *p, int64_t now_ms, struct strbuf *out);

/* The same after a redrive, which says itself how many records Kafka has taken. What was held back
 * is an error then, so the second function has it, each reason after `prefix`. */
void preview_write_done(const struct preview *p, int64_t now_ms, struct strbuf *out);
void preview_write_held_back(const struct preview *p, const char *prefix, struct strbuf *out);

/* Appends the filters, each after a blank, with which `monitor refused` lists what was sent. They
 * still fit an order that is refused again with another cause. */
void preview_add_filters(const struct preview *p, struct strbuf *out);

/* For a printed command: appends only the lines about its doubts, each after `indent`. */
void preview_write_doubts(const struct refusal *const *refusals, size_t count,
                          const struct service_summary *services, const char *indent,
                          struct strbuf *out);

void preview_release(struct preview *p);
