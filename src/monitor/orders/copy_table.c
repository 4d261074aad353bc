/* There may be millions of records and few copies, so the records have no index by value or order.
 * Instead, one pass over all records collects the few that any copy could be about. These are
 * sorted by hash and time, and each copy searches among them. */

#include "monitor/orders/copy_table.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "record/cause.h"

#define ERROR_SIZE  300
#define SKEW_MS     10000 /* by so much, the clock of a service may be behind a producer's */
#define FILTER_BITS (UINT64_C(1) << 23)
#define SEARCH_MAX  1000 /* records with the same hash that one copy looks at */

void copy_table_release(struct copy_table *c)
{
    for (size_t i = 0; i < c->count; i++)
        free(c->items[i]);
    free(c->items);
    *c = (struct copy_table){0};
}

/* ---- adding and forgetting ---- */

/* Appends a text with its NUL, and returns where it begins. */
static size_t add_text(struct strbuf *texts, const char *text)
{
    size_t at = texts->len;

    strbuf_adds(texts, text ? text : "");
    strbuf_addc(texts, '\0');
    return at;
}

/* Returns a copy that has nothing but its texts. */
static struct known_copy *copy_new(const struct journal_line *line, const struct trace_copy *says)
{
    char id[ORDER_ID_SIZE];
    char status[STATUS_SIZE];
    char error[ERROR_SIZE];
    char cause[CAUSE_SIZE];
    char wording[CAUSE_WORDING_SIZE] = "";
    size_t len;
    const char *message = cause_message(says->error, &len);
    const char *parts[] = {id, status, says->group, says->service, error, cause, wording};
    size_t at[sizeof(parts) / sizeof(*parts)];
    LOCAL_STRBUF texts = {0};
    struct known_copy *copy;

    journal_line_id(line, id);
    scan_text(&line->order_status, status, sizeof(status));
    json_copy_text(message, len, false, error, sizeof(error));
    cause_make(cause, says->error_class, says->error);
    if (says->role == TOPIC_DEAD_LETTER)
        cause_word(wording, says->error_class, says->error);
    for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
        at[i] = add_text(&texts, parts[i]);
    copy = mem_alloc(sizeof(*copy) + texts.len);
    memcpy(copy->texts, texts.data, texts.len);
    copy->id = copy->texts + at[0];
    copy->status = copy->texts + at[1];
    copy->group = copy->texts + at[2];
    copy->service = copy->texts + at[3];
    copy->error = copy->texts + at[4];
    copy->cause = copy->texts + at[5];
    copy->wording = copy->texts + at[6];
    return copy;
}

void copy_table_add(struct copy_table *c, struct topic_table *topics,
                    const struct journal_line *line)
{
    const struct known_log *log = topic_table_add_record(topics, line);
    struct arena arena = {0};
    struct trace_copy says;
    struct known_copy *copy;

    if (!log)
        return;
    trace_line_read_copy(line, &arena, &says);
    copy = copy_new(line, &says);
    copy->log = log;
    copy->self = listed_record_of(line);
    copy->is_dead_letter = says.role == TOPIC_DEAD_LETTER;
    copy->named_topic = says.topic ? topic_table_get(topics, says.topic) : NULL;
    copy->source_topic = says.source ? topic_table_get(topics, says.source) : NULL;
    copy->named_partition = says.offset >= 0 ? says.partition : -1;
    copy->named_offset = says.offset;
    arena_release(&arena);
    if (c->count == c->capacity) {
        c->capacity = 2 * c->capacity + 64;
        c->items = mem_realloc_array(c->items, c->capacity, sizeof(struct known_copy *));
    }
    c->items[c->count++] = copy;
}

static int by_worth(const void *a, const void *b)
{
    const struct known_copy *x = *(const struct known_copy *const *)a;
    const struct known_copy *y = *(const struct known_copy *const *)b;

    if (x->is_dead_letter != y->is_dead_letter)
        return y->is_dead_letter - x->is_dead_letter;
    return (x->self.time_ms < y->self.time_ms) - (x->self.time_ms > y->self.time_ms);
}

