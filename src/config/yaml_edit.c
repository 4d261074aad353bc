/* libyaml cannot write a file again with its comments. But it tells where each node begins and
 * ends. So every edit parses the text, finds its place, and replaces a few bytes there. A list is
 * edited item by item, and is parsed again after each. */

#include "config/yaml_edit.h"

#include <ctype.h>
#include <string.h>

#include "base/json_writer.h"
#include "config/yaml_text.h"

/* How far a path leads into the text. */
struct spot {
    struct strbuf *text;
    yaml_document_t document;
    const yaml_node_t *parent, *key; /* NULL at the top */
    const yaml_node_t *value;        /* NULL if the text has only comments */
    const char *const *missing;      /* the rest of the path */
};

static void release_spot(struct spot *s)
{
    yaml_document_delete(&s->document);
}
#define LOCAL_SPOT [[gnu::cleanup(release_spot)]] struct spot

/* ---- nodes ---- */

static const yaml_node_t *node_at(const struct spot *s, int number)
{
    return &s->document.nodes.start[number - 1];
}

static const char *text_of(const yaml_node_t *node)
{
    return node->type == YAML_SCALAR_NODE ? (const char *)node->data.scalar.value : "";
}

static size_t count_children(const yaml_node_t *node)
{
    if (node->type == YAML_MAPPING_NODE)
        return 2 * (size_t)(node->data.mapping.pairs.top - node->data.mapping.pairs.start);
    if (node->type == YAML_SEQUENCE_NODE)
        return (size_t)(node->data.sequence.items.top - node->data.sequence.items.start);
    return 0;
}

/* The children of a mapping are its keys and values in turn. */
static const yaml_node_t *child_of(const struct spot *s, const yaml_node_t *node, size_t i)
{
    if (node->type == YAML_SEQUENCE_NODE)
        return node_at(s, node->data.sequence.items.start[i]);
    return node_at(s, i % 2 ? node->data.mapping.pairs.start[i / 2].value
                            : node->data.mapping.pairs.start[i / 2].key);
}

static bool is_flow(const yaml_node_t *node)
{
    if (node->type == YAML_MAPPING_NODE)
        return node->data.mapping.style == YAML_FLOW_MAPPING_STYLE;
    return node->type == YAML_SEQUENCE_NODE &&
           node->data.sequence.style == YAML_FLOW_SEQUENCE_STYLE;
}

/* An edit of a node that has an alias would change two settings. */
static int check_unshared(const struct spot *s, const yaml_node_t *node, struct err *e)
{
    int uses = 0;

    for (const yaml_node_t *n = s->document.nodes.start; n < s->document.nodes.top; n++)
        for (size_t i = 0; i < count_children(n); i++)
            uses += child_of(s, n, i) == node;
    if (uses > 1)
        return err_set(e, ERR_RUNTIME, "an alias uses line %zu for another setting, too",
                       node->start_mark.line + 1);
    return 0;
}

/* The last key of a name counts, since an earlier one may stand there without a value. */
static bool descend(struct spot *s)
{
    const yaml_node_t *mapping = s->value;

    if (!mapping || mapping->type != YAML_MAPPING_NODE)
        return false;
    for (size_t i = count_children(mapping); i > 0; i -= 2) {
        if (strcmp(text_of(child_of(s, mapping, i - 2)), *s->missing) != 0)
            continue;
        s->parent = mapping;
        s->key = child_of(s, mapping, i - 2);
        s->value = child_of(s, mapping, i - 1);
        s->missing++;
        return true;
    }
    return false;
}

/* libyaml also ends a line at U+0085, U+2028 and U+2029. The edits do not, so they would remove the
 * setting after such a character together with the line before it. */
static bool has_unicode_line_end(const char *text)
{
    return strstr(text, "\xc2\x85") || strstr(text, "\xe2\x80\xa8") || strstr(text, "\xe2\x80\xa9");
}

static int find(struct spot *s, struct strbuf *text, const char *const *path, struct err *e)
{
    yaml_parser_t parser;
    bool is_valid;

    s->text = text;
    s->missing = path;
    yaml_text_begin(text, &parser);
    is_valid = yaml_parser_load(&parser, &s->document);
    yaml_parser_delete(&parser);
    if (!is_valid || has_unicode_line_end(strbuf_text(text)))
        return err_set(e, ERR_RUNTIME, "its style of YAML cannot be edited");
    s->value = yaml_document_get_root_node(&s->document);
    while (*s->missing && descend(s))
        if (check_unshared(s, s->value, e) < 0)
            return -1;
    return 0;
}

/* ---- places in the text ---- */

/* libyaml counts characters. */
static size_t offset_of(const struct spot *s, yaml_mark_t mark)
{
    size_t at = 0;

    for (size_t seen = 0; at < s->text->len; at++)
        if (((unsigned char)s->text->data[at] & 0xc0) != 0x80 && seen++ == mark.index)
            break;
    return at;
}

