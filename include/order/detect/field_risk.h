#pragma once

#include "base/strbuf.h"
#include "order/detect/order_choice.h"

/* Decides whether discovery may put a field of the records on the page without asking. Pure. */

enum field_risk {
    FIELD_HARMLESS,  /* it is turned on */
    FIELD_UNKNOWN,   /* it is offered as a comment */
    FIELD_SENSITIVE, /* likewise: it may tell of a person's health, beliefs or money */
    FIELD_SECRET,    /* a card number, a password or a token, which is not even offered */
};

/* What the name of a field says. */
enum field_meaning {
    FIELD_MEANS_UNKNOWN,
    FIELD_MEANS_PLAIN,   /* such as a country or a tracking number */
    FIELD_MEANS_CONTACT, /* such as a phone number, which may be anybody's */
    FIELD_MEANS_CONTENT, /* such as an article or a reason, which tells much in a pharmacy */
};

/* `is_group` says that the field is wanted because it has few values. What other fields say
 * does not count here. */
enum field_risk field_risk_of(const struct order_fields *all, const struct order_field *f,
                              enum field_meaning meaning, bool is_group);

/* True if the name of a field or a topic has a word about health. */
bool field_risk_speaks_of_health(const char *name);

/* Whose contact a field has, by its path. */
enum field_owner {
    FIELD_OF_UNKNOWN,
    FIELD_OF_ORDER, /* it is a member of the order itself */
    FIELD_OF_PARTY, /* the customer or the recipient */
    FIELD_OF_OTHER, /* a branch, a carrier or the like */
};

enum field_owner field_risk_owner(const struct order_fields *all, const struct order_field *f);

/* Appends the small letters and digits of a part of a path, with `gap` between its words. */
void field_words_add(struct strbuf *out, const char *text, const char *gap);

/* True if a word of the path is in the list. */
bool field_words_have(const char *pointer, const char *list);
