#include "order/path_survey.h"

#include <string.h>

#include "base/json_reader.h"
#include "base/utf8.h"

#define PLACES_MAX_BYTES 32768 /* there is no end of places when names are ids */

static void note_place(struct path_survey *s, const struct strbuf *place)
{
    const char *line = strbuf_text(&s->places);

    for (; *line; line = strchr(line, '\n') + 1)
        if (strncmp(line, place->data, place->len) == 0 && line[place->len] == '\n')
            return;
    strbuf_addf(&s->places, "%s\n", place->data);
}

/* Recursive, but not deeper than a path can be long. Of an array, the first element is enough. */
static void note_below(struct path_survey *s, const struct json_node *parent, struct strbuf *place)
{
    size_t outer = place->len;

    for (const struct json_node *n = parent->child; n && s->places.len < PLACES_MAX_BYTES;
         n = parent->kind == JSON_OBJECT ? n->next : NULL) {
        strbuf_adds(place, outer > 0 ? "." : "");
        if (parent->kind == JSON_OBJECT)
            printable_add(place, n->name, n->name_len, JSON_PATH_MAX_BYTES);
        else
            strbuf_addc(place, '0');
        if (place->len > 0 && place->len <= JSON_PATH_MAX_BYTES) {
            if ((n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0)
                note_place(s, place);
            note_below(s, n, place);
        }
        strbuf_cut(place, outer);
    }
}

void path_survey_add(struct path_survey *s, const struct order_format *f, const struct message *m,
                     const struct order_facts *facts, struct arena *arena)
{
    struct order_format with_headers = *f;
    struct order_facts unused;
    const struct json_node *root;
    LOCAL_STRBUF place = {0};
    bool lacks_any = false;

    if ((f->kind != ORDER_JSON && f->kind != ORDER_AVRO) || !m->value || !facts->is_decoded)
        return;
    s->objects++;
    s->has_value[ORDER_PATH_ID] |= facts->id != NULL;
    s->has_value[ORDER_PATH_TIME] |= facts->time_ms >= 0;
    s->has_value[ORDER_PATH_STATUS] |= facts->status != NULL;
    s->has_value[ORDER_PATH_CUSTOMER] |= facts->customer != NULL;
    s->has_value[ORDER_PATH_TOTAL] |= facts->total != NULL;
    s->has_value[ORDER_PATH_CURRENCY] |= facts->currency != NULL;
    for (int path = 0; path < ORDER_PATH_COUNT; path++)
        lacks_any |= path_survey_is_unmatched(s, f, (enum order_path)path);
    with_headers.reads_headers = true;
    root = lacks_any ? order_object(&with_headers, m, arena, &unused, NULL) : NULL;
    if (root)
        note_below(s, root, &place);
}

bool path_survey_is_unmatched(const struct path_survey *s, const struct order_format *f,
                              enum order_path path)
{
    return f->paths[path].count > 0 && s->objects > 0 && !s->has_value[path];
}

void path_survey_spell(const struct json_path *path, struct strbuf *out)
{
    for (size_t i = 0; i < path->count; i++) {
        strbuf_adds(out, i > 0 ? "." : "");
        printable_add(out, path->names + path->steps[i].at, path->steps[i].len,
                      JSON_PATH_MAX_BYTES);
    }
}

void path_survey_release(struct path_survey *s)
{
    strbuf_release(&s->places);
    *s = (struct path_survey){0};
}
