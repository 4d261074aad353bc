#pragma once

#include <stddef.h>
#include <stdint.h>

#include "port/source.h"
#include "record/commits/commit_text.h"

/* A topic in memory and one member of its group. Tests queue the events for next_event with
 * fake_source_assign and fake_source_revoke. The test fails if the flow reads or stores offsets of
 * a partition that is not assigned to it, or releases partitions that were not revoked. Each
 * fetched record is a copy; `release` frees it. */

struct fake_record {
    int64_t offset;
    int64_t timestamp_ms;
    char *key; /* NULL for a null key */
    size_t key_len;
    char *value; /* NULL for a null value */
    size_t value_len;
    const struct header *headers; /* NULL: those of the source */
    size_t header_count;
};

struct fake_partition {
    struct fake_record *records;
    size_t count;
    int64_t low;
    int64_t end;               /* offset of the next record */
    int64_t start;             /* where the flow asked to start; -1: at the default */
    int64_t position;          /* next offset to fetch */
    int64_t committed;         /* the offset stored last: a position, see commit_text_position */
    enum commit_author author; /* of it */
    struct commit_text commit; /* and its text */
    struct strbuf word;        /* of its deferred offsets, which the text borrows */
    uint64_t run;              /* of the lane that reads it */
    int64_t short_id_end;      /* likewise */
    int64_t acknowledged;      /* the offset reported last by SOURCE_COMMITTED */
    bool acknowledges_again;   /* once, even if the partition is no longer ours */
    /* What was stored and is not committed yet. */
    bool has_stored;
    struct commit_text stored; /* its `offset` is the position */
    struct deferred_set stored_deferred;
    struct range_word confirmed;
    bool is_ours;
    bool is_revoked; /* SOURCE_REVOKED was reported; not released yet */
    bool is_lost;
    bool has_reported_end;
    bool is_slow;        /* fetch returns nothing for now */
    bool is_unknown;     /* its offsets are unknown; afterwards the test assigns it again */
    bool has_no_initial; /* like auto.offset.reset=error */
    bool was_unknown;    /* assigned, but `begin` was not called yet */
    bool is_beyond;      /* DOUBT_REFUSED is reported until `begin` is called */
    bool is_replaced;    /* must_check_log, until `set_same_log` or set_start */
    bool is_silent;      /* `probe` has no answer then */
    size_t compares;     /* calls of `probe` */
    int64_t check_at;
    int64_t check_ms; /* the timestamp of the record that was journaled there */
    int64_t age_ms;   /* added to all timestamps; grows when the topic is recreated or truncated */
    size_t fetches;
    size_t replaced_commits; /* calls of replace_commit */
    bool keeps_commit;       /* replace_commit has no effect: the group's coordinator is away */
    /* What Kafka reports instead of the truth. */
    bool is_stale; /* reports `stale_end` as the end, although it delivers the records after it */
    int64_t stale_end;
    bool has_forgotten_commit;
    bool finds_newer;       /* a check fills `newer` */
    int64_t in_transaction; /* records of open transactions, after the end */
};

#define FAKE_PARTITIONS 8
#define FAKE_EVENTS     16
#define FAKE_SOURCE_TIME_MS \
    INT64_C(1795367071000) /* timestamp of the record at offset 0; each later one is 1 ms later */

struct fake_source {
    struct fake_partition partitions[FAKE_PARTITIONS];
    struct fake_source_event {
        int32_t partitions[FAKE_PARTITIONS];
        size_t count;
        bool is_assign;
        bool lost;
        enum doubt doubt;
        bool is_check; /* the answer to a call of `check` */
    } events[FAKE_EVENTS];
    struct fake_source_event current;
    struct assigned_partition assigned[FAKE_PARTITIONS];
    size_t event_first;
    size_t event_count;
    size_t outstanding; /* records fetched and not released */
    size_t serves;      /* turns of next_event, up to its answer that there is no event */
    bool is_served;
    bool has_reported;    /* an event was reported in this turn; the next waits for the next turn */
    size_t fail_serve_at; /* the n-th turn fails for good; 0: none does */
    size_t releases;      /* calls of release_partitions */
    bool is_deleted;      /* the topic, as SOURCE_REVOKED says */
    bool hides_watermarks;
    bool starts_at_end;  /* like auto.offset.reset=latest */
    bool delays_commits; /* until fake_source_flush, or until the partition is released */
    int32_t generation;  /* of the group */
    size_t commit_room;  /* for the text of a commit; 0: COMMIT_TEXT_ROOM */
    int64_t retention_ms;
    bool knows_retention;         /* otherwise Kafka is still asked for it */
    const struct header *headers; /* for each record without headers of its own */
    size_t header_count;
    const struct census *census; /* for one SOURCE_CENSUS */
    /* Called for each store, before `committed` changes. May be NULL. */
    void (*stored)(void *ctx, int32_t partition, int64_t next, const struct deferred_set *deferred);
    void *stored_ctx;
};

struct source fake_source_port(struct fake_source *s);

/* Appends a record. `value` may be NULL. */
void fake_source_add(struct fake_source *s, int32_t partition, const char *value);
void fake_source_add_bytes(struct fake_source *s, int32_t partition, const char *key,
                           size_t key_len, const char *value, size_t value_len);

/* Sets the headers of the last record. They are borrowed and must outlive it. */
void fake_source_set_headers(struct fake_source *s, int32_t partition, const struct header *headers,
                             size_t count);

/* Leaves out `n` offsets, like compaction. */
void fake_source_skip(struct fake_source *s, int32_t partition, int64_t n);

/* Queues an event: partitions `from` to `to` (inclusive) are assigned, or revoked. */
void fake_source_assign(struct fake_source *s, int32_t from, int32_t to);
/* Recreates the topic: the partition is empty, and new records start at offset 0. Queues the event
 * that the partition, which must be assigned, has to begin again. Fetched records stay valid. */
void fake_source_recreate(struct fake_source *s, int32_t partition);
/* Removes the records from offset `end` on. Records added later have later timestamps. */
void fake_source_truncate(struct fake_source *s, int32_t partition, int64_t end);
/* The same without an error or an event: the partition continues at its position. The timestamps of
 * later records grow by `age_ms`. */
void fake_source_replace(struct fake_source *s, int32_t partition, int64_t end, int64_t age_ms);
/* Another tracker has processed the records before `next`. */
void fake_source_commit(struct fake_source *s, int32_t partition, int64_t next);
/* Likewise, but it has deferred some of them, in the run with this number. */
void fake_source_commit_deferred(struct fake_source *s, int32_t partition, int64_t next,
                                 const struct deferred_set *deferred, uint64_t run);
/* Another program commits this offset. */
void fake_source_reset(struct fake_source *s, int32_t partition, int64_t offset);
/* Commits what is stored. */
void fake_source_flush(struct fake_source *s);
/* The member is gone, with its events and with what it has not committed. */
void fake_source_leave(struct fake_source *s);
/* Removes one record, like compaction. */
void fake_source_compact(struct fake_source *s, int32_t partition, int64_t offset);
/* Retention deletes the records before `low`. An assigned partition has to begin again. */
void fake_source_expire(struct fake_source *s, int32_t partition, int64_t low);
void fake_source_revoke(struct fake_source *s, int32_t from, int32_t to, bool lost);

void fake_source_release(struct fake_source *s);
