/* Alarms quote what orders and handlers have said, and that must not mention people, or become a
 * link or markup. Each chat needs other means for that:
 *
 *   Slack        shows "blocks" instead of "text", and does not interpret a block of plain_text.
 *   Mattermost   gets Slack's body, ignores the blocks, and reads "text" as Markdown. It finds no
 *                mention and no link in code, so the title, the lines and the name are code.
 *   Google Chat  gets code, too. It refuses a member that it does not know.
 *   Discord      gets code, and "allowed_mentions" turns all mentions off.
 *   Teams        gets an Adaptive Card. A TextRun has no Markdown, but it expands {{DATE(...)}}.
 *
 * Some chats replace <!channel>, <users/all> and <address|label> even in code, and a backtick would
 * end the code. These three characters are therefore replaced by similar ones. */

#include "monitor/notify/chat_body.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/regex.h"
#include "base/utf8.h"
#include "monitor/health/health.h"

/* Slack takes 3,000 characters in a block and 50 blocks. Mattermost splits a text at 4,000
 * characters, also in code. Teams takes 28 KB, counted in UTF-16, and Google Chat 32,000 bytes. */
#define ROOM         3000
#define DISCORD_ROOM 2000
#define LINES_MAX    20

#define NAME_MAX_BYTES  200
#define TITLE_MAX_BYTES 400
#define TEXT_MAX_BYTES  800
#define LINK_MAX_BYTES  700 /* a longer one would displace its own line */
#define MARKUP_BYTES    32  /* around the title, the footer, or a link with its label */
#define REST_BYTES      64  /* for the line that counts what is left out */

#define FOOTER "The verdict of "

#define DISCORD_SUPPRESS_EMBEDS 4

/* What fits of a message, with harmless texts. */
struct excerpt {
    const struct chat_message *message;
    const char *title, *name;
    ARRAY(struct chat_line) lines;
    struct arena arena;
};

/* ---- what fits ---- */

static const char *make_inert(struct excerpt *x, const char *text, size_t max)
{
    LOCAL_STRBUF printable = {0};
    LOCAL_STRBUF inert = {0};
    char *copy;

    printable_add(&printable, text, strlen(text), max);
    for (const char *p = strbuf_text(&printable); *p; p++) {
        if (*p == '<')
            strbuf_adds(&inert, "‹");
        else if (*p == '>')
            strbuf_adds(&inert, "›");
        else if (*p == '{' && p[1] == '{')
            strbuf_adds(&inert, "{ ");
        else
            strbuf_addc(&inert, *p == '`' ? '\'' : *p);
    }
    if (inert.len > max)
        strbuf_cut(&inert, max);
    copy = arena_strdup(&x->arena, strbuf_text(&inert));
    utf8_trim(copy);
    return copy;
}

static size_t size_of(const struct chat_line *line)
{
    return strlen(line->text) + 1 + (line->link ? strlen(line->link) + MARKUP_BYTES : 0);
}

/* The page has what was left out. It also stands in if no line has a list. */
static void add_rest(struct excerpt *x, int left_out)
{
    struct text_buffer text = format_text("This message has no room for %d more.", left_out);
    bool has_link = false;

    ARRAY_EACH (line, &x->lines)
        has_link = has_link || line->link;
    if (left_out > 0)
        array_add(&x->lines)->text = arena_strdup(&x->arena, text.text);
    if (x->lines.count == 0 && x->message->page_url)
        array_add(&x->lines)->text = "";
    if (x->lines.count > 0 && (left_out > 0 || !has_link)) {
        x->lines.items[x->lines.count - 1].link = x->message->page_url;
        x->lines.items[x->lines.count - 1].link_label = "Open the page";
    }
}

static void take_excerpt(struct excerpt *x, const struct chat_message *m, size_t room)
{
    size_t used = strlen(m->tag) + strlen(m->says) + MARKUP_BYTES + MARKUP_BYTES + REST_BYTES;
    int left_out = 0;

    *x = (struct excerpt){.message = m};
    x->name = make_inert(x, m->name, NAME_MAX_BYTES);
    x->title = make_inert(x, m->title, TITLE_MAX_BYTES);
    used += strlen(x->title) + strlen(x->name);
    used += m->page_url ? strlen(m->page_url) + MARKUP_BYTES : 0;
    ARRAY_EACH (whole, &m->lines) {
        struct chat_line line = *whole;

        line.text = make_inert(x, line.text, TEXT_MAX_BYTES);
        if (line.link && (strlen(line.link) > LINK_MAX_BYTES ||
                          (x->lines.count == 0 && used + size_of(&line) > room)))
            line.link = NULL;
        if (!*line.text && !line.link)
            continue;
        if (left_out > 0 || x->lines.count == LINES_MAX || used + size_of(&line) > room) {
            left_out += line.is_news;
            continue;
        }
        used += size_of(&line);
        *array_add(&x->lines) = line;
    }
    add_rest(x, left_out);
}

