#include "monitor/index/index_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"

#define HASH        "%016" PRIx64
#define HASH_DIGITS 16
#define LABEL       "journal"

/* ---- names ---- */

void index_folder_init(struct index_folder *d, const char *setting, const struct field_list *fields)
{
    static const struct {
        const char *variable, *below;
    } caches[] = {
        {"CACHE_DIRECTORY", "index"}, /* of systemd, which separates several by colons */
        {"XDG_CACHE_HOME", "order-tracker/index"},
        {"HOME", ".cache/order-tracker/index"},
    };
    LOCAL_STRBUF path = {0};

    *d = (struct index_folder){.fields = fields};
    if (strcmp(setting, "-") == 0)
        return;
    if (*setting) /* SQLite would take a name that begins with "file:" for a URI */
        strbuf_addf(&path, "%s%s", *setting == '/' ? "" : "./", setting);
    for (size_t i = 0; !path.len && i < sizeof(caches) / sizeof(caches[0]); i++) {
        const char *cache = getenv(caches[i].variable);

        if (cache && *cache == '/')
            strbuf_addf(&path, "%.*s/%s", (int)strcspn(cache, i == 0 ? ":" : ""), cache,
                        caches[i].below);
    }
    d->path = path.len ? strbuf_take(&path) : NULL;
}

void index_folder_release(struct index_folder *d)
{
    free(d->path);
    d->path = NULL;
}

/* Only the folder is resolved: the journal itself is missing for a moment at each rotation. */
static void add_absolute(const char *journal, struct strbuf *out)
{
    const char *slash = strrchr(journal, '/');
    char *copy = mem_strdup(journal);
    char *folder = realpath(dirname(copy), NULL);

    if (folder)
        strbuf_addf(out, "%s/%s", folder, slash ? slash + 1 : journal);
    else
        strbuf_adds(out, journal);
    free(folder);
    free(copy);
}

static void add_folder_of(const struct index_folder *d, const struct strbuf *absolute,
                          struct strbuf *out)
{
    strbuf_addf(out, "%s/" HASH, d->path, stable_hash(0, strbuf_text(absolute), absolute->len));
}

static uint64_t hash_of_file(const struct journal_file *file)
{
    return stable_hash_number(file->st.st_ino) ^ file_mark_head(file->fd);
}

static uint64_t hash_of_fields(const struct field_list *fields)
{
    uint64_t hash = 0;

    for (size_t i = 0; i < fields->count; i++) {
        const struct json_path *path = &fields->items[i].path;

        for (size_t k = 0; k < path->count; k++)
            hash = stable_hash(hash, path->names + path->steps[k].at, path->steps[k].len);
        hash = stable_hash_number(hash);
    }
    return hash;
}

void index_folder_path_of(const struct index_folder *d, const struct journal_file *file,
                          struct strbuf *out)
{
    LOCAL_STRBUF absolute = {0};

    add_absolute(file->journal, &absolute);
    add_folder_of(d, &absolute, out);
    strbuf_addf(out, "/" HASH "-" HASH ".db", hash_of_file(file), hash_of_fields(d->fields));
}

struct index_file *index_folder_open(const struct index_folder *d, const struct journal_file *file,
                                     struct index_state *state)
{
    LOCAL_STRBUF path = {0};
    struct index_file *index;

    index_folder_path_of(d, file, &path);
    index = index_file_open(path.data, state);
    if (!index || file_mark_holds(&state->mark, file->fd))
        return index;
    index_file_close(index);
    return NULL;
}

/* ---- creating ---- */

/* Creates the folder, and those above it that are missing. Returns 0, or -1 with errno. */
static int make_folders(const char *path)
{
    char *copy;
    int rc;

    if (mkdir(path, 0700) == 0 || errno == EEXIST)
        return 0;
    if (errno != ENOENT)
        return -1;
    copy = mem_strdup(path);
    rc = make_folders(dirname(copy));
    free(copy);
    return rc == 0 && (mkdir(path, 0700) == 0 || errno == EEXIST) ? 0 : -1;
}

int index_folder_lock(const struct index_folder *d, int *fd, struct err *e)
{
    int rc;

    *fd = make_folders(d->path) < 0 ? -1 : open(d->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (*fd >= 0 && flock(*fd, LOCK_EX | LOCK_NB) == 0)
        return 1;
    rc = errno == EWOULDBLOCK ? 0 : err_set(e, ERR_RUNTIME, "%s: %s", d->path, strerror(errno));
    disk_close(fd);
    *fd = -1;
    return rc;
}

int index_folder_add(const struct index_folder *d, const char *journal, struct err *e)
{
    LOCAL_STRBUF absolute = {0};
    LOCAL_STRBUF path = {0};

    add_absolute(journal, &absolute);
    add_folder_of(d, &absolute, &path);
    if (make_folders(path.data) < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
    strbuf_adds(&path, "/" LABEL);
    if (access(path.data, F_OK) < 0 && disk_replace(path.data, &absolute, 0600) < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
    return 0;
}

/* ---- sweeping ---- */

/* The user may have named a folder that has other files, too. Only names like ours are touched. */
static bool begins_with_hash(const char *name, char next)
{
    return strspn(name, "0123456789abcdef") == HASH_DIGITS && name[HASH_DIGITS] == next;
}

static bool is_index(const char *name)
{
    return begins_with_hash(name, '-') && begins_with_hash(name + HASH_DIGITS + 1, '.');
}

static void remove_other_indexes(const char *folder, const struct journal_files *files)
{
    DIR *dir = opendir(folder);
    LOCAL_STRBUF kept = {0};
    const struct dirent *entry;

    if (!dir)
        return;
    for (size_t i = 0; i < files->count; i++)
        strbuf_addf(&kept, HASH "-", hash_of_file(&files->items[i]));
    while ((entry = readdir(dir)))
        if (is_index(entry->d_name) &&
            !memmem(strbuf_text(&kept), kept.len, entry->d_name, HASH_DIGITS + 1))
            unlinkat(dirfd(dir), entry->d_name, 0);
    closedir(dir);
}

static void sweep_journal(const struct index_folder *d, const char *name)
{
    struct journal_files files = {0};
    struct err e = {0};
    LOCAL_STRBUF folder = {0};
    LOCAL_STRBUF label = {0};
    LOCAL_STRBUF journal = {0};
    LOCAL_STRBUF expected = {0};
    bool is_labelled;

    strbuf_addf(&folder, "%s/%s", d->path, name);
    strbuf_addf(&label, "%s/" LABEL, folder.data);
    strbuf_add_file(&journal, label.data, PATH_MAX, "a path", NULL);
    add_folder_of(d, &journal, &expected);
    is_labelled = strcmp(expected.data, folder.data) == 0;
    if (is_labelled && journal_files_add(&files, journal.data, &e) == 0) {
        remove_other_indexes(folder.data, &files);
    } else if (!is_labelled || (access(journal.data, F_OK) < 0 && errno == ENOENT)) {
        remove_other_indexes(folder.data, &(struct journal_files){0});
        unlink(label.data);
        rmdir(folder.data);
    }
    journal_files_release(&files);
}

void index_folder_sweep(const struct index_folder *d)
{
    DIR *dir = opendir(d->path);
    const struct dirent *entry;

    if (!dir)
        return;
    while ((entry = readdir(dir)))
        if (begins_with_hash(entry->d_name, '\0'))
            sweep_journal(d, entry->d_name);
    closedir(dir);
}
