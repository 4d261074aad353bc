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

void redrive_report_topics(const struct redrive *r, struct strbuf *out)
{
    for (size_t i = 0; i < r->topic_count; i++)
        if (r->topics[i].failed.count > 0)
            strbuf_addf(out, "topic %s: %s\n", r->topics[i].name, r->topics[i].why);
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

void redrive_report_unjudged(const struct redrive *r, const char *journal_problem,
                             struct strbuf *out)
{
    int64_t held = r->totals[REDRIVE_UNJUDGED] - r->timeless;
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
    if (r->timeless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s held back: neither Kafka nor the journal "
                    "has a time for --after or --before\n",
                    r->timeless, are(r->timeless));
    if (r->nameless > 0 && !is_quiet)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " dead letter%s left out: no order id can be read, and no journal has one\n",
                    r->nameless, are(r->nameless));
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
                    "them that it did not leave out, and only its journal and the files beside it "
                    "tell which\n",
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
