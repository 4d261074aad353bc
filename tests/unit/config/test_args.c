#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/strbuf.h"
#include "base/version.h"
#include "config/mistakes.h"
#include "config/args.h"
#include "config/key.h"
#include "support/no_settings.h"
#include "support/test.h"

enum { WORDS_MAX = 16 };

static int clean(void **)
{
    no_settings();
    unlink("config.yaml");
    unlink("other.yaml");
    unlink("out");
    return 0;
}

static void write_file(const char *path, const char *text)
{
    FILE *f = fopen(path, "we");

    assert_non_null(f);
    assert_true(fputs(text, f) >= 0);
    assert_int_equal(fclose(f), 0);
}

/* ---- a program with one option of each kind ---- */

struct run {
    bool quiet, verbose;
    const char *input;
    int64_t count;

    struct config cfg;
    struct err e;
    enum args_result result;
};

static void run(struct run *r, const char *const *words)
{
    const struct arg args[] = {
        arg_int('n', "count", "N", 0, INT64_MAX, &r->count, "how many"),
        arg_setting("interval-ms", "N", "producer.interval_ms"),
        arg_text('i', "input", "FILE|-", &r->input, "lines to send"),
        arg_flag('q', "quiet", &r->quiet, "say less"),
        arg_flag('v', "verbose", &r->verbose, "say more"),
    };
    const struct arg_program program = {.name = "tester",
                                        .summary = "Tests arguments.",
                                        .features = "listen",
                                        .args = args,
                                        .arg_count = 5};
    char *argv[WORDS_MAX + 1] = {"tester"};
    int argc = 1;

    *r = (struct run){.count = -1};
    for (; words[argc - 1]; argc++) {
        assert_true(argc < WORDS_MAX);
        argv[argc] = (char *)words[argc - 1];
    }
    r->result = args_load(&program, argc, argv, "9.8.7", &r->cfg, &r->e);
}

#define RUN(r, ...) run((r), (const char *const[]){__VA_ARGS__, NULL})

/* Sends standard output to a file. Returns the old one, for end_output. */
static int begin_output(const char *path)
{
    int kept, fd;

    fflush(stdout);
    kept = dup(STDOUT_FILENO);
    fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    assert_true(kept >= 0 && fd >= 0);
    dup2(fd, STDOUT_FILENO);
    close(fd);
    return kept;
}

/* Restores standard output. Appends to `out` what was written, unless it is NULL. */
static void end_output(int kept, const char *path, struct strbuf *out)
{
    char block[4096];
    ssize_t n;
    int fd;

    dup2(kept, STDOUT_FILENO);
    close(kept);
    if (!out)
        return;
    fd = open(path, O_RDONLY);
    assert_true(fd >= 0);
    while ((n = read(fd, block, sizeof(block))) > 0)
        strbuf_add(out, block, (size_t)n);
    close(fd);
}

/* Like RUN; `out` gets what the program prints on standard output. */
static void run_to(struct run *r, const char *const *words, const char *path, struct strbuf *out)
{
    int kept = begin_output(path);

    run(r, words);
    end_output(kept, path, out);
}

static void assert_runs(const struct run *r)
{
    if (r->result != ARGS_RUN)
        fail_msg("%s", r->e.text);
}

ALL_TESTS(no_settings_enter, no_settings_leave)

EACH_TEST(NULL, clean)

/* ---- forms ---- */
TEST(all_forms_of_an_option_are_taken)
{
    static const char *const forms[][4] = {
        {"--count", "5"}, {"--count=5"},           {"-n", "5"},   {"-n5"}, {"-qn", "5"},
        {"-qn5"},         {"--count", "7", "-n5"}, {"-n5", "--"},
    };

    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        struct run r;

        run(&r, forms[i]);
        assert_runs(&r);
        assert_int_equal(r.count, 5);
        config_release(&r.cfg);
    }
}

TEST(flags_can_be_bundled)
{
    struct run r;

    RUN(&r, "-qv", "-i", "-");
    assert_runs(&r);
    assert_true(r.quiet && r.verbose);
    assert_string_equal(r.input, "-");
    config_release(&r.cfg);
}