size_t copy_table_forget(struct copy_table *c, size_t max)
{
    size_t dead_letters = 0;

    if (c->count > max)
        qsort(c->items, c->count, sizeof(struct known_copy *), by_worth);
    while (c->count > max) {
        dead_letters += c->items[--c->count]->is_dead_letter;
        free(c->items[c->count]);
    }
    return dead_letters;
}

/* ---- by the place that a copy names ---- */

static bool may_be_same(uint64_t hash, uint64_t other)
{
    return !hash || !other || hash == other;
}

static void set_original(struct known_copy *copy, const struct known_log *log,
                         const struct listed_record *r)
{
    if (log != copy->original_log || (log && r->offset != copy->original.offset))
        copy->resent_ms = 0;
    copy->original_log = log;
    copy->original = log ? *r : (struct listed_record){0};
    if (log)
        copy->topic = log->topic;
}

/* A copy of a copy names a retry topic, and so says nothing about the place of the original. */
static void find_topic(struct known_copy *copy, const struct topic_table *topics)
{
    const struct known_topic *named = copy->named_topic;

    copy->is_foreign = named && !named->has_orders && !named->has_copies;
    copy->topic = named && named->has_orders ? named : copy->source_topic;
    if (!copy->topic && named && named->source)
        copy->topic = topic_table_find(topics, named->source);
}

static bool names_place(const struct known_copy *copy)
{
    return copy->named_partition >= 0 && copy->topic &&
           (!copy->named_topic || copy->named_topic == copy->topic);
}

/* Returns how well a record at the named place fits, from 0 (not at all) to 3. After a topic was
 * recreated, another record may lie there, which is younger than the copy or has another value. */
static int fit_at_place(const struct known_copy *copy, const struct listed_record *r)
{
    bool is_same_value = r->value && r->value == copy->self.value;

    if (r->time_ms > copy->self.time_ms + SKEW_MS)
        return is_same_value ? 1 : 0;
    if (is_same_value)
        return 3;
    return r->time_ms <= copy->self.time_ms || may_be_same(r->order, copy->self.order) ? 2 : 0;
}

static void match_by_place(struct known_copy *copy)
{
    const struct known_log *best_log = NULL;
    struct listed_record best = {0};
    int best_fit = 1;

    for (size_t i = 0; i < copy->topic->log_count; i++) {
        const struct known_log *log = copy->topic->logs[i];
        struct listed_record r;

        if (log->partition != copy->named_partition ||
            !record_list_first(&log->records, copy->named_offset, &r) ||
            r.offset != copy->named_offset || fit_at_place(copy, &r) < best_fit)
            continue;
        best_fit = fit_at_place(copy, &r);
        best_log = log;
        best = r;
    }
    set_original(copy, best_log, &best);
}

/* ---- by value and by order ---- */

struct candidate {
    uint64_t hash; /* its value or its order */
    const struct known_log *log;
    struct listed_record record;
};

/* The records whose hash a copy asks for, and by chance some others. */
struct candidates {
    uint8_t *filter; /* a bit for each hash that is asked for */
    struct candidate *items;
    size_t count, capacity;
};

struct search {
    struct candidates by_value, by_order;
    const struct known_log *log; /* that is being read */
};

static void ask_for(struct candidates *c, uint64_t hash)
{
    if (!hash)
        return;
    if (!c->filter)
        c->filter = mem_alloc(FILTER_BITS / 8);
    c->filter[hash % FILTER_BITS / 8] |= (uint8_t)(1 << hash % 8);
}

static bool is_asked_for(const struct candidates *c, uint64_t hash)
{
    return hash && c->filter && c->filter[hash % FILTER_BITS / 8] >> hash % 8 & 1;
}

static void add_candidate(struct candidates *c, uint64_t hash, const struct known_log *log,
                          const struct listed_record *r)
{
    if (c->count == c->capacity) {
        c->capacity = 2 * c->capacity + 64;
        c->items = mem_realloc_array(c->items, c->capacity, sizeof(*c->items));
    }
    c->items[c->count++] = (struct candidate){hash, log, *r};
}

