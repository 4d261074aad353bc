#include "actions/already_sent.h"

#include <stdlib.h>
#include <string.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "journal/action_file.h"
#include "journal/redrive_lock.h"

#define NAMED_MAX 50

static void add_name(struct sent_names *names, const struct refusal *r)
{
    const char *name = r->id ? r->id : r->place;

    if (hash_table_find(&names->seen, name, strlen(name)))
        return;
    hash_table_get(&names->seen, name, strlen(name), 1);
    *array_add(names) = arena_strdup(&names->seen.arena, name);
}

static void add_place(struct hash_table *places, const char *place)
{
    if (place)
        hash_table_get(places, place, strlen(place), 1);
}

/* The marks come first: a redrive removes a mark only after it has recorded the send. */
void already_sent_find(struct already_sent *late, const char *journal,
                       const struct refusal *const *refusals, size_t count)
{
    LOCAL_FD marks = redrive_lock_open_marks(journal);
    bool *is_marked = mem_alloc_array(count, sizeof(*is_marked));
    char place[DISMISSAL_PLACE_SIZE];
    struct hash_table places = {0};
    struct actions sends = {.only_sends_of = &places};

    for (size_t i = 0; i < count; i++) {
        add_place(&places, record_place_text(place, refusals[i]->dead_letter));
        add_place(&places, record_place_text(place, refusals[i]->record));
        add_place(&places, refusals[i]->origin);
    }
    for (size_t i = 0; marks >= 0 && i < count; i++)
        is_marked[i] = redrive_lock_has_mark(marks, journal, refusal_position(refusals[i], place));
    action_file_read(journal, FILE_OF_ACTIONS, &sends, NULL); /* the store reports its errors */
    for (size_t i = 0; i < count; i++) {
        bool may_be_stopped = late->is_refund && !refusals[i]->refused_by;

        /* Only the state tells whether a send with --to counts, or was a rehearsal. */
        if (refusals[i]->state == REFUSAL_SENT_AGAIN || refusal_find_send(refusals[i], &sends, ""))
            add_name(may_be_stopped ? &late->refunded : &late->sent, refusals[i]);
        else if (is_marked[i])
            add_name(&late->on_the_way, refusals[i]);
    }
    actions_release(&sends);
    hash_table_release(&places);
    free(is_marked);
}

static void write_line(const struct sent_names *names, const char *prefix, const char *lead,
                       const char *why, struct strbuf *out)
{
    if (names->count == 0)
        return;
    strbuf_addf(out, "%s%s ", prefix, lead);
    for (size_t i = 0; i < names->count && i < NAMED_MAX; i++) {
        strbuf_adds(out, i > 0 ? ", " : "");
        printable_adds(out, names->items[i]);
    }
    if (names->count > NAMED_MAX)
        strbuf_addf(out, " and %zu more", names->count - NAMED_MAX);
    strbuf_addf(out, ": %s\n", why);
}

void already_sent_write(const struct already_sent *late, const char *prefix, struct strbuf *out)
{
    write_line(&late->sent, prefix, "too late for",
               "the record was already sent again, and that cannot be undone", out);
    write_line(&late->refunded, prefix, "a redrive has already sent",
               "the refund treats that record like any other waiting event", out);
    write_line(&late->on_the_way, prefix, "too late for",
               "a redrive has already handed the record to Kafka, so it may still arrive", out);
}

static void release_names(struct sent_names *names)
{
    free(names->items);
    hash_table_release(&names->seen);
}

void already_sent_release(struct already_sent *late)
{
    release_names(&late->sent);
    release_names(&late->refunded);
    release_names(&late->on_the_way);
}
