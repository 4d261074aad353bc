#include "question.h"

#include <string.h>

#include "base/list.h"
#include "config/selection_args.h"

static bool is(const char *own, const char *text)
{
    return own && strcmp(own, text) == 0;
}

const struct question *question_named(const char *name)
{
    EACH_QUESTION (q) {
        if (is(q->name, name))
            return q;
    }
    return NULL;
}

const struct question *question_of_option(const char *option)
{
    EACH_QUESTION (q) {
        if (is(q->option, option))
            return q;
    }
    return NULL;
}

/* Of the rows with the same path, the one with `by` comes later and wins. */
const struct question *question_of_request(const struct httpd_request *r)
{
    const char *by = httpd_argument(r, "by");
    const struct question *found = NULL;

    EACH_QUESTION (q) {
        if (is(q->route.path, r->path) && (!q->route.by || is(by, q->route.by)))
            found = q;
    }
    return found;
}

static bool lists(const struct question *q, const char *option)
{
    if (is(q->option, option) || (q->options && list_has(q->options, option)))
        return true;
    if ((q->json && is("json", option)) || (q->csv && is("csv", option)))
        return true;
    return (q->filters & selection_args_uses(option)) != 0;
}

bool question_is_common_option(const char *option)
{
    EACH_QUESTION (q) {
        if (lists(q, option))
            return false;
    }
    return true;
}

bool question_takes(const struct question *q, const char *option)
{
    return lists(q, option) || question_is_common_option(option);
}
