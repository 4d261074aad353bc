/* The first letter of a key says what it is:
 *
 *   i   the id of an order or a customer, as struct simple_id has it
 *   e   an ending of such an id; only its last bytes, since a UUID has many long endings
 *   f   a hash of the value of a field
 *   p   a hash of the record's place, the same for many neighbours
 *   c   of a copy in a trace: a hash of its value, or of the place that it names
 *   x   the line has a customer who can serve as an example
 *   u   the line cannot be parsed */

#include "monitor/orders/search_keys.h"

#include <string.h>

#include "base/stable_hash.h"
#include "monitor/orders/line_fields.h"
#include "record/trace_line.h"

#define ENDING_BYTES  8
#define PLACE_OFFSETS 256 /* neighbours that share a key */
#define ASKED_BYTES   ((size_t)256 << 10)

static void add_key(struct strbuf *out, char kind, const char *text, size_t len)
{
    strbuf_addc(out, kind);
    strbuf_add(out, text, len);
    strbuf_addc(out, ' ');
}

static void add_hash(struct strbuf *out, char kind, uint64_t hash)
{
    char text[7];

    for (size_t i = 0; i < sizeof(text); i++, hash >>= 5)
        text[i] = "0123456789abcdefghijklmnopqrstuv"[hash & 31];
    add_key(out, kind, text, sizeof(text));
}

static void add_ending(struct strbuf *out, const struct simple_id *ending)
{
    size_t from = ending->len > ENDING_BYTES ? ending->len - ENDING_BYTES : 0;

    while ((ending->text[from] & 0xc0) == 0x80) /* within a character */
        from++;
    add_key(out, 'e', ending->text + from, ending->len - from);
}

static void add_id(struct strbuf *out, const char *id)
{
    struct simple_id simple;

    simple_id_make(&simple, id, strlen(id));
    add_key(out, 'i', simple.text, simple.len);
}

static void add_id_and_endings(struct strbuf *out, const char *id)
{
    struct simple_id ending;

    add_id(out, id);
    for (id += strspn(id, "0123456789"); simple_id_next_ending(&ending, &id);)
        add_ending(out, &ending);
}

static void add_field(struct strbuf *out, const char *value)
{
    struct simple_id simple;

    simple_id_make(&simple, value, strlen(value));
    add_hash(out, 'f', stable_hash(0, simple.text, simple.len));
}

static void add_place(struct strbuf *out, const struct journal_line *line)
{
    uint64_t partition = stable_hash_number((uint64_t)line->partition);

    add_hash(out, 'p', stable_hash_number(partition ^ (uint64_t)(line->offset / PLACE_OFFSETS)));
}

static void add_original(struct strbuf *out, int32_t partition, int64_t offset, uint64_t value_hash)
{
    uint64_t hash = stable_hash_number((uint64_t)partition);

    if (offset >= 0)
        add_hash(out, 'c', stable_hash_number(hash ^ (uint64_t)offset));
    if (value_hash)
        add_hash(out, 'c', value_hash);
}

/* ---- the keys of a line ---- */

static void add_copy(struct strbuf *out, const struct journal_line *line)
{
    struct arena arena = {0};
    struct trace_copy copy;

    trace_line_read_copy(line, &arena, &copy);
    add_original(out, copy.partition, copy.offset, line->value_hash);
    arena_release(&arena);
}

void search_keys_of_line(const struct journal_line *line, const struct field_list *fields,
                         struct strbuf *out)
{
    struct journal_order order;
    struct line_fields found;
    char id[ORDER_ID_SIZE];

    if (!line) {
        strbuf_adds(out, "u ");
        return;
    }
    if (journal_line_id(line, id))
        add_id_and_endings(out, id);
    journal_line_order(line, &order);
    if (*order.customer)
        add_id_and_endings(out, order.customer);
    if (similar_ids_is_example(order.customer))
        strbuf_adds(out, "x ");
    if (line->kind == JOURNAL_MESSAGE)
        add_place(out, line);
    if (line->trace == TRACE_COPY)
        add_copy(out, line);
    line_fields_read(&found, fields, line);
    for (size_t i = 0; i < fields->count; i++)
        if (*found.values[i])
            add_field(out, found.values[i]);
}

