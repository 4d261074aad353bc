/* --redrive: checks the options, runs the job, and prints what it has done. */

#include "redrive_job.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/wake.h"
#include "config/value.h"
#include "record/cause.h"

#define DEFAULT_MAX_REPLAYS 3

/* ---- the options ---- */

/* The progress may have to store these texts. */
static int check_lengths(const struct selection *s, enum selection_key key, size_t max,
                         struct err *e)
{
    ARRAY_EACH (text, &s->values[key]) {
        if (strlen(*text) > max)
            return err_set(e, ERR_USAGE, "--%s: TEXT must have 1 to %zu bytes",
                           selection_option_name(key), max);
    }
    return 0;
}

static int check_options(const struct config *cfg, const struct options *o, struct err *e)
{
    if (check_lengths(&o->selection, SELECT_CAUSE, REDRIVE_CAUSE_MAX_BYTES, e) < 0 ||
        check_lengths(&o->selection, SELECT_EXACT_CAUSE, CAUSE_SIZE - 1, e) < 0)
        return -1;
    ARRAY_EACH (name, &o->selection.values[SELECT_SERVICE]) {
        if (!**name && !config_is_trace(cfg))
            return err_set(e, ERR_USAGE, "--service: NAME must not be empty");
    }
    if (o->to && value_check_topic(o->to, e) < 0)
        return err_wrap(e, "--to");
    return 0;
}

/* Who names a service or a dead letter means it, whichever program has written it. */
static struct redrive_policy policy_of(const struct config *cfg, const struct options *o)
{
    const struct selection_values *services = &o->selection.values[SELECT_SERVICE];
    bool is_trace = config_is_trace(cfg);
    bool takes_any = is_trace || services->count > 0 || selection_uses(&o->selection, SELECT_PLACE);
    int64_t usual_replays = o->edit ? INT64_MAX : DEFAULT_MAX_REPLAYS;

    return (struct redrive_policy){
        .record = {.dlq_topic = cfg->dlq.topic,
                   .group = cfg->kafka.consumer_group,
                   .max_replays = o->max_replays > 0 ? o->max_replays : usual_replays,
                   .format = order_format_make(cfg->order.format, cfg->order.paths),
                   .trace = is_trace ? &cfg->trace : NULL,
                   .takes_foreign = takes_any,
                   .source = config_is_set(cfg, "kafka.topic") ? cfg->kafka.topic : NULL,
                   .service = services->count == 1 ? services->items[0] : NULL,
                   .to = o->to},
        .takes_all_groups = o->all_groups || takes_any,
        .selection = o->selection,
        .must_save = o->note || o->by || o->from_journal,
        .skips_outdated = o->skip_outdated,
        .max = o->edit ? 0 : o->max,
        .rate = o->rate,
        .is_dry = o->dry_run,
    };
}

/* ---- the result ---- */

static void add_preview(struct redrive_job *job, struct strbuf *out)
{
    bool is_dry = job->policy.is_dry;
    bool has_sent = job->total.counts.acknowledged > 0;

    if (!job->options->from_journal)
        outlook_add_unseen(&job->outlook, &job->policy, job->history);
    if (stop_count() == 0 && (is_dry || (has_sent && job->policy.record.takes_foreign)))
        outlook_add_readers(&job->outlook, job->cfg, job->log, (int)job->options->timeout_ms,
                            &job->remarks);
    (is_dry ? preview_write : preview_write_done)(&job->outlook.preview,
                                                  clock_wall_ms(clock_system()), out);
}

/* Scripts read the last line of standard output. That text is the result of a dry run, but a real
 * run has done its work even if it cannot print. */
static int print_result(struct redrive_job *job, struct err *e)
{
    const struct redrive_counts *c = &job->total.counts;
    struct strbuf *text = &job->tables;
    bool is_dry = job->policy.is_dry;

    if (!is_dry && (c->failed > 0 || job->was_denied) && c->acknowledged == 0 &&
        c->sent <= c->failed)
        fputs("producer: nothing was sent; the dead letters stay open\n", stderr);
    if (!job->has_total || (!is_dry && job->options->quiet))
        return 0;
    add_preview(job, text);
    strbuf_adds(text, strbuf_text(&job->remarks));
    redrive_report_total(&job->total, is_dry, stop_count() > 0, text);
    if (is_dry)
        return standard_print(text, e) < 0 ? -1 : 0;
    fputs(text->data, stdout);
    fflush(stdout);
    return 0;
}

