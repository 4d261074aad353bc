#include "monitor/orders/life_store.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/stable_hash.h"

#define WORDS_MASK 0x7fffu /* an order with the most events and longest texts takes 900 */

const char *life_id(const struct life *o)
{
    return (const char *)&o->events[o->count];
}

const char *life_customer(const struct life *o)
{
    return life_id(o) + strlen(life_id(o)) + 1;
}

static struct life *life_at(const struct life_store *s, size_t word)
{
    return (struct life *)&s->words[word];
}

struct life *life_next(const struct life_store *s, const struct life *o)
{
    size_t at = o ? (size_t)((const uint64_t *)o - s->words) + o->words : 0;

    while (at < s->used && life_at(s, at)->count == 0)
        at += life_at(s, at)->words;
    return at < s->used ? life_at(s, at) : NULL;
}

/* ---- by id ---- */

/* Returns the first slot that may be the order's; the following ones may be, too. */
static size_t first_slot(const struct life_store *s, const char *id, uint8_t *tag)
{
    uint64_t hash = stable_hash(0, id, strlen(id));

    *tag = (uint8_t)(hash >> 56) | 1;
    return hash & (s->slot_count - 1);
}

static size_t next_slot(const struct life_store *s, size_t i)
{
    return (i + 1) & (s->slot_count - 1);
}

struct life *life_find(const struct life_store *s, const char *id, const char *customer)
{
    uint8_t tag;

    for (size_t i = first_slot(s, id, &tag); s->tags && s->tags[i]; i = next_slot(s, i)) {
        struct life *o = s->tags[i] == tag ? life_at(s, s->slots[i]) : NULL;

        if (o && strcmp(life_id(o), id) == 0 && o->is_second == (customer != NULL) &&
            (!customer || strcasecmp(life_customer(o), customer) == 0))
            return o;
    }
    return NULL;
}

struct life *life_find_hash(const struct life_store *s, uint64_t hash, int bits)
{
    for (size_t i = hash & (s->slot_count - 1); s->tags && s->tags[i]; i = next_slot(s, i)) {
        struct life *o = life_at(s, s->slots[i]);

        if ((stable_hash(0, life_id(o), strlen(life_id(o))) ^ hash) << (64 - bits) == 0)
            return o;
    }
    return NULL;
}

/* Writes where the order is. `before` is what its slot says until then, or -1 if it has none. */
static void set_slot(struct life_store *s, const struct life *o, ptrdiff_t before)
{
    uint8_t tag;
    size_t i = first_slot(s, life_id(o), &tag);

    while (s->tags[i] && (before < 0 || s->slots[i] != (size_t)before))
        i = next_slot(s, i);
    s->tags[i] = tag;
    s->slots[i] = (uint32_t)((const uint64_t *)o - s->words);
}

static void fill_slots(struct life_store *s, size_t slot_count)
{
    free(s->slots);
    s->slots = mem_alloc_array(slot_count, sizeof(*s->slots) + sizeof(*s->tags));
    s->tags = (uint8_t *)&s->slots[slot_count];
    s->slot_count = slot_count;
    for (const struct life *o = NULL; (o = life_next(s, o));)
        set_slot(s, o, -1);
}

/* ---- places ---- */

/* Leaves so many words to nobody. */
static void leave(struct life_store *s, struct life *o, size_t words)
{
    if (words == 0)
        return;
    o->words = words & WORDS_MASK;
    o->count = 0;
    s->left += words;
}

void life_store_tidy(struct life_store *s)
{
    size_t used = 0;

    s->count = 0;
    for (size_t at = 0, words; at < s->used; at += words) {
        words = life_at(s, at)->words;
        if (life_at(s, at)->count == 0)
            continue;
        memmove(&s->words[used], &s->words[at], words * sizeof(*s->words));
        used += words;
        s->count++;
    }
    s->used = used;
    s->left = 0;
    fill_slots(s, s->slot_count);
}

void life_put(struct life_store *s, struct life *old, const struct life *head,
              const struct life_event *events, const char *id, const char *customer)
{
    size_t bytes = head->count * sizeof(*events);
    size_t words = (sizeof(*head) + bytes + strlen(id) + strlen(customer) + 2 + 7) / 8;
    ptrdiff_t before = old ? (uint64_t *)old - s->words : -1;
    struct life *o = old;

    if (old && words <= old->words) {
        leave(s, (struct life *)((uint64_t *)old + words), old->words - words);
    } else {
        if (old)
            leave(s, old, old->words);
        if (s->used + words > s->capacity) {
            s->capacity = 2 * (s->capacity + words);
            s->words = mem_realloc_array(s->words, s->capacity, sizeof(*s->words));
        }
        o = life_at(s, s->used);
        s->used += words;
    }
    *o = *head;
    o->words = words & WORDS_MASK;
    memcpy(o->events, events, bytes);
    stpcpy(stpcpy((char *)&o->events[o->count], id) + 1, customer);
    s->count += !old;
    if (s->slot_count < 2 * s->count)
        fill_slots(s, s->slot_count ? 2 * s->slot_count : 1024);
    else
        set_slot(s, o, before);
    /* With more gaps than that, a million orders would not fit into 150 MB. */
    if (o != old && s->left > s->used / 8)
        life_store_tidy(s);
}

void life_store_release(struct life_store *s)
{
    free(s->words);
    free(s->slots);
    *s = (struct life_store){0};
}
