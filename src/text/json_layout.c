#include "text/json_layout.h"

#include <sys/param.h>

#include "base/scan.h"

#define STEP       2
#define INDENT_MAX 64 /* a deeper value is indented no further */

static void add_plain(struct strbuf *out, const struct scan_value *v)
{
    const char *quote = v->kind == JSON_STRING ? "\"" : "";

    strbuf_addf(out, "%s%.*s%s", quote, (int)v->len, v->text, quote);
}

static void add_break(struct strbuf *out, int indent)
{
    strbuf_addf(out, "\n%*s", MIN(indent, INDENT_MAX), "");
}

bool json_layout_add(struct strbuf *out, const char *json, size_t len, int indent)
{
    size_t before = out->len;
    struct scan members;
    struct scan_value name, value;
    int count = 0;
    int rc;

    if (scan_begin(&members, json, len) < 0)
        return false;
    strbuf_addc(out, members.close == '}' ? '{' : '[');
    while ((rc = scan_next(&members, &name, &value)) == 1) {
        bool is_nested = value.kind == JSON_OBJECT || value.kind == JSON_ARRAY;

        strbuf_adds(out, count++ > 0 ? "," : "");
        add_break(out, indent + STEP);
        if (name.kind != JSON_NONE)
            strbuf_addf(out, "\"%.*s\": ", (int)name.len, name.text);
        if (!is_nested || !json_layout_add(out, value.text, value.len, indent + STEP))
            add_plain(out, &value);
    }
    if (rc < 0) {
        strbuf_cut(out, before);
        return false;
    }
    if (count > 0)
        add_break(out, indent);
    strbuf_addc(out, members.close);
    return true;
}
