#include "monitor/orders/topic_table.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/stable_hash.h"

#define TOPIC_SIZE 250 /* Kafka allows 249 characters */

void topic_table_release(struct topic_table *t)
{
    for (size_t i = 0; i < t->count; i++) {
        struct known_topic *topic = t->items[i];

        for (size_t k = 0; k < topic->log_count; k++) {
            record_list_release(&topic->logs[k]->records);
            free(topic->logs[k]);
        }
        for (int k = 0; k < RECORD_STATUSES; k++)
            free(topic->statuses[k]);
        free(topic->logs);
        free(topic->name);
        free(topic);
    }
    free(t->items);
    arena_release(&t->texts);
    *t = (struct topic_table){0};
}

/* ---- topics ---- */

/* Returns where the topic is, or where it belongs. */
static size_t topic_place(const struct topic_table *t, const char *name)
{
    size_t low = 0;
    size_t high = t->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (strcmp(t->items[middle]->name, name) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct known_topic *topic_table_find(const struct topic_table *t, const char *name)
{
    size_t at = topic_place(t, name);

    return at < t->count && strcmp(t->items[at]->name, name) == 0 ? t->items[at] : NULL;
}

struct known_topic *topic_table_get(struct topic_table *t, const char *name)
{
    struct known_topic *topic = topic_table_find(t, name);
    size_t at;

    if (topic)
        return topic;
    at = topic_place(t, name);
    topic = mem_alloc(sizeof(*topic));
    topic->name = mem_strdup(name);
    topic->is_read = t->listed_ms == 0;
    t->items = mem_realloc_array(t->items, t->count + 1, sizeof(struct known_topic *));
    memmove(&t->items[at + 1], &t->items[at], (t->count++ - at) * sizeof(struct known_topic *));
    t->items[at] = topic;
    return topic;
}

static void take_list(struct topic_table *t, const struct trace_line_topics *list)
{
    t->listed_ms = list->timestamp_ms;
    for (size_t i = 0; i < t->count; i++) {
        t->items[i]->is_read = false;
        t->items[i]->source = t->items[i]->service = t->items[i]->problem = NULL;
    }
    for (size_t i = 0; i < list->count; i++) {
        const struct trace_line_topic *listed = &list->topics[i];
        struct known_topic *topic = topic_table_get(t, listed->name);

        topic->is_read = true;
        topic->role = listed->role;
        topic->source = listed->source;
        topic->service = listed->service;
        topic->problem = listed->problem;
    }
}

void topic_table_add_list(struct topic_table *t, const struct journal_line *line)
{
    struct arena texts = {0};
    struct trace_line_topics list;

    trace_line_read_topics(line, &texts, &list);
    for (size_t i = 0; i < list.count; i++) {
        struct known_topic *topic = topic_table_get(t, list.topics[i].name);

        topic->has_orders |= list.topics[i].role == TOPIC_ORDERS;
        topic->has_copies |= list.topics[i].role != TOPIC_ORDERS;
        if (list.topics[i].lacks_oldest &&
            (!topic->lacks_oldest_ms || list.timestamp_ms < topic->lacks_oldest_ms))
            topic->lacks_oldest_ms = list.timestamp_ms;
    }
    if (list.timestamp_ms < t->listed_ms) {
        arena_release(&texts);
        return;
    }
    take_list(t, &list);
    arena_release(&t->texts);
    t->texts = texts;
}

/* ---- logs ---- */

static size_t log_place(const struct known_topic *topic, int32_t partition, int32_t epoch)
{
    size_t low = 0;
    size_t high = topic->log_count;

    while (low < high) {
        size_t middle = (low + high) / 2;
        const struct known_log *log = topic->logs[middle];

        if (log->partition < partition || (log->partition == partition && log->epoch < epoch))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct known_log *find_log(const struct known_topic *topic, int32_t partition, int32_t epoch)
{
    size_t at = log_place(topic, partition, epoch);
    struct known_log *log = at < topic->log_count ? topic->logs[at] : NULL;

    return log && log->partition == partition && log->epoch == epoch ? log : NULL;
}

struct known_log *topic_table_get_log(struct topic_table *t, struct known_topic *topic,
                                      int32_t partition, int32_t epoch)
{
    struct known_log *log = find_log(topic, partition, epoch);
    size_t at;

    if (log)
        return log;
    at = log_place(topic, partition, epoch);
    log = mem_alloc(sizeof(*log));
    *log = (struct known_log){
        .topic = topic,
        .number = t->log_count++,
        .partition = partition,
        .epoch = epoch,
        .is_replaced = at < topic->log_count && topic->logs[at]->partition == partition,
    };
    if (at > 0 && topic->logs[at - 1]->partition == partition)
        topic->logs[at - 1]->is_replaced = true;
    topic->logs = mem_realloc_array(topic->logs, topic->log_count + 1, sizeof(struct known_log *));
    memmove(&topic->logs[at + 1], &topic->logs[at],
            (topic->log_count++ - at) * sizeof(struct known_log *));
    topic->logs[at] = log;
    return log;
}

static struct known_log *get_log_of(struct topic_table *t, const struct journal_line *line)
{
    char name[TOPIC_SIZE];

    scan_text(&line->topic, name, sizeof(name));
    return topic_table_get_log(t, topic_table_get(t, name), line->partition, line->epoch);
}

const struct known_log *topic_table_find_log_of(const struct topic_table *t,
                                                const struct journal_line *line)
{
    char name[TOPIC_SIZE];
    const struct known_topic *topic;

    scan_text(&line->topic, name, sizeof(name));
    topic = topic_table_find(t, name);
    return topic ? find_log(topic, line->partition, line->epoch) : NULL;
}

/* ---- records ---- */

/* Keeps the lower bits of a hash. 0 is left for "none". */
static uint64_t shorten(uint64_t hash, int bits)
{
    hash &= (UINT64_C(1) << bits) - 1;
    return hash + (hash == 0);
}

uint64_t listed_order_hash(const char *id)
{
    return shorten(stable_hash(0, id, strlen(id)), RECORD_ORDER_BITS);
}

struct listed_record listed_record_of(const struct journal_line *line)
{
    struct listed_record r = {.offset = line->offset, .time_ms = line->kafka_timestamp_ms};
    char id[ORDER_ID_SIZE];

    /* A record cannot be younger than its line, whatever the clock of its producer says. */
    if (r.time_ms <= 0 || r.time_ms > line->timestamp_ms)
        r.time_ms = line->timestamp_ms;
    if (line->value_hash)
        r.value = shorten(line->value_hash, RECORD_VALUE_BITS);
    if (line->key.kind == JSON_STRING)
        r.key = shorten(stable_hash(0, line->key.text, line->key.len), RECORD_KEY_BITS);
    if (journal_line_id(line, id))
        r.order = listed_order_hash(id);
    return r;
}

/* Returns the number of the status, or else the first free one; 0 if there is none. */
static uint8_t status_place(const struct known_topic *topic, const char *status)
{
    uint8_t i = 1;

    while (i < RECORD_STATUSES && topic->statuses[i] && strcmp(topic->statuses[i], status) != 0)
        i++;
    return i % RECORD_STATUSES;
}

uint8_t known_topic_find_status(const struct known_topic *topic, const char *status)
{
    uint8_t number = status_place(topic, status);

    return topic->statuses[number] ? number : 0;
}

static uint8_t add_status(struct known_topic *topic, const struct journal_line *line)
{
    char status[STATUS_SIZE];
    uint8_t number;

    scan_text(&line->order_status, status, sizeof(status));
    number = status_place(topic, status);
    if (number > 0 && !topic->statuses[number])
        topic->statuses[number] = mem_strdup(status);
    return number;
}

/* Older lines may come after newer ones. */
static void note_readability(struct unreadable_run *run, const struct journal_line *line)
{
    if (line->error.kind != JSON_STRING) {
        run->count = line->timestamp_ms >= run->newest_ms ? 0 : run->count;
        run->readable_ms = MAX(run->readable_ms, line->timestamp_ms);
        return;
    }
    run->count += line->timestamp_ms >= run->readable_ms;
    if (line->timestamp_ms < run->newest_ms)
        return;
    run->newest_ms = line->timestamp_ms;
    scan_text(&line->error, run->error, sizeof(run->error));
}

struct known_log *topic_table_add_record(struct topic_table *t, const struct journal_line *line)
{
    struct known_log *log = get_log_of(t, line);
    struct listed_record r = listed_record_of(line);

    if (line->trace == TRACE_RECORD)
        r.status = add_status(log->topic, line);
    log->topic->has_orders |= line->trace == TRACE_RECORD;
    log->topic->has_copies |= line->trace == TRACE_COPY;
    if (!record_list_add(&log->records, &r))
        return NULL;
    if (line->trace == TRACE_RECORD)
        note_readability(&log->topic->unreadable, line);
    t->record_count++;
    return log;
}

/* Calls `visit` for the records of each log. */
static void each_list(struct topic_table *t, void (*visit)(void *self, struct record_list *l),
                      void *self)
{
    for (size_t i = 0; i < t->count; i++)
        for (size_t k = 0; k < t->items[i]->log_count; k++)
            visit(self, &t->items[i]->logs[k]->records);
}

/* The times of every n-th record: enough to find the age up to which records must go. */
struct sample {
    int64_t times_ms[1024];
    size_t count;
    size_t seen, every;
};

static void sample_record(void *self, const struct listed_record *r)
{
    struct sample *s = self;

    if (s->seen++ % s->every == 0)
        s->times_ms[s->count++] = r->time_ms;
}

static void sample_list(void *self, struct record_list *l)
{
    record_list_each(l, 0, sample_record, self);
}

static int by_time(const void *a, const void *b)
{
    return (*(const int64_t *)a > *(const int64_t *)b) -
           (*(const int64_t *)a < *(const int64_t *)b);
}

struct forgetting {
    struct topic_table *topics;
    int64_t until_ms;
};

static void forget_list(void *self, struct record_list *l)
{
    struct forgetting *f = self;

    f->topics->record_count -= record_list_forget(l, f->until_ms);
}

void topic_table_forget(struct topic_table *t, size_t max)
{
    struct sample s = {.every = t->record_count / 1024 + 1};

    each_list(t, sample_list, &s);
    qsort(s.times_ms, s.count, sizeof(*s.times_ms), by_time);
    for (size_t i = 0; t->record_count > max; i += 16)
        each_list(t, forget_list, &(struct forgetting){t, i < s.count ? s.times_ms[i] : INT64_MAX});
}
