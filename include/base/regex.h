#pragma once

#include <regex.h>
#include <stddef.h>

/* Returns true if the text matches an extended regular expression. Case is ignored. `parts` gets
 * the whole match and the first groups, `count` in all, as regexec(3) gives them; or it is NULL. */
bool regex_matches(const char *text, const char *form, regmatch_t *parts, size_t count);

/* A static variable for an expression that is used often: compiling takes far longer than matching.
 * Set only `form`. */
struct regex_kept {
    const char *form;
    bool is_compiled;
    regex_t regex;
};

/* Matches as regex_matches does. The first call compiles the expression, which is never freed. */
bool regex_kept_matches(const char *text, struct regex_kept *kept);
