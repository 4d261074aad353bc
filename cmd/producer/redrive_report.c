#include "redrive_report.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "actions/inbox_commands.h"
#include "base/shell_word.h"
#include "base/utf8.h"
#include "text/plural.h"

static const char *are(int64_t count)
{
    return ONE_OR_MANY(count, " is", "s are");
}

void redrive_report_topics(const struct redrive_tally *t, struct strbuf *out)
{
    ARRAY_EACH (topic, &t->topics) {
        if ((*topic)->failed.count > 0)
            strbuf_addf(out, "topic %s: %s\n", (*topic)->name, (*topic)->why);
    }
}

static int64_t count_unsendable(const struct redrive *r)
{
    static const enum redrive_fate fates[] = {
        REDRIVE_NO_VALUE, REDRIVE_FOREIGN,  REDRIVE_ALTERED,  REDRIVE_NO_RECORD,
        REDRIVE_UNREAD,   REDRIVE_DIVERTED, REDRIVE_UNTRACED, REDRIVE_OTHER_PROGRAM,
        REDRIVE_UNJUDGED, REDRIVE_HELD_BACK};
    int64_t count = 0;

    for (size_t i = 0; i < sizeof(fates) / sizeof(*fates); i++)
        count += redrive_total(r, fates[i]);
    /* For a script, a record that waits in Kafka is no failure. */
    return count - r->outlook.preview.held_back[OBJECTION_WAITS].count;
}

void redrive_report_total(const struct redrive *r, bool was_stopped, bool with_zeros,
                          struct strbuf *out)
{
    const struct redrive_counts c = redrive_counts(r);
    const struct {
        const char *name;
        int64_t count;
    } problems[] = {{"over --max-replays", redrive_total(r, REDRIVE_OVER_LIMIT)},
                    {"cannot be sent", count_unsendable(r)},
                    {"failed", c.failed}};

    if (r->policy.is_dry) {
        strbuf_addf(out, "%" PRId64 " would be sent\n", r->outlook.preview.records);
        return;
    }
    strbuf_addf(out, "sent %" PRId64 ", acknowledged %" PRId64, c.sent, c.acknowledged);
    for (size_t i = 0; i < sizeof(problems) / sizeof(*problems); i++)
        if (with_zeros || problems[i].count > 0)
            strbuf_addf(out, ", %s %" PRId64, problems[i].name, problems[i].count);
    strbuf_adds(out, was_stopped ? ", stopped before the end\n" : "\n");
}

/* Appends "3 dead letters are TEXT:" and their names, if any has this fate. */
static void add_named(const struct redrive_tally *t, enum redrive_fate fate, const char *noun,
                      const char *text, struct strbuf *out)
{
    int64_t count = t->totals[fate];

    if (count == 0)
        return;
    strbuf_addf(out, "producer: %" PRId64 " %s%s %s:\n%s", count, noun, are(count), text,
                strbuf_text(&t->names[fate]));
    if (count > REDRIVE_NAMED)
        strbuf_addf(out, "    and %" PRId64 " more\n", count - REDRIVE_NAMED);
}

static void add_unusable(const struct redrive *r, const struct redrive_tally *t, const char *noun,
                         struct strbuf *out)
{
    add_named(t, REDRIVE_ALTERED, noun,
              "different from the original record, which cannot be restored reliably; send the "
              "order again yourself",
              out);
    if (!r->policy.is_dry) /* the preview has them */
        add_named(
            t, REDRIVE_NO_RECORD, noun,
            "left out: the format, order or status differs from the refused record, which is "
            "gone or cannot be distinguished from other records of the order; --as-is sends these",
            out);
    add_named(t, REDRIVE_UNREAD, noun,
              "left to the next run, because the original could not be read", out);
    if (t->totals[REDRIVE_UNREAD] > 0)
        strbuf_addf(out, "producer: %s\n", r->unread.text);
    add_named(t, REDRIVE_DIVERTED, noun,
              "left out: an earlier run with --to has sent these, but its committed offsets are "
              "gone; --send-diverted sends them again, and monitor --dismiss drops them",
              out);
}

void redrive_report_unjudged(const struct redrive_tally *t, const char *journal_problem,
                             struct strbuf *out)
{
    int64_t count = t->totals[REDRIVE_UNJUDGED] - t->timeless;

    if (count == 0)
        return;
    strbuf_addf(out, "producer: cannot tell whether %" PRId64 " event%s outdated: ", count,
                are(count));
    printable_adds(out, journal_problem);
    strbuf_addf(out,
                "\nproducer: %" PRId64 " dead letter%s held back; to send such dead letters, "
                "replace --skip-outdated with --send unchecked\n",
                count, are(count));
}

