#include "actions/command.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/shell_command.h"
#include "base/shell_word.h"
#include "config/key.h"
#include "config/secret.h"

/* ---- the common words ---- */

void invocation_set_name(struct invocation *i, const char *name)
{
    const char *slash = strrchr(name, '/');

    i->folder = NULL;
    if (slash && *name != '/')
        i->folder = arena_strndup(&i->arena, name, (size_t)(slash + 1 - name));
}

void invocation_add(struct invocation *i, const char *option, const char *value)
{
    LOCAL_STRBUF joined = {0};

    /* As a word of its own, such a value could pass for an option. */
    if (*value == '-' && option[1] == '-') {
        strbuf_addf(&joined, "%s=%s", option, value);
        *array_add(&i->words) = arena_strdup(&i->arena, joined.data);
        return;
    }
    *array_add(&i->words) = arena_strdup(&i->arena, option);
    *array_add(&i->words) = arena_strdup(&i->arena, value);
}

/* Returns the librdkafka property that this -X or -s sets, or NULL. */
static const char *property_of(const char *option, const char *name)
{
    static const char section[] = "kafka.properties.";

    if (strcmp(option, "-X") == 0)
        return name;
    return strncmp(name, section, strlen(section)) == 0 ? name + strlen(section) : NULL;
}

static bool has_secret(const char *property, const struct key *key, const char *value)
{
    return property ? secret_is_in_property(property, value) : secret_is_in_setting(key, value);
}

static void add_variable_of(const char *property, const struct key *key, struct strbuf *out)
{
    if (!property) {
        strbuf_adds(out, key_variable(key).name);
        return;
    }
    strbuf_adds(out, "KAFKA_PROPERTIES_");
    for (const char *c = property; *c; c++)
        strbuf_addc(out, *c == '.' ? '_' : (char)toupper((unsigned char)*c));
}

/* No command that is printed or started serves the web UI or posts to the chat. */
static bool is_for_serving(const struct key *key)
{
    static const char *const names[] = {
        "monitor.page_key",          "monitor.operator_key",
        "monitor.producer_settings", "monitor.user_header",
        "monitor.trusted_proxies",   "monitor.show_message",
        "monitor.page_url",          "monitor.notify_url",
        "monitor.notify_format",     "monitor.notify_after_seconds"};

    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
        if (strcmp(key->name, names[i]) == 0)
            return true;
    return false;
}

/* `pair` is the "name=value" of -s or -X. */
static void add_pair(struct invocation *i, const char *option, const char *pair)
{
    const char *value = strchr(pair, '=') + 1;
    const char *name = arena_strndup(&i->arena, pair, (size_t)(value - 1 - pair));
    const char *property = property_of(option, name);
    const struct key *key = key_find(name);
    LOCAL_STRBUF variable = {0};

    if (key && is_for_serving(key))
        return;
    if (!(property || key) || !has_secret(property, key, value)) {
        invocation_add(i, option, pair);
        return;
    }
    add_variable_of(property, key, &variable);
    strbuf_addf(&variable, "=%s", value);
    *array_add(&i->secrets) = arena_strdup(&i->arena, variable.data);
}

void invocation_add_settings(struct invocation *i, const struct config *cfg,
                             const struct arg_list *given)
{
    /* The shell into which a command is pasted may lack $CONFIG_FILE. */
    if (cfg->is_file_of_variable)
        invocation_add(i, "-c", cfg->file);
    for (int at = 0; at + 1 < given->count; at += 2) {
        const char *option = given->items[at];

        if (strcmp(option, "-s") == 0 || strcmp(option, "-X") == 0)
            add_pair(i, option, given->items[at + 1]);
        else
            invocation_add(i, option, given->items[at + 1]);
    }
}

void invocation_release(struct invocation *i)
{
    free(i->words.items);
    free(i->secrets.items);
    arena_release(&i->arena);
    *i = (struct invocation){0};
}

/* ---- a command ---- */

/* Of "name=value", only the value gets quotes. */
static void print_word(const char *word, struct strbuf *out)
{
    size_t name_len = strspn(word, "abcdefghijklmnopqrstuvwxyz._-");

    if (word[name_len] == '=') {
        strbuf_add(out, word, name_len + 1);
        word += name_len + 1;
    }
    shell_word_add(out, word);
}

void command_print(const struct invocation *i, const char *program, const char *arguments,
                   struct strbuf *out)
{
    bool takes_journals = strcmp(program, "tracker") != 0;

    if (i && i->folder)
        shell_word_add(out, i->folder);
    strbuf_adds(out, program);
    for (size_t at = 0; i && at < i->words.count; at++) {
        if (!takes_journals && strncmp(i->words.items[at], "--events", strlen("--events")) == 0)
            break; /* only journals follow */
        strbuf_addc(out, ' ');
        print_word(i->words.items[at], out);
    }
    if (*arguments)
        strbuf_addf(out, " %s", arguments);
}

static int find_instance(const struct invocation *i, int journal, struct invocation *out)
{
    return i && i->instance_options ? i->instance_options(i->self, journal, out) : -1;
}

void command_print_for(const struct invocation *i, int journal, const char *program,
                       const char *arguments, struct strbuf *out)
{
    struct invocation own = {0};
    bool is_instance = find_instance(i, journal, &own) >= 0;

    command_print(is_instance ? &own : i, program, arguments, out);
    invocation_release(&own);
}

int command_group_of(const struct invocation *i, int journal)
{
    struct invocation own = {0};
    int group = find_instance(i, journal, &own);

    invocation_release(&own);
    return group;
}

#define HINT_MAX 200 /* bytes of a command in a sentence */

void command_add_hint(const struct invocation *i, struct hint hint, struct strbuf *out)
{
    LOCAL_STRBUF program = {0};
    const char *monitor;

    command_print(i, "monitor", "", &program);
    monitor = program.len <= HINT_MAX ? program.data : "monitor (with your options)";
    if (hint.before)
        strbuf_adds(out, hint.before);
    if (hint.command)
        strbuf_addf(out, "%s %s", monitor, hint.command);
    if (hint.after)
        strbuf_adds(out, hint.after);
    if (hint.next_command)
        strbuf_addf(out, "%s %s", monitor, hint.next_command);
}

pid_t command_start(const struct invocation *i, const char *path, const char *const *arguments,
                    size_t count, int input, int output)
{
    ARRAY(const char *) argv = {0};
    ARRAY(const char *) variables = {0};
    pid_t pid;

    *array_add(&argv) = path;
    ARRAY_EACH (word, &i->words)
        *array_add(&argv) = *word;
    for (size_t at = 0; at < count; at++)
        if (arguments[at])
            *array_add(&argv) = arguments[at];
    *array_add(&argv) = NULL;
    ARRAY_EACH (secret, &i->secrets)
        *array_add(&variables) = *secret;
    *array_add(&variables) = NULL;

    pid = shell_command_start_program(path, argv.items, variables.items, input, output, output);
    free(argv.items);
    free(variables.items);
    return pid;
}
