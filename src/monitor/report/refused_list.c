#include "monitor/report/refused_list.h"

#include <inttypes.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/utf8.h"
#include "monitor/report/report.h"
#include "monitor/text/format.h"

static void add_json(const struct refusal *item, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_text(&w, "id", item->has_id ? item->id : NULL);
    json_text(&w, "record", item->has_id ? NULL : item->id);
    json_string(&w, "status", item->status);
    if (*item->group)
        json_text(&w, "group", item->group);
    json_time(&w, "refused", item->refused_ms);
    json_string(&w, "error", item->why);
    json_known_time(&w, "processed", refusal_is_processed(item) ? item->processed_ms : 0);
    if (item->order)
        json_raw(&w, "order_full", item->order, strlen(item->order));
    json_end_object(&w);
}

void refused_list(const struct refused *r, int (*offset_at)(int64_t ms), bool as_json,
                  struct strbuf *out)
{
    int64_t still;
    int64_t orders = refused_orders(r, &still);
    size_t count;
    const struct refusal *const *items = refused_latest_first(r, &count);

    for (size_t i = 0; i < count; i++) {
        const struct refusal *item = items[i];
        LOCAL_STRBUF line = {0};

        if (as_json) {
            add_json(item, &line);
            report_add_line(out, &line);
        } else {
            strbuf_addf(&line, "%s  %s  refused %s%s%s: %s  %s", item->id, item->status,
                        format_minute(item->refused_ms, offset_at(item->refused_ms)).text,
                        *item->group ? " by " : "", item->group, item->why,
                        refusal_is_processed(item) ? "processed in the end " : "STILL REFUSED");
            if (refusal_is_processed(item))
                strbuf_adds(&line,
                            format_minute(item->processed_ms, offset_at(item->processed_ms)).text);
            printable_add(out, line.data, line.len, SIZE_MAX);
            strbuf_addc(out, '\n');
        }
    }
    if (!as_json)
        strbuf_addf(out, "%" PRId64 " order%s refused, %" PRId64 " of them processed in the end\n",
                    orders, orders == 1 ? "" : "s", orders - still);
}

void unconfirmed_list(struct unconfirmed *u, int (*offset_at)(int64_t ms), struct strbuf *out)
{
    size_t count;
    const struct assumption *const *items = unconfirmed_latest_first(u, &count);

    if (count == 0)
        return;
    strbuf_addc(out, '\n');
    for (size_t i = 0; i < count; i++) {
        const struct assumption *a = items[i];
        LOCAL_STRBUF line = {0};

        if (*a->id)
            strbuf_addf(&line, "%s  %s  ", a->id, a->status);
        strbuf_addf(&line, "%s/%" PRId32 " @%" PRId64 "  UNCONFIRMED %s: %s", a->topic,
                    a->partition, a->offset,
                    format_minute(a->assumed_ms, offset_at(a->assumed_ms)).text, a->why);
        printable_add(out, line.data, line.len, SIZE_MAX);
        strbuf_addc(out, '\n');
    }
    strbuf_addf(out,
                "%zu unconfirmed: the success is only assumed; check that your system has %s\n",
                count, count == 1 ? "this order" : "these orders");
}
