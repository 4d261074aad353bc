#pragma once

#include <stdint.h>

#include "base/json_writer.h"

/* The member `paused` of a line of metrics: a person has paused the tracker. Times are wall clock.
 * Pure. */

struct cJSON;

struct pause_report {
    int64_t since_ms;
    int64_t until_ms; /* 0: the tracker is not paused */
    char by[101];     /* "": not known */
    char note[201];   /* its beginning; "": there is none */
};

/* Writes that member of the metadata, if the tracker is paused. */
void pause_report_write(const struct pause_report *p, struct json_writer *w);

void pause_report_read(struct pause_report *p, const struct cJSON *metadata);