static void add_foreign(const struct redrive_source *s, struct strbuf *out)
{
    const struct redrive_tally *t = &s->tally;
    int64_t others = t->totals[REDRIVE_OTHER_PROGRAM];
    int64_t untraced = t->totals[REDRIVE_UNTRACED];

    if (others > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s from other programs, and not sent; "
                    "--service NAME or -c trace.yaml sends them\n",
                    others, are(others));
    if (untraced > 0)
        strbuf_addf(out, "producer: %" PRId64 " dead letter%s not sent: %s\n", untraced,
                    are(untraced),
                    s->policy.trace ? "the original topic is unknown, or not among trace.topics; "
                                      "if a dead letter names no topic, give one with --to TOPIC"
                                    : "the original topic is unknown; set kafka.topic");
    if (t->ownerless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " dead letter%s from an unknown service; a run without --service sends them\n",
                    t->ownerless, are(t->ownerless));
    if (t->headerless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s no headers of the original; that matters "
                    "only if your records have headers, which are then not sent again\n",
                    t->headerless, ONE_OR_MANY(t->headerless, " has", "s have"));
}

static void add_guessed_headers(const struct redrive_tally *t, struct strbuf *out)
{
    LOCAL_STRBUF names = {0};

    if (t->guessed_headers.count == 0)
        return;
    trace_names_join(&t->guessed_headers, &names);
    strbuf_adds(out, "producer: the original record is not available, and these headers seem to "
                     "belong to the dead letter, so they are removed: ");
    printable_add(out, names.data, names.len, SIZE_MAX);
    strbuf_addc(out, '\n');
}

static void add_over_limit(const struct redrive_source *s, struct strbuf *out)
{
    const struct redrive_tally *t = &s->tally;
    int64_t count = t->totals[REDRIVE_OVER_LIMIT];
    bool may_differ = count > 1 && t->most_replays > s->policy.max_replays;

    if (count > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s already sent again %s%" PRId64
                    " time%s; add --max-replays %" PRIu64 " to send %s\n",
                    count, ONE_OR_MANY(count, " was", "s were"), may_differ ? "up to " : "",
                    t->most_replays, PLURAL_S(t->most_replays), (uint64_t)t->most_replays + 1,
                    ONE_OR_MANY(count, "it", "them"));
}

void redrive_report_left_out(const struct redrive *r, const struct redrive_source *s, bool is_quiet,
                             struct strbuf *out)
{
    const struct redrive_tally *t = &s->tally;
    const char *dlq = s->policy.dlq_topic;

    /* With `is_quiet` only if nothing was sent: it may be for the wrong group. */
    if (t->other_groups.count > 0 && (!is_quiet || t->counts.sent == 0))
        strbuf_addf(
            out,
            "producer: %" PRId64
            " dead letter%s from consumer groups other than %s; --all-groups sends them too\n",
            t->other_groups.count, are(t->other_groups.count), s->policy.group);
    add_over_limit(s, out);
    if (t->timeless > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " dead letter%s held back: neither Kafka nor the journal "
                    "has a timestamp to compare with --after or --before\n",
                    t->timeless, are(t->timeless));
    if (t->nameless > 0 && !is_quiet)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " dead letter%s left out: no order id can be read, and no journal has one\n",
                    t->nameless, are(t->nameless));
    add_foreign(s, out);
    if (!is_quiet)
        add_guessed_headers(t, out);
    add_unusable(r, t, "dead letter", out);
    if (t->incomplete.count > 0)
        strbuf_addf(out,
                    "producer: dead letters that cannot be sent, because the value, headers or key "
                    "%s %s: %" PRId64 ", the first is partition %" PRId32 " offset %" PRId64 "%s\n",
                    s->policy.takes_foreign ? "are missing in" : "were too large for", dlq,
                    t->incomplete.count, t->incomplete.partition, t->incomplete.offset,
                    s->policy.takes_foreign ? "" : "; --from-journal sends the journal's copies");
    if (t->unsure > 0)
        strbuf_addf(
            out,
            "producer: %" PRId64
            " dead letter%s left out: an earlier run sent some of them, but it is not known which; "
            "to send the others, use the journal of that run, and the other files in its folder\n",
            t->unsure, are(t->unsure));
    if (t->full.count > 0)
        strbuf_addf(
            out,
            "producer: %s partition %" PRId32
            " has too many left-out dead letters to record; it was sent only up to offset %" PRId64
            "; to make room, run a redrive without filters\n",
            dlq, t->full.partition, t->full.offset);
}

/* Appends a line with the redrive of one refusal. `more` are further options. */
static void add_command(const struct options *o, const char *place, const char *more,
                        struct strbuf *out)
{
    strbuf_adds(out, "    ");
    command_print(&o->invocation, "producer", "--redrive --refusal ", out);
    shell_word_add(out, place);
    if (o->to) {
        strbuf_adds(out, " --to ");
        shell_word_add(out, o->to);
    }
    strbuf_addf(out, "%s\n", more);
}

