#include "base/json_embedded.h"

#include <ctype.h>

/* No path can name what is deeper, but the document around it must still be read. */
#define MAX_DEPTH 200

/* The nodes of a tree belong to its arena. They are const only for those who read them. */
static void open_string(const struct json_node *n, struct arena *arena)
{
    struct json_tree tree;
    size_t at = 0;

    if (n->kind != JSON_STRING || n->child)
        return;
    while (at < n->text_len && isspace((unsigned char)n->text[at]))
        at++;
    if (at < n->text_len && (n->text[at] == '{' || n->text[at] == '[') &&
        json_tree_read(&tree, n->text, n->text_len, JSON_ANY, MAX_DEPTH, arena, NULL))
        ((struct json_node *)n)->child = (struct json_node *)tree.root;
}

/* Recursive, as deep as a path can lead. */
static void open_below(const struct json_node *parent, int steps, struct arena *arena)
{
    if (parent->kind == JSON_STRING && parent->child)
        parent = parent->child;
    for (const struct json_node *n = parent->child; n && steps > 1; n = n->next) {
        open_string(n, arena);
        open_below(n, steps - 1, arena);
    }
}

void json_embedded_open_all(const struct json_node *root, struct arena *arena)
{
    open_below(root, JSON_PATH_MAX_STEPS, arena);
}

const struct json_node *json_embedded_find(const struct json_node *root,
                                           const struct json_path *path, struct arena *arena)
{
    const struct json_node *n = root;

    for (size_t i = 0; n && i < path->count; i++) {
        if (n->kind == JSON_STRING) {
            open_string(n, arena);
            n = n->child;
        }
        n = n ? json_tree_step(n, path, i) : NULL;
    }
    return n;
}

/* Recursive, as deep as the path leads. */
static size_t find_from(const struct json_node *n, const struct json_path *path, size_t step,
                        struct arena *arena, const struct json_node **found, size_t max)
{
    size_t count = 0;

    if (n && step == path->count) {
        *found = n;
        return (n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0;
    }
    if (n && n->kind == JSON_STRING) {
        open_string(n, arena);
        n = n->child;
    }
    if (!n)
        return 0;
    if (n->kind != JSON_ARRAY || path->steps[step].index != JSON_STEP_EACH)
        return find_from(json_tree_step(n, path, step), path, step + 1, arena, found, max);
    for (n = n->child; n && count < max; n = n->next)
        count += find_from(n, path, step + 1, arena, found + count, max - count);
    return count;
}

size_t json_embedded_find_each(const struct json_node *root, const struct json_path *path,
                               struct arena *arena, const struct json_node **found, size_t max)
{
    return max > 0 ? find_from(root, path, 0, arena, found, max) : 0;
}
