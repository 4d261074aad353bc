#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "port/sink.h"

/* A sink that keeps copies of the records it was sent. */

/* The result of one send. Zeroed: the record is accepted, and the next call of next_report reports
 * success. */
struct fake_send {
    enum send_result result;
    enum sink_status status; /* in the report, or in the refusal */
    bool report_later;       /* not reported until fake_sink_report is called */
};

struct fake_sent {
    uint64_t tag;
    struct message record;
    struct fake_send met;
    bool is_reported;
};

struct fake_sink {
    /* The result of the n-th send, counted from 0. After the last step each send gets `otherwise`.
     */
    const struct fake_send *steps;
    size_t step_count;
    struct fake_send otherwise;
    /* If set, this function decides instead. */
    struct fake_send (*decide)(void *ctx, const struct message *o);
    void *decide_ctx;

    struct arena arena;
    struct fake_sent *sent; /* in the order of the calls, with refused records */
    size_t count;
    size_t deleted; /* of them, with the topic; the next one has the offset 0 */
    size_t cap;
    size_t reported;
    size_t first_open; /* all records before this one are reported */
};

struct sink fake_sink_port(struct fake_sink *s);

/* The next call of next_report reports the i-th record, which was sent with report_later. */
void fake_sink_report(struct fake_sink *s, size_t i, enum sink_status status);

/* Returns the value of a header of the i-th record, or NULL. */
const char *fake_sink_header(const struct fake_sink *s, size_t i, const char *name);

void fake_sink_release(struct fake_sink *s);
