/* Nearly all lines are successes that have nothing to do with a refusal. So there are two hash
 * tables, one of orders and one of records, and such a line costs two lookups that find nothing. */

#include "monitor/orders/refused.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "monitor/orders/life.h"
#include "monitor/orders/unconfirmed.h"
#include "record/cause.h"

#define NAME_SIZE  256  /* of a topic or a group */
#define ERROR_SIZE 1100 /* a dead letter has 1 KiB of its error */
#define ERROR_KEPT 200
#define TABLE_MIN  1024

struct item {
    struct refusal refusal; /* it comes first, so that a pointer to it points to the item */
    struct life_event life; /* of the line with the latest failure */
    uint64_t hash;          /* of the id */
    struct item *next;      /* in the table of orders */
    char *latest;           /* holds the texts that the latest failure has brought */
    bool names_group;       /* that line names its group itself, as those of a watcher do */
    char texts[];
};

/* A record as it was first written. A redrive makes a new record, but its lines name the first. */
struct origin {
    uint64_t hash;             /* of topic, timestamp and size */
    int64_t partition, offset; /* -1: the line is of version 0.3.0 or older, which lacks them */
};

struct record {
    struct failed_record failure; /* it comes first, too */
    struct origin origin;
    struct item *item;
    struct record *next; /* in the table of records */
    char *places;        /* holds the texts of `failure` */
};

struct refused {
    int64_t since_ms;
    size_t max;
    bool keeps_orders;
    bool is_cut;
    int drops;
    char groups[REFUSED_JOURNALS][NAME_SIZE];
    struct refusal **all;
    size_t count;
    size_t record_count;
    struct item **orders; /* both tables and `all` have `size` slots */
    struct record **records;
    size_t size;
    struct unconfirmed unconfirmed;
};

static struct item *item_at(const struct refused *r, size_t i)
{
    return (struct item *)r->all[i];
}

/* ---- the tables ---- */

static void link_item(struct refused *r, struct item *item)
{
    item->next = r->orders[item->hash % r->size];
    r->orders[item->hash % r->size] = item;
}

static void link_record(struct refused *r, struct record *record)
{
    record->next = r->records[record->origin.hash % r->size];
    r->records[record->origin.hash % r->size] = record;
    r->record_count++;
}

static void make_tables(struct refused *r, size_t size)
{
    free(r->orders);
    free(r->records);
    r->size = size;
    r->all = mem_realloc_array(r->all, size, sizeof(struct refusal *));
    r->orders = mem_alloc_array(size, sizeof(struct item *));
    r->records = mem_alloc_array(size, sizeof(struct record *));
    r->record_count = 0;
    for (size_t i = 0; i < r->count; i++) {
        if (r->all[i]->id)
            link_item(r, item_at(r, i));
        for (struct failed_record *f = r->all[i]->records; f; f = f->next)
            link_record(r, (struct record *)f);
    }
}

static size_t free_item(struct item *item)
{
    size_t records = 0;

    for (struct failed_record *f = item->refusal.records, *next; f; f = next, records++) {
        next = f->next;
        free(((struct record *)f)->places);
        free(f);
    }
    free(item->latest);
    free(item);
    return records;
}

static int by_worth(const void *left, const void *right)
{
    const struct refusal *a = *(const struct refusal *const *)left;
    const struct refusal *b = *(const struct refusal *const *)right;

    if (refusal_is_processed(a) != refusal_is_processed(b))
        return refusal_is_processed(a) - refusal_is_processed(b);
    return (a->refused_ms < b->refused_ms) - (a->refused_ms > b->refused_ms);
}

/* Drops an eighth, so that this is rare. */
static void make_room(struct refused *r)
{
    qsort(r->all, r->count, sizeof(struct refusal *), by_worth);
    while (r->record_count > r->max / 8 * 7) {
        const struct refusal *last = r->all[--r->count];

        if (!refusal_is_processed(last)) {
            r->is_cut = true;
            r->since_ms = MAX(r->since_ms, last->refused_ms);
        }
        r->record_count -= free_item(item_at(r, r->count));
    }
    r->drops++;
    make_tables(r, r->size);
}

struct refused *refused_new(void)
{
    struct refused *r = mem_alloc(sizeof(*r));

    r->max = SIZE_MAX;
    return r;
}

