#pragma once

/* Words that depend on a count. These are macros, so that they take a count of any type. */

/* For "%d order%s". */
#define PLURAL_S(count) ((count) == 1 ? "" : "s")

/* ONE_OR_MANY(count, " is", "s are") */
#define ONE_OR_MANY(count, one, many) ((count) == 1 ? (one) : (many))
