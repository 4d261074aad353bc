#include "record/log/watch_report.h"

#include <string.h>

#include "base/json_doc.h"
#include "record/log/log_member.h"

static const char *const state_names[] = {
    [GROUP_KEEPS_UP] = "keeps_up", [GROUP_SILENT] = "silent", [GROUP_STUCK] = "stuck"};

static void write_text(struct json_writer *w, const char *key, const char *text)
{
    json_text(w, key, *text ? text : NULL);
}

void watch_report_write(const struct watch_report *r, struct json_writer *w)
{
    json_begin_object(w, "watched");
    json_string(w, "state", state_names[r->state]);
    json_known(w, "since_ms", r->since_ms ? r->since_ms : -1);
    write_text(w, "why", r->why);
    if (r->is_blind)
        json_bool(w, "blind", true);
    if (r->deserted_ms)
        json_int(w, "no_tracker_since_ms", r->deserted_ms);
    write_text(w, "refusals_unknown", r->refusals_unknown);
    write_text(w, "lines_missing", r->lines_missing);
    json_int(w, "late_dead_letters", r->late_count);
    json_known(w, "late_first_ms", r->late_count ? r->late_first_ms : -1);
    json_known(w, "late_last_ms", r->late_count ? r->late_last_ms : -1);
    json_end_object(w);
}

static int64_t read_number(const cJSON *object, const char *key)
{
    int64_t number = json_doc_integer(json_doc_get(object, key), 0);

    return number > 0 ? number : 0;
}

bool watch_report_read(struct watch_report *r, const struct cJSON *metadata)
{
    const cJSON *watched = json_doc_get(metadata, "watched");
    const char *state = json_doc_text(watched, "state");

    if (!state)
        return false;
    *r = (struct watch_report){.since_ms = read_number(watched, "since_ms"),
                               .is_blind = log_member_is_true(watched, "blind"),
                               .deserted_ms = read_number(watched, "no_tracker_since_ms"),
                               .late_count = read_number(watched, "late_dead_letters"),
                               .late_first_ms = read_number(watched, "late_first_ms"),
                               .late_last_ms = read_number(watched, "late_last_ms")};
    for (enum group_state s = GROUP_KEEPS_UP; s <= GROUP_STUCK; s++)
        if (strcmp(state, state_names[s]) == 0)
            r->state = s;
    log_member_copy(watched, "why", r->why, sizeof(r->why));
    log_member_copy(watched, "refusals_unknown", r->refusals_unknown, sizeof(r->refusals_unknown));
    log_member_copy(watched, "lines_missing", r->lines_missing, sizeof(r->lines_missing));
    return true;
}
