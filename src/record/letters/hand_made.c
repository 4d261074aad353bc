#include "record/letters/hand_made.h"

#include <ctype.h>
#include <string.h>

#include "base/base64.h"
#include "base/json_reader.h"
#include "base/strbuf.h"
#include "record/message.h"

#define NAME_SIZE      96
#define MEMBERS_MAX    64
#define JSON_MAX_DEPTH 200

/* Lists of words, separated by spaces. */
static const char ORIGINAL_WORDS[] = "orig source src";
static const char ORIGIN_WORDS[] = "from fail dlq dlt dead error poison consumer";
static const char ERROR_WORDS[] = "error exception reason failure cause";
static const char CLASS_ENDINGS[] = "class classname fqcn type name kind";
static const char NO_ERROR_ENDINGS[] =
    "topic partition offset group id at time timestamp ts ms date count attempts key host service";
static const char CONTENT_ENDINGS[] =
    "original payload value body data message msg record event content order raw input";

/* ---- names ---- */

/* Keeps the small letters and digits of a name, so that X-Error-Message is xerrormessage. */
static void simplify(const char *name, size_t len, char out[NAME_SIZE])
{
    size_t used = 0;

    for (size_t i = 0; i < len && used + 1 < NAME_SIZE; i++)
        if (isalnum((unsigned char)name[i]))
            out[used++] = (char)tolower((unsigned char)name[i]);
    out[used] = '\0';
}

static bool has_word(const char *name, const char *words)
{
    for (size_t len; *words; words += len + (words[len] == ' ')) {
        len = strcspn(words, " ");
        if (memmem(name, strlen(name), words, len))
            return true;
    }
    return false;
}

/* Returns the length of the first of the words with which the name ends, or 0. */
static size_t ending_len(const char *name, const char *words)
{
    size_t name_len = strlen(name);

    for (size_t len; *words; words += len + (words[len] == ' ')) {
        len = strcspn(words, " ");
        if (len <= name_len && memcmp(name + name_len - len, words, len) == 0)
            return len;
    }
    return 0;
}

/* "topic" and "x-original-topic" name the origin. "reply-topic" and "customer-group" do not. */
static int rank_origin(const char *name, const char *last_step, const char *endings)
{
    size_t len = ending_len(last_step, endings), before = strlen(last_step) - len;

    if (len == 0)
        return 0;
    if (has_word(name, ORIGINAL_WORDS))
        return 3;
    if (has_word(name, ORIGIN_WORDS))
        return 2;
    return before == 0 || (before == 1 && *last_step == 'x');
}

/* MassTransit calls an error a fault, and its MT-Reason only says so. */
static bool names_fault(const char *name)
{
    return has_word(name, "faultmessage faultstring") && !has_word(name, "default");
}

static int rank_error(const char *name)
{
    if (names_fault(name) && !ending_len(name, CLASS_ENDINGS))
        return 4;
    if (strcmp(name, "err") == 0 || strcmp(name, "errmsg") == 0)
        return 3;
    if (!has_word(name, ERROR_WORDS) || ending_len(name, NO_ERROR_ENDINGS) ||
        ending_len(name, CLASS_ENDINGS))
        return 0;
    if (has_word(name, "stack trace code status"))
        return 1;
    if (ending_len(name, "message msg text description detail details"))
        return 4;
    return has_word(name, "error exception") ? 3 : 2;
}

/* Returns how well a name fits the field: 0 if it does not. */
static int rank(const char *whole, enum copy_field field)
{
    const char *dot = strrchr(whole, '.'), *step = dot ? dot + 1 : whole;
    char name[NAME_SIZE], last[NAME_SIZE];

    simplify(whole, strlen(whole), name);
    simplify(step, strlen(step), last);
    switch (field) {
    case COPY_TOPIC:
        return rank_origin(name, last, "topic topicname");
    case COPY_PARTITION:
        return rank_origin(name, last, "partition partitionid");
    case COPY_OFFSET:
        return rank_origin(name, last, "offset");
    case COPY_GROUP:
        return rank_origin(name, last, "group groupid groupname");
    case COPY_ERROR:
        return rank_error(name);
    case COPY_EXCEPTION:
        return has_word(name, "error exception") && ending_len(name, CLASS_ENDINGS) &&
               !has_word(name, "topic group host service");
    case COPY_ATTEMPTS:
        return ending_len(name, "attempt attempts retries retrycount") && !has_word(name, "max");
    case COPY_FIELD_COUNT:
        break;
    }
    return 0;
}

const struct header *hand_made_find(const struct header *headers, size_t count,
                                    enum copy_field field)
{
    const struct header *best = NULL;
    int best_rank = 1;

    for (size_t i = 0; i < count; i++) {
        int r = headers[i].value && headers[i].value_len > 0 ? rank(headers[i].name, field) : 0;

        if (r >= best_rank) { /* of equal ones the last is the newest */
            best = &headers[i];
            best_rank = r;
        }
    }
    return best;
}

bool hand_made_names_original(const struct header *h)
{
    char name[NAME_SIZE];

    simplify(h->name, strlen(h->name), name);
    return has_word(name, ORIGINAL_WORDS);
}

/* ---- wrappers ---- */

static const struct json_node *read_json(const char *text, size_t len, struct arena *arena)
{
    struct json_tree tree;

    return json_tree_read(&tree, text, len, JSON_ANY, JSON_MAX_DEPTH, arena, NULL) ? tree.root
                                                                                   : NULL;
}

static bool is_object(const char *text, size_t len, struct arena *arena)
{
    const struct json_node *root = read_json(text, len, arena);

    return root && root->kind == JSON_OBJECT;
}

