#pragma once

#include "actions/already_sent.h"
#include "actions/preview.h"
#include "actions/redrive_child.h"
#include "actions/refund_result.h"
#include "actions/tracker_reply.h"
#include "base/uuid.h"
#include "history/store/store.h"

/* Command line, screen and page act through a plan, which is what a preview has shown. Carrying it
 * out can only do less than that: a refusal that has arrived since is not in the plan, and one that
 * has been closed, sent or refused again is left out.
 *
 * The functions return 0, or -1 with `e`: ERR_USAGE for a request that is wrong, and ERR_IN_USE for
 * one that does not fit the present state. */

#define PLAN_REFUSALS_MAX 10000

/* A zeroed struct is no plan. The caller sets `kind`, and for a send the next five. */
struct plan {
    enum action_kind kind;
    bool skips_outdated;
    bool with_earlier; /* see actions/earlier.h */
    unsigned without;  /* it leaves out the records with one of these doubts */
    enum preview_reader reader;
    struct redrive_child *sender; /* borrowed; may be NULL */
    int64_t rate;                 /* of a send; the confirmation gives it */
    struct hash_table excepted;   /* the keys of the refusals that the operator has left out */
    bool takes_long_note;         /* as --dismiss and --reopen promise */
    bool names_refusals;          /* one by one, so it may reopen an ending of a closed order */
    bool gives_up;                /* a closing also gives up the order's unfinished events */
    bool ensures;         /* and it takes an unknown or closed order, and needs each confirmation */
    bool only_checks;     /* with `ensures`: it fails unless a refund is in force */
    int64_t new_since_ms; /* with `ensures`: an earlier give-up does not count; or 0 */
    int64_t pause_ms;     /* of ACTION_PAUSED */

    struct hash_table refusals;        /* by refusal_key: the set of doubts that was shown */
    bool shows_overtaking, shows_hole; /* the preview has warned of these */
    char order[ORDER_ID_SIZE];         /* if the action is about a whole order */
    size_t event_count;
    struct hash_table events;  /* the failing ones that it gives up or retries */
    struct trace_names groups; /* of whole trackers; with `ensures`, the caller may add some */

    /* The page keeps a plan between two requests. */
    char token[UUID_SIZE];
    int64_t made_ms; /* monotonic */
};

/* What a plan would do. It begins zeroed, and its texts are not safe to print. */
struct plan_preview {
    int64_t refusals;     /* that it would send, dismiss or reopen */
    int64_t records;      /* of a send: fewer if several services have refused one record */
    int64_t gone;         /* ticked refusals that are no longer open */
    int64_t events;       /* that it would give up or retry; of a closing, the unfinished ones */
    bool may_miss_events; /* a closing cannot give up all: `text` says why */
    bool reaches_kafka;   /* a closing can also give up the events that still wait there */
    int64_t outdated;
    int64_t earlier;             /* refusals that `with_earlier` adds, or would add */
    int64_t doubts[DOUBTS];      /* records, whether they are left out or not */
    int64_t of_closed_orders;    /* which cannot be reopened one by one */
    struct trace_names examples; /* the first orders */
    int64_t more_examples;
    /* Whole lines. Of a send: its doubts, and then as preview_write has it. Of plan_events,
     * plan_trackers and plan_order: all that they have to say. */
    struct strbuf text;
    struct strbuf remarks;   /* for the screen, `text` has only the topics, and this has the rest */
    struct strbuf unmatched; /* a line for each selected order or value that it cannot act on */
    struct strbuf risks;     /* the warnings in `text` that the tracker's reply will not have */
    struct trace_names other_groups; /* which do not know the order, and would give nothing up */
};

/* What it has done. It begins zeroed. */
struct plan_result {
    int64_t refusals;
    int64_t events; /* that the lines for the tracker name */
    int64_t gone;   /* planned refusals or events that had changed since the preview */
    struct already_sent late;

    /* Only this says what the tracker has done. NULL unless it has got a line. To keep it beyond
     * the release of the result, take it and set this to NULL. */
    struct tracker_reply *reply;
    struct refund_results refunds; /* of a closing that gives up; it can be taken, too */
};

void plan_release(struct plan *p);
/* Adds an order to the examples, unless it is in `named` already. */
void plan_preview_name(struct plan_preview *out, struct hash_table *named, const char *name);

void plan_preview_release(struct plan_preview *preview);
void plan_result_release(struct plan_result *result);
#define LOCAL_PLAN         [[gnu::cleanup(plan_release)]] struct plan
#define LOCAL_PLAN_PREVIEW [[gnu::cleanup(plan_preview_release)]] struct plan_preview
#define LOCAL_PLAN_RESULT  [[gnu::cleanup(plan_result_release)]] struct plan_result

/* A running monitor calls it before each of the others. A decision must know all that was done
 * before it, also a moment ago on the command line. */
int plan_catch_up(struct store *store, const struct clock *clock, struct err *e);

/* Fails if the store's last answers may be wrong. */
int plan_check_store(const struct store *store, struct err *e);

/* True if an action of this kind is about such a refusal: a dismissed one, or else an open one. */
bool plan_applies(enum action_kind kind, const struct refusal *r);

/* Plans to send, dismiss or reopen those of the refusals to which that applies. */
void plan_refusals(struct plan *p, struct store *store, const struct refusal *const *refusals,
                   size_t count, int64_t now_ms, struct plan_preview *out);

/* The same for the open refusals of a list, which may have PLAN_REFUSALS_MAX. If `ticked` is not
 * NULL, it is a set of keys that narrows the list. */
int plan_list(struct plan *p, struct store *store, const struct selection *selection,
              const struct hash_table *ticked, int64_t now_ms, struct plan_preview *out,
              struct err *e);

/* Reads the value of --new-since. The caller puts the option's name before an error. */
int plan_read_new_since(const char *text, int64_t now_ms, int64_t *ms, struct err *e);

/* Plans to close, unclose or note an order. If the preview of a closing has `events` or
 * `reaches_kafka`, offer to plan again with `gives_up`. */
int plan_order(struct plan *p, struct store *store, const char *id, int64_t now_ms,
               struct plan_preview *out, struct err *e);

/* Plans ACTION_GIVEN_UP or ACTION_RETRIED for the failing events of a selection, and fails if it
 * has none. SELECT_ORDER selects those of an order, and SELECT_SUMMARY those of a cause of the
 * inbox. A retry with no other filter than SELECT_SERVICE is one action for the whole group. */
int plan_events(struct plan *p, struct store *store, const struct selection *selection,
                int64_t now_ms, struct plan_preview *out, struct err *e);

/* Plans ACTION_PAUSED or ACTION_RESUMED for the trackers of these consumer groups. With journals of
 * one group, `services` may be empty. Neither this nor carrying it out opens the store, so leave
 * out plan_catch_up, which refuses a damaged file of actions. */
int plan_trackers(struct plan *p, struct store *store, struct selection_values services,
                  int64_t now_ms, struct plan_preview *out, struct err *e);

/* The caller sets the present time, the name and the note of `what`. A blank note counts as none.
 * Only a send needs `child`. `out->late` is valid after a failure, too. */
int plan_carry_out(const struct plan *p, struct store *store, struct redrive_child *child,
                   struct action what, struct plan_result *out, struct err *e);
