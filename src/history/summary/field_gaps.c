#include "history/summary/field_gaps.h"

#include <inttypes.h>

#include "record/filters/field_filter.h"
#include "story/story_names.h"
#include "text/plural.h"

#define NO_VALUE " cannot be searched: the journal has no text or number there"
#define ADVICE   " (see the settings tracker.events_payload and monitor.fields)"

/* A shop in which nothing has failed has no reasons. */
static bool is_missing(const struct field_gaps *gaps, const struct field_list *fields, int field)
{
    return field >= 0 && (gaps->empty_fields >> field & 1) && field != story_reason_field(fields);
}

void field_gaps_explain(const struct field_gaps *gaps, const struct field_list *fields,
                        struct strbuf *out)
{
    size_t before = out->len;
    bool has_only_reason = fields->count == 1 && story_reason_field(fields) == 0;

    for (size_t i = 0; i < fields->count; i++)
        if (is_missing(gaps, fields, (int)i))
            strbuf_addf(out, "%s%s", out->len > before ? ", " : "", fields->items[i].name);
    if (out->len > before)
        strbuf_adds(out, NO_VALUE ADVICE);
    else if (gaps->bare_orders > 0 && !has_only_reason)
        strbuf_addf(
            out, "%" PRId64 " order%s no fields in the journal, and cannot be found by them" ADVICE,
            gaps->bare_orders, ONE_OR_MANY(gaps->bare_orders, " has", "s have"));
}

int field_gaps_check(const struct field_gaps *gaps, const struct selection *s, struct err *e)
{
    ARRAY_EACH (filter, &s->values[SELECT_FIELD]) {
        const char *value;
        int field = field_filter_read(s->fields, *filter, &value);

        if (is_missing(gaps, s->fields, field))
            return err_set(e, ERR_RUNTIME, "%s" NO_VALUE ADVICE, s->fields->items[field].name);
    }
    return 0;
}
