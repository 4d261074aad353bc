/* Services name the id of an order as they like: id, orderId, order.id, or only the key. So the
 * topics are joined by values, not by names. The difficulty is that orders, customers and products
 * often all count from 1. Where the ids are consecutive integers, a match therefore needs a second
 * piece of evidence: a name that says "order", or records that keep pace with the orders. */

#include "tracker/discover/order_ids.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/mem.h"
#include "base/strbuf.h"
#include "order/detect/order_detect.h"
#include "order/order_text.h"

#define CLOCK_SKEW_MS 1000  /* between the machines of one company */
#define AT_ONCE_MS    60000 /* a service that answers within this time has read the order */
#define FEW_IDS       3     /* fewer may be collisions of hashes */
#define ENOUGH_IDS    8     /* to judge by times, or to excuse the older records */
#define COUNTER_BEGIN 100   /* quantities, ages and young counters all have numbers below this */
#define REPEATS_MAX   20    /* records for each id; a value that comes more often is a quantity */
#define PLACES_MAX    6     /* of the id in one topic */

/* Shares of the records, in per cent. */
#define NAMED_SHARE       10 /* with "orderId": the topic may have other events, or other orders */
#define UNNAMED_SHARE     50 /* with any other name, the topic has to be about these orders */
#define CONSECUTIVE_SHARE 25 /* random ids are never neighbours, and a counter may have gaps */
#define MOSTLY            75 /* the rest may be of orders whose first records are gone */
#define NEARLY_ALL        90 /* the rest was sent again, or has a wrong clock */
#define AS_MANY           95 /* a few broken records do not make a field the worse one */
#define ALWAYS            98 /* two different fields are not equal so often */

/* By how much the delays differ, as a part of the time that the records cover: 10 is a tenth. Two
 * counters that merely run at the same rate drift apart by some per cent of that time. */
#define SPREAD_RANDOM  4   /* as with times that have nothing to do with each other */
#define SPREAD_AFTER   10  /* a service is sometimes slow, but it never comes before its order */
#define SPREAD_OF_SOME 50  /* when only a part of the records comes after its orders */
#define SPREAD_OF_FEW  100 /* a few records are evenly late by chance more easily */
#define SPREAD_BEFORE  200 /* any counter that is ahead comes before, so it has to beat the drift */

#define SNAPSHOT_FACTOR 100 /* the orders came in so much less time than their other records */

static bool has_share(size_t part, size_t whole, size_t percent)
{
    return part * 100 >= whole * percent;
}

/* ---- the set ---- */

/* Returns the time of the first record with this id, or NULL. */
static const int64_t *find_id(const struct order_ids *ids, uint32_t code)
{
    return code != 0 ? hash_table_find(&ids->first_ms, &code, sizeof(code)) : NULL;
}

void order_ids_add(struct order_ids *ids, uint32_t code, int64_t time_ms)
{
    const int64_t *known_ms = find_id(ids, code);

    if (code == 0 || (known_ms && *known_ms <= time_ms))
        return;
    *(int64_t *)hash_table_get(&ids->first_ms, &code, sizeof(code), sizeof(time_ms)) = time_ms;
}

void order_ids_add_field(struct order_ids *ids, const struct sample *s,
                         const struct sample_field *f)
{
    for (size_t i = 0; i < s->count; i++)
        order_ids_add(ids, f->codes[i], s->records[i].time_ms);
}

void order_ids_release(struct order_ids *ids)
{
    hash_table_release(&ids->first_ms);
    *ids = (struct order_ids){0};
}

/* ---- one field ---- */

/* What the values of a field have to do with the ids. */
struct tally {
    size_t matched;
    size_t distinct;    /* among the matched */
    size_t consecutive; /* integers, matched or not, whose neighbour is an id */
    size_t unknowable;  /* other records from the time of which not all orders are known */
    size_t after;       /* matched records that come after their order's first record */
    size_t before;
    uint32_t lowest;                       /* of the matched codes */
    int64_t first_ms, last_ms;             /* of the matched records */
    int64_t first_order_ms, last_order_ms; /* of their orders */
    int64_t delay_ms, spread_ms; /* the median of the delays, and the width of their middle half */
    int64_t later_spread_ms;     /* as spread_ms, but only of the records that come after */
};

