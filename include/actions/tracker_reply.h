#pragma once

#include "actions/targets.h"
#include "record/actions/action.h"

/* What the trackers have done about an action. It follows their logs and journals from the moment
 * before the action was written, and never waits: a command calls tracker_reply_poll in a loop, and
 * a screen or a page between its other work. It needs neither the store nor the plan.
 *
 *   written --`actions.read` and the metrics--> read --a line for each event--> done
 *
 * A running tracker that has not read the action after TRACKER_REPLY_SILENCE_MS has failed. Events
 * without a line for so long are reported as unfinished, which is no failure if a tracker has
 * found them. The rule for a whole order is done when it has its bounds. */

#define TRACKER_REPLY_SILENCE_MS 5000

struct tracker_reply;

/* Returns true when the reply is final. `now_ms` is monotonic. Call it several times a second. */
bool tracker_reply_poll(struct tracker_reply *r, int64_t now_ms);

/* Of a final reply: true if a running tracker has not said that it has read the action, or has not
 * done what it says. A stopped one is no failure, since it reads the action at its start. */
bool tracker_reply_has_failed(const struct tracker_reply *r);

/* Of a final reply about whole orders: true if each tracker of their groups has said that it obeys
 * the rules. A stopped tracker need not, if the others have taken over its partitions. */
bool tracker_reply_is_confirmed(const struct tracker_reply *r);

/* True if a request for this order may have begun before its tracker has read the rule. */
bool tracker_reply_has_begun(const struct tracker_reply *r, const char *id);

/* What the result of a refund needs to know of such a reply. */
struct reply_standing {
    bool is_confirmed;
    bool is_for_next_start; /* no tracker runs */
    bool has_rule;          /* a tracker that reads the action gives up the events in Kafka */
    bool reaches_kafka;     /* the events that wait there will be given up, too */
    bool has_others;        /* see struct reply_terms */
    bool has_watcher;
    bool may_have_lag; /* records of any order may wait unread in Kafka */
    size_t obeying;    /* trackers */
};
struct reply_standing tracker_reply_standing(const struct tracker_reply *r);

/* All three append text that is safe to print. The summary is one line without a newline, and says
 * how far it is, as in "3 events given up" or "waiting for the tracker". The other two are whole
 * lines for a final reply, or nothing: what has failed or needs attention, and what follows. */
void tracker_reply_add_summary(const struct tracker_reply *r, struct strbuf *out);
void tracker_reply_add_warnings(const struct tracker_reply *r, struct strbuf *out);
void tracker_reply_add_advice(const struct tracker_reply *r, struct strbuf *out);

void tracker_reply_free(struct tracker_reply *r);

/* ---- For the plans ---- */

/* Call it before the action is written. It takes over `targets`, and leaves them zeroed. `what` has
 * the kind, the time, and the end of a pause. */
struct tracker_reply *tracker_reply_new(struct targets *targets, const struct action *what,
                                        int64_t now_ms);
const struct targets *tracker_reply_targets(const struct tracker_reply *r);

/* Appends the lines of `write` to the file of actions of each target. Returns 0, or -1 with `e`. */
typedef void tracker_lines_fn(const void *ctx, const struct target *target, struct strbuf *out);
int tracker_reply_ask(struct tracker_reply *r, tracker_lines_fn *write, const void *ctx,
                      struct err *e);

/* Names an order that ACTION_ORDER_GIVEN_UP is about, and the time of its rule. */
void tracker_reply_expect_order(struct tracker_reply *r, const char *id, int64_t rule_ms);

/* What the reply cannot see about such an action. */
struct reply_terms {
    bool must_confirm;    /* it fails unless it is confirmed */
    bool has_others;      /* trackers that have not got the action may have these orders, too */
    bool is_out_of_reach; /* and some of those do have one */
};
void tracker_reply_set_terms(struct tracker_reply *r, struct reply_terms terms);

/* Names a record that the action is about. Without any, a retry is about all. */
void tracker_reply_expect(struct tracker_reply *r, const char *group, const char *place);

/* The advice is given unless nothing was or will be given up. */
void tracker_reply_set_advice(struct tracker_reply *r, const char *advice);

/* Leaves out the time of day at which a pause ends, for a reader in another time zone. */
void tracker_reply_omit_time(struct tracker_reply *r);
