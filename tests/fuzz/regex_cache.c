/* For libFuzzer, the linker replaces regex_matches by this function, which compiles each form once.
 * Otherwise, a target that loads settings spends nearly all of its time in regcomp. */

#include <string.h>

#include "base/hash_table.h"
#include "base/regex.h"

bool __wrap_regex_matches(const char *text, const char *form, regmatch_t *parts, size_t count);

bool __wrap_regex_matches(const char *text, const char *form, regmatch_t *parts, size_t count)
{
    static struct hash_table by_form;
    struct regex_kept *kept = hash_table_get(&by_form, form, strlen(form), sizeof(*kept));

    kept->form = form;
    return regex_kept_matches(text, kept) && regexec(&kept->regex, text, count, parts, 0) == 0;
}
