#include "producer/redrive/redrive_condition.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "record/letters/cause.h"

#define VALUE_SIZE 1100 /* a header's text has at most 1 KiB */

/* These names are stored in commits. A dead letter meets the condition if it
 *
 *   reason:REASON       has this dlq.reason; OTHER means any unknown reason
 *   topic:TOPIC         came from this topic, which did not exist when it was to be sent
 *   replays:COUNT       has this dlq.replay-count
 *   other-groups        belongs to another consumer group
 *   group:NAME          belongs to this consumer group
 *   foreign             was written by another program
 *   not-text:TEXT       lacks this text in its cause and its error
 *   not-cause:TEXT      lacks it in the first line of its raw error (STORED BY 0.4.0)
 *   other-cause:TEXT    has another cause than exactly this text
 *   other-summary:TEXT  has neither this summary nor this key of a summary
 *   dismissed:MS        had been dismissed at this time, in milliseconds since 1970
 *   outdated:MS         was outdated at this time
 *   unsent:...          has no send in the files of actions that counts for this group and its
 *                       service; see redrive_conditions_seal */
static const char *const names[REDRIVE_CONDITIONS] = {
    [REDRIVE_IF_REASON] = "reason",
    [REDRIVE_IF_TOPIC] = "topic",
    [REDRIVE_IF_REPLAYS] = "replays",
    [REDRIVE_IF_OTHER_GROUP] = "other-groups",
    [REDRIVE_IF_FOREIGN] = "foreign",
    [REDRIVE_IF_GROUP] = "group",
    [REDRIVE_IF_NOT_CAUSE] = "not-text",
    [REDRIVE_IF_NOT_FIRST_LINE] = "not-cause",
    [REDRIVE_IF_DISMISSED] = "dismissed",
    [REDRIVE_IF_OUTDATED] = "outdated",
    [REDRIVE_IF_OTHER_CAUSE] = "other-cause",
    [REDRIVE_IF_UNSENT] = "unsent",
    [REDRIVE_IF_OTHER_SUMMARY] = "other-summary",
};

static const char *or_empty(const char *text)
{
    return text ? text : "";
}

/* Returns REDRIVE_CONDITIONS if the text begins with no known condition. */
static enum redrive_condition kind_of(const char *text)
{
    size_t len = strcspn(text, ":&");
    enum redrive_condition kind = 0;

    while (kind < REDRIVE_CONDITIONS &&
           (strlen(names[kind]) != len || memcmp(names[kind], text, len) != 0))
        kind++;
    return kind;
}

/* ---- writing ---- */

