#include "journal/relay_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/disk.h"
#include "base/json_doc.h"
#include "base/json_writer.h"
#include "base/utf8.h"
#include "journal/folder/journal_folder.h"

#define MAX_BYTES 65536

static const char *const role_names[] = {
    [ROLE_ALONE] = "alone", [ROLE_MEMBER] = "member", [ROLE_WATCHER] = "watcher"};

static const char *const stream_names[RELAY_STREAMS] = {
    [STREAM_FOR_TRACKERS] = "sent_for_trackers",
    [STREAM_OF_DISMISSALS] = "sent_dismissals",
    [STREAM_OF_OTHERS] = "sent_others",
};

/* ---- reading ---- */

static int64_t read_number(const struct cJSON *object, const char *name)
{
    return MAX(json_doc_integer(json_doc_get(object, name), 0), 0);
}

static const char *read_text(const struct cJSON *object, const char *name)
{
    const char *text = json_doc_text(object, name);

    return text ? text : "";
}

static struct sent_position read_sent(const struct cJSON *object)
{
    return (struct sent_position){
        .cursor.offset = read_number(object, "offset"),
        .cursor.tail_hash = strtoull(read_text(object, "tail_hash"), NULL, 16),
        .newest_ms = read_number(object, "newest_ms"),
        .newest_count = read_number(object, "newest_count"),
        .passed = read_number(object, "passed"),
        .is_edited = cJSON_IsTrue(json_doc_get(object, "edited")),
    };
}

static bool read_state(const struct cJSON *document, struct relay_state *s)
{
    if (!*read_text(document, "group"))
        return false;
    for (int role = ROLE_ALONE; role <= ROLE_WATCHER; role++)
        if (strcmp(read_text(document, "role"), role_names[role]) == 0)
            s->role = (enum relay_role)role;
    utf8_copy(s->actions_topic, sizeof(s->actions_topic), read_text(document, "actions_topic"));
    utf8_copy(s->topic, sizeof(s->topic), read_text(document, "topic"));
    utf8_copy(s->group, sizeof(s->group), read_text(document, "group"));
    utf8_copy(s->cluster, sizeof(s->cluster), read_text(document, "cluster"));
    s->read.next = read_number(document, "read_to");
    s->read.newest_ms = read_number(document, "read_newest_ms");
    s->is_complete = cJSON_IsTrue(json_doc_get(document, "complete"));
    s->recreated_ms = read_number(document, "recreated_ms");
    for (int i = 0; i < RELAY_STREAMS; i++)
        s->sent[i] = read_sent(json_doc_get(document, stream_names[i]));
    return true;
}

int relay_file_read(const char *journal, struct relay_state *out, struct err *e)
{
    LOCAL_STRBUF path = {0}, text = {0};
    LOCAL_FD fd =
        open(side_file_path(journal, SIDE_RELAY, &path), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct cJSON *document;
    bool is_read;

    *out = (struct relay_state){0};
    if (fd < 0 && (errno == ENOENT || errno == ENOTDIR))
        return 0;
    if (fd < 0 || disk_read_range(fd, 0, MAX_BYTES, &text) < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
    document = json_doc_read(strbuf_text(&text), text.len);
    is_read = read_state(document, out);
    cJSON_Delete(document);
    return is_read ? 1 : err_set(e, ERR_RUNTIME, "%s is damaged", path.data);
}

/* ---- writing ---- */

static void write_sent(const struct sent_position *p, const char *name, struct json_writer *w)
{
    char hash[17];

    snprintf(hash, sizeof(hash), "%016" PRIx64, p->cursor.tail_hash);
    json_begin_object(w, name);
    json_int(w, "offset", p->cursor.offset);
    json_string(w, "tail_hash", hash);
    json_int(w, "newest_ms", p->newest_ms);
    json_int(w, "newest_count", p->newest_count);
    json_int(w, "passed", p->passed);
    json_bool(w, "edited", p->is_edited);
    json_end_object(w);
}

int relay_file_write(const char *journal, const struct relay_state *s, struct err *e)
{
    LOCAL_STRBUF path = {0}, text = {0};
    struct json_writer w = json_writer_on(&text);
    struct stat model; /* who can read the journal must be able to read this */
    mode_t mode = stat(journal, &model) == 0 ? model.st_mode & 0666 : FILE_MODE;

    json_begin_object(&w, NULL);
    json_string(&w, "role", role_names[s->role]);
    json_text(&w, "actions_topic", s->actions_topic);
    json_text(&w, "topic", s->topic);
    json_text(&w, "group", s->group);
    json_text(&w, "cluster", s->cluster);
    json_int(&w, "read_to", s->read.next);
    json_int(&w, "read_newest_ms", s->read.newest_ms);
    json_bool(&w, "complete", s->is_complete);
    json_int(&w, "recreated_ms", s->recreated_ms);
    for (int i = 0; i < RELAY_STREAMS; i++)
        write_sent(&s->sent[i], stream_names[i], &w);
    json_end_object(&w);
    strbuf_addc(&text, '\n');
    if (disk_replace(side_file_path(journal, SIDE_RELAY, &path), &text, mode) < 0)
        return err_set(e, ERR_RUNTIME, "%s: %s", path.data, strerror(errno));
    return 0;
}
