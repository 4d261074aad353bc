#pragma once

#include "base/json_writer.h"
#include "history/summary/common_values.h"
#include "story/story.h"

/* The fields of monitor.fields in the reports. Pure. */

/* Writes the member `fields` with the latest value of each; nothing without the setting. */
void fields_report_put(struct json_writer *w, const struct field_list *fields, const char *names);

/* Appends a line for each value, such as "Provider is adyen in 31 of 32, and in 18 % of the
 * others". The first line begins with `title`, and the others with as many blanks. */
void fields_report_common(const struct common_values *common, const char *title,
                          struct strbuf *out);

/* Writes the same as the member `common`. */
void fields_report_put_common(struct json_writer *w, const struct common_values *common);

/* What the events of an order have said so far. It begins zeroed. */
struct field_history {
    struct field_state {
        struct strbuf value;
        bool is_json;
        const struct fact *from;
    } fields[FIELD_LIST_MAX];
};

/* Takes the next event, whose line has been read, and writes its members `why` and `changes`;
 * nothing without the setting. */
void fields_report_put_event(struct json_writer *w, struct field_history *h, const struct story *s,
                             const struct fact *f);
void field_history_release(struct field_history *h);
