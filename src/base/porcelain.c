#include "base/porcelain.h"

#include <string.h>

static void add_column(struct strbuf *out, const char *text)
{
    static const char special[] = "\\\t\n\r";
    static const char letters[] = "\\tnr";

    for (; *text; text++) {
        const char *found = strchr(special, *text);

        if (found)
            strbuf_addf(out, "\\%c", letters[found - special]);
        else
            strbuf_addc(out, *text);
    }
}

void porcelain_add_line(struct strbuf *out, const char *const columns[])
{
    for (size_t i = 0; columns[i]; i++) {
        add_column(out, columns[i]);
        strbuf_addc(out, columns[i + 1] ? '\t' : '\n');
    }
}
