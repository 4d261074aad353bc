#include "monitor/screen/panel_trace.h"

#include <inttypes.h>
#include <string.h>

#include "monitor/report/services_report.h"

static enum style style_of(const struct service *v)
{
    if (v->beyond_log || v->state == GROUP_STUCK)
        return STYLE_CRIT;
    return v->state == GROUP_SILENT || v->refused || v->missed ? STYLE_WARN : STYLE_TEXT;
}

void panel_trace_put_service(struct screen *s, const struct view *v, struct rect r, const void *row)
{
    const struct service *service = row;
    struct services_table table =
        services_table_make(v->figures->services, v->figures->now_ms, r.width);
    LOCAL_STRBUF text = {0};

    table.cuts_names = true;
    services_table_add_row(&table, service, &text);
    for (size_t i = 0; !service && i < text.len; i++)
        text.data[i] = text.data[i] >= 'a' ? (char)(text.data[i] - 'a' + 'A') : text.data[i];
    strbuf_adds(&text, "  ");
    if (service && table.is_narrow && service->retrying)
        strbuf_addf(&text, "%s retrying  ", format_count(service->retrying).text);
    if (service)
        services_report_add_remark(service, v->figures->now_ms, &text);
    if (screen_put(s, r.x, r.y, r.width, service ? style_of(service) : STYLE_TITLE, text.data) <
            text_width(text.data, text.len, s->ascii) &&
        service)
        screen_put(s, r.x + r.width - 1, r.y, 1, style_of(service), "…");
}

static void describe_log(const struct view *v, const struct service *service,
                         const struct known_log *log, struct strbuf *out)
{
    const struct group_position *p = known_group_position(service->group, log);
    int64_t from = known_group_waits_from(service->group, log);
    struct listed_record oldest;

    strbuf_addf(out, "%s/%" PRId32 ": ", log->topic->name, log->partition);
    if (group_commit_is_beyond(&p->commit))
        strbuf_addf(out, "commit %" PRId64 " is beyond the end", p->commit.beyond);
    else if (p->commit.offset >= 0)
        strbuf_addf(out, "commit %" PRId64 " since %s", p->commit.offset,
                    figures_moment(v->figures, p->commit.since_ms, TO_SECONDS).text);
    else
        strbuf_adds(out, "no commit");
    if (record_list_first(&log->records, from, &oldest))
        strbuf_addf(out, ", %s after it, the oldest of %s",
                    format_count(record_list_count(&log->records, from, INT64_MAX)).text,
                    figures_moment(v->figures, oldest.time_ms, TO_SECONDS).text);
    strbuf_addc(out, '\n');
}

void panel_trace_describe(const struct view *v, const struct service *service, struct strbuf *out)
{
    int64_t usual_ms = group_pace_usual_ms(&service->group->pace);
    LOCAL_STRBUF remark = {0};

    services_report_add_remark(service, v->figures->now_ms, &remark);
    strbuf_addf(out, "service: %s\n", service->name);
    if (remark.len)
        strbuf_addf(out, "state: %s\n", remark.data);
    strbuf_addf(out, "members: %s\n", format_count_or_na(service->group->pace.members).text);
    strbuf_addf(out, "records waiting: %s\norders waiting: %s%s\n",
                format_count(service->waiting).text, service->has_more_orders ? ">= " : "",
                format_count(service->waiting_orders).text);
    if (usual_ms >= 0)
        strbuf_addf(out, "usually commits within: %s\n", format_duration(usual_ms).text);
    strbuf_addf(out, "retrying: %s\n", format_count(service->retrying).text);
    strbuf_addf(out, "refused: %s\n\n",
                service->knows_refusals || service->refused
                    ? format_count(service->refused).text
                    : "unknown, since no dead letter topic is known to be its own");
    for (size_t i = 0; i < service->topic_count; i++) {
        const struct known_topic *topic =
            topic_table_find(v->figures->services->topics, service->topics[i]);

        for (size_t k = 0; k < topic->log_count; k++)
            if (!topic->logs[k]->is_replaced)
                describe_log(v, service, topic->logs[k], out);
    }
}
