#include "monitor/screen/panel_trace.h"

#include <inttypes.h>

#include "monitor/report/services_report.h"
#include "monitor/screen/panel_tables.h"

static enum style style_of(const struct service *v)
{
    if (v->beyond || v->state == GROUP_STUCK)
        return STYLE_CRIT;
    return v->state == GROUP_SILENT || v->is_behind || v->refused || v->missed ? STYLE_WARN
                                                                               : STYLE_TEXT;
}

static void add_service(struct table *t, const struct service *service, int64_t now_ms)
{
    struct service_cells cells = services_report_cells(service, now_ms);
    enum style style = style_of(service);
    LOCAL_STRBUF topics = {0};
    LOCAL_STRBUF remark = {0};

    services_report_add_topics(service, &topics);
    services_report_add_remark(service, now_ms, &remark);
    table_add_row(t);
    table_add(t, style, "%s", service->name);
    table_add(t, STYLE_DIM, "%s", strbuf_text(&topics));
    table_add(t, STYLE_TEXT, "%s", cells.members.text);
    table_add(t, service->waiting ? STYLE_STRONG : STYLE_DIM, "%s", cells.waiting.text);
    table_add(t, service->waiting ? STYLE_TEXT : STYLE_DIM, "%s", cells.orders.text);
    table_add(t, service->waiting ? STYLE_TEXT : STYLE_DIM, "%s", cells.longest.text);
    table_add(t, service->retrying ? STYLE_NOTE : STYLE_DIM, "%s", cells.retrying.text);
    table_add(t, service->refused ? STYLE_ERROR : STYLE_DIM, "%s", cells.refused.text);
    table_add(t, style, "%s", strbuf_text(&remark));
}

void panel_services_put(struct screen *s, const struct view *v, struct rect r,
                        const struct table_rows *rows)
{
    const struct column columns[] = {
        {"SERVICE", 0, r.width < 100 ? 18 : 40, COLUMN_KEEPS_END, 0},
        {"READS", 0, 30, 0, 8},
        {"MEMBERS", 0, 0, COLUMN_RIGHT, 5},
        {"WAITING (LAG)", 0, 0, COLUMN_RIGHT, 0},
        {"ORDERS", 0, 0, COLUMN_RIGHT, 6},
        {"LONGEST", 0, 0, COLUMN_RIGHT, 3},
        {"RETRYING", 0, 0, COLUMN_RIGHT, 7},
        {"REFUSED", 0, 0, COLUMN_RIGHT, 1},
        {"STATE", r.width < 100 ? 24 : 32, 0, COLUMN_STRETCHES, 2},
    };
    struct table t = TABLE_ON(columns);

    for (int i = 0; i < rows->count; i++)
        add_service(&t, rows->items[i], v->figures->now_ms);
    table_put(&t, s, r, rows->has_titles, rows->cursor);
    table_release(&t);
}

static void describe_partition(const struct view *v, const struct service_partition *p,
                               struct strbuf *out)
{
    strbuf_addf(out, "%s/%" PRId32 ": ", p->topic, p->partition);
    if (group_commit_is_beyond(&p->commit))
        strbuf_addf(out, "commit %" PRId64 " is beyond the end", p->commit.beyond);
    else if (p->commit.offset >= 0)
        strbuf_addf(out, "%s %" PRId64 " since %s", p->deferred > 0 ? "position" : "commit",
                    p->commit.offset,
                    figures_moment(v->figures, p->commit.since_ms, TO_SECONDS).text);
    else
        strbuf_adds(out, "no commit");
    if (p->deferred > 0)
        strbuf_addf(out, ", %s retrying before it", format_count(p->deferred).text);
    if (p->waiting > 0)
        strbuf_addf(out, ", %s waiting, the oldest from %s", format_count(p->waiting).text,
                    figures_moment(v->figures, p->oldest[0].time_ms, TO_SECONDS).text);
    strbuf_addc(out, '\n');
}

void panel_trace_describe(const struct view *v, const struct service *service, struct strbuf *out)
{
    struct service_cells cells = services_report_cells(service, v->figures->now_ms);
    const char *doubt = service_lag_doubt(service);
    int64_t usual_ms = group_pace_usual_ms(&service->group.pace);
    LOCAL_STRBUF remark = {0};

    services_report_add_remark(service, v->figures->now_ms, &remark);
    strbuf_addf(out, "service: %s\n", service->name);
    if (remark.len)
        strbuf_addf(out, "state: %s\n", remark.data);
    strbuf_addf(out, "members: %s\n", format_count_or_na(service->group.pace.members).text);
    strbuf_addf(out, "records waiting: %s", cells.waiting.text);
    if (doubt)
        strbuf_addf(out, ", since %s", doubt);
    strbuf_addf(out, "\norders waiting: %s\n", cells.orders.text);
    if (usual_ms >= 0)
        strbuf_addf(out, "usually commits within: %s\n", format_duration(usual_ms).text);
    strbuf_addf(out, "retrying: %s%s\n", cells.retrying.text,
                service->retrying > 0 ? "; monitor --retrying lists them" : "");
    strbuf_addf(out, "refused: %s\n\n",
                service->knows_refusals || service->refused
                    ? format_count(service->refused).text
                    : "unknown, since the trace knows no dead letter topic of this service");
    ARRAY_EACH (p, &service->partitions) {
        if (!p->is_replaced)
            describe_partition(v, p, out);
    }
}
