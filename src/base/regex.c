#include "base/regex.h"

#include <pthread.h>

#include "base/mem.h"

static void compile(regex_t *regex, const char *form)
{
    if (regcomp(regex, form, REG_EXTENDED | REG_ICASE) != 0)
        mem_die();
}

bool regex_matches(const char *text, const char *form, regmatch_t *parts, size_t count)
{
    regex_t regex;
    bool is_match;

    compile(&regex, form);
    is_match = regexec(&regex, text, count, parts, 0) == 0;
    regfree(&regex);
    return is_match;
}

bool regex_kept_matches(const char *text, struct regex_kept *kept)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

    pthread_mutex_lock(&lock);
    if (!kept->is_compiled)
        compile(&kept->regex, kept->form);
    kept->is_compiled = true;
    pthread_mutex_unlock(&lock);
    return regexec(&kept->regex, text, 0, NULL, 0) == 0;
}
