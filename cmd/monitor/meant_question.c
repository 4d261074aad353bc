#include "meant_question.h"

#include <ctype.h>
#include <string.h>

#include "base/list.h"
#include "config/suggest.h"
#include "question.h"

static const struct {
    const char *option; /* of the question */
    const char *words;
} habits[] = {
    {"once", "status, state, health, healthy, verdict, alarms, alerts, summary, overview, stats, "
             "info, lag"},
    {"refused",
     "dlq, dlt, dead, dead letters, dead-letters, deadletters, inbox, rejected, refusals"},
    {"failures", "failed, errors"},
    {"retrying", "retries, failing, deferred"},
    {"orders", "list, ls, all, list orders"},
    {"overdue", "stuck, late"},
    {"services", "groups, consumers"},
};

static const struct question *find_by_habit(const char *word)
{
    LOCAL_STRBUF lower = {0};

    for (; *word; word++)
        strbuf_addc(&lower, (char)tolower((unsigned char)*word));
    for (size_t i = 0; i < sizeof(habits) / sizeof(*habits); i++)
        if (list_has(habits[i].words, strbuf_text(&lower)))
            return question_of_option(habits[i].option);
    return NULL;
}

static const struct question *find_by_spelling(const char *word)
{
    struct suggestion s = {.asked = word};

    EACH_QUESTION (q) {
        if (q->name)
            suggest_consider(&s, q->name, strlen(q->name));
    }
    return suggest_is_near(&s) ? question_named(s.word) : NULL;
}

void meant_question_add(const char *word, struct strbuf *out)
{
    const struct question *q;

    if (!word || question_of_option(word)) /* see words_refuse_option */
        return;
    q = find_by_habit(word);
    if (!q)
        q = find_by_spelling(word);
    if (q)
        strbuf_addf(out, "did you mean the question `%s`? `monitor help` lists all questions",
                    q->name);
}
