#pragma once

#include "base/array.h"
#include "base/strbuf.h"
#include "order/detect/field_risk.h"
#include "settings/field_list.h"

/* Proposes monitor.fields: why an order has failed, what identifies a caller, and what has so few
 * values that failures may have it in common. field_risk.h says which of them are turned on.
 * Pure. */

enum field_use {
    FIELD_FINDS = 1,  /* a reason, or what a caller knows */
    FIELD_GROUPS = 2, /* it has few values */
    FIELD_LISTS = 4,  /* the items, which the page only shows */
};

struct proposed_field {
    size_t rank, arrival; /* the first ones are proposed if there are too many */
    enum field_risk risk; /* never FIELD_SECRET */
    enum field_meaning meaning;
    char name[FIELD_NAME_SIZE];
    char path[JSON_PATH_MAX_BYTES + 1];
};

/* Begins zeroed. */
struct field_proposal {
    ARRAY(struct proposed_field) fields;
    bool has_contact;     /* of the customer or the recipient */
    bool is_about_health; /* the name of a field says so; the caller adds those of the topics */
};

/* True if the name at a JSON Pointer is that of a field which may be proposed for each element of
 * an array. */
bool field_proposal_knows(const char *pointer);

/* Adds the fields of one topic that have one of the `uses`. It needs order_choice_set_id. `status`
 * is the path of the field with the status, or NULL. */
void field_proposal_add(struct field_proposal *p, const struct order_fields *all,
                        const char *status, unsigned uses);

/* Turns one of its fields on, and puts it first, so that there is room for it. */
void field_proposal_insist(struct field_proposal *p, struct proposed_field *field);

/* Appends the value of the setting with the harmless fields, and its names with commas between
 * them. */
void field_proposal_write(const struct field_proposal *p, struct strbuf *setting,
                          struct strbuf *names);

/* Appends a comment that offers the other fields, if there are any. */
void field_proposal_offer(const struct field_proposal *p, struct strbuf *yaml);

void field_proposal_release(struct field_proposal *p);