/* Writes a text as the query of a URL does. */
static void add_value(const char *text, struct strbuf *out)
{
    static const char plain[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-#:,";

    strbuf_addc(out, ':');
    for (text = or_empty(text); *text; text++) {
        if (strchr(plain, *text) || *text == ' ')
            strbuf_addc(out, *text == ' ' ? '+' : *text);
        else
            strbuf_addf(out, "%%%02X", (unsigned char)*text);
    }
}

void redrive_condition_write(enum redrive_condition kind, const struct redrive_traits *traits,
                             const char *cause, struct strbuf *out)
{
    strbuf_adds(out, names[kind]);
    switch (kind) {
    case REDRIVE_IF_REASON:
        add_value(record_reason_name(traits->reason), out);
        break;
    case REDRIVE_IF_TOPIC:
        add_value(traits->topic, out);
        break;
    case REDRIVE_IF_REPLAYS:
        strbuf_addf(out, ":%" PRId64, traits->replays);
        break;
    case REDRIVE_IF_GROUP:
        add_value(traits->group, out);
        break;
    case REDRIVE_IF_NOT_CAUSE:
    case REDRIVE_IF_NOT_FIRST_LINE:
    case REDRIVE_IF_OTHER_CAUSE:
    case REDRIVE_IF_OTHER_SUMMARY:
        add_value(cause, out);
        break;
    case REDRIVE_IF_DISMISSED:
        strbuf_addf(out, ":%" PRId64, traits->dismissals->newest_ms);
        break;
    case REDRIVE_IF_OUTDATED:
        strbuf_addf(out, ":%" PRId64, traits->journal_ms);
        break;
    case REDRIVE_IF_OTHER_GROUP:
    case REDRIVE_IF_FOREIGN:
    case REDRIVE_IF_UNSENT:
    case REDRIVE_CONDITIONS:
        break;
    }
}

static bool has_condition(const char *conditions, const char *one, size_t one_len)
{
    for (size_t len; *conditions; conditions += len + (conditions[len] == '&')) {
        len = strcspn(conditions, "&");
        if (len == one_len && memcmp(conditions, one, len) == 0)
            return true;
    }
    return false;
}

void redrive_conditions_add(struct strbuf *conditions, const char *more)
{
    for (size_t len; *more; more += len + (more[len] == '&')) {
        len = strcspn(more, "&");
        if (has_condition(strbuf_text(conditions), more, len))
            continue;
        strbuf_adds(conditions, conditions->len > 0 ? "&" : "");
        strbuf_add(conditions, more, len);
    }
}

void redrive_conditions_remove(struct strbuf *conditions, enum redrive_condition kind)
{
    char *all = strbuf_take(conditions);
    char *rest = all;

    for (const char *one; (one = strsep(&rest, "&"));)
        if (kind_of(one) != kind)
            redrive_conditions_add(conditions, one);
    free(all);
}

void redrive_conditions_seal(struct strbuf *conditions, const struct redrive_sends *sends,
                             int64_t first)
{
    const char *last = strrchr(strbuf_text(conditions), '&');

    if (sends && strcmp(last ? last + 1 : strbuf_text(conditions), names[REDRIVE_IF_UNSENT]) == 0)
        strbuf_addf(conditions, ":%" PRId64 ",%zu,%" PRId64,
                    sends->count > 0 ? sends->items[sends->count - 1] : 0, sends->count, first);
}

/* ---- judging ---- */

/* A recreated topic has the same places again, so the dead letter must be older than its
 * dismissal. */
bool redrive_is_dismissed(const struct redrive_traits *traits, int64_t at_ms)
{
    const struct action *d;

    if (!traits->dismissals || traits->dismissals->lines.count == 0)
        return false;
    d = dismissals_of_dead_letter(traits->dismissals, traits->place, at_ms);
    if (!d && traits->original_place) /* after a crash, a record may have a second dead letter */
        d = dismissals_of_record(traits->dismissals, traits->original_place, traits->group, at_ms);
    return d && traits->timestamp_ms <= MAX(d->at_ms, d->failed_ms);
}

static void read_value(const char *text, size_t len, char out[VALUE_SIZE])
{
    size_t n = 0;

    for (size_t i = 0; i < len && n < VALUE_SIZE - 1; i++) {
        if (text[i] == '%' && i + 2 < len) {
            out[n++] = (char)strtol((const char[]){text[i + 1], text[i + 2], '\0'}, NULL, 16);
            i += 2;
        } else {
            out[n++] = text[i] == '+' ? ' ' : text[i];
        }
    }
    out[n] = '\0';
}

/* A file that was deleted, cut or restored from a backup lacks sends, even if it has newer ones. */
static bool has_all_sends(const struct redrive_sends *sends, const char *seal)
{
    char *rest;
    int64_t latest_ms = strtoll(seal, &rest, 10);
    uint64_t count = *rest == ',' ? strtoull(rest + 1, NULL, 10) : UINT64_MAX;
    size_t known = 0;

    if (!sends)
        return false;
    for (size_t end = sends->count; known < end;) {
        size_t middle = known + (end - known) / 2;

        if (sends->items[middle] <= latest_ms)
            known = middle + 1;
        else
            end = middle;
    }
    return count == 0 || (known >= count && sends->items[known - 1] == latest_ms);
}

static enum redrive_truth truth(bool holds)
{
    return holds ? REDRIVE_TRUE : REDRIVE_FALSE;
}

static enum redrive_truth judge(enum redrive_condition kind, const char *value,
                                const struct redrive_traits *t)
{
    int64_t number = strtoll(value, NULL, 10);

    switch (kind) {
    case REDRIVE_IF_REASON:
        return truth(strcmp(record_reason_name(t->reason), value) == 0);
    case REDRIVE_IF_TOPIC:
        return truth(strcmp(or_empty(t->topic), value) == 0);
    case REDRIVE_IF_REPLAYS:
        return truth(t->replays == number);
    case REDRIVE_IF_OTHER_GROUP:
        return truth(t->is_other_group);
    case REDRIVE_IF_FOREIGN:
        return truth(t->is_foreign);
    case REDRIVE_IF_GROUP:
        return truth(strcmp(or_empty(t->group), value) == 0);
    case REDRIVE_IF_NOT_CAUSE:
        return truth(!cause_contains(or_empty(t->wording), t->error, value));
    case REDRIVE_IF_NOT_FIRST_LINE:
        return truth(!cause_contains(or_empty(t->first_wording), t->raw_error, value));
    case REDRIVE_IF_OTHER_CAUSE:
        return truth(strcmp(or_empty(t->cause), value) != 0);
    case REDRIVE_IF_OTHER_SUMMARY:
        return truth(strcmp(or_empty(t->summary_key), value) != 0 &&
                     strcmp(or_empty(t->summary), value) != 0);
    case REDRIVE_IF_DISMISSED:
        if (!t->dismissals || t->dismissals->newest_ms < number)
            return REDRIVE_UNSURE;
        return truth(redrive_is_dismissed(t, number));
    case REDRIVE_IF_OUTDATED:
        return t->journal_ms ? truth(t->outdated_ms && t->outdated_ms <= number) : REDRIVE_UNSURE;
    case REDRIVE_IF_UNSENT:
        if (t->is_recorded)
            return REDRIVE_FALSE;
        return !*value || has_all_sends(t->sends, value) ? REDRIVE_TRUE : REDRIVE_UNSURE;
    case REDRIVE_CONDITIONS:
        break;
    }
    return REDRIVE_UNSURE; /* a later version has written it */
}

enum redrive_truth redrive_conditions_hold(const char *conditions,
                                           const struct redrive_traits *traits)
{
    enum redrive_truth all = REDRIVE_TRUE;

    for (size_t len; *conditions && all; conditions += len + (conditions[len] == '&')) {
        size_t name_len = strcspn(conditions, ":&");
        size_t value_at = name_len + (conditions[name_len] == ':');
        enum redrive_truth one;
        char value[VALUE_SIZE];

        len = strcspn(conditions, "&");
        read_value(conditions + value_at, len - value_at, value);
        one = judge(kind_of(conditions), value, traits);
        all = MIN(all, one);
    }
    return all;
}
