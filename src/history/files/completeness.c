#include "history/files/completeness.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "text/format.h"
#include "text/plural.h"

/* ---- holes ---- */

void holes_add(struct holes *h, int64_t until_ms, const char *fmt, ...)
{
    char text[COMPLETENESS_WHY_SIZE];
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    utf8_trim(text);
    *array_add(&h->texts) = arena_strdup(&h->arena, text);
    h->until_ms = MAX(h->until_ms, until_ms);
}

void holes_release(struct holes *h)
{
    free(h->texts.items);
    arena_release(&h->arena);
    *h = (struct holes){0};
}

void holes_report(const struct holes *h, const struct err *failure, struct strbuf *out)
{
    ARRAY_EACH (text, &h->texts) {
        if (!failure || strcmp(*text, failure->text) != 0)
            strbuf_addf(out, "monitor: %s\n", *text);
    }
}

/* ---- the judgement ---- */

static enum completeness_level level_of(const struct completeness_facts *facts)
{
    if (facts->no_store)
        return COMPLETENESS_MISSING;
    if (!facts->as_of_ms || facts->is_far_behind)
        return COMPLETENESS_READING;
    if (facts->no_journal)
        return COMPLETENESS_MISSING;
    return facts->holes->texts.count > 0 || facts->is_recent_only ? COMPLETENESS_HOLE
                                                                  : COMPLETENESS_WHOLE;
}

static const char *why_of(const struct completeness_facts *facts)
{
    if (facts->no_store)
        return facts->no_store;
    if (facts->no_journal)
        return facts->no_journal;
    if (facts->holes->texts.count > 0)
        return facts->holes->texts.items[0];
    return facts->is_recent_only ? "with --no-history, only the latest orders are counted" : "";
}

struct completeness completeness_judge(const struct completeness_facts *facts)
{
    struct completeness c = {.level = level_of(facts),
                             .as_of_ms = facts->as_of_ms,
                             .is_partial = facts->as_of_ms == 0,
                             .has_hole = facts->holes->texts.count > 0,
                             .hole_until_ms = facts->holes->until_ms,
                             .is_recent_only = facts->is_recent_only,
                             .lacks_store = facts->no_store != NULL,
                             .is_outgrown = facts->is_outgrown,
                             .losses = facts->losses};

    c.percent = completeness_is_read(&c) ? 100 : MIN(facts->percent, 99);
    utf8_copy(c.why, sizeof(c.why), why_of(facts));
    return c;
}

const char *completeness_name(const struct completeness *c)
{
    static const char *const names[] = {[COMPLETENESS_WHOLE] = "whole",
                                        [COMPLETENESS_HOLE] = "hole",
                                        [COMPLETENESS_READING] = "reading",
                                        [COMPLETENESS_MISSING] = "missing"};

    return names[c->level];
}

int64_t completeness_count(const struct completeness *c, int64_t count)
{
    if (c->level == COMPLETENESS_READING || c->level == COMPLETENESS_MISSING)
        return -1;
    return c->has_hole && count <= 0 ? -1 : count;
}

static void add_count(int64_t count, const char *noun, struct strbuf *out)
{
    if (count > 0)
        strbuf_addf(out, "%s %s%s", format_count(count).text, noun, PLURAL_S(count));
}

void completeness_add_losses(const struct completeness *c, struct strbuf *out)
{
    const struct losses *l = &c->losses;

    if (l->refusals + l->waiting == 0)
        return;
    add_count(l->refusals, "open refusal", out);
    strbuf_adds(out, l->refusals && l->waiting ? " and " : "");
    add_count(l->waiting, "waiting record", out);
    strbuf_addf(out, " %s no longer shown, because a journal file is gone",
                l->refusals + l->waiting == 1 ? "is" : "are");
}
