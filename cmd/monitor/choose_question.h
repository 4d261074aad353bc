#pragma once

#include "options.h"

/* Finds the question in what people have typed:
 *
 *     monitor --refused       by its option
 *     monitor refused         by its name
 *     monitor 1007            any other word is searched for, as with `monitor order 1007`
 *     monitor --dismiss 1007  the words right after an action are its orders
 *
 * A word without dashes may also be a journal, as it has always been. It is one if such a file
 * exists, if it looks like a path or a journal's name, or if an option has chosen the question. */

/* Sets `question` and `events`, and rewrites `words` so that they have the question as an option.
 * `cfg` is NULL if the settings could not be read. Returns 0, or -1 with ERR_USAGE. */
int words_choose(struct options *o, const struct config *cfg, struct err *e);

/* In `monitor WORD --json`, the word is a journal that may appear later, unless an order has this
 * id. For such a command line, returns true with the options of that search. They borrow from `o`,
 * except for `words`, `events` and `sources`, which the caller frees. */
bool words_as_search(const struct options *o, const struct config *cfg, struct options *search);

/* True if a word without dashes names a journal, whatever else was typed. `cfg` may be NULL. */
bool words_is_journal(const char *word, const struct config *cfg);

/* Says on standard error if a word has become a journal only because of the options. A question
 * that may wait for its journal, as --check and the screen do, stays silent. */
void words_warn_of_journals(const struct options *o, const struct config *cfg);

/* Explains a failed command such as `monitor dismiss 1007`. Returns -1 with an error of `kind` if
 * the first word is an option without its dashes, and otherwise 0. `words` may be NULL. */
int words_refuse_option(const char *words, enum err_kind kind, struct err *e);

/* Returns a word that is taken for a journal although it does not look like one, or NULL. */
const char *words_doubtful_journal(const struct options *o);

/* True if the command line names a journal. Call it before words_choose. */
bool words_name_journal(const struct options *o, const struct config *cfg);
