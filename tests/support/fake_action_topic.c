#include "support/fake_action_topic.h"

#include <stdlib.h>
#include <string.h>

void fake_action_topic_add(struct fake_action_topic *t, const char *key, const char *value)
{
    const struct message m = {.offset = (int64_t)t->records.count,
                              .timestamp_ms = clock_wall_ms(t->clock),
                              .key = arena_strdup(&t->arena, key),
                              .key_len = key ? strlen(key) : 0,
                              .value = arena_strdup(&t->arena, value),
                              .value_len = value ? strlen(value) : 0};

    *array_add(&t->records) = m;
}

size_t fake_action_topic_count(const struct fake_action_topic *t, const char *text)
{
    size_t count = 0;

    ARRAY_EACH (m, &t->records)
        count += m->value && strstr(m->value, text);
    return count;
}

void fake_action_topic_release(struct fake_action_topic *t)
{
    free(t->records.items);
    free(t->members.items);
    arena_release(&t->arena);
}

static int find_offsets(void *self, int64_t wall_ms, struct action_topic_offsets *out, struct err *)
{
    const struct fake_action_topic *t = ((struct fake_action_client *)self)->topic;

    *out = (struct action_topic_offsets){t->first, (int64_t)t->records.count, -1};
    for (int64_t offset = out->end; offset-- > t->first;)
        if (t->records.items[offset].timestamp_ms > wall_ms)
            out->first_newer = offset;
    return 0;
}

static enum action_topic_read read_record(void *self, int64_t offset, int, struct message *m,
                                          struct err *e)
{
    const struct fake_action_client *c = self;
    int64_t end = (int64_t)c->topic->records.count;

    if (c->cannot_read) {
        err_set(e, ERR_USAGE, "no READ permission");
        return ACTION_TOPIC_ERROR;
    }
    m->offset = offset < c->topic->first || offset > end ? c->topic->first : offset;
    if (m->offset == end)
        return ACTION_TOPIC_END;
    *m = c->topic->records.items[m->offset];
    return ACTION_TOPIC_RECORD;
}

static int64_t write_records(void *self, const char *key, const struct strbuf *lines, struct err *e)
{
    const struct fake_action_client *c = self;
    char *rest = arena_strdup(&c->topic->arena, lines->data);

    if (c->cannot_write)
        return err_set(e, ERR_USAGE, "no WRITE permission");
    while (rest && *rest)
        fake_action_topic_add(c->topic, key, strsep(&rest, "\n"));
    if (c->loses_reports)
        return err_set(e, ERR_RUNTIME, "timed out");
    return (int64_t)c->topic->records.count;
}

static int list_members(void *self, struct group_members *out, struct err *e)
{
    const struct fake_action_client *c = self;

    if (c->cannot_list)
        return err_set(e, ERR_RUNTIME, "no DESCRIBE permission");
    ARRAY_EACH (m, &c->topic->members)
        *array_add(out) = *m;
    out->is_rebalancing = c->topic->members.is_rebalancing;
    return 0;
}

struct action_topic fake_action_topic_port(struct fake_action_client *c)
{
    return (struct action_topic){c, find_offsets, read_record, write_records, list_members};
}
