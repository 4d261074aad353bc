#include "questions.h"

#include <ctype.h>
#include <poll.h>
#include <stdio.h>
#include <strings.h>
#include <unistd.h>

#include "base/stop.h"
#include "base/utf8.h"

#define WAIT_MS    200
#define LINE_BYTES 200 /* a longer line is no answer */

static const struct {
    const char *question;
    const char *words[ANSWER_NEWEST + 1];
} offers[QUESTIONS] = {
    [DOUBT_STALE] = {"Send anyway, or hold back? [send/HOLD] ", {"hold", "send"}},
    [DOUBT_TWIN] =
        {"Send all, only the newest of each order and status, or hold back? [all/newest/HOLD] ",
         {"hold", "all", "newest"}},
    [DOUBT_READERS] = {"Send to these groups too, or hold back? [send/HOLD] ", {"hold", "send"}},
    [DOUBT_OLDER] = {"Send the older ones too, or hold back? [send/HOLD] ", {"hold", "send"}},
    [DOUBT_TRACKER] = {"Send from here anyway, or hold back? [send/HOLD] ", {"hold", "send"}},
    [DOUBT_SHARE_GROUP] = {"Send to these groups too, or hold back? [send/HOLD] ",
                           {"hold", "send"}},
    [DOUBT_BOOKED] = {"Send anyway, or hold back? [send/HOLD] ", {"hold", "send"}},
    [DOUBT_OVERTAKES] = {"Correct and send it anyway, or hold back? [send/HOLD] ",
                         {"hold", "send"}},
    [DOUBT_UNREAD] = {"Send anyway, or hold back? [send/HOLD] ", {"hold", "send"}},
    [QUESTION_OUTDATED] = {"Send anyway, or hold back? [send/HOLD] ", {"hold", "send"}},
};

static bool has_doubts(const struct doubts *d)
{
    for (enum doubt_kind doubt = 0; doubt < DOUBTS; doubt++)
        if (d->records[doubt] > 0)
            return true;
    return false;
}

static const char *why_stale(const struct doubt_facts *facts)
{
    if (!facts->is_stale)
        return "warning: the tracker is behind: newer records of these orders wait for it\n";
    if (facts->warnings.len == 0)
        return "warning: there is no journal here; give its path with --events\n";
    return facts->warnings.data;
}

static void add_outdated(const struct refusal *r, struct strbuf *out)
{
    char place[DISMISSAL_PLACE_SIZE];

    if (out->len == 0)
        strbuf_adds(out, "warning: the order has moved on, so these events are outdated; "
                         "--skip-outdated leaves them out\n");
    strbuf_adds(out, "    ");
    printable_adds(out, refusal_position(r, place));
    strbuf_adds(out, *r->status ? "  " : "");
    printable_adds(out, r->status);
    strbuf_addc(out, '\n');
}

/* What an answer leaves out makes room within --max, so the questions cover the whole plan. */
void questions_take(struct questions *q, const struct redrive *dry)
{
    LOCAL_DOUBTS doubts = {0};
    unsigned needed = 0;

    if (!has_doubts(&dry->doubts) && !q->consent.asks_outdated)
        return;
    for (size_t i = 0; i < dry->plan.count; i++) {
        const struct redrive_entry *entry = dry->plan.items[i];

        if (entry->fate != REDRIVE_SEND && i < dry->end)
            continue;
        consent_cover(&q->consent, &dry->facts, &entry->refusal);
        doubts_add(&doubts, &dry->facts, &entry->refusal);
        needed |= consent_find_questions(&q->consent, &dry->facts, &entry->refusal);
        if (q->consent.asks_outdated && entry->refusal.outdated_ms)
            add_outdated(&entry->refusal, &q->texts[QUESTION_OUTDATED]);
    }
    if (needed & DOUBT_BIT(DOUBT_STALE))
        strbuf_adds(&q->texts[DOUBT_STALE], why_stale(&dry->facts));
    for (enum doubt_kind doubt = 0; doubt < DOUBTS; doubt++)
        if (needed & DOUBT_BIT(doubt))
            doubts_write_one(&doubts, doubt, "", &q->texts[doubt]);
}

/* It takes one byte at a time, because the rest of the input may be for the next command. Returns
 * false if the line has no end. */
static bool read_line(struct strbuf *line)
{
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    char c;

    while (stop_count() == 0) {
        if (poll(&input, 1, WAIT_MS) <= 0)
            continue;
        if (read(STDIN_FILENO, &c, 1) != 1)
            return false;
        if (c == '\n')
            return true;
        if (line->len < LINE_BYTES && (line->len > 0 || !isspace((unsigned char)c)))
            strbuf_addc(line, c);
    }
    return false;
}

/* A terminal goes on after Ctrl+D, so `has_ended` keeps that for the next question. */
static enum answer ask(int question, bool *has_ended)
{
    const char *const *words = offers[question].words;
    LOCAL_STRBUF line = {0};

    fputs(offers[question].question, stderr);
    fflush(stderr);
    *has_ended = *has_ended || !read_line(&line);
    if (*has_ended || !isatty(STDIN_FILENO))
        fputc('\n', stderr);
    while (line.len > 0 && isspace((unsigned char)line.data[line.len - 1]))
        strbuf_cut(&line, line.len - 1);
    for (enum answer answer = 0; answer <= ANSWER_NEWEST; answer++)
        if (words[answer] && strcasecmp(words[answer], strbuf_text(&line)) == 0)
            return answer;
    if (line.len > 0)
        fputs("That is none of the words in brackets, so these records are held back.\n", stderr);
    return ANSWER_HOLD;
}

void questions_ask(struct questions *q)
{
    bool has_ended = false;

    for (int question = 0; question < QUESTIONS && stop_count() == 0; question++) {
        if (q->texts[question].len == 0)
            continue;
        fputs(q->texts[question].data, stderr);
        q->consent.answers[question] = ask(question, &has_ended);
    }
}

bool questions_hold_any(const struct questions *q)
{
    for (int question = 0; question < QUESTIONS; question++)
        if (q->texts[question].len > 0 && q->consent.answers[question] == ANSWER_HOLD)
            return true;
    return false;
}

void questions_release(struct questions *q)
{
    for (int question = 0; question < QUESTIONS; question++)
        strbuf_release(&q->texts[question]);
    consent_release(&q->consent);
}