/* A record that is found by its order may have been sent again, so its value is needed, too. */
static void collect(void *self, const struct listed_record *r)
{
    struct search *s = self;
    bool is_of_order = is_asked_for(&s->by_order, r->order);

    if (is_of_order)
        add_candidate(&s->by_order, r->order, s->log, r);
    if (is_of_order || is_asked_for(&s->by_value, r->value))
        add_candidate(&s->by_value, r->value, s->log, r);
}

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* By time. The rest makes the order the same however the lines came. */
static int compare_records(const struct known_log *x, const struct listed_record *a,
                           const struct known_log *y, const struct listed_record *b)
{
    if (a->time_ms != b->time_ms)
        return COMPARE(a->time_ms, b->time_ms);
    if (x->topic != y->topic)
        return strcmp(x->topic->name, y->topic->name);
    if (x->epoch != y->epoch)
        return COMPARE(x->epoch, y->epoch);
    return x != y ? COMPARE(x->partition, y->partition) : COMPARE(a->offset, b->offset);
}

static int by_hash(const void *a, const void *b)
{
    const struct candidate *x = a;
    const struct candidate *y = b;

    return x->hash != y->hash ? COMPARE(x->hash, y->hash)
                              : compare_records(x->log, &x->record, y->log, &y->record);
}

static void collect_all(struct search *s, const struct topic_table *topics)
{
    for (size_t i = 0; i < topics->count && (s->by_value.filter || s->by_order.filter); i++) {
        for (size_t k = 0; topics->items[i]->has_orders && k < topics->items[i]->log_count; k++) {
            s->log = topics->items[i]->logs[k];
            record_list_each(&s->log->records, 0, collect, s);
        }
    }
    if (s->by_value.count)
        qsort(s->by_value.items, s->by_value.count, sizeof(struct candidate), by_hash);
    if (s->by_order.count)
        qsort(s->by_order.items, s->by_order.count, sizeof(struct candidate), by_hash);
}

