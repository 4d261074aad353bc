/* Counts what waits for each service. That is a range of offsets above its commit, so a commit
 * changes no row of a record. */

#include "history/store/ask/store_asker.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/mem.h"

/* ---- by the commits ---- */

/* A bit for each id. */
struct order_set {
    uint8_t *bits;
    int64_t size;
};

static struct order_set new_order_set(struct store *s)
{
    int64_t size = db_number(&s->db, "SELECT max(n) FROM ids", ) / SHOPS_MAX + 1;

    size = MIN(MAX(size, 0), INT32_MAX);
    return (struct order_set){mem_alloc((size_t)size / 8 + 1), size};
}

/* Returns true if the order is new. */
static bool add_order(const struct order_set *set, int64_t order)
{
    int64_t at = order / SHOPS_MAX;
    uint8_t bit = (uint8_t)(1 << (at & 7));

    if (at < 0 || at >= set->size || set->bits[at / 8] & bit)
        return false;
    set->bits[at / 8] |= bit;
    return true;
}

static int64_t count_records(struct store *s, const struct partition_log *log, int64_t from,
                             int64_t to, int64_t since_ms)
{
    LOCAL_RECORDS records = {s, log->number, from, to, .since_ms = since_ms};
    int64_t count = 0;

    while (offset_index_next(&records))
        count++;
    return count;
}

/* Goes through the records of a log that wait for a service. */
struct waiting {
    struct record_cursor records;
    struct db_rows copies; /* the offsets of which the service has made a copy, ascending */
    int64_t copy;          /* the one that was read last */
};

static struct waiting begin_waiting(struct store *s, const struct group *g,
                                    const struct partition_log *log)
{
    struct group_debt debt = group_debt(g, log);

    return (struct waiting){
        .records = {s, log->number, debt.waits_from, INT64_MAX, .since_ms = debt.since_ms},
        .copies = db_select(&s->db,
                            "SELECT offset FROM overruled WHERE service = ? AND log = ? ORDER BY 1",
                            DB_TEXT(g->name), DB_INT(log->number)),
        .copy = -1};
}

/* A record of which the service has made a copy does not wait for it, even above its commit. */
static const struct stored_record *next_waiting(struct waiting *w)
{
    for (const struct stored_record *r; (r = offset_index_next(&w->records));) {
        while (w->copy < r->offset)
            w->copy = db_next(&w->copies) ? db_int(&w->copies) : INT64_MAX;
        if (w->copy != r->offset)
            return r;
    }
    return NULL;
}

void store_services_pack_waiting(struct store *s, const char *service, struct strbuf *out)
{
    const struct group *g = groups_find(&s->catalog->groups, service);

    ARRAY_EACH (log, &s->catalog->topics.logs) {
        struct waiting w;

        if (!g || !topic_is_traced((*log)->topic) || !group_reads(g, (*log)->topic))
            continue;
        w = begin_waiting(s, g, *log);
        for (const struct stored_record *r; (r = next_waiting(&w));)
            PACK_NUMBERS(out, offset_index_order(s, r));
        offset_index_release(&w.records);
    }
}

static struct offset_range waiting_in(struct store *s, const struct group *g,
                                      const struct partition_log *log, int64_t file)
{
    struct waiting w = begin_waiting(s, g, log);
    struct offset_range range = {0};

    for (const struct stored_record *r; (r = next_waiting(&w));) {
        if (LINE_FILE(r->pack) != file)
            continue;
        if (range.count++ == 0)
            range.first = r->offset;
        range.next = r->offset + 1;
    }
    offset_index_release(&w.records);
    return range;
}

/* What waits for the other services also waits for the one that is furthest behind. */
struct offset_range store_services_waiting_in(struct store *s, const struct partition_log *log,
                                              int64_t file)
{
    struct offset_range most = {0};

    ARRAY_EACH (g, &s->catalog->groups.all) {
        struct offset_range range = {0};

        if (topic_is_traced(log->topic) && group_still_reads(*g, log->topic))
            range = waiting_in(s, *g, log, file);
        if (range.count > most.count)
            most = range;
    }
    return most;
}

static struct waiting_record describe(struct store *s, const struct stored_record *r, int64_t order)
{
    struct db_rows rows = db_select(&s->db, "SELECT id FROM order_rows WHERE n = ?", DB_INT(order));
    const char *id = db_next(&rows) ? db_keep(&rows, &s->asker->answers.services.arena) : NULL;

    return (struct waiting_record){r->offset, r->record_ms, stored_record_since_ms(r),
                                   id ? id : ""};
}

