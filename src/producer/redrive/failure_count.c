#include "producer/redrive/failure_count.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"
#include "base/json_reader.h"
#include "base/stable_hash.h"

#define COUNT_MAX      99 /* a larger number is a status code, an amount or an id */
#define JSON_MAX_DEPTH 200

struct numbers {
    uint64_t *items;
    size_t count, capacity;
};

/* Returns the number in one or two digits, or -1. */
static int read_digits(const char *text, size_t len)
{
    int number = 0;

    if (len == 0 || len > 2)
        return -1;
    for (size_t i = 0; i < len; i++) {
        if (text[i] < '0' || text[i] > '9')
            return -1;
        number = 10 * number + (text[i] - '0');
    }
    return number;
}

/* Java writes a number into a header as 4 or 8 bytes, the highest first. Returns it, or -1. */
static int read_bytes(const char *bytes, size_t len)
{
    if (len != 4 && len != 8)
        return -1;
    for (size_t i = 0; i + 1 < len; i++)
        if (bytes[i] != 0)
            return -1;
    return (unsigned char)bytes[len - 1] <= COUNT_MAX ? bytes[len - 1] : -1;
}

/* A list of the names that do count would miss some, and a job would send those for ever. */
static bool is_name_of_no_count(const char *name, size_t name_len)
{
    static const char *const endings[] = {"partition", "offset", "version",
                                          "code",      "id",     "priority"};

    for (size_t i = 0; i < sizeof(endings) / sizeof(*endings); i++) {
        size_t len = strlen(endings[i]);

        if (name_len >= len && strncasecmp(name + name_len - len, endings[i], len) == 0)
            return true;
    }
    return false;
}

static void add_number(struct numbers *all, const char *name, size_t name_len, int number)
{
    if (number >= 0 && !is_name_of_no_count(name, name_len))
        *array_add(all) = stable_hash(stable_hash_number((uint64_t)number), name, name_len);
}

/* Only a member's own name counts, since a wrapper has the members of the record one level down. */
static void add_members(struct numbers *all, const struct json_node *object)
{
    for (const struct json_node *n = object->child; n; n = n->next) {
        if (n->kind == JSON_OBJECT)
            add_members(all, n);
        else if (n->kind == JSON_NUMBER || n->kind == JSON_STRING)
            add_number(all, n->name, n->name_len, read_digits(n->text, n->text_len));
    }
}

static struct numbers find_numbers(const struct message *m)
{
    struct numbers all = {0};
    struct arena arena = {0};
    struct json_tree tree;

    for (size_t i = 0; i < m->header_count; i++) {
        const struct header *h = &m->headers[i];

        add_number(&all, h->name, strlen(h->name), read_digits(h->value, h->value_len));
        add_number(&all, h->name, strlen(h->name), read_bytes(h->value, h->value_len));
    }
    if (m->value &&
        json_tree_read(&tree, m->value, m->value_len, JSON_ANY, JSON_MAX_DEPTH, &arena, NULL) &&
        tree.root->kind == JSON_OBJECT)
        add_members(&all, tree.root);
    arena_release(&arena);
    return all;
}

struct failure_counts failure_counts_find(const struct message *letter, struct arena *arena)
{
    struct numbers all = find_numbers(letter);
    struct failure_counts counts = {.count = all.count};
    size_t size = all.count * sizeof(*all.items);

    if (size > 0)
        counts.items = memcpy(arena_alloc(arena, size), all.items, size);
    free(all.items);
    return counts;
}

static bool has_number(const struct numbers *all, uint64_t wanted)
{
    ARRAY_EACH (number, all) {
        if (*number == wanted)
            return true;
    }
    return false;
}

bool failure_counts_are_lost(struct failure_counts counts, const struct message *record)
{
    struct numbers kept = find_numbers(record);
    bool is_lost = false;

    ARRAY_EACH (number, &counts)
        is_lost |= !has_number(&kept, *number);
    free(kept.items);
    return is_lost;
}
