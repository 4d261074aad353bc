#pragma once

#include "support/traced_shop.h"
#include "record/lines/pending.h"

/* The journals of trackers as the monitor sees them; traced_shop.h has the same for a trace. What
 * these functions return is valid until the next question. */

#define TRACKED_JOURNALS 3
#define AGO(ms)          (SHOP_START_MS - (ms))

struct tracked_shop {
    int64_t now_ms; /* SHOP_START_MS, and a second more with each line */
    int64_t next_offset;
    struct stored_journal stored; /* the first journal, of the group billing */
    struct stored_journal others[TRACKED_JOURNALS - 1]; /* of mail and of billing; without stores */
    struct search found;
    struct strbuf answer;
};

extern struct tracked_shop tracked;

/* For EACH_TEST. */
int tracked_begin(void **state);
int tracked_end(void **state);

/* Begins again with these settings. */
#define TRACKED_WITH(...) tracked_with(&(struct store_options){__VA_ARGS__})
void tracked_with(const struct store_options *options);

struct tracked_event {
    const char *id;     /* NULL: none can be read */
    const char *status; /* may be NULL */
    int64_t own_ms;     /* default: the time of the record */
    int64_t record_ms;  /* default: own_ms, or else now */
    const char *error;  /* NULL: it is processed */
    const char *summary;
    const char *assumed;
    const char *total, *currency; /* default: EUR */
    const char *customer, *part, *number;
    const char *json;  /* the order as it came; may be NULL */
    const char *topic; /* default: orders */
    int32_t partition;
    uint16_t event; /* the hash of the event's id; 0: there is no id */
    bool is_tombstone;
    bool is_late;
    enum pending_reason pending;
    int64_t line_wait_ms;
    bool is_dropped;           /* it is refused without a dead letter */
    const char *watched_group; /* a watcher has written the line */
    int64_t until_ms;          /* not 0: it is deferred until then, also with an error */
    int64_t next_attempt_ms;   /* of a deferred line */
    bool may_be_booked;        /* likewise */
    const char *masked;        /* see record/letters/explanation.h */
    const char *key;           /* of the record; may be NULL */
    bool is_lost;              /* the line has only its place */
    int journal;
    const struct tracked_event *first; /* it is a redrive of this one */
    int64_t offset;                    /* set by tracked_event */
};

/* Writes the line of an event with the real writer. tracked_write does so for one that has its
 * times and its offset already. */
#define EVENT(...) tracked_event((struct tracked_event){.id = __VA_ARGS__})
struct tracked_event tracked_event(struct tracked_event e);
void tracked_write(const struct tracked_event *e);

const struct answers *tracked_take(void);

/* Returns the row of a status, which must be in the summary. */
const struct status_summary *tracked_status(const char *name);

const struct search *tracked_search(const char *id);

/* Returns the story of the only order with this id. */
const struct story *tracked_story(const char *id);

/* What --order prints in a window of this width, or with 0 in a pipe. */
const char *tracked_text(const char *id, int width);

/* The offset of a clock that shows UTC. */
int tracked_utc(int64_t ms);
