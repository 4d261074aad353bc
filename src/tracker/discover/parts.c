/* The other ids in the records of an order: those of its parts, such as a payment or a parcel, and
 * the number that customers know. A value that belongs to one order may be any of three things:
 *
 *   the id of an event   it is new in each record
 *   the id of a part     it comes again when the part gets another status
 *   a number             the order has only one, and the name of the field says so
 *
 * A topic without order ids is traced if it has the ids of parts, as the replies of a saga do. A
 * correlation id is proposed only for such replies, and the id of a database transaction never. */

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/list.h"
#include "tracker/discover/stages.h"
#include "tracker/trace/topic_name.h"

#define NUMBER_SCORE 60 /* of the name "number" */
#define SKEW_MS      1000

/* How the values of a field go with the orders of a topic. */
struct relation {
    size_t records;  /* that have both */
    size_t same;     /* of these, those in which the value is the order's id */
    size_t values;   /* different ones */
    size_t pairs;    /* different pairs of an order and a value */
    size_t orders;   /* different ones */
    size_t changing; /* orders with several statuses */
    size_t lasting;  /* pairs with several statuses */
};

struct triple {
    uint32_t order, value, status;
};

static int compare_triples(const void *a, const void *b)
{
    const struct triple *x = a, *y = b;

    return x->order != y->order   ? COMPARE(x->order, y->order)
           : x->value != y->value ? COMPARE(x->value, y->value)
                                  : COMPARE(x->status, y->status);
}

/* Counts the triples of one order, which begin at `first`. Returns their end. */
static const struct triple *count_order(const struct triple *first, const struct triple *end,
                                        struct relation *r)
{
    const struct triple *pair = first, *t = first;
    bool changes = false;

    for (; t < end && t->order == first->order; t++) {
        pair = t->value == pair->value ? pair : t;
        r->pairs += pair == t;
        r->lasting += t->status != pair->status && t[-1].status == pair->status;
        changes |= t->status != first->status;
    }
    r->orders++;
    r->changing += changes;
    return t;
}

/* Without a `status`, each record counts as one of its own. */
static struct relation relate(const struct found_topic *t, const struct sample_field *f,
                              const struct sample_field *status)
{
    const uint32_t *orders = t->match.field->codes;
    ARRAY(struct triple) all = {0};
    ARRAY(uint32_t) values = {0};
    struct relation r = {0};

    for (size_t i = 0; i < t->sample.count; i++) {
        if (!orders[i] || !f->codes[i] || !t->sample.records[i].value)
            continue;
        *array_add(&all) = (struct triple){orders[i], f->codes[i],
                                           status ? status->codes[i] : t->sample.records[i].value};
        *array_add(&values) = f->codes[i];
        r.same += orders[i] == f->codes[i];
    }
    if (all.count > 0) {
        array_sort(&all, compare_triples);
        for (const struct triple *p = all.items; p < all.items + all.count;)
            p = count_order(p, all.items + all.count, &r);
        r.records = all.count;
        r.values = sample_count_distinct(values.items, values.count);
    }
    free(all.items);
    free(values.items);
    return r;
}

/* Each value belongs to one order. In a young shop, the counter of payments may equal that of the
 * orders; it is then of no use yet. */
static bool belongs_to_orders(const struct relation *r)
{
    return r->values > 0 && r->same * 10 < r->records * 9 && r->values * 20 >= r->pairs * 19;
}

static bool is_of_events(const struct relation *r)
{
    return r->changing * 2 > r->orders && r->lasting * 2 < r->changing;
}

/* ---- names ---- */

enum part_name {
    NAME_OTHER,
    NAME_ANY,   /* the id of something unknown */
    NAME_CALL,  /* correlationId: it says nothing about the order, but a reply may have only that */
    NAME_ID,    /* the key, or "id" */
    NAME_PART,  /* paymentId */
    NAME_TOPIC, /* paymentId on the topic payments */
};

/* Returns the label without its last word if that means "id", or else NULL. */
static const char *noun_of(char *label)
{
    char *last = strrchr(label, ' ');
    const char *noun;

    if (strstr(last ? last : label, "nummer")) /* sendungsnummer */
        return "nummer";
    if (!list_has("id, uuid, guid, number, no, nr, ref, reference, code", last ? last + 1 : label))
        return NULL;
    *(last ? last : label) = '\0';
    noun = strrchr(label, ' ');
    noun = noun ? noun + 1 : label;
    return list_has("after, data, payload, object, value", noun) ? "" : noun;
}