/* Joins the lines from `*next` up to one with a link, or to the end. Returns the last of them. */
static const struct chat_line *join_lines(const struct excerpt *x, size_t *next, struct strbuf *out)
{
    const struct chat_line *line;

    strbuf_reset(out);
    do {
        line = &x->lines.items[(*next)++];
        strbuf_addf(out, "%s%s", out->len ? "\n" : "", line->text);
    } while (!line->link && *next < x->lines.count);
    return line;
}

/* ---- text with markup ---- */

static void add_link(const struct chat_line *line, enum chat_format format, struct strbuf *out)
{
    if (format == CHAT_GOOGLE_CHAT)
        strbuf_addf(out, "\n<%s|%s>", line->link, line->link_label);
    else if (format == CHAT_DISCORD)
        strbuf_addf(out, "\n[%s](%s)", line->link_label, line->link);
    else
        strbuf_addf(out, "\n%s: %s", line->link_label, line->link);
}

static void write_markup(struct json_writer *w, const char *key, const struct excerpt *x,
                         enum chat_format format)
{
    LOCAL_STRBUF text = {0};
    LOCAL_STRBUF code = {0};

    strbuf_addf(&text, "%s `%s`%s", x->message->sign, x->title, x->message->tag);
    for (size_t next = 0; next < x->lines.count;) {
        const struct chat_line *last = join_lines(x, &next, &code);

        if (code.len > 0)
            strbuf_addf(&text, "\n```\n%s\n```", code.data);
        if (last->link)
            add_link(last, format, &text);
    }
    strbuf_addf(&text, "\n" FOOTER "`%s`%s", x->name, x->message->says);
    json_string(w, key, text.data);
}

static const char *plain_title(const struct excerpt *x, struct strbuf *out)
{
    strbuf_reset(out);
    strbuf_addf(out, "%s %s%s", x->message->sign, x->title, x->message->tag);
    return out->data;
}

static const char *plain_footer(const struct excerpt *x, struct strbuf *out)
{
    strbuf_reset(out);
    strbuf_addf(out, FOOTER "%s%s", x->name, x->message->says);
    return out->data;
}

static void write_verdicts(struct json_writer *w, const struct chat_message *m)
{
    json_string(w, "verdict", level_names[m->verdict]);
    json_string(w, "previous_verdict", level_names[m->previous_verdict]);
}

/* ---- Slack and Mattermost ---- */

static void write_section(struct json_writer *w, const char *text, bool is_plain)
{
    json_begin_object(w, NULL);
    json_string(w, "type", "section");
    json_begin_object(w, "text");
    json_string(w, "type", is_plain ? "plain_text" : "mrkdwn");
    json_string(w, "text", text);
    if (is_plain)
        json_bool(w, "emoji", false);
    json_end_object(w);
    json_end_object(w);
}

static void write_link_section(struct json_writer *w, const struct chat_line *line)
{
    LOCAL_STRBUF text = {0};

    strbuf_addc(&text, '<');
    for (const char *p = line->link; *p; p++) {
        if (*p == '&')
            strbuf_adds(&text, "&amp;");
        else
            strbuf_addc(&text, *p);
    }
    strbuf_addf(&text, "|%s>", line->link_label);
    write_section(w, text.data, false);
}

static void write_slack(struct json_writer *w, const struct excerpt *x)
{
    LOCAL_STRBUF text = {0};

    write_markup(w, "text", x, CHAT_SLACK);
    json_begin_array(w, "blocks");
    write_section(w, plain_title(x, &text), true);
    for (size_t next = 0; next < x->lines.count;) {
        const struct chat_line *last = join_lines(x, &next, &text);

        if (text.len > 0)
            write_section(w, text.data, true);
        if (last->link)
            write_link_section(w, last);
    }
    write_section(w, plain_footer(x, &text), true);
    json_end_array(w);
    json_bool(w, "unfurl_links", false);
    json_bool(w, "unfurl_media", false);
    write_verdicts(w, x->message);
}

/* ---- Teams ---- */

static void write_run(struct json_writer *w, const char *text, bool is_bold)
{
    json_begin_object(w, NULL);
    json_string(w, "type", "RichTextBlock");
    json_begin_array(w, "inlines");
    json_begin_object(w, NULL);
    json_string(w, "type", "TextRun");
    json_string(w, "text", text);
    if (is_bold)
        json_string(w, "weight", "Bolder");
    json_end_object(w);
    json_end_array(w);
    json_end_object(w);
}

