#pragma once

#include <stddef.h>

#include "base/err.h"

/* Finds the known word that is nearest to a misspelt one:
 *
 *     struct suggestion s = {.asked = "cuont"};
 *     suggest_consider(&s, "count", 5);    for each known word
 *     suggest_refuse(&s, "unknown option", "--", e);
 *
 * All texts are borrowed. */
struct suggestion {
    const char *asked; /* the misspelt word */
    const char *word;  /* the nearest known word so far, `word_len` bytes; NULL: none yet */
    size_t word_len;
    size_t distance; /* between the two, in edits */
};

/* Keeps `known` if it is nearer than all words before. The distance is the number of edits: insert,
 * delete or replace a letter, or swap two neighbours; case is ignored. If `asked` is the beginning
 * of the word, the distance is 1. */
void suggest_consider(struct suggestion *s, const char *known, size_t len);

/* The same for paths of names with dots. The right name at another depth is one edit away, since
 * "status" for "payload.status" is as common as a typing error. */
void suggest_consider_path(struct suggestion *s, const char *known, size_t len);

/* Returns true if the nearest word is so near that `asked` is probably a typing error. */
bool suggest_is_near(const struct suggestion *s);

/* Fills `e` with "WHAT (did you mean PREFIXWORD?)", or only with WHAT if no word is near. Returns
 * -1. */
int suggest_refuse(const struct suggestion *s, const char *what, const char *prefix, struct err *e);

/* For a command that people give to the wrong program, such as "redrive", returns the program that
 * has this option. Otherwise returns NULL. */
const char *suggest_program_of(const char *option);
