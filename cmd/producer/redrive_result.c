/* What a redrive prints at its end, and its exit status. Standard output gets tables, the preview,
 * remarks and one last line for scripts. redrive_report.c words the rest, for standard error. */

#include "redrive_result.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/standard.h"
#include "base/stop.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "redrive_report.h"

struct result {
    struct redrive_job *job;
    struct order_list open; /* the journal's refusals */
    struct strbuf tables, remarks;
    struct strbuf searched; /* where */
    bool has_total;         /* the run has got far enough to count something */
    bool has_other_groups;  /* selected dead letters were left out for their group */
    bool was_denied;
};

/* ---- the preview ---- */

static void warn_of_compaction(const struct redrive_job *job, struct strbuf *out)
{
    ARRAY_EACH (each, &job->redrive.sources) {
        const struct redrive_source *s = *each;
        const char *topic = s->policy.dlq_topic;

        if (job->asker && s->tally.topics.count > 0 && topic && stop_count() == 0 &&
            job->cluster.is_compacted(job->cluster.self, topic))
            strbuf_addf(out, "warning: topic %s: " KAFKA_COMPACTED_LETTERS "\n", topic);
    }
}

void redrive_result_add_preview(struct redrive_job *job, struct strbuf *out)
{
    struct redrive *r = &job->redrive;
    struct preview *p = &r->outlook.preview;
    bool is_dry = r->policy.is_dry;

    if (is_dry && !job->follows_search && r->policy.consent) {
        doubts_write_held(&r->doubts, &r->facts, out);
        strbuf_adds(out, strbuf_text(&r->earlier.remarks));
    }
    p->knows_readers = r->facts.knows_readers;
    p->broker = r->policy.broker;
    (is_dry ? preview_write : preview_write_done)(p, clock_wall_ms(clock_system()), out);
    if (!r->policy.from_journal && r->in_flight == 0)
        warn_of_compaction(job, out);
}

/* ---- one dead letter topic ---- */

/* Names the permissions that sending needs and the user lacks. Returns true if there are any. */
static bool report_permissions(const struct redrive_job *job, const struct redrive_source *s)
{
    struct trace_names topics = {0};
    LOCAL_STRBUF missing = {0};

    ARRAY_EACH (t, &s->tally.topics) {
        if (redrive_topic_count(*t, REDRIVE_SEND) + (*t)->failed.count > 0)
            trace_names_add(&topics, (*t)->name, strlen((*t)->name));
    }
    kafka_preflight_redrive(job->cfg, job->log, job->group.data, s->policy.dlq_topic, &topics,
                            &missing);
    trace_names_release(&topics);
    if (missing.len > 0)
        fprintf(stderr, "producer: this user lacks permissions that %s needs:\n%s",
                job->redrive.policy.is_dry ? "a run without --dry-run" : "a redrive", missing.data);
    return missing.len > 0;
}

static void report_tally(struct result *result, const struct redrive_source *s)
{
    const struct redrive_job *job = result->job;
    const struct redrive_policy *policy = &job->redrive.policy;
    const struct redrive_tally *t = &s->tally;
    const struct options *o = job->options;
    bool is_trace = policy->letter.trace != NULL;
    LOCAL_STRBUF errors = {0};

    /* A trace may have many dead letter topics, of which most have nothing to do with this run. */
    if (is_trace && (policy->is_dry ? t->topics.count > 0 : t->counts.acknowledged > 0))
        strbuf_addf(&result->tables, "%s:\n", s->policy.dlq_topic);
    if (is_trace && t->counts.acknowledged > 0)
        strbuf_addf(&result->tables, "%" PRId64 " sent again\n", t->counts.acknowledged);
    if (policy->is_dry && (t->topics.count > 0 || !is_trace))
        redrive_tally_write_table(t, &result->tables);
    if (o->skip_outdated)
        redrive_report_unjudged(t, history_problem(job->history), &errors);
    redrive_report_left_out(&job->redrive, s, o->quiet, &errors);
    redrive_report_given_up(t, o, &errors);
    if (policy->is_dry)
        redrive_report_topics(t, &result->remarks);
    else
        redrive_report_failures(s, &errors);
    fputs(strbuf_text(&errors), stderr);
    result->has_total = true;
}

static bool names_topic(const struct selection_values *places, const char *topic)
{
    size_t len = strlen(topic);

    ARRAY_EACH (place, places) {
        if (strncmp(*place, topic, len) == 0 && (*place)[len] == '/')
            return true;
    }
    return false;
}

