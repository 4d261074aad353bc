#include "letter_search.h"

#include <string.h>
#include <sys/param.h>

#include "base/stop.h"
#include "kafka/kafka_dead_letters.h"
#include "record/dead_letter.h"

#define WAIT_MS 100

/* One dead letter topic. The `start` of a partition is the next offset to read. */
struct reading {
    struct letter_search *search;
    const char *topic;
    struct dead_letters port;
    struct dead_letter_partition *items;
    size_t count;
    struct arena arena;
};

static bool is_in(const struct hash_table *t, const char *place)
{
    return place && hash_table_find(t, place, strlen(place));
}

static void begin(struct reading *r, const struct order_list *refusals)
{
    r->count = r->port.partitions(r->port.self, &r->items);
    ARRAY_EACH (p, r) {
        p->start = p->high;
        ARRAY_EACH (row, &refusals->rows) {
            struct record_place at = row->refusal->dead_letter;

            if (at.topic && at.partition == p->partition && at.offset >= p->low &&
                strcmp(at.topic, r->topic) == 0)
                p->start = MIN(p->start, at.offset);
        }
    }
    if (r->count > 0)
        r->port.begin(r->port.self);
}

static void take_letter(struct reading *r, struct message *m)
{
    char place[DISMISSAL_PLACE_SIZE];
    const struct refusal *const *wanted;

    dismissal_place(place, r->topic, m->partition, m->offset);
    wanted = hash_table_find(&r->search->wanted, place, strlen(place));
    if (!wanted || m->timestamp_ms > (*wanted)->refused_ms + HISTORY_SKEW_MS)
        return;
    arena_reset(&r->arena);
    r->port.read_headers(r->port.self, m, &r->arena);
    /* A share group leaves out key and value. */
    if (dead_letter_is_partial(m->headers, m->header_count) || (!m->value && !m->key))
        return;
    hash_table_get(&r->search->found, place, strlen(place), 1);
    if ((*wanted)->origin)
        hash_table_get(&r->search->found, (*wanted)->origin, strlen((*wanted)->origin), 1);
}

/* Reads what has arrived. Returns how many offsets remain. */
static int64_t read_on(struct reading *r)
{
    int64_t remaining = 0;

    ARRAY_EACH (p, r) {
        enum fetch_result result;
        struct message m;

        while (p->start < p->high &&
               (result = r->port.fetch(r->port.self, p->partition, &m)) != FETCH_NOTHING) {
            p->start = MAX(p->start, m.offset + (result == FETCH_MESSAGE));
            if (result == FETCH_MESSAGE) {
                take_letter(r, &m);
                r->port.release(r->port.self, &m);
            }
        }
        remaining += MAX(p->high - p->start, 0);
    }
    return remaining;
}

static int read_all(struct reading *r, const struct redrive_job *job,
                    const struct order_list *refusals, struct err *e)
{
    while (stop_count() == 0) {
        if (r->port.serve(r->port.self, e) < 0)
            return -1;
        if (r->count == 0)
            begin(r, refusals);
        if (r->count > 0 && read_on(r) == 0)
            return 0;
        stop_wait(job->wake_fd, -1, WAIT_MS);
    }
    return err_set(e, ERR_RUNTIME, "stopped");
}

static int search_topic(struct letter_search *s, const struct redrive_job *job, const char *topic,
                        const struct order_list *refusals, struct err *e)
{
    struct reading r = {.search = s, .topic = topic};
    struct kafka_dead_letters *reader;
    LOCAL_STRBUF group = {0};
    int rc;

    strbuf_addf(&group, "%s-redrive", job->cfg->kafka.consumer_group);
    reader = kafka_dead_letters_open(job->cfg, topic, group.data, (int)job->options->timeout_ms,
                                     job->wake_fd, job->log, e);
    if (!reader)
        return -1;
    r.port = kafka_dead_letters_port(reader);
    rc = read_all(&r, job, refusals, e) < 0 && !kafka_dead_letters_is_missing(reader) ? -1 : 0;
    kafka_dead_letters_close(reader, 0, NULL);
    arena_release(&r.arena);
    return rc < 0 ? err_wrap(e, "nothing was sent, because %s may still have dead letters", topic)
                  : 0;
}

int letter_search_run(struct letter_search *s, const struct redrive_job *job,
                      const struct order_list *refusals, struct err *e)
{
    struct trace_names topics = {0};
    char place[DISMISSAL_PLACE_SIZE];
    int rc = 0;

    ARRAY_EACH (row, &refusals->rows) {
        const struct refusal *r = row->refusal;

        if (!record_place_text(place, r->dead_letter))
            continue;
        *(const struct refusal **)hash_table_get(&s->wanted, place, strlen(place),
                                                 sizeof(struct refusal *)) = r;
        if (!trace_names_has(&topics, r->dead_letter.topic) &&
            refusal_is_selected(r, &job->policy.selection))
            trace_names_add(&topics, r->dead_letter.topic, strlen(r->dead_letter.topic));
    }
    for (size_t i = 0; i < topics.count && rc == 0; i++)
        rc = search_topic(s, job, topics.items[i], refusals, e);
    trace_names_release(&topics);
    return rc;
}

/* In a recreated topic, the dead letter of a newer refusal may have the same place. */
bool letter_search_has(const struct letter_search *s, const struct refusal *r)
{
    char place[DISMISSAL_PLACE_SIZE];

    return is_in(&s->found, r->origin ? r->origin : record_place_text(place, r->dead_letter));
}

void letter_search_release(struct letter_search *s)
{
    hash_table_release(&s->wanted);
    hash_table_release(&s->found);
}
