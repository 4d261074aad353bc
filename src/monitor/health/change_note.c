#include "monitor/health/change_note.h"

#include <ctype.h>
#include <string.h>

#include "text/format.h"

#define NAMED_STATUSES_MAX 5 /* of one topic */
#define NAMED_BYTES_MAX    60
#define TOPICS_BYTES_MAX   120 /* of the names of further topics */

bool change_note_is_flood(const struct shop_change *c)
{
    return c->new_on_topic > NAMED_STATUSES_MAX;
}

/* With a wrong status_path, the statuses may be ids, addresses or the names of customers. Then
 * there are soon many of them, but the first ones must not be shown either. */
static bool may_be_named(const struct shop_change *c)
{
    if (change_note_is_flood(c) || strlen(c->status) > NAMED_BYTES_MAX)
        return false;
    for (const char *at = c->status; *at; at++) {
        bool is_version = at > c->status && tolower((unsigned char)at[-1]) == 'v' && !at[1];
        bool is_surname =
            *at == ' ' && isupper((unsigned char)at[1]) && !isupper((unsigned char)at[2]);

        if (*at == '@' || is_surname || (isdigit((unsigned char)*at) && !is_version))
            return false;
    }
    return true;
}

static void add_new_status(const struct shop_change *c, struct strbuf *out)
{
    if (strcmp(c->status, c->topic) == 0)
        strbuf_addf(out, "the topic %.100s now has records without a status", c->topic);
    else if (may_be_named(c))
        strbuf_addf(out, "the status \"%s\" is new on %.100s%s", c->status, c->topic,
                    c->is_held ? ", and does not count as final yet" : "");
    else
        strbuf_addf(out, "the topic %.100s has a new status", c->topic);
}

void change_note_add_what(enum change_kind kind, const struct shop_change *c, struct strbuf *out)
{
    if (kind == CHANGE_NEW_STATUS)
        add_new_status(c, out);
    else if (kind == CHANGE_LOST_STATUS)
        strbuf_addf(out, "the records of %.100s no longer have a status", c->topic);
    else if (*c->service)
        strbuf_addf(out, "the service %.60s reads the new topic %.100s, which is not traced",
                    c->service, c->topic);
    else
        strbuf_addf(out, "the new topic %.100s is named like %.60s, but is not traced", c->topic,
                    c->namesake);
}

const char *change_note_repair(enum change_kind kind, const struct shop_change *c)
{
    if (kind == CHANGE_NEW_TOPIC)
        return "add it to trace.topics and restart the trace, or add it to trace.ignore_topics";
    if (kind == CHANGE_LOST_STATUS)
        return "correct the topic's status_path and restart the trace";
    if (strcmp(c->status, c->topic) == 0 || change_note_is_flood(c))
        return "check the topic's status_path and ";
    return "check it with ";
}

/* No command lists the new topics, so the note names as many as fit. */
static void add_further_topics(const struct shop_changes *changes, struct strbuf *out)
{
    size_t end = out->len + TOPICS_BYTES_MAX;
    size_t named = 1;

    for (; named < shop_changes_kept(changes, CHANGE_NEW_TOPIC); named++) {
        const char *topic = changes->kept[CHANGE_NEW_TOPIC][named].topic;

        if (out->len + strlen(topic) > end)
            break;
        strbuf_addf(out, "%s%s", named == 1 ? ": " : ", ", topic);
    }
    if (named > 1 && named < changes->counts[CHANGE_NEW_TOPIC])
        strbuf_adds(out, ", ...");
}

const char *change_note_add_all(const struct shop_changes *changes, struct strbuf *out,
                                struct strbuf *rest)
{
    const char *repair = NULL;
    const char *gap = "";

    for (enum change_kind kind = 0; kind < CHANGE_KINDS; kind++) {
        const struct shop_change *first = &changes->kept[kind][0];
        size_t count = changes->counts[kind];
        size_t begin = out->len + strlen(gap);

        if (count == 0)
            continue;
        strbuf_adds(out, gap);
        change_note_add_what(kind, first, out);
        out->data[begin] = (char)toupper((unsigned char)out->data[begin]);
        if (count > 1) {
            strbuf_addf(out, " (and %s more", format_count((int64_t)count - 1).text);
            if (kind == CHANGE_NEW_TOPIC)
                add_further_topics(changes, out);
            strbuf_addc(out, ')');
        }
        gap = ". ";
        if (kind == CHANGE_NEW_STATUS) {
            repair = change_note_repair(kind, first);
            out = rest;
        } else {
            strbuf_addf(out, "; %s", change_note_repair(kind, first));
        }
    }
    return repair;
}
