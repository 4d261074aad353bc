#include "options.h"

#include <string.h>

#include "kafka/kafka_conf.h"

/* Returns true if the key was set by its own option, not by -s. */
static bool is_set_by(const struct config *cfg, const char *key, const char *origin)
{
    return strcmp(config_origin(cfg, key), origin) == 0;
}

/* What the producer does in this run. */
enum { GENERATE = 1, INPUT = 2, INIT = 4, REDRIVE = 8 };

/* Refuses an option that has no effect in combination with the others. */
static int check_options(const struct options *o, const struct config *cfg, struct err *e)
{
    const struct {
        const char *option;
        bool is_given;
        unsigned modes;     /* where it has an effect */
        const char *needed; /* the options that select these modes, for the error; or NULL */
    } uses[] = {
        {"--count", o->count >= 0, GENERATE | INPUT, NULL},
        {"--interval-ms", is_set_by(cfg, "producer.interval_ms", "flag --interval-ms"),
         GENERATE | INPUT, NULL},
        {"--input", o->input != NULL, INPUT, NULL},
        {"--seed", o->seed >= 0, GENERATE, NULL},
        {"--invalid-rate", is_set_by(cfg, "producer.invalid_rate", "flag --invalid-rate"), GENERATE,
         NULL},
        {"--init", o->init, INIT, NULL},
        {"--timeout-ms", o->timeout_ms >= 0, INIT | REDRIVE, "--init or --redrive"},
        {"--dry-run", o->dry_run, REDRIVE, "--redrive"},
        {"--reason", o->reason != NULL, REDRIVE, "--redrive"},
        {"--order", o->order != NULL, REDRIVE, "--redrive"},
        {"--cause", o->cause != NULL, REDRIVE, "--redrive"},
        {"--exact-cause", o->exact_cause != NULL, REDRIVE, "--redrive"},
        {"--service", o->service != NULL, REDRIVE, "--redrive"},
        {"--to", o->to != NULL, REDRIVE, "--redrive"},
        {"--skip-outdated", o->skip_outdated, REDRIVE, "--redrive"},
        {"--events", o->events.count > 0, REDRIVE, "--redrive"},
        {"--all-groups", o->all_groups, REDRIVE, "--redrive"},
        {"--max", o->max > 0, REDRIVE, "--redrive"},
        {"--rate", o->rate > 0, REDRIVE, "--redrive"},
        {"--max-replays", o->max_replays > 0, REDRIVE, "--redrive"},
    };
    unsigned mode = o->redrive ? REDRIVE : o->init ? INIT : o->input ? INPUT : GENERATE;
    const char *other = o->redrive ? "--redrive" : o->init ? "--init" : "--input";

    for (size_t i = 0; i < sizeof(uses) / sizeof(uses[0]); i++) {
        if (!uses[i].is_given || uses[i].modes & mode)
            continue;
        if (uses[i].needed)
            return err_set(e, ERR_USAGE, "%s needs %s", uses[i].option, uses[i].needed);
        return err_set(e, ERR_USAGE, "%s and %s cannot be combined", uses[i].option, other);
    }
    if (mode == GENERATE && cfg->order.format != ORDER_BUILTIN)
        return err_set(
            e, ERR_USAGE,
            "order.format: only orders of the format builtin can be generated: send your "
            "own with --input FILE, or add -s order.format=builtin");
    if (mode == INPUT && order_kind_has_schema(cfg->order.format))
        return err_set(e, ERR_USAGE,
                       "order.format: the producer cannot write %s; add -s "
                       "order.format=bytes to send the lines as they are",
                       cfg->order.format == ORDER_AVRO ? "Avro" : "Protobuf");
    return 0;
}

