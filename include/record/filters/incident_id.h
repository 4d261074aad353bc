#pragma once

#include <stdint.h>

/* The id of an incident, as in "20261228-1405-3fa2c1": the minute of its beginning in UTC, and a
 * hash of its kind and subject. Links in chats have it, so its form must not change. Pure. */

#define INCIDENT_SUBJECT_MASK 0xffffffU

struct incident_id {
    int64_t began_ms;
    uint32_t subject;
};

struct incident_id_text {
    char text[24];
};
struct incident_id_text incident_id_write(struct incident_id id);

/* Returns false if the text is no id. */
bool incident_id_read(const char *text, struct incident_id *id);
