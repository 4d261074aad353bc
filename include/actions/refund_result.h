#pragma once

#include "actions/preview.h"
#include "actions/tracker_reply.h"
#include "base/json_writer.h"
#include "story/story_fates.h"

/* What a refund has achieved for each event of its order. The command, its JSON, the web UI and the
 * screen all show this value. It is begun when the refund is written, and finished from the
 * journals when the trackers have replied. Nothing is read from Kafka for it. */

struct refund_result {
    const char *id;
    int64_t at_ms; /* of the give-up */
    bool is_repeat;
    int64_t dismissed;         /* refusals */
    const char *similar_ids;   /* if no journal has the order; may be NULL */
    struct trace_names groups; /* that have got the rule */

    /* Set by refund_results_finish. */
    bool has_begun;    /* a request, whose event may be in no journal yet */
    bool was_too_late; /* an event was processed although it was given up */
    struct search found;
    struct fated_events events;
    struct strbuf warnings; /* whole lines that are safe to print; a command is indented */
};

/* Those of one action. A zeroed struct has none. */
struct refund_results {
    struct refund_result *items;
    size_t count, capacity;
    enum preview_reader reader;
    const char *note; /* for printed commands */
    struct arena arena;

    /* Set by refund_results_finish. */
    struct reply_standing standing;
    bool lacks_lines; /* the journals could not be read to their end */
    bool is_cut;      /* their oldest files were deleted */
};

/* `all` has asked the trackers again about the orders of `earlier`, which had this reply. It takes
 * over what only that round knows, so that the two read as one action. */
void refund_results_continue(struct refund_results *all, const struct refund_results *earlier,
                             const struct tracker_reply *reply);

/* True if a tracker is to give up an event, and the store has no outcome of it yet. */
bool refund_results_lack_outcome(const struct refund_results *all, struct store *store);

/* `reply` is final, or NULL if no tracker is awaited. This updates the store. */
void refund_results_finish(struct refund_results *all, const struct tracker_reply *reply,
                           struct store *store, const struct clock *clock);
void refund_results_release(struct refund_results *all);

/* Of a finished result: true if it only repeats a give-up, while the order has or may have newer
 * events that the handler is still to get. A second refund would have to stop them. */
bool refund_result_spares_events(const struct refund_results *all, const struct refund_result *r);

/* ---- Of finished results: refund_report.c ---- */

/* Both append whole lines that are safe to print. */
void refund_report_add_text(const struct refund_results *all, int64_t now_ms, struct strbuf *out);
void refund_report_add_warnings(const struct refund_results *all, struct strbuf *out);

/* Appends a line for each reason why a person should look at an order whose refund is confirmed.
 * Returns false if there is none. */
bool refund_report_add_doubts(const struct refund_results *all, struct strbuf *out);

void refund_report_put(struct json_writer *w, const char *key, const struct refund_results *all,
                       const struct refund_result *r);
