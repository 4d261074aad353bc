/* One rule finds the complaint in the answers of all frameworks. It only guesses, so it decides
 * nothing but the words for people.
 *
 * A page is read without its title and tags, and other text as it is. In JSON, also inside a
 * string, a complaint is a string that is not from the order, and is in one of two places:
 *
 *   {"loc": ["body", "postcode"], "msg": "Field required"}    a member with a telling name
 *   {"postcode": ["This field is required."]}                 a list, among lists and objects only
 *
 * Of several, a sentence beats a single word. Then the deepest wins, then the better name, and then
 * the first. The name of the field goes in front of it: "postcode: Field required". */

#include "tracker/processor/answer/complaint.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/json_embedded.h"
#include "base/utf8.h"
#include "tracker/processor/answer/answer_text.h"

#define ANSWER_MAX_DEPTH 200
#define PATH_MAX_BYTES   1024 /* a longer name or path is not searched, and gives no label */

/* Parts of a member's name, the best first. */
static const char *const telling[] = {"message", "msg",   "detail", "description",
                                      "reason",  "error", "title"};
#define UNTELLING (sizeof(telling) / sizeof(*telling))

/* Ends of the names of a complaint's neighbours. */
static const char *const places[] = {"loc",    "path",  "field",    "pointer",
                                     "source", "param", "property", NULL};
static const char *const codes[] = {"code", "error", NULL};

struct word {
    const char *text;
    size_t len;
    const char *whole; /* the name or the path of which it is a part */
    size_t whole_len;
};

/* A string, and where it is. */
struct candidate {
    const struct json_node *string;
    const struct json_node *object; /* that holds it, perhaps in a list; NULL at the top */
    bool has_only_lists;            /* or objects: true of that object */
    struct word name;               /* the last one on the way to it */
    struct word object_name; /* the last one on the way to that object, unless it is telling */
    size_t rank;             /* of its member's name in `telling` */
    int depth;
};

/* ---- names ---- */

static bool has_word_at(const struct json_node *member, size_t at, const char *word)
{
    size_t len = strlen(word);

    return at + len <= member->name_len && strncasecmp(member->name + at, word, len) == 0;
}

static size_t rank_of(const struct json_node *member)
{
    size_t best = UNTELLING;

    for (size_t at = 0; at < member->name_len; at++) {
        int letter = tolower((unsigned char)member->name[at]);

        for (size_t rank = 0; rank < best; rank++)
            if (letter == telling[rank][0] && has_word_at(member, at, telling[rank]))
                best = rank;
    }
    return best;
}

static bool ends_with_any(const struct json_node *member, const char *const *ends)
{
    for (; *ends; ends++) {
        size_t len = strlen(*ends);

        if (member->name_len >= len && has_word_at(member, member->name_len - len, *ends))
            return true;
    }
    return false;
}

static bool is_letter(char c)
{
    return isalpha((unsigned char)c) || c == '_' || (c & 0x80);
}

/* Finds "quantity" in "items[0].quantity". Leaves `last` as it is if the text has no name. */
static void take_last_name(const char *text, size_t len, struct word *last)
{
    for (size_t at = 0; at < len; at++) {
        size_t from = at;

        if (!is_letter(text[at]))
            continue;
        while (at < len &&
               (is_letter(text[at]) || isdigit((unsigned char)text[at]) || text[at] == '-'))
            at++;
        *last = (struct word){text + from, at - from, text, len};
    }
}

/* ---- the complaint ---- */

/* Text may begin with a bracket, too: "[E17] no stock". */
static bool looks_like_json(const char *text, size_t len)
{
    bool has_opened = false;

    for (size_t at = 0; at < len; at++) {
        if (text[at] == '{' || text[at] == '[')
            has_opened = true;
        else if (!isspace((unsigned char)text[at]))
            return has_opened && (text[at] == '"' || text[at] == '}' || text[at] == ']');
    }
    return true; /* it has no words */
}

static bool has_only_lists(const struct json_node *object)
{
    for (const struct json_node *n = object->child; n; n = n->next)
        if (n->kind != JSON_ARRAY && n->kind != JSON_OBJECT)
            return false;
    return true;
}

static bool is_sentence(const struct json_node *string)
{
    return memchr(string->text, ' ', string->text_len) ||
           !utf8_is_ascii(string->text, string->text_len);
}

static bool is_better(const struct candidate *a, const struct candidate *b)
{
    if (!b->string)
        return true;
    if (is_sentence(a->string) != is_sentence(b->string))
        return is_sentence(a->string);
    if (a->depth != b->depth)
        return a->depth > b->depth;
    return a->rank < b->rank;
}

static void consider(const struct candidate *c, const struct order_echo *order,
                     struct candidate *best)
{
    const struct json_node *s = c->string;

    if (c->rank == UNTELLING && !c->has_only_lists)
        return;
    if (looks_like_json(s->text, s->text_len) || !is_better(c, best))
        return;
    if (!order_echo_is(order, s->text, s->text_len))
        *best = *c;
}

static void search(const struct json_node *n, struct candidate here, const struct order_echo *order,
                   struct candidate *best)
{
    if (n->kind == JSON_STRING && !n->child) {
        here.string = n;
        consider(&here, order, best);
        return;
    }
    if (n->kind == JSON_OBJECT) {
        here.object = n;
        here.object_name = here.rank == UNTELLING ? here.name : (struct word){0};
        here.has_only_lists = has_only_lists(n);
        here.depth++;
    }
    for (const struct json_node *child = n->child; child; child = child->next) {
        struct candidate below = here;

        if (n->kind == JSON_OBJECT) {
            below.rank = rank_of(child);
            take_last_name(child->name, child->name_len, &below.name);
        }
        search(child, below, order, best);
    }
}

