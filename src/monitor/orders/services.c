#include "monitor/orders/services.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define RECORDS_PER_ORDER 3
#define ORDERS_PER_COPY   5
#define STARTING_MS       60000
#define ROOM_MIN          10000 /* records or copies */

/* So much work may be done for each millisecond that a summary has been in use. That keeps the
 * summaries of many orders at a few percent of the time. */
#define RECORDS_PER_MS 3000
#define COPIES_PER_MS  100

struct services {
    const struct services *all; /* NULL unless this is a part */
    struct topic_table topics;
    struct group_table groups;
    struct copy_table copies;
    struct setbacks setbacks;
    struct service_summary summary;
    uint64_t *refused_orders; /* the sorted hashes of those with an open refusal */
    size_t refused_order_count;
    size_t max_records, max_copies;
    bool is_traced;
    bool has_news;    /* a line has come since the copies were matched */
    int64_t taken_ms; /* 0: the summary is not valid */
    struct arena arena;
};

struct services *services_new(int64_t max_orders)
{
    struct services *s = mem_alloc(sizeof(*s));

    s->max_records = (size_t)max_orders * RECORDS_PER_ORDER + ROOM_MIN;
    s->max_copies = (size_t)max_orders / ORDERS_PER_COPY + ROOM_MIN;
    s->summary.topics = &s->topics;
    return s;
}

struct services *services_new_part(const struct services *all, int64_t max_orders)
{
    struct services *s = services_new(max_orders);

    s->all = all;
    services_ignore(s, all->groups.is_ignored, all->groups.self);
    return s;
}

void services_free(struct services *s)
{
    if (!s)
        return;
    service_summary_release(&s->summary);
    setbacks_release(&s->setbacks);
    copy_table_release(&s->copies);
    group_table_release(&s->groups);
    topic_table_release(&s->topics);
    arena_release(&s->arena);
    free(s->refused_orders);
    free(s);
}

void services_ignore(struct services *s, bool (*is_ignored)(const void *self, const char *group),
                     const void *self)
{
    s->groups.is_ignored = is_ignored;
    s->groups.self = self;
}

bool services_are_traced(const struct services *s)
{
    return s && s->is_traced;
}

int64_t services_groups_ms(const struct services *s)
{
    int64_t newest_ms = 0;

    for (size_t i = 0; i < s->groups.count; i++)
        newest_ms = MAX(newest_ms, s->groups.items[i]->line_ms);
    return newest_ms;
}

static int by_hash(const void *a, const void *b)
{
    return (*(const uint64_t *)a > *(const uint64_t *)b) -
           (*(const uint64_t *)a < *(const uint64_t *)b);
}

static void take_refused_orders(struct services *s)
{
    s->refused_orders =
        mem_realloc_array(s->refused_orders, s->summary.refusal_count + 1, sizeof(uint64_t));
    s->refused_order_count = 0;
    for (size_t i = 0; i < s->summary.refusal_count; i++) {
        const struct known_copy *copy = s->summary.refusals[i]->copy;

        if (s->summary.refusals[i]->state == SERVICE_REFUSED)
            s->refused_orders[s->refused_order_count++] =
                copy->original_log ? copy->original.order : copy->self.order;
    }
    qsort(s->refused_orders, s->refused_order_count, sizeof(uint64_t), by_hash);
}

static void sum_up(struct services *s)
{
    if (s->has_news) {
        copy_table_match(&s->copies, &s->topics);
        setbacks_take(&s->setbacks, &s->copies, &s->groups);
    }
    s->has_news = false;
    service_summary_take(&s->summary, &s->topics, &s->groups, &s->setbacks);
    take_refused_orders(s);
}

/* Forgets an eighth of what there is too much of. Copies find their originals before these go. */
static void make_room(struct services *s)
{
    if (s->copies.count > s->max_copies)
        s->summary.forgotten += (int64_t)copy_table_forget(&s->copies, s->max_copies / 8 * 7);
    sum_up(s);
    if (s->topics.record_count > s->max_records)
        topic_table_forget(&s->topics, s->max_records / 8 * 7);
}

