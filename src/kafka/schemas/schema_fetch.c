#include "kafka/schemas/schema_fetch.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/base64.h"
#include "base/mem.h"
#include "base/scan.h"
#include "base/strbuf.h"
#include "base/web.h"

#define CONNECT_MS    3000L
#define ANSWER_MS     10000L
#define REDIRECTS_MAX 5L
#define ANSWER_MAX    ((size_t)16 << 20) /* bytes; large schemas have some megabytes */
#define SCHEMAS_MAX   1000               /* one and those that it refers to, all together */

/* Makes a registry answer with the descriptor of a Protobuf schema, instead of its text. */
#define SERIALIZED "format=serialized"

#define NO_DESCRIPTOR                                                                          \
    "the schema registry does not give Protobuf schemas as descriptors; make one with protoc " \
    "--include_imports -o FILE, and name it in order.descriptor_file"

/* One schema with all that it refers to. */
struct fetch {
    const struct schema_server *server;
    CURL *easy;
    const char *url; /* the one that is asked, in schema_server.urls */
    struct order_schema *schema;
    struct strbuf seen; /* the paths of the references so far */
    int schemas;        /* read so far */
    struct err *e;
};

/* ---- URLs ---- */

/* Returns the length of the first URL in the list, in which it may have a comma itself. */
static size_t url_len(const char *urls)
{
    const char *comma = strchr(urls, ',');

    while (comma && strncasecmp(comma + 1, "http", 4) != 0)
        comma = strchr(comma + 1, ',');
    return comma ? (size_t)(comma - urls) : strlen(urls);
}

int schema_fetch_check_urls(const char *urls, struct err *e)
{
    for (size_t len; *urls; urls += len + (urls[len] == ',')) {
        char *url = mem_strndup(urls, len = url_len(urls));
        CURLU *parts = curl_url();
        CURLUcode code = curl_url_set(parts, CURLUPART_URL, url, 0);

        curl_url_cleanup(parts);
        free(url);
        if (code)
            return err_set(e, ERR_USAGE,
                           "not a URL of a schema registry: %s (allowed: https://host:port/path, "
                           "comma-separated; in a user and a password, %%2F is a slash, and a "
                           "reference such as ${env:NAME} needs no such escapes)",
                           curl_url_strerror(code));
    }
    return 0;
}

/* ---- requests ---- */

static size_t on_body(char *bytes, size_t size, size_t count, void *body)
{
    struct strbuf *text = body;

    if (text->len + size * count > ANSWER_MAX)
        return 0;
    strbuf_add(text, bytes, size * count);
    return size * count;
}

static const char *remedy_of(long status, bool is_registry)
{
    if (!is_registry && getenv("http_proxy"))
        return "; if this answer comes from the proxy in http_proxy, add the registry to no_proxy";
    if (status == 403 && is_registry)
        return "; in the registry, grant read access to the user of order.registry_url";
    if (status == 401 || status == 403)
        return "; check the user and the password in order.registry_url";
    if (status >= 500 || status == 408 || status == 429 || is_registry)
        return "";
    return "; check the path of order.registry_url";
}

/* A registry gives the reason as JSON. Answers of other programs, or about a wrong path, say
 * nothing about the schema. */
static enum schema_answer refuse_status(long status, const char *path, const struct strbuf *body,
                                        struct err *e)
{
    const struct scan_value whole = {JSON_OBJECT, strbuf_text(body), body->len};
    struct scan_value code = scan_find(&whole, "error_code");
    struct scan_value message = scan_find(&whole, "message");
    bool is_registry = code.kind == JSON_NUMBER && !scan_is(&message, "HTTP 404 Not Found");

    err_set(e, ERR_RUNTIME, "the schema registry answers %ld to %s%s", status, path,
            remedy_of(status, is_registry));
    return status == 404 && is_registry ? SCHEMA_MISSING : SCHEMA_UNAVAILABLE;
}

/* The user and the password in the URL are not part of any message. */
static enum schema_answer ask_url(struct fetch *f, const char *path, struct strbuf *body)
{
    size_t len = url_len(f->url);
    LOCAL_STRBUF whole = {0};
    char why[CURL_ERROR_SIZE] = "";
    CURLcode code;
    long status = 0;

    while (len > 0 && f->url[len - 1] == '/')
        len--;
    strbuf_add(&whole, f->url, len);
    strbuf_adds(&whole, path);
    curl_easy_setopt(f->easy, CURLOPT_ERRORBUFFER, why);
    curl_easy_setopt(f->easy, CURLOPT_WRITEDATA, body);
    strbuf_reset(body);
    curl_easy_setopt(f->easy, CURLOPT_URL, whole.data);
    code = web_result(f->easy, curl_easy_perform(f->easy), why);
    curl_easy_getinfo(f->easy, CURLINFO_RESPONSE_CODE, &status);
    if (code != CURLE_OK) {
        err_set(f->e, ERR_RUNTIME, "the schema registry does not answer: %s%s",
                *why ? why : curl_easy_strerror(code),
                code == CURLE_PEER_FAILED_VERIFICATION
                    ? "; order.registry_ca_file can name the CA of its certificate"
                    : "");
        return SCHEMA_UNAVAILABLE;
    }
    return status == 200 ? SCHEMA_FOUND : refuse_status(status, path, body, f->e);
}

