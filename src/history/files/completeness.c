#include "history/files/completeness.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "text/format.h"

/* ---- holes ---- */

void holes_add(struct holes *h, int64_t until_ms, const char *fmt, ...)
{
    char text[COVERAGE_WHY_SIZE];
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

static enum coverage_level level_of(const struct coverage_facts *facts)
{
    if (facts->no_store)
        return COVERAGE_MISSING;
    if (!facts->as_of_ms || facts->is_far_behind)
        return COVERAGE_READING;
    if (facts->no_journal)
        return COVERAGE_MISSING;
    return facts->holes->texts.count > 0 || facts->is_recent_only ? COVERAGE_HOLE : COVERAGE_WHOLE;
}

static const char *why_of(const struct coverage_facts *facts)
{
    if (facts->no_store)
        return facts->no_store;
    if (facts->no_journal)
        return facts->no_journal;
    if (facts->holes->texts.count > 0)
        return facts->holes->texts.items[0];
    return facts->is_recent_only ? "with --no-history, only the latest orders are counted" : "";
}

struct coverage coverage_judge(const struct coverage_facts *facts)
{
    struct coverage c = {.level = level_of(facts),
                         .as_of_ms = facts->as_of_ms,
                         .is_partial = facts->as_of_ms == 0,
                         .has_hole = facts->holes->texts.count > 0,
                         .hole_until_ms = facts->holes->until_ms,
                         .is_recent_only = facts->is_recent_only,
                         .lacks_store = facts->no_store != NULL,
                         .losses = facts->losses};

    c.percent = coverage_is_read(&c) ? 100 : MIN(facts->percent, 99);
    utf8_copy(c.why, sizeof(c.why), why_of(facts));
    return c;
}

const char *coverage_name(const struct coverage *c)
{
    static const char *const names[] = {[COVERAGE_WHOLE] = "whole",
                                        [COVERAGE_HOLE] = "hole",
                                        [COVERAGE_READING] = "reading",
                                        [COVERAGE_MISSING] = "missing"};

    return names[c->level];
}

int64_t coverage_count(const struct coverage *c, int64_t count)
{
    if (c->level == COVERAGE_READING || c->level == COVERAGE_MISSING)
        return -1;
    return c->has_hole && count <= 0 ? -1 : count;
}

static void add_count(int64_t count, const char *noun, struct strbuf *out)
{
    if (count > 0)
        strbuf_addf(out, "%s %s%s", format_count(count).text, noun, count == 1 ? "" : "s");
}

void coverage_add_losses(const struct coverage *c, struct strbuf *out)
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
