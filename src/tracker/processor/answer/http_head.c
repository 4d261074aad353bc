#include "tracker/processor/answer/http_head.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

static void trim(struct header *h)
{
    for (; h->value_len > 0 && isspace((unsigned char)*h->value); h->value_len--)
        h->value++;
    while (h->value_len > 0 && isspace((unsigned char)h->value[h->value_len - 1]))
        h->value_len--;
}

/* Each response begins with a status line. */
const char *http_head_begin(const struct strbuf *lines)
{
    const char *head = strbuf_text(lines);

    for (const char *next; (next = strstr(head, "\nHTTP/"));)
        head = next + 1;
    return head;
}

bool http_head_next(const char **rest, struct header *h, size_t *name_len)
{
    while (**rest) {
        const char *line = *rest;
        size_t len = strcspn(line, "\n");

        *rest += len + (line[len] == '\n');
        *name_len = strcspn(line, ": \n");
        if (line[*name_len] != ':')
            continue;
        *h = (struct header){line, line + *name_len + 1, len - *name_len - 1};
        trim(h);
        return true;
    }
    return false;
}

struct header http_head_find(const struct strbuf *lines, const char *name)
{
    struct header found = {.value = ""}, h;
    size_t len;

    for (const char *rest = http_head_begin(lines); http_head_next(&rest, &h, &len);)
        if (len == strlen(name) && strncasecmp(h.name, name, len) == 0)
            found = h;
    return found;
}