void refused_free(struct refused *r)
{
    if (!r)
        return;
    for (size_t i = 0; i < r->count; i++)
        free_item(item_at(r, i));
    free(r->all);
    free(r->orders);
    free(r->records);
    unconfirmed_release(&r->unconfirmed);
    free(r);
}

void refused_begin_at(struct refused *r, int64_t since_ms)
{
    r->since_ms = MAX(r->since_ms, since_ms);
    r->unconfirmed.since_ms = r->since_ms;
}

void refused_limit(struct refused *r, size_t max)
{
    r->max = max;
}

void refused_keep_orders(struct refused *r)
{
    r->keeps_orders = true;
}

static const char *group_of(const struct refused *r, int journal)
{
    return *r->groups[journal] ? r->groups[journal] : NULL;
}

void refused_name_group(struct refused *r, int journal, const char *group)
{
    if (strncmp(r->groups[journal], group, NAME_SIZE - 1) == 0)
        return;
    utf8_copy(r->groups[journal], NAME_SIZE, group);
    for (size_t i = 0; i < r->count; i++)
        if (!item_at(r, i)->names_group)
            r->all[i]->service = group_of(r, r->all[i]->tracker);
}

/* ---- what a line is about ---- */

/* Who has written a line. */
struct source {
    int journal;
    const char *group; /* NULL: not known */
};

static bool is_same_group(const struct item *item, const struct source *from)
{
    return !from->group || !item->refusal.service ||
           strcmp(from->group, item->refusal.service) == 0;
}

static struct origin origin_of(const struct journal_line *line)
{
    bool is_redriven = line->first_timestamp_ms > 0;
    int64_t time_ms = is_redriven ? line->first_timestamp_ms : line->kafka_timestamp_ms;
    uint64_t seed = stable_hash_number((uint64_t)time_ms) + (uint64_t)line->message_size;

    return (struct origin){
        .hash = stable_hash(stable_hash_number(seed), line->topic.text, line->topic.len),
        .partition = is_redriven ? line->first_partition : line->partition,
        .offset = is_redriven ? line->first_offset : line->offset};
}

static bool is_same_place(struct origin a, struct origin b)
{
    return a.offset < 0 || b.offset < 0 || (a.offset == b.offset && a.partition == b.partition);
}

static struct record *find_record(const struct refused *r, struct origin origin,
                                  const struct source *from)
{
    for (struct record *c = r->records[origin.hash % r->size]; c; c = c->next)
        if (c->origin.hash == origin.hash && is_same_group(c->item, from) &&
            is_same_place(c->origin, origin))
            return c;
    return NULL;
}

/* Returns the first refusal of an order, from `item` on. */
static struct item *find_order(struct item *item, const char *id, const struct source *from)
{
    while (item && (strcmp(item->refusal.id, id) != 0 || !is_same_group(item, from)))
        item = item->next;
    return item;
}

static struct item *first_of_order(const struct refused *r, const char *id,
                                   const struct source *from)
{
    return *id ? find_order(r->orders[stable_hash(0, id, strlen(id)) % r->size], id, from) : NULL;
}

static struct life_event event_of(const struct journal_line *line, const struct journal_order *o)
{
    return life_event_of(line, o, 0, false);
}

/* ---- successes ---- */

static bool is_later_event(const struct life_event *event, const struct life_event *refused)
{
    struct life_event both[] = {*refused, *event};

    both[0].is_refused = true;
    both[1].is_refused = false;
    life_sort(both, 2, sizeof(*both));
    return both[0].is_refused;
}

/* A success that is only assumed is a guess, so somebody still has to look at the refusal. */
static void note_success(struct refusal *refusal, const struct journal_line *line)
{
    int64_t *ms = line->is_assumed ? &refusal->assumed_ms : &refusal->processed_ms;

    *ms = MAX(*ms, line->timestamp_ms);
}

static void add_success(struct refused *r, const struct journal_line *line,
                        const struct source *from)
{
    const struct record *record = find_record(r, origin_of(line), from);
    struct journal_order order;
    struct life_event event;
    char id[ORDER_ID_SIZE];
    struct item *item;

    if (record)
        note_success(&record->item->refusal, line);
    journal_line_id(line, id);
    item = first_of_order(r, id, from);
    if (!item)
        return;
    journal_line_order(line, &order);
    event = event_of(line, &order);
    for (; item; item = find_order(item->next, id, from)) {
        struct refusal *refusal = &item->refusal;

        if (strcmp(refusal->status, order.status) == 0)
            note_success(refusal, line);
        if (line->is_assumed) /* a guess must not keep a dead letter from being sent again */
            continue;
        if ((!record || record->item != item) && is_later_event(&event, &item->life) &&
            (!refusal->outdated_ms || line->timestamp_ms < refusal->outdated_ms))
            refusal->outdated_ms = line->timestamp_ms;
    }
}