/* A trace lists its topics when it starts. What it reads soon after may have come long before. */
static void add_record(struct services *s, const struct journal_line *line)
{
    const struct known_log *log = topic_table_add_record(&s->topics, line);

    if (log && line->timestamp_ms - s->topics.listed_ms > STARTING_MS)
        group_table_note_arrival(&s->groups, log, line);
}

void services_add(struct services *s, const struct journal_line *line)
{
    struct trace_group group;

    switch (line->trace) {
    case TRACE_NONE:
        return;
    case TRACE_RECORD:
        add_record(s, line);
        break;
    case TRACE_COPY:
        copy_table_add(&s->copies, &s->topics, line);
        break;
    case TRACE_GROUP:
        if (trace_line_read_group(line, &s->arena, &group) == 0)
            group_table_add(&s->groups, &s->topics, &group);
        arena_reset(&s->arena);
        break;
    case TRACE_TOPICS:
        topic_table_add_list(&s->topics, line);
        break;
    }
    s->is_traced = true;
    s->has_news = true;
    if (s->topics.record_count > s->max_records || s->copies.count > s->max_copies)
        make_room(s);
}

/* For how many milliseconds the last summary is good enough. */
static int64_t shelf_life_ms(const struct services *s)
{
    int64_t records = s->copies.count ? (int64_t)s->topics.record_count : 0;

    for (size_t i = 0; i < s->summary.count; i++)
        records += s->summary.services[i].waiting;
    return records / RECORDS_PER_MS + (int64_t)s->copies.count / COPIES_PER_MS;
}

const struct service_summary *services_take(struct services *s, int64_t now_ms,
                                            int64_t known_until_ms)
{
    if (s->taken_ms && now_ms > s->taken_ms && now_ms - s->taken_ms < shelf_life_ms(s))
        return &s->summary;
    s->taken_ms = now_ms;
    s->summary.now_ms = now_ms;
    s->summary.known_until_ms = known_until_ms;
    sum_up(s);
    return &s->summary;
}

const struct service_summary *services_last(const struct services *s)
{
    return &s->summary;
}

bool services_have_refused(const struct services *s, const char *order)
{
    uint64_t hash;

    if (!s || s->refused_order_count == 0)
        return false;
    hash = listed_order_hash(order);
    return bsearch(&hash, s->refused_orders, s->refused_order_count, sizeof(hash), by_hash) != NULL;
}

/* ---- one record ---- */

static bool is_over(const struct setback *setback)
{
    return setback->state == SERVICE_TAKEN;
}

/* The service's own setback counts before one that it is only suspected of. */
static void take_setback(struct service_visit *v, const struct setback *setbacks, size_t count,
                         const struct group_table *groups)
{
    for (size_t i = 0; i < count; i++) {
        if (setbacks[i].owner != v->service->group)
            continue;
        v->setback = &setbacks[i];
        if (!is_over(v->setback))
            v->state = setbacks[i].state;
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (is_over(&setbacks[i]) || !setback_suspects(&setbacks[i], v->service->group, groups))
            continue;
        v->setback = &setbacks[i];
        if (v->state == SERVICE_TAKEN)
            v->state = SERVICE_UNKNOWN;
    }
}

static void explain_waiting(struct service_visit *v, const struct known_log *log, int64_t offset,
                            int64_t now_ms)
{
    const struct group_position *p = known_group_position(v->service->group, log);

    v->is_beyond = group_commit_is_beyond(&p->commit);
    v->is_excused = v->service->excuses_one && offset == p->commit.offset;
    v->is_stuck = v->is_beyond ||
                  (!v->is_excused && service_judge(v->service, log, now_ms) != GROUP_KEEPS_UP);
}

