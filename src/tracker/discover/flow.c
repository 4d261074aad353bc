/* What the histories of the orders say about the topics: in which order they come, and which of
 * them only report about orders. These settings follow from that:
 *
 *   sets_status  It is false if the topic repeats one status after the steps of other topics, if
 *                its name or fields speak of mails, notifications or audits, or if it has no status
 *                and is about items, addresses or notes.
 *   follows      It names the last of the earlier topics on which nearly all orders were before
 *                this one, or else the start. If a clock that is up to ten seconds off has swapped
 *                two topics, only the names of the groups can tell, as when "shipping" reads the
 *                payments and no earlier topic.
 *   time_path    A field is named like the time of an event, and the records have no timestamps,
 *                many events are more than a day older than their records, or the records are a
 *                snapshot by Debezium. It is also set if nine of ten times are within a minute of
 *                their timestamps and all earlier topics have a time_path, so that a later import
 *                of old orders does not count as today's sales. */

#include <ctype.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "order/detect/status_places.h"
#include "tracker/discover/stages.h"
#include "tracker/discover/windows.h"
#include "tracker/trace/topic_name.h"

#define FLOW_RECORDS 20000 /* of each topic with orders */
#define BUSY_RECORDS 100   /* the oldest of fewer does not tell when the deleted ones end */
#define STEM_LEN     5
#define CLOCK_PASSES 10

/* ---- reading ---- */

/* How one topic is read, and how far back. */
struct flow_reader {
    struct order_format format;
    int64_t *taken; /* for each partition: see find_taken */
    size_t records;
    int64_t oldest_ms;
    bool lacks_oldest; /* they were deleted, or are too many */
};

struct flow_reading {
    struct discovery *d;
    struct flow_reader *readers; /* of each topic */
    struct arena scratch;
};

/* Returns for each partition the offset up to which a service has taken the records. Without any
 * commit on the topic, nobody is known to be late. */
static int64_t *find_taken(struct discovery *d, const struct found_topic *t)
{
    int64_t *taken = discovery_make_array(d, t->partition_count, sizeof(*taken));
    bool has_commit = false;

    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++) {
        for (size_t i = 0; i < g->group->commit_count; i++) {
            const struct cluster_place *c = &g->group->commits[i];

            if (strcmp(c->topic, t->name) != 0 || (size_t)c->partition >= t->partition_count ||
                !discovery_is_service(d, g))
                continue;
            taken[c->partition] = MAX(taken[c->partition], cluster_place_position(c));
            has_commit = true;
        }
    }
    for (size_t i = 0; i < t->partition_count && !has_commit; i++)
        taken[i] = INT64_MAX;
    return taken;
}

static void add_to_flow(void *ctx, struct found_topic *t, const struct message *m)
{
    struct flow_reading *r = ctx;
    struct flow_reader *reader = &r->readers[t - r->d->topics];
    struct order_facts facts;

    if (reader->records++ == 0 || m->timestamp_ms < reader->oldest_ms)
        reader->oldest_ms = m->timestamp_ms;
    if (reader->format.read(&reader->format, m, &r->scratch, &facts, NULL) == RECORD_REASON_NONE) {
        found_flow_add(&r->d->flow, t, m, &facts, m->offset >= reader->taken[m->partition],
                       discovery_read_kinds(r->d, m, &facts, &r->scratch));
        t->with_several += facts.count > 1;
    }
    arena_reset(&r->scratch);
}

int discovery_read_flow(const struct discover_options *o, struct discovery *d, struct err *e)
{
    struct flow_reading r = {.d = d};
    struct windows w = {0};
    int rc;

    r.readers = discovery_make_array(d, d->topic_count, sizeof(*r.readers));
    for (size_t i = 0; i < d->topic_count; i++) {
        struct found_topic *t = &d->topics[i];

        if (!discovery_has_orders(t))
            continue;
        r.readers[i].taken = find_taken(d, t);
        r.readers[i].format = order_format_make(t->guess.format, t->paths);
        r.readers[i].format.is_in_cents = t->guess.is_in_cents;
        r.readers[i].format.ignores_leading_zeros = t->ignores_zeros;
        windows_add_topic(&w, t, WINDOW_NEWEST, FLOW_RECORDS);
    }
    for (size_t i = 0; i < w.count; i++)
        r.readers[w.items[i].topic - d->topics].lacks_oldest |= w.items[i].from > 0;
    rc = windows_read(&w, o, "the flow", add_to_flow, &r, e);
    arena_release(&r.scratch);
    for (const struct flow_reader *reader = r.readers; reader < r.readers + d->topic_count;
         reader++)
        if (reader->lacks_oldest && reader->records >= BUSY_RECORDS &&
            reader->oldest_ms > d->flow.complete_from_ms)
            d->flow.complete_from_ms = reader->oldest_ms;
    return rc;
}

