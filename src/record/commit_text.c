#include "record/commit_text.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define RUN_RANDOM_BITS 20

uint64_t run_new(int64_t wall_ms, uint64_t random)
{
    return ((uint64_t)wall_ms << RUN_RANDOM_BITS) | (random >> (64 - RUN_RANDOM_BITS)) | 1;
}

int64_t run_began_ms(uint64_t run)
{
    return (int64_t)(run >> RUN_RANDOM_BITS);
}

/* f785677a reads the first three parts by their place. */
static const char commit_word[] = "order-tracker";

void commit_text_write(const struct commit_text *c, struct strbuf *out)
{
    strbuf_addf(out, "%s %" PRId64 " %" PRId64 " %" PRIx64 " %" PRId64 " %" PRIx64 " %s %s",
                commit_word, c->last.offset, c->last.timestamp_ms, c->last.hash, c->offset, c->run,
                *c->cluster_id ? c->cluster_id : "-", *c->tracker ? c->tracker : "-");
    if (c->short_id_end > 0 || *c->processor)
        strbuf_addf(out, " %" PRId64, c->short_id_end);
    if (*c->processor)
        strbuf_addf(out, " %s", c->processor);
}

static bool is_of(const struct commit_text *c, const struct commit_text *here)
{
    bool is_known = *here->cluster_id && *c->cluster_id && strcmp(c->cluster_id, "-") != 0;
    bool is_other_cluster = is_known && strcmp(c->cluster_id, here->cluster_id) != 0;
    bool is_before = !c->last.hash || c->last.offset < c->offset;

    return c->offset == here->offset && is_before && !is_other_cluster;
}

enum commit_author commit_text_read(struct commit_text *c, const char *text,
                                    const struct commit_text *here)
{
    size_t len = sizeof(commit_word) - 1;
    int parts;

    *c = (struct commit_text){.last.offset = -1, .offset = here->offset};
    if (strncmp(text, commit_word, len) == 0 && (text[len] == ' ' || !text[len])) {
        parts = sscanf(text + len,
                       "%" SCNd64 " %" SCNd64 " %" SCNx64 " %" SCNd64 " %" SCNx64
                       " %63s %39s %" SCNd64 " %15s",
                       &c->last.offset, &c->last.timestamp_ms, &c->last.hash, &c->offset, &c->run,
                       c->cluster_id, c->tracker, &c->short_id_end, c->processor);
        if (is_of(c, here) && parts <= 3)
            return COMMIT_BY_OLD_TRACKER;
        if (is_of(c, here) && parts >= 7)
            return strcmp(c->tracker, here->tracker) == 0 ? COMMIT_BY_US : COMMIT_BY_TRACKER;
    }
    *c = (struct commit_text){0};
    return COMMIT_BY_OTHERS;
}