bool search_keys_is_refusal(const struct journal_line *line)
{
    return line->kind == JOURNAL_MESSAGE && (line->is_failed || line->is_assumed);
}

/* A commit outside the partition stays important when the group has left it: the group has missed
 * records there, or cannot be believed. So does the last commit before one is missing. */
static uint64_t hash_position(uint64_t hash, const struct trace_position *p)
{
    bool is_outside = p->commit < 0 || p->commit < p->first || (p->end >= 0 && p->commit > p->end);

    hash = stable_hash_number(hash ^ (uint64_t)p->epoch);
    return is_outside ? stable_hash_number(hash ^ (uint64_t)p->commit) : hash;
}

static uint64_t hash_group(const struct trace_group *group)
{
    uint64_t hash = stable_hash(0, group->name, strlen(group->name));

    for (size_t i = 0; i < group->topic_count; i++) {
        const struct trace_group_topic *topic = &group->topics[i];

        hash = stable_hash(stable_hash_number(hash), topic->name, strlen(topic->name));
        for (size_t k = 0; k < topic->partition_count; k++)
            hash = hash_position(hash, &topic->partitions[k]);
    }
    return hash;
}

uint64_t search_keys_series(const struct journal_line *line)
{
    struct arena arena = {0};
    struct trace_group group;
    uint64_t hash = 0;

    if (line->trace == TRACE_TOPICS)
        hash = stable_hash(0, line->detail.text, line->detail.len);
    if (line->trace == TRACE_GROUP && trace_line_read_group(line, &arena, &group) == 0)
        hash = hash_group(&group);
    arena_release(&arena);
    return hash;
}

/* ---- the keys of a search ---- */

void search_keys_reset(struct search_keys *k)
{
    *k = (struct search_keys){.keys = k->keys, .resets = k->resets + 1};
    strbuf_reset(&k->keys);
    strbuf_adds(&k->keys, "u ");
}

void search_keys_release(struct search_keys *k)
{
    strbuf_release(&k->keys);
}

static bool has_room(struct search_keys *k)
{
    k->wants_all |= k->keys.len > ASKED_BYTES;
    return !k->wants_all;
}

void search_keys_ask_id(struct search_keys *k, const char *id)
{
    if (has_room(k))
        add_id(&k->keys, id);
}

void search_keys_ask_field(struct search_keys *k, const char *value)
{
    add_field(&k->keys, value);
}

void search_keys_ask_copies(struct search_keys *k, const struct journal_line *line)
{
    if (has_room(k))
        add_original(&k->keys, line->partition, line->offset, line->value_hash);
}

/* A refusal is known by its order if it has one, and an assumed success by its record. */
void search_keys_ask_same(struct search_keys *k, const struct journal_line *line)
{
    char id[ORDER_ID_SIZE];
    bool has_id = journal_line_id(line, id);

    if (has_id)
        search_keys_ask_id(k, id);
    if ((!has_id || line->is_assumed) && has_room(k))
        add_place(&k->keys, line);
}

static void ask_similar(struct search_keys *k, const struct similar_ids *s)
{
    search_keys_ask_id(k, s->id);
    if (!*s->example)
        strbuf_adds(&k->keys, "x ");
    if (s->typed.count > 0 && similar_ids_want(s, ID_BEGUN))
        strbuf_addf(&k->keys, "i%s* ", s->typed.readings[0].id.text);
    for (size_t i = 0; similar_ids_want(s, ID_MEANT) && i < s->typed.count; i++) {
        const struct id_reading *r = &s->typed.readings[i];

        add_key(&k->keys, 'i', r->id.text, r->id.len);
        if (r->may_be_ending)
            add_ending(&k->keys, &r->id);
    }
}

/* Mostly the keys stay the same. Then they are left alone, so that no index looks them up again. */
void search_keys_ask_similar(struct search_keys *k, const struct similar_ids *s)
{
    struct search_keys fresh = {.resets = k->resets};

    search_keys_reset(&fresh);
    ask_similar(&fresh, s);
    if (strcmp(fresh.keys.data, strbuf_text(&k->keys)) == 0) {
        search_keys_release(&fresh);
        return;
    }
    search_keys_release(k);
    *k = fresh;
}
