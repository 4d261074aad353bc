#include "journal/rotation.h"

#include <dirent.h>
#include <string.h>

#include "base/disk.h"
#include "base/strbuf.h"
#include "journal/state_file.h"
#include "journal/tracker_paths.h"

int rotation_search(const char *path,
                    void (*take)(void *ctx, const char *file, const char *packing), void *ctx)
{
    const char *name = disk_file_name(path);
    size_t folder_len = (size_t)(name - path);
    LOCAL_STRBUF file = {0};
    struct dirent *entry;
    DIR *folder;

    strbuf_add(&file, path, folder_len);
    folder = opendir(folder_len > 0 ? file.data : ".");
    while (folder && (entry = readdir(folder))) {
        char *dot = strrchr(entry->d_name, '.');
        const char *packing = "";
        char end[sizeof(entry->d_name)];

        if (strncmp(entry->d_name, name, strcspn(name, ".")) != 0) /* the patterns are slow */
            continue;
        if (dot && tracker_path_is_other_file(entry->d_name)) {
            packing = memcpy(end, dot, strlen(dot) + 1);
            *dot = '\0';
        }
        strbuf_cut(&file, folder_len);
        strbuf_adds(&file, entry->d_name);
        if (tracker_path_is_older(file.data, path) && !state_file_exists(file.data))
            take(ctx, file.data, packing);
    }
    return folder ? closedir(folder) : -1;
}