/* ---- the order of the topics ---- */

static bool has_stem(const struct found_topic *t, const char *word, size_t len,
                     const struct found_topic *input)
{
    char stem[STEM_LEN + 1] = "";

    memcpy(stem, word, len);
    return strcasestr(t->name, stem) && !strcasestr(input->name, stem);
}

/* The group "validator" probably writes to the topic orders-validated. A short verb has a shorter
 * stem: "shipping" writes to shipments, and "packing" to packages. */
static bool is_named_after(const struct found_topic *t, const char *group,
                           const struct found_topic *input)
{
    for (const char *p = group; *p; p++) {
        size_t len = 0;
        bool is_short_verb;

        if (p > group && isalpha((unsigned char)p[-1]))
            continue;
        while (isalpha((unsigned char)p[len]))
            len++;
        if (len >= STEM_LEN && has_stem(t, p, STEM_LEN, input))
            return true;
        is_short_verb = (len == 7 || len == 8) && strncasecmp(p + len - 3, "ing", 3) == 0;
        if (is_short_verb && has_stem(t, p, STEM_LEN - 1, input))
            return true;
    }
    return false;
}

static bool feeds(const struct discovery *d, const struct found_topic *from,
                  const struct found_topic *to)
{
    for (const struct found_group *g = d->groups; g < d->groups + d->group_count; g++)
        if (discovery_group_reads(g->group, from->name) &&
            !discovery_group_reads(g->group, to->name) && is_named_after(to, g->group->name, from))
            return true;
    return false;
}

static bool comes_before(const struct discovery *d, const struct found_topic *a,
                         const struct found_topic *b)
{
    if (a->delay_ms != b->delay_ms)
        return a->delay_ms < b->delay_ms;
    return b != d->start && (a == d->start || b->request == a || feeds(d, a, b));
}

/* Returns the topic without a rank that has the fewest such topics before it, or NULL. */
static struct found_topic *next_topic(const struct discovery *d)
{
    struct found_topic *end = d->topics + d->topic_count, *best = NULL;
    size_t fewest = SIZE_MAX;

    for (struct found_topic *t = d->topics; t < end; t++) {
        size_t before = 0;

        if (!discovery_has_orders(t) || t->rank > 0)
            continue;
        for (const struct found_topic *o = d->topics; o < end; o++)
            before += o != t && discovery_has_orders(o) && o->rank == 0 && comes_before(d, o, t);
        if (before < fewest) {
            best = t;
            fewest = before;
        }
    }
    return best;
}

/* A payment service may read the shipments, too, but the orders are what it answers. */
static bool has_earlier_input(const struct discovery *d, const struct found_topic *t)
{
    for (const struct found_topic *o = d->topics; o < d->topics + d->topic_count; o++) {
        int64_t delay_ms;

        if (!discovery_has_orders(o) || !feeds(d, o, t))
            continue;
        delay_ms = found_flow_delay_ms(&d->flow, o, t);
        if (delay_ms >= 0 && delay_ms != INT64_MAX)
            return true;
    }
    return false;
}

/* The shipments seem to come a little before their payments, although the group "shipping" reads
 * the payments, and no group that is named after the payments reads the shipments. The service that
 * begins the orders often reads all later topics, so its name says nothing. */
static bool has_wrong_clock(const struct discovery *d, const struct found_topic *from,
                            const struct found_topic *to)
{
    int64_t delay_ms;

    if (!discovery_has_orders(from) || !discovery_has_orders(to) || to == d->start)
        return false;
    if (!feeds(d, from, to) || feeds(d, to, from) || feeds(d, to, d->start))
        return false;
    delay_ms = found_flow_delay_ms(&d->flow, from, to);
    return delay_ms < 0 && delay_ms >= -FOUND_SKEW_MS && !has_earlier_input(d, to);
}

/* Returns true if a topic has moved. */
static bool correct_clocks(struct discovery *d)
{
    const struct found_topic *end = d->topics + d->topic_count;
    bool has_moved = false;

    for (const struct found_topic *from = d->topics; from < end; from++) {
        for (const struct found_topic *to = d->topics; to < end; to++) {
            if (!has_wrong_clock(d, from, to))
                continue;
            found_flow_follow(&d->flow, from, to);
            has_moved = true;
        }
    }
    return has_moved;
}

static void rank_topics(struct discovery *d)
{
    /* A move may lead to another one on the next topic. The names may also describe a circle. */
    for (size_t pass = 0; pass < CLOCK_PASSES; pass++)
        if (!correct_clocks(d))
            break;
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (discovery_has_orders(t))
            t->delay_ms = found_flow_delay_ms(&d->flow, d->start, t);
    for (struct found_topic *t; (t = next_topic(d));) {
        *array_add(&d->ranked) = t;
        t->rank = d->ranked.count;
    }
}