static void take_waiting(struct store *s, struct service *v, const struct group *g,
                         const struct partition_log *log, const struct order_set *orders)
{
    struct service_partition *p = &v->partitions.items[v->partitions.count - 1];
    struct waiting w = begin_waiting(s, g, log);

    for (const struct stored_record *r; (r = next_waiting(&w)); p->waiting++) {
        int64_t order = offset_index_order(s, r);

        v->waiting_orders += add_order(orders, order);
        if (p->waiting < 2)
            p->oldest[p->waiting] = describe(s, r, order);
    }
    offset_index_release(&w.records);
    v->waiting += p->waiting;
}

/* True if group_debt leaves out a record, because the group may have begun after it. */
static bool has_older_record(struct store *s, const struct partition_log *log,
                             struct group_debt debt)
{
    LOCAL_RECORDS records = {s, log->number, .from = debt.waits_from, .to = INT64_MAX};

    if (debt.since_ms == 0)
        return false;
    for (const struct stored_record *r; (r = offset_index_next(&records));) {
        if (r->record_ms < debt.since_ms)
            return true;
    }
    return false;
}

static void take_partition(struct store *s, struct service *v, const struct group *g,
                           const struct partition_log *log, const struct order_set *orders)
{
    const struct group_position *position = group_position(g, log);
    struct group_debt debt = group_debt(g, log);
    struct service_partition *p = array_add(&v->partitions);
    LOCAL_RECORDS before = {s, log->number, .to = position->commit.offset, .is_backwards = true};
    const struct stored_record *passed = offset_index_next(&before);

    *p = (struct service_partition){.topic = v->topics.items[v->topics.count - 1],
                                    .partition = log->partition,
                                    .epoch = log->epoch,
                                    .is_replaced = log->is_replaced,
                                    .commit = position->commit,
                                    .first_seen_ms = group_reads(g, log->topic)->first_seen_ms,
                                    .has_passed = passed != NULL};
    if (passed && passed->offset == p->commit.offset - 1)
        p->passed_ms = passed->record_ms;
    take_waiting(s, v, g, log, orders);
    v->may_owe_more = v->may_owe_more || has_older_record(s, log, debt);
    p->deferred = group_count_deferred(g, log);
    *(log->is_replaced ? &v->missed : &v->retrying) += p->deferred;
    v->missed_ms = MAX(v->missed_ms, position->missed_ms);
    v->missed += count_records(s, log, debt.offset, debt.waits_from, debt.since_ms);
    ARRAY_EACH (gap, &g->gaps) {
        if (gap->log == log->number)
            v->missed += count_records(s, log, gap->from, MIN(gap->to, debt.offset), 0);
    }
}

/* Subtracts offsets, because counting the records would take long for many former services. */
static void take_unread(struct store *s, struct service *v, const struct group *g,
                        const struct group_topic *t, const struct partition_log *log)
{
    const struct group_commit *c = &group_position(g, log)->commit;
    LOCAL_RECORDS unread = {s, log->number, c->offset, INT64_MAX,
                            .since_ms = c->offset < 0 ? t->first_seen_ms : 0};
    LOCAL_RECORDS all = {s, log->number, .to = INT64_MAX, .is_backwards = true};
    const struct stored_record *first = offset_index_next(&unread);
    const struct stored_record *last = first ? offset_index_next(&all) : NULL;

    if (!last)
        return;
    v->unread.count += last->offset - first->offset + 1;
    v->unread.since_ms = MAX(v->unread.since_ms, MAX(c->since_ms, t->first_seen_ms));
}

static int by_place(const void *left, const void *right)
{
    const struct service_partition *a = left;
    const struct service_partition *b = right;

    if (a->topic != b->topic)
        return strcmp(a->topic, b->topic);
    return a->partition != b->partition ? COMPARE(a->partition, b->partition)
                                        : COMPARE(a->epoch, b->epoch);
}