static struct tally count_matches(const struct order_ids *ids, const struct sample *s,
                                  const struct sample_field *f)
{
    struct tally t = {.first_ms = INT64_MAX, .first_order_ms = INT64_MAX};
    uint32_t *codes = mem_alloc_array(s->count, sizeof(*codes));
    int64_t *delays = mem_alloc_array(s->count, sizeof(*delays));

    for (size_t i = 0; i < s->count; i++) {
        const int64_t *order_ms = find_id(ids, f->codes[i]);
        int64_t time_ms = s->records[i].time_ms;

        t.consecutive += sample_code_is_integer(f->codes[i]) &&
                         (find_id(ids, f->codes[i] + 1) || find_id(ids, f->codes[i] - 1));
        t.unknowable += !order_ms && time_ms < ids->complete_from_ms;
        if (!order_ms)
            continue;
        codes[t.matched] = f->codes[i];
        delays[t.matched++] = time_ms - *order_ms;

        t.after += time_ms - *order_ms >= -CLOCK_SKEW_MS;
        t.before += time_ms - *order_ms <= CLOCK_SKEW_MS;
        t.first_ms = time_ms < t.first_ms ? time_ms : t.first_ms;
        t.last_ms = time_ms > t.last_ms ? time_ms : t.last_ms;
        t.first_order_ms = MIN(t.first_order_ms, *order_ms);
        t.last_order_ms = MAX(t.last_order_ms, *order_ms);
    }
    if (t.matched > 0) {
        t.distinct = sample_count_distinct(codes, t.matched);
        t.lowest = codes[0];
        array_sort_numbers(delays, t.matched);
        t.delay_ms = delays[t.matched / 2];
        t.spread_ms = delays[t.matched * 3 / 4] - delays[t.matched / 4];
        t.later_spread_ms =
            delays[t.matched - 1 - t.after / 4] - delays[t.matched - 1 - t.after * 3 / 4];
    }
    free(codes);
    free(delays);
    return t;
}

static bool keeps_pace(const struct tally *t)
{
    int64_t span_ms = t->last_ms - t->first_ms;

    if (t->distinct < ENOUGH_IDS)
        return t->distinct >= FEW_IDS && t->after == t->matched &&
               t->delay_ms + t->spread_ms < span_ms / SPREAD_OF_FEW;
    if (has_share(t->after, t->matched, NEARLY_ALL))
        return t->spread_ms < span_ms / SPREAD_AFTER;
    return has_share(t->before, t->matched, NEARLY_ALL) && t->spread_ms < span_ms / SPREAD_BEFORE;
}

/* Orders that were sent all at once, as in a trial, have no pace. Then it counts that every record
 * follows its order at once, unless the numbers are those with which any counter begins. */
static bool follows_at_once(const struct tally *t, const struct sample_field *f)
{
    return t->distinct >= FEW_IDS && t->after == f->count &&
           t->lowest > 2 * t->distinct + COUNTER_BEGIN && t->delay_ms + t->spread_ms < AT_ONCE_MS;
}

/* A snapshot of a database gives all old orders one time, which is after that of their payments. */
static enum match_timing judge_timing(const struct tally *t)
{
    int64_t orders_ms = t->last_order_ms - t->first_order_ms;
    int64_t span_ms = MAX(orders_ms, t->last_ms - t->first_ms);

    if (t->first_ms < ORDER_TIMESTAMP_MIN_MS) /* the records have no times that could object */
        return TIMING_PLAUSIBLE;
    if (t->distinct < ENOUGH_IDS || t->spread_ms * SPREAD_RANDOM < span_ms ||
        t->spread_ms < AT_ONCE_MS || orders_ms * SNAPSHOT_FACTOR < t->spread_ms)
        return TIMING_PLAUSIBLE;
    if (has_share(t->after, t->matched, MOSTLY))
        return TIMING_LATER;
    return t->after >= ENOUGH_IDS && t->later_spread_ms * SPREAD_OF_SOME < orders_ms
               ? TIMING_PLAUSIBLE
               : TIMING_UNRELATED;
}

