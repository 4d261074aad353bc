#include "config/setting_origin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "config/value.h"

static void add_file(struct strbuf *out, const char *path, size_t line)
{
    size_t len = strlen(path);

    if (len > ORIGIN_PATH_SHOWN) {
        strbuf_adds(out, "...");
        path += len - ORIGIN_PATH_SHOWN;
    }
    printable_add(out, path, strlen(path), ORIGIN_PATH_SHOWN);
    if (line > 0)
        strbuf_addf(out, ":%zu", line);
}

struct setting_origin_words setting_origin_words(struct setting_origin origin)
{
    struct setting_origin_words w = {.source = "default", .place = "-", .text = "default"};
    LOCAL_STRBUF place = {0};
    const char *prefix = "";

    switch (origin.kind) {
    case ORIGIN_DEFAULT:
        return w;
    case ORIGIN_FILE:
        w.source = "file";
        add_file(&place, origin.name, origin.line);
        break;
    case ORIGIN_ENV:
        w.source = "env";
        prefix = "env ";
        strbuf_adds(&place, value_name(origin.name).text);
        break;
    case ORIGIN_FLAG:
        w.source = "flag";
        prefix = "flag ";
        strbuf_adds(&place, origin.name);
        break;
    }
    snprintf(w.place, sizeof(w.place), "%s", strbuf_text(&place));
    snprintf(w.text, sizeof(w.text), "%s%s", prefix, strbuf_text(&place));
    return w;
}

struct setting_origin setting_origin_copy(struct setting_origin origin)
{
    if (origin.name)
        origin.name = mem_strdup(origin.name);
    return origin;
}

void setting_origin_release(struct setting_origin *origin)
{
    free((char *)origin->name);
    *origin = (struct setting_origin){0};
}