static void take_group(struct store *s, const struct group *g, const struct order_set *orders)
{
    struct service v = {.name = arena_strdup(&s->asker->answers.services.arena, g->name),
                        .group = g->facts};

    ARRAY_EACH (t, &g->topics) {
        const struct topic *topic = s->catalog->topics.all.items[t->topic];

        if (!topic_is_traced(topic) || !group_reads(g, topic))
            continue;
        if (t->is_left) {
            *array_add(&v.left) =
                arena_strdup(&s->asker->answers.services.arena, topic->facts.name);
            ARRAY_EACH (log, &topic->logs)
                take_unread(s, &v, g, t, *log);
            continue;
        }
        *array_add(&v.topics) = arena_strdup(&s->asker->answers.services.arena, topic->facts.name);
        ARRAY_EACH (log, &topic->logs)
            take_partition(s, &v, g, *log, orders);
    }
    if (v.topics.count == 0) {
        if (v.left.count > 0)
            *array_add(&s->asker->answers.services.former) =
                (struct former_service){v.name, g->facts, v.unread};
        free(v.left.items);
        return;
    }
    v.waiting += g->facts.is_denied ? 0 : g->facts.internal.waiting;
    if (v.waiting > 0)
        memset(orders->bits, 0, (size_t)orders->size / 8 + 1);
    array_sort(&v.topics, array_compare_texts);
    array_sort(&v.left, array_compare_texts);
    array_sort(&v.partitions, by_place);
    *array_add(&s->asker->answers.services.all) = v;
}

/* ---- by the copies ---- */

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct service *)a)->name, ((const struct service *)b)->name);
}

/* Adds the service if only its copies name it, as with a share group. Returns NULL for an ignored
 * one. The other services may move. */
static struct service *service_named(struct store *s, const char *name)
{
    struct service_summary *all = &s->asker->answers.services;
    const struct group *g = groups_find(&s->catalog->groups, name);

    if (!name || groups_is_ignored(&s->catalog->groups, s->options.trace, name))
        return NULL;
    if (!service_summary_find(all, name)) {
        *array_add(&all->all) =
            (struct service){.name = arena_strdup(&s->asker->answers.services.arena, name),
                             .group = g ? g->facts : (struct group_facts){.pace.members = -1}};
        array_sort(&all->all, by_name);
    }
    return &all->all.items[service_summary_find(all, name) - all->all.items];
}

/* The commit has counted the record in one state, and the copy overrules it. */
static void take_overruled(struct store *s)
{
    struct db_rows rows = db_select(
        &s->db, "SELECT service, state, by_commit, count(*) FROM overruled GROUP BY 1, 2, 3", );

    while (db_next(&rows)) {
        struct service *v = service_named(s, db_text(&rows));
        int64_t state = db_int(&rows);
        int64_t by_commit = db_int(&rows);
        int64_t count = db_int(&rows);

        if (!v)
            continue;
        v->missed -= by_commit == SERVICE_MISSED ? MIN(count, v->missed) : 0;
        v->retrying -= by_commit == SERVICE_RETRYING ? MIN(count, v->retrying) : 0;
        v->retrying += state == SERVICE_RETRYING ? count : 0;
        v->missed += state == SERVICE_MISSED ? count : 0;
    }
}

static bool is_readable(const struct topic *t)
{
    return t && !t->facts.is_dropped && !*t->facts.problem;
}

static void take_refusals(struct store *s)
{
    struct service_summary *all = &s->asker->answers.services;
    struct db_rows rows =
        db_select(&s->db,
                  "SELECT service, letter_topic, sum(state < 2), sum(state = 1) FROM refusal_rows"
                  " WHERE refused_by NOTNULL GROUP BY 1, 2", );

    while (db_next(&rows)) {
        struct service *v = service_named(s, db_text(&rows));
        const struct topic *letters = topics_find(&s->catalog->topics, db_text(&rows));
        int64_t open = db_int(&rows);

        all->has_refusals = true;
        all->refused += open;
        *(v ? &v->refused : &all->refused_by_nobody) += open;
        if (!v)
            continue;
        v->sent_again += db_int(&rows);
        v->knows_refusals |= is_readable(letters);
    }
    rows =
        db_select(&s->db,
                  "SELECT service, cause, wording, count(*), id, max(refused_ms) FROM refusal_rows"
                  " WHERE refused_by NOTNULL AND state < 2 GROUP BY 1, 2 ORDER BY 6", );
    while (db_next(&rows)) {
        struct service *v = service_named(s, db_text(&rows));
        const char *cause = db_keep(&rows, &all->arena);
        const char *wording = db_keep(&rows, &all->arena);
        int64_t count = db_int(&rows);

        if (!v || !cause)
            continue;
        v->refused_order = db_keep(&rows, &all->arena);
        if (count > v->cause_count || (count == v->cause_count && strcmp(cause, v->cause) < 0)) {
            v->cause = cause;
            v->example = wording;
            v->cause_count = count;
        }
    }
}

static bool is_consumer_group(const struct store *s, const struct topic_refuser *r)
{
    const struct group *g = groups_find(&s->catalog->groups, r->group);

    return g &&
           (group_has_committed(g) || group_reads(g, topics_find(&s->catalog->topics, r->topic)));
}

