/* Which values of a record mark its event. The table `names` has the names, in any spelling. They
 * count in the headers, also after X-, at the top of the value, and in an ENVELOPE or ORDER member.
 *
 *   an id          A plain `id` is one as a header, or next to `data` or `payload`.
 *   a doubtful id  If the record has no other id: the header Idempotency-Key, or a plain `id` at
 *                  the top of the value that is not the id of the order or of its part. It may
 *                  belong to a request or a payment, so it counts only if the order's latest event
 *                  is on the same topic and has another id.
 *   a time         The setting time_path gives one, too. All times of a value count together, and
 *                  those in the headers count only if the value has none.
 *
 * An id or a time does not count if the order's latest event has the same one, since it then
 * belongs to the order. Two records with different ids are two events, whatever their times are. */

#include "order/event_marks.h"

#include <endian.h>
#include <string.h>

#include "base/stable_hash.h"

#define DATE_LEN 10 /* a day without a time does not tell two events apart */

/* In the mark of an id that may be that of a payment, a parcel or a request instead. */
#define DOUBTFUL 0x8000

enum meaning { NOTHING, ID, BARE_ID, REQUEST_ID, TIME, ENVELOPE, ORDER };

struct name {
    char text[15]; /* in small letters, and without separators */
    enum meaning meaning;
};

/* By their first letter, since each member of each order is looked up. */
/* clang-format off */
static const struct name names['z' - 'a' + 1][9] = {
    ['a' - 'a'] = {{"after", ENVELOPE}}, /* NOLINT(misc-redundant-expression) */
    ['c' - 'a'] = {{"ceid", ID}, {"cetime", TIME}, {"changedat", TIME}},
    ['d' - 'a'] = {{"data", ORDER}},
    ['e' - 'a'] = {{"eventid", ID}, {"eventuuid", ID}, {"eventtime", TIME},
                   {"eventtimestamp", TIME}, {"eventdate", TIME}, {"emittedat", TIME},
                   {"event", ENVELOPE}, {"envelope", ENVELOPE}},
    ['h' - 'a'] = {{"header", ENVELOPE}, {"headers", ENVELOPE}, {"happenedat", TIME}},
    ['i' - 'a'] = {{"id", BARE_ID}, {"idempotencykey", REQUEST_ID}},
    ['l' - 'a'] = {{"lastmodified", TIME}, {"lastmodifiedat", TIME}},
    ['m' - 'a'] = {{"metadata", ENVELOPE}, {"meta", ENVELOPE}, {"messageid", ID}, {"msgid", ID},
                   {"modifiedat", TIME}},
    ['o' - 'a'] = {{"occurredat", TIME}, {"occurredon", TIME}},
    ['p' - 'a'] = {{"payload", ORDER}, {"publishedat", TIME}},
    ['t' - 'a'] = {{"timestamp", TIME}, {"time", TIME}, {"ts", TIME}, {"tsms", TIME}},
    ['u' - 'a'] = {{"updatedat", TIME}},
};
/* clang-format on */

static bool is_separator(char c)
{
    return c == '_' || c == '-' || c == '.';
}

static char lower(char c)
{
    return (char)(c | 0x20);
}

static bool is_spelled_like(const char *name, size_t len, const char *plain)
{
    for (size_t i = 1; i < len; i++) {
        if (lower(name[i]) == plain[1])
            plain++;
        else if (!is_separator(name[i]))
            return false;
    }
    return plain[1] == '\0';
}

static enum meaning meaning_of(const char *name, size_t len)
{
    if (len < 2 || lower(*name) < 'a' || lower(*name) > 'z')
        return NOTHING;
    for (const struct name *n = names[lower(*name) - 'a']; *n->text; n++)
        if (n->text[1] == lower(name[1]) && is_spelled_like(name, len, n->text))
            return n->meaning;
    return NOTHING;
}

/* `mark` is 0, or that of other texts which belong to this one. */
static uint16_t add_to_mark(uint16_t mark, const char *bytes, size_t len)
{
    mark = (uint16_t)(stable_hash(mark, bytes, len) % DOUBTFUL);
    return mark ? mark : 1;
}

/* ---- in the value ---- */

static bool has_time_of_day(const struct json_node *n)
{
    return n->kind == JSON_NUMBER || n->text_len > DATE_LEN;
}

static bool has_text(const struct json_node *n, const char *text)
{
    return text && strlen(text) == n->text_len && memcmp(text, n->text, n->text_len) == 0;
}

/* All times count together, since one of them may be the order's, which never changes. Returns the
 * member `id`, or NULL. A member that has the order makes that the event's id, as in a
 * CloudEvent. */
