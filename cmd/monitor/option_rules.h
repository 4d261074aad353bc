#pragma once

#include "options.h"

/* The rules that single questions have for their options, beyond the list of those that they take.
 * Each returns 0, or -1 with ERR_USAGE. */

int check_screen(const struct options *o, struct err *e);
int check_causes(const struct options *o, struct err *e);
int check_report(const struct options *o, struct err *e);
int check_dismissal(const struct options *o, struct err *e);
int check_closing(const struct options *o, struct err *e);
int check_has_order(const struct options *o, struct err *e);