/* Debezium describes the change around the row, and one transaction changes unrelated tables. */
static bool is_outside_row(const struct sample *s, const char *path)
{
    return strstr(path, "/before/") ||
           (sample_find_operation(s) &&
            (strstr(path, "/source/") || strstr(path, "/transaction/")));
}

/* A request for something, as in "return request", is a part. */
static bool is_call(char *label, const char *noun, const char *parts)
{
    if (!list_has("saga, correlation, request, trace, span, session", noun))
        return false;
    for (const char *word; (word = strsep(&label, " "));)
        if (list_has(parts, word) && strcmp(noun, "request") == 0)
            return false;
    return true;
}

static enum part_name name_of(const struct found_topic *t, const struct sample_field *f)
{
    static const char parts[] =
        "payment, charge, intent, transaction, refund, invoice, shipment, parcel, package, "
        "consignment, tracking, delivery, fulfillment, fulfilment, return, reservation, item, line";
    char label[STATUS_SIZE];
    const char *noun;

    if (*f->path != '/')
        return NAME_ID;
    status_label(f->path, strlen(f->path), label);
    noun = noun_of(label);
    if (!f->is_wrapped && sample_is_named_id(f) && !is_outside_row(&t->sample, f->path) &&
        !strstr(f->path, "/0/") && sample_id_kind(&t->sample, f) == ID_OF_FRAMEWORK)
        return NAME_CALL;
    if (!noun || f->is_wrapped || order_path_is_in_key(f->path) ||
        is_outside_row(&t->sample, f->path) || strstr(f->path, "/0/") ||
        order_names_score(ORDER_PATH_CUSTOMER, f->path) > 0)
        return NAME_OTHER;
    if (is_call(label, noun, parts))
        return NAME_CALL;
    if (!*noun && !order_path_is_header(f->path))
        return NAME_ID;
    if (strlen(noun) > 2 && strcasestr(t->name, noun) && !list_has("event, order, shop", noun))
        return NAME_TOPIC;
    return list_has(parts, noun) ? NAME_PART : NAME_ANY;
}

static bool is_in_nearly_all(const struct sample *s, const struct sample_field *f)
{
    size_t with_value = 0, with_field = 0;

    for (size_t i = 0; i < s->count; i++) {
        with_value += s->records[i].value != 0;
        with_field += s->records[i].value != 0 && f->codes[i] != 0;
    }
    return with_field * 10 >= with_value * 7; /* a row that was deleted lacks it */
}

/* ---- replies ---- */

static bool may_get_replies(const struct found_topic *t, const struct sample_field *f)
{
    enum part_name name = name_of(t, f);
    struct relation r;

    if (t->part)
        return f == t->part;
    if (f->is_wrapped || sample_is_customer(&t->sample, f))
        return false;
    /* A parcel may get its tracking number late. */
    if (name < NAME_PART && !is_in_nearly_all(&t->sample, f))
        return false;
    if (name < NAME_CALL && order_names_score(ORDER_PATH_ID, f->path) < NUMBER_SCORE)
        return false;
    r = relate(t, f, NULL);
    return belongs_to_orders(&r) && !is_of_events(&r);
}

/* Logs and spans have the trace id of every request, and answer none. */
static bool is_log(const struct sample *s)
{
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
        if (list_has("/level, /log/level, /log.level, /severity, /logger, /logger_name, "
                     "/operationName, /parentSpanId",
                     f->path))
            return true;
    return false;
}

static void join_replies_to(struct discovery *d, struct found_topic *request,
                            const struct sample_field *f)
{
    struct order_ids parts = {0};

    order_ids_add_field(&parts, &request->sample, f);
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        struct id_match m;

        if ((t->is_traced && !t->request) || t->family || t->objection ||
            discovery_may_have_copies(t) ||
            (name_of(request, f) == NAME_CALL && is_log(&t->sample)))
            continue;
        m = order_ids_match(&parts, "", &t->sample);
        if (!id_match_is_certain(&m) || m.field->is_wrapped || m.delay_ms < -SKEW_MS ||
            (m.evidence == MATCH_BY_NAME && !order_names_has_order_word(f->path)))
            continue;
        if (t->request && m.field != t->part)
            continue;
        request->part = f; /* an order may get only to the first of several requests */
        if (t->request && m.delay_ms >= t->match.delay_ms)
            continue;
        t->is_traced = true;
        t->role = TOPIC_ORDERS;
        t->match = m;
        t->part = m.field;
        t->request = request;
    }
    order_ids_release(&parts);
}

