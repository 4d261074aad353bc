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
    bool has_begun; /* a request, whose event may be in no journal yet */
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
};

/* `reply` is final, or NULL if no tracker is awaited. This updates the store. */
void refund_results_finish(struct refund_results *all, const struct tracker_reply *reply,
                           struct store *store, const struct clock *clock);
void refund_results_release(struct refund_results *all);

/* ---- Of finished results: refund_report.c ---- */

/* Both append whole lines that are safe to print. */
void refund_report_add_text(const struct refund_results *all, int64_t now_ms, struct strbuf *out);
void refund_report_add_warnings(const struct refund_results *all, struct strbuf *out);

void refund_report_put(struct json_writer *w, const char *key, const struct refund_results *all,
                       const struct refund_result *r);
