#include "tracker/processor/command/framing.h"

#include <string.h>

/* Programs print their state as indented JSON for debugging, with an id and "result": "pending".
 * So an object of several lines is an answer only if it has one of our results. */
static void read_object(struct exchange_answer *answer, const char *text, size_t len)
{
    exchange_read(answer, text, len);
    if (!answer->has_kind && memchr(text, '\n', len))
        *answer = (struct exchange_answer){0};
}

int framing_next_answer(struct worker_lines *l, struct exchange_answer *answer, const char **text,
                        size_t *len)
{
    struct line_reader *r = &l->reader;
    int rc = worker_next_line(l, text, len);
    size_t begin, left;
    int64_t n;

    if (rc < 0 || (rc > 0 && exchange_read(answer, *text, *len) == 0))
        return rc;
    begin = rc > 0 ? (size_t)(*text - r->text.data) : r->taken;
    left = r->text.len - begin;
    if (left == 0 || (rc == 0 && l->is_too_long))
        return 0;
    n = exchange_object_len(r->text.data + begin, left);
    if (n > 0) {
        *text = r->text.data + begin;
        *len = (size_t)n;
        r->taken = r->searched = begin + *len;
        read_object(answer, *text, *len);
        return 1;
    }
    if (n < 0 || left > l->max_line)
        return rc;
    r->taken = r->searched = begin; /* if it is none after all, the next line may be one */
    return 0;
}

bool framing_end_line(struct line_reader *reader)
{
    bool is_cut =
        reader->text.len > reader->taken && reader->text.data[reader->text.len - 1] != '\n';

    if (is_cut)
        strbuf_addc(&reader->text, '\n');
    return is_cut;
}
