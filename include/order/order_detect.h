#pragma once

#include "base/strbuf.h"
#include "order/order_format.h"

/* Finds out from some records of a topic which order.format and paths fit them. */
struct order_detect;

struct order_detect *order_detect_new(void);
void order_detect_free(struct order_detect *d);

/* Looks at one record. */
void order_detect_add(struct order_detect *d, const struct message *v);

enum order_detect_result {
    ORDER_DETECT_NOTHING,  /* there were no records, or only null values */
    ORDER_DETECT_BUILTIN,  /* the records are orders of the built-in format, good or broken */
    ORDER_DETECT_PROPOSAL, /* the settings have to be changed */
    ORDER_DETECT_NO_ID,    /* they have, but only the user knows where the id is */
};

/* Appends the findings as lines of YAML: comments, and for ORDER_DETECT_PROPOSAL the section
 * `order` of a config.yaml. For ORDER_DETECT_NO_ID, `places` says what could be the id, as the last
 * line does. `topic` is for the text. The schema registry with which Avro was read becomes a part
 * of the settings if it is needed. */
enum order_detect_result order_detect_report(struct order_detect *d, const char *topic,
                                             const char *registry_url, const char *registry_ca_file,
                                             struct strbuf *yaml, struct strbuf *places);

/* A time whose name has less is often that of the order, the same in all of its events. */
#define ORDER_NAMES_EVENT_TIME 60

/* Returns how well the value at a JSON Pointer serves for `path`: about 100 for a name that says
 * it, 0 if it does not. Case, _ and - do not matter. Names of envelopes, such as payload, do not
 * count. Pure. */
double order_names_score(enum order_path path, const char *pointer);

/* True if the name of an amount says that it is in cents, or in another smallest unit. Pure. */
bool order_names_is_cents(const char *pointer);
