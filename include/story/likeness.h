#pragma once

#include "story/story.h"

/* Compares a dead letter in a trace with the record that was refused, by what the journal has of
 * both. A service may write a notice, or a copy that lacks members. Pure. */

struct likeness {
    enum letter_likeness letter;
    bool is_original_unsure; /* the dead letter's `original` is only the best of several guesses */
};

/* Judges the dead letter at this place among the facts, after story_match_copies. */
struct likeness likeness_judge(const struct story *s, size_t letter);
