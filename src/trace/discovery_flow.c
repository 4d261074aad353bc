/* What the histories of the orders say about the topics: in which order they come, which of them
 * only report about orders, and which statuses finish an order. */

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "trace/discovery.h"
#include "trace/topic_name.h"

#define FEW_ORDERS   3  /* fewer are no evidence */
#define RARE_PERCENT 15 /* of finished orders are returned, refunded or the like */
#define STEM_LEN     5

/* ---- the order of the topics ---- */

/* The group "validator" probably writes to the topic orders-validated. */
static bool is_named_after(const struct found_topic *t, const char *group,
                           const struct found_topic *input)
{
    for (const char *p = group; *p; p++) {
        char stem[STEM_LEN + 1] = "";
        size_t len = 0;

        for (; len < STEM_LEN && isalpha((unsigned char)p[len]); len++)
            stem[len] = p[len];
        if (len == STEM_LEN && (p == group || !isalpha((unsigned char)p[-1])) &&
            strcasestr(t->name, stem) && !strcasestr(input->name, stem))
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

static void rank_topics(struct discovery *d)
{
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
    char label[STATUS_SIZE];
    size_t len;

    if (*t->paths[ORDER_PATH_STATUS] || t->guess.format == ORDER_BUILTIN ||
        t->silence != SILENCE_NONE)
        return false;
    status_label(t->name, strlen(t->name), label);
    len = strlen(label);
    return !status_is_final(label) && (len < 2 || strcmp(label + len - 2, "ed") != 0);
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

/* ---- final statuses ---- */

static bool is_beginning(const struct found_step *s)
{
    return s->begin * 2 > s->orders;
}

/* If orders take longer than the time that was read, they seem to begin at several steps. */
static bool is_cut(const struct found_flow *f)
{
    size_t beginnings = 0;

    ARRAY_EACH (s, &f->steps)
        beginnings += is_beginning(*s) && (*s)->orders * 20 > f->orders.count;
    return f->complete_from_ms > 0 && beginnings > 1;
}

static bool is_most(size_t count, const struct found_step *s)
{
    return count * 2 > s->settled;
}

/* Delivered and cancelled mean what they say, although a refund or an invoice may follow. But the
 * topic of the orders has the last word. */
static bool is_firm_final(const struct discovery *d, const struct found_step *s)
{
    return s->meaning >= STATUS_CANCELLED && (s->topic == d->start || !is_most(s->come_home, s));
}

/* True if another step is known to finish many orders in the regular way. */
static bool has_known_end(const struct found_flow *f, const struct found_step *s,
                          enum status_meaning meaning)
{
    ARRAY_EACH (other, &f->steps)
        if (*other != s && (*other)->meaning == meaning && (*other)->is_final &&
            (*other)->orders * 4 >= s->orders)
            return true;
    return false;
}

static bool is_final(const struct discovery *d, const struct found_step *s)
{
    const struct found_flow *f = &d->flow;
    size_t finished = s->topic == d->start ? 0 : found_flow_count_finished(f, s, false);

    if (s->meaning == STATUS_DELIVERED)
        return s->is_final;
    /* A refund leaves a delivered order delivered, and a cancelled one cancelled. But the step
     * stays final if nothing else has finished one of its orders. */
    if (s->meaning == STATUS_CANCELLED)
        return s->is_final && finished < s->orders;
    if (finished * 2 > s->orders)
        return false;
    if (s->arrive >= FEW_ORDERS && s->arrive * 20 > s->settled)
        return false;
    if (s->meaning == STATUS_ENDED)
        return !is_most(s->go_on, s) &&
               !(d->is_cut && s->topic != d->start && has_known_end(f, s, STATUS_DELIVERED));
    if (s->go_on * 100 > s->settled * RARE_PERCENT)
        return false;
    if (found_flow_count_finished(f, s, true) * 2 > s->orders)
        return true; /* else it would open the order again */
    if (s->meaning == STATUS_WAITING || d->is_cut || is_beginning(s) || s->settled < FEW_ORDERS)
        return false;
    /* The usual way of an order has only one end. */
    return (s->orders - s->begin) * 2 <= f->moving ||
           !(has_known_end(f, s, STATUS_DELIVERED) || has_known_end(f, s, STATUS_ENDED));
}

void discovery_judge_flow(struct discovery *d, int64_t now_ms)
{
    found_flow_gather(&d->flow);
    rank_topics(d);
    ARRAY_EACH (t, &d->ranked) {
        (*t)->silence = silence_of(d, *t);
        drop_other_total(d, *t);
        drop_idle_part(*t);
    }
    found_flow_count(&d->flow, d->start, now_ms);
    d->is_cut = is_cut(&d->flow);
    ARRAY_EACH (s, &d->flow.steps)
        (*s)->is_final = (*s)->topic->silence == SILENCE_NONE && is_firm_final(d, *s);
    ARRAY_EACH (s, &d->flow.steps) /* the early ones first */
        (*s)->is_final = (*s)->topic->silence == SILENCE_NONE && is_final(d, *s);
}
