#include "monitor/screen/fields.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#define LABEL_MAX 25
#define GAP       2

struct field *fields_add(struct fields *t, int weight, const char *label)
{
    struct field *f = &t->items[t->count < FIELDS_MAX ? t->count++ : FIELDS_MAX - 1];

    *f = (struct field){.weight = weight, .label_style = STYLE_DIM};
    snprintf(f->label, sizeof(f->label), "%s", label);
    return f;
}

void field_add(struct field *f, const char *fmt, ...)
{
    size_t len = strlen(f->value);
    va_list ap;

    if (len > 0)
        len += (size_t)snprintf(f->value + len, sizeof(f->value) - len, ", ");
    va_start(ap, fmt);
    if (len < sizeof(f->value))
        vsnprintf(f->value + len, sizeof(f->value) - len, fmt, ap);
    va_end(ap);
}

/* Removes the field with the least weight; of several, the last one. */
static void drop_field(struct fields *t)
{
    int lightest = 0;

    for (int i = 1; i < t->count; i++) {
        if (t->items[i].weight <= t->items[lightest].weight)
            lightest = i;
    }
    t->count--;
    memmove(&t->items[lightest], &t->items[lightest + 1],
            (size_t)(t->count - lightest) * sizeof(t->items[0]));
}

static void put_value(struct screen *s, int x, int y, int room, const struct field *f)
{
    size_t len = text_parts(f->value, room, s->ascii);
    const char *comma = strstr(f->value, ", ");

    if (len == 0) {
        screen_put_cut(s, x, y, room, f->style, f->value);
        return;
    }
    screen_put_bytes(s, x, y, room, f->style, f->value, len);
    if (f->style == STYLE_TEXT && f->label_style == STYLE_DIM)
        screen_put_bytes(s, x, y, room, STYLE_STRONG, f->value,
                         comma ? MIN((size_t)(comma - f->value), len) : len);
}

void fields_put(struct fields *t, struct screen *s, struct rect r)
{
    int label_width = 0;

    while (t->count > 0 && t->count > r.height)
        drop_field(t);
    for (int i = 0; i < t->count; i++) {
        const char *label = t->items[i].label;

        label_width = MAX(label_width, MIN(text_width(label, strlen(label), s->ascii), LABEL_MAX));
    }
    for (int i = 0; i < t->count; i++) {
        const struct field *f = &t->items[i];

        screen_put(s, r.x, r.y + i, label_width, f->label_style, f->label);
        put_value(s, r.x + label_width + GAP, r.y + i, r.width - label_width - GAP, f);
    }
}
