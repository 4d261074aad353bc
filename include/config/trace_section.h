#pragma once

#include "base/err.h"
#include "base/strbuf.h"
#include "settings/trace_settings.h"

/* The section `trace` of a settings file. Its keys repeat for each topic, so they are not in the
 * table of key.h, and neither a variable nor an option sets them:
 *
 *     trace:
 *       endings: guessed
 *       topics:
 *         orders: {id_path: orderId, status: created}
 *       retry_topics:
 *         orders-retry: {source: orders}
 *       dead_letter_topics:
 *         orders-dlt: {source: orders, service: billing}
 *       ignore_topics: [orders-retry-requests]
 *       ignore_groups: [console-consumer-*]
 *       groups: [my-streams-app]
 *       confirmed_statuses:
 *         orders: [created, cancelled]
 *
 * load.c walks the YAML and calls these functions. Those with `e` fail with ERR_USAGE. */

#define TRACE_SECTION   "trace"
#define TRACE_CONFIRMED "confirmed_statuses"

struct config;

/* What a key directly under `trace` holds. */
struct trace_part {
    enum topic_role role;      /* topics of this role, */
    struct trace_names *names; /* or, unless this is NULL, a list of names, */
    bool *flag;                /* or, unless this is NULL, true or false, */
    bool is_endings;           /* or a text for trace_section_set_endings, */
    bool is_confirmed;         /* or a list for each topic: see trace_section_add_confirmed */
};

/* Returns 0 with the part that `key` names, or -1 if it names none. */
int trace_section_part(struct trace_settings *s, const char *key, struct trace_part *part,
                       struct err *e);

/* Returns 0, or -1 if the text is neither "guessed" nor "confirmed". */
int trace_section_set_endings(struct trace_settings *s, const char *text, struct err *e);

/* Adds an entry to `confirmed_statuses`. Returns the list to fill, or NULL if the name of the topic
 * is not allowed or was given before. */
struct trace_names *trace_section_add_confirmed(struct trace_settings *s, const char *topic,
                                                struct err *e);

/* Adds a topic. Returns 0, or -1 if the name is not allowed or was given before. */
int trace_section_add_topic(struct trace_settings *s, const char *name, enum topic_role role,
                            const char *origin, struct err *e);

/* Returns the list to fill if that key of the topic that was added last is a list, or else NULL. */
struct trace_names *trace_section_list(struct trace_settings *s, const char *key);

/* Sets another key of the topic that was added last. If `text` is NULL, only the key is checked.
 * Returns 0, or -1 for a wrong key or value. */
int trace_section_set(struct trace_settings *s, const char *key, const char *text, struct err *e);

/* Checks the topics against each other and against the other sections. Returns 0 or -1. */
int trace_section_check(const struct config *cfg, struct err *e);

/* True if the monitor ignores the end of the topic's list `final`. Released versions take such a
 * list, so it is no error. */
bool trace_section_cuts_final(const struct trace_topic *t);

/* Appends the section as YAML for load_file; nothing if it has no topics. */
void trace_section_print(const struct trace_settings *s, struct strbuf *out);

/* Appends "[a, b]". */
void trace_section_print_list(const struct trace_names *list, struct strbuf *out);

/* Appends all keys, for --help all. */
void trace_section_help(struct strbuf *out);
