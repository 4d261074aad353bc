#pragma once

#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "kafka/schemas/schema_registry.h"
#include "order/order_format.h"
#include "settings/field_list.h"

/* How the records of the topic are read, by the section `order` of the settings. A trace has a
 * format for each topic, and uses only the registry. Begins zeroed. */
struct format {
    struct order_format orders;
    struct field_list fields;         /* of monitor.fields, which the journal may have to keep */
    struct schema_registry *registry; /* for Avro and Protobuf */
    struct schema_server server;
    struct order_schema descriptors; /* order.descriptor_file */
};

/* Returns the format with which --discover finds the schema of any record that has one. */
enum order_kind format_for_any(const struct config *cfg);

/* Returns -1 with ERR_USAGE if this build cannot read the format, or its files are wrong; else
 * 0. */
int format_check(const struct config *cfg, struct err *e);

/* `log` is borrowed; NULL: outages of the registry are not logged. Returns 0, or -1 with `e`. */
int format_open(struct format *f, const struct config *cfg, int wake_fd, const struct log *log,
                struct err *e);

/* Opens it for --preflight, and reports whether the schema registry answers, if one is needed.
 * Returns false if records cannot be read; close `f` in either case. */
bool format_open_checked(struct format *f, const struct config *cfg, struct preflight_report *r);

void format_close(struct format *f);
