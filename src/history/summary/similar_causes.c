#include "history/summary/similar_causes.h"

#include "record/letters/cause_shape.h"

struct family {
    const char *shape; /* NULL while it has too few causes */
    size_t causes;
};

static void *get_at_service(struct hash_table *t, const char *service, const char *text,
                            size_t size)
{
    LOCAL_STRBUF key = {0};

    strbuf_addf(&key, "%s\n%s", service ? service : "", text);
    return hash_table_get(t, key.data, key.len, size);
}

void similar_causes_add(struct similar_causes *s, const char *service, const char *cause,
                        struct arena *arena)
{
    struct family **known = get_at_service(&s->by_cause, service, cause, sizeof(struct family *));
    char shape[CAUSE_SIZE];

    if (*known)
        return;
    cause_shape(shape, cause);
    *known = get_at_service(&s->by_shape, service, shape, sizeof(struct family));
    if (++(*known)->causes != SIMILAR_CAUSES_MIN)
        return;
    (*known)->shape = arena_strdup(arena, shape);
    s->has_any = true;
}

const char *similar_causes_shape(struct similar_causes *s, const char *service, const char *key)
{
    struct family **known;
    char shape[CAUSE_SIZE];

    if (!s->has_any)
        return NULL;
    known = get_at_service(&s->by_cause, service, key, sizeof(struct family *));
    if (!*known) {
        cause_shape(shape, key);
        *known = get_at_service(&s->by_shape, service, shape, sizeof(struct family));
    }
    return (*known)->shape;
}

void similar_causes_release(struct similar_causes *s)
{
    hash_table_release(&s->by_cause);
    hash_table_release(&s->by_shape);
}
