#include "record/actions/directives.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"

#define ERROR_SIZE 400 /* a record's error also needs room for "may be booked" */

void directives_release(struct directives *d)
{
    directives_reset(d);
    directives_take_news(d);
}

/* Returns false if the action names no record of our topic. */
static bool read_record(const struct directives *d, const struct action *a,
                        struct directive_record *out)
{
    size_t len = strlen(d->topic);

    if (strncmp(a->record, d->topic, len) != 0)
        return false;
    out->timestamp_ms = a->record_ms;
    /* NOLINTNEXTLINE(cert-err34-c): a number that overflows names no record */
    return sscanf(a->record + len, "/%" SCNd64 " @%" SCNd64, &out->partition, &out->offset) == 2;
}

/* Thousands of records are often given up with the same error. */
static const char *keep_error(struct directives *d, const char *cause)
{
    char error[ERROR_SIZE] = ACTION_GIVEN_UP_ERROR;
    size_t len;

    if (cause && *cause)
        snprintf(error, sizeof(error), ACTION_BEFORE_CAUSE "%s", cause);
    utf8_trim(error);
    len = strlen(error);
    return memcpy(hash_table_get(&d->errors, error, len, len + 1), error, len);
}

static void add_give_up(struct directives *d, struct directive_record record, const char *cause)
{
    const char **error = hash_table_get(&d->given_up, &record, sizeof(record), sizeof(*error));

    *error = keep_error(d, cause);
    d->gives_up_more = true;
}

static void add_pause(struct directives *d, const struct action *a)
{
    d->pause.since_ms = a->at_ms;
    d->pause.until_ms = MIN(a->until_ms, a->at_ms + ACTION_PAUSE_MAX_MS);
    utf8_copy(d->pause.by, sizeof(d->pause.by), a->by ? a->by : "");
    utf8_copy(d->pause.note, sizeof(d->pause.note), a->note ? a->note : "");
}

static void add_retry(struct directives *d, const struct directive_record *record)
{
    if (record)
        hash_table_get(&d->retried, record, sizeof(*record), 1);
    else
        d->retries_all = true;
}

void directives_add(struct directives *d, const struct action *a, int64_t old_to_ms)
{
    struct directive_record record = {0};

    if (!action_is_for_tracker(a->kind) || strcmp(a->group, d->group) != 0)
        return;
    d->newest_ms = MAX(d->newest_ms, a->at_ms);
    d->has_news = true;
    if (a->record && !read_record(d, a, &record))
        return;
    if (a->kind == ACTION_GIVEN_UP)
        add_give_up(d, record, a->cause);
    if (a->kind == ACTION_RETRIED)
        d->newest_retry_ms = MAX(d->newest_retry_ms, a->at_ms);
    if (a->kind == ACTION_RETRIED && a->at_ms > old_to_ms)
        add_retry(d, a->record ? &record : NULL);
    if (action_is_order_rule(a->kind) && strcmp(a->topic, d->topic) == 0)
        order_rules_add(&d->orders, a);
    if (a->kind == ACTION_PAUSED)
        add_pause(d, a);
    if (a->kind == ACTION_RESUMED)
        d->pause = (struct pause_report){0};
}

void directives_reset(struct directives *d)
{
    hash_table_release(&d->given_up);
    hash_table_release(&d->errors);
    order_rules_release(&d->orders);
    d->pause = (struct pause_report){0};
    d->newest_ms = 0;
}

void directives_take_news(struct directives *d)
{
    hash_table_release(&d->retried);
    d->retries_all = false;
    d->gives_up_more = false;
    d->has_news = false;
}

const char *directives_find_give_up(const struct directives *d, struct directive_record record)
{
    const char *const *error = NULL;

    if (d->given_up.count > 0)
        error = hash_table_find(&d->given_up, &record, sizeof(record));
    return error ? *error : NULL;
}

bool directives_has_retry(const struct directives *d, struct directive_record record)
{
    return d->retries_all || hash_table_find(&d->retried, &record, sizeof(record));
}
