#pragma once

#include <stdint.h>

#include "base/scan.h"
#include "base/tally.h"
#include "record/lines/journal_line.h"
#include "text/money.h"

/* What is counted by time, by error and by item. A zeroed struct is empty. Pure. */

/* ---- records ---- */

/* Counters for each second of the last 15 minutes, by the timestamps of the journal lines. Sums
 * leave out the current second: it is incomplete and would make rates too low. */

#define WINDOW_LONGEST 900 /* seconds */
#define WINDOW_SLOTS   1024

struct record_counts {
    uint64_t received, failed, retries, dead_lettered;
    uint64_t given_up; /* by hand; they count as failed, too */
    uint64_t skewed;   /* the order's timestamp is later than the line's */
    uint64_t bytes;
};

/* True if the line counts in `given_up`. */
bool record_counts_is_given_up(const struct journal_line *line);

/* Counts the line of a record. */
void record_counts_add(struct record_counts *c, const struct journal_line *line);

struct window_second {
    int64_t second; /* since 1970; 0 if the slot is unused */
    struct record_counts records;
    uint64_t backlog; /* of these records, those that were in Kafka before a trace started */
};

struct window {
    struct window_second slots[WINDOW_SLOTS];
    int64_t first_second; /* the earliest of all lines, also of those too old for a slot; or 0 */
};

/* The slot in which to count a line of the time `at_ms`. Returns NULL if that is too old, or so far
 * in the future that it would replace a slot that is still needed. */
struct window_second *window_slot(struct window *w, int64_t at_ms, int64_t now_ms);

struct window_sum {
    int seconds; /* how many seconds the sum covers: only those since the first line */
    int busy;    /* those of them with at least one record */
    struct record_counts records;
    uint64_t peak; /* the maximum of `received` in one second */
};

/* Sums up the last `seconds` complete seconds before `now_ms`. Those that are more than
 * WINDOW_LONGEST ago may be missing. */
struct window_sum window_sum(const struct window *w, int64_t now_ms, int seconds);

/* The counters of one second, or NULL if nothing was counted in it. */
const struct window_second *window_at(const struct window *w, int64_t second);

/* ---- errors ---- */

/* Failed records grouped by error text. Each number in a text becomes '#', so that "at byte 17" and
 * "at byte 1187" belong to one group. When all ERROR_GROUPS_MAX groups are in use, a new one
 * replaces the one that was not seen for the longest time. */

#define ERROR_GROUPS_MAX 128
#define ERROR_GROUP_TEXT 120

/* Where a line is, so that the detail view can read it again. */
struct place {
    uint32_t file;   /* as in struct file_line */
    int tracker;     /* the number of its flow summary */
    bool is_log;     /* it is in the log, not in the journal */
    bool is_rotated; /* its file had been rotated before the monitor started */
    int64_t offset;
    size_t len;
};

struct error_group {
    char text[ERROR_GROUP_TEXT];
    char example[ERROR_GROUP_TEXT]; /* the newest text, with its numbers */
    uint64_t total;
    int64_t first_ms;
    int64_t last_ms;
    int32_t partition; /* of the newest record in the group */
    int64_t offset;
    struct place place;    /* its `len` is 0 if the record belongs to the history */
    struct tally seconds;  /* 1 s each, for the last minute */
    struct tally quarters; /* 15 s each, for the last 15 minutes */
};

struct error_groups {
    struct error_group items[ERROR_GROUPS_MAX];
    int count;
};

/* Counts the line of a failed record in its group. */
void error_groups_count(struct error_groups *t, const struct journal_line *line,
                        const struct place *place);

/* How many records of the group failed in the last minute, and in the last 15 minutes. */
uint32_t error_group_last_minute(const struct error_group *g, int64_t now_ms);
uint32_t error_group_last_quarter(const struct error_group *g, int64_t now_ms);

/* Fills `ranked` with all groups, sorted by count in the last minute, then by total, highest first.
 * Returns how many groups there are. */
int error_groups_rank(const struct error_groups *t, int64_t now_ms,
                      const struct error_group *ranked[ERROR_GROUPS_MAX]);

/* ---- orders ---- */

/* The value of the orders of the last minute, per currency, and the best-selling item. Once the
 * tables are full, further currencies are not counted, and further items only in the quantity.
 * Items are read in at most ORDER_SAMPLE orders per second, since that takes long. */

#define ORDER_CURRENCIES 256
#define ORDER_ITEMS      128
#define ORDER_SAMPLE     100

/* One currency, or one item. */
struct order_sum {
    char name[48];
    struct tally seconds; /* orders, and as `amount` their MONEY_UNITS or the item's quantity */
};

struct order_sums {
    struct tally samples; /* orders whose items were read, and the quantity of all their items */
    int currency_count;
    int item_count;
    struct order_sum currencies[ORDER_CURRENCIES];
    struct order_sum items[ORDER_ITEMS];
};

/* Counts an order journaled at `at_ms`: its total, and the items of the JSON object `order`. */
void order_sums_value(struct order_sums *s, int64_t at_ms, const char *currency, double total);
void order_sums_items(struct order_sums *s, int64_t at_ms, const struct scan_value *order);

struct order_report {
    int64_t orders;                            /* in all currencies below */
    struct money currencies[ORDER_CURRENCIES]; /* sorted by orders, highest first */
    int currency_count;
    int64_t sampled;      /* orders whose items were read */
    uint64_t quantity;    /* of all their items */
    const char *top_item; /* NULL if there is none */
    uint64_t top_quantity;
};

/* Sums up the last 60 complete seconds before `now_ms`. The names in `out` belong to `s`. */
void order_sums_report(const struct order_sums *s, int64_t now_ms, struct order_report *out);
