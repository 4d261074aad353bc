#pragma once

#include <stdint.h>

#include "story/story.h"

/* Finds the record that a copy on a retry or dead letter topic was made of, and says how certain
 * its topic is. copy_match.c has the rules. Pure. */

/* What is known about a copy. Each pointer may be NULL, and each hash 0. */
struct copy_clues {
    uint64_t value, key; /* as in struct fact */
    uint64_t status;     /* see status_key */
    bool has_id;         /* its value names an order */
    bool is_notice;      /* its status is a word such as FAILED */
    const char *customer;
    int64_t written_ms;

    const struct topic *named; /* the topic with orders that the copy names */
    int64_t partition, offset; /* of the original, as the copy names them; -1 if it does not */

    const struct topic *source;  /* by the settings, or by the name of the copy's topic */
    const struct group *service; /* that has written it */
    const struct fact *fact;     /* its own line */
};

/* The same clues for those who have no catalog. Each may be NULL. */
struct letter_names {
    const char *id, *source, *service;
    const char *topic; /* with which a person has said where the record was */
};

struct copy_clues copy_clues_of(const struct fact *copy, const struct catalog *catalog);

/* Sets `status` and `is_notice`. */
void copy_clues_set_status(struct copy_clues *clues, const char *status);

/* True if a status says that something has failed, and not how far an order is. */
bool copy_status_is_notice(const char *status);

/* In what a record agrees with a copy. A set with a higher number is the better evidence. */
enum copy_fit {
    FITS_ORDER = 1 << 0,
    FITS_STATUS = 1 << 1,
    FITS_PLACE = 1 << 2,
    FITS_VALUE = 1 << 3,
};

/* Returns that set; 0 if the record cannot be the original. `is_of_order`: both have one id. */
unsigned copy_fit(const struct copy_clues *clues, const struct fact *record, bool is_of_order);

struct copy_match {
    struct fact *original;     /* NULL: not known */
    unsigned fit;              /* of the original */
    const struct topic *topic; /* NULL: not known */
    enum topic_evidence evidence;
    /* Only the id fits: the record has a status, and the copy has none. Unless the copy speaks of a
     * failure, it may be a record of another topic that its service reads. */
    bool is_by_id;
};

/* Looks among the facts [first, end) of a story. */
struct copy_match copy_match_find(const struct story *s, size_t first, size_t end,
                                  const struct copy_clues *clues);

/* True if the copy can be of no other record than `match->original`, which must not be NULL. */
bool copy_match_is_only(const struct story *s, const struct copy_clues *clues,
                        const struct copy_match *match);
