#include "order/event_marks.h"

#include <endian.h>
#include <string.h>
#include <strings.h>

#include "base/stable_hash.h"

#define WORD_SIZE 24
#define DATE_LEN  10 /* a day without a time does not tell two events apart */

enum meaning { NOTHING, ID, BARE_ID, TIME, ENVELOPE, ORDER };

struct name {
    char text[15]; /* in small letters, and without separators */
    enum meaning meaning;
};

/* By their first letter, since each member of each order is looked up. */
/* clang-format off */
static const struct name names['z' - 'a' + 1][8] = {
    ['a' - 'a'] = {{"after", ENVELOPE}},
    ['c' - 'a'] = {{"ceid", ID}, {"cetime", TIME}, {"changedat", TIME}},
    ['d' - 'a'] = {{"data", ORDER}},
    ['e' - 'a'] = {{"eventid", ID}, {"eventtime", TIME}, {"eventtimestamp", TIME},
                   {"eventdate", TIME}, {"emittedat", TIME}, {"event", ENVELOPE},
                   {"envelope", ENVELOPE}},
    ['h' - 'a'] = {{"header", ENVELOPE}, {"headers", ENVELOPE}, {"happenedat", TIME}},
    ['i' - 'a'] = {{"id", BARE_ID}},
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

static uint16_t mark_of(const char *bytes, size_t len)
{
    uint16_t mark = (uint16_t)stable_hash(0, bytes, len);

    return mark ? mark : 1;
}

/* ---- in the value ---- */

struct search {
    const char *status, *topic;
    struct event_marks marks;
};

/* `paidAt` is the time of the event "paid". In any other event, it is only a time of the order. */
static bool is_named_after_event(const struct search *s, const struct json_node *n)
{
    size_t len = n->name_len;
    char word[WORD_SIZE];

    if (len < 6 || len >= WORD_SIZE || strncasecmp(n->name + len - 2, "at", 2) != 0)
        return false;
    len -= is_separator(n->name[len - 3]) ? 3 : 2;
    memcpy(word, n->name, len);
    word[len] = '\0';
    return strcasestr(s->status ? s->status : s->topic, word) != NULL;
}

static bool has_time_of_day(const struct json_node *n)
{
    return n->kind == JSON_NUMBER || n->text_len > DATE_LEN;
}

static void take_member(struct search *s, const struct json_node *n, enum meaning meaning)
{
    if (meaning == ID && !s->marks.id)
        s->marks.id = mark_of(n->text, n->text_len);
    if (s->marks.time || !has_time_of_day(n))
        return;
    if (meaning == TIME || (meaning == NOTHING && is_named_after_event(s, n)))
        s->marks.time = mark_of(n->text, n->text_len);
}

/* A plain `id` is the event's only next to a member that has the order, as in a CloudEvent. */
static void search_object(struct search *s, const struct json_node *object, bool is_root)
{
    const struct json_node *bare_id = NULL;
    bool wraps_order = false;

    for (const struct json_node *n = object->child; n; n = n->next) {
        enum meaning meaning = meaning_of(n->name, n->name_len);

        if (meaning == NOTHING && s->marks.time)
            continue;
        wraps_order |= meaning == ORDER;
        if (n->kind == JSON_OBJECT && is_root && (meaning == ENVELOPE || meaning == ORDER))
            search_object(s, n, false);
        if ((n->kind != JSON_NUMBER && n->kind != JSON_STRING) || n->text_len == 0)
            continue;
        if (meaning == BARE_ID)
            bare_id = n;
        take_member(s, n, meaning);
    }
    if (bare_id && wraps_order && is_root)
        take_member(s, bare_id, ID);
}

struct event_marks event_marks_of_value(const struct json_node *root, const struct message *m,
                                        const char *status, int64_t time_ms)
{
    struct search s = {.status = status, .topic = m->topic ? m->topic : ""};

    if (time_ms > 0)
        s.marks.time = (uint16_t)(stable_hash_number((uint64_t)time_ms) | 1);
    search_object(&s, root, true);
    return s.marks;
}

/* ---- in the headers ---- */

/* Debezium's outbox calls the event's id `id`, but Spring gives each message a new one of that
 * name. So any other name goes first. */
static struct event_marks add_headers(struct event_marks marks, const struct message *m)
{
    uint16_t bare_id = 0;

    for (size_t i = 0; i < m->header_count; i++) {
        const struct header *h = &m->headers[i];
        enum meaning meaning = h->value_len > 0 ? meaning_of(h->name, strlen(h->name)) : NOTHING;

        if (meaning == ID && !marks.id)
            marks.id = mark_of(h->value, h->value_len);
        if (meaning == BARE_ID)
            bare_id = mark_of(h->value, h->value_len);
        if (meaning == TIME && !marks.time)
            marks.time = mark_of(h->value, h->value_len);
    }
    if (!marks.id)
        marks.id = bare_id;
    return marks;
}

/* ---- the hash ---- */

#define ID_BITS    (UINT64_C(0xffff) << 48)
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

bool event_hash_repeats(uint64_t again, uint64_t first, uint64_t latest)
{
    if (!share(again, first, VALUE_BITS))
        return false;
    if (share(again, first, ID_BITS) && !share(again, latest, ID_BITS))
        return true;
    return share(again, first, TIME_BITS) && !share(again, latest, TIME_BITS);
}