TEST(without_arguments_the_defaults_hold)
{
    struct run r;

    run(&r, (const char *const[]){NULL});
    assert_runs(&r);
    assert_int_equal(r.count, -1);
    assert_null(r.input);
    assert_int_equal(r.cfg.producer.interval_ms, 2000);
    config_release(&r.cfg);
}

TEST(a_value_may_look_like_an_option)
{
    struct run r;

    RUN(&r, "--input", "--quiet");
    assert_runs(&r);
    assert_string_equal(r.input, "--quiet");
    assert_false(r.quiet);
    config_release(&r.cfg);
}

TEST(a_wrong_command_line_is_refused)
{
    static const struct {
        const char *words[4];
        const char *message;
    } cases[] = {
        {{"--cuont", "3"}, "--cuont: unknown option (did you mean --count?)" UPGRADE_ADVICE},
        {{"--cuont=3"}, "--cuont: unknown option (did you mean --count?)" UPGRADE_ADVICE},
        {{"--interval_ms=3"},
         "--interval_ms: unknown option (did you mean --interval-ms?)" UPGRADE_ADVICE},
        {{"--print-confg"},
         "--print-confg: unknown option (did you mean --print-config?)" UPGRADE_ADVICE},
        {{"--porcelain"}, "--porcelain: needs --print-config"},
        {{"--coun", "3"}, "--coun: unknown option (did you mean --count?)" UPGRADE_ADVICE},
        {{"--zzz"}, "--zzz: unknown option, see --help" UPGRADE_ADVICE},
        {{"--=3"}, "--: unknown option, see --help" UPGRADE_ADVICE},
        {{"-z"}, "-z: unknown option, see --help" UPGRADE_ADVICE},
        {{"-qz"}, "-z: unknown option, see --help" UPGRADE_ADVICE},
        {{"-\xff"}, "\"-?\": unknown option, see --help" UPGRADE_ADVICE},
        {{"-count", "3"}, "-count: unknown option (did you mean --count?)" UPGRADE_ADVICE},
        {{"-count=3"}, "-count: unknown option (did you mean --count?)" UPGRADE_ADVICE},
        {{"--count"}, "--count: needs a value (N)"},
        {{"-qn"}, "-n: needs a value (N)"},
        {{"-c"}, "-c: needs a value (FILE)"},
        {{"--count="}, "--count: \"\" is not a whole number (allowed: 0 or more)"},
        {{"--count", "x"}, "--count: \"x\" is not a whole number (allowed: 0 or more)"},
        {{"-n-1"}, "-n: \"-1\" is out of range (allowed: 0 or more)"},
        {{"--quiet=1"}, "--quiet: takes no value"},
        {{"--help=retry"}, "--help: \"retry\": expected all"},
        {{"--input="}, "--input: FILE|- must not be empty"},
        {{"--config="}, "--config: FILE must not be empty"},
        {{"orders"},
         "\"orders\": unexpected argument; this program takes only options, see --help"},
        {{"-"}, "\"-\": unexpected argument; this program takes only options, see --help"},
        {{""}, "\"\": unexpected argument; this program takes only options, see --help"},
        {{"--", "-q"}, "\"-q\": unexpected argument; this program takes only options, see --help"},
        {{"--interval-ms", "x"},
         "--interval-ms: producer.interval_ms: \"x\" is not a whole number (allowed: 0 to "
         "86400000)"},
        {{"-s", "retry.max_atempts=3"},
         "-s: retry.max_atempts: unknown key (did you mean retry.max_attempts?)"},
        {{"--set=retry.max_attempts=0"},
         "--set: retry.max_attempts: \"0\" is out of range (allowed: 1 to 100)"},
        {{"-s", "retry.max_attempts"}, "-s: \"retry.max_attempts\": expected section.key=value"},
        {{"-s", "=3"}, "-s: expected section.key=value"},
        {{"-s", "kafka.properties=x"},
         "-s: kafka.properties: cannot be set with -s; use -X name=value"},
        {{"-X", "hunter2"}, "-X: expected name=value"},
        {{"-X", "=hunter2"}, "-X: expected name=value"},
        {{"-X", "a=\xff"}, "-X: name=value is not valid UTF-8"},
        {{"-c", "missing.yaml"}, "missing.yaml: No such file or directory"},
        {{"-s", "dlq.topic=orders"},
         "dlq.topic: orders (from flag -s) must differ from kafka.topic: orders (from default)"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct run r;

        run(&r, cases[i].words);
        assert_int_equal(r.result, ARGS_FAILED);
        assert_string_equal(r.e.text, cases[i].message);
        assert_int_equal(err_exit_status(&r.e), 2);
        config_release(&r.cfg);
    }
}

/* ---- precedence ---- */

TEST(each_source_overrides_the_one_before)
{
    struct run r;

    write_file("config.yaml", "retry:\n  max_attempts: 11\n  initial_delay_ms: 12\n"
                              "producer: {interval_ms: 13}\n");
    setenv("RETRY_INITIAL_DELAY_MS", "22", 1);
    setenv("PRODUCER_INTERVAL_MS", "23", 1);
    RUN(&r, "--interval-ms=33");
    assert_runs(&r);
    assert_int_equal(r.cfg.retry.max_delay_ms, 5000);
    assert_int_equal(r.cfg.retry.max_attempts, 11);
    assert_int_equal(r.cfg.retry.initial_delay_ms, 22);
    assert_int_equal(r.cfg.producer.interval_ms, 33);
    assert_string_equal(config_origin_words(&r.cfg, "retry.max_delay_ms").text, "default");
    assert_string_equal(config_origin_words(&r.cfg, "retry.max_attempts").text, "config.yaml:2");
    assert_string_equal(config_origin_words(&r.cfg, "retry.initial_delay_ms").text,
                        "env RETRY_INITIAL_DELAY_MS");
    assert_string_equal(config_origin_words(&r.cfg, "producer.interval_ms").text,
                        "flag --interval-ms");
    config_release(&r.cfg);
}

TEST(a_flag_overrides_the_file_on_either_side_of_it)
{
    static const char *const orders[][6] = {
        {"-s", "retry.max_attempts=9", "-c", "other.yaml"},
        {"-c", "other.yaml", "-s", "retry.max_attempts=9"},
    };

    write_file("other.yaml", "retry: {max_attempts: 5}\n");
    for (size_t i = 0; i < 2; i++) {
        struct run r;

        run(&r, orders[i]);
        assert_runs(&r);
        assert_int_equal(r.cfg.retry.max_attempts, 9);
        assert_string_equal(config_origin_words(&r.cfg, "retry.max_attempts").text, "flag -s");
        config_release(&r.cfg);
    }
}

TEST(among_flags_the_last_one_wins)
{
    struct run r;

    RUN(&r, "--interval-ms", "1", "-s", "producer.interval_ms=2", "-X", "a=1", "-Xa=b=c",
        "--property", "d=");
    assert_runs(&r);
    assert_int_equal(r.cfg.producer.interval_ms, 2);
    assert_int_equal(r.cfg.kafka.property_count, 2);
    assert_string_equal(r.cfg.kafka.properties[0].value, "b=c");
    assert_string_equal(setting_origin_words(r.cfg.kafka.properties[0].origin).text, "flag -X");
    assert_string_equal(r.cfg.kafka.properties[1].value, "");
    config_release(&r.cfg);
    RUN(&r, "-s", "producer.interval_ms=2", "--interval-ms", "1");
    assert_int_equal(r.cfg.producer.interval_ms, 1);
    config_release(&r.cfg);
}

TEST(a_flag_for_a_property_overrides_the_file)
{
    struct run r;

    write_file("config.yaml", "kafka: {properties: {a: x, b: y}}\n");
    RUN(&r, "-X", "a=z");
    assert_runs(&r);
    assert_int_equal(r.cfg.kafka.property_count, 2);
    assert_string_equal(r.cfg.kafka.properties[0].value, "y");
    assert_string_equal(r.cfg.kafka.properties[1].value, "z");
    config_release(&r.cfg);
}

TEST(the_file_is_that_of_the_flag_or_the_variable_or_the_folder)
{
    struct run r;

    write_file("config.yaml", "app: {env: folder}\n");
    write_file("other.yaml", "app: {env: other}\n");
    RUN(&r, "-q");
    assert_string_equal(r.cfg.app.env, "folder");
    config_release(&r.cfg);
    setenv("CONFIG_FILE", "", 1);
    RUN(&r, "-q");
    assert_string_equal(r.cfg.app.env, "folder");
    config_release(&r.cfg);
    setenv("CONFIG_FILE", "other.yaml", 1);
    RUN(&r, "-q");
    assert_string_equal(r.cfg.app.env, "other");
    config_release(&r.cfg);
    RUN(&r, "-c", "config.yaml");
    assert_string_equal(r.cfg.app.env, "folder");
    config_release(&r.cfg);
    setenv("CONFIG_FILE", "missing.yaml", 1);
    RUN(&r, "-q");
    assert_int_equal(r.result, ARGS_FAILED);
    assert_string_equal(r.e.text, "missing.yaml: No such file or directory");
    config_release(&r.cfg);
}

TEST(a_file_in_the_folder_that_cannot_be_read_is_not_passed_over)
{
    struct run r;

    assert_int_equal(mkdir("config.yaml", 0700), 0);
    RUN(&r, "-q");
    assert_int_equal(r.result, ARGS_FAILED);
    assert_string_equal(r.e.text, "config.yaml: Is a directory");
    config_release(&r.cfg);
    rmdir("config.yaml");
    assert_int_equal(symlink("nowhere", "config.yaml"), 0);
    RUN(&r, "-q");
    assert_int_equal(r.result, ARGS_FAILED);
    assert_string_equal(r.e.text, "config.yaml: No such file or directory");
    config_release(&r.cfg);
}

/* ---- answers ---- */

static void print_help(const char *option, const char *scope, struct strbuf *out)
{
    bool flag;
    const struct arg args[] = {
        arg_group("Usual"),
        arg_flag('q', "quiet", &flag, "Say less. It still says errors."),
        arg_setting("interval-ms", "N", "producer.interval_ms"),
        arg_rare_group("Rare"),
        arg_flag(0, "one", &flag, "Do one thing."),
        arg_flag(0, "two", &flag, "Do another thing."),
    };
    const struct arg_program p = {.name = "tester",
                                  .summary = "Tests arguments.",
                                  .examples = {{"-q", "Run quietly."}},
                                  .args = args,
                                  .arg_count = sizeof(args) / sizeof(args[0])};
    char *argv[] = {"x", (char *)option, (char *)scope, NULL};
    struct config cfg;
    struct err e = {0};
    int kept = begin_output("out");

    assert_int_equal(args_load(&p, scope ? 3 : 2, argv, "9.8.7", &cfg, &e), ARGS_DONE);
    end_output(kept, "out", out);
    config_release(&cfg);
}

static void assert_has(const struct strbuf *out, const char *part)
{
    if (!strstr(strbuf_text(out), part))
        fail_msg("no \"%s\" in\n%s", part, strbuf_text(out));
}

TEST(help_has_examples_and_the_first_sentence_of_each_option)
{
    LOCAL_STRBUF out = {0};

    print_help("--help", "else", &out);
    assert_has(&out, "Usage: tester [options]\n\nTests arguments.\n\n"
                     "Examples:\n  tester -q                       Run quietly.\n\n"
                     "Usual:\n  -q, --quiet               Say less.\n");
    assert_has(&out, "\nRare:\n      --one, --two\n\nCommon options:\n  -c, --config FILE ");
    assert_has(&out, "`tester --help all`");
    assert_null(strstr(out.data, "producer.interval_ms"));
}

TEST(help_all_has_whole_texts_every_setting_and_the_exit_statuses)
{
    static const char *const words[][2] = {{"--help", "all"}, {"--help=all"}, {"-h", "all"}};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        LOCAL_STRBUF out = {0};

        print_help(words[i][0], words[i][1], &out);
        assert_has(&out, "Say less. It still says errors.\n");
        assert_has(&out, "      --two                 Do another thing.\n");
        assert_has(&out, "Variable: RETRY_MAX_ATTEMPTS\n      Used by: tracker\n");
        assert_has(&out, "  2  An option or a setting is wrong.\n");
        assert_null(strstr(out.data, "Used by: \n"));
        for (size_t k = 0; k < key_count; k++) {
            LOCAL_STRBUF line = {0};

            strbuf_addf(&line, "\n  %s = ", key_table[k].name);
            assert_has(&out, line.data);
        }
    }
}

