/* --dismiss and --reopen: append a line for each chosen record to the file beside its journal. */

#include "monitor.h"

#include <string.h>

#include "base/standard.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "record/cause.h"

static bool is_of_order(const struct refusal *r, const char *typed)
{
    char id[ORDER_ID_SIZE];
    char key[ORDER_ID_SIZE];

    order_id_copy(id, typed);
    if (strcmp(r->place, id) == 0)
        return true;
    fact_key_of(id, id);
    fact_key_of(key, r->id ? r->id : "");
    return r->id && strcmp(key, id) == 0;
}

/* A printed command has the name as it can be printed, and "" for the unknown service. */
static bool is_of_service(const struct refusal *r, const char *typed)
{
    const char *name = r->service ? r->service : "";
    LOCAL_STRBUF printed = {0};

    printable_add(&printed, name, strlen(name), SIZE_MAX);
    return strcmp(name, typed) == 0 || strcmp(strbuf_text(&printed), typed) == 0;
}

static bool is_chosen(const struct refusal *r, const struct options *o)
{
    return (o->reopen ? r->dismissal != NULL : refusal_is_open(r)) &&
           (!o->cause || cause_contains(r->wording, r->error, o->cause)) &&
           (!o->exact_cause || strcmp(r->cause, o->exact_cause) == 0) &&
           (!o->order || is_of_order(r, o->order)) && (!o->service || is_of_service(r, o->service));
}

static void add_line(const struct refusal *r, struct action d, struct strbuf *out)
{
    char record[DISMISSAL_PLACE_SIZE];
    char letter[DISMISSAL_PLACE_SIZE];

    d.id = r->id;
    d.status = r->status;
    d.service = r->service;
    d.cause = r->cause;
    d.record = record_place_text(record, r->record);
    d.dead_letter = record_place_text(letter, r->dead_letter);
    d.failed_ms = r->refused_ms;
    action_write(&d, out);
}

/* Returns how many refusals of this journal were chosen, or -1 with `e`. */
static int64_t write_journal(const struct monitor *m, int journal, const struct action *d,
                             struct err *e)
{
    const struct inbox *s = m->figures.inbox;
    const char *path = m->trackers.items[journal]->activity->events_reader.path;
    LOCAL_STRBUF lines = {0};
    int64_t count = 0;

    for (size_t i = s->refusals.count; i-- > 0;) {
        if (s->refusals.items[i]->journal != journal ||
            !is_chosen(s->refusals.items[i], m->options))
            continue;
        add_line(s->refusals.items[i], *d, &lines);
        count++;
    }
    return count > 0 && action_file_append(path, FILE_OF_DISMISSALS, &lines, e) < 0 ? -1 : count;
}

/* A text may be a part of more causes than its author has thought of. */
static void add_causes(const struct inbox *s, const struct options *o, struct strbuf *out)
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
    const struct inbox *s = m->figures.inbox;
    LOCAL_STRBUF user = {0};
    const struct action d = {.at_ms =
                                 actions_next_ms(store_dismissals(m->store), m->figures.now_ms),
                             .kind = o->reopen ? ACTION_REOPENED : ACTION_DISMISSED,
                             .by = action_file_user(&user),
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
