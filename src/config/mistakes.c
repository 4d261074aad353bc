/* Collects the mistakes in the settings, and reports them as one error. */

#include "config/mistakes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "config/key.h"

#define SHOWN_MAX 100

void mistakes_add(struct mistakes *m, const char *name, const struct err *e)
{
    const struct key *meant = name ? key_meant(name) : NULL;

    *array_add(&m->lines) = mem_strdup(e->text);
    if (!name)
        m->doubts_all = true;
    else if (meant)
        *array_add(&m->doubted) = meant->name;
    else
        m->suggests_upgrade = true;
}

void mistakes_add_rule(struct mistakes *m, const struct err *e)
{
    if (m->doubts_all)
        return;
    ARRAY_EACH (name, &m->doubted)
        if (strstr(e->text, *name))
            return;
    *array_add(&m->lines) = mem_strdup(e->text);
}

int mistakes_first(const struct mistakes *m, struct err *e)
{
    return m->lines.count == 0 ? 0 : err_set(e, ERR_USAGE, "%s", m->lines.items[0]);
}

int mistakes_report(const struct mistakes *m, const char *program, struct err *e)
{
    size_t count = m->lines.count;
    const char *at_least = count >= MISTAKES_MAX ? "at least " : "";

    if (count == 1 && m->suggests_upgrade)
        return err_set(e, ERR_USAGE, "%s" UPGRADE_ADVICE, m->lines.items[0]);
    if (count <= 1)
        return mistakes_first(m, e);
    for (size_t i = 0; i < count && i < SHOWN_MAX; i++)
        fprintf(stderr, "%s: %s\n", program, m->lines.items[i]);
    if (count > SHOWN_MAX)
        fprintf(stderr, "%s: and %s%zu more\n", program, at_least, count - SHOWN_MAX);
    return err_set(e, ERR_USAGE, "the settings have %s%zu mistakes" UPGRADE_ADVICE, at_least,
                   count);
}

void mistakes_release(struct mistakes *m)
{
    ARRAY_EACH (line, &m->lines)
        free(*line);
    free(m->lines.items);
    free(m->doubted.items);
    *m = (struct mistakes){0};
}