enum args_result options_read(int argc, char **argv, struct options *o, struct config *cfg,
                              struct err *e)
{
    const struct arg args[] = {
        arg_int('n', "count", "N", 0, INT64_MAX, &o->count,
                "Send N orders, then exit. With 0, the default, the producer sends until you stop "
                "it or until --input ends."),
        arg_setting("interval-ms", "N", "producer.interval_ms"),
        arg_text(0, "input", "FILE|-", &o->input,
                 "Send the orders in FILE instead of generating orders. With `-`, read them from "
                 "standard input. The input may be JSON Lines, a JSON array, or a sequence of JSON "
                 "objects."),
        arg_int(0, "seed", "N", 0, INT64_MAX, &o->seed,
                "Seed the generator of orders. The same N generates the same orders."),
        arg_setting("invalid-rate", "R", "producer.invalid_rate"),
        arg_flag(0, "init", &o->init, "Wait for Kafka, create the missing topics, then exit."),
        arg_int(0, "timeout-ms", "N", 0, 86400000, &o->timeout_ms,
                "With --init or --redrive: wait at most N milliseconds for Kafka. The default is "
                "kafka.connect_timeout_ms."),
        arg_flag('q', "quiet", &o->quiet, "Print no progress and no summary."),
        arg_flag(0, "redrive", &o->redrive,
                 "Send dead letters to their original topics again, then exit. The dead letters "
                 "also stay in the dead letter topic."),
        arg_flag(0, "dry-run", &o->dry_run,
                 "With --redrive: show what would be sent, but change nothing."),
        arg_text(
            0, "reason", "CODE", &o->reason,
            "With --redrive: send only dead letters with this reason. CODE is DESERIALIZE, "
            "VALIDATE, NULL_VALUE, TOO_LARGE, PROCESS, TIMEOUT, or OTHER for any other reason."),
        arg_text(0, "order", "ID", &o->order,
                 "With --redrive: send only the dead letters of this order."),
        arg_text(0, "cause", "TEXT", &o->cause,
                 "With --redrive: send only dead letters whose cause or error contains TEXT. A `#` "
                 "in TEXT matches any word that contains a digit."),
        arg_text(0, "exact-cause", "TEXT", &o->exact_cause,
                 "With --redrive: send only dead letters whose whole cause is TEXT, as in the "
                 "commands that `monitor --refused --by-cause` prints."),
        arg_text(0, "service", "NAME", &o->service,
                 "With --redrive: send only the dead letters of this consumer group, even if a "
                 "program other than the tracker wrote them."),
        arg_flag(0, "skip-outdated", &o->skip_outdated,
                 "With --redrive: skip an event if the service has taken a later event of the same "
                 "order, or the order has reached a final status. A dead letter that no journal "
                 "has is held back, and the exit status is 1."),
        arg_text(0, "to", "TOPIC", &o->to,
                 "With --redrive: send to this topic instead of the original topic."),
        {"events", 0, ARG_SETTING, "FILE",
         "With --redrive: use this journal to find out which dead letters are closed or "
         "outdated. FILE may be a pattern. Can be repeated.",
         "monitor.events_file", .list = &o->events},
        arg_flag(0, "all-groups", &o->all_groups,
                 "With --redrive: also send the dead letters that trackers in other consumer "
                 "groups wrote. For the dead letters of other programs, use --service."),
        arg_int(0, "max", "N", 1, INT64_MAX, &o->max,
                "With --redrive: send at most N dead letters."),
        arg_int(0, "rate", "N", 1, 1000000, &o->rate,
                "With --redrive: send at most N dead letters per second."),
        arg_int(0, "max-replays", "N", 1, 1000000, &o->max_replays,
                "With --redrive: skip an order that N earlier redrives have already sent. The "
                "default is 3."),
    };
    const struct arg_program program = {
        .name = "producer",
        .summary = "Sends orders to a Kafka topic. By default, the producer generates "
                   "demonstration orders. It can also send the orders in a file, or send dead "
                   "letters to their original topics again.",
        .args = args,
        .arg_count = sizeof(args) / sizeof(args[0]),
    };
    enum args_result result;

    *o = (struct options){.count = -1, .seed = -1, .timeout_ms = -1};
    result = args_load(&program, argc, argv, kafka_library_version(), cfg, e);
    if (result != ARGS_RUN)
        return result;
    if (check_options(o, cfg, e) < 0)
        return ARGS_FAILED;
    if (o->count < 0)
        o->count = 0;
    if (o->timeout_ms < 0)
        o->timeout_ms = cfg->kafka.connect_timeout_ms;
    return ARGS_RUN;
}
