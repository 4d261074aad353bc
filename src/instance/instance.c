#include "instance/instance.h"

#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/strbuf.h"
#include "journal/folder/journal_folder.h"

static void name_files(const char *name, struct instance *out)
{
    snprintf(out->settings, sizeof(out->settings), INSTANCE_SETTINGS "/%s.yaml", name);
    snprintf(out->folder, sizeof(out->folder), INSTANCE_FOLDERS "/%s", name);
    snprintf(out->journal, sizeof(out->journal), INSTANCE_FOLDERS "/%s/" INSTANCE_JOURNAL, name);
    snprintf(out->log, sizeof(out->log), INSTANCE_LOGS "/%s.log", name);
}

/* A file in a folder that this user may not enter is not known to be missing. */
static bool is_missing(const char *path)
{
    return access(path, F_OK) < 0 && errno != EACCES;
}

static bool is_folder(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat st;

    return stat(a, &st) == 0 && disk_is_file_at(b, &st);
}

/* ---- searching ---- */

typedef bool instance_test(const struct instance *i, const char *path);

/* Returns how many instances pass the test. `out` gets one of them. */
static int search(instance_test *passes, const char *path, struct instance *out)
{
    DIR *folders = opendir(INSTANCE_FOLDERS);
    int count = 0;

    if (!folders)
        return 0;
    for (const struct dirent *entry; (entry = readdir(folders));) {
        struct instance i;

        if (entry->d_name[0] == '.')
            continue;
        name_files(entry->d_name, &i);
        if (!is_folder(i.folder) || !passes(&i, path))
            continue;
        *out = i;
        count++;
    }
    closedir(folders);
    return count;
}

static bool has_folder(const struct instance *i, const char *path)
{
    return is_same_file(path, i->folder);
}

static bool has_settings_at(const struct instance *i, const char *path)
{
    return is_same_file(path, i->settings);
}

/* During a rotation, only the state file exists. */
static bool has_journal(const struct instance *i, const char *)
{
    return !is_missing(i->journal) || side_file_exists(i->journal, SIDE_STATE);
}

/* True if `path` is NAME.yaml in INSTANCE_SETTINGS. The folder of `out` may not exist yet. */
static bool is_named_settings(const char *path, struct instance *out)
{
    const char *file = disk_file_name(path);
    const char *dot = strrchr(file, '.');
    char name[NAME_MAX + 1];

    if (!dot || *file == '.')
        return false;
    snprintf(name, sizeof(name), "%.*s", (int)(dot - file), file);
    name_files(name, out);
    return has_settings_at(out, path);
}

/* The name comes first, since the settings of two instances may be links to one file. */
bool instance_of_settings(const char *path, struct instance *out)
{
    if (is_named_settings(path, out))
        return is_folder(out->folder);
    return search(has_settings_at, path, out) == 1;
}

bool instance_of_journal(const char *path, struct instance *out)
{
    const char *file = disk_file_name(path);
    LOCAL_STRBUF folder = {0};

    if (strcmp(file, INSTANCE_JOURNAL) != 0)
        return false;
    strbuf_addf(&folder, "%.*s.", (int)(file - path), path);
    return search(has_folder, folder.data, out) == 1;
}

bool instance_find_only(struct instance *out)
{
    return search(has_journal, NULL, out) == 1;
}

void instance_add_others(const struct instance *own, struct strbuf *names)
{
    glob_t folders = {0};

    glob(INSTANCE_FOLDERS "/*", 0, NULL, &folders);
    for (size_t at = 0; at < folders.gl_pathc; at++) {
        const char *name = disk_file_name(folders.gl_pathv[at]);
        struct instance i;

        name_files(name, &i);
        if (!has_folder(&i, own->folder) && has_journal(&i, NULL))
            strbuf_addf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
    globfree(&folders);
}

/* ---- its files ---- */

bool instance_has_settings(const struct instance *i)
{
    return !is_missing(i->settings);
}

bool instance_has_own_log(const struct instance *i, const char *other_log)
{
    if (!is_missing(i->log))
        return true;
    /* It may be missing only for the moment of a rotation. */
    return is_folder(INSTANCE_LOGS) && is_missing(other_log);
}

/* A variable also reaches kafka.oauth_token_command, and the redrive that a monitor starts. */
void instance_offer_secrets(const char *settings)
{
    const char *named = getenv("CREDENTIALS_DIRECTORY");
    struct instance i;

    if (!settings || (named && *named))
        return;
    if (!is_named_settings(settings, &i) && !instance_of_settings(settings, &i))
        return;
    if (setenv("CREDENTIALS_DIRECTORY", INSTANCE_SECRETS, 1) < 0)
        mem_die();
}
