#include "option_rules.h"

#include <stdio.h>

#include "choose_question.h"
#include "config/value.h"
#include "monitor/screen/worklist.h"

int check_screen(const struct options *o, struct err *e)
{
    enum worklist_kind kind;

    if (worklist_kind_of(&o->selection, &kind))
        return 0;
    return err_set(e, ERR_USAGE,
                   "some of these filters select only orders, and others only refusals; see "
                   "monitor help orders");
}

int check_causes(const struct options *o, struct err *e)
{
    return options_has(o, "refused")
               ? 0
               : err_set(e, ERR_USAGE, "--by-cause needs monitor refused or monitor retrying");
}

int check_report(const struct options *o, struct err *e)
{
    if (o->size && o->json)
        return err_set(e, ERR_USAGE, "--size cannot be combined with --json");
    if (o->ascii && !o->size)
        fputs("monitor: --ascii has no effect on a report without --size\n", stderr);
    return 0;
}

int check_dismissal(const struct options *o, struct err *e)
{
    if (selection_first_option(&o->selection))
        return 0;
    return err_set(e, ERR_USAGE, "--%s needs --cause TEXT or --order ID, or another filter",
                   o->question->option);
}

int check_has_order(const struct options *o, struct err *e)
{
    const char *word = words_doubtful_journal(o);

    if (options_has(o, "order"))
        return 0;
    if (words_refuse_option(word, ERR_USAGE, e) < 0)
        return -1;
    if (word)
        return err_set(e, ERR_USAGE, "--%s needs --order before %s: an ID alone only searches",
                       o->question->option, value_quote(word).text);
    return err_set(e, ERR_USAGE, "--%s needs %s--order ID", o->question->option,
                   o->question->operand ? "--dismiss or --reopen, or " : "");
}

int check_closing(const struct options *o, struct err *e)
{
    if (check_has_order(o, e) < 0)
        return -1;
    if (!o->note)
        return err_set(e, ERR_USAGE,
                       "--close needs --note TEXT, which says how the order was settled");
    return 0;
}