void redrive_report_given_up(const struct redrive_tally *t, const struct options *o,
                             struct strbuf *out)
{
    size_t count = t->given_up.count;
    size_t named = o->dry_run ? count : MIN(count, REDRIVE_NAMED);
    char place[DISMISSAL_PLACE_SIZE];

    if (count == 0)
        return;
    strbuf_addf(out,
                "producer: %zu dead letter%s left out: the event was given up when its order was "
                "closed, and the files here do not show whether the order is still closed. Send it "
                "only if the handler needs it:\n",
                count, are((int64_t)count));
    for (size_t i = 0; i < named; i++)
        add_command(o, record_place_text(place, t->given_up.items[i]), "", out);
    if (count > named)
        strbuf_addf(out, "    and %zu more, which --dry-run lists\n", count - named);
}

void redrive_report_failures(const struct redrive_source *s, struct strbuf *out)
{
    ARRAY_EACH (topic, &s->tally.topics) {
        const struct redrive_place *failed = &(*topic)->failed;

        if (failed->count > 0)
            strbuf_addf(
                out,
                "producer: %" PRId64 " dead letter%s not acknowledged: %s partition %" PRId32
                " offset %" PRId64 ": topic %s: %s\n",
                failed->count, ONE_OR_MANY(failed->count, " was", "s were"), s->policy.dlq_topic,
                failed->partition, failed->offset, (*topic)->name, (*topic)->why);
    }
}

void redrive_report_copies(const struct redrive *r, struct strbuf *remarks, struct strbuf *out)
{
    const struct redrive_tally *t = &r->copies->tally;

    if (r->with_letter > 0)
        strbuf_addf(
            remarks,
            "%" PRId64
            " left out: Kafka still has the dead letter; run without --from-journal to send it\n",
            r->with_letter);
    if (t->headerless > 0)
        strbuf_adds(remarks, "the journal's copy of a record has the key and the value, but lacks "
                             "the headers of the original\n");
    add_named(t, REDRIVE_NO_VALUE, "refusal",
              "without a copy of the record in the journal, and cannot be sent", out);
    add_unusable(r, t, "refusal", out);
    ARRAY_EACH (topic, &t->topics) {
        int64_t count = (*topic)->failed.count;

        if (count > 0)
            strbuf_addf(out, "producer: %" PRId64 " %s not acknowledged: topic %s: %s\n", count,
                        ONE_OR_MANY(count, "copy was", "copies were"), (*topic)->name,
                        (*topic)->why);
    }
}

void redrive_report_end(const struct redrive *r, struct strbuf *out)
{
    if (!r->policy.is_dry) /* the preview has them */
        preview_write_held_back(&r->outlook.preview, "producer: ", out);
    if (r->superseded > 0)
        strbuf_addf(out, "producer: %" PRId64 " refusal%s left out in favour of a newer record\n",
                    r->superseded, are(r->superseded));
    if (r->held_events > 0)
        strbuf_addf(out,
                    "producer: %" PRId64 " later event%s left to the next run, too, so that each "
                    "order keeps its sequence\n",
                    r->held_events, are(r->held_events));
    if (r->in_flight > 0)
        strbuf_addf(out,
                    "producer: %" PRId64
                    " more dead letter%s had no answer in time and may be sent again by the next "
                    "run\n",
                    r->in_flight, PLURAL_S(r->in_flight));
    if (r->is_unsaved)
        strbuf_adds(out, "producer: stopped, because this redrive cannot record what it sends; "
                         "what was sent last may be sent again\n");
}

void redrive_report_follow_up(const struct redrive *r, const struct options *o, struct strbuf *out)
{
    if (o->quiet || r->policy.is_dry || redrive_counts(r).acknowledged == 0)
        return;
    strbuf_adds(out, "To see whether they succeed this time:\n    ");
    command_print(&o->invocation, "monitor", "refused", out);
    preview_add_filters(&r->outlook.preview, out);
    strbuf_addc(out, '\n');
}

void redrive_report_next(const struct redrive *r, const struct options *o, struct strbuf *out)
{
    const struct refusal *next = r->earlier.next;
    char place[DISMISSAL_PLACE_SIZE];
    LOCAL_STRBUF more = {0};

    if (!next || o->quiet || r->policy.is_dry || redrive_counts(r).acknowledged == 0)
        return;
    strbuf_adds(out, "producer: the next refusal of this order is ");
    printable_adds(out, *next->status ? next->status : next->place);
    strbuf_adds(out, "; if its record is wrong, too, correct it with\n");
    if (o->from_journal || !next->dead_letter.topic)
        strbuf_adds(&more, " --from-journal");
    strbuf_adds(&more, " --edit");
    add_command(o, refusal_position(next, place), more.data, out);
}
