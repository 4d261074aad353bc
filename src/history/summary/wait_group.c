#include "history/summary/wait_group.h"

#include <sys/param.h>

#include "base/blank.h"
#include "base/stable_hash.h"
#include "base/time_units.h"
#include "base/utf8.h"
#include "order/status/status_words.h"

#define LOADED_MS 10 /* orders that leave a status faster were loaded from a file */

int64_t kind_key(const char *name, size_t len)
{
    uint64_t hash = 0;

    name = blank_trim(name, &len);
    for (size_t at = 0, used; at < len; at += MAX(used, 1)) {
        uint32_t code = (unsigned char)name[at];

        used = utf8_decode(name + at, len - at, &code);
        hash = stable_hash_number(hash + (blank_is(code) ? ' ' : utf8_lower(code)));
    }
    return len > 0 ? (int64_t)(hash >> 17 | 1) : 0;
}

struct usual_wait usual_wait_of(const struct histogram *past, const struct histogram *present,
                                int64_t history_ms)
{
    return (struct usual_wait){
        .sample = {(int64_t)past->count, histogram_quantile(past, 0.95), history_ms},
        .median_ms = histogram_median(past),
        .is_last = histogram_share_staying(past, present) > 0.5};
}

struct text_buffer usual_wait_text(const struct usual_wait *usual)
{
    int64_t hours = usual->median_ms / HOUR_MS;

    if (!wait_history_is_short(usual->sample))
        return format_wait(usual->median_ms);
    if (hours >= 9 && hours < 48) /* ">38 h 44 min" would touch the column before it */
        return format_text(">%d h", (int)hours);
    return format_text(">%s", format_wait(usual->median_ms).text);
}

/* Returns 0 if the limit is for other orders. The status counts more than the kind. */
static int fit_of(const struct limit *limit, const char *label, int64_t kind)
{
    char named[STATUS_SIZE];

    status_label(limit->text, limit->status_len, named);
    if (*named && !status_is_same(named, label))
        return 0;
    if (limit->kind_len > 0 && kind_key(limit->kind, limit->kind_len) != kind)
        return 0;
    return 1 + (limit->kind_len > 0) + 2 * (*named != '\0');
}

static void take_setting(struct wait_group *p, const struct wait_rules *rules, const char *label,
                         int64_t now_ms)
{
    const char *rest = rules->overdue_after;
    int best = 0;

    for (struct limit limit; limit_list_next(&rest, &limit);) {
        int fit = fit_of(&limit, label, p->kind);

        /* Of two limits for one status the first counts, but of two for all orders the last. */
        if (fit > best || (fit == 1 && best == 1)) {
            best = fit;
            p->setting = limit;
        }
    }
    p->basis = best > 0 ? LIMIT_SET : LIMIT_NOT_SET;
    p->limit_ms = p->setting.ms;
    if (p->setting.is_working_time)
        p->limit_ms = calendar_span_ms(&rules->calendar, now_ms, p->setting.ms);
}

static enum limit_basis basis_of_estimate(const struct usual_wait *usual)
{
    if (usual->sample.orders < WAIT_ESTIMATE_ORDERS)
        return LIMIT_FEW_ORDERS;
    if (usual->sample.p95_ms < LOADED_MS)
        return LIMIT_LOADED_ORDERS;
    if (wait_estimate_ms(usual->sample) == 0)
        return LIMIT_SHORT_HISTORY;
    return usual->is_last ? LIMIT_NEVER_LEFT : LIMIT_ESTIMATED;
}

void wait_group_find_limit(struct wait_group *p, const struct wait_rules *rules, const char *label,
                           int64_t min_ms, int64_t now_ms)
{
    if (*rules->overdue_after) {
        take_setting(p, rules, label, now_ms);
        return;
    }
    p->basis = basis_of_estimate(&p->usual);
    if (p->basis == LIMIT_ESTIMATED)
        p->limit_ms = MAX(wait_estimate_ms(p->usual.sample), min_ms);
}

int wait_group_working_days(const struct wait_group *p)
{
    return p->setting.is_working_time ? (int)(p->setting.ms / DAY_MS) : 0;
}

void wait_group_add_reason(const struct wait_group *p, struct strbuf *out)
{
    const struct wait_sample *s = &p->usual.sample;
    const char *like = p->kind ? " of this kind" : "";

    switch (p->basis) {
    case LIMIT_SET:
        strbuf_addf(out, "order.overdue_after has \"%.*s\"", (int)p->setting.len, p->setting.text);
        break;
    case LIMIT_ESTIMATED:
        strbuf_addf(out, "it is an estimate, since 95%% of %s orders%s left this status within %s",
                    format_count(s->orders).text, like, format_bound(MAX(s->p95_ms, 1000)).text);
        if (p->limit_ms < WAIT_ESTIMATE_FACTOR * s->p95_ms)
            strbuf_addf(out, ", and the history has %s", format_bound(s->history_ms).text);
        break;
    case LIMIT_NOT_SET:
        strbuf_adds(out, "order.overdue_after has no limit for it");
        break;
    case LIMIT_FEW_ORDERS:
        strbuf_addf(out, "an estimate needs %d orders%s that have left this status, and has %d",
                    WAIT_ESTIMATE_ORDERS, like, (int)s->orders);
        break;
    case LIMIT_LOADED_ORDERS:
        strbuf_addf(out, "the other orders%s left this status at once, as if loaded from a file",
                    like);
        break;
    case LIMIT_NEVER_LEFT:
        strbuf_addf(out, "most orders%s never leave this status", like);
        break;
    case LIMIT_SHORT_HISTORY:
        strbuf_addf(out, "the history of %s is too short for waits of %s",
                    format_bound(s->history_ms).text, format_bound(s->p95_ms).text);
        break;
    }
}