static void write_button(struct json_writer *w, const struct chat_line *line)
{
    json_begin_object(w, NULL);
    json_string(w, "type", "ActionSet");
    json_begin_array(w, "actions");
    json_begin_object(w, NULL);
    json_string(w, "type", "Action.OpenUrl");
    json_string(w, "title", line->link_label);
    json_string(w, "url", line->link);
    json_end_object(w);
    json_end_array(w);
    json_end_object(w);
}

static void write_card(struct json_writer *w, const struct excerpt *x)
{
    LOCAL_STRBUF text = {0};

    json_begin_object(w, "content");
    json_string(w, "$schema", "http://adaptivecards.io/schemas/adaptive-card.json");
    json_string(w, "type", "AdaptiveCard");
    json_string(w, "version", "1.2");
    json_begin_array(w, "body");
    write_run(w, plain_title(x, &text), true);
    ARRAY_EACH (line, &x->lines) {
        if (*line->text)
            write_run(w, line->text, false);
        if (line->link)
            write_button(w, line);
    }
    write_run(w, plain_footer(x, &text), false);
    json_end_array(w);
    json_end_object(w);
}

/* Any workflow has an address like that of Teams, and one of the user's own may read `text` and the
 * verdicts. */
static void write_teams(struct json_writer *w, const struct excerpt *x)
{
    json_string(w, "type", "message");
    json_begin_array(w, "attachments");
    json_begin_object(w, NULL);
    json_string(w, "contentType", "application/vnd.microsoft.card.adaptive");
    json_null(w, "contentUrl");
    write_card(w, x);
    json_end_object(w);
    json_end_array(w);
    write_markup(w, "text", x, CHAT_TEAMS);
    write_verdicts(w, x->message);
}

/* ---- Google Chat and Discord ---- */

static void write_google_chat(struct json_writer *w, const struct excerpt *x)
{
    write_markup(w, "text", x, CHAT_GOOGLE_CHAT);
}

static void write_discord(struct json_writer *w, const struct excerpt *x)
{
    write_markup(w, "content", x, CHAT_DISCORD);
    json_begin_object(w, "allowed_mentions");
    json_begin_array(w, "parse");
    json_end_array(w);
    json_end_object(w);
    json_int(w, "flags", DISCORD_SUPPRESS_EMBEDS);
}

/* ---- all chats ---- */

#define HOST(name) "^https?://([a-z0-9-]+\\.)*" name "(:[0-9]+)?/"
#define TEAMS_HOSTS                                                      \
    "(logic\\.azure\\.com|logic\\.azure\\.us|api\\.powerplatform\\.com|" \
    "powerautomate\\.com|flow\\.microsoft\\.com)"

static const struct {
    const char *url; /* a regular expression for its webhooks */
    void (*write)(struct json_writer *w, const struct excerpt *x);
} chats[] = {
    /* Discord takes Slack's body at an address of its own. */
    [CHAT_SLACK] = {"^[^?]*/slack/?(\\?|$)", write_slack},
    [CHAT_TEAMS] = {HOST(TEAMS_HOSTS), write_teams},
    [CHAT_GOOGLE_CHAT] = {HOST("chat\\.googleapis\\.com"), write_google_chat},
    [CHAT_DISCORD] = {HOST("discord(app)?\\.com"), write_discord},
};

enum chat_format chat_body_format(enum chat_format setting, const char *url)
{
    if (setting != CHAT_AUTO)
        return setting;
    for (enum chat_format format = CHAT_SLACK; format <= CHAT_DISCORD; format++)
        if (regex_matches(url, chats[format].url, NULL, 0))
            return format;
    return CHAT_SLACK;
}

/* In bytes, for the title, the lines, their links and the footer. Discord refuses a longer text in
 * Slack's body, too. */
static size_t room_of(enum chat_format format, const char *url)
{
    bool is_discord =
        format == CHAT_DISCORD || regex_matches(url, chats[CHAT_DISCORD].url, NULL, 0);

    return is_discord ? DISCORD_ROOM : ROOM;
}

void chat_body_write(const struct chat_message *m, enum chat_format format, const char *url,
                     struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);
    struct excerpt x;

    assert(format != CHAT_AUTO);
    take_excerpt(&x, m, room_of(format, url));
    json_begin_object(&w, NULL);
    chats[format].write(&w, &x);
    json_end_object(&w);
    free(x.lines.items);
    arena_release(&x.arena);
}
