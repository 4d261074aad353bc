#include "tracker/relay/adoption.h"

#include <string.h>

#include "journal/folder/journal_folder.h"
#include "record/log/log_event.h"
#include "tracker/relay/outbox.h"

static bool is_other(const char *before, const char *now)
{
    return *before && *now && strcmp(before, now) != 0;
}

/* Returns why the existing actions are not for this group, or NULL. */
static const char *find_objection(const struct relay_state *before, const struct relay_state *now)
{
    if (is_other(before->cluster, now->cluster))
        return "the tracker's files come from another cluster, so their actions are not sent to "
               "tracker.actions_topic";
    if (is_other(before->group, now->group))
        return "the tracker's files come from another group, so their actions are not sent to "
               "tracker.actions_topic";
    if (is_other(before->topic, now->topic))
        return "the tracker's files come from another topic, so their actions are not sent to "
               "tracker.actions_topic";
    return NULL;
}

int adoption_apply(struct relay_state *s, const struct relay_state *now, const char *journal,
                   int64_t wall_ms, const struct log *log, struct err *e)
{
    const struct relay_state before = *s;
    const char *objection = find_objection(&before, now);
    LOCAL_STRBUF path = {0};

    *s = *now;
    if (!*now->cluster)
        memcpy(s->cluster, before.cluster, sizeof(s->cluster));
    if (objection) {
        log_with(log, EVENT_RELAY_RESET, objection,
                 LOG_TEXT("path", side_file_path(journal, SIDE_RELAY, &path)));
        return outbox_skip_all(journal, s, wall_ms, e);
    }
    memcpy(s->sent, before.sent, sizeof(s->sent));
    if (is_other(before.actions_topic, now->actions_topic)) {
        s->recreated_ms = wall_ms; /* it lacks the earlier actions just as well */
        return 0;
    }
    s->read = before.read;
    s->is_complete = before.is_complete;
    s->recreated_ms = before.recreated_ms;
    return 0;
}