static const struct service *find_service(const struct services *s, const char *name)
{
    for (size_t i = 0; i < s->summary.count; i++)
        if (strcmp(s->summary.services[i].name, name) == 0)
            return &s->summary.services[i];
    return NULL;
}

/* True if no unread line can have a record that has waited longer. The offset right before a commit
 * may be the marker of a transaction. */
static bool knows_oldest_waiting(const struct known_group *group, const struct known_log *log)
{
    int64_t commit = known_group_position(group, log)->commit.offset;
    struct listed_record r;

    return commit > 0 && record_list_first(&log->records, MAX(commit - 2, 0), &r) &&
           r.offset < commit;
}

/* Once `all` has the newest line of a group, older lines no longer change the group's habits. They
 * can then only show that it has been stuck for longer. */
static void explain_by_all(struct service_visit *v, const struct services *all,
                           const struct journal_line *line)
{
    const struct service *service = find_service(all, v->service->name);
    const struct known_log *log = topic_table_find_log_of(&all->topics, line);

    v->is_undecided = !service || !log || service->group->line_ms < v->service->group->line_ms;
    if (v->is_undecided)
        return;
    v->service = service;
    explain_waiting(v, log, line->offset, all->summary.known_until_ms);
    v->is_undecided = v->is_beyond || !(v->is_stuck || knows_oldest_waiting(service->group, log));
}

struct service_visit *services_of(const struct services *s, const struct journal_line *line,
                                  size_t *count)
{
    struct service_visit *visits = mem_alloc_array(s->summary.count + 1, sizeof(*visits));
    const struct known_log *log = topic_table_find_log_of(&s->topics, line);
    struct listed_record record = listed_record_of(line);
    size_t setback_count = 0;
    const struct setback *setbacks =
        log ? setbacks_of(&s->setbacks, log, line->offset, &setback_count) : NULL;

    *count = 0;
    for (size_t i = 0; log && i < s->summary.count; i++) {
        struct service_visit v = {.service = &s->summary.services[i], .state = SERVICE_UNKNOWN};
        bool reads = known_group_reads(v.service->group, log->topic) != NULL;

        if (reads)
            v.state = known_group_state(v.service->group, log, &record);
        take_setback(&v, setbacks, setback_count, &s->groups);
        if (v.state == SERVICE_WAITING && s->all)
            explain_by_all(&v, s->all, line);
        else if (v.state == SERVICE_WAITING)
            explain_waiting(&v, log, line->offset, s->summary.known_until_ms);
        if (reads || v.setback)
            visits[(*count)++] = v;
    }
    return visits;
}

static bool is_shown_with_original(const struct services *s, const struct setback *setback)
{
    bool has_service = setback->owner != NULL;

    for (size_t i = 0; i < s->groups.count; i++)
        has_service |= setback_suspects(setback, s->groups.items[i], &s->groups);
    return setback->copy->original_log && has_service;
}

const struct setback *services_stray_of(const struct services *s, const struct journal_line *line)
{
    const struct known_log *log = topic_table_find_log_of(&s->topics, line);

    for (size_t i = 0; i < s->summary.refusal_count; i++) {
        const struct known_copy *copy = s->summary.refusals[i]->dead_letter;

        if (copy->log == log && copy->self.offset == line->offset)
            return is_shown_with_original(s, s->summary.refusals[i]) ? NULL
                                                                     : s->summary.refusals[i];
    }
    return NULL;
}

void services_add_owner(const struct services *s, const struct setback *setback, struct strbuf *out)
{
    const char *before = "one of ";
    size_t len = out->len;

    if (setback->owner)
        strbuf_adds(out, setback->owner->name);
    for (size_t i = 0; i < s->summary.count; i++) {
        if (!setback_suspects(setback, s->summary.services[i].group, &s->groups))
            continue;
        strbuf_addf(out, "%s%s", before, s->summary.services[i].name);
        before = ", ";
    }
    if (out->len == len)
        strbuf_adds(out, "an unknown service");
}
