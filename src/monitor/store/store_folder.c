/* The folder in which the stores of a user lie:
 *
 *     3f0c...9a/             a hash of the journals' absolute paths
 *         journal            a text file with the first of these paths
 *         81a3...07.db       a store; the name is a hash of the settings that it depends on
 *
 * So monitors with different settings do not undo each other's work. Only the owner may read any of
 * it. The user may have named a folder that has other files, so only names like ours are
 * removed. */

#include "monitor/store/store_internal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/version.h"
#include "journal/tracker_paths.h"

#define HASH           "%016" PRIx64
#define HASH_DIGITS    16
#define LABEL          "journal"
#define LOCK           "-lock"
#define UNUSED_SECONDS 3600 /* for so long, a store stays beside one with newer settings */

/* ---- names ---- */

/* Only the folder is resolved: the journal itself is missing for a moment at each rotation. */
char *store_folder_absolute(const char *path)
{
    const char *slash = strrchr(path, '/');
    char *copy = mem_strdup(path);
    char *folder = realpath(dirname(copy), NULL);
    char *here = folder || *path == '/' ? NULL : getcwd(NULL, 0);
    LOCAL_STRBUF out = {0};

    if (folder)
        strbuf_addf(&out, "%s/%s", folder, slash ? slash + 1 : path);
    else
        strbuf_addf(&out, "%s%s%s", here ? here : "", here ? "/" : "", path);
    free(here);
    free(folder);
    free(copy);
    return strbuf_take(&out);
}

static uint64_t add_text(uint64_t hash, const char *text)
{
    return stable_hash(hash, text, strlen(text));
}

static uint64_t add_names(uint64_t hash, const struct trace_names *names)
{
    for (size_t i = 0; i < names->count; i++)
        hash = add_text(hash, names->items[i]);
    return stable_hash_number(hash);
}

static uint64_t hash_of_settings(const struct store_options *o)
{
    uint64_t hash = add_text(stable_hash_number(store_version), SUITE_VERSION);

    hash = add_text(add_text(hash, o->final_statuses), o->overdue_after);
    for (size_t i = 0; i < o->fields->count; i++) {
        const struct json_path *path = &o->fields->items[i].path;

        for (size_t k = 0; k < path->count; k++)
            hash = stable_hash(hash, path->names + path->steps[k].at, path->steps[k].len);
        hash = stable_hash_number(hash);
    }
    for (size_t i = 0; o->trace && i < o->trace->topic_count; i++) {
        const struct trace_topic *t = &o->trace->topics[i];

        if (t->role == TOPIC_ORDERS)
            hash = add_names(add_text(add_text(hash, t->name), t->status) + t->has_final +
                                 2 * (uint64_t)t->sets_status,
                             &t->final);
    }
    if (o->trace && o->trace->ignore_groups.count > 0)
        hash = add_names(add_names(hash, &o->trace->ignore_groups), &o->trace->groups);
    return hash;
}

static void add_root(const char *setting, struct strbuf *path)
{
    static const struct {
        const char *variable, *below;
    } caches[] = {
        {"CACHE_DIRECTORY", "index"}, /* of systemd, which separates several by colons */
        {"XDG_CACHE_HOME", "order-tracker/index"},
        {"HOME", ".cache/order-tracker/index"},
    };

    if (*setting) /* SQLite would take a name that begins with "file:" for a URI */
        strbuf_addf(path, "%s%s", *setting == '/' ? "" : "./", setting);
    for (size_t i = 0; !path->len && i < sizeof(caches) / sizeof(caches[0]); i++) {
        const char *cache = getenv(caches[i].variable);

        if (cache && *cache == '/')
            strbuf_addf(path, "%.*s/%s", (int)strcspn(cache, i == 0 ? ":" : ""), cache,
                        caches[i].below);
    }
}

char *store_folder_path(const struct store_options *options)
{
    LOCAL_STRBUF path = {0};
    uint64_t hash = 0;

    if (strcmp(options->folder, "-") == 0 || options->since_ms)
        return NULL;
    add_root(options->folder, &path);
    if (path.len == 0)
        return NULL;
    for (int i = 0; i < options->source_count; i++) {
        char *absolute = store_folder_absolute(options->sources[i]);

        hash = add_text(hash, absolute);
        free(absolute);
    }
    strbuf_addf(&path, "/" HASH "/" HASH ".db", hash, hash_of_settings(options));
    return strbuf_take(&path);
}

/* ---- removing ---- */

void store_folder_remove(const char *path)
{
    static const char *const ends[] = {"", "-wal", "-shm", "-journal"};

    for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
        LOCAL_STRBUF name = {0};

        strbuf_addf(&name, "%s%s", path, ends[i]);
        unlink(name.data);
    }
}

