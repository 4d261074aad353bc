/* The steps of discovery, each of which reads something from the cluster:
 *
 *   list_topics     the topics and their offsets
 *                   (discover_sample_begin reads a little of each, and more where orders may be)
 *   choose_start    the topic that looks most like orders, and the place of their id
 *   read_ids        the ids in that topic, far back
 *                   (discover_sample_complete reads more of the topics that may have them,
 *                   and discovery_follow_orders finds them in the samples)
 *   guess_formats   the format and the paths of each topic with orders
 *   list_groups     who reads these topics, and who has long stopped doing so
 *   read_flow       the newest events of these topics, to see how an order goes through them */

#include "trace/discover.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/json_path.h"
#include "base/list.h"
#include "trace/discover_read.h"
#include "trace/discover_sample.h"
#include "trace/topic_name.h"

#define TIMEOUT_MS     15000
#define ID_RECORDS     100000
#define FLOW_RECORDS   20000 /* of each topic with orders */
#define BUSY_RECORDS   100   /* the oldest of fewer does not tell when the deleted ones end */
#define CANDIDATES_MAX 5
#define JOINS_MAX      2 /* that count for a candidate: customers are in many topics, too */
#define STALE_MS       INT64_C(86400000)

struct run {
    const struct discover_options *o;
    struct discovery *d;
    struct arena scratch;
    struct order_format id_format;
    int64_t *oldest_ms;          /* read_ids: of each partition */
    struct flow_reader *readers; /* read_flow: of each topic */
    int64_t record_ms;           /* is_stale: of the newest record that was read */
};

__attribute__((format(printf, 2, 3))) static void say(const struct run *r, const char *fmt, ...)
{
    char text[400];
    va_list args;

    va_start(args, fmt);
    vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    r->o->progress(r->o->ctx, text);
}

static void *make_array(struct discovery *d, size_t count, size_t size)
{
    return memset(arena_alloc(&d->arena, count * size + 1), 0, count * size);
}

/* ---- topics ---- */

static void read_ranges(const struct run *r, size_t partition_count)
{
    const struct cluster *c = r->o->cluster;
    struct cluster_range *all = make_array(r->d, partition_count, sizeof(*all)), *next = all;

    for (struct found_topic *t = r->d->topics; t < r->d->topics + r->d->topic_count; t++) {
        t->ranges = next;
        for (size_t i = 0; i < t->partition_count; i++)
            *next++ = (struct cluster_range){.topic = t->name, .partition = (int32_t)i};
    }
    c->read_ranges(c->self, all, partition_count, TIMEOUT_MS);
    for (struct found_topic *t = r->d->topics; t < r->d->topics + r->d->topic_count; t++)
        for (size_t i = 0; i < t->partition_count; i++)
            if (t->ranges[i].answer != CLUSTER_OK)
                t->problem = "Kafka did not report the offsets of all its partitions";
}

static bool is_searched(const struct discover_options *o, const struct trace_names *patterns,
                        const char *topic)
{
    if (o->start_topic && strcmp(topic, o->start_topic) == 0)
        return true;
    return !topic_name_is_internal(topic) && (!o->topics || trace_names_match(patterns, topic));
}

static int list_topics(const struct run *r, struct err *e)
{
    const struct cluster *c = r->o->cluster;
    struct discovery *d = r->d;
    struct cluster_topic *listed;
    struct trace_names patterns = {0};
    size_t count, len, partitions = 0;

    if (c->list_topics(c->self, &d->arena, &listed, &count, TIMEOUT_MS, e) < 0)
        return -1;
    for (const char *rest = r->o->topics, *item; rest && list_next(&rest, &item, &len);)
        trace_names_add(&patterns, item, len);
    d->topics = make_array(d, count, sizeof(*d->topics));
    for (const struct cluster_topic *t = listed; t < listed + count; t++) {
        size_t own = t->answer == CLUSTER_OK ? (size_t)t->partition_count : 0;

        if (!is_searched(r->o, &patterns, t->name))
            continue;
        d->topics[d->topic_count++] = (struct found_topic){
            .name = t->name, .partition_count = own, .problem = own ? NULL : "it is unavailable"};
        partitions += own;
    }
    trace_names_release(&patterns);
    if (r->o->topics && d->topic_count == 0)
        return err_set(e, ERR_RUNTIME,
                       "--topics matches none of the %zu topics that this user may DESCRIBE; the "
                       "wildcards are * and ?",
                       count);
    say(r, "searching %zu topic%s%s", d->topic_count, d->topic_count == 1 ? "" : "s",
        r->o->topics ? " that --topics names" : "");
    read_ranges(r, partitions);
    return 0;
}

