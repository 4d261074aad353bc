#pragma once

/* What is wrong with the settings. Loading continues after a mistake, so that the user learns of
 * all lines to change at once, and not of one with each start. */

#include "base/array.h"
#include "base/err.h"

#define UPGRADE_ADVICE "; after an upgrade, see docs/upgrading.md"

enum { MISTAKES_MAX = 1000 }; /* a file with more is not read to its end */

/* Begins zeroed. */
struct mistakes {
    ARRAY(char *) lines;
    ARRAY(const char *) doubted; /* the keys that may lack the value which the user has meant */
    bool doubts_all;
    bool suggests_upgrade; /* an earlier version may have accepted one of the lines */
};

/* Adds the mistake `e` in the setting `name`, as the user has spelled it. NULL stands for a mistake
 * that may hide any setting, such as one in the syntax of a file. */
void mistakes_add(struct mistakes *m, const char *name, const struct err *e);

/* Adds a broken rule between settings, whose text must name their keys. It is left out if one of
 * these has a mistake of its own, because correcting that may satisfy the rule. */
void mistakes_add_rule(struct mistakes *m, const struct err *e);

/* Returns 0 if there is no mistake, or -1 with the first one as ERR_USAGE. */
int mistakes_first(const struct mistakes *m, struct err *e);

/* The same, but several mistakes would not fit into `e`. It prints these on standard error, each
 * after the name of the `program`, and `e` gets the line that ends the list. */
int mistakes_report(const struct mistakes *m, const char *program, struct err *e);

void mistakes_release(struct mistakes *m);