static void take_refusers(struct store *s)
{
    struct service_summary *all = &s->asker->answers.services;
    struct db_rows rows = db_select(&s->db,
                                    "SELECT service, topic, max(flags & ?) FROM refusal_rows"
                                    " WHERE refused_by NOTNULL GROUP BY 1, 2",
                                    DB_INT(REFUSAL_ROW_IS_BY_TRACKER));

    while (db_next(&rows)) {
        struct topic_refuser r = {.group = db_keep(&rows, &all->arena)};

        r.topic = db_keep(&rows, &all->arena);
        r.is_tracker = db_int(&rows) != 0;
        r.is_share_group = !r.is_tracker && !is_consumer_group(s, &r);
        if (r.group && r.topic)
            *array_add(&all->refusers) = r;
    }
}

static void take_inferred(struct store *s)
{
    const struct service_summary *all = &s->asker->answers.services;

    ARRAY_EACH (r, &all->refusers) {
        const struct topic *topic = topics_find(&s->catalog->topics, r->topic);
        struct service *v;

        if (!r->is_share_group || !topic || !topic_is_traced(topic))
            continue;
        v = service_summary_find(all, r->group) ? service_named(s, r->group) : NULL;
        if (v && v->group.end == GROUP_END_NONE)
            *array_add(&v->inferred) = r->topic;
    }
}

/* With tracker.actions_topic, only the watcher has the dismissals. */
static void take_journaled(struct store *s)
{
    struct service_summary *all = &s->asker->answers.services;

    ARRAY_EACH (j, &s->journals) {
        const char *group = j->relay.role == ROLE_WATCHER ? j->relay.group : j->state.group;

        if (group && j->relay.role != ROLE_MEMBER)
            *array_add(&all->journaled) = arena_strdup(&all->arena, group);
    }
}

/* An empty dead letter topic is that of a service only if nobody else could own it. */
static const char *owner_of(const struct store *s, const struct topic_facts *letters)
{
    const struct topic *source = topics_find(&s->catalog->topics, letters->source);
    const char *found = NULL;

    if (*letters->service || !*letters->source)
        return letters->service;
    ARRAY_EACH (g, &s->catalog->groups.all) {
        if (!group_still_reads(*g, source))
            continue;
        if (found)
            return "";
        found = (*g)->name;
    }
    return found ? found : "";
}

static int by_topic(const void *a, const void *b)
{
    return strcmp(((const struct topic_facts *)a)->name, ((const struct topic_facts *)b)->name);
}

static void take_topics(struct store *s)
{
    struct service_summary *all = &s->asker->answers.services;

    ARRAY_EACH (each, &s->catalog->topics.all) {
        const struct topic_facts *t = &(*each)->facts;

        if (!t->has_orders && !t->has_copies)
            continue;
        *array_add(&all->topics) = *t;
        all->listed_ms = MAX(all->listed_ms, t->listed_ms);
        if (t->role == TOPIC_DEAD_LETTER && is_readable(*each) &&
            service_summary_find(all, owner_of(s, t)))
            service_named(s, owner_of(s, t))->knows_refusals = true;
    }
    array_sort(&all->topics, by_topic);
}

static int by_former_name(const void *a, const void *b)
{
    return strcmp(((const struct former_service *)a)->name,
                  ((const struct former_service *)b)->name);
}

/* The copies of a former service name it for ever, but it matters only while one is open. */
static void drop_former(struct service_summary *all)
{
    size_t kept = 0;

    array_sort(&all->former, by_former_name);
    ARRAY_EACH (v, &all->all) {
        const struct former_service key = {.name = v->name};

        if (v->topics.count > 0 || v->refused + v->retrying > 0 || all->former.count == 0 ||
            !bsearch(&key, all->former.items, all->former.count, sizeof(key), by_former_name))
            all->all.items[kept++] = *v;
    }
    all->all.count = kept;
}

void store_take_services(struct store *s, bool with_refusals)
{
    struct service_summary *all = &s->asker->answers.services;
    struct order_set orders;

    service_summary_release(all);
    if (!s->asker->answers.is_traced)
        return;
    orders = new_order_set(s);
    ARRAY_EACH (g, &s->catalog->groups.all) {
        all->groups_ms = MAX(all->groups_ms, (*g)->facts.line_ms);
        take_group(s, *g, &orders);
    }
    free(orders.bits);
    array_sort(&all->all, by_name);
    take_overruled(s);
    if (with_refusals)
        take_refusals(s);
    take_refusers(s);
    take_journaled(s);
    drop_former(all);
    take_inferred(s);
    take_topics(s);
}
