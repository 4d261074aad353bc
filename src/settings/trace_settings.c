#include "settings/trace_settings.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/mem.h"

void trace_names_add(struct trace_names *names, const char *name, size_t len)
{
    names->items = mem_realloc_array(names->items, names->count + 1, sizeof(*names->items));
    names->items[names->count++] = mem_strndup(name, len);
}

void trace_names_add_once(struct trace_names *names, const char *name)
{
    if (!trace_names_has(names, name))
        trace_names_add(names, name, strlen(name));
}

void trace_names_split(struct trace_names *names, const char *list)
{
    const char *name;
    size_t len;

    while (list_next(&list, &name, &len))
        if (len > 0)
            trace_names_add(names, name, len);
}

void trace_names_join(const struct trace_names *names, struct strbuf *out)
{
    for (size_t i = 0; i < names->count; i++)
        strbuf_addf(out, "%s%s", i > 0 ? ", " : "", names->items[i]);
}

bool trace_names_has(const struct trace_names *names, const char *name)
{
    for (size_t i = 0; i < names->count; i++)
        if (strcmp(names->items[i], name) == 0)
            return true;
    return false;
}

size_t trace_names_find_new(const struct trace_names *names, const struct trace_names *known)
{
    size_t i = 0;

    while (i < names->count && trace_names_has(known, names->items[i]))
        i++;
    return i;
}

bool trace_names_are_same(const struct trace_names *a, const struct trace_names *b)
{
    return trace_names_find_new(a, b) == a->count && trace_names_find_new(b, a) == b->count;
}

bool trace_names_match(const struct trace_names *patterns, const char *name)
{
    for (size_t i = 0; i < patterns->count; i++)
        if (fnmatch(patterns->items[i], name, FNM_NOESCAPE) == 0)
            return true;
    return trace_names_has(patterns, name); /* a name with brackets does not match itself */
}

void trace_names_release(struct trace_names *names)
{
    for (size_t i = 0; i < names->count; i++)
        free(names->items[i]);
    free(names->items);
    *names = (struct trace_names){0};
}

struct trace_topic *trace_settings_add(struct trace_settings *s, const char *name,
                                       enum topic_role role, const char *origin)
{
    struct trace_topic *t;

    s->topics = mem_realloc_array(s->topics, s->topic_count + 1, sizeof(*s->topics));
    t = &s->topics[s->topic_count++];
    *t = (struct trace_topic){
        .name = mem_strdup(name),
        .role = role,
        .origin = mem_strdup(origin),
        .format = ORDER_JSON,
        .message_type = mem_strdup(""),
        .status = mem_strdup(""),
        .follows = mem_strdup(""),
        .sets_status = true,
        .source = mem_strdup(""),
        .service = mem_strdup(""),
    };
    for (size_t i = 0; i < ORDER_PATH_COUNT; i++)
        t->paths[i] = mem_strdup("");
    return t;
}

const struct trace_topic *trace_settings_find(const struct trace_settings *s, const char *name)
{
    for (size_t i = 0; i < s->topic_count; i++)
        if (strcmp(s->topics[i].name, name) == 0)
            return &s->topics[i];
    return NULL;
}

const struct trace_names *trace_settings_find_confirmed(const struct trace_settings *s,
                                                        const char *topic)
{
    ARRAY_EACH (entry, &s->confirmed)
        if (strcmp(entry->topic, topic) == 0)
            return &entry->names;
    return NULL;
}

bool trace_settings_add_confirmed(const struct trace_settings *s, const char *topic,
                                  struct trace_names *out)
{
    const struct trace_names *own = trace_settings_find_confirmed(s, topic);

    ARRAY_EACH (entry, &s->confirmed) {
        const struct trace_names *names = &entry->names;
        bool counts = own ? names == own : !trace_names_has(names, CONFIRMED_ANY);

        for (size_t i = 0; counts && i < names->count && out->count < CONFIRMED_MAX; i++)
            if (!trace_names_has(out, names->items[i]))
                trace_names_add(out, names->items[i], strlen(names->items[i]));
    }
    return s->confirmed.count > 0;
}

bool trace_settings_ignores(const struct trace_settings *s, const char *group)
{
    return !trace_names_has(&s->groups, group) && trace_names_match(&s->ignore_groups, group);
}

void trace_settings_release(struct trace_settings *s)
{
    for (size_t i = 0; i < s->topic_count; i++) {
        struct trace_topic *t = &s->topics[i];

        free(t->name);
        free(t->origin);
        free(t->status);
        free(t->follows);
        free(t->message_type);
        free(t->source);
        free(t->service);
        trace_names_release(&t->final);
        trace_names_release(&t->done);
        trace_names_release(&t->failed);
        trace_names_release(&t->failed_attempts);
        for (size_t k = 0; k < ORDER_PATH_COUNT; k++)
            free((char *)t->paths[k]);
    }
    free(s->topics);
    ARRAY_EACH (entry, &s->confirmed) {
        free(entry->topic);
        trace_names_release(&entry->names);
    }
    free(s->confirmed.items);
    trace_names_release(&s->ignore_topics);
    trace_names_release(&s->empty_topics);
    trace_names_release(&s->ignore_groups);
    trace_names_release(&s->groups);
    *s = (struct trace_settings){0};
}
