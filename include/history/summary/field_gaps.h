#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/filters/selection.h"

/* Where the journal lacks the values of monitor.fields. Whoever asks by such a field must not read
 * that there is no such order. Pure. */

struct field_gaps {
    unsigned empty_fields; /* a bit for each field that no order has */
    int64_t bare_orders;   /* that have no field at all */
};

/* Appends a sentence, without its full stop, about what a search could not look into; or
 * nothing. */
void field_gaps_explain(const struct field_gaps *gaps, const struct field_list *fields,
                        struct strbuf *out);

/* Returns 0, or -1 with ERR_RUNTIME if the selection asks for a field that no order has. */
int field_gaps_check(const struct field_gaps *gaps, const struct selection *s, struct err *e);
