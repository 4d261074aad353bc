#include "config/usage.h"

#include <string.h>

#include "config/help.h"
#include "config/key.h"
#include "config/trace_section.h"

#define OPTION_COLUMN  28
#define EXAMPLE_COLUMN 34

/* Appends `head`, and `text` from `column` on: in the same line if there is room. */
static void add_row(const char *head, const char *text, int column, struct strbuf *out)
{
    strbuf_adds(out, head);
    if (strlen(head) + 2 > (size_t)column)
        strbuf_addc(out, '\n');
    help_add_text(text, column, out);
}

void usage_add_brief(const char *head, const char *text, int column, struct strbuf *out)
{
    const char *stop = strstr(text, ". ");
    LOCAL_STRBUF sentence = {0};

    strbuf_add(&sentence, text, stop ? (size_t)(stop + 1 - text) : strlen(text));
    add_row(head, sentence.data, column, out);
}

void usage_add_option(const struct arg *arg, bool is_whole, struct strbuf *out)
{
    LOCAL_STRBUF head = {0}, help = {0};

    if (arg->letter)
        strbuf_addf(&head, "  -%c, ", arg->letter);
    else
        strbuf_adds(&head, "      ");
    strbuf_addf(&head, "--%s", arg->name);
    if (arg->operand)
        strbuf_addf(&head, " %s", arg->operand);
    strbuf_adds(&help, arg->help ? arg->help : key_find(arg->setting)->help);
    if (!arg->help)
        strbuf_addf(&help, " This option sets %s.", arg->setting);
    (is_whole ? add_row : usage_add_brief)(head.data, help.data, OPTION_COLUMN, out);
}

/* Appends the options that are in the group of `arg`, and returns the one after them. */
static const struct arg *add_group(const struct arg *arg, bool is_whole, struct strbuf *out)
{
    const struct arg *group = arg->group;
    LOCAL_STRBUF names = {0};

    strbuf_addf(out, "\n%s:\n", group ? group->help : "Options");
    for (; arg->name && arg->group == group; arg++)
        if (!is_whole && group && group->kind == ARG_RARE_GROUP)
            strbuf_addf(&names, "%s--%s", names.len > 0 ? ", " : "", arg->name);
        else
            usage_add_option(arg, is_whole, out);
    help_add_text(strbuf_text(&names), (int)strlen("  -x, "), out);
    return arg;
}

/* Appends the short help of the groups, except those of one scope. */
static void add_groups_but(enum arg_scope other, const struct arg *arg, struct strbuf *out)
{
    while (arg->name) {
        if (arg->group && arg->group->scope == other)
            arg++;
        else
            arg = add_group(arg, false, out);
    }
}

static void add_footer(const struct arg_program *program, struct strbuf *out)
{
    strbuf_addf(out, "`%s --help all` says more about each option, and lists the settings.\n",
                program->name);
}

void usage_add_examples(const char *program, const struct arg_example *examples, size_t max,
                        struct strbuf *out)
{
    for (size_t i = 0; i < max && examples[i].arguments; i++) {
        const struct arg_example *example = &examples[i];
        LOCAL_STRBUF command = {0};

        strbuf_adds(out, i == 0 ? "\nExamples:\n" : "");
        strbuf_addf(&command, "  %s%s%s", program, *example->arguments ? " " : "",
                    example->arguments);
        add_row(command.data, example->purpose, EXAMPLE_COLUMN, out);
    }
}

static void add_settings(struct strbuf *out)
{
    strbuf_adds(out, "\nSettings of the three programs, with their defaults.\n");
    help_add_text("An option overrides an environment variable, a variable overrides the "
                  "properties file (-F), and that file overrides the YAML file.",
                  0, out);
    for (size_t i = 0; i < key_count; i++)
        help_add_setting(&key_table[i], out);
    strbuf_adds(out, "\nSettings of a trace, with their defaults.\n");
    help_add_text("You can set these only in the YAML file. NAME stands for the name of a topic. "
                  "`tracker --discover` proposes them.",
                  0, out);
    trace_section_help(out);
}

void usage_add_synopsis(const struct arg_program *program, struct strbuf *out)
{
    strbuf_addf(out, "Usage: %s [options]", program->name);
    if (program->operands)
        strbuf_addf(out, " %s", program->operands);
    strbuf_addc(out, '\n');
}

void usage_add(const struct arg_program *program, const struct arg *args, bool is_whole,
               struct strbuf *out)
{
    usage_add_synopsis(program, out);
    strbuf_addc(out, '\n');
    help_add_text(program->summary, 0, out);
    usage_add_examples(program->name, program->examples, ARG_EXAMPLES, out);
    if (program->more_help)
        strbuf_adds(out, program->more_help);
    if (!is_whole) {
        add_groups_but(ARG_WITH_MODE, args, out);
        strbuf_addc(out, '\n');
        if (program->mode)
            strbuf_addf(out, "`%s --%s --help` has the options of --%s.\n", program->name,
                        program->mode->option, program->mode->option);
        add_footer(program, out);
        return;
    }
    for (const struct arg *arg = args; arg->name;)
        arg = add_group(arg, true, out);
    add_settings(out);
    strbuf_addf(out,
                "\nExit status%s:\n"
                "  0  The program succeeded.\n"
                "  1  The program failed while it was running.\n"
                "  2  An option or a setting is wrong.\n",
                program->exit_scope ? program->exit_scope : "");
}

void usage_add_mode(const struct arg_program *program, const struct arg *args, struct strbuf *out)
{
    const struct arg_mode *mode = program->mode;

    strbuf_addf(out, "Usage: %s --%s [options]\n\n", program->name, mode->option);
    help_add_text(mode->summary, 0, out);
    usage_add_examples(program->name, mode->examples, ARG_EXAMPLES, out);
    add_groups_but(ARG_WITHOUT_MODE, args, out);
    strbuf_addc(out, '\n');
    add_footer(program, out);
}