/* orderId says so; sortOrder and orderCount do not. So do id in the topic orders and the key in the
 * topic order-paid, unless the times show that these are other orders. */
static bool is_named_order(const struct tally *t, const char *topic, const struct sample_field *f)
{
    bool is_key = strcmp(f->path, SAMPLE_KEY) == 0;

    if (!is_key && strcmp(f->path, "/id") != 0)
        return order_names_has_order_word(f->path) && order_names_score(ORDER_PATH_ID, f->path) > 0;
    if (!(is_key ? order_names_has_order_word(topic) : order_names_is_order_topic(topic)))
        return false;
    return has_share(t->after, t->matched, NEARLY_ALL) ||
           (has_share(t->before, t->matched, NEARLY_ALL) &&
            t->spread_ms * SPREAD_AFTER <= t->last_ms - t->first_ms);
}

static enum match_evidence judge(const struct tally *t, const char *topic, const struct sample *s,
                                 const struct sample_field *f)
{
    size_t records = s->count - (t->distinct >= ENOUGH_IDS ? t->unknowable : 0);
    bool is_consecutive = has_share(t->consecutive, t->matched, CONSECUTIVE_SHARE);
    bool is_named;

    if (t->matched == 0 || (t->distinct < FEW_IDS && t->matched < f->count) ||
        (t->distinct * REPEATS_MAX < t->matched && (is_consecutive || t->distinct < ENOUGH_IDS)))
        return MATCH_NONE;
    if (is_consecutive && sample_is_customer(s, f))
        return MATCH_NONE;
    is_named = is_named_order(t, topic, f);
    if (!has_share(t->matched, records, is_named ? NAMED_SHARE : UNNAMED_SHARE))
        return is_consecutive && !is_named ? MATCH_NONE : MATCH_TOO_FEW;
    if (!is_consecutive)
        return MATCH_BY_VALUE;
    if (is_named)
        return MATCH_BY_NAME;
    return keeps_pace(t) || follows_at_once(t, f) ? MATCH_BY_TIME : MATCH_BY_CHANCE;
}

/* ---- the best field ---- */

bool id_match_is_certain(const struct id_match *m)
{
    return m->evidence >= MATCH_BY_TIME;
}

/* Of fields with the same values, a member is the best: a copy may lack key and headers. */
static int rank_place(const struct sample_field *f)
{
    return *f->path != '/' || order_path_is_in_key(f->path) ? 1
           : order_path_is_header(f->path)                  ? 0
                                                            : 2;
}

static bool is_better(const struct id_match *a, const struct id_match *b)
{
    if (a->evidence != b->evidence)
        return a->evidence > b->evidence;
    if (a->field->is_wrapped != b->field->is_wrapped) /* no id_path leads into a string */
        return b->field->is_wrapped;
    if (a->evidence != MATCH_BY_VALUE &&
        (a->spread_ms * 2 < b->spread_ms || b->spread_ms * 2 < a->spread_ms))
        return a->spread_ms < b->spread_ms;
    if (!has_share(MIN(a->matched, b->matched), MAX(a->matched, b->matched), AS_MANY))
        return a->matched > b->matched;
    return rank_place(a->field) > rank_place(b->field);
}

const struct sample_field *order_ids_widen(const struct sample *s, const struct sample_field *id)
{
    const struct sample_field *best = id;
    size_t with_value = 0;

    for (size_t i = 0; i < s->count; i++)
        with_value += s->records[i].value != 0; /* a null value takes its id from the key anyway */
    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        size_t equal = 0;

        if (f->is_wrapped || f->count <= best->count || has_share(id->count, with_value, AS_MANY))
            continue;
        for (size_t i = 0; i < s->count; i++)
            equal += id->codes[i] != 0 && f->codes[i] == id->codes[i];
        if (has_share(equal, id->count, ALWAYS))
            best = f;
    }
    return best;
}

