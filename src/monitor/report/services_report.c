#include "monitor/report/services_report.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "monitor/report/report.h"
#include "record/letters/cause.h"
#include "text/format.h"
#include "text/line_wrap.h"
#include "text/plural.h"
#include "text/screen.h"

#define TOPICS_WIDTH 40 /* further topics go into the next line */
#define FORMER_SHOWN 10

static void add_line(struct strbuf *out, const struct strbuf *text)
{
    printable_add(out, strbuf_text(text), text->len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

/* ---- the table ---- */

static size_t count_topics(const struct service *v)
{
    return v->topics.count + v->inferred.count;
}

static const char *topic_at(const struct service *v, size_t i)
{
    return i < v->topics.count ? v->topics.items[i] : v->inferred.items[i - v->topics.count];
}

void services_report_add_topics(const struct service *v, struct strbuf *out)
{
    for (size_t i = 0; i < count_topics(v); i++)
        strbuf_addf(out, "%s%s", i ? ", " : "", topic_at(v, i));
}

static struct text_buffer count_waiting(const struct service *v, int64_t count, const char *unknown)
{
    if (v->knows_lag)
        return format_count(count);
    return count > 0 ? format_text("%s+", format_count(count).text) : format_text("%s", unknown);
}

static struct text_buffer count_or_unknown(bool is_known, int64_t count)
{
    return is_known ? format_count(count) : format_text("unknown");
}

struct service_cells services_report_cells(const struct service *v, int64_t now_ms)
{
    const struct text_buffer none = {"-"};

    return (struct service_cells){
        .members = count_or_unknown(v->group.pace.members >= 0, v->group.pace.members),
        .waiting = count_waiting(v, v->waiting, "unknown"),
        .orders = count_waiting(v, v->waiting_orders, none.text),
        .longest = v->oldest_waiting_ms ? format_wait(MAX(now_ms - v->oldest_waiting_ms, 0)) : none,
        .retrying = format_count(v->retrying),
        .refused = count_or_unknown(v->knows_refusals || v->refused > 0, v->refused),
    };
}

static int width_of(const char *text)
{
    LOCAL_STRBUF shown = {0};

    printable_adds(&shown, text);
    return text_width(strbuf_text(&shown), shown.len, false);
}

/* Replaces `line` with the topics from `at` on that fit. Returns the first that does not. */
static size_t wrap_topics(const struct service *v, size_t at, struct strbuf *line)
{
    strbuf_reset(line);
    for (; at < count_topics(v); at++) {
        if (line->len > 0 && line->len + strlen(topic_at(v, at)) >= TOPICS_WIDTH)
            break;
        strbuf_addf(line, "%s%s%s", line->len > 0 ? " " : "", topic_at(v, at),
                    at + 1 < count_topics(v) ? "," : "");
    }
    return at;
}

struct widths {
    int name, topics, waiting, retrying, refused;
};

static struct widths widths_of(const struct service_summary *s, int64_t now_ms)
{
    struct widths w = {width_of("service"), width_of("reads"), width_of("1,000,000"),
                       width_of("retrying"), width_of("refused")};

    ARRAY_EACH (v, &s->all) {
        struct service_cells cells = services_report_cells(v, now_ms);
        LOCAL_STRBUF topics = {0};

        for (size_t at = 0; at < count_topics(v);) {
            at = wrap_topics(v, at, &topics);
            w.topics = MAX(w.topics, width_of(topics.data));
        }
        w.name = MAX(w.name, width_of(v->name));
        w.waiting = MAX(w.waiting, width_of(cells.waiting.text));
        w.retrying = MAX(w.retrying, width_of(cells.retrying.text));
        w.refused = MAX(w.refused, width_of(cells.refused.text));
    }
    return w;
}

static void add_padded(const char *text, int width, struct strbuf *out)
{
    printable_adds(out, text);
    strbuf_addf(out, "%*s", width - width_of(text), "");
}

static void add_row(struct widths w, const char *name, const char *topics,
                    const struct service_cells *c, struct strbuf *out)
{
    add_padded(name, w.name, out);
    strbuf_adds(out, "  ");
    add_padded(topics, w.topics, out);
    strbuf_addf(out, " %7s %*s %*s %11s %*s %*s", c->members.text, w.waiting, c->waiting.text,
                w.waiting, c->orders.text, c->longest.text, w.retrying, c->retrying.text, w.refused,
                c->refused.text);
}

static const char *separator(const struct strbuf *out, size_t from)
{
    return out->len > from ? "; " : "";
}

static void add_why_former(const struct group_facts *group, struct strbuf *out)
{
    if (group->end == GROUP_END_REPLACED)
        strbuf_addf(out, "replaced by %s", group->replaced_by);
    else if (group->end == GROUP_END_DELETED)
        strbuf_adds(out, "Kafka has deleted the group");
    else if (group->end == GROUP_END_ABANDONED)
        strbuf_adds(out, "its name is generated, and it had stopped before the trace saw it");
    else
        strbuf_adds(out, "it no longer reads a topic with orders");
}

static void add_unread(const struct service_unread *unread, struct strbuf *out)
{
    if (unread->count > 0)
        strbuf_addf(out, " (%s unread)", format_count(unread->count).text);
}

static bool has_committed(const struct service *v)
{
    ARRAY_EACH (p, &v->partitions) {
        if (p->commit.offset >= 0 || p->commit.beyond >= 0)
            return true;
    }
    return false;
}

void services_report_add_remark(const struct service *v, int64_t now_ms, struct strbuf *out)
{
    const struct group_pace *pace = &v->group.pace;
    size_t from = out->len;

    if (v->beyond)
        strbuf_addf(out, "its commit in %s/%" PRId32 " is beyond the end", v->beyond->topic,
                    v->beyond->partition);
    else if (v->state != GROUP_KEEPS_UP)
        strbuf_adds(out, v->state == GROUP_STUCK ? "stuck" : "seems stuck");
    else if (v->is_behind)
        strbuf_adds(out, "behind");
    if (!v->beyond && v->keeps_up_elsewhere && v->stuck_partitions == 1)
        strbuf_addf(out, " in %s/%" PRId32, v->stuck->topic, v->stuck->partition);
    if (v->group.line_ms == 0)
        strbuf_addf(out, "%sits commits cannot be read; it may be a share group",
                    separator(out, from));
    else if (v->group.end != GROUP_END_NONE && v->topics.count == 0)
        add_why_former(&v->group, out);
    else if (v->group.is_denied)
        strbuf_addf(out, "%sthe trace has no permission to read its commits", separator(out, from));
    else if (group_pace_is_deserted(pace) && pace->empty_since_ms && has_committed(v))
        strbuf_addf(out, "%sstopped %s ago", separator(out, from),
                    format_wait(MAX(now_ms - pace->empty_since_ms, 0)).text);
    else if (group_pace_is_deserted(pace))
        strbuf_addf(out, "%sno members", separator(out, from));
    else if (pace->members == 0)
        strbuf_addf(out, "%scommits without members", separator(out, from));
    if (v->knows_progress && v->group.internal.waiting > 0)
        strbuf_addf(out, "%s%s wait on its internal topics", separator(out, from),
                    format_count(v->group.internal.waiting).text);
    for (size_t i = 0; i < v->left.count; i++)
        strbuf_addf(out, "%s%s%s", i ? ", " : separator(out, from), i ? "" : "no longer reads ",
                    v->left.items[i]);
    add_unread(&v->unread, out);
    if (v->missed > 0)
        strbuf_addf(out, "%s%s missed", separator(out, from), format_count(v->missed).text);
    if (v->sent_again > 0)
        strbuf_addf(out, "%s%s sent again", separator(out, from), format_count(v->sent_again).text);
    if (!v->beyond && v->state != GROUP_KEEPS_UP && v->stuck && v->stuck->commit.offset >= 0)
        strbuf_addf(out, "; its commit is at %s/%" PRId32 " @%" PRId64, v->stuck->topic,
                    v->stuck->partition, v->stuck->commit.offset);
    /* After "stuck", the bare cause of an old refusal would look like the reason. */
    if (v->cause)
        strbuf_addf(out, "%s%s%s (%s)", separator(out, from),
                    v->beyond || v->state != GROUP_KEEPS_UP ? "also has refusals: " : "", v->cause,
                    format_count(v->cause_count).text);
}

static void add_legend(const struct service_summary *s, struct strbuf *out)
{
    bool may_owe_more = false;
    bool has_unknown = false;
    bool has_placeholder = false;

    ARRAY_EACH (v, &s->all) {
        may_owe_more |= v->may_owe_more;
        has_unknown |= !v->knows_refusals && v->refused == 0;
        has_placeholder |= v->cause && strchr(v->cause, '#');
    }
    if (may_owe_more)
        strbuf_adds(out, "The number waiting is unknown, or a minimum (+), if the service has "
                         "never committed in a partition.\n");
    if (has_unknown)
        strbuf_adds(out, "The number refused is unknown if the trace knows no dead letter topic of "
                         "the service.\n");
    if (has_placeholder)
        strbuf_adds(out, "In a cause, " CAUSE_LEGEND ".\n");
    ARRAY_EACH (v, &s->all) {
        if (!v->cause || !v->example || strcmp(v->example, v->cause) == 0)
            continue;
        strbuf_adds(out, "    example: ");
        printable_adds(out, v->example);
        strbuf_addc(out, '\n');
    }
}

static void add_former(const struct service_summary *s, struct strbuf *out)
{
    for (size_t i = 0; i < MIN(s->former.count, FORMER_SHOWN); i++) {
        LOCAL_STRBUF line = {0};

        strbuf_addf(&line, "%s no longer counts as a service: ", s->former.items[i].name);
        add_why_former(&s->former.items[i].group, &line);
        add_unread(&s->former.items[i].unread, &line);
        add_line(out, &line);
    }
    if (s->former.count > FORMER_SHOWN)
        strbuf_addf(out, "--json lists all %zu former services.\n", s->former.count);
}

static void add_service(struct widths w, const struct service *v, int64_t now_ms,
                        struct strbuf *out)
{
    struct service_cells cells = services_report_cells(v, now_ms);
    LOCAL_STRBUF topics = {0};
    LOCAL_STRBUF remark = {0};
    size_t next = wrap_topics(v, 0, &topics);

    add_row(w, v->name, strbuf_text(&topics), &cells, out);
    services_report_add_remark(v, now_ms, &remark);
    strbuf_adds(out, remark.len ? "   " : "");
    add_line(out, &remark);
    while (next < count_topics(v)) {
        next = wrap_topics(v, next, &topics);
        strbuf_addf(out, "%*s  ", w.name, "");
        add_line(out, &topics);
    }
}

static const struct service_cells titles = {{"members"}, {"waiting"},  {"orders"},
                                            {"longest"}, {"retrying"}, {"refused"}};

static void add_short_row(const char *name, const struct service_cells *c, struct strbuf *rows)
{
    printable_adds(rows, name);
    strbuf_addf(rows, "\t%s\t%s\t%s\t%s\t%s\t%s\n", c->members.text, c->waiting.text,
                c->orders.text, c->longest.text, c->retrying.text, c->refused.text);
}

static void add_short_rows(const struct service_summary *s, int64_t now_ms, struct strbuf *out)
{
    LOCAL_STRBUF rows = {0};

    add_short_row("service", &titles, &rows);
    ARRAY_EACH (v, &s->all) {
        struct service_cells cells = services_report_cells(v, now_ms);
        LOCAL_STRBUF topics = {0}, remark = {0};

        add_short_row(v->name, &cells, &rows);
        services_report_add_topics(v, &topics);
        services_report_add_remark(v, now_ms, &remark);
        if (topics.len > 0)
            printable_add_line(&rows, "    reads %s", topics.data);
        if (remark.len > 0)
            printable_add_line(&rows, "    %s", remark.data);
    }
    text_align_rows(&rows, TOPICS_WIDTH, out);
}

static void add_rows(const struct service_summary *s, int64_t now_ms, struct strbuf *out)
{
    struct widths widths = widths_of(s, now_ms);

    add_row(widths, "service", "reads", &titles, out);
    strbuf_addc(out, '\n');
    ARRAY_EACH (v, &s->all)
        add_service(widths, v, now_ms, out);
}

static void add_table(const struct service_summary *s, int64_t now_ms, int width,
                      struct strbuf *out)
{
    size_t from = out->len;

    add_rows(s, now_ms, out);
    if (width > 0 && !line_wrap_fits(out->data + from, width)) {
        strbuf_cut(out, from);
        add_short_rows(s, now_ms, out);
    }
    add_former(s, out);
    if (s->all.count + s->former.count == 0)
        strbuf_adds(out, "The trace has seen no consumer group that reads its topics.\n");
    if (s->refused_by_nobody > 0)
        strbuf_addf(
            out, "%s refused by a service that the dead letter does not name\n",
            format_text(ONE_OR_MANY(s->refused_by_nobody, "%s record was", "%s records were"),
                        format_count(s->refused_by_nobody).text)
                .text);
    add_legend(s, out);
}

/* ---- JSON ---- */

static void put_service(struct json_writer *w, const struct service *v, int64_t now_ms)
{
    static const char *const states[] = {
        [GROUP_KEEPS_UP] = "ok", [GROUP_SILENT] = "silent", [GROUP_STUCK] = "stuck"};
    LOCAL_STRBUF remark = {0};

    services_report_add_remark(v, now_ms, &remark);
    json_begin_object(w, NULL);
    json_text(w, "name", v->name);
    json_begin_array(w, "topics");
    for (size_t i = 0; i < v->topics.count; i++)
        json_text(w, NULL, v->topics.items[i]);
    json_end_array(w);
    json_begin_array(w, "left_topics");
    for (size_t i = 0; i < v->left.count; i++)
        json_text(w, NULL, v->left.items[i]);
    json_end_array(w);
    json_known(w, "members", v->group.pace.members);
    json_int(w, "waiting", v->waiting);
    json_int(w, "waiting_internal", v->knows_progress ? v->group.internal.waiting : 0);
    json_int(w, "retrying", v->retrying);
    json_int(w, "refused", v->refused);
    json_int(w, "sent_again", v->sent_again);
    json_int(w, "missed", v->missed);
    json_string(w, "state",
                !v->knows_progress ? "unknown"
                : v->beyond        ? "stuck"
                                   : states[v->state]);
    json_known_time(w, "stuck_since", v->stuck_since_ms);
    json_bool(w, "is_behind", v->is_behind);
    json_int(w, "waiting_orders", v->waiting_orders);
    json_known_time(w, "oldest_waiting", v->oldest_waiting_ms);
    json_known(w, "usual_wait_ms", group_pace_usual_ms(&v->group.pace));
    json_bool(w, "knows_refusals", v->knows_refusals);
    json_text(w, "cause", v->cause);
    json_text(w, "remark", strbuf_text(&remark));
    json_end_object(w);
}

static void put_former(struct json_writer *w, const struct former_service *v)
{
    bool is_replaced = v->group.end == GROUP_END_REPLACED;
    LOCAL_STRBUF remark = {0};

    add_why_former(&v->group, &remark);
    add_unread(&v->unread, &remark);
    json_begin_object(w, NULL);
    json_text(w, "name", v->name);
    json_string(w, "reason",
                is_replaced                           ? "replaced"
                : v->group.end == GROUP_END_DELETED   ? "deleted"
                : v->group.end == GROUP_END_ABANDONED ? "abandoned"
                                                      : "left");
    json_text(w, "replaced_by", is_replaced ? v->group.replaced_by : NULL);
    json_text(w, "remark", remark.data);
    json_end_object(w);
}

void services_report_put(struct json_writer *w, const struct service_summary *s, int64_t now_ms)
{
    json_begin_array(w, "services");
    for (size_t i = 0; i < s->all.count; i++)
        put_service(w, &s->all.items[i], now_ms);
    json_end_array(w);
    json_begin_array(w, "former_services");
    ARRAY_EACH (v, &s->former)
        put_former(w, v);
    json_end_array(w);
    json_int(w, "refused", s->refused);
    json_int(w, "refused_by_unknown", s->refused_by_nobody);
    json_known_time(w, "known_until", s->known_until_ms);
    json_bool(w, "is_complete", s->is_complete);
}

void services_report(const struct service_summary *s, int64_t now_ms, bool as_json, int width,
                     struct strbuf *out)
{
    LOCAL_STRBUF text = {0};
    struct json_writer w = json_writer_on(&text);

    if (!as_json) {
        add_table(s, now_ms, width, out);
        return;
    }
    json_begin_object(&w, NULL);
    services_report_put(&w, s, now_ms);
    json_end_object(&w);
    report_add_line(out, &text);
}
