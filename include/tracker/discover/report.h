#pragma once

#include "base/strbuf.h"
#include "tracker/discover/found.h"

/* The result of discovery as text: the settings, and a summary for a person. Pure. */

/* ---- print.c ---- */

/* Appends a name that comes from Kafka, printable and shortened. */
void discovery_add_name(struct strbuf *out, const char *name);

bool discovery_has_schemas(const struct discovery *d);

/* Appends the settings of a trace as YAML, with a comment on each guess. `connection` is the YAML
 * of the other sections. */
void discovery_print(const struct discovery *d, const char *connection, struct strbuf *yaml);

/* Appends a line such as "3 topics with orders, 3 services, 2 dead letter topics". */
void discovery_summarize(const struct discovery *d, struct strbuf *out);

/* Returns what to do about a topic whose records lack their schema, or NULL if they do not. */
const char *discovery_schema_advice(const struct discovery *d, const struct found_topic *t);

/* Appends lines that say what the cluster has, for a discovery that found no orders. */
void discovery_explain_failure(const struct discovery *d, struct strbuf *out);

/* ---- summary.c ---- */

/* Returns an order that has taken the usual steps, or NULL if no order was read. */
const struct found_order *discovery_example(const struct discovery *d);

/* Appends a line for each thing that the routes lack, such as a topic that was left out. */
void discovery_tell_omissions(const struct discovery *d, struct strbuf *out);

/* Appends a line that names the fields which the settings give to the page, if there are any. */
void discovery_tell_fields(const struct discovery *d, struct strbuf *out);