/* ---- failures ---- */

/* Appends a text with its NUL, and returns where it begins. */
static size_t add_text(struct strbuf *texts, const char *text, size_t len)
{
    size_t at = texts->len;

    strbuf_add(texts, text, len);
    strbuf_addc(texts, '\0');
    return at;
}

static size_t add_string(struct strbuf *texts, const char *text)
{
    return add_text(texts, text, strlen(text));
}

static size_t add_place(struct strbuf *texts, const struct scan_value *topic, int64_t partition,
                        int64_t offset)
{
    char name[NAME_SIZE];
    char place[DISMISSAL_PLACE_SIZE];

    scan_text(topic, name, sizeof(name));
    dismissal_place(place, name, (int32_t)partition, offset);
    return add_string(texts, place);
}

static struct item *new_item(struct refused *r, const struct journal_line *line, const char *id,
                             const char *status)
{
    LOCAL_STRBUF texts = {0};
    struct origin origin = origin_of(line);
    size_t id_at = add_string(&texts, id);
    size_t status_at = add_string(&texts, status);
    size_t place_at = origin.offset < 0
                          ? add_place(&texts, &line->topic, line->partition, line->offset)
                          : add_place(&texts, &line->topic, origin.partition, origin.offset);
    struct item *item = mem_alloc(sizeof(*item) + texts.len);

    memcpy(item->texts, texts.data, texts.len);
    item->refusal = (struct refusal){.id = *id ? item->texts + id_at : NULL,
                                     .status = item->texts + status_at,
                                     .place = item->texts + place_at,
                                     .first_ms = line->timestamp_ms};
    item->hash = stable_hash(0, id, strlen(id));
    r->all[r->count++] = &item->refusal;
    if (*id)
        link_item(r, item);
    return item;
}

static struct record *new_record(struct refused *r, const struct journal_line *line,
                                 const struct journal_order *order, const struct source *from)
{
    struct record *record = mem_alloc(sizeof(*record));
    char id[ORDER_ID_SIZE];
    struct item *item;

    journal_line_id(line, id);
    item = first_of_order(r, id, from);
    while (item && strcmp(item->refusal.status, order->status) != 0)
        item = find_order(item->next, id, from);
    record->item = item ? item : new_item(r, line, id, order->status);
    record->origin = origin_of(line);
    record->failure.next = record->item->refusal.records;
    record->item->refusal.records = &record->failure;
    link_record(r, record);
    return record;
}

static void take_places(struct record *record, const struct journal_line *line)
{
    struct scan_value topic = scan_find(&line->dead_letter, "topic");
    struct scan_value partition = scan_find(&line->dead_letter, "partition");
    struct scan_value offset = scan_find(&line->dead_letter, "offset");
    LOCAL_STRBUF texts = {0};
    int64_t numbers[2];
    size_t at = 0;

    add_place(&texts, &line->topic, line->partition, line->offset);
    if (scan_int(&partition, &numbers[0]) == 0 && scan_int(&offset, &numbers[1]) == 0)
        at = add_place(&texts, &topic, numbers[0], numbers[1]);
    free(record->places);
    record->places = mem_strndup(texts.data, texts.len);
    record->failure.record = record->places;
    record->failure.dead_letter = at ? record->places + at : NULL;
    record->failure.failed_ms = line->timestamp_ms;
}

