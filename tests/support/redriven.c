#include "support/redriven.h"

#include <stdio.h>
#include <string.h>

#include "record/record_id.h"

const struct header *redriven_headers(const struct message *m, const char *first)
{
    static char text[RECORD_ID_SIZE];
    static struct header headers[REDRIVEN_HEADERS] = {{"dlq.replay-count", "1", 1}};
    const struct message content = {.topic = "any",
                                    .key = m->key,
                                    .key_len = m->key_len,
                                    .value = m->value,
                                    .value_len = m->value_len};
    const struct record_id id = record_id_of(&content);

    snprintf(text, sizeof(text), "%s%s", first, strrchr(id.text, '/'));
    headers[1] = (struct header){RECORD_ID_HEADER, text, strlen(text)};
    return headers;
}