/* Also says where it has searched, since the settings may be the wrong ones. */
static void report_unmatched(const struct redrive_job *job)
{
    const struct redrive_policy *policy = &job->policy;
    struct selection others = policy->selection;
    LOCAL_STRBUF text = {0};

    outlook_write_unmatched(&job->outlook, &policy->selection, &text);
    others.values[SELECT_REASON].count = 0; /* a script may try each reason in turn */
    if (!job->has_matches && text.len == 0 && selection_first_option(&others))
        strbuf_adds(&text, "producer: no dead letter matches, or all were sent again already; "
                           "monitor --refused --by-cause lists the causes\n");
    if (!job->has_matches && text.len > 0)
        strbuf_addf(&text, "producer: searched %s%s%s; -c FILE selects other settings\n",
                    strbuf_text(&job->searched),
                    policy->takes_all_groups ? "" : " for consumer group ",
                    policy->takes_all_groups ? "" : policy->record.group);
    fputs(strbuf_text(&text), stderr);
}

static int report(struct redrive_job *job, int status, struct err *e)
{
    bool is_cut = job->policy.max > 0 && job->total.counts.sent >= job->policy.max;

    if (print_result(job, status < 0 ? NULL : e) < 0)
        return -1;
    if (status == 0 && stop_count() == 0 && !is_cut && !job->has_other_groups)
        report_unmatched(job);
    return status;
}

/* ---- a job ---- */

/* Returns the exit status, or -1 with `e`. The caller releases the job in both cases. */
static int job_run(struct redrive_job *job, struct err *e)
{
    const struct options *o = job->options;

    job->history = history_read(job->cfg, o, e);
    if (!job->history)
        return -1;
    job->sends = send_log_open(job->history, o, job->policy.must_save, e);
    if (!job->sends)
        return -1;
    job->policy.record.journal = history_journal(job->history);
    job->policy.record.journal.sends = send_log_times(job->sends);
    return o->from_journal ? redrive_job_send_copies(job, e) : redrive_job_send_letters(job, e);
}

static void job_release(struct redrive_job *job)
{
    outlook_release(&job->outlook);
    strbuf_release(&job->tables);
    strbuf_release(&job->remarks);
    strbuf_release(&job->searched);
    send_log_close(job->sends);
    history_free(job->history);
}

/* A dry job finds the record. The editor may be open for long, so the real job reads the journal
 * and the progress again, and sends nothing if somebody else has been quicker. */
static int prepare_edit(struct redrive_job *job, struct edit *edit, struct err *e)
{
    struct redrive_job search = *job;
    LOCAL_STRBUF preview = {0};
    int status;

    search.edit = edit;
    search.policy.is_dry = true;
    status = job_run(&search, e);
    if (status >= 0 && edit->records.count == 0)
        status = report(&search, status, e);
    else if (status == 0 && edit->records.count == 1 && !job->policy.is_dry && !job->options->quiet)
        add_preview(&search, &preview);
    job_release(&search);
    if (status < 0)
        return -1;
    if (status > 0 || stop_count() > 0)
        return err_set(e, ERR_RUNTIME, "--edit: nothing was sent");
    fputs(strbuf_text(&preview), stdout);
    if (edit_run(edit, &job->policy.record, e) < 0)
        return err_wrap(e, "--edit: nothing was sent");
    /* The other services get the edited record, too, so nobody is to send them the original. */
    job->policy.identity = job->options->to ? 0 : edit->identity;
    job->policy.record.edited = &edit->value;
    job->policy.selection = (struct selection){
        .values[SELECT_PLACE] = selection_sort_places(edit->places.items, edit->places.count)};
    return 0;
}

int redrive_run(const struct config *cfg, const struct options *o, const struct log *log,
                struct err *e)
{
    struct redrive_job job = {
        .cfg = cfg, .options = o, .log = log, .wake_fd = wake_open(), .policy = policy_of(cfg, o)};
    struct edit edit = {0};
    int status = -1;

    if (check_options(cfg, o, e) == 0 && (!o->edit || prepare_edit(&job, &edit, e) == 0))
        status = report(&job, job_run(&job, e), e);
    if (status == 0 && o->edit && job.total.counts.sent == 0)
        status = 1;
    edit_end(&edit, job.total.counts.acknowledged > 0 || (o->dry_run && status == 0));
    job_release(&job);
    close(job.wake_fd);
    return status;
}
