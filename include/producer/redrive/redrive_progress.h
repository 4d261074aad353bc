#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "order/outcome.h"
#include "producer/redrive/redrive_condition.h"

/* Which dead letters of one partition still have to be redriven: they are open. All from `next` on
 * are open, since no run has read them. Before `next`, only these are open:
 * - the offsets in `left`;
 * - all that a rule covers: from some offset on, all dead letters with the same reason, the same
 *   original topic or the same number of replays, or all of other consumer groups;
 * - all that a span covers: between two offsets, the dead letters for which its conditions hold.
 *
 * A run that skips many dead letters for the same cause thus adds one rule or span, and the text
 * that redrive_progress_write makes stays short. It becomes the metadata of the committed offset.
 *
 * Offsets are the most certain of the three, so a run writes a span only in place of many offsets.
 * The span grows with each dead letter that is left out, and ends before the first one that fits
 * its conditions and is not left out. So it never covers a dead letter that was sent.
 *
 * A selection may leave out thousands of scattered dead letters that have nothing in common. Only
 * when their offsets no longer fit does a run write spans that refer to the file of actions. A run
 * without that file sends nothing of such a span. The next run with the file writes offsets again
 * if they fit.
 *
 * A zeroed struct is a partition without any redrive. Pure. */

enum redrive_rule_kind {
    REDRIVE_BY_REASON,
    REDRIVE_BY_TOPIC,
    REDRIVE_BY_REPLAYS,
    REDRIVE_BY_GROUP, /* all of other groups */
};

/* From offset `from` on, all dead letters are open that share the trait `kind` with `traits`. */
struct redrive_rule {
    enum redrive_rule_kind kind;
    struct redrive_traits traits; /* `topic` belongs to the rule, NULL unless REDRIVE_BY_TOPIC */
    int64_t from;
};

struct redrive_range {
    int64_t first;
    int64_t last; /* included */
};

struct redrive_span {
    struct redrive_range range;
    char *conditions;
    bool may_grow;  /* in this run */
    bool is_unsure; /* this run cannot judge the conditions */
    /* While it has only a few dead letters, it is written as their offsets; after that NULL. */
    struct redrive_progress *offsets;
};

struct redrive_progress {
    int64_t next;
    struct redrive_rule *rules;
    size_t rule_count;
    struct redrive_range *left; /* ascending, never adjacent */
    size_t left_count, left_capacity;
    struct redrive_span *spans;
    size_t span_count;
};

/* The longest text that can be committed: Kafka's default for offset.metadata.max.bytes. */
#define REDRIVE_PROGRESS_MAX_BYTES 4096

#define REDRIVE_SPAN_MIN 50 /* ranges of offsets that a span must replace */

/* Says whether the dead letter at `offset` is open. If a rule or a span makes it so, its conditions
 * are appended to `why`, which may be NULL. */
enum redrive_truth redrive_progress_is_open(const struct redrive_progress *p, int64_t offset,
                                            const struct redrive_traits *traits,
                                            struct strbuf *why);

/* False if no dead letter in [begin, end) is open, whatever its traits are. */
bool redrive_progress_may_be_open(const struct redrive_progress *p, int64_t begin, int64_t end);

/* The first offset that may be open. This is the offset to commit. */
int64_t redrive_progress_first(const struct redrive_progress *p);

/* Leaves one offset open, or adds a rule that leaves all with this trait open from `from` on. */
void redrive_progress_keep_open(struct redrive_progress *p, int64_t offset);
void redrive_progress_keep_all_open(struct redrive_progress *p, enum redrive_rule_kind kind,
                                    const struct redrive_traits *traits, int64_t from);

/* Returns the offset from which on all dead letters are open that share this trait. */
int64_t redrive_progress_open_from(const struct redrive_progress *p, enum redrive_rule_kind kind,
                                   const struct redrive_traits *traits);

/* Returns the condition that holds for the same dead letters as a rule of this kind. */
enum redrive_condition redrive_rule_condition(enum redrive_rule_kind kind);

/* A run calls one of these two for each dead letter, in the order of the offsets. The first leaves
 * it open, if possible in the span with these conditions, which may be "". The second ends the
 * spans that would cover it, or might. */
void redrive_progress_leave(struct redrive_progress *p, int64_t offset, const char *conditions,
                            bool is_unsure);
void redrive_progress_pass(struct redrive_progress *p, const struct redrive_traits *traits);

/* Adds a span as it is, or what `from` leaves open in [begin, end). */
void redrive_progress_add_span(struct redrive_progress *p, struct redrive_range range,
                               const char *conditions);
void redrive_progress_add_part(struct redrive_progress *out, const struct redrive_progress *from,
                               int64_t begin, int64_t end);

/* Calls redrive_conditions_seal for each span. */
void redrive_progress_seal(struct redrive_progress *p, const struct redrive_sends *sends);

/* Appends the progress as text without control characters. Its offsets are relative to
 * redrive_progress_first, so that they are short. */
void redrive_progress_write(const struct redrive_progress *p, struct strbuf *out);

/* Reads a committed offset, `first`, and its metadata, `text`. An empty text means that everything
 * before `first` is done. Returns 0, or -1 with an empty `p` if the text is foreign. */
int redrive_progress_read(struct redrive_progress *p, int64_t first, const char *text, size_t len);

void redrive_progress_release(struct redrive_progress *p);