/* ---- formats ---- */

static void add_to_detector(void *ctx, struct found_topic *t, const struct message *m)
{
    (void)ctx;
    order_detect_add(t->detect, m);
}

static void want_detector(struct windows *w, struct found_topic *t)
{
    if (t->detect)
        return;
    t->detect = order_detect_new();
    windows_add_topic(w, t, WINDOW_NEWEST, DISCOVER_SAMPLE_RECORDS);
}

static int guess_formats(struct run *r, struct err *e)
{
    struct found_topic *end = r->d->topics + r->d->topic_count;
    struct windows w = {0};

    for (struct found_topic *t = r->d->topics; t < end; t++)
        if (t->is_traced && t->role == TOPIC_ORDERS)
            want_detector(&w, t);
    if (windows_read(&w, r->o, "the formats", add_to_detector, r, e) < 0)
        return -1;
    for (struct found_topic *t = r->d->topics; t < end; t++)
        if (t->is_traced && t->role == TOPIC_ORDERS)
            order_detect_guess(t->detect, t->match.field->path, &t->guess);
    return 0;
}

/* ---- the start ---- */

struct candidate {
    struct found_topic *topic;
    int score;
};

/* Returns how many topics may be the start; the best are first. */
static size_t find_candidates(const struct run *r, struct candidate best[CANDIDATES_MAX])
{
    size_t count = 0;

    for (struct found_topic *t = r->d->topics; t < r->d->topics + r->d->topic_count; t++) {
        int score =
            r->o->start_topic ? strcmp(t->name, r->o->start_topic) == 0 : discovery_start_score(t);
        size_t at;

        if (score == 0 || (count == CANDIDATES_MAX && score <= best[count - 1].score))
            continue;
        count += count < CANDIDATES_MAX;
        for (at = count - 1; at > 0 && best[at - 1].score < score; at--)
            best[at] = best[at - 1];
        best[at] = (struct candidate){t, score};
    }
    return count;
}

static bool is_same_path(const char *a, const char *b)
{
    struct json_path x, y;

    if (!json_path_parse(&x, a) || !json_path_parse(&y, b) || x.count != y.count)
        return false;
    for (size_t i = 0; i < x.count; i++)
        if (x.steps[i].len != y.steps[i].len ||
            memcmp(x.names + x.steps[i].at, y.names + y.steps[i].at, x.steps[i].len) != 0)
            return false;
    return true;
}

static const struct sample_field *find_id(const struct run *r, struct found_topic *t)
{
    const struct sample *s = &t->sample;
    const char *by_name;

    order_detect_guess(t->detect, NULL, &t->guess);
    if (r->o->id_path) {
        for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
            if (*f->path == '/' && !f->is_wrapped && is_same_path(f->path, r->o->id_path))
                return f;
        return NULL;
    }
    by_name = t->guess.format == ORDER_BYTES ? SAMPLE_KEY : t->guess.paths[ORDER_PATH_ID];
    return discovery_choose_id(r->d, t, by_name ? sample_find(s, by_name, false) : NULL,
                               t->guess.paths[ORDER_PATH_STATUS]);
}

