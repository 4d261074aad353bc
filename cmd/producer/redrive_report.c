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
        int64_t sent = 0;

        for (int reason = 0; reason < RECORD_REASON_COUNT; reason++)
            sent += t->counts[reason][REDRIVE_SEND];
        for (size_t i = 0; i < count && sent > 0; i++) {
            if (!is_other_reader(r, t, &groups[i]))
                continue;
            strbuf_adds(&names, names.len > 0 ? ", " : "");
            printable_add(&names, groups[i].name, strlen(groups[i].name), SIZE_MAX);
        }
        if (names.len > 0)
            strbuf_addf(out,
                        "these groups read %s, and would also get records that they have not "
                        "refused: %s\n",
                        t->name, names.data);
    }
}

void redrive_report_counts(const struct redrive *r, bool was_stopped, struct strbuf *out)
{
    const int64_t *totals = r->totals;

    if (r->policy.is_dry) {
        strbuf_addf(out, "%" PRId64 " would be sent\n",
                    MIN(totals[REDRIVE_SEND], r->policy.max > 0 ? r->policy.max : INT64_MAX));
        return;
    }
    strbuf_addf(out,
                "sent %" PRId64 ", acknowledged %" PRId64 ", over --max-replays %" PRId64
                ", cannot be sent %" PRId64 ", failed %" PRId64 "%s\n",
                r->counts.sent, r->counts.acknowledged, totals[REDRIVE_OVER_LIMIT],
                totals[REDRIVE_NO_VALUE] + totals[REDRIVE_FOREIGN] + totals[REDRIVE_ALTERED] +
                    totals[REDRIVE_UNTRACED] + totals[REDRIVE_OTHER_PROGRAM],
                r->counts.failed, was_stopped ? ", stopped before the end" : "");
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

    if (dismissed > 0)
        strbuf_addf(out, "%" PRId64 " dismissed dead letter%s %s\n", dismissed, plural(dismissed),
                    left_out);
    if (resent > 0)
        strbuf_addf(out, "%" PRId64 " dead letter%s %s: the record%s sent again already\n", resent,
                    plural(resent), left_out, are(resent));
    if (r->outdated.count > 0)
        strbuf_addf(out, "%" PRId64 " outdated event%s %s: a later event of the order was %s%s\n",
                    r->outdated.count, plural(r->outdated.count),
                    r->policy.skips_outdated ? left_out : sent,
                    r->policy.record.takes_foreign ? "taken" : "processed",
                    r->policy.skips_outdated ? "" : "; --skip-outdated leaves such events out");
    add_names(&r->outdated, out);
    if (r->outdated.count > 0 && r->policy.skips_outdated)
        strbuf_adds(out, "    such events stay open: send them without --skip-outdated, or dismiss "
                         "them with monitor --dismiss --order ID\n");
}

void redrive_report_unjudged(const struct redrive *r, const char *journal_problem,
                             struct strbuf *out)
{
    if (r->unjudged == 0)
        return;
    strbuf_addf(out, "producer: cannot tell whether %" PRId64 " event%s outdated: ", r->unjudged,
                are(r->unjudged));
    printable_add(out, journal_problem, strlen(journal_problem), SIZE_MAX);
    strbuf_addc(out, '\n');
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
