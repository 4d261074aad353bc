#pragma once

#include <stdint.h>

#include "record/message.h"
#include "story/refusal.h"

/* Whether a refused record may be sent again. The redrive and the monitor's previews both ask
 * proof_objection, each with the evidence that it has. Pure. */

/* A zeroed struct knows nothing against the record. */
struct evidence {
    /* The cluster that the tracker reads, and the one that would get the record. NULL or "" is an
     * unknown id, which proves nothing and forbids nothing. */
    const char *journal_cluster, *kafka_cluster;
    bool is_other_letter; /* the journal means another dead letter by this place */
    enum topic_evidence topic;
    enum place_evidence place; /* that the dead letter names, if its record is not there */
    bool replaces_later;       /* the topic is compacted, and has a later record with this key */

    /* What the user has asked for. */
    bool is_as_is;
    bool names_topic; /* with --to */
};

enum objection proof_objection(const struct evidence *e);

/* For people: why a record is held back, and what they can do about that. */
const char *objection_reason(enum objection o);
const char *objection_way_out(enum objection o);

/* ---- is this the dead letter that the journal knows? ---- */

/* What tells a dead letter in Kafka from others that have had its place. A missing hash is 0. */
struct letter_marks {
    uint64_t value, wrapped; /* the hashes of its value, and of a value inside that */
    uint64_t key;            /* see fact_key_hash */
    int64_t written_ms;
    const char *original_place;   /* as the dead letter names it; or NULL */
    int64_t original_ms;          /* likewise; 0 if it names none */
    const struct message *letter; /* the whole dead letter; may be NULL */
};

/* By so much, a dead letter may seem younger than its line in the journal. */
#define PROOF_SKEW_MS 60000

/* `failure` is a failed outcome, or a dead letter in a trace. */
bool proof_is_same_letter(const struct fact *failure, const struct letter_marks *found);

/* True if the line says that the handler of this group has confirmed the very record of a dead
 * letter, after that was written. `group` may be NULL, which proves nothing. */
bool proof_is_confirmed_since(const struct fact *line, const char *group,
                              const struct letter_marks *found);
