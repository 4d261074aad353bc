#include "actions/refund_advice.h"

#include "base/shell_word.h"
#include "base/utf8.h"

/* As a word of its own, a value with a dash could pass for an option. */
static void add_option(const char *name, const char *value, struct strbuf *out)
{
    strbuf_addf(out, " %s%c", name, *value == '-' ? '=' : ' ');
    shell_word_add(out, value);
}

void refund_advice_add_command(const struct invocation *i, const struct refund_command *c,
                               struct strbuf *out)
{
    command_print(i, "monitor", "--close --give-up", out);
    if (c->ensures)
        strbuf_adds(out, " --ensure");
    ARRAY_EACH (service, &c->services)
        add_option("--service", *service, out);
    ARRAY_EACH (id, &c->ids)
        add_option("--order", *id, out);
    add_option("--note", c->note, out);
    strbuf_addc(out, '\n');
}

void refund_advice_warn_of_lost(const struct store *store, const struct invocation *i,
                                const char *prefix, struct strbuf *out)
{
    ARRAY_EACH (rule, &store_status(store)->lost_rules) {
        const struct refund_command again = {
            .ids = SELECTION_OF((*rule)->id), .note = "given up again", .ensures = true};

        strbuf_addf(out, "%swarning: order ", prefix);
        printable_adds(out, (*rule)->id);
        strbuf_adds(out, " may be booked, because version 0.13.0 recorded its give-up incorrectly. "
                         "Look the order up, and give it up again:\n  ");
        refund_advice_add_command(i, &again, out);
    }
}
