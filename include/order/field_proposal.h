#pragma once

#include "base/json_reader.h"
#include "base/strbuf.h"

/* Finds the places in orders that a support desk may want to see on the monitor's page: the
 * customer's name and e-mail address, the items, and the tracking number. They are personal data
 * and a guess by their names, so --detect proposes them only as a comment. Pure. */

#define FIELD_PROPOSAL_KINDS 4

/* Begins zeroed. */
struct field_proposal {
    char paths[FIELD_PROPOSAL_KINDS][100]; /* the shortest one of each kind; "": none */
};

/* Looks at one order. */
void field_proposal_add(struct field_proposal *p, const struct json_node *object);

/* Appends the section `monitor` as comments of YAML; nothing if no place was found. */
void field_proposal_write(const struct field_proposal *p, struct strbuf *yaml);
