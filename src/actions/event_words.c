#include "actions/event_words.h"

#include <stdlib.h>
#include <string.h>

#include "base/shell_word.h"
#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "record/actions/action.h"
#include "text/plural.h"

#define NAMED_MAX 5

/* ---- causes ---- */

struct cause_count {
    const char *cause;
    const char *text; /* what all its events say, or else the cause */
    size_t count;
    const struct deferred_event *example;
};

static int largest_first(const void *left, const void *right)
{
    const struct cause_count *a = *(const struct cause_count *const *)left;
    const struct cause_count *b = *(const struct cause_count *const *)right;

    return a->count != b->count ? COMPARE(b->count, a->count) : strcmp(a->cause, b->cause);
}

void event_words_causes(const struct event_list *events, struct strbuf *out)
{
    ARRAY(struct cause_count *) causes = {0};
    struct hash_table by_cause = {0};

    ARRAY_EACH (d, events) {
        const char *cause = (*d)->cause;
        struct cause_count *c = hash_table_get(&by_cause, cause, strlen(cause), sizeof(*c));

        if (c->count++ == 0) {
            *c = (struct cause_count){cause, (*d)->summary, 1, *d};
            *array_add(&causes) = c;
        } else if (strcmp(c->text, (*d)->summary) != 0) {
            c->text = cause;
        }
    }
    array_sort(&causes, largest_first);
    for (size_t i = 0; i < causes.count && i < NAMED_MAX; i++) {
        const char *text = causes.items[i]->text;
        const struct deferred_event *example = causes.items[i]->example;

        strbuf_addf(out, "%7zu  ", causes.items[i]->count);
        printable_add(out, text, strcspn(text, "\r\n"), 200);
        culprit_explain(text, "\n         example: ", example->summary, example->error, out);
        strbuf_addc(out, '\n');
    }
    if (causes.count > NAMED_MAX)
        strbuf_addf(out, "         and %zu more cause%s\n", causes.count - NAMED_MAX,
                    PLURAL_S(causes.count - NAMED_MAX));
    free(causes.items);
    hash_table_release(&by_cause);
}

/* ---- the sequence ---- */

static void add_status(const struct deferred_event *d, const char *otherwise, struct strbuf *out)
{
    printable_adds(out, *d->status ? d->status : otherwise);
}

void event_words_statuses(const struct event_list *events, struct strbuf *out)
{
    for (size_t i = 0; i < events->count && i < NAMED_MAX; i++) {
        strbuf_adds(out, i > 0 ? ", " : "");
        add_status(events->items[i], events->items[i]->place, out);
    }
    if (events->count > NAMED_MAX)
        strbuf_addf(out, " and %zu more", events->count - NAMED_MAX);
}

void event_words_next(const struct event_list *events, struct strbuf *out)
{
    size_t count = 0;

    ARRAY_EACH (d, events) {
        const struct deferred_event *next = (*d)->behind;

        if (!next || next->waits_for_more || count++ >= NAMED_MAX)
            continue;
        strbuf_adds(out, "next for the handler: ");
        add_status(next, "an event", out);
        strbuf_adds(out, " of order ");
        printable_adds(out, deferred_event_name(next));
        strbuf_addc(out, '\n');
    }
    if (count > NAMED_MAX)
        strbuf_addf(out, "    and %zu more\n", count - NAMED_MAX);
}

/* A dismissal of many orders selects them by the time instead of their ids. */
static void add_dismissal(const struct event_list *events, const struct invocation *commands,
                          int64_t now_ms, struct strbuf *out)
{
    LOCAL_STRBUF arguments = {0};
    char now[RFC3339_SIZE];

    strbuf_adds(&arguments, "--dismiss --cause '" ACTION_GIVEN_UP_ERROR "'");
    rfc3339_format(now_ms, now);
    if (events->count > NAMED_MAX)
        strbuf_addf(&arguments, " --after %s", now);
    for (size_t i = 0; events->count <= NAMED_MAX && i < events->count; i++) {
        const struct deferred_event *d = events->items[i];
        LOCAL_STRBUF id = {0};
        bool can_type;

        printable_adds(&id, deferred_event_name(d));
        can_type = strcmp(strbuf_text(&id), deferred_event_name(d)) == 0;
        strbuf_adds(&arguments, " --order ");
        shell_word_add(&arguments, can_type ? id.data : d->place);
    }
    strbuf_adds(out, "    ");
    command_print(commands, "monitor", arguments.data, out);
    strbuf_addc(out, '\n');
}

void event_words_redrive(const struct event_list *events, const struct invocation *commands,
                         int64_t now_ms, struct strbuf *out)
{
    strbuf_addf(out, "the verdict stays WARN until you send or dismiss the refusal%s%s\n",
                PLURAL_S(events->count), commands ? ":" : "");
    if (commands)
        add_dismissal(events, commands, now_ms, out);
}
