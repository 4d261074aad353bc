#pragma once

#include <stddef.h>
#include <stdint.h>

/* The technical log as a port: an entry is an event with named fields. The implementation decides
 * where entries go and which levels are written. The events are in record/log/log_event.h. */

enum log_level { LOG_DEBUG, LOG_INFO, LOG_WARN, LOG_ERROR };

enum log_field_kind { LOG_FIELD_TEXT, LOG_FIELD_INT, LOG_FIELD_JSON };

struct log_field {
    const char *name; /* NULL: `text` is a JSON object whose members are the fields */
    enum log_field_kind kind;
    const char *text; /* of LOG_FIELD_TEXT, or a JSON value */
    int64_t integer;  /* of LOG_FIELD_INT */
};

/* What happened. Must be static: the log may keep a pointer to it. */
struct log_event {
    const char *name; /* stable, for programs */
    enum log_level level;
    const char *message;         /* for people, may change */
    const struct log_event *end; /* if this event begins an outage; otherwise NULL */
    bool has_own_words;          /* its error is known to quote neither a handler nor an order */
};

struct log_entry {
    enum log_level level; /* usually that of the event */
    const struct log_event *event;
    const char *error; /* NULL if none */
    const struct log_field *fields;
    size_t field_count;
};

/* `write` borrows the entry during the call. Not thread-safe. */
struct log {
    void (*write)(void *self, const struct log_entry *entry);
    void *self;
};

extern const char *const log_level_names[]; /* by level: "DEBUG" and so on */

/* Writes an entry; what follows `log` are its members, in their order. */
#define log_emit(log, ...) (log)->write((log)->self, &(const struct log_entry){__VA_ARGS__})

#define LOG_TEXT(field, value) \
    ((struct log_field){.name = (field), .kind = LOG_FIELD_TEXT, .text = (value)})
#define LOG_INT(field, value) \
    ((struct log_field){.name = (field), .kind = LOG_FIELD_INT, .integer = (value)})
/* Like LOG_TEXT, but with a NULL value the entry has no such field. */
#define LOG_TEXT_IF_ANY(field, value) ((value) ? LOG_TEXT(field, value) : LOG_JSON(NULL, "{}"))
#define LOG_JSON(field, value) \
    ((struct log_field){.name = (field), .kind = LOG_FIELD_JSON, .text = (value)})
