#include "record/dismissal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_doc.h"
#include "base/json_writer.h"
#include "base/mem.h"
#include "base/rfc3339.h"
#include "base/utf8.h"

static const char DISMISSED[] = "refusal.dismissed";
static const char REOPENED[] = "refusal.reopened";

/* A line has one key for its record, and one for its dead letter. */
struct dismissal_key {
    const char *place;
    const struct dismissal *line;
};

void dismissal_place(char out[DISMISSAL_PLACE_SIZE], const char *topic, int32_t partition,
                     int64_t offset)
{
    snprintf(out, DISMISSAL_PLACE_SIZE, "%.249s/%" PRId32 " @%" PRId64, topic, partition, offset);
}

void dismissal_write(const struct dismissal *d, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_time(&w, "timestamp", d->at_ms);
    json_string(&w, "event_type", d->is_taken_back ? REOPENED : DISMISSED);
    json_text(&w, "by", d->by);
    json_text(&w, "note", d->note);
    json_text(&w, "id", d->id);
    json_text(&w, "status", d->status);
    json_text(&w, "service", d->service);
    json_text(&w, "cause", d->cause);
    json_time(&w, "refused", d->failed_ms);
    json_text(&w, "record", d->record);
    json_text(&w, "dead_letter", d->dead_letter);
    json_end_object(&w);
    strbuf_addc(out, '\n');
}

/* ---- reading ---- */

static const char *copy_text(const struct cJSON *line, const char *name, struct arena *arena)
{
    const char *text = json_doc_text(line, name);

    return text ? arena_strndup(arena, text, strlen(text)) : NULL;
}

static bool read_time(const struct cJSON *line, const char *name, int64_t *ms)
{
    const char *text = json_doc_text(line, name);

    return text && rfc3339_parse(text, strlen(text), ms) == 0;
}

static bool read_line(const struct cJSON *line, struct arena *arena, struct dismissal *d)
{
    const char *type = json_doc_text(line, "event_type");

    if (!type || (strcmp(type, DISMISSED) != 0 && strcmp(type, REOPENED) != 0))
        return false;
    *d = (struct dismissal){.is_taken_back = strcmp(type, REOPENED) == 0,
                            .by = copy_text(line, "by", arena),
                            .note = copy_text(line, "note", arena),
                            .record = copy_text(line, "record", arena),
                            .dead_letter = copy_text(line, "dead_letter", arena),
                            .service = copy_text(line, "service", arena)};
    return (d->record || d->dead_letter) && read_time(line, "timestamp", &d->at_ms) &&
           read_time(line, "refused", &d->failed_ms);
}

static void add_key(struct dismissals *all, const char *place, const struct dismissal *line)
{
    if (!place)
        return;
    all->keys = mem_realloc_array(all->keys, all->count + 1, sizeof(*all->keys));
    all->keys[all->count++] = (struct dismissal_key){place, line};
}

static bool add_line(struct dismissals *all, const char *text, size_t len)
{
    struct cJSON *line = json_doc_read(text, len);
    struct dismissal *d = arena_alloc(&all->arena, sizeof(*d));
    bool is_read = read_line(line, &all->arena, d);

    cJSON_Delete(line);
    if (!is_read)
        return false;
    add_key(all, d->record, d);
    add_key(all, d->dead_letter, d);
    all->newest_ms = MAX(all->newest_ms, d->at_ms);
    return true;
}

static int compare(const struct dismissal_key *key, const char *place, int64_t at_ms)
{
    int order = strcmp(key->place, place);

    return order ? order : (key->line->at_ms > at_ms) - (key->line->at_ms < at_ms);
}

static int by_place_and_time(const void *a, const void *b)
{
    const struct dismissal_key *other = b;

    return compare(a, other->place, other->line->at_ms);
}

size_t dismissals_add(struct dismissals *all, const char *text, size_t len)
{
    size_t unread = 0;

    for (size_t at = utf8_mark_len(text, len), end; at < len; at = end + 1) {
        const char *newline = memchr(text + at, '\n', len - at);
        bool is_empty;

        end = newline ? (size_t)(newline - text) : len;
        is_empty = end == at || (end == at + 1 && text[at] == '\r');
        unread += !is_empty && !add_line(all, text + at, end - at);
    }
    if (all->count > 0)
        qsort(all->keys, all->count, sizeof(*all->keys), by_place_and_time);
    return unread;
}

void dismissals_release(struct dismissals *all)
{
    free(all->keys);
    arena_release(&all->arena);
    *all = (struct dismissals){0};
}

/* ---- finding ---- */

const struct dismissal *dismissals_of_record(const struct dismissals *all, const char *place,
                                             const char *service, int64_t until_ms)
{
    size_t low = 0;
    size_t high = all->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (compare(&all->keys[middle], place, until_ms) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    while (low-- > 0 && strcmp(all->keys[low].place, place) == 0) {
        const struct dismissal *d = all->keys[low].line;

        if (!service || !d->service || strcmp(service, d->service) == 0)
            return d->is_taken_back ? NULL : d;
    }
    return NULL;
}

const struct dismissal *dismissals_of_dead_letter(const struct dismissals *all, const char *place,
                                                  int64_t until_ms)
{
    return dismissals_of_record(all, place, NULL, until_ms);
}
