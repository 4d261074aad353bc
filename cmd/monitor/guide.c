/* Finds alarms.md from where the program is, so that the address of an alarm's entry is right in a
 * checkout and under any PREFIX. */

#include "run.h"

#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/disk.h"

char *guide_find(void)
{
    static const char *const places[] = {ALARMS_GUIDE,
                                         "share/doc/order-monitor/reference/alarms.md"};
    char *program = realpath("/proc/self/exe", NULL);
    const char *top = program ? dirname(dirname(program)) : NULL;
    char *found = NULL;

    for (size_t i = 0; top && !found && i < sizeof(places) / sizeof(*places); i++) {
        LOCAL_STRBUF path = {0};
        struct stat st;

        strbuf_addf(&path, "%s/%s", top, places[i]);
        if (stat(path.data, &st) == 0 && !disk_is_file_at(ALARMS_GUIDE, &st))
            found = strbuf_take(&path);
    }
    free(program);
    return found;
}
