#pragma once

#include <stddef.h>

#include "base/arena.h"
#include "settings/settings.h"
#include "tracker/trace/traced_topics.h"

/* Makes the journal line of a record that a trace has read: the order in it and, for a copy on a
 * retry or dead letter topic, what it says about its original. A record that cannot be read gets
 * its line too. */
struct recorder {
    enum lane_payload payload;
    const struct field_list *fields; /* borrowed; may be NULL */
    size_t max_message_bytes;        /* larger values are not decoded */
    /* Gives an Avro record its schemas. Returns false if they are not available now. */
    bool (*find_schemas)(void *ctx, struct message *m);
    void *schemas_ctx;
    const char *named_group; /* by the copy that was written last, until the next one; or NULL */
    struct arena arena;      /* begins zeroed */
};

/* Appends the line of `m`, which `r` has just read of the topic `t`. Returns false, and appends
 * nothing, if the record has to wait for its schema. */
bool recorder_write(struct recorder *rec, const struct traced_topics *all,
                    const struct traced_topic *t, const struct reading *r, const struct message *m,
                    struct trace_env *env);

void recorder_release(struct recorder *rec);