struct id_match order_ids_match(const struct order_ids *ids, const char *topic,
                                const struct sample *s)
{
    struct id_match best = {0};

    for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
        struct tally t = count_matches(ids, s, f);
        struct id_match m = {judge(&t, topic, s, f),
                             f,
                             t.matched,
                             t.delay_ms,
                             t.spread_ms,
                             t.matched > 0 ? judge_timing(&t) : TIMING_PLAUSIBLE};

        if (m.evidence != MATCH_NONE && is_better(&m, &best))
            best = m;
    }
    return best;
}

/* ---- an id at several places ---- */

const struct sample_field *order_ids_join(const struct sample *s, const struct sample_field *id,
                                          const struct sample_field *other, struct arena *arena)
{
    struct sample_field *both = arena_alloc(arena, sizeof(*both));
    LOCAL_STRBUF paths = {0};

    strbuf_addf(&paths, "%s,%s", id->paths ? id->paths : id->path, other->path);
    *both = *id;
    both->paths = arena_strdup(arena, paths.data);
    both->padded += other->padded;
    both->longest = MAX(id->longest, other->longest);
    both->codes = arena_alloc(arena, s->count * sizeof(*both->codes));
    for (size_t i = 0; i < s->count; i++) {
        both->codes[i] = id->codes[i] ? id->codes[i] : other->codes[i];
        both->count += !id->codes[i] && other->codes[i];
    }
    return both;
}

/* The id of a deleted row is read from "before" anyway. */
static bool can_be_listed(const struct sample_field *f)
{
    return *f->path == '/' && !f->is_wrapped && !strpbrk(f->path, ",[") &&
           !strstr(f->path, "/before/") && sample_is_named_id(f);
}

/* Both rideId and ride.id have the name "rideid". */
static void add_name(struct strbuf *out, const char *path)
{
    for (const char *from = sample_id_name(path); *from; from++)
        if (!strchr("/_-", *from))
            strbuf_addc(out, *from);
}

static bool have_same_name(const struct sample_field *a, const struct sample_field *b)
{
    LOCAL_STRBUF x = {0}, y = {0};

    add_name(&x, a->path);
    add_name(&y, b->path);
    return strcasecmp(strbuf_text(&x), strbuf_text(&y)) == 0;
}

/* Returns in how many of the records without `id` the field has the id of an order, or 0 if that
 * may be chance. Among consecutive integers any counter matches, so they need a name. */
static size_t count_filled(const struct order_ids *ids, const char *topic, const struct sample *s,
                           const struct sample_field *id, const struct sample_field *f)
{
    struct sample_field rest = {.path = f->path,
                                .codes = mem_alloc_array(s->count, sizeof(*rest.codes))};
    struct tally t;

    for (size_t i = 0; i < s->count; i++) {
        rest.codes[i] = id->codes[i] ? 0 : f->codes[i];
        rest.count += rest.codes[i] != 0;
    }
    t = count_matches(ids, s, &rest);
    free(rest.codes);
    if (have_same_name(id, f) || is_named_order(&t, topic, f))
        return has_share(t.matched, rest.count, NAMED_SHARE) ? t.matched : 0;
    if (t.distinct < FEW_IDS || !has_share(t.matched, rest.count, UNNAMED_SHARE))
        return 0;
    if (!has_share(t.consecutive, t.matched, CONSECUTIVE_SHARE))
        return t.matched;
    return order_names_score(ORDER_PATH_ID, f->path) > 0 && keeps_pace(&t) ? t.matched : 0;
}

const struct sample_field *order_ids_complete(const struct order_ids *ids, const char *topic,
                                              const struct sample *s, const struct sample_field *id,
                                              struct arena *arena)
{
    for (int places = 1; places < PLACES_MAX && id->count < s->count && can_be_listed(id);
         places++) {
        const struct sample_field *best = NULL;
        size_t most = 0;

        for (const struct sample_field *f = s->fields; f < s->fields + s->field_count; f++) {
            size_t filled = can_be_listed(f) ? count_filled(ids, topic, s, id, f) : 0;

            if (filled > most || (best && filled == most && rank_place(f) > rank_place(best))) {
                best = f;
                most = filled;
            }
        }
        if (!best)
            break;
        id = order_ids_join(s, id, best, arena);
    }
    return id;
}