/* Returns the place of the first candidate with this hash that is not older than `time_ms`. */
static size_t first_from(const struct candidates *c, uint64_t hash, int64_t time_ms)
{
    size_t low = 0;
    size_t high = c->count;

    while (low < high) {
        size_t middle = (low + high) / 2;
        const struct candidate *m = &c->items[middle];

        if (m->hash < hash || (m->hash == hash && m->record.time_ms < time_ms))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Returns the latest candidate with this hash up to `until_ms` that can be the original. If the
 * original's topic is not known, the copy's id was read by a format that may be the wrong one. */
static const struct candidate *latest(const struct candidates *c, uint64_t hash, uint64_t key,
                                      const struct known_copy *copy, int64_t until_ms)
{
    size_t end = hash ? first_from(c, hash, until_ms + 1) : 0;

    for (size_t i = end; i-- > 0 && c->items[i].hash == hash && end - i <= SEARCH_MAX;) {
        const struct candidate *found = &c->items[i];

        if ((!copy->topic || found->log->topic == copy->topic) &&
            (!key || key == found->record.key) &&
            (!copy->topic || may_be_same(found->record.order, copy->self.order)))
            return found;
    }
    return NULL;
}

static void match_by_content(struct known_copy *copy, const struct search *s)
{
    const struct listed_record *self = &copy->self;
    const struct candidate *found = NULL;

    for (int64_t skew_ms = 0; !found && skew_ms <= SKEW_MS; skew_ms += SKEW_MS)
        found = latest(&s->by_value, self->value, self->key, copy, self->time_ms + skew_ms);
    for (int64_t skew_ms = 0; !found && skew_ms <= SKEW_MS; skew_ms += SKEW_MS)
        found = latest(&s->by_order, self->order, 0, copy, self->time_ms + skew_ms);
    set_original(copy, found ? found->log : NULL, found ? &found->record : NULL);
}

/* Looks for a record with this value that came after the dead letter, and after its original: some
 * programs give a dead letter the time of the original. */
static void find_resent(struct known_copy *copy, const struct candidates *c, uint64_t value)
{
    uint64_t order = copy->original_log ? copy->original.order : copy->self.order;
    size_t from = value ? first_from(c, value, copy->self.time_ms) : c->count;

    for (size_t i = from; i < c->count && c->items[i].hash == value && i - from < SEARCH_MAX; i++) {
        const struct candidate *again = &c->items[i];

        if (again->log->topic != copy->topic || !may_be_same(again->record.order, order) ||
            (copy->original_log &&
             compare_records(again->log, &again->record, copy->original_log, &copy->original) <= 0))
            continue;
        if (!copy->resent_ms || again->record.time_ms < copy->resent_ms)
            copy->resent_ms = again->record.time_ms;
        return;
    }
}

static int by_original_and_group(const void *a, const void *b)
{
    const struct known_copy *x = *(const struct known_copy *const *)a;
    const struct known_copy *y = *(const struct known_copy *const *)b;

    if (x->original_log != y->original_log)
        return COMPARE(x->original_log->number, y->original_log->number);
    return x->original.offset != y->original.offset
               ? COMPARE(x->original.offset, y->original.offset)
               : strcmp(x->group, y->group);
}

static int by_original_and_age(const void *a, const void *b)
{
    int order = by_original_and_group(a, b);

    return order ? order
                 : COMPARE((*(const struct known_copy *const *)a)->self.time_ms,
                           (*(const struct known_copy *const *)b)->self.time_ms);
}

/* @RetryableTopic keeps the origin in the headers of a dead letter that was sent again, so its next
 * copies still name the first record. But a group that has refused a record is done with it. */
static void correct_old_origins(const struct copy_table *c, const struct candidates *by_value)
{
    struct known_copy **named = mem_alloc_array(c->count, sizeof(struct known_copy *));
    const struct known_copy *refusal = NULL;
    size_t count = 0;

    for (size_t i = 0; i < c->count; i++)
        if (c->items[i]->original_log && *c->items[i]->group && names_place(c->items[i]))
            named[count++] = c->items[i];
    qsort(named, count, sizeof(struct known_copy *), by_original_and_age);
    for (size_t i = 0; i < count; i++) {
        struct known_copy *copy = named[i];
        const struct candidate *again;

        if (!refusal || by_original_and_group(&refusal, &copy) != 0) {
            refusal = copy->is_dead_letter && copy->resent_ms ? copy : NULL;
            continue;
        }
        again = latest(by_value, copy->self.value, 0, copy, copy->self.time_ms);
        if (!again || again->record.time_ms < refusal->resent_ms)
            continue;
        set_original(copy, again->log, &again->record);
        if (copy->is_dead_letter)
            find_resent(copy, by_value, copy->self.value);
    }
    free(named);
}

static bool has_forgotten_original(const struct known_copy *copy)
{
    struct listed_record r;

    return copy->original_log &&
           record_list_first(&copy->original_log->records, copy->original.offset, &r) &&
           r.is_forgotten;
}

void copy_table_match(struct copy_table *c, const struct topic_table *topics)
{
    struct search s = {0};

    for (size_t i = 0; i < c->count; i++) {
        struct known_copy *copy = c->items[i];

        if (!has_forgotten_original(copy)) {
            find_topic(copy, topics);
            if (names_place(copy))
                match_by_place(copy);
            else if (!copy->is_foreign)
                ask_for(&s.by_order, copy->self.order);
        }
        if (!copy->is_foreign && (copy->is_dead_letter || !names_place(copy))) {
            ask_for(&s.by_value, copy->self.value);
            ask_for(&s.by_value, copy->original.value);
        }
    }
    collect_all(&s, topics);
    for (size_t i = 0; i < c->count; i++) {
        struct known_copy *copy = c->items[i];

        if (!copy->is_foreign && !names_place(copy) && !has_forgotten_original(copy))
            match_by_content(copy, &s);
        if (!copy->is_foreign && copy->is_dead_letter) {
            find_resent(copy, &s.by_value, copy->self.value);
            find_resent(copy, &s.by_value, copy->original.value);
        }
    }
    correct_old_origins(c, &s.by_value);
    free(s.by_value.filter);
    free(s.by_value.items);
    free(s.by_order.filter);
    free(s.by_order.items);
}
