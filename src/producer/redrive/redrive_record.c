/* Remembers the sends in two places. The file of actions says who has sent which record where, and
 * a line is written only after Kafka has acknowledged the record. The progress says which dead
 * letters are still open, and may refer to that file. So the file comes first. */

#include "producer/redrive/redrive_internal.h"

#include <string.h>
#include <sys/param.h>

void redrive_record_begin(struct redrive *r)
{
    const struct actions *known = r->policy.letter.journal.actions;

    if (!known)
        return;
    ARRAY_EACH (a, &known->lines) {
        if ((*a)->kind == ACTION_SENT)
            *array_add(&r->sends) = (*a)->at_ms;
    }
    array_sort_numbers(r->sends.items, r->sends.count);
    r->saved_ms = actions_next_ms(known, 0);
}

const struct redrive_sends *redrive_record_sends(const struct redrive *r)
{
    return r->policy.letter.journal.append && r->unrecorded.kind == ERR_NONE ? &r->sends : NULL;
}

void redrive_record_mark(const struct redrive *r, const struct redrive_record *record,
                         bool is_on_its_way)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;

    for (const struct redrive_entry *e = record->entries; e && journal->mark; e = e->same_record)
        journal->mark(journal->self, &e->refusal, is_on_its_way);
}

/* ---- the file of actions ---- */

static bool is_diverted(const struct redrive_entry *entry)
{
    if (!entry->own_topic || entry->is_topic_unproved)
        return true;
    return strcmp(entry->own_topic, entry->refusal.topic) != 0;
}

/* The line of a record also counts for its other dead letters, if these name the record. */
static bool needs_line(const struct redrive *r, const struct redrive_entry *entry)
{
    const char *named = entry->marks.original_place;
    const char *origin = entry->refusal.origin;

    return entry->record->sent_by == entry || is_diverted(entry) || !named || !origin ||
           strcmp(named, origin) != 0 || entry->marks.written_ms > r->saved_ms;
}

/* `sent` is the record of the entry, or the one that has replaced it. */
static void write_line(const struct redrive *r, const struct redrive_entry *entry,
                       const struct redrive_record *sent, struct strbuf *out)
{
    const struct refusal *refusal = &entry->refusal;
    const struct record_place sent_to = {refusal->topic, sent->partition, sent->offset};
    char letter[DISMISSAL_PLACE_SIZE], place[DISMISSAL_PLACE_SIZE];
    struct action a = r->policy.who;

    a.kind = sent == entry->record ? ACTION_SENT : ACTION_REPLACED;
    a.at_ms = r->saved_ms;
    a.id = refusal->id;
    a.status = refusal->status;
    a.service = refusal->service;
    a.cause = refusal->cause;
    a.record = refusal->origin;
    a.dead_letter = record_place_text(letter, refusal->dead_letter);
    /* The clock of the dead letter's writer may be ahead, and the send must cover it. */
    a.failed_ms = MAX(refusal->refused_ms, entry->marks.written_ms);
    a.sent_to = record_place_text(place, sent_to);
    a.is_edited = edited_records_find_value(r->policy.edited, sent) != NULL;
    a.is_from_journal = r->policy.from_journal;
    if (is_diverted(entry)) {
        a.group = r->policy.letter.group;
        a.only_for = r->policy.to_service;
    }
    action_write(&a, out);
}

/* A rehearsal on another topic replaces nothing. */
static bool reaches_service(const struct redrive *r, const struct redrive_entry *entry)
{
    const char *reached = r->policy.to_service;

    if (!is_diverted(entry))
        return true;
    return reached && entry->refusal.service && strcmp(reached, entry->refusal.service) == 0;
}

static void write_twins(const struct redrive *r, const struct redrive_entry *newest,
                        struct strbuf *out)
{
    for (const struct redrive_entry *twin = newest->older_twin; twin; twin = twin->older_twin)
        if (twin->is_superseded && reaches_service(r, twin))
            write_line(r, twin, newest->record, out);
}

static int append_to(struct redrive *r, int number, struct err *e)
{
    const struct redrive_journal *journal = &r->policy.letter.journal;
    LOCAL_STRBUF lines = {0};
    size_t count = 0;

    ARRAY_EACH (entry, &r->unsaved) {
        if ((*entry)->refusal.journal != number)
            continue;
        if (needs_line(r, *entry)) {
            write_line(r, *entry, (*entry)->record, &lines);
            count++;
        }
        write_twins(r, *entry, &lines);
    }
    if (lines.len > 0 && journal->append(journal->self, number, &lines, e) < 0)
        return -1;
    while (count-- > 0)
        *array_add(&r->sends) = r->saved_ms;
    return 0;
}

static int append_all(struct redrive *r, struct err *e)
{
    int last_journal = 0;

    r->saved_ms = MAX(r->saved_ms, clock_wall_ms(r->ports.clock));
    ARRAY_EACH (entry, &r->unsaved)
        last_journal = MAX(last_journal, (*entry)->refusal.journal);
    for (int number = 0; number <= last_journal; number++)
        if (append_to(r, number, e) < 0)
            return -1;
    return 0;
}

static void stop_unsaved(struct redrive *r)
{
    r->is_unsaved = true;
    redrive_stop(r);
}

/* A progress that refers to the file cannot describe sends that are not in it. */
static void do_without_file(struct redrive *r)
{
    ARRAY_EACH (s, &r->sources) {
        ARRAY_EACH (p, &(*s)->partitions) {
            p->sends = NULL;
            p->allowance = 0;
        }
    }
    if (r->policy.must_save)
        stop_unsaved(r);
}

/* ---- the progress ---- */

void redrive_record_progress(struct redrive *r, struct redrive_source *s)
{
    bool stores = !r->policy.is_dry && !r->policy.from_journal && s->is_open;
    LOCAL_STRBUF text = {0};
    int64_t first;

    ARRAY_EACH (p, &s->partitions) {
        bool has_news = p->has_news;

        p->has_news = false;
        if (!has_news || !stores)
            continue;
        if (redrive_partition_describe(p, &text, &first))
            s->letters.store(s->letters.self, p->partition, first, strbuf_text(&text));
        else if (r->unrecorded.kind != ERR_NONE)
            stop_unsaved(r);
    }
}

void redrive_record(struct redrive *r)
{
    if (r->unsaved.count > 0 && !r->policy.is_dry && redrive_record_sends(r) &&
        append_all(r, &r->unrecorded) < 0)
        do_without_file(r);
    ARRAY_EACH (entry, &r->unsaved) {
        if ((*entry)->record->sent_by == *entry)
            redrive_record_mark(r, (*entry)->record, false);
    }
    r->unsaved.count = 0;
    ARRAY_EACH (s, &r->sources)
        redrive_record_progress(r, *s);
}
