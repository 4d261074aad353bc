#include "sharing.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/stop.h"
#include "base/utf8.h"
#include "journal/folder/journal_folder.h"
#include "journal/state_file.h"
#include "kafka/client/kafka_topic_id.h"
#include "record/log/log_event.h"
#include "tracker/relay/adoption.h"

#define IDLE_MS  200
#define CLOSE_MS 1500 /* for each of two rounds */

/* ---- the files ---- */

static struct relay_state state_of(const struct config *cfg, const char *cluster)
{
    struct relay_state s = {.role = cfg->watched ? ROLE_WATCHER : ROLE_MEMBER};

    utf8_copy(s.actions_topic, sizeof(s.actions_topic), cfg->tracker.actions_topic);
    utf8_copy(s.topic, sizeof(s.topic), cfg->kafka.topic);
    utf8_copy(s.group, sizeof(s.group), cfg->watched ? cfg->watched : cfg->kafka.consumer_group);
    utf8_copy(s.cluster, sizeof(s.cluster), cluster);
    return s;
}

void sharing_note_origin(struct sharing *s, const struct config *cfg)
{
    [[gnu::cleanup(checkpoint_release)]] struct checkpoint former = {0};

    if (!*cfg->tracker.actions_topic)
        return;
    kafka_topic_id_set_apart(cfg->tracker.actions_topic);
    if (state_file_read(cfg->tracker.events_file, &former, NULL) <= 0)
        return;
    s->state = state_of(cfg, former.cluster_id);
    if (former.group && strcmp(former.group, cfg->kafka.consumer_group) != 0)
        utf8_copy(s->state.group, sizeof(s->state.group), former.group);
}

/* A full disk must not end the tracker. The courier, or else the next start, writes it again. */
static void save(const struct session *session, const struct relay_state *state)
{
    struct err why = {0};

    if (relay_file_write(session->cfg->tracker.events_file, state, &why) < 0)
        log_plain(&session->files.log, EVENT_RELAY_NOT_SAVED, why.text);
}

static int adopt(struct sharing *s, const struct session *session, const char *cluster,
                 struct err *e)
{
    const char *journal = session->cfg->tracker.events_file;
    const struct relay_state now = state_of(session->cfg, cluster);

    if (adoption_apply(&s->state, &now, journal, clock_wall_ms(clock_system()), &session->files.log,
                       e) < 0)
        return -1;
    save(session, &s->state);
    return 0;
}

/* The positions stay, so that no erased line returns if the setting does. */
static void leave_files(const struct session *session)
{
    struct relay_state stored;

    relay_file_read(session->cfg->tracker.events_file, &stored, NULL);
    if (stored.role == ROLE_ALONE)
        return;
    stored.role = ROLE_ALONE;
    save(session, &stored);
}

int sharing_claim_files(struct sharing *s, const struct session *session, struct err *e)
{
    const char *journal = session->cfg->tracker.events_file;
    LOCAL_STRBUF path = {0};
    struct relay_state stored;
    struct err why = {0};

    if (!*session->cfg->tracker.actions_topic) {
        leave_files(session);
        return 0;
    }
    if (relay_file_read(journal, &stored, &why) > 0)
        s->state = stored;
    else if (why.kind != ERR_NONE)
        log_with(&session->files.log, EVENT_RELAY_RESET, why.text,
                 LOG_TEXT("path", side_file_path(journal, SIDE_RELAY, &path)));
    return adopt(s, session, "", e);
}

/* ---- rounds ---- */

int sharing_open(struct sharing *s, const struct session *session, const char *cluster,
                 struct err *e)
{
    const struct config *cfg = session->cfg;

    if (!*cfg->tracker.actions_topic)
        return 0;
    if (adopt(s, session, cluster, e) < 0)
        return -1;
    s->wake_fd = session->wake_fd;
    s->topic = action_topic_new(cfg);
    s->relay = mem_alloc(sizeof(*s->relay));
    relay_init(s->relay, cfg->tracker.events_file, &s->state, action_topic_port(s->topic),
               clock_system(), &session->files.log);
    return 0;
}

static void run_round(void *courier)
{
    courier_run_round(courier);
}

void sharing_begin_round(struct sharing *s, const struct member_status *flow)
{
    relay_begin_round(s->relay, flow);
    s->round = async_call_begin(run_round, &s->relay->courier, s->wake_fd);
}

bool sharing_poll(struct sharing *s)
{
    if (!s->relay)
        return false;
    if (s->round && async_call_is_over(&s->round, 0)) {
        relay_end_round(s->relay);
        s->due_ms = s->relay->courier.is_idle ? clock_now_ms() + IDLE_MS : 0;
    }
    return !s->round && clock_now_ms() >= s->due_ms;
}

int sharing_await_actions(struct sharing *s, struct session *session, struct err *e)
{
    if (!s->relay || s->relay->role != ROLE_MEMBER)
        return 1;
    while (stop_count() == 0) {
        bool is_due = sharing_poll(s);

        if (s->relay->has_read)
            return 1;
        if (s->relay->report.failing_ms > 0 && session->options->drain)
            return err_set(e, ERR_RUNTIME, "tracker.actions_topic: %s", s->relay->report.error);
        if (is_due)
            sharing_begin_round(s, NULL);
        files_check(&session->files);
        stop_wait(s->wake_fd, -1, IDLE_MS);
    }
    return 0;
}

void sharing_await_statuses(struct sharing *s)
{
    if (!s->relay || s->relay->role != ROLE_WATCHER)
        return;
    while (stop_count() == 0) {
        bool is_due = sharing_poll(s);

        if (s->relay->has_read || s->relay->report.failing_ms > 0)
            return;
        if (is_due)
            sharing_begin_round(s, NULL);
        stop_wait(s->wake_fd, -1, IDLE_MS);
    }
}

/* The last status says that the tracker holds no orders any more. */
void sharing_close(struct sharing *s)
{
    struct member_status last;

    if (!s->relay || (s->round && !async_call_end(s->round, CLOSE_MS)))
        return;
    last = s->relay->status;
    last.hold = (struct hold){0};
    *last.member = '\0';
    s->relay->courier.is_last = true;
    sharing_begin_round(s, *last.tracker ? &last : NULL);
    if (!async_call_end(s->round, CLOSE_MS))
        return;
    relay_release(s->relay);
    free(s->relay);
    action_topic_free(s->topic);
}
