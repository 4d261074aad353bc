#include "tracker/discover/windows.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "tracker/discover/stages.h"

#define AT_ONCE        64 /* partitions: Kafka sends far more of each than a window has */
#define SHARE_MIN      10 /* records of a partition */
#define POLL_MS        100
#define SILENCE_MAX_MS 10000

const char windows_denied[] = "this user may not READ it";

void windows_add(struct windows *w, struct window window)
{
    if (window.from >= window.end)
        return;
    w->items = mem_realloc_array(w->items, w->count + 1, sizeof(*w->items));
    w->items[w->count++] = window;
}

size_t windows_add_topic(struct windows *w, struct found_topic *t, enum window_side side,
                         size_t records)
{
    size_t filled = 0, covered = 0;
    int64_t share;

    for (size_t i = 0; i < t->partition_count; i++)
        filled += t->ranges[i].high > t->ranges[i].low;
    share = filled > 0 && records / filled > SHARE_MIN ? (int64_t)(records / filled) : SHARE_MIN;
    for (const struct cluster_range *r = t->ranges; r < t->ranges + t->partition_count; r++) {
        int64_t newest = r->high - share > r->low ? r->high - share : r->low;
        struct window window = {t, r->partition, newest, r->high};

        if (side == WINDOW_OLDEST) {
            window.from = r->low;
            window.end = r->low + share < newest ? r->low + share : newest;
        }
        windows_add(w, window);
        covered += window.end > window.from ? (size_t)(window.end - window.from) : 0;
    }
    return covered;
}

static int compare_sizes(const void *first, const void *second)
{
    const struct cluster_range *a = first, *b = second;
    int64_t a_size = a->high - a->low, b_size = b->high - b->low;

    return a_size != b_size ? (a_size < b_size) - (a_size > b_size) : a->partition - b->partition;
}

size_t windows_add_fullest(struct windows *w, struct found_topic *t, size_t records)
{
    struct cluster_range *sorted = mem_alloc_array(t->partition_count, sizeof(*sorted));
    size_t covered = 0;

    memcpy(sorted, t->ranges, t->partition_count * sizeof(*sorted));
    qsort(sorted, t->partition_count, sizeof(*sorted), compare_sizes);
    for (const struct cluster_range *r = sorted; r < sorted + t->partition_count; r++) {
        int64_t share = MIN(r->high - r->low, (int64_t)(records - covered));

        windows_add(w, (struct window){t, r->partition, r->high - share, r->high});
        covered += (size_t)share;
    }
    free(sorted);
    return covered;
}

/* The windows that are being read. */
struct batch {
    const struct cluster *cluster;
    struct window *open[AT_ONCE];
    size_t count;
};

static size_t find_open(const struct batch *b, const struct message *m)
{
    size_t i = 0;

    while (i < b->count && (b->open[i]->partition != m->partition ||
                            strcmp(b->open[i]->topic->name, m->topic) != 0))
        i++;
    return i;
}

static void close_window(struct batch *b, size_t index, const char *problem)
{
    struct window *w = b->open[index];

    if (problem)
        w->topic->problem = problem;
    b->cluster->stop(b->cluster->self, w->topic->name, w->partition);
    b->open[index] = b->open[--b->count];
}

static const char *problem_of(enum cluster_read result)
{
    switch (result) {
    case CLUSTER_READ_DENIED:
        return windows_denied;
    case CLUSTER_READ_MISSING:
        return "it was deleted meanwhile";
    case CLUSTER_READ_FAILED:
        return "it could not be read";
    case CLUSTER_READ_NOTHING:
    case CLUSTER_READ_RECORD:
    case CLUSTER_READ_END:
    case CLUSTER_READ_DOUBT:
    case CLUSTER_READ_DAMAGED:
    case CLUSTER_READ_OUT_OF_RANGE: /* Kafka has just deleted the oldest records */
        break;
    }
    return NULL;
}

static void note_damage(const struct discover_options *o, struct found_topic *t,
                        const struct err *why)
{
    if (!t->has_damage)
        discovery_say(o, "%s, which the sample leaves out", why->text);
    t->has_damage = true;
}

/* A sample need not be exact. */
static bool can_go_on(enum cluster_read result)
{
    return result == CLUSTER_READ_DOUBT || result == CLUSTER_READ_DAMAGED;
}

/* `typed` becomes a view of the descriptor file in which the topic's message is the default. */
static void set_schemas(const struct discover_options *o, const struct found_topic *t,
                        struct message *m, struct order_schema *typed)
{
    if (o->find_schemas)
        o->find_schemas(o->ctx, m);
    if (!t->message_type || !m->schema || !m->schema->is_from_file)
        return;
    *typed = *m->schema;
    typed->message_type = t->message_type;
    m->schema = typed;
}

int windows_read(struct windows *w, const struct discover_options *o, const char *what,
                 void (*take)(void *ctx, struct found_topic *t, const struct message *m), void *ctx,
                 struct err *e)
{
    struct batch b = {.cluster = o->cluster};
    int64_t heard_ms = clock_mono_ms(o->clock);
    size_t next = 0;

    while ((next < w->count || b.count > 0) && !o->must_stop(o->ctx)) {
        struct message m = {0};
        struct err why;
        enum cluster_read result;
        size_t index;
        int64_t now_ms;

        for (; next < w->count && b.count < AT_ONCE; next++) {
            struct window *new = b.open[b.count++] = &w->items[next];

            o->cluster->start(o->cluster->self, new->topic->name, new->partition, new->from);
        }
        result = o->cluster->read(o->cluster->self, &m, POLL_MS, &why);
        index = result == CLUSTER_READ_NOTHING ? b.count : find_open(&b, &m);
        if (index < b.count && result == CLUSTER_READ_DAMAGED) {
            note_damage(o, b.open[index]->topic, &why);
            heard_ms = clock_mono_ms(o->clock);
        }
        if (index < b.count && can_go_on(result)) {
            o->cluster->start(o->cluster->self, b.open[index]->topic->name, m.partition, m.offset);
            index = b.count;
        }
        if (index < b.count && result == CLUSTER_READ_RECORD && m.offset < b.open[index]->end) {
            struct order_schema typed;

            set_schemas(o, b.open[index]->topic, &m, &typed);
            take(ctx, b.open[index]->topic, &m);
        }
        now_ms = clock_mono_ms(o->clock);
        heard_ms = index < b.count ? now_ms : heard_ms;
        if (index < b.count &&
            (result != CLUSTER_READ_RECORD || m.offset + 1 >= b.open[index]->end))
            close_window(&b, index, problem_of(result));
        if (now_ms - heard_ms > SILENCE_MAX_MS) {
            while (b.count > 0)
                close_window(&b, 0, "Kafka did not send its records in time");
            heard_ms = now_ms;
        }
        if (what && o->count)
            o->count(o->ctx, what, next - b.count, w->count);
    }
    while (b.count > 0)
        close_window(&b, 0, NULL);
    free(w->items);
    *w = (struct windows){0};
    return o->must_stop(o->ctx) ? err_set(e, ERR_RUNTIME, "stopped before the end") : 0;
}
