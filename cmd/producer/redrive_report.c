#include "redrive_report.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"

static const char *plural(int64_t count)
{
    return count == 1 ? "" : "s";
}

static const char *are(int64_t count)
{
    return count == 1 ? " is" : "s are";
}

void redrive_report_table(struct redrive *r, struct strbuf *out)
{
    redrive_write_table(r, out);
    for (size_t i = 0; i < r->topic_count; i++)
        if (r->topics[i].failed.count > 0)
            strbuf_addf(out, "topic %s: %s\n", r->topics[i].name, r->topics[i].why);
}

static bool reads(const struct cluster_group *g, const char *topic)
{
    for (size_t i = 0; i < g->commit_count; i++)
        if (strcmp(g->commits[i].topic, topic) == 0 && g->commits[i].offset >= 0)
            return true;
    return false;
}

/* With the dead letters of two services, each of them also gets those of the other. */
static bool is_other_reader(const struct redrive *r, const struct redrive_topic *t,
                            const struct cluster_group *g)
{
    const struct trace_settings *trace = r->policy.record.trace;

    return reads(g, t->name) && !(trace && trace_settings_ignores(trace, g->name)) &&
           !(t->services.count == 1 && trace_names_has(&t->services, g->name));
}

void redrive_report_readers(const struct redrive *r, const struct cluster_group *groups,
                            size_t count, struct strbuf *out)
{
    for (const struct redrive_topic *t = r->topics; t < r->topics + r->topic_count; t++) {
        LOCAL_STRBUF names = {0};
        int64_t sent = redrive_topic_count(t, REDRIVE_SEND);

        for (size_t i = 0; i < count && sent > 0; i++) {
            if (!is_other_reader(r, t, &groups[i]))
                continue;
            strbuf_adds(&names, names.len > 0 ? ", " : "");
            printable_add(&names, groups[i].name, strlen(groups[i].name), SIZE_MAX);
        }
        if (names.len > 0)
            strbuf_addf(out,
                        "these groups read %s, and %s records that they have not refused: %s\n",
                        t->name, r->policy.is_dry ? "would also get" : "also get", names.data);
    }
}

void redrive_total_add(struct redrive_total *total, const struct redrive *r)
{
    const int64_t *fates = r->totals;
    int64_t max = r->policy.max > 0 ? r->policy.max : INT64_MAX;

    total->counts.sent += r->policy.is_dry ? MIN(fates[REDRIVE_SEND], max) : r->counts.sent;
    total->counts.acknowledged += r->counts.acknowledged;
    total->counts.failed += r->counts.failed;
    total->over_limit += fates[REDRIVE_OVER_LIMIT];
    total->unsendable += fates[REDRIVE_NO_VALUE] + fates[REDRIVE_FOREIGN] + fates[REDRIVE_ALTERED] +
                         fates[REDRIVE_UNTRACED] + fates[REDRIVE_OTHER_PROGRAM] +
                         fates[REDRIVE_UNJUDGED];
}

void redrive_report_total(const struct redrive_total *total, bool is_dry, bool was_stopped,
                          struct strbuf *out)
{
    const struct redrive_counts *c = &total->counts;

    if (is_dry) {
        strbuf_addf(out, "%" PRId64 " would be sent\n", c->sent);
        return;
    }
    strbuf_addf(out,
                "sent %" PRId64 ", acknowledged %" PRId64 ", over --max-replays %" PRId64
                ", cannot be sent %" PRId64 ", failed %" PRId64 "%s\n",
                c->sent, c->acknowledged, total->over_limit, total->unsendable, c->failed,
                was_stopped ? ", stopped before the end" : "");
}

static void add_names(const struct redrive_list *list, struct strbuf *out)
{
    strbuf_adds(out, strbuf_text(&list->names));
    if (list->count > REDRIVE_NAMED)
        strbuf_addf(out, "    and %" PRId64 " more\n", list->count - REDRIVE_NAMED);
}

void redrive_report_remarks(const struct redrive *r, struct strbuf *out)
{
    const char *left_out = r->policy.is_dry ? "would be left out" : "left out";
    const char *sent = r->policy.is_dry ? "would be sent" : "sent";
    int64_t dismissed = r->totals[REDRIVE_DISMISSED];
    int64_t resent = r->totals[REDRIVE_RESENT];
    int64_t closed = r->totals[REDRIVE_CLOSED];

    if (dismissed > 0)
        strbuf_addf(out, "%" PRId64 " dismissed dead letter%s %s\n", dismissed, plural(dismissed),
                    left_out);
    if (closed > 0)
        strbuf_addf(out,
                    "%" PRId64 " closed dead letter%s %s: the service has since taken the record, "
                    "or a correction of it\n",
                    closed, plural(closed), left_out);
    if (resent > 0)
        strbuf_addf(out, "%" PRId64 " dead letter%s %s: the record%s sent again already\n", resent,
                    plural(resent), left_out, are(resent));
    if (r->outdated.count > 0)
        strbuf_addf(out, "%" PRId64 " outdated event%s %s: the order has moved on since%s\n",
                    r->outdated.count, plural(r->outdated.count),
                    r->policy.skips_outdated ? left_out : sent,
                    r->policy.skips_outdated ? "" : "; --skip-outdated leaves such events out");
    add_names(&r->outdated, out);
    if (r->outdated.count > 0 && r->policy.skips_outdated)
        strbuf_adds(out, "    such events stay open: send them without --skip-outdated, or dismiss "
                         "them with monitor --dismiss --order ID\n");
}

