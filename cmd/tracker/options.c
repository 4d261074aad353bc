#include "options.h"

#include "instance/instance.h"
#include "kafka/client/kafka_conf.h"
#include "processors.h"
#include "tracker/format.h"

/* --preflight has these refusals among its findings, unless other mistakes keep it from running. */
static void check_settings(void *options, struct config *cfg)
{
    const struct options *o = options;

    if (o->detect || o->discover)
        return;
    if (!o->preflight || mistakes_first(&cfg->mistakes, NULL) < 0)
        config_check_consuming(cfg);
}

static int check(const struct options *o, struct config *cfg, struct err *e)
{
    bool finds_settings = o->detect || o->discover;

    if (o->porcelain && (!o->preflight || finds_settings))
        return err_set(e, ERR_USAGE, "--porcelain: needs --print-config or --preflight");
    if (o->read_again && (!config_is_trace(cfg) || finds_settings || o->preflight))
        return err_set(e, ERR_USAGE,
                       "--read-again: needs the settings of a trace, and cannot be combined with "
                       "--detect, --discover or --preflight");
    if (o->topics && !o->discover)
        return err_set(e, ERR_USAGE, "--topics: needs --discover");
    if (o->input && (!o->detect || o->discover))
        return err_set(e, ERR_USAGE,
                       "--input: needs --detect, and cannot be combined with --discover; to "
                       "process a file, send it with producer --input");
    /* A service keeps the variables of its unit, which its handler inherits. */
    if (finds_settings || o->preflight || o->drain)
        instance_offer_secrets(cfg->file);
    if (processors_complete_settings(cfg, e) < 0 || processors_check(cfg, e) < 0)
        return -1;
    return format_check(cfg, e);
}

enum args_result options_read(int argc, char **argv, struct options *o, struct config *cfg,
                              struct err *e)
{
    const struct arg args[] = {
        arg_group("Reach Kafka"),
        arg_brokers(),
        arg_group("Find the settings"),
        arg_flag(0, "discover", &o->discover,
                 "Print the settings for a trace, then exit. The tracker searches the cluster for "
                 "topics with orders, and prints YAML."),
        arg_text(0, "topics", "PATTERNS", &o->topics,
                 "With --discover: search only these topics. Separate the patterns with commas, as "
                 "in `--topics 'shop.*,*-dlq'`. The wildcards are `*` and `?`."),
        arg_flag(0, "detect", &o->detect,
                 "Propose settings for your record format, then exit. The tracker reads the newest "
                 "records of kafka.topic. It prints matching settings as YAML: order.format, and "
                 "field paths such as order.id_path."),
        {"input", 0, ARG_TEXT, "FILE|-",
         "With --detect: read a file instead of the topic. This needs no Kafka. With `-`, read "
         "standard input. The input may be JSON Lines, a JSON array, or a sequence of JSON "
         "objects, as for `producer --input`.",
         .if_repeated = "run the tracker once for each file", .text = &o->input},
        arg_flag(0, "preflight", &o->preflight,
                 "Check topics, permissions and files, then exit. The exit status is 1 if a check "
                 "fails."),
        arg_group("Run"),
        arg_flag(0, "drain", &o->drain,
                 "Process the topic up to its current end, then exit. A trace reads all its topics "
                 "up to their current end."),
        arg_flag(0, "read-again", &o->read_again,
                 "Read a trace's topics into a new journal, then exit. Use this after you have "
                 "corrected a setting such as `id_path`. The tracker first runs the checks of "
                 "--preflight. If they pass, it moves the old journal to a folder "
                 "`old-trace-TIME`. Dismissals and other actions are kept. The new journal has "
                 "only the records that Kafka still has."),
        arg_flag('q', "quiet", &o->quiet, "Do not print the orders and the counters."),
    };
    const struct arg_program program = {
        .name = "tracker",
        .summary =
            "Reads orders from Kafka and records what happens to each. The tracker passes each "
            "order to your handler, retries it after a failure, and writes the outcome to its "
            "journal. Without a handler, it only simulates the processing of built-in orders. "
            "If the settings have a section `trace`, the tracker only follows orders through your "
            "own services. Choose the broker with `-b` or the variable `KAFKA_BROKER`, and the "
            "topic with the setting `kafka.topic` or the variable `KAFKA_TOPIC`.",
        .examples = {{"", "Run with config.yaml, or only simulate."},
                     {"-c shop.yaml", "Pass each order to the handler in this file."},
                     {"--detect >>config.yaml", "Find the format of one topic."},
                     {"--discover >trace.yaml", "Find the topics with orders."},
                     {"-c trace.yaml", "Follow the orders through your services."}},
        .args = args,
        .arg_count = sizeof(args) / sizeof(args[0]),
        .features = http_library_version() ? "http, avro" : NULL,
        .porcelain = &o->porcelain,
        .finds_format = &o->discover,
        .finds_paths = &o->detect,
        .check_settings = check_settings,
        .self = o,
    };
    enum args_result result = args_load(&program, argc, argv, kafka_library_version(), cfg, e);

    o->argv = argv;
    o->drain |= o->read_again;
    if (result == ARGS_RUN && check(o, cfg, e) < 0)
        return ARGS_FAILED;
    return result;
}