const char *hand_made_from_base64(const char *encoded, size_t text_len, struct arena *arena,
                                  size_t *len)
{
    char *text = arena_strndup(arena, encoded, text_len);
    LOCAL_STRBUF bytes = {0};

    while (text_len > 0 && text[text_len - 1] == '=')
        text_len--;
    for (size_t i = 0; i < text_len; i++)
        if (text[i] == '+' || text[i] == '/')
            text[i] = text[i] == '+' ? '-' : '_';
    if (base64_decode_url(&bytes, text, text_len) < 0 || bytes.len == 0)
        return NULL;
    *len = bytes.len;
    return arena_strndup(arena, bytes.data, bytes.len);
}

/* Returns the JSON object that a string has as text or in base64, or NULL. */
static const char *object_in_string(const struct json_node *n, struct arena *arena, size_t *len)
{
    const char *bytes;

    *len = n->text_len;
    if (is_object(n->text, n->text_len, arena))
        return n->text;
    bytes = hand_made_from_base64(n->text, n->text_len, arena, len);
    return bytes && is_object(bytes, *len, arena) ? bytes : NULL;
}

/* The member that has the original value. */
struct content {
    const struct json_node *member;
    const char *value;
    size_t len;
    int rank;
    bool is_named_original;
};

/* A string with JSON in it is the original, whatever its name is. An object needs a name that says
 * so. Next to the original, a wrapper may have its key and place: hence the second level. */
static void find_content(const struct json_node *object, int depth, struct arena *arena,
                         struct content *best)
{
    for (const struct json_node *n = object->child; n; n = n->next) {
        struct content c = {.member = n};
        char name[NAME_SIZE];

        simplify(n->name, n->name_len, name);
        c.is_named_original =
            has_word(name, "original failed") && ending_len(name, CONTENT_ENDINGS);
        if (has_word(name, "error exception reason header") || ending_len(name, "key"))
            continue;
        if (n->kind == JSON_STRING && (c.value = object_in_string(n, arena, &c.len))) {
            c.rank = 4;
        } else if (n->kind == JSON_OBJECT && (depth == 0 || strcmp(name, "value") == 0) &&
                   ending_len(name, CONTENT_ENDINGS)) {
            c.value = n->text;
            c.len = n->text_len;
            c.rank = depth > 0 ? 3 : 1 + c.is_named_original;
        }
        if (c.rank > best->rank)
            *best = c;
        if (n->kind == JSON_OBJECT && depth == 0)
            find_content(n, 1, arena, best);
    }
}

struct member_list {
    struct header *items;
    size_t count;
    const struct json_node *content; /* is left out */
    struct arena *arena;
};

static void list_members(struct member_list *list, const struct json_node *object,
                         const char *outer)
{
    for (const struct json_node *n = object->child; n && list->count < MEMBERS_MAX; n = n->next) {
        LOCAL_STRBUF text = {0};
        const char *name;

        if (n == list->content)
            continue;
        strbuf_addf(&text, "%s%s%.*s", outer ? outer : "", outer ? "." : "",
                    (int)(n->name_len < NAME_SIZE ? n->name_len : NAME_SIZE), n->name);
        name = arena_strndup(list->arena, strbuf_text(&text), text.len);
        if (n->kind == JSON_OBJECT && !outer)
            list_members(list, n, name);
        else if (n->kind == JSON_STRING || n->kind == JSON_NUMBER)
            list->items[list->count++] = (struct header){name, n->text, n->text_len};
        else if (n->kind == JSON_ARRAY && n->child && n->child->kind == JSON_STRING) /* errors */
            list->items[list->count++] = (struct header){name, n->child->text, n->child->text_len};
    }
}

static const char *find_key(const struct member_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct header *m = &list->items[i];
        const char *dot = strrchr(m->name, '.'), *step = dot ? dot + 1 : m->name;
        char name[NAME_SIZE];

        simplify(step, strlen(step), name);
        if (rank_origin(name, name, "key") > 0)
            return arena_strndup(list->arena, m->value, m->value_len);
    }
    return NULL;
}

static struct wrapper unwrap_object(const struct json_node *root, struct arena *arena)
{
    struct member_list list = {.items = arena_alloc(arena, MEMBERS_MAX * sizeof(struct header)),
                               .arena = arena};
    struct content content = {0};

    find_content(root, 0, arena, &content);
    list.content = content.member;
    list_members(&list, root, NULL);
    /* Orders have members such as "data" and "topic", too. */
    if (!hand_made_find(list.items, list.count, COPY_ERROR) && !content.is_named_original &&
        !(content.member && hand_made_find(list.items, list.count, COPY_OFFSET)))
        return (struct wrapper){0};
    return (struct wrapper){.members = list.items,
                            .member_count = list.count,
                            .value = content.value,
                            .value_len = content.len,
                            .key = content.member ? find_key(&list) : NULL};
}

struct wrapper hand_made_unwrap(const struct message *copy, struct arena *arena)
{
    const struct json_node *root =
        copy->value ? read_json(copy->value, copy->value_len, arena) : NULL;
    struct wrapper w = {0};

    if (root && root->kind == JSON_OBJECT)
        return unwrap_object(root, arena);
    if (!root || root->kind != JSON_STRING)
        return w;
    /* Spring's JsonSerializer writes bytes that could not be deserialized as a string in base64. */
    if (header_is(header_find(copy->headers, copy->header_count, "__TypeId__"), "[B"))
        w.value = hand_made_from_base64(root->text, root->text_len, arena, &w.value_len);
    else
        w.value = object_in_string(root, arena, &w.value_len);
    if (!w.value)
        w.value_len = 0;
    return w;
}
