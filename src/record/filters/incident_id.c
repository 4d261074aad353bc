#include "record/filters/incident_id.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/rfc3339.h"

#define EXAMPLE "20261228-1405-3fa2c1"

struct incident_id_text incident_id_write(struct incident_id id)
{
    struct incident_id_text out;
    char t[RFC3339_SIZE];

    rfc3339_format(id.began_ms, t);
    snprintf(out.text, sizeof(out.text), "%.4s%.2s%.2s-%.2s%.2s-%06" PRIx32, t, t + 5, t + 8,
             t + 11, t + 14, id.subject & INCIDENT_SUBJECT_MASK);
    return out;
}

bool incident_id_read(const char *text, struct incident_id *id)
{
    char time[RFC3339_SIZE];

    if (strlen(text) != strlen(EXAMPLE))
        return false;
    snprintf(time, sizeof(time), "%.4s-%.2s-%.2sT%.2s:%.2s:00Z", text, text + 4, text + 6, text + 9,
             text + 11);
    id->subject = (uint32_t)strtoul(text + 14, NULL, 16);
    return rfc3339_parse(time, strlen(time), &id->began_ms) == 0 &&
           strcasecmp(incident_id_write(*id).text, text) == 0;
}