/* ---- its label ---- */

/* At the top, "/orders" is the address of the request, and no field. */
static void take_place(const struct json_node *n, bool is_at_top, const struct order_echo *order,
                       struct word *label)
{
    for (const struct json_node *child = n->child; child; child = child->next)
        take_place(child, is_at_top, order, label);
    if (n->kind != JSON_STRING || n->child || n->text_len == 0)
        return;
    if (is_sentence(n) && order_echo_is(order, n->text, n->text_len))
        return; /* the order has a member "source" */
    if (!is_at_top || n->text[0] != '/')
        take_last_name(n->text, n->text_len, label);
}

static struct word find_code(const struct json_node *object)
{
    for (const struct json_node *n = object->child; n; n = n->next) {
        struct word code = {0};

        if (n->kind == JSON_STRING && ends_with_any(n, codes))
            take_last_name(n->text, n->text_len, &code);
        if (code.len > 0 && code.len == n->text_len)
            return code;
    }
    return (struct word){0};
}

/* A list of errors is called "errors" or the like, but an order may have a field "title". */
static bool is_in_list_of_field(const struct candidate *c)
{
    if (c->rank == UNTELLING)
        return true;
    if (!c->has_only_lists)
        return false;
    return strcmp(telling[c->rank], "title") == 0 || strcmp(telling[c->rank], "description") == 0;
}

static struct word label_of(const struct candidate *c, const struct order_echo *order)
{
    struct word label = {0};

    if (!c->object || is_in_list_of_field(c))
        return c->name;
    for (const struct json_node *n = c->object->child; n; n = n->next)
        if (ends_with_any(n, places))
            take_place(n, c->depth == 1, order, &label);
    if (label.len == 0 && c->has_only_lists) /* {"postcode": {"errors": ["Required"]}} */
        return c->object_name;
    return label.len > 0 ? label : find_code(c->object);
}

static void add_masked(struct strbuf *out, const char *text, size_t len,
                       const struct order_echo *order)
{
    LOCAL_STRBUF line = {0};

    answer_text_add_line(&line, text, len, false);
    answer_text_unescape(&line, ESCAPES_OF_ALL);
    order_echo_mask(order, MASK_FOR_ANYONE, line.data, false, out);
}

/* In "/guests/Anna Quenzel", the last word alone could no longer be recognized as the order's. */
static bool is_piece_of_order(struct word word, const struct order_echo *order)
{
    LOCAL_STRBUF alone = {0}, whole = {0};

    if (word.len == word.whole_len)
        return false;
    if (word.whole_len > PATH_MAX_BYTES)
        return true;
    add_masked(&alone, word.text, word.len, order);
    add_masked(&whole, word.whole, word.whole_len, order);
    return strchr(strbuf_text(&whole), '#') && !strstr(whole.data, strbuf_text(&alone));
}

/* ---- the kinds of bodies ---- */

static void add_labelled(const struct candidate *c, const struct order_echo *order,
                         struct arena *arena, struct strbuf *out)
{
    struct word word = label_of(c, order);
    const char *label = arena_strndup(arena, word.text, word.len);
    const char *text = arena_strndup(arena, c->string->text, c->string->text_len);

    if (!strcasestr(text, label))
        strbuf_addf(out, "%s: ", is_piece_of_order(word, order) ? "#" : label);
    strbuf_adds(out, text);
}

static void read_json_or_text(const char *text, const struct order_echo *order, struct strbuf *out)
{
    struct arena arena = {.block_bytes = 4096};
    struct candidate best = {0};
    struct json_tree tree;

    if (json_tree_read(&tree, text, strlen(text), JSON_ANY, ANSWER_MAX_DEPTH, &arena, NULL)) {
        json_embedded_open_all(
            &(struct json_node){.kind = JSON_ARRAY, .child = (struct json_node *)tree.root},
            &arena);
        search(tree.root, best, order, &best);
    } else if (!looks_like_json(text, strlen(text))) {
        strbuf_adds(out, text);
    }
    if (best.string)
        add_labelled(&best, order, &arena, out);
    arena_release(&arena);
}

/* The title mostly repeats the heading. */
static void read_page(const char *page, struct strbuf *out)
{
    const char *title = strcasestr(page, "<title");
    const char *rest = title ? strcasestr(title, "</title") : NULL;
    LOCAL_STRBUF kept = {0};

    if (rest)
        strbuf_add(&kept, page, (size_t)(title - page));
    strbuf_adds(&kept, rest ? rest : page);
    answer_text_add_line(out, kept.data, kept.len, true);
    answer_text_unescape(out, ESCAPES_OF_HTML);
}

void complaint_find(const struct strbuf *body, const struct order_echo *order, struct strbuf *out)
{
    const char *text = answer_text_begin(strbuf_text(body));
    LOCAL_STRBUF found = {0};

    if (answer_text_is_page(text) || (*text == '<' && strstr(text, "</")))
        read_page(text, &found);
    else
        read_json_or_text(text, order, &found);
    answer_text_add_line(out, strbuf_text(&found), found.len, false);
}