void discovery_join_replies(struct discovery *d)
{
    for (struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++) {
        const struct sample *s = &t->sample;

        if (!discovery_has_orders(t) || t->request)
            continue;
        for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++)
            if (may_get_replies(t, f))
                join_replies_to(d, t, f);
    }
}

/* ---- parts ---- */

/* A name that does not speak of a part needs the records on its side. Without a status they cannot
 * show anything, but the key of a deleted item must not be taken for an order. */
static bool is_supported(const struct found_topic *t, enum part_name name, const struct relation *r)
{
    if (name == NAME_ANY)
        return r->pairs > r->orders && r->lasting * 2 > r->orders;
    return name != NAME_ID || r->lasting > 0 || t->match.field->count < t->sample.count ||
           (!t->guess.paths[ORDER_PATH_STATUS] && r->pairs > r->orders);
}

/* Of the id of a shipment and that of its payment, the one counts that tells more records apart. */
static bool is_better(const struct relation *a, enum part_name a_name, const struct relation *b,
                      enum part_name b_name)
{
    if ((a->lasting > 0) != (b->lasting > 0))
        return a->lasting > 0;
    if (a_name != NAME_TOPIC && b_name != NAME_TOPIC &&
        a->pairs - a->orders != b->pairs - b->orders)
        return a->pairs - a->orders > b->pairs - b->orders;
    return a_name > b_name;
}

void discovery_find_part(struct found_topic *t)
{
    const struct sample *s = &t->sample;
    const char *status_path = t->guess.paths[ORDER_PATH_STATUS];
    const struct sample_field *status = status_path ? sample_find(s, status_path, false) : NULL;
    enum part_name best_name = NAME_OTHER;
    struct relation best = {0};

    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        enum part_name name = name_of(t, f);
        struct relation r;

        if (name == NAME_OTHER || name == NAME_CALL || !is_in_nearly_all(s, f) ||
            sample_is_customer(s, f))
            continue;
        r = relate(t, f, status ? status : t->match.field);
        if (!belongs_to_orders(&r) || is_of_events(&r) || !is_supported(t, name, &r))
            continue;
        if (!t->part || is_better(&r, name, &best, best_name)) {
            t->part = f;
            best = r;
            best_name = name;
        }
    }
    t->part_count = best.values;
    t->part_orders = best.orders;
}

/* Returns how many records without the order's id have a value of `f` that another record has
 * beside such an id. */
static size_t count_tied(const struct found_topic *t, const struct sample_field *f)
{
    const uint32_t *orders = t->match.field->codes;
    struct hash_table known = {0};
    size_t tied = 0;

    for (size_t i = 0; i < t->sample.count; i++)
        if (orders[i] && f->codes[i])
            hash_table_get(&known, &f->codes[i], sizeof(*f->codes), 1);
    for (size_t i = 0; i < t->sample.count; i++)
        tied += !orders[i] && t->sample.records[i].value &&
                hash_table_find(&known, &f->codes[i], sizeof(*f->codes));
    hash_table_release(&known);
    return tied;
}

void discovery_find_saga(struct found_topic *t)
{
    const struct sample *s = &t->sample;
    size_t most = (s->count - t->match.field->count) / 2;

    if (t->match.field->count * 20 > s->count * 19) /* these are broken records */
        return;
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        bool may_be_saga = *f->path != '/' || name_of(t, f) == NAME_CALL;
        size_t tied = may_be_saga && !sample_is_customer(s, f) ? count_tied(t, f) : 0;
        struct relation r;

        if (tied <= most)
            continue;
        r = relate(t, f, NULL);
        if (belongs_to_orders(&r)) {
            t->part = f;
            most = tied;
        }
    }
}

/* ---- numbers ---- */

const struct sample_field *discovery_find_number(const struct found_topic *t, bool is_start)
{
    const struct sample *s = &t->sample;
    const struct sample_field *best = NULL;
    double best_score = 0;

    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        double score = order_names_score(ORDER_PATH_NUMBER, f->path);
        struct relation r;

        if (score <= best_score || f->is_wrapped || f->longest >= SAMPLE_RANDOM_LEN ||
            !(is_start || order_names_has_order_word(f->path)))
            continue;
        r = relate(t, f, NULL);
        if (belongs_to_orders(&r) && r.pairs == r.orders) {
            best = f;
            best_score = score;
        }
    }
    return best;
}