static int choose_start(struct run *r, struct err *e)
{
    struct candidate candidates[CANDIDATES_MAX];
    size_t count = find_candidates(r, candidates);
    const struct sample_field *start_id = NULL;
    struct windows w = {0};
    int best = 0;

    for (size_t i = 0; i < count; i++)
        want_detector(&w, candidates[i].topic);
    if (windows_read(&w, r->o, NULL, add_to_detector, r, e) < 0)
        return -1;
    for (const struct candidate *c = candidates; c < candidates + count; c++) {
        const struct sample_field *id = c->score + JOINS_MAX > best ? find_id(r, c->topic) : NULL;
        size_t joins = id ? discovery_count_joins(r->d, c->topic, id) : 0;
        int score = c->score + (int)(joins < JOINS_MAX ? joins : JOINS_MAX);

        if (id && score > best && (score > DISCOVERY_WEAK_START || r->o->start_topic)) {
            best = score;
            r->d->start = c->topic;
            start_id = id;
        }
    }
    if (r->d->start)
        r->d->start->match.field = start_id;
    return 0;
}

static void add_id(void *ctx, struct found_topic *t, const struct message *m)
{
    struct run *r = ctx;
    struct order_facts facts;

    (void)t;
    r->id_format.read(&r->id_format, m, &r->scratch, &facts, NULL);
    if (facts.id)
        order_ids_add(&r->d->ids, sample_code(facts.id, strlen(facts.id)), m->timestamp_ms);
    if (r->oldest_ms[m->partition] == 0)
        r->oldest_ms[m->partition] = m->timestamp_ms;
    arena_reset(&r->scratch);
}

/* The records of a slow service are about orders that are older than the sample. */
static int read_ids(struct run *r, struct err *e)
{
    struct found_topic *t = r->d->start;
    const char *path = t->match.field->path;
    const char *const paths[ORDER_PATH_COUNT] = {path, "", "", "", "", ""};
    enum order_kind kind = order_kind_has_schema(t->guess.format) ? t->guess.format : ORDER_JSON;
    struct windows w = {0};

    say(r, "the orders are in %s; looking for their ids in the other topics", t->name);
    r->id_format = order_format_make(*path == '/' ? kind : ORDER_BYTES, paths);
    r->oldest_ms = make_array(r->d, t->partition_count, sizeof(*r->oldest_ms));
    order_ids_add_field(&r->d->ids, &t->sample, t->match.field);
    windows_add_topic(&w, t, WINDOW_NEWEST, ID_RECORDS);
    if (windows_read(&w, r->o, "the ids", add_id, r, e) < 0)
        return -1;
    for (size_t i = 0; i < t->partition_count; i++)
        if (r->oldest_ms[i] > r->d->ids.complete_from_ms)
            r->d->ids.complete_from_ms = r->oldest_ms[i];
    return 0;
}

/* ---- groups ---- */

static void note_time(void *ctx, struct found_topic *t, const struct message *m)
{
    struct run *r = ctx;

    (void)t;
    r->record_ms = m->timestamp_ms > r->record_ms ? m->timestamp_ms : r->record_ms;
}

/* Compares the newest record of the topics with the newest of those at the group's commits. A group
 * that is stuck on one partition and reads the others is not behind in this sense. */
static int measure_behind(struct run *r, struct found_group *g, struct err *e)
{
    const struct cluster_place *commits = g->group->commits;
    struct windows w = {0};
    int64_t newest_ms = 0;

    for (const struct cluster_place *c = commits; c < commits + g->group->commit_count; c++) {
        struct found_topic *t = discovery_find_topic(r->d, c->topic);
        const struct cluster_range *range;
        int64_t from;

        if (!t || !t->is_traced || t->role != TOPIC_ORDERS ||
            (size_t)c->partition >= t->partition_count)
            continue;
        range = &t->ranges[c->partition];
        from = c->offset < range->high ? c->offset : range->high - 1;
        from = from > range->low ? from : range->low;
        if (from < range->high) /* the first offset may be the marker of a transaction */
            windows_add(&w, (struct window){t, c->partition, from, from + 2});
        for (size_t i = 0; i < t->sample.count; i++)
            if (t->sample.records[i].time_ms > newest_ms)
                newest_ms = t->sample.records[i].time_ms;
    }
    r->record_ms = 0;
    if (windows_read(&w, r->o, NULL, note_time, r, e) < 0)
        return -1;
    if (r->record_ms > 0 && newest_ms - r->record_ms > STALE_MS)
        g->behind_ms = newest_ms - r->record_ms;
    return 0;
}

