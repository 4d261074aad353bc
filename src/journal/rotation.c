#include "journal/rotation.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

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

#define DIGITS_SIZE 32
#define DATE_DIGITS 8

/* Writes the digits that rotation has put into the name. Returns how many they are. */
static size_t digits_of(const char *path, const char *rotated, char out[DIGITS_SIZE])
{
    size_t count = 0;

    while (*path && *path == *rotated) {
        path++;
        rotated++;
    }
    for (; *rotated && count < DIGITS_SIZE - 1; rotated++) {
        if (*rotated >= '0' && *rotated <= '9')
            out[count++] = *rotated;
        else if (count > 0 && *rotated == '.' && (rotated[1] < '0' || rotated[1] > '9'))
            break; /* as in .bz2 */
    }
    out[count] = '\0';
    return count;
}

bool rotation_is_older(const char *path, const char *a, const char *b)
{
    char x[DIGITS_SIZE], y[DIGITS_SIZE];
    size_t x_len = digits_of(path, a, x);
    size_t y_len = digits_of(path, b, y);
    struct stat of_a, of_b;

    if (x_len >= DATE_DIGITS && y_len >= DATE_DIGITS)
        return strcmp(x, y) < 0;
    if (x_len > 0 && y_len > 0 && x_len < DATE_DIGITS && y_len < DATE_DIGITS)
        return strverscmp(x, y) > 0;
    return lstat(a, &of_a) == 0 && lstat(b, &of_b) == 0 && of_a.st_mtime < of_b.st_mtime;
}

bool rotation_skips_number(const char *path, const char *older, const char *newer)
{
    char x[DIGITS_SIZE], y[DIGITS_SIZE];

    if (digits_of(path, older, x) >= DATE_DIGITS || digits_of(path, newer, y) >= DATE_DIGITS)
        return false;
    return strtol(x, NULL, 10) > strtol(y, NULL, 10) + 1;
}