/* The settings of a trace may still name the topic of a service that was retired. */
static bool is_needed(const struct result *result, const struct redrive_source *s)
{
    const struct redrive_policy *policy = &result->job->redrive.policy;
    const struct selection *selection = &policy->selection;
    const char *topic = s->policy.dlq_topic;
    const struct selectable of_service = {.service = s->policy.service};

    if (!policy->letter.trace || names_topic(&selection->values[SELECT_PLACE], topic))
        return true;
    if (!policy->letter.journal.update)
        return !selection_uses(selection, SELECT_PLACE) &&
               (!of_service.service || selection_key_has(selection, SELECT_SERVICE, &of_service));
    ARRAY_EACH (row, &result->open.rows) {
        const struct refusal *r = row->refusal;

        if (r->state == REFUSAL_REFUSED && r->dead_letter.topic &&
            strcmp(r->dead_letter.topic, topic) == 0 && refusal_is_selected(r, selection))
            return true;
    }
    return false;
}

static bool has_failed(const struct redrive *r, const struct redrive_tally *t)
{
    static const enum redrive_fate failures[] = {REDRIVE_ALTERED,  REDRIVE_NO_RECORD,
                                                 REDRIVE_UNREAD,   REDRIVE_DIVERTED,
                                                 REDRIVE_UNJUDGED, REDRIVE_HELD_BACK};
    int64_t count = t->counts.failed + t->full.count;

    for (size_t i = 0; i < sizeof(failures) / sizeof(*failures); i++)
        count += t->totals[failures[i]] - t->excused[failures[i]];
    count += r->policy.takes_all_groups ? t->totals[REDRIVE_OTHER_PROGRAM] : 0;
    count += r->policy.from_journal ? t->totals[REDRIVE_NO_VALUE] : 0;
    return count > 0 && !r->policy.is_dry;
}

/* Returns the exit status, or -1 with `e`. */
static int report_source(struct result *result, const struct redrive_source *s, struct err *e)
{
    const struct redrive_job *job = result->job;
    const struct redrive_tally *t = &s->tally;
    bool is_denied = s->access == LETTERS_DENIED;
    bool would_send = job->options->dry_run && t->totals[REDRIVE_SEND] > 0;

    if (s->access == LETTERS_MISSING && !is_needed(result, s)) {
        result->has_total = true;
        return 0;
    }
    if (s->error.kind == ERR_NONE || t->counts.sent > 0 || t->counts.failed > 0)
        report_tally(result, s);
    strbuf_addf(&result->searched, "%s%s", result->searched.len > 0 ? ", " : "topic ",
                s->policy.dlq_topic);
    result->was_denied |= is_denied;
    result->has_other_groups |= t->other_groups.count > 0;
    if (stop_count() == 0 && (is_denied || would_send) && report_permissions(job, s) && is_denied)
        return 1; /* the report says more than the error would */
    *e = s->error;
    return e->kind != ERR_NONE ? -1 : has_failed(&job->redrive, t);
}

/* In a trace, a topic that cannot be read holds up no other one. */
static int report_sources(struct result *result, struct err *e)
{
    const struct redrive *r = &result->job->redrive;
    int status = 0;

    if (!r->policy.letter.trace)
        return report_source(result, r->sources.items[0], e);
    ARRAY_EACH (s, &r->sources) {
        struct err error = {0};
        int rc = report_source(result, *s, &error);

        if (rc < 0)
            fprintf(stderr, "producer: %s\n", error.text);
        status = MAX(status, rc < 0 ? err_exit_status(&error) : rc);
    }
    return status;
}

static int report_copies(struct result *result, struct err *e)
{
    const struct redrive *r = &result->job->redrive;
    LOCAL_STRBUF errors = {0};

    if (!r->copies)
        return err_set(e, ERR_RUNTIME, "stopped; nothing was sent");
    redrive_report_copies(r, &result->remarks, &errors);
    fputs(strbuf_text(&errors), stderr);
    strbuf_adds(&result->searched, history_path(result->job->history));
    result->has_total = true;
    return has_failed(r, &r->copies->tally);
}

/* ---- the whole run ---- */

/* Scripts read the last line of standard output. That text is the result of a dry run, but a real
 * run has done its work even if it cannot print. */