static size_t begin_of(const struct spot *s, const yaml_node_t *node)
{
    return offset_of(s, node->start_mark);
}

/* Returns where the last word in a node ends. The node's own mark would be after the comments that
 * follow it. */
static size_t end_of(const struct spot *s, const yaml_node_t *node)
{
    size_t at;

    while (!is_flow(node) && count_children(node) > 0) {
        const yaml_node_t *last = node;

        /* An alias has the marks of its anchor, so the last child is not always the latest. */
        for (size_t i = 0; i < count_children(node); i++)
            if (child_of(s, node, i) > last)
                last = child_of(s, node, i);
        if (last == node)
            break;
        node = last;
    }
    at = offset_of(s, node->end_mark);
    while (at > begin_of(s, node) && isspace((unsigned char)s->text->data[at - 1]))
        at--;
    return at;
}

static size_t line_begin(const struct spot *s, size_t at)
{
    while (at > 0 && !strchr("\r\n", s->text->data[at - 1]))
        at--;
    return at;
}

static size_t line_end(const struct spot *s, size_t at)
{
    return at + strcspn(s->text->data + at, "\r\n");
}

static size_t skip(const struct spot *s, size_t at, const char *bytes)
{
    return at + strspn(s->text->data + at, bytes);
}

/* Returns the bytes that end this line, or else the first line. */
static const char *newline_at(const struct spot *s, size_t at)
{
    const char *text = strbuf_text(s->text);
    const char *end = strpbrk(text + at, "\r\n");

    if (!end)
        end = strpbrk(text, "\r\n");
    return !end || *end == '\n' ? "\n" : end[1] == '\n' ? "\r\n" : "\r";
}

/* ---- edits ---- */

static void replace(const struct spot *s, size_t from, size_t to, const char *bytes)
{
    LOCAL_STRBUF rest = {0};

    strbuf_adds(&rest, strbuf_text(s->text) + to);
    strbuf_cut(s->text, from);
    strbuf_addf(s->text, "%s%s", bytes, strbuf_text(&rest));
}

static void remove_lines(const struct spot *s, size_t from, size_t to)
{
    to = line_end(s, to);
    replace(s, line_begin(s, from), to < s->text->len ? to + strlen(newline_at(s, to)) : to, "");
}

/* Removes an entry between brackets, with one comma. A comma may remain after the last entry. */
static void remove_entry(const struct spot *s, size_t from, size_t to)
{
    const char *text = s->text->data;
    size_t next = skip(s, to, " \t\r\n");
    size_t before = from;

    while (before > 0 && text[before - 1] == ' ')
        before--;
    if (text[next] == ',')
        to = skip(s, next + 1, " ");
    else if (before > 0 && text[before - 1] == ',')
        from = before - 1;
    if (before == line_begin(s, from) && to == line_end(s, to))
        remove_lines(s, from, to);
    else
        replace(s, from, to, text[to] == '#' && before == from ? " " : "");
}

static void add_entry(const struct spot *s, const char *entry)
{
    size_t count = count_children(s->value);
    size_t at = end_of(s, s->value) - 1;
    LOCAL_STRBUF added = {0};

    if (count > 0)
        at = end_of(s, child_of(s, s->value, count - 1));
    if (count > 1 && at < end_of(s, child_of(s, s->value, count - 2))) { /* the value is an alias */
        at = end_of(s, child_of(s, s->value, count - 2));
        at += strcspn(s->text->data + at, "*");
        at += strcspn(s->text->data + at, ",} \t\r\n");
    }
    strbuf_addf(&added, "%s%s", count > 0 ? ", " : "", entry);
    replace(s, at, at, added.data);
}

static void add_flow_keys(const struct spot *s, const char *value)
{
    bool is_mapping = s->value->type == YAML_MAPPING_NODE;
    LOCAL_STRBUF entry = {0};
    int braces = 0;

    strbuf_adds(&entry, is_mapping || *text_of(s->value) ? "" : " ");
    for (const char *const *key = s->missing; *key; key++) {
        bool opens = key > s->missing || !is_mapping;

        braces += opens;
        strbuf_adds(&entry, opens ? "{" : "");
        yaml_string(&entry, *key);
        strbuf_adds(&entry, ": ");
    }
    strbuf_adds(&entry, value);
    while (braces-- > 0)
        strbuf_addc(&entry, '}');
    if (is_mapping)
        add_entry(s, entry.data);
    else
        replace(s, begin_of(s, s->value), end_of(s, s->value), entry.data);
}

/* Adds the missing keys as lines after the one that ends at `at`. */
static void add_block_keys(const struct spot *s, size_t at, size_t indent, const char *value)
{
    bool is_line_empty = at == line_begin(s, at);
    LOCAL_STRBUF lines = {0};

    for (const char *const *key = s->missing; *key; key++, indent += 2) {
        strbuf_addf(&lines, "%s%*s", key == s->missing && is_line_empty ? "" : newline_at(s, at),
                    (int)indent, "");
        yaml_string(&lines, *key);
        strbuf_addc(&lines, ':');
    }
    strbuf_addf(&lines, " %s%s", value, is_line_empty ? newline_at(s, at) : "");
    replace(s, at, at, lines.data);
}

