#include "bounding.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"
#include "journal/action_file.h"
#include "kafka/onlooker/group_backlog.h"
#include "record/log/log_event.h"

#define SENDER_MS 10000 /* the sender of a rule sends its bounds, too, unless it dies */
#define RETRY_MS  1000
#define CLOSE_MS  1500

struct bounding_job {
    const struct config *cfg;
    ARRAY(struct action) rules;
    struct topic_bounds lanes; /* only their positions, which are ahead of the commits */
    struct arena arena;
    struct strbuf bounds;
    struct err error;
};

/* ---- the other thread ---- */

static int find_bounds(struct bounding_job *job)
{
    struct topic_bounds all = {0};
    int rc = group_backlog_read(job->cfg, job->rules.items[0].group, &all, &job->error);

    ARRAY_EACH (lane, &job->lanes) {
        if ((size_t)lane->partition < all.count) {
            struct rule_bounds *b = &all.items[lane->partition];

            b->position = MAX(b->position, lane->position);
        }
    }
    order_rule_write_bounds(&all, &job->bounds);
    free(all.items);
    return rc;
}

static void run_job(void *bounding_job)
{
    struct bounding_job *job = bounding_job;
    LOCAL_STRBUF lines = {0};

    if (find_bounds(job) < 0)
        return;
    ARRAY_EACH (rule, &job->rules) {
        rule->bounds = strbuf_text(&job->bounds);
        rule->is_received = false; /* so that the other trackers get the line */
        action_write(rule, &lines);
    }
    action_file_append(job->cfg->tracker.events_file, FILE_OF_ACTIONS, &lines, &job->error);
}

/* ---- the flow's thread ---- */

static struct bounding_job *new_job(const struct config *cfg, const struct consume *flow)
{
    struct bounding_job *job = mem_alloc(sizeof(*job));

    *job = (struct bounding_job){.cfg = cfg};
    ARRAY_EACH (rule, &flow->ports.directives->orders.unbounded)
        *array_add(&job->rules) = *action_copy(*rule, &job->arena);
    for (size_t i = 0; !cfg->watched && i < flow->lane_count; i++)
        *array_add(&job->lanes) = (struct rule_bounds){.partition = flow->lanes[i]->partition,
                                                       .position = flow->lanes[i]->expected};
    return job;
}

static void free_job(struct bounding_job *job)
{
    free(job->rules.items);
    free(job->lanes.items);
    arena_release(&job->arena);
    strbuf_release(&job->bounds);
    free(job);
}

/* The bounds hold even if the file has not got them. A run of failures is logged once. */
static void end_job(struct bounding *b, struct consume *flow)
{
    struct bounding_job *job = b->job;
    bool has_bounds = job->rules.items[0].bounds != NULL;

    if (job->error.kind != ERR_NONE && (has_bounds || b->retry_ms == 0))
        log_plain(flow->ports.log, EVENT_ACTIONS_UNBOUNDED, job->error.text);
    for (size_t i = 0; has_bounds && i < job->rules.count; i++)
        directives_add(flow->ports.directives, &job->rules.items[i], 0);
    b->retry_ms = has_bounds ? 0 : flow->env.now_ms + RETRY_MS;
    free_job(job);
    b->job = NULL;
}

static bool is_due(const struct bounding *b, const struct order_rules *rules, int64_t now_ms)
{
    if (now_ms < b->retry_ms)
        return false;
    ARRAY_EACH (rule, &rules->unbounded) {
        if (!(*rule)->is_received || now_ms - b->since_ms >= SENDER_MS)
            return true;
    }
    return false;
}

void bounding_serve(struct bounding *b, const struct session *session, struct consume *flow)
{
    const struct order_rules *rules = &flow->ports.directives->orders;

    if (b->call && !async_call_is_over(&b->call, 0))
        return;
    if (b->job)
        end_job(b, flow);
    if (rules->unbounded.count == 0) {
        *b = (struct bounding){0};
        return;
    }
    if (b->since_ms == 0)
        b->since_ms = flow->env.now_ms;
    if (!is_due(b, rules, flow->env.now_ms))
        return;
    b->job = new_job(session->cfg, flow);
    b->call = async_call_begin(run_job, b->job, session->wake_fd);
    if (!b->call)
        err_set(&b->job->error, ERR_RUNTIME, "no thread can be started");
}

void bounding_close(struct bounding *b)
{
    if (b->call && !async_call_end(b->call, CLOSE_MS))
        return;
    if (b->job)
        free_job(b->job);
}