TEST(help_and_version_read_no_settings)
{
    static const char *const words[][3] = {{"--help"}, {"-V"}, {"-qh"}, {"-V", "--nonsense"}};

    write_file("config.yaml", "broken: [\n");
    setenv("RETRY_JITTER", "broken", 1);
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        struct run r;

        run_to(&r, words[i], "out", NULL);
        assert_int_equal(r.result, ARGS_DONE);
        config_release(&r.cfg);
    }
}

TEST(options_and_operands_are_collected_in_their_order)
{
    struct arg_words found = {0};
    const struct arg_program program = {.name = "tester", .summary = "x", .words = &found};
    char *argv[] = {"tester", "a", "-s", "kafka.topic=t", "-", "--", "-b", NULL};
    struct config cfg;
    struct err e = {0};

    assert_int_equal(args_load(&program, 7, argv, "9.8.7", &cfg, &e), ARGS_RUN);
    assert_int_equal(found.count, 4);
    assert_null(found.items[0].option);
    assert_string_equal(found.items[0].value, "a");
    assert_string_equal(found.items[1].option, "set");
    assert_string_equal(found.items[1].value, "kafka.topic=t");
    assert_string_equal(found.items[2].value, "-");
    assert_string_equal(found.items[3].value, "-b");
    free(found.items);
    config_release(&cfg);
}