static void set_value(const struct spot *s, const char *value)
{
    const yaml_node_t *node = s->value;

    if (node && !*s->missing)
        replace(s, begin_of(s, node), end_of(s, node), value);
    else if (node && (is_flow(node) || *text_of(node) || (s->parent && is_flow(s->parent))))
        add_flow_keys(s, value);
    else if (node && count_children(node) > 0)
        add_block_keys(s, line_end(s, end_of(s, node)), child_of(s, node, 0)->start_mark.column,
                       value);
    else if (s->key)
        add_block_keys(s, line_end(s, end_of(s, s->key)), s->key->start_mark.column + 2, value);
    else
        add_block_keys(s, s->text->len, 0, value);
}

int yaml_edit_set(struct strbuf *text, const char *const *path, const char *value, struct err *e)
{
    LOCAL_SPOT s = {0};

    if (find(&s, text, path, e) < 0)
        return -1;
    set_value(&s, value);
    return 0;
}

int yaml_edit_remove(struct strbuf *text, const char *const *path, struct err *e)
{
    LOCAL_SPOT s = {0};

    if (find(&s, text, path, e) < 0)
        return -1;
    if (s.parent && !*s.missing)
        (is_flow(s.parent) ? remove_entry : remove_lines)(&s, begin_of(&s, s.key),
                                                          end_of(&s, s.value));
    return 0;
}

/* ---- lists ---- */

static void add_item(const struct spot *s, const char *name)
{
    size_t end = line_end(s, end_of(s, s->value));
    size_t begin = line_begin(s, end);
    LOCAL_STRBUF item = {0};

    if (!is_flow(s->value))
        strbuf_addf(&item, "%s%*s- ", newline_at(s, end), (int)(skip(s, begin, " ") - begin), "");
    yaml_string(&item, name);
    if (is_flow(s->value))
        add_entry(s, item.data);
    else
        replace(s, end, end, item.data);
}

static void remove_item(const struct spot *s, const yaml_node_t *item)
{
    size_t from = begin_of(s, item);
    size_t to = end_of(s, item);
    size_t after_colon = skip(s, end_of(s, s->key), " \t") + 1;

    if (is_flow(s->value)) {
        remove_entry(s, from, to);
        return;
    }
    if (s->text->data[skip(s, to, " \t")] == '#')
        replace(s, skip(s, line_begin(s, from), " "), skip(s, to, " \t"), "");
    else
        remove_lines(s, from, to);
    if (count_children(s->value) == 1)
        replace(s, after_colon, after_colon, " []");
}

static int read_list(const struct spot *s, struct trace_names *out, struct err *e)
{
    if (*s->missing || !s->value)
        return 0;
    trace_names_split(out, text_of(s->value));
    for (size_t i = 0; i < count_children(s->value); i++) {
        const yaml_node_t *item = child_of(s, s->value, i);

        if (check_unshared(s, item, e) < 0)
            return -1;
        trace_names_add(out, text_of(item), strlen(text_of(item)));
    }
    return 0;
}

/* Makes one edit towards the wanted list. Returns false if none is needed. */
static bool approach(const struct spot *s, const struct trace_names *now,
                     const struct trace_names *wanted)
{
    size_t absent = trace_names_find_new(wanted, now);
    size_t surplus = trace_names_find_new(now, wanted);
    LOCAL_STRBUF joined = {0}, value = {0};

    if (*s->missing || !s->value) {
        set_value(s, "[]");
    } else if (trace_names_are_same(now, wanted)) {
        return false;
    } else if (s->value->type == YAML_SCALAR_NODE) {
        trace_names_join(wanted, &joined);
        yaml_string(&value, strbuf_text(&joined));
        set_value(s, value.data);
    } else if (absent < wanted->count) {
        add_item(s, wanted->items[absent]);
    } else {
        remove_item(s, child_of(s, s->value, surplus));
    }
    return true;
}

int yaml_edit_list(struct strbuf *text, const char *const *path, const struct trace_names *before,
                   const struct trace_names *after, struct err *e)
{
    for (size_t edits = 0; edits <= before->count + after->count + 1; edits++) {
        [[gnu::cleanup(trace_names_release)]] struct trace_names now = {0};
        LOCAL_SPOT s = {0};

        if (find(&s, text, path, e) < 0 || read_list(&s, &now, e) < 0)
            return -1;
        if (edits == 0 && !trace_names_are_same(&now, before))
            return err_set(e, ERR_RUNTIME, "somebody else has just changed the same list");
        if (!approach(&s, &now, after))
            return 0;
    }
    return err_set(e, ERR_RUNTIME, "its style of YAML cannot be edited");
}
