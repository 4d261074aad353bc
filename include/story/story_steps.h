#pragma once

#include <sys/param.h>

#include "story/story.h"

/* The steps of story_decide, in their order. Each has a source file of its own. */

/* story_retrying.c: leaves one deferred line for each record that has no outcome yet, and gives a
 * lost record what its deferred line says. */
void story_end_deferred(struct story *s);

/* Drops repeated lines, sorts the rest by the time of their records, and sets `first` for the lines
 * about one record. */
void story_join_lines(struct story *s);

/* Sets `send`, and gives such a record the `first` of the one that was refused. Only the file of
 * actions tells that of an edited record. */
void story_join_sends(struct story *s);

/* Finds the original, the owner and the state of each copy. A record whose value comes again after
 * a dead letter gets the `first` of the original. */
void story_match_copies(struct story *s);

/* Sorts the facts as they happened, and sets `at_ms` and `is_step`. */
void story_sort(struct story *s);

/* After story_sort: sets `is_duplicate`. */
void story_drop_duplicates(struct story *s);

/* story_retrying.c: sets `waits_for`. */
void story_find_waiting(struct story *s);

void story_find_refusals(struct story *s);

/* story_retries.c: fills `retries`. */
void story_find_retries(struct story *s);

/* Gives a refusal the error, the cause and the summary of a fact that has details. */
void story_take_error(struct story *s, struct refusal *r, const struct fact *f);

/* A loop over the facts within STORY_NEAR places of the fact at `at`. */
#define STORY_EACH_NEAR(i, s, at) STORY_EACH_WITHIN(i, s, at, STORY_NEAR)

/* The same for a failure or a copy. Unless the order has very many of these, it reaches much
 * further, so that the events of an order's items do not hide what became of a refusal. */
#define STORY_EACH_IN_REACH(i, s, at) STORY_EACH_WITHIN(i, s, at, (s)->reach)

#define STORY_EACH_WITHIN(i, s, at, n) \
    for (size_t i = (at)-MIN((at), (n)); (i) < MIN((s)->facts.count, (at) + (n) + 1); (i)++)

/* True if the service of this failure has taken the fact at this place. */
bool story_has_refuser_taken(const struct story *s, const struct fact *failure, size_t at);

/* True if this record or dead letter is what the action has sent again. */
bool story_send_is_of(const struct action *send, const struct fact *f);

/* True if a record has the value of a dead letter or of its original, and came after both. */
bool story_is_resend(const struct fact *record, const struct fact *letter);

/* True if the service of a dead letter has taken the traced record at this place. If the service is
 * not known, all that may be meant must have. */
bool story_has_taken(const struct story *s, const struct fact *letter, size_t record);

/* True if the commits of the service of a dead letter are known. Those of a share group are not. */
bool story_follows_owner(const struct story *s, const struct fact *letter);

/* refusal_twins.c: sets `twins` and `other_refusers`, once all refusals have their state. */
void story_find_twins(struct story *s);

/* refusal_turns.c: sets `turn` and `earlier`, likewise. */
void story_find_turns(struct story *s);