static bool begins_with_hash(const char *name, const char *rest)
{
    return strspn(name, "0123456789abcdef") == HASH_DIGITS &&
           strncmp(name + HASH_DIGITS, rest, strlen(rest) + !*rest) == 0;
}

/* The time of the lock file is that of the store's last opening. */
static void remove_if_unused(const char *path, time_t seconds)
{
    LOCAL_STRBUF lock = {0};
    LOCAL_FD fd = -1;
    struct stat st;

    strbuf_addf(&lock, "%s" LOCK, path);
    fd = open(lock.data, O_RDONLY | O_CLOEXEC);
    if (fd >= 0 && (flock(fd, LOCK_EX | LOCK_NB) < 0 || fstat(fd, &st) < 0 ||
                    time(NULL) - st.st_mtime < seconds))
        return;
    store_folder_remove(path);
    unlink(lock.data);
}

static bool is_journal_gone(const char *label)
{
    LOCAL_STRBUF journal = {0};

    strbuf_add_file(&journal, label, PATH_MAX, "a path", NULL);
    while (tracker_path_is_pattern(strbuf_text(&journal)) && strrchr(journal.data, '/'))
        strbuf_cut(&journal, (size_t)(strrchr(journal.data, '/') - journal.data));
    if (journal.len == 0 || access(journal.data, F_OK) == 0 || errno != ENOENT)
        return false;
    strbuf_adds(&journal, ".state"); /* it stays during a rotation */
    return access(journal.data, F_OK) < 0;
}

/* Version 0.4.0 kept an index for each file here, whose name has two hashes. */
static void sweep_folder(const char *folder, bool is_ours)
{
    LOCAL_STRBUF label = {0};
    DIR *dir = opendir(folder);
    bool is_gone;

    if (!dir)
        return;
    strbuf_addf(&label, "%s/" LABEL, folder);
    is_gone = !is_ours && is_journal_gone(label.data);
    for (const struct dirent *entry; (entry = readdir(dir));) {
        const char *name = entry->d_name;
        LOCAL_STRBUF path = {0};

        strbuf_addf(&path, "%s/%s", folder, name);
        if (begins_with_hash(name, "-") && begins_with_hash(name + HASH_DIGITS + 1, ".db"))
            unlink(path.data);
        else if ((is_gone || is_ours) && begins_with_hash(name, ".db") && !name[HASH_DIGITS + 3])
            remove_if_unused(path.data, is_gone ? 0 : UNUSED_SECONDS);
    }
    closedir(dir);
    if (is_gone && unlink(label.data) == 0)
        rmdir(folder);
}

static void sweep(const char *own)
{
    const char *own_name = strrchr(own, '/') + 1;
    char *root = mem_strndup(own, (size_t)(own_name - own));
    DIR *dir = opendir(root);

    for (const struct dirent *entry; dir && (entry = readdir(dir));) {
        LOCAL_STRBUF folder = {0};

        strbuf_addf(&folder, "%s%s", root, entry->d_name);
        if (begins_with_hash(entry->d_name, ""))
            sweep_folder(folder.data, strcmp(entry->d_name, own_name) == 0);
    }
    if (dir)
        closedir(dir);
    free(root);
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

static int create(const char *path, const char *folder, const struct store_options *options)
{
    LOCAL_STRBUF label = {0};
    LOCAL_STRBUF journal = {0};
    char *absolute = store_folder_absolute(options->sources[0]);
    LOCAL_FD fd = -1;

    strbuf_adds(&journal, absolute);
    free(absolute);
    strbuf_addf(&label, "%s/" LABEL, folder);
    if (access(label.data, F_OK) < 0)
        disk_replace(label.data, &journal, 0600); /* without it, the store is only never swept */
    fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    return fd < 0 ? -1 : 0;
}

int store_folder_claim(const char *path, const struct store_options *options)
{
    LOCAL_STRBUF folder = {0};
    LOCAL_STRBUF lock = {0};
    int fd;

    strbuf_add(&folder, path, (size_t)(strrchr(path, '/') - path));
    strbuf_addf(&lock, "%s" LOCK, path);
    if (make_folders(folder.data) < 0)
        return -1;
    fd = open(lock.data, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return -1;
    if (flock(fd, LOCK_SH) == 0 && futimens(fd, NULL) == 0 &&
        (access(path, F_OK) == 0 || create(path, folder.data, options) == 0)) {
        sweep(folder.data);
        return fd;
    }
    disk_close(&fd);
    return -1;
}