TEST(version_names_ours_the_librarys_and_the_features)
{
    struct strbuf out = {0};
    struct run r;

    run_to(&r, (const char *const[]){"-V", NULL}, "out", &out);
    assert_int_equal(r.result, ARGS_DONE);
    assert_string_equal(strbuf_text(&out),
                        "tester " SUITE_VERSION " (librdkafka 9.8.7; features: listen)\n");
    strbuf_release(&out);
    config_release(&r.cfg);
}

TEST(the_effective_settings_are_printed)
{
    struct strbuf out = {0};
    struct run r;

    setenv("KAFKA_TOPIC", "t", 1);
    run_to(&r, (const char *const[]){"--print-config", "-X", "sasl.password=hunter2", NULL}, "out",
           &out);
    assert_int_equal(r.result, ARGS_DONE);
    assert_non_null(strstr(strbuf_text(&out), "\n  topic: t  # env KAFKA_TOPIC\n"));
    assert_non_null(strstr(strbuf_text(&out), "\n    sasl.password: \"********\"  # flag -X\n"));
    assert_null(strstr(strbuf_text(&out), "hunter2"));
    strbuf_release(&out);
    config_release(&r.cfg);
}

TEST(porcelain_has_a_line_for_each_setting_whatever_its_value)
{
    static const char *const expected[] = {
        "\nkafka.topic\tenv\tKAFKA_TOPIC\twhole\tt\n",
        "\nkafka.consumer_group\tflag\t-s\twhole\ta  # env \"b\" \\\\\n",
        "\nkafka.properties.sasl.password\tflag\t-X\tmasked\t********\n",
        "\nkafka.properties.ssl.ca.pem\tflag\t-X\twhole\ta\\tb\\r\\nc\n",
        "\norder.id_path\tdefault\t-\twhole\t\n",
    };
    struct strbuf out = {0};
    struct run r;

    setenv("KAFKA_TOPIC", "t", 1);
    run_to(&r,
           (const char *const[]){"--print-config", "--porcelain", "-Xsasl.password=hunter2",
                                 "-Xssl.ca.pem=a\tb\r\nc",
                                 "-skafka.consumer_group=a  # env \"b\" \\", NULL},
           "out", &out);
    assert_int_equal(r.result, ARGS_DONE);
    for (size_t i = 0; i < sizeof(expected) / sizeof(expected[0]); i++)
        assert_non_null(strstr(strbuf_text(&out), expected[i]));
    strbuf_release(&out);
    config_release(&r.cfg);
}

TEST(an_answer_that_cannot_be_written_is_an_error)
{
    static const char *const words[][2] = {{"--help"}, {"--version"}, {"--print-config"}};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        struct run r;

        run_to(&r, words[i], "/dev/full", NULL);
        clearerr(stdout);
        assert_int_equal(r.result, ARGS_FAILED);
        assert_string_equal(r.e.text, "standard output: No space left on device");
        assert_int_equal(err_exit_status(&r.e), 1);
        config_release(&r.cfg);
    }
}