/* Asks the next registry of the list if one cannot help. */
static enum schema_answer ask(struct fetch *f, const char *path, struct strbuf *body)
{
    enum schema_answer answer = ask_url(f, path, body);

    while (answer == SCHEMA_UNAVAILABLE && f->url[url_len(f->url)] == ',') {
        f->url += url_len(f->url) + 1;
        answer = ask_url(f, path, body);
    }
    return answer;
}

/* ---- schemas ---- */

static enum schema_answer read_answer(struct fetch *f, const struct strbuf *body);

/* Appends `/subjects/NAME/versions/N`; the name may have any characters. A schema that was deleted
 * there since is still needed to read older orders. */
static void add_subject(struct fetch *f, const struct scan_value *reference, struct strbuf *path)
{
    struct scan_value subject = scan_find(reference, "subject");
    struct scan_value version = scan_find(reference, "version");
    size_t size = subject.len + 1;
    char *name = mem_alloc(size);
    char *escaped;

    scan_text(&subject, name, size);
    escaped = curl_easy_escape(f->easy, name, 0);
    strbuf_addf(path, "/subjects/%s/versions/%.*s?deleted=true", escaped ? escaped : "",
                (int)version.len, version.text ? version.text : "");
    strbuf_adds(path, f->schema->kind == ORDER_PROTOBUF ? "&" SERIALIZED : "");
    curl_free(escaped);
    free(name);
}

/* Karapace answers for a subject with the text of a Protobuf schema, which has a semicolon or a
 * brace, unlike base64. It gives the descriptor only for the id in that answer. */
static enum schema_answer ask_reference(struct fetch *f, const char *path, struct strbuf *body)
{
    enum schema_answer answer = ask(f, path, body);
    const struct scan_value whole = {JSON_OBJECT, strbuf_text(body), body->len};
    struct scan_value text = scan_find(&whole, "schema"), id = scan_find(&whole, "id");
    LOCAL_STRBUF by_id = {0};

    if (answer != SCHEMA_FOUND || f->schema->kind != ORDER_PROTOBUF || id.kind != JSON_NUMBER ||
        text.kind != JSON_STRING ||
        !(memchr(text.text, ';', text.len) || memchr(text.text, '{', text.len)))
        return answer;
    strbuf_addf(&by_id, "/schemas/ids/%.*s?" SERIALIZED, (int)id.len, id.text);
    return ask(f, by_id.data, body);
}

/* Schemas that this one refers to have to be known first. */
static enum schema_answer fetch_references(struct fetch *f, const struct scan_value *references)
{
    struct scan_value key, reference;
    struct scan s;

    if (references->kind != JSON_ARRAY || scan_begin(&s, references->text, references->len) < 0)
        return SCHEMA_FOUND;
    while (scan_next(&s, &key, &reference) == 1) {
        LOCAL_STRBUF path = {0};
        LOCAL_STRBUF body = {0};
        enum schema_answer answer;

        add_subject(f, &reference, &path);
        if (strstr(strbuf_text(&f->seen), path.data)) /* others may refer to it, too */
            continue;
        strbuf_adds(&f->seen, path.data);
        answer = ask_reference(f, path.data, &body);
        if (answer == SCHEMA_MISSING) { /* the record's own schema exists, so the record waits */
            err_wrap(f->e, "the schema refers to one that is missing");
            return SCHEMA_UNAVAILABLE;
        }
        if (answer == SCHEMA_FOUND)
            answer = read_answer(f, &body);
        if (answer != SCHEMA_FOUND)
            return answer;
    }
    return SCHEMA_FOUND;
}

/* The descriptor is in base64. A registry that does not know the parameter answers with the text of
 * the schema. That is no fault of an order, so the orders wait. */
static enum schema_answer add_descriptor(struct fetch *f, char *text, size_t len)
{
    LOCAL_STRBUF file = {0};

    for (size_t i = 0; i < len; i++)
        text[i] = (char)(text[i] == '+' ? '-' : text[i] == '/' ? '_' : text[i]);
    while (len > 0 && text[len - 1] == '=')
        len--;
    if (len > 0 && base64_decode_url(&file, text, len) == 0 &&
        protobuf_schema_add_file(&f->schema->protobuf,
                                 (struct wire){file.data, file.data + file.len}, NULL) == 0)
        return SCHEMA_FOUND;
    err_set(f->e, ERR_RUNTIME, NO_DESCRIPTOR);
    return SCHEMA_UNAVAILABLE;
}

/* A page that is no answer of a registry, such as a proxy's, says nothing about the schema, and
 * neither does our limit. */