static void take_texts(const struct refused *r, struct item *item, const struct journal_line *line,
                       const struct journal_order *order)
{
    bool keeps_order = r->keeps_orders && line->order.kind == JSON_OBJECT;
    char error[ERROR_SIZE];
    char wording[CAUSE_WORDING_SIZE];
    char cause[CAUSE_SIZE];
    char shown[ERROR_KEPT];
    LOCAL_STRBUF texts = {0};
    char group[NAME_SIZE];
    size_t at[6];

    if (scan_text(&line->error, error, sizeof(error)) == 0)
        scan_text(&line->reason, error, sizeof(error));
    cause_word(wording, NULL, error);
    cause_make(cause, NULL, error);
    utf8_copy(shown, sizeof(shown), error);
    at[0] = add_string(&texts, shown);
    at[1] = strcmp(wording, shown) == 0 ? at[0] : add_string(&texts, wording);
    at[2] = add_string(&texts, cause);
    at[3] = add_string(&texts, order->currency);
    at[4] = keeps_order ? add_text(&texts, line->order.text, line->order.len) : 0;
    at[5] = add_text(&texts, group, scan_text(&line->watched_group, group, sizeof(group)));
    free(item->latest);
    item->latest = mem_strndup(texts.data, texts.len);
    item->refusal.error = item->latest + at[0];
    item->refusal.wording = item->latest + at[1];
    item->refusal.cause = item->latest + at[2];
    item->refusal.currency = item->latest + at[3];
    item->refusal.order = keeps_order ? item->latest + at[4] : NULL;
    item->refusal.service = item->latest + at[5];
}

static void take_latest(const struct refused *r, struct record *record,
                        const struct journal_line *line, const struct journal_order *order,
                        const struct source *from)
{
    struct refusal *refusal = &record->item->refusal;

    take_texts(r, record->item, line, order);
    record->item->life = event_of(line, order);
    refusal->latest = &record->failure;
    refusal->refused_ms = line->timestamp_ms;
    refusal->total = order->has_total ? order->total : NAN;
    refusal->tracker = from->journal;
    record->item->names_group = *refusal->service != '\0';
    if (!record->item->names_group)
        refusal->service = from->group;
    refusal->is_foreign = line->is_watched;
    refusal->is_by_handler = line->processor.kind != JSON_NONE && scan_is(&line->reason, "PROCESS");
    refusal->is_unread = line->order_id.kind == JSON_NONE || line->order_id.kind == JSON_NULL;
}

static void add_failure(struct refused *r, const struct journal_line *line,
                        const struct source *from)
{
    struct origin origin = origin_of(line);
    struct journal_order order;
    struct record *record;
    struct refusal *refusal;

    if (r->record_count >= r->max)
        make_room(r);
    if (r->record_count >= r->size)
        make_tables(r, MAX(2 * r->size, TABLE_MIN));
    journal_line_order(line, &order);
    record = find_record(r, origin, from);
    if (!record)
        record = new_record(r, line, &order, from);
    refusal = &record->item->refusal;
    if (origin.offset >= 0)
        record->origin = origin;
    refusal->first_ms = MIN(refusal->first_ms, line->timestamp_ms);
    if (!record->places || line->timestamp_ms > record->failure.failed_ms)
        take_places(record, line);
    if (!refusal->latest || line->timestamp_ms > refusal->refused_ms ||
        (line->timestamp_ms == refusal->refused_ms && r->keeps_orders && !refusal->order))
        take_latest(r, record, line, &order, from);
}

void refused_add(struct refused *r, const struct journal_line *line, int journal)
{
    struct source from = {journal, group_of(r, journal)};
    char watched[NAME_SIZE];

    if (line->is_assumed || r->unconfirmed.open > 0)
        unconfirmed_add(&r->unconfirmed, line);
    if ((!line->is_failed && r->count == 0) || line->kind != JOURNAL_MESSAGE || line->trace ||
        line->timestamp_ms < r->since_ms)
        return;
    if (scan_text(&line->watched_group, watched, sizeof(watched)) > 0)
        from.group = watched;
    if (line->is_failed)
        add_failure(r, line, &from);
    else
        add_success(r, line, &from);
}

/* ---- questions ---- */

struct refusal *const *refused_all(const struct refused *r, size_t *count)
{
    *count = r->count;
    return r->all;
}

struct unconfirmed *unconfirmed_of(struct refused *r)
{
    return &r->unconfirmed;
}

int refused_drops(const struct refused *r)
{
    return r->drops;
}

bool refused_is_cut(const struct refused *r)
{
    return r->is_cut;
}

int64_t refused_oldest_ms(const struct refused *r)
{
    int64_t oldest_ms = 0;

    for (size_t i = 0; i < r->count; i++)
        if (!refusal_is_processed(r->all[i]) && (!oldest_ms || r->all[i]->refused_ms < oldest_ms))
            oldest_ms = r->all[i]->refused_ms;
    return oldest_ms;
}
