#include "actions/command.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "support/test.h"

#define COUNT(words) (sizeof(words) / sizeof(*(words)))

static const char *settings[] = {
    "-s", "tracker.events_file=my outlet.events",
    "-X", "sasl.password=tiger",
    "-X", "sasl.username=anna",
    "-s", "monitor.operator_key=the-key-of-the-operators",
    "-s", "order.registry_url=https://anna:lion@registry.example",
    "-X", "ssl.key.password=${file:key}",
    "-s", "processor.headers=a: ${file:a}, x-api-key: puma",
};

TEST(a_printed_command_has_the_settings_but_no_secret)
{
    struct invocation i = {0};
    LOCAL_STRBUF text = {0};

    invocation_add_settings(&i, &(struct config){.file = "a.yaml", .is_file_of_variable = true},
                            &(struct arg_list){settings, COUNT(settings)});
    invocation_add(&i, "--events", "-x");
    command_print(&i, "producer", "--redrive", &text);
    assert_string_equal(
        text.data,
        "producer -c a.yaml -s tracker.events_file='my outlet.events' -X sasl.username=anna "
        "-X ssl.key.password='${file:key}' --events=-x --redrive");
    invocation_release(&i);
}

TEST(a_printed_command_has_no_setting_of_the_web_ui_or_the_chat)
{
    static const char *given[] = {
        "-s", "monitor.page_key=${file:page.key}",
        "-s", "monitor.operator_key=${file:operator.key}",
        "-s", "monitor.producer_settings=writer.yaml",
        "-s", "monitor.user_header=X-User",
        "-s", "monitor.trusted_proxies=10.0.0.7",
        "-s", "monitor.show_message=true",
        "-s", "monitor.fields=Mail=mail",
        "-s", "monitor.page_url=https://orders.example",
        "-s", "monitor.notify_url=${file:webhook}",
        "-s", "monitor.notify_format=teams",
        "-s", "monitor.notify_after_seconds=5",
    };
    struct invocation i = {0};
    LOCAL_STRBUF text = {0};

    invocation_add_settings(&i, &(struct config){0}, &(struct arg_list){given, COUNT(given)});
    command_print(&i, "monitor", "refused", &text);
    assert_string_equal(text.data, "monitor -s monitor.fields='Mail=mail' refused");
    invocation_release(&i);
}

TEST(a_command_for_the_tracker_has_the_settings_but_no_journal)
{
    struct invocation i = {0};
    LOCAL_STRBUF text = {0};

    invocation_add(&i, "-c", "a.yaml");
    invocation_add(&i, "--events", "a.events");
    command_print_for(&i, 0, "tracker", "--detect", &text);
    assert_string_equal(text.data, "tracker -c a.yaml --detect");
    invocation_release(&i);
}

TEST(each_command_in_a_hint_gets_the_options_but_other_words_do_not)
{
    struct invocation i = {0};
    LOCAL_STRBUF text = {0};

    invocation_add(&i, "--events", "b.events");
    command_add_hint(
        &i, HINT("", "refused", " lists them, monitor --help does not, so run ", "--give-up"),
        &text);
    assert_string_equal(text.data,
                        "monitor --events b.events refused lists them, monitor --help does not, so "
                        "run monitor --events b.events --give-up");
    invocation_release(&i);
}

TEST(a_started_program_has_the_secrets_in_its_environment)
{
    struct invocation i = {0};
    int output = memfd_create("output", MFD_CLOEXEC);
    char text[100] = "";
    int status;

    setenv("KAFKA_PROPERTIES_SASL_PASSWORD", "former", 1);
    invocation_add(&i, "-c", "echo $KAFKA_PROPERTIES_SASL_PASSWORD $ORDER_REGISTRY_URL $*");
    invocation_add_settings(&i, &(struct config){0}, &(struct arg_list){settings + 2, 8});
    assert_true(waitpid(command_start(&i, "/bin/sh", NULL, 0, output, output), &status, 0) > 0);
    assert_true(pread(output, text, sizeof(text) - 1, 0) > 0);
    assert_string_equal(text, "tiger https://anna:lion@registry.example sasl.username=anna\n");
    close(output);
    invocation_release(&i);
}
