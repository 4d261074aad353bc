/* producer --init */

#include "options.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/stop.h"
#include "kafka/client/kafka_admin.h"
#include "kafka/onlooker/action_topic.h"
#include "text/plural.h"
#include "text/format.h"

/* Prints the state of the topics. A missing dead letter topic is no failure. */
static int report_topics(const struct kafka_cluster *cluster, bool is_quiet, struct err *e)
{
    for (size_t i = 1; i < cluster->topic_count; i++)
        if (cluster->topics[i].refusal.kind != ERR_NONE)
            fprintf(stderr, "producer: continuing without the dead letter topic: %s\n",
                    cluster->topics[i].refusal.text);
    *e = cluster->topics[0].refusal;
    if (e->kind != ERR_NONE)
        return -1;
    for (size_t i = 0; i < cluster->topic_count && !is_quiet; i++) {
        const struct kafka_topic_state *t = &cluster->topics[i];

        if (t->refusal.kind != ERR_NONE)
            printf("topic %s: missing, it could not be created\n", t->name);
        else if (t->partitions == 0)
            printf("topic %s: missing (kafka.create_topics is false)\n", t->name);
        else
            printf("topic %s: %s, %d partition%s%s\n", t->name,
                   t->was_created ? "created" : "exists", t->partitions, PLURAL_S(t->partitions),
                   t->replicas > 1 ? format_text(", %d replicas", t->replicas).text : "");
    }
    return 0;
}

/* No tracker with that setting starts without this topic, so here its lack is a failure. */
static int prepare_actions(const struct config *cfg, bool is_quiet, struct err *e)
{
    struct err why = {0};
    int created;

    if (!*cfg->tracker.actions_topic || config_is_trace(cfg))
        return 0;
    created = action_topic_prepare(cfg, &why);
    if (created < 0)
        return err_set(e, ERR_RUNTIME, "tracker.actions_topic: %s", why.text);
    if (!is_quiet)
        printf("topic %s: %s\n", cfg->tracker.actions_topic,
               created ? "created, 1 partition" : "exists");
    return 0;
}

int init_run(const struct config *cfg, const struct options *o, const struct log *log,
             struct err *e)
{
    struct kafka_admin *admin = kafka_admin_open(cfg, log, e);
    struct kafka_cluster cluster;
    int rc;

    if (!admin)
        return -1;
    rc = kafka_admin_reach(admin, o->timeout_ms, false, &cluster, e);
    kafka_admin_close(admin);
    if (rc == 0)
        return report_topics(&cluster, o->quiet, e) < 0 ? -1 : prepare_actions(cfg, o->quiet, e);
    if (stop_count() > 0)
        return err_wrap(e, "%s: stopped", cfg->kafka.broker);
    return err_wrap(e, "%s within %" PRId64 " ms", cfg->kafka.broker, o->timeout_ms);
}
