/* producer: sends orders to the topic, or redrives dead letters. This file starts the parts. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "base/err.h"
#include "base/reaper.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/terminal.h"
#include "journal/log_file.h"
#include "kafka/kafka_admin.h"
#include "kafka/kafka_conf.h"
#include "options.h"
#include "text/plural.h"

/* ---- --init ---- */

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
            printf("topic %s: %s, %d partition%s\n", t->name, t->was_created ? "created" : "exists",
                   t->partitions, PLURAL_S(t->partitions));
    }
    return 0;
}

/* Creates missing topics, then checks that their leaders can be reached. Returns 0 or -1. */
static int run_init(const struct config *cfg, const struct options *o, const struct log *log,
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
        return report_topics(&cluster, o->quiet, e);
    if (stop_count() > 0)
        return err_wrap(e, "%s: stopped", cfg->kafka.broker);
    return err_wrap(e, "%s within %" PRId64 " ms", cfg->kafka.broker, o->timeout_ms);
}

/* The topics of a trace belong to other people. */
static int check_trace(struct config *cfg, const struct options *o, struct err *e)
{
    if (!config_is_trace(cfg) || o->init)
        return 0;
    if (!config_is_set(cfg, "kafka.topic"))
        return err_set(e, ERR_USAGE,
                       "these are the settings of a trace, so nothing was written; %s",
                       o->input ? "name the topic with -s kafka.topic=TOPIC, or correct a refused "
                                  "record with --redrive --ask --order ID --edit"
                                : "add --redrive to send dead letters again, or set kafka.topic to "
                                  "send made-up orders");
    if (o->input)
        cfg->kafka.create_topics = false;
    return 0;
}

static int run(struct config *cfg, const struct options *o, struct err *e)
{
    struct log_file *file =
        log_file_open(&(struct log_file_options){.is_plain = true,
                                                 .clears_line = isatty(STDERR_FILENO),
                                                 .service = "producer",
                                                 .env = cfg->app.env,
                                                 .level = cfg->app.log_level,
                                                 .clock = clock_system()},
                      e);
    struct log log = log_file_port(file);
    int status;

    kafka_conf_review(cfg, false, &log);
    if (o->redrive)
        status = redrive_run(cfg, o, &log, e);
    else if (check_trace(cfg, o, e) < 0)
        status = -1;
    else
        status = o->init ? run_init(cfg, o, &log, e) : send_run(cfg, o, &log, e);
    log_file_close(file);
    return status;
}

int main(int argc, char **argv)
{
    static struct config cfg; /* never released: a thread that waits for Kafka may still read it */
    struct options o;
    struct err e = {0};
    enum args_result args;
    int status;

    reaper_begin();
    standard_hold();
    terminal_guard();
    stop_begin();
    args = options_read(argc, argv, &o, &cfg, &e);
    status = args == ARGS_FAILED ? -1 : 0;
    if (args == ARGS_RUN) {
        stop_install();
        status = run(&cfg, &o, &e);
    }
    selection_args_release(&o.selecting);
    free(o.events.items);
    if (status < 0) {
        fprintf(stderr, "producer: %s\n", e.text);
        status = err_exit_status(&e);
    }
    return async_call_exit(status);
}