static int list_groups(struct run *r, struct err *e)
{
    const struct cluster *c = r->o->cluster;
    struct discovery *d = r->d;
    struct cluster_group *listed;
    int rc = c->list_groups(c->self, &d->arena, &listed, &d->group_count, TIMEOUT_MS, e);

    if (rc < 0)
        return -1;
    d->lacks_groups = rc > 0;
    say(r, "asking %zu group%s for their commits", d->group_count, d->group_count == 1 ? "" : "s");
    c->read_commits(c->self, &d->arena, listed, d->group_count, TIMEOUT_MS);
    c->read_members(c->self, &d->arena, listed, d->group_count, TIMEOUT_MS);
    d->groups = make_array(d, d->group_count, sizeof(*d->groups));
    for (size_t i = 0; i < d->group_count; i++) {
        d->groups[i].group = &listed[i];
        if (listed[i].state == CLUSTER_GROUP_EMPTY && discovery_is_service(d, &d->groups[i]) &&
            measure_behind(r, &d->groups[i], e) < 0)
            return -1;
    }
    return 0;
}

/* ---- the flow ---- */

/* How one topic is read, and how far back. */
struct flow_reader {
    struct order_format format;
    size_t records;
    int64_t oldest_ms;
    bool lacks_oldest; /* they were deleted, or are too many */
};

static void add_to_flow(void *ctx, struct found_topic *t, const struct message *m)
{
    struct run *r = ctx;
    struct flow_reader *reader = &r->readers[t - r->d->topics];
    struct order_facts facts;

    if (reader->records++ == 0 || m->timestamp_ms < reader->oldest_ms)
        reader->oldest_ms = m->timestamp_ms;
    if (reader->format.read(&reader->format, m, &r->scratch, &facts, NULL) == RECORD_REASON_NONE) {
        found_flow_add(&r->d->flow, t, m, &facts);
        t->with_several += facts.count > 1;
    }
    arena_reset(&r->scratch);
}

static int read_flow(struct run *r, struct err *e)
{
    struct discovery *d = r->d;
    struct windows w = {0};

    r->readers = make_array(d, d->topic_count, sizeof(*r->readers));
    for (size_t i = 0; i < d->topic_count; i++) {
        struct found_topic *t = &d->topics[i];

        if (!discovery_has_orders(t))
            continue;
        r->readers[i].format = order_format_make(t->guess.format, t->paths);
        r->readers[i].format.is_in_cents = t->guess.is_in_cents;
        r->readers[i].format.ignores_leading_zeros = t->ignores_zeros;
        windows_add_topic(&w, t, WINDOW_NEWEST, FLOW_RECORDS);
    }
    for (size_t i = 0; i < w.count; i++)
        r->readers[w.items[i].topic - d->topics].lacks_oldest |= w.items[i].from > 0;
    if (windows_read(&w, r->o, "the flow", add_to_flow, r, e) < 0)
        return -1;
    for (const struct flow_reader *reader = r->readers; reader < r->readers + d->topic_count;
         reader++)
        if (reader->lacks_oldest && reader->records >= BUSY_RECORDS &&
            reader->oldest_ms > d->flow.complete_from_ms)
            d->flow.complete_from_ms = reader->oldest_ms;
    return 0;
}

static int run_steps(struct run *r, struct err *e)
{
    if (list_topics(r, e) < 0 || discover_sample_begin(r->o, r->d, e) < 0 || choose_start(r, e) < 0)
        return -1;
    if (r->d->start)
        discovery_choose_family(r->d, r->o->start_topic != NULL);
    if (!r->d->start)
        return 0;
    if (read_ids(r, e) < 0 || discover_sample_complete(r->o, r->d, e) < 0)
        return -1;
    discovery_follow_orders(r->d);
    if (guess_formats(r, e) < 0)
        return -1;
    discovery_choose_paths(r->d);
    if (list_groups(r, e) < 0 || read_flow(r, e) < 0)
        return -1;
    discovery_explain_copies(r->d);
    discovery_judge_flow(r->d, clock_wall_ms(r->o->clock));
    return 0;
}

int discover(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct run r = {.o = o, .d = d};
    int rc = run_steps(&r, e);

    arena_release(&r.scratch);
    return rc;
}
