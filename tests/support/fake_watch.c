#include "support/fake_watch.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "text/format.h"
#include "tracker/watch/watcher.h"

struct letter {
    int64_t partition, offset, timestamp_ms;
    char error[100];
    bool is_foreign;
};

struct fake_watch {
    struct watcher rules; /* first, so that the port's `self` is both */
    struct world *world;
    const struct fake_source *sources[FAKE_PARTITIONS];
    int count;
    ARRAY(struct letter) letters;
    size_t letters_read;
};

/* ---- the port ---- */

static enum attempt_start ask_rules(void *self, const struct attempt *a, int64_t,
                                    struct attempt_result *r)
{
    return watcher_answer(self, a, ((struct fake_watch *)self)->world->clock.wall, r)
               ? ATTEMPT_ANSWERED
               : ATTEMPT_FULL;
}

static int no_result(void *, int64_t, struct attempt_result *)
{
    return 0;
}

static void journaled(void *self, int32_t partition, int64_t offset)
{
    watcher_note_journaled(self, partition, offset);
}

static const struct watch_report *report(void *self)
{
    return &((struct watcher *)self)->report;
}

static struct deferred_set finished(void *self, int32_t partition)
{
    return watcher_take_finished(self, partition);
}

static void note_error(void *self, const struct deferred_error *error)
{
    watcher_note_error(self, error);
}

static const struct deferred_error *error_of(void *self, const struct message *m)
{
    return watcher_take_error(self, m);
}

static bool lag(void *self, int32_t partition, int64_t *offset, int64_t *end)
{
    return watcher_lag(self, partition, offset, end);
}

struct fake_watch *fake_watch_new(struct world *w, const struct fake_source *const *sources,
                                  int count)
{
    static const struct watch_port port = {journaled, finished, lag, report, note_error, error_of};
    struct fake_watch *f = mem_alloc(sizeof(*f));

    f->world = w;
    for (; f->count < count; f->count++)
        f->sources[f->count] = sources[f->count];
    w->policy.lane.watches = true;
    w->policy.lane.watched_group = "group";
    w->policy.lane.processor = "watch";
    w->processor_port =
        (struct processor){.self = f, .start = ask_rules, .next_result = no_result, .watch = &port};
    return f;
}

void fake_watch_free(struct fake_watch *f)
{
    watcher_release(&f->rules);
    free(f->letters.items);
    free(f);
}

/* ---- rounds ---- */

void fake_watch_begin(struct fake_watch *f)
{
    watcher_release(&f->rules);
    f->rules = (struct watcher){.log = &f->world->log_port,
                                .dlq_topic = "orders-dlq",
                                .letters = {.topic = "orders", .group = "group"},
                                .must_begin = true};
}

void fake_watch_add_letter(struct fake_watch *f, const struct journal_line *line)
{
    struct letter *added = array_add(&f->letters);

    *added = (struct letter){line->partition, line->offset, f->world->clock.wall, "", false};
    scan_text(&line->error, added->error, sizeof(added->error));
}

void fake_watch_add_foreign_letter(struct fake_watch *f, int64_t partition, int64_t offset)
{
    *array_add(&f->letters) = (struct letter){partition, offset, f->world->clock.wall, "", true};
}

static void read_letter(struct fake_watch *f, size_t i)
{
    const struct letter *r = &f->letters.items[i];
    struct text_buffer partition = format_text("%d", (int)r->partition);
    struct text_buffer offset = format_text("%d", (int)r->offset);
    const struct header headers[] = {{"__dlq.errors.topic", "orders", 6},
                                     {"__dlq.errors.partition", partition.text, 1},
                                     {"__dlq.errors.offset", offset.text, strlen(offset.text)},
                                     {"__dlq.errors.message", r->error, strlen(r->error)},
                                     {"dlq.id", "id", 2}};
    const struct message m = {.offset = (int64_t)i,
                              .timestamp_ms = r->timestamp_ms,
                              .headers = headers,
                              .header_count = r->is_foreign ? 4 : 5};

    watched_letters_add(&f->rules.letters, &m, i >= f->letters_read);
}

void fake_watch_look(struct fake_watch *f, bool has_members, const char *error)
{
    struct sighted_partition partitions[FAKE_PARTITIONS];
    struct sighting s = {.at_ms = f->world->clock.wall,
                         .partitions = partitions,
                         .partition_count = f->count,
                         .members = has_members ? MEMBERS_SOME : MEMBERS_NONE};
    bool begins = watcher_prepare(&f->rules, s.at_ms);

    if (begins)
        watched_letters_begin(&f->rules.letters, f->count);
    for (size_t i = begins ? 0 : f->letters_read; i < f->letters.count; i++)
        read_letter(f, i);
    f->letters_read = f->letters.count;
    for (int i = 0; i < f->count; i++) {
        const struct fake_partition *p = &f->sources[i]->partitions[i];

        partitions[i] = (struct sighted_partition){.commit = p->committed,
                                                   .deferred = p->stored_deferred,
                                                   .is_by_tracker = true,
                                                   .confirmed = p->commit.confirmed,
                                                   .end = p->end};
    }
    utf8_copy(s.error, sizeof(s.error), error);
    watcher_note(&f->rules, &s);
}