/* ---- topics that set no status ---- */

/* True for a field such as templateId, and for a channel that is mostly EMAIL or SMS. */
static bool is_field_of_messages(const struct sample *s, const struct sample_field *f)
{
    static const char *const channels[] = {"email", "EMAIL", "sms", "SMS", "push", "PUSH"};
    size_t count = 0;

    if (strcasestr(f->path, "template"))
        return f->count * 2 > s->count;
    if (!strcasestr(f->path, "channel") && !strcasestr(f->path, "kanal") &&
        !strcasestr(f->path, "canal"))
        return false;
    for (size_t k = 0; k < sizeof(channels) / sizeof(channels[0]); k++) {
        uint32_t code = sample_code(channels[k], strlen(channels[k]));

        for (size_t i = 0; i < s->count; i++)
            count += f->codes[i] == code;
    }
    return count * 10 >= s->count * 9;
}

static bool has_messages(const struct found_topic *t)
{
    for (size_t i = 0; i < t->sample.field_count; i++)
        if (is_field_of_messages(&t->sample, &t->sample.fields[i]))
            return true;
    return topic_name_is_of_messages(t->name);
}

static enum silence silence_of(const struct discovery *d, const struct found_topic *t)
{
    if (t == d->start)
        return SILENCE_NONE;
    if (found_flow_is_echo(&d->flow, t))
        return SILENCE_ECHO;
    if (has_messages(t))
        return SILENCE_MESSAGES;
    return !*t->paths[ORDER_PATH_STATUS] && topic_name_is_of_details(t->name) ? SILENCE_DETAILS
                                                                              : SILENCE_NONE;
}

/* The id of each mail would only make the story longer. */
static void drop_idle_part(struct found_topic *t)
{
    const char *id = t->match.field->path;

    if (t->silence != SILENCE_NONE && t->silence != SILENCE_DETAILS && t->part_count > 0 &&
        *id == '/' && t->match.field->count == t->sample.count)
        t->paths[ORDER_PATH_PART] = "";
}

bool discovery_lacks_status(const struct found_topic *t)
{
    return !*t->paths[ORDER_PATH_STATUS] && t->guess.format != ORDER_BUILTIN &&
           t->silence == SILENCE_NONE && !status_places_is_outcome(t->name);
}

/* The price of an item or of a label must not become the total of an order whose first event comes
 * later, or is gone. */
static void drop_other_total(const struct discovery *d, struct found_topic *t)
{
    if (t->silence == SILENCE_NONE &&
        (t->rank <= d->start->rank || !found_flow_has_other_totals(&d->flow, d->start, t)))
        return;
    t->paths[ORDER_PATH_TOTAL] = t->paths[ORDER_PATH_CURRENCY] = "";
}

/* ---- clocks ---- */

bool discovery_lacks_time(const struct found_topic *t)
{
    return t->guess.time.lacks_timestamps && !*t->paths[ORDER_PATH_TIME] &&
           t->guess.format != ORDER_BUILTIN;
}

/* Steps that run side by side, such as paying and reserving, follow the same topic. Orders begin on
 * the start even if some clock has said otherwise. */
static const struct found_topic *find_cause(const struct discovery *d, const struct found_topic *t)
{
    for (size_t i = t->rank - 1; i-- > 0;) {
        const struct found_topic *earlier = d->ranked.items[i];

        if (earlier->silence != SILENCE_NONE)
            continue;
        if (earlier == d->start || found_flow_always_precedes(&d->flow, earlier, t))
            return earlier;
    }
    return NULL;
}

/* In an import, the events of an earlier topic that has no time would all be the latest ones. */
static void drop_lone_time(const struct discovery *d, struct found_topic *t)
{
    for (size_t i = 0; i + 1 < t->rank && t->guess.time.reason == TIME_AGREES; i++) {
        const struct found_topic *earlier = d->ranked.items[i];

        if (earlier->silence != SILENCE_NONE || earlier->model ||
            earlier->guess.format == ORDER_BUILTIN || *earlier->paths[ORDER_PATH_TIME])
            continue;
        t->paths[ORDER_PATH_TIME] = "";
        t->untimed = earlier;
        return;
    }
}

/* ---- all ---- */

void discovery_judge_flow(struct discovery *d, int64_t now_ms)
{
    found_flow_gather(&d->flow);
    rank_topics(d);
    ARRAY_EACH (t, &d->ranked) {
        (*t)->silence = silence_of(d, *t);
        drop_other_total(d, *t);
        drop_idle_part(*t);
        drop_lone_time(d, *t);
        if ((*t)->silence == SILENCE_NONE)
            (*t)->follows = find_cause(d, *t);
    }
    found_flow_count(&d->flow, d->start, now_ms);
}