static int print_total(struct result *result, struct err *e)
{
    struct redrive *r = &result->job->redrive;
    const struct redrive_counts c = redrive_counts(r);
    struct strbuf *text = &result->tables;
    bool is_dry = r->policy.is_dry;
    const struct redrive_unmet run = {.selection = &r->policy.selection,
                                      .journal = &r->policy.letter.journal,
                                      .began_ms = result->job->began_ms,
                                      .is_dry = is_dry,
                                      .has_read_all = !redrive_result_is_partial(result->job)};

    if (!is_dry && (c.failed > 0 || result->was_denied) && c.acknowledged == 0 &&
        c.sent <= c.failed)
        fputs("producer: nothing was sent; the dead letters stay open\n", stderr);
    if (!result->has_total || (!is_dry && result->job->options->quiet))
        return 0;
    if (!r->policy.from_journal)
        redrive_outlook_add_unmet(&r->outlook, &result->open, &run);
    redrive_result_add_preview(result->job, text);
    strbuf_adds(text, strbuf_text(&result->remarks));
    redrive_report_total(r, stop_count() > 0, !isatty(STDOUT_FILENO), text);
    if (is_dry)
        return standard_print(text, e) < 0 ? -1 : 0;
    fputs(text->data, stdout);
    fflush(stdout);
    return 0;
}

/* Also says where it has searched, since the settings may be the wrong ones. */
static void report_unmatched(const struct result *result)
{
    const struct redrive *r = &result->job->redrive;
    const struct redrive_policy *policy = &r->policy;
    const struct still_retrying action = {.selection = &policy->selection,
                                          .matches = &r->outlook.matched,
                                          .has_found_any = r->outlook.has_met_any,
                                          .prefix = "producer: "};
    struct selection others = policy->selection;
    LOCAL_STRBUF text = {0};

    redrive_outlook_write_unmatched(&r->outlook, &policy->selection, &text);
    others.values[SELECT_REASON].count = 0; /* a script may try each reason in turn */
    if (!r->outlook.has_met_any && text.len == 0 && selection_first_option(&others))
        strbuf_adds(&text, "producer: no dead letter matches, or all were sent again already; "
                           "monitor refused --by-cause lists the causes\n");
    if (!r->outlook.has_met_any && text.len > 0)
        strbuf_addf(&text, "producer: searched %s%s%s; -c FILE selects other settings\n",
                    strbuf_text(&result->searched),
                    policy->takes_all_groups ? "" : " for consumer group ",
                    policy->takes_all_groups ? "" : policy->letter.group);
    cause_hint_write(&r->outlook.hint, &policy->selection, "producer: ", &text);
    if (text.len > 0 || !result->job->options->quiet)
        history_write_retrying(result->job->history, &action, &text);
    fputs(strbuf_text(&text), stderr);
}

static int report(struct result *result, struct err *e)
{
    const struct redrive *r = &result->job->redrive;
    bool is_cut = r->policy.max > 0 && (int64_t)r->plan.record_count >= r->policy.max;
    int status = r->policy.from_journal ? report_copies(result, e) : report_sources(result, e);
    LOCAL_STRBUF errors = {0};

    if (!r->policy.is_dry && !result->job->follows_search) { /* or else the questions had them */
        doubts_write_held(&r->doubts, &r->facts, &errors);
        if (!result->job->options->quiet)
            strbuf_adds(&errors, strbuf_text(&r->earlier.remarks));
    }
    redrive_report_end(r, &errors);
    fputs(strbuf_text(&errors), stderr);
    if (status == 0 && (r->in_flight > 0 || r->is_unsaved))
        status = 1;
    if (print_total(result, status < 0 ? NULL : e) < 0)
        return -1;
    if (status == 0 && stop_count() == 0 && !is_cut && !result->has_other_groups)
        report_unmatched(result);
    strbuf_reset(&errors);
    redrive_report_next(r, result->job->options, &errors);
    if (isatty(STDOUT_FILENO) && isatty(STDERR_FILENO))
        redrive_report_follow_up(r, result->job->options, &errors);
    fputs(strbuf_text(&errors), stderr);
    return status;
}

int redrive_result_print(struct redrive_job *job, int rc, struct err *e)
{
    const struct redrive_journal *journal = &job->redrive.policy.letter.journal;
    struct result result = {.job = job};
    struct err later = {0};
    int status;

    if (rc < 0 && redrive_counts(&job->redrive).sent == 0)
        return -1;
    redrive_plan_drop_entries(&job->redrive.plan); /* the list needs as much memory */
    if (!job->redrive.policy.from_journal)
        journal->list_open(journal->self, &result.open);
    status = report(&result, rc < 0 ? &later : e);
    order_list_release(&result.open);
    strbuf_release(&result.tables);
    strbuf_release(&result.remarks);
    strbuf_release(&result.searched);
    return rc < 0 ? -1 : status;
}

bool redrive_result_is_partial(const struct redrive_job *job)
{
    ARRAY_EACH (s, &job->redrive.sources) {
        if ((*s)->error.kind != ERR_NONE && (*s)->access != LETTERS_MISSING)
            return true;
    }
    return stop_count() > 0;
}
