#include "history/summary/cause_hint.h"

#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "history/summary/culprit.h"
#include "history/summary/inbox.h"
#include "record/letters/shown_error.h"

/* True if the text has what was copied, in which a # stands for anything. */
static bool has_copied(const char *text, const char *copied)
{
    while (*copied) {
        size_t len = strcspn(copied, "#");

        text = memmem(text, strlen(text), copied, len);
        if (!text)
            return false;
        text += len;
        copied += len + (copied[len] == '#');
    }
    return true;
}

static bool is_shown_as(const struct selectable *r, const char *copied)
{
    LOCAL_STRBUF example = {0}, in_alarm = {0};

    strbuf_addf(&example, "%s: ", record_reason_name(r->reason)); /* as in an order's history */
    culprit_unmask(r->summary, r->error, &example);
    shown_error_add(&in_alarm, r->summary);
    return has_copied(strbuf_text(&example), copied) || has_copied(strbuf_text(&in_alarm), copied);
}

static void add_key(struct meant_summaries *m, const char *key, struct arena *arena)
{
    for (int i = 0; i < CAUSE_HINT_SUMMARIES; i++) {
        if (!m->keys[i])
            m->keys[i] = arena_strdup(arena, key);
        if (strcmp(m->keys[i], key) == 0)
            return;
    }
}

static bool fits_other_filters(struct selection s, const struct selectable *r)
{
    s.values[SELECT_CAUSE].count = 0;
    return selection_has(&s, r);
}

void cause_hint_add(struct cause_hint *h, const struct selection *s, const struct selectable *r)
{
    const struct selection_values *causes = &s->values[SELECT_CAUSE];

    if (causes->count == 0 || !r->summary || !fits_other_filters(*s, r))
        return;
    for (size_t i = 0; i < MIN(causes->count, CAUSE_HINT_VALUES); i++) {
        struct meant_summaries *m = &h->of[i];

        if (m->has_matched || filter_table[SELECT_CAUSE].fits(s, causes->items[i], r))
            m->has_matched = true;
        else if (is_shown_as(r, causes->items[i]))
            add_key(m, r->summary_key, &h->arena);
    }
}

void cause_hint_write(const struct cause_hint *h, const struct selection *s, const char *prefix,
                      struct strbuf *out)
{
    for (size_t i = 0; i < CAUSE_HINT_VALUES; i++) {
        const struct meant_summaries *m = &h->of[i];

        if (m->has_matched || !m->keys[0])
            continue;
        strbuf_addf(out, "%s--cause searches the errors, and none has \"", prefix);
        printable_adds(out, s->values[SELECT_CAUSE].items[i]);
        strbuf_adds(out, "\"; for the entry with that text, use");
        for (int k = 0; k < CAUSE_HINT_SUMMARIES && m->keys[k]; k++) {
            struct selection meant = {0};

            selection_set(&meant, SELECT_SUMMARY, &m->keys[k]);
            strbuf_adds(out, k > 0 ? " or" : "");
            selection_add_options(&meant, out);
        }
        strbuf_addc(out, '\n');
    }
}

void cause_hint_of_inbox(const struct inbox *all, const struct selection *s, const char *prefix,
                         struct strbuf *out)
{
    struct cause_hint hint = {0};

    if (!selection_uses(s, SELECT_CAUSE))
        return;
    ARRAY_EACH (r, &all->refusals) {
        struct refusal_places places;
        const struct selectable view = refusal_selectable(*r, &places);

        cause_hint_add(&hint, s, &view);
    }
    cause_hint_write(&hint, s, prefix, out);
    arena_release(&hint.arena);
}