static const struct json_node *search_object(struct event_marks *marks,
                                             const struct json_node *object, bool is_root)
{
    const struct json_node *bare_id = NULL;
    bool wraps_order = false;

    for (const struct json_node *n = object->child; n; n = n->next) {
        enum meaning meaning = meaning_of(n->name, n->name_len);

        if (meaning == NOTHING)
            continue;
        wraps_order |= meaning == ORDER;
        if (n->kind == JSON_OBJECT && is_root && (meaning == ENVELOPE || meaning == ORDER))
            search_object(marks, n, false);
        if ((n->kind != JSON_NUMBER && n->kind != JSON_STRING) || n->text_len == 0)
            continue;
        if (meaning == BARE_ID)
            bare_id = n;
        if (meaning == ID && !marks->id)
            marks->id = add_to_mark(0, n->text, n->text_len);
        if (meaning == TIME && has_time_of_day(n))
            marks->time = add_to_mark(marks->time, n->text, n->text_len);
    }
    if (bare_id && wraps_order && is_root && !marks->id)
        marks->id = add_to_mark(0, bare_id->text, bare_id->text_len);
    return bare_id;
}

struct event_marks event_marks_of_value(const struct json_node *root, const char *order_id,
                                        const char *part_id, int64_t time_ms)
{
    struct event_marks marks = {0};
    const struct json_node *id;

    if (time_ms > 0)
        marks.time = (uint16_t)(stable_hash_number((uint64_t)time_ms) | 1);
    id = search_object(&marks, root, true);
    if (id && !marks.id && !has_text(id, order_id) && !has_text(id, part_id))
        marks.doubtful_id = add_to_mark(0, id->text, id->text_len);
    return marks;
}

/* ---- in the headers ---- */

static enum meaning meaning_of_header(const struct header *h)
{
    const char *name = h->name;

    if (h->value_len == 0)
        return NOTHING;
    if (lower(name[0]) == 'x' && is_separator(name[1]))
        name += 2;
    return meaning_of(name, strlen(name));
}

/* Debezium's outbox calls the event's id `id`, but Spring gives each message a new one of that
 * name. So any other name goes first. A time in a header may be that of the publishing, so those in
 * the value go first. */
static struct event_marks add_headers(struct event_marks marks, const struct message *m)
{
    uint16_t bare_id = 0;
    uint16_t time = 0;

    for (size_t i = 0; i < m->header_count; i++) {
        const struct header *h = &m->headers[i];
        enum meaning meaning = meaning_of_header(h);

        if (meaning == ID && !marks.id)
            marks.id = add_to_mark(0, h->value, h->value_len);
        if (meaning == BARE_ID)
            bare_id = add_to_mark(0, h->value, h->value_len);
        if (meaning == REQUEST_ID)
            marks.doubtful_id = add_to_mark(0, h->value, h->value_len);
        if (meaning == TIME)
            time = add_to_mark(time, h->value, h->value_len);
    }
    if (!marks.id)
        marks.id = bare_id;
    if (!marks.id && marks.doubtful_id)
        marks.id = marks.doubtful_id | DOUBTFUL;
    if (!marks.time)
        marks.time = time;
    return marks;
}

/* ---- the hash ---- */

#define ID_BITS    (UINT64_C(0xffff) << 48)
#define DOUBT_BIT  ((uint64_t)DOUBTFUL << 48)
#define TIME_BITS  (UINT64_C(0xffff) << 32)
#define VALUE_BITS UINT64_C(0xffffffff)

/* Takes half of the time of stable_hash, which only finishes it. Journals have its results, so it
 * must never change. */
static uint64_t hash_value(const char *bytes, size_t len)
{
    size_t whole = len - len % 32;
    uint64_t h = 0;

    for (size_t at = 0; at < whole; at += 32) {
        uint64_t part[4];

        memcpy(part, bytes + at, sizeof(part));
        h = (h ^ le64toh(part[0])) * UINT64_C(0x9e3779b97f4a7c15) + le64toh(part[1]);
        h = (h ^ h >> 32) * UINT64_C(0xbf58476d1ce4e5b9) + le64toh(part[2]);
        h = (h ^ h >> 32) * UINT64_C(0x94d049bb133111eb) + le64toh(part[3]);
    }
    return stable_hash(stable_hash_number(h), bytes + whole, len - whole);
}

uint64_t event_hash_of(const struct message *m, struct event_marks of_value)
{
    struct event_marks marks = add_headers(of_value, m);

    if (!m->value || (!marks.id && !marks.time))
        return 0;
    return (uint64_t)marks.id << 48 | (uint64_t)marks.time << 32 |
           (hash_value(m->value, m->value_len) & VALUE_BITS);
}

static bool share(uint64_t a, uint64_t b, uint64_t bits)
{
    return (a & bits) != 0 && (a & bits) == (b & bits);
}

static bool differ(uint64_t a, uint64_t b, uint64_t bits)
{
    return (a & bits) != 0 && (b & bits) != 0 && !share(a, b, bits);
}

/* A doubtful id needs the proof that its topic gives each event another one. */
static bool has_id_of_event(uint64_t hash, uint64_t latest, bool is_on_same_topic)
{
    if (hash & DOUBT_BIT)
        return is_on_same_topic && differ(hash, latest, ID_BITS);
    return !share(hash, latest, ID_BITS);
}

bool event_hash_repeats(uint64_t again, uint64_t first, uint64_t latest, bool is_on_same_topic)
{
    if (!share(again, first, VALUE_BITS) || differ(again, first, ID_BITS))
        return false;
    if (share(again, first, ID_BITS) && has_id_of_event(again, latest, is_on_same_topic))
        return true;
    return share(again, first, TIME_BITS) && !share(again, latest, TIME_BITS);
}