void redrive_report_unjudged(const struct redrive *r, const char *journal_problem,
                             struct strbuf *out)
{
    int64_t held = r->totals[REDRIVE_UNJUDGED];
    int64_t count = r->unjudged + held;

    if (count == 0)
        return;
    strbuf_addf(out, "producer: cannot tell whether %" PRId64 " event%s outdated: ", count,
                are(count));
    printable_add(out, journal_problem, strlen(journal_problem), SIZE_MAX);
    strbuf_addc(out, '\n');
    if (held > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s held back; a run without --skip-outdated "
                    "sends such dead letters\n",
                    held, are(held));
}

static void add_foreign(const struct redrive *r, struct strbuf *out)
{
    int64_t others = r->totals[REDRIVE_OTHER_PROGRAM];
    int64_t untraced = r->totals[REDRIVE_UNTRACED];

    if (others > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s of other programs, and not sent; "
                    "--service NAME or -c trace.yaml sends them\n",
                    others, are(others));
    if (untraced > 0)
        strbuf_addf(
            out, "producer: %" PRId64 " dead letter%s not sent: %s\n", untraced, are(untraced),
            r->policy.record.trace ? "the original topic is unknown, or not among trace.topics"
                                   : "the original topic is unknown; set kafka.topic");
    if (r->ownerless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s of a service that is not known; a run "
                    "without --service sends them\n",
                    r->ownerless, are(r->ownerless));
    if (r->altered.count > 0)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " dead letter%s not the original, which cannot be restored "
                    "with certainty; send the order again yourself:\n",
                    r->altered.count, are(r->altered.count));
    add_names(&r->altered, out);
    if (r->headerless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s no headers of the original; that matters "
                    "only if your records have headers, which are then not sent again\n",
                    r->headerless, r->headerless == 1 ? " has" : "s have");
}

static void add_over_limit(const struct redrive *r, struct strbuf *out)
{
    int64_t count = r->totals[REDRIVE_OVER_LIMIT];
    bool may_differ = count > 1 && r->most_replays > r->policy.record.max_replays;

    if (count > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s already sent again %s%" PRId64
                    " time%s; add --max-replays %" PRIu64 " to send %s\n",
                    count, count == 1 ? " was" : "s were", may_differ ? "up to " : "",
                    r->most_replays, plural(r->most_replays), (uint64_t)r->most_replays + 1,
                    count == 1 ? "it" : "them");
}

void redrive_report_left_out(const struct redrive *r, bool is_quiet, struct strbuf *out)
{
    const char *dlq = r->policy.record.dlq_topic;

    /* With `is_quiet` only if nothing was sent: it may be for the wrong group. */
    if (r->other_groups.count > 0 && (!is_quiet || r->counts.sent == 0))
        strbuf_addf(
            out,
            "producer: %" PRId64
            " dead letter%s of other consumer groups than %s; --all-groups sends them too\n",
            r->other_groups.count, are(r->other_groups.count), r->policy.record.group);
    if (!is_quiet)
        add_over_limit(r, out);
    add_foreign(r, out);
    if (r->incomplete.count > 0)
        strbuf_addf(out,
                    "producer: cannot be sent, since value, headers or key %s %s: %" PRId64
                    ", the first is partition %" PRId32 " offset %" PRId64 "\n",
                    r->policy.record.takes_foreign ? "are missing in" : "were too large for", dlq,
                    r->incomplete.count, r->incomplete.partition, r->incomplete.offset);
    if (r->unsure > 0)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " dead letter%s left out: an earlier run has sent those of "
                    "them that were not dismissed or outdated, and only its journal tells which\n",
                    r->unsure, are(r->unsure));
    if (r->full.count > 0)
        strbuf_addf(
            out,
            "producer: %s partition %" PRId32
            " has too many left-out dead letters to record; it was read only up to offset %" PRId64
            "; run again once they can be sent\n",
            dlq, r->full.partition, r->full.offset);
}

void redrive_report_failures(const struct redrive *r, struct strbuf *out)
{
    for (size_t i = 0; i < r->topic_count; i++) {
        const struct redrive_topic *t = &r->topics[i];

        if (t->failed.count > 0)
            strbuf_addf(
                out,
                "producer: %" PRId64 " dead letter%s not acknowledged: %s partition %" PRId32
                " offset %" PRId64 ": topic %s: %s\n",
                t->failed.count, t->failed.count == 1 ? " was" : "s were",
                r->policy.record.dlq_topic, t->failed.partition, t->failed.offset, t->name, t->why);
    }
    if (redrive_in_flight(r) > 0)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " more dead letter%s had no answer in time and may be sent again by the next "
                    "run\n",
                    redrive_in_flight(r), plural(redrive_in_flight(r)));
}