static enum schema_answer read_answer(struct fetch *f, const struct strbuf *body)
{
    const struct scan_value whole = {JSON_OBJECT, strbuf_text(body), body->len};
    struct scan_value text = scan_find(&whole, "schema");
    struct scan_value type = scan_find(&whole, "schemaType");
    struct scan_value references = scan_find(&whole, "references");
    enum schema_answer answer;
    LOCAL_STRBUF schema = {0};
    size_t len;

    if (text.kind != JSON_STRING) {
        err_set(f->e, ERR_RUNTIME, "the server at order.registry_url is not a schema registry");
        return SCHEMA_UNAVAILABLE;
    }
    if (++f->schemas > SCHEMAS_MAX) {
        err_set(f->e, ERR_RUNTIME, "the schema refers to more than %d others", SCHEMAS_MAX);
        return SCHEMA_UNAVAILABLE;
    }
    if (f->schema->kind == ORDER_AVRO && type.kind == JSON_STRING && !scan_is(&type, "AVRO")) {
        err_set(f->e, ERR_RUNTIME, "the schema is %.*s, not %s", (int)type.len, type.text,
                f->server->reads_protobuf ? "Protobuf" : "Avro");
        return SCHEMA_MISSING;
    }
    answer = fetch_references(f, &references);
    if (answer != SCHEMA_FOUND)
        return answer;
    strbuf_reserve(&schema, text.len + 1);
    len = scan_text(&text, schema.data, text.len + 1);
    if (f->schema->kind == ORDER_PROTOBUF)
        return add_descriptor(f, schema.data, len);
    if (avro_schema_add(&f->schema->avro, schema.data, len, f->e) == 0)
        return SCHEMA_FOUND;
    f->e->kind = ERR_USAGE; /* no record is at fault for it */
    return SCHEMA_MISSING;
}

/* `body` is the answer to `path`. Only that answer says whether the schema is Protobuf, which has
 * to be asked for again in another form. */
static enum schema_answer read_schema(struct fetch *f, const char *path, struct strbuf *body)
{
    const struct scan_value whole = {JSON_OBJECT, strbuf_text(body), body->len};
    struct scan_value type = scan_find(&whole, "schemaType");
    LOCAL_STRBUF serialized = {0};
    enum schema_answer answer;

    f->schema->kind =
        f->server->reads_protobuf && scan_is(&type, "PROTOBUF") ? ORDER_PROTOBUF : ORDER_AVRO;
    if (f->schema->kind == ORDER_AVRO)
        return read_answer(f, body);
    f->schema->is_from_file = f->server->descriptors != NULL;
    if (f->schema->is_from_file)
        return SCHEMA_FOUND;
    strbuf_addf(&serialized, "%s?" SERIALIZED, path);
    if (ask(f, serialized.data, body) != SCHEMA_FOUND) {
        err_wrap(f->e, "if this lasts, set order.descriptor_file");
        return SCHEMA_UNAVAILABLE;
    }
    answer = read_answer(f, body);
    protobuf_schema_link(&f->schema->protobuf);
    return answer;
}

/* Asks for `path`, and reads the answer into `schema` unless that is NULL. */
static enum schema_answer fetch(const struct schema_server *server, const char *path,
                                struct order_schema *schema, struct err *e)
{
    struct curl_slist *lines =
        curl_slist_append(NULL, "accept: application/vnd.schemaregistry.v1+json, application/json");
    struct fetch f = {.server = server, .url = server->urls, .schema = schema, .e = e};
    LOCAL_STRBUF body = {0};
    enum schema_answer answer;

    f.easy = web_open(CONNECT_MS, ANSWER_MS, server->ca_file);
    curl_easy_setopt(f.easy, CURLOPT_HTTPHEADER, lines);
    curl_easy_setopt(f.easy, CURLOPT_ACCEPT_ENCODING, "");
    curl_easy_setopt(f.easy, CURLOPT_FOLLOWLOCATION, 1L);
    curl_easy_setopt(f.easy, CURLOPT_MAXREDIRS, REDIRECTS_MAX);
    curl_easy_setopt(f.easy, CURLOPT_WRITEFUNCTION, on_body);
    web_use_proxy(f.easy);
    answer = ask(&f, path, &body);
    if (answer == SCHEMA_FOUND && schema)
        answer = read_schema(&f, path, &body);
    else if (answer == SCHEMA_FOUND && strncmp(strbuf_text(&body), "[]", 2) == 0)
        answer = SCHEMA_MISSING;
    strbuf_release(&f.seen);
    curl_easy_cleanup(f.easy);
    curl_slist_free_all(lines);
    return answer;
}

enum schema_answer schema_fetch(const struct schema_server *server, const char *path,
                                struct order_schema *schema)
{
    enum schema_answer answer = fetch(server, path, schema, &schema->error);

    schema->is_known = answer == SCHEMA_FOUND;
    return answer;
}

enum schema_answer schema_fetch_check(const struct schema_server *server, struct err *e)
{
    return fetch(server, "/subjects", NULL, e);
}
