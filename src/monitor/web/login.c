#include "monitor/web/login.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "config/reference.h"

#define COOKIE  "order-monitor-" /* the beginning of its name */
#define IN_FILE "${file:"
#define MIN_KEY 16
#define MAX_KEY 200

static int check_key(const struct strbuf *key, struct err *e)
{
    bool is_good = key->len >= MIN_KEY && key->len <= MAX_KEY;

    for (size_t i = 0; i < key->len; i++) /* a cookie can have all other characters */
        is_good &= key->data[i] > ' ' && key->data[i] <= '~' && !strchr("\",;\\", key->data[i]);
    if (is_good)
        return 0;
    return err_set(e, ERR_USAGE,
                   "needs 16 to 200 ASCII letters, digits or signs, except \" , ; \\");
}

int login_use_setting(struct login *l, const char *name, const char *setting, struct err *e)
{
    LOCAL_STRBUF key = {0};

    if (reference_expand(setting, false, &key, e) < 0 || check_key(&key, e) < 0)
        return err_wrap(e, "%s", name);
    l->key = strbuf_take(&key);
    l->name = name;
    if (reference_is_whole(setting) && strncmp(setting, IN_FILE, strlen(IN_FILE)) == 0)
        l->file = mem_strndup(setting + strlen(IN_FILE), strlen(setting) - strlen(IN_FILE "}"));
    return 0;
}

int login_use_random(struct login *l, struct err *e)
{
    uint64_t random[2];

    if (getentropy(random, sizeof(random)) < 0)
        return err_set(e, ERR_RUNTIME, "no random key can be generated for the web UI");
    if (asprintf(&l->key, "%016" PRIx64 "%016" PRIx64, random[0], random[1]) < 0)
        mem_die();
    return 0;
}

void login_release(struct login *l)
{
    free(l->key);
    free(l->file);
    *l = (struct login){0};
}

/* ---- a replaced file ---- */

struct renewal {
    struct strbuf key; /* the present one, unless the file has another that is usable */
    struct err problem;
};

/* A pipe has its key only once, and opening it again may wait for ever. */
static bool is_pipe_or_device(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && !S_ISREG(st.st_mode);
}

static void keep_key(const struct login *l, struct renewal *next)
{
    strbuf_reset(&next->key);
    strbuf_adds(&next->key, l->key);
}

static void read_again(const struct login *l, struct renewal *next)
{
    if (!l->file || is_pipe_or_device(l->file) ||
        reference_read_file(l->file, &next->key, &next->problem) < 0 ||
        check_key(&next->key, &next->problem) < 0)
        keep_key(l, next);
}

static void refuse_equal(const struct login *l, struct renewal *next)
{
    if (strcmp(next->key.data, l->key) != 0)
        err_set(&next->problem, ERR_USAGE, "the keys of readers and operators must differ");
    keep_key(l, next);
}

static void take(struct login *l, struct renewal *next, struct strbuf *news)
{
    if (strcmp(next->key.data, l->key) != 0) {
        mem_replace(&l->key, next->key.data);
        strbuf_addf(news, "monitor: %s has changed; the former key no longer works\n", l->name);
    }
    if (next->problem.kind != ERR_NONE && strcmp(next->problem.text, l->problem.text) != 0)
        strbuf_addf(news, "monitor: %s stays as it was: %s\n", l->name, next->problem.text);
    l->problem = next->problem;
    strbuf_release(&next->key);
}

void login_renew(struct login *readers, struct login *operators, struct strbuf *news)
{
    struct renewal of_readers = {0}, of_operators = {0};

    if (!readers->key)
        return;
    read_again(readers, &of_readers);
    if (operators) {
        read_again(operators, &of_operators);
        if (strcmp(of_readers.key.data, of_operators.key.data) == 0) {
            refuse_equal(readers, &of_readers);
            refuse_equal(operators, &of_operators);
        }
        take(operators, &of_operators, news);
    }
    take(readers, &of_readers, news);
}

/* ---- a request ---- */

bool login_is_key(const struct login *l, const char *given, size_t len)
{
    int differs = 0;

    if (len != strlen(l->key))
        return false;
    for (size_t i = 0; i < len; i++)
        differs |= given[i] ^ l->key[i];
    return !differs;
}

/* libmicrohttpd 1.0 reads no cookie after one that is not as the standard wants it, and a browser
 * sends those of all programs on the host. Older versions named their cookie after the port, so
 * the rest of the name is ignored. */
bool login_allows(const struct login *l, const struct httpd_request *r)
{
    const char *at = r->cookie;
    const char *key = httpd_argument(r, "key");
    bool has = key && login_is_key(l, key, strlen(key));

    while (!has && at && (at = strstr(at, COOKIE)) && (at = strchr(at, '=')))
        has = login_is_key(l, at + 1, strcspn(at + 1, "; "));
    return has;
}

/* A browser sends the cookies of a host to all its ports, and behind a proxy or in a container
 * several monitors may have one port. So the name is made of the key. */
void login_add_cookie(const struct login *l, struct strbuf *out)
{
    strbuf_addf(out, COOKIE "%016" PRIx64 "=%s; Path=/; HttpOnly; SameSite=Strict",
                stable_hash(0, l->key, strlen(l->key)), l->key);
}
