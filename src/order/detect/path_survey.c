#include "order/detect/path_survey.h"

#include <string.h>

#include "base/json_embedded.h"
#include "base/json_reader.h"
#include "base/utf8.h"
#include "order/detect/order_detect.h"
#include "base/stable_hash.h"

#define PLACES_MAX_BYTES 32768 /* there is no end of places when names are ids */
#define MANY_KEYS        20

static void note_place(void *survey, const char *pointer, const struct json_node *,
                       const struct avro_node *)
{
    struct path_survey *s = survey;
    LOCAL_STRBUF path = {0}, line = {0};

    if (s->places.len >= PLACES_MAX_BYTES)
        return;
    order_path_add(&path, pointer);
    printable_add(&line, path.data, path.len, SIZE_MAX);
    strbuf_addc(&line, '\n');
    for (const char *p = strbuf_text(&s->places); *p; p = strchr(p, '\n') + 1)
        if (strncmp(p, line.data, line.len) == 0)
            return;
    strbuf_adds(&s->places, line.data);
}

static void note_places(struct path_survey *s, const struct order_format *f,
                        const struct json_node *root, struct arena *arena)
{
    json_embedded_open_all(root, arena);
    for (int path = 0; path < ORDER_PATH_COUNT; path++) {
        const struct json_node *n = json_embedded_find(root, &f->paths[path], arena);

        s->has_place[path] |= n && n->kind != JSON_OBJECT && n->kind != JSON_ARRAY;
        s->has_flag |=
            path == ORDER_PATH_STATUS && n && (n->kind == JSON_TRUE || n->kind == JSON_FALSE);
    }
    order_walk(root, NULL, note_place, s);
}

static void note_id(struct path_survey *s, const struct message *m, const char *id)
{
    uint64_t hash = stable_hash(0, id, strlen(id));
    uint64_t key = m->key ? stable_hash(0, m->key, m->key_len) : s->last_key + 1;

    if (s->with_first_id == 0)
        s->first_id = hash;
    if (hash != s->first_id)
        return;
    s->with_first_id++;
    s->with_other_key += key != s->last_key;
    s->last_key = key;
}

bool path_survey_has_one_id(const struct path_survey *s)
{
    return s->with_first_id == s->objects && s->with_other_key >= MANY_KEYS;
}

void path_survey_add(struct path_survey *s, const struct order_format *f, const struct message *m,
                     const struct order_facts *facts, struct arena *arena)
{
    struct order_format with_headers = *f;
    struct order_facts unused;
    const struct json_node *root;
    bool lacks_any = false;

    if (!order_kind_has_paths(f->kind) || !m->value || !facts->is_decoded)
        return;
    s->objects++;
    if (facts->id)
        note_id(s, m, facts->id);
    s->has_value[ORDER_PATH_ID] |= facts->id != NULL;
    s->has_value[ORDER_PATH_TIME] |= facts->time_ms >= 0;
    s->has_value[ORDER_PATH_STATUS] |= facts->status != NULL;
    s->has_value[ORDER_PATH_CUSTOMER] |= facts->customer != NULL;
    s->has_value[ORDER_PATH_TOTAL] |= facts->total != NULL;
    s->has_value[ORDER_PATH_CURRENCY] |= facts->currency != NULL;
    s->has_value[ORDER_PATH_PART] |= facts->part != NULL;
    s->has_value[ORDER_PATH_NUMBER] |= facts->number != NULL;
    for (int path = 0; path < ORDER_PATH_COUNT; path++)
        lacks_any |= path_survey_is_unmatched(s, f, (enum order_path)path);
    with_headers.reads_headers = true;
    root = lacks_any ? order_object(&with_headers, m, arena, &unused, NULL) : NULL;
    if (root)
        note_places(s, f, root, arena);
}

bool path_survey_is_unmatched(const struct path_survey *s, const struct order_format *f,
                              enum order_path path)
{
    bool is_set = f->paths[path].count > 0 || (path == ORDER_PATH_STATUS && f->status_list);

    return is_set && s->objects > 0 && !s->has_value[path];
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
