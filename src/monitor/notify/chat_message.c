/* Findings quote what orders and handlers have said, and that must not mention people, or become a
 * link or markup. The two chats need different means for that, so a message has its lines twice:
 *
 *   "blocks"  Slack shows these instead of "text". It does not interpret a block of plain_text.
 *   "text"    Mattermost ignores the blocks and reads this as Markdown. It finds no mention and no
 *             link in code, so the name of the flow and the findings are code.
 *
 * Both chats replace <!channel> and <address|label> even in code, and a backtick would end the
 * code. These three characters are therefore replaced by similar ones. */

#include "monitor/notify/chat_message.h"

#include <string.h>

#include "base/json_writer.h"
#include "base/utf8.h"
#include "monitor/health/health.h"

/* Slack takes 3,000 characters in a block, and Mattermost splits a text at 4,000, also in code. */
#define DETAILS_MAX    2900
#define NAME_MAX_BYTES 250

static void add_inert(struct strbuf *out, const char *text, size_t max)
{
    LOCAL_STRBUF printable = {0};

    printable_add(&printable, text, strlen(text), max);
    for (const char *p = strbuf_text(&printable); *p; p++) {
        if (*p == '<')
            strbuf_adds(out, "‹");
        else if (*p == '>')
            strbuf_adds(out, "›");
        else
            strbuf_addc(out, *p == '`' ? '\'' : *p);
    }
}

/* Appends "orders on shop-1". */
static void add_flow_name(struct strbuf *out, const struct figures *f, const char *host)
{
    const char *topic = *f->activity->topic ? f->activity->topic : f->settings->topic;

    add_inert(out, f->services ? "trace" : topic, NAME_MAX_BYTES);
    strbuf_adds(out, " on ");
    add_inert(out, host, NAME_MAX_BYTES);
}

/* Appends what follows the name. These are our own words only. */
static void add_change(struct strbuf *out, const struct announcement *a, int missed)
{
    strbuf_addf(out, " is %s", level_names[a->level]);
    if (a->previous_ms >= 0)
        strbuf_addf(out, " after %s of %s", format_wait(a->previous_ms).text,
                    level_names[a->previous]);
    strbuf_addc(out, '.');
    if (a->is_flapping && a->level != LEVEL_OK)
        strbuf_addf(out, " The verdict changes often, so a better one is sent only after %s.",
                    format_wait(HERALD_CALM_MS).text);
    if (missed > 0)
        strbuf_addf(out, " %d earlier message%s could not be delivered.", missed,
                    missed == 1 ? "" : "s");
}

/* A line that does not fit is left out. The worst findings come first, and they fit. */
static void add_line(struct strbuf *out, const char *label, const char *text)
{
    LOCAL_STRBUF line = {0};

    strbuf_addf(&line, "%s%s: ", out->len ? "\n" : "", label);
    add_inert(&line, text, SIZE_MAX);
    if (out->len + line.len <= DETAILS_MAX)
        strbuf_add(out, line.data, line.len);
}

static void add_details(struct strbuf *out, enum level level, const struct figures *f)
{
    const struct health *h = &f->health;

    for (int i = 0; i < HEALTH_RULES && level != LEVEL_OK; i++) {
        int rule = h->ranking[i];
        const struct health_finding *found = &h->findings[rule];

        if (rule != h->reason && !health_is_cause(h, rule))
            continue;
        add_line(out, level_names[found->level], found->text);
        add_line(out, "See", health_guide(f, rule).text);
    }
    for (int i = 0; i < h->notes.count; i++)
        if (note_rules[h->notes.items[i].kind].is_doubt)
            add_line(out, "Note", h->notes.items[i].text);
    if (level != LEVEL_OK && f->settings->contact)
        add_line(out, "Who helps", f->settings->contact);
}

static void write_block(struct json_writer *w, const char *text)
{
    json_begin_object(w, NULL);
    json_string(w, "type", "section");
    json_begin_object(w, "text");
    json_string(w, "type", "plain_text");
    json_string(w, "text", text);
    json_bool(w, "emoji", false);
    json_end_object(w);
    json_end_object(w);
}

void chat_message_write(const struct announcement *a, const struct figures *f, const char *host,
                        int missed, struct strbuf *out)
{
    static const char *const signs[LEVELS] = {"🟢", "⚪", "🟡", "🔴"};
    struct json_writer w = json_writer_on(out);
    LOCAL_STRBUF name = {0};
    LOCAL_STRBUF change = {0};
    LOCAL_STRBUF details = {0};
    LOCAL_STRBUF headline = {0};
    LOCAL_STRBUF markdown = {0};

    add_flow_name(&name, f, host);
    add_change(&change, a, missed);
    add_details(&details, a->level, f);
    strbuf_addf(&headline, "%s %s%s", signs[a->level], name.data, change.data);
    strbuf_addf(&markdown, "%s `%s`%s", signs[a->level], name.data, change.data);
    if (details.len)
        strbuf_addf(&markdown, "\n```\n%s\n```", details.data);

    json_begin_object(&w, NULL);
    json_string(&w, "text", markdown.data);
    json_begin_array(&w, "blocks");
    write_block(&w, headline.data);
    if (details.len)
        write_block(&w, details.data);
    json_end_array(&w);
    json_bool(&w, "unfurl_links", false);
    json_bool(&w, "unfurl_media", false);
    json_string(&w, "verdict", level_names[a->level]);
    json_string(&w, "previous_verdict", level_names[a->previous]);
    json_end_object(&w);
}
