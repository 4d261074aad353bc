/* --dismiss and --reopen: append a line for each chosen record to the file beside its journal. */

#include "monitor.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/dismissal_file.h"
#include "record/cause.h"

/* With sudo, the person matters more than the account of the service. */
static struct text_buffer user_name(void)
{
    const char *name = getenv("SUDO_USER");
    const struct passwd *account = getpwuid(getuid());

    if (!name || !*name)
        name = account ? account->pw_name : NULL;
    return name ? format_text("%s", name) : format_text("user %u", (unsigned)getuid());
}

static bool is_of_order(const struct refusal *r, const char *typed)
{
    char id[ORDER_ID_SIZE];

    order_id_copy(id, typed);
    return (r->id && strcmp(r->id, id) == 0) || strcmp(r->place, id) == 0;
}

static bool is_chosen(const struct refusal *r, const struct options *o)
{
    return (o->reopen ? r->dismissal != NULL : refusal_is_open(r)) &&
           (!o->cause || cause_contains(r->wording, r->error, o->cause)) &&
           (!o->order || is_of_order(r, o->order)) &&
           (!o->service || (r->service && strcmp(r->service, o->service) == 0));
}

static void add_lines(const struct refusal *r, struct dismissal d, struct strbuf *out)
{
    d.id = r->id;
    d.status = r->status;
    d.service = r->service;
    d.cause = r->cause;
    for (const struct failed_record *f = r->records; f; f = f->next) {
        d.record = f->record;
        d.dead_letter = f->dead_letter;
        d.failed_ms = f->failed_ms;
        dismissal_write(&d, out);
    }
}

/* Returns how many refusals of this journal were chosen, or -1 with `e`. */
static int64_t write_journal(const struct monitor *m, int journal, const struct dismissal *d,
                             struct err *e)
{
    const struct inbox_summary *s = m->figures.inbox;
    const char *path = m->trackers.items[journal]->activity->events_reader.path;
    LOCAL_STRBUF lines = {0};
    int64_t count = 0;

    for (size_t i = s->refusal_count; i-- > 0;) {
        if (s->refusals[i]->tracker != journal || !is_chosen(s->refusals[i], m->options))
            continue;
        add_lines(s->refusals[i], *d, &lines);
        count++;
    }
    return count > 0 && dismissal_file_append(path, &lines, e) < 0 ? -1 : count;
}

/* A text may be a part of more causes than its author has thought of. */
static void add_causes(const struct inbox_summary *s, const struct options *o, struct strbuf *out)
{
    for (const struct inbox_cause *c = s->causes; c < s->causes + s->cause_count; c++) {
        size_t count = 0;

        for (size_t i = 0; i < c->open; i++)
            count += is_chosen(c->refusals[i], o);
        if (count == 0)
            continue;
        strbuf_addf(out, "%7zu  ", count);
        printable_add(out, c->text, strlen(c->text), SIZE_MAX);
        strbuf_addc(out, '\n');
    }
}

int dismiss_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    const struct inbox_summary *s = m->figures.inbox;
    struct text_buffer user = user_name();
    /* The newest line decides, also after the clock was set back. */
    int64_t newest_ms = inbox_dismissals(trackers_inbox(&m->trackers))->newest_ms;
    const struct dismissal d = {.at_ms = MAX(m->figures.now_ms, newest_ms + 1),
                                .is_taken_back = o->reopen,
                                .by = user.text,
                                .note = o->note};
    LOCAL_STRBUF out = {0};
    int64_t count = 0;
    int64_t open;

    for (int i = 0; i < m->trackers.count; i++) {
        int64_t written = write_journal(m, i, &d, e);

        if (written < 0)
            return -1;
        count += written;
    }
    if (count == 0)
        return err_set(e, ERR_RUNTIME, "no %s refusal matches; monitor --refused lists them",
                       o->reopen ? "dismissed" : "open");
    open = s->open + (o->reopen ? count : -count);
    add_causes(s, o, &out);
    strbuf_addf(&out, "%s refusal%s %s, %s open%s\n", format_count(count).text,
                count == 1 ? "" : "s", o->reopen ? "reopened" : "dismissed",
                open ? format_count(open).text : "none",
                o->reopen ? "" : "; --reopen instead of --dismiss takes this back");
    return standard_print(&out, e);
}
