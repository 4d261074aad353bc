#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "kafka/schemas/schema_registry.h"
#include "order/order_format.h"
#include "support/fake_log.h"
#include "support/test.h"
#include "tracker/processor/http/http.h"

#define PATIENCE_MS 20000 /* limit for steps that take milliseconds */

#define ORDER(fields)                                                                           \
    "{\"schema\":\"{\\\"type\\\":\\\"record\\\",\\\"name\\\":\\\"O\\\",\\\"fields\\\":[" fields \
    "]}\""
#define ID "{\\\"name\\\":\\\"id\\\",\\\"type\\\":\\\"string\\\"}"

static atomic_int skipped_s;

/* Replaces that of the C library: a test can skip the pauses between two questions. */
int clock_gettime(clockid_t id, struct timespec *t)
{
    int rc = (int)syscall(SYS_clock_gettime, id, t);

    t->tv_sec += skipped_s;
    return rc;
}

static void skip_second(void)
{
    usleep(1000); /* for the answer */
    skipped_s++;
}

/* What the registry answers to a path. Another one is not found there. */
struct page {
    const char *path;
    int status;
    const char *body;
};

struct fixture {
    int fd;
    pthread_t thread;
    const struct page *_Atomic pages;
    atomic_int requests;
    char url[64];
    struct schema_server server;
    struct schema_registry *registry;
    struct arena arena;
    struct err why;
};

static void answer(struct fixture *f, int fd, const char *target)
{
    static const struct page none = {"", 404, "{\"error_code\":40403,\"message\":\"not found\"}"};
    const struct page *page = f->pages;

    while (page->path && strcmp(page->path, target) != 0)
        page++;
    if (!page->path)
        page = &none;
    f->requests++;
    dprintf(fd, "HTTP/1.1 %d X\r\nconnection: close\r\ncontent-length: %zu\r\n\r\n%s", page->status,
            strlen(page->body), page->body);
}

static void *serve(void *ctx)
{
    struct fixture *f = ctx;
    int fd;

    while ((fd = accept(f->fd, NULL, NULL)) >= 0) {
        char request[2000] = "";
        char *target = request + strlen("GET ");
        size_t len = 0;
        ssize_t n;

        while (!strstr(request, "\r\n\r\n") &&
               (n = read(fd, request + len, sizeof(request) - 1 - len)) > 0)
            len += (size_t)n;
        target[strcspn(target, " ")] = '\0';
        answer(f, fd, target);
        close(fd);
    }
    return NULL;
}

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof(address);

    signal(SIGPIPE, SIG_IGN);
    unsetenv("http_proxy");
    f->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(f->fd, (struct sockaddr *)&address, sizeof(address)), 0);
    assert_int_equal(listen(f->fd, 64), 0);
    assert_int_equal(getsockname(f->fd, (struct sockaddr *)&address, &len), 0);
    snprintf(f->url, sizeof(f->url), "http://127.0.0.1:%d", ntohs(address.sin_port));
    f->server = (struct schema_server){.urls = f->url, .ca_file = ""};
    *state = f;
    return 0;
}

static void open_registry(struct fixture *f, const struct page *pages)
{
    if (!http_library_version())
        skip();
    f->pages = pages;
    f->server.urls = mem_strdup(f->url);
    assert_int_equal(pthread_create(&f->thread, NULL, serve, f), 0);
    f->registry = schema_registry_open(&f->server, false, -1, NULL);
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    schema_registry_close(f->registry);
    shutdown(f->fd, SHUT_RDWR);
    if (f->pages)
        pthread_join(f->thread, NULL);
    close(f->fd);
    arena_release(&f->arena);
    test_free(f);
    return 0;
}

/* Returns the value as JSON, or why there is none. */
static const char *read_value(struct fixture *f, const char *value, size_t len)
{
    struct message m = {.value = value, .value_len = len};
    const struct order_format avro = order_format_make(ORDER_AVRO, NULL);
    struct order_facts facts;

    schema_registry_await(f->registry, &m, PATIENCE_MS);
    avro.read(&avro, &m, &f->arena, &facts, &f->why);
    return facts.body ? facts.body : f->why.text;
}

#define READ(f, value) read_value(f, value, sizeof(value) - 1)

EACH_TEST(set_up, tear_down)

TEST(a_schema_that_may_not_be_read_stops_no_other_one)
{
    static const struct page pages[] = {
        {"/schemas/ids/7", 403, "{\"error_code\":40301,\"message\":\"User is denied\"}"},
        {"/schemas/ids/8", 503, "<h1>Service Unavailable</h1>"},
        {"/schemas/ids/9", 200, ORDER(ID) "}"},
        {0}};
    struct fixture *f = *state;

    open_registry(f, pages);
    assert_string_equal(READ(f, "\0\0\0\0\7\2A"),
                        "schema 7: the schema registry answers 403 to /schemas/ids/7; in the "
                        "registry, grant read access to the user of order.registry_url");
    assert_string_equal(READ(f, "\0\0\0\0\10\2A"),
                        "schema 8: the schema registry answers 503 to /schemas/ids/8");
    assert_string_equal(READ(f, "\0\0\0\0\11\2A"), "{\"id\":\"A\"}");
}

TEST(a_schema_is_missing_only_if_the_registry_says_so)
{
    static const struct page pages[] = {
        {"/schemas/ids/1", 404, "{\"error_code\":404,\"message\":\"No content with id 1\"}"},
        {"/schemas/ids/2", 404, "{\"error_code\":404,\"message\":\"HTTP 404 Not Found\"}"},
        {"/schemas/ids/3", 404, "<h1>404</h1>"},
        {"/schemas/ids/4", 200, "<h1>Welcome</h1>"},
        {0}};
    struct fixture *f = *state;
    struct order_schema s = {0};

    open_registry(f, pages);
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/1", &s), SCHEMA_MISSING);
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/2", &s), SCHEMA_UNAVAILABLE);
    assert_non_null(strstr(s.error.text, "; check the path of order.registry_url"));
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/3", &s), SCHEMA_UNAVAILABLE);
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/4", &s), SCHEMA_UNAVAILABLE);
    order_schema_release(&s);
}

/* After a restart, it has not read its topic yet. */
TEST(a_registry_without_any_schema_is_not_ready)
{
    static const struct page loading[] = {{"/subjects", 200, "[]"}, {0}};
    static const struct page loaded[] = {
        {"/subjects", 200, "[]"}, {"/schemas/ids/1", 200, ORDER(ID) "}"}, {0}};
    static const struct page others[] = {{"/subjects", 200, "[\"a\"]"}, {0}};
    struct fixture *f = *state;
    struct message m = {.value = "\0\0\0\0\1\2A", .value_len = 7};

    open_registry(f, loading);
    for (int i = 0; i < 3; i++) {
        schema_registry_await(f->registry, &m, PATIENCE_MS);
        assert_false(schema_registry_is_ready(f->registry, &m));
        assert_non_null(strstr(m.schema->error.text, "has not loaded them yet"));
    }
    f->pages = loaded;
    while (!schema_registry_is_ready(f->registry, &m))
        usleep(1000);
    assert_true(m.schema->is_known);
    f->pages = others;
    assert_int_equal(schema_fetch_check(&f->server, NULL), SCHEMA_FOUND);
}

/* The records that failed for it wait, and no other one comes that needs it. */
TEST(a_missing_schema_is_asked_for_again_also_after_an_outage)
{
    static const struct page missing[] = {{"/subjects", 200, "[\"a\"]"}, {0}};
    static const struct page down[] = {{"/schemas/ids/1", 503, ""}, {0}};
    static const struct page there[] = {{"/schemas/ids/1", 200, ORDER(ID) "}"}, {0}};
    struct fixture *f = *state;
    struct message m = {.value = "\0\0\0\0\1\2A", .value_len = 7};

    open_registry(f, missing);
    while (!schema_registry_is_ready(f->registry, &m))
        skip_second();
    assert_false(m.schema->is_known);
    f->pages = down;
    for (; !strstr(m.schema->error.text, "503"); skip_second())
        schema_registry_renew(f->registry);
    f->pages = there;
    for (int i = 0; i < 1000 && !m.schema->is_known; i++, skip_second())
        schema_registry_renew(f->registry);
    assert_true(m.schema->is_known);
}

/* Also one that was deleted since. */
TEST(a_schema_that_others_refer_to_is_fetched_once)
{
#define REFERENCE(name) "{\"name\":\"" name "\",\"subject\":\"" name " v\",\"version\":1}"
#define FIXED(name) \
    "{\"schema\":\"{\\\"type\\\":\\\"fixed\\\",\\\"name\\\":\\\"" name "\\\",\\\"size\\\":1}\""
    static const struct page pages[] = {
        {"/schemas/ids/1", 200,
         ORDER("{\\\"name\\\":\\\"a\\\",\\\"type\\\":\\\"A\\\"}") ",\"references\":[" REFERENCE(
             "A") "," REFERENCE("B") "," REFERENCE("M") "]}"},
        {"/subjects/A%20v/versions/1?deleted=true", 200,
         FIXED("A") ",\"references\":[" REFERENCE("M") "]}"},
        {"/subjects/B%20v/versions/1?deleted=true", 200,
         FIXED("B") ",\"references\":[" REFERENCE("M") "]}"},
        /* even one that refers to itself */
        {"/subjects/M%20v/versions/1?deleted=true", 200,
         FIXED("M") ",\"references\":[" REFERENCE("M") "]}"},
        {0}};
    struct fixture *f = *state;

    open_registry(f, pages);
    assert_string_equal(READ(f, "\0\0\0\0\1a"), "{\"a\":\"YQ==\"}");
    assert_int_equal(f->requests, 4);
}

TEST(records_are_not_at_fault_for_a_missing_reference_or_a_broken_schema)
{
    static const struct page pages[] = {
        {"/subjects", 200, "[\"a\"]"},
        {"/schemas/ids/1", 200, ORDER(ID) ",\"references\":[" REFERENCE("A") "]}"},
        {"/schemas/ids/2", 200, ORDER("{\\\"name\\\":\\\"a\\\",\\\"type\\\":\\\"A\\\"}") "}"},
        {0}};
    struct fixture *f = *state;
    struct order_schema s = {0};

    open_registry(f, pages);
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/1", &s), SCHEMA_UNAVAILABLE);
    assert_non_null(strstr(s.error.text, "refers to one that is missing"));
    order_schema_release(&s);
    assert_non_null(strstr(READ(f, "\0\0\0\0\2a"), "schema 2: Avro schema: "));
    assert_int_equal(f->why.kind, ERR_USAGE);
}

TEST(karapace_gives_the_descriptor_of_a_reference_only_by_its_id)
{
#define PROTOBUF(text) "{\"schemaType\":\"PROTOBUF\",\"schema\":\"" text "\""
    static const struct page pages[] = {
        {"/schemas/ids/1", 200, PROTOBUF("message O {}") "}"},
        {"/schemas/ids/1?format=serialized", 200,
         PROTOBUF("IgMKAU8=") ",\"references\":[" REFERENCE("A") "]}"},
        {"/subjects/A%20v/versions/1?deleted=true&format=serialized", 200,
         PROTOBUF("message A {}") ",\"id\":2}"},
        {"/schemas/ids/2?format=serialized", 200, PROTOBUF("IgMKAUE=") "}"},
        {0}};
    struct fixture *f = *state;
    struct order_schema s = {0};

    f->server.reads_protobuf = true;
    open_registry(f, pages);
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/1", &s), SCHEMA_FOUND);
    assert_non_null(protobuf_schema_message(&s.protobuf, "A", 1));
    order_schema_release(&s);
}

TEST(of_several_registries_one_that_answers_is_enough)
{
    static const struct page pages[] = {{"/schemas/ids/1", 200, ORDER(ID) "}"}, {0}};
    struct fixture *f = *state;
    char urls[200];

    snprintf(urls, sizeof(urls), "http://127.0.0.1:1,%s/,http://127.0.0.1:1", f->url);
    f->server.urls = urls;
    open_registry(f, pages);
    assert_string_equal(READ(f, "\0\0\0\0\1\2A"), "{\"id\":\"A\"}");
}

TEST(a_proxy_is_not_asked_for_this_machine_and_named_if_it_answers_itself)
{
    static const struct page pages[] = {{"/schemas/ids/1", 200, ORDER(ID) "}"},
                                        {"http://registry.example:81/schemas/ids/1", 403, ""},
                                        {0}};
    struct fixture *f = *state;
    struct order_schema s = {0};

    setenv("http_proxy", "http://127.0.0.1:1", 1);
    open_registry(f, pages);
    assert_string_equal(READ(f, "\0\0\0\0\1\2A"), "{\"id\":\"A\"}");
    setenv("http_proxy", f->url, 1);
    f->server.urls = "http://registry.example:81";
    assert_int_equal(schema_fetch(&f->server, "/schemas/ids/1", &s), SCHEMA_UNAVAILABLE);
    assert_non_null(strstr(s.error.text, "the proxy in http_proxy"));
    unsetenv("http_proxy");
}

TEST(a_number_of_three_bytes_is_a_key_with_a_schema)
{
    static const struct page pages[] = {{"/schemas/ids/7", 200, "{\"schema\":\"\\\"long\\\"\"}"},
                                        {0}};
    struct fixture *f = *state;
    struct message m = {.key = "\0\0\0\0\7\xa0\x9c\1", .key_len = 8};

    open_registry(f, pages);
    schema_registry_await(f->registry, &m, PATIENCE_MS);
    assert_string_equal(order_key_id(&m, &f->arena), "10000");
    m.key = "\0\0\0\0\1\xa0\x9c\1"; /* a long without a schema */
    schema_registry_await(f->registry, &m, PATIENCE_MS);
    assert_true(schema_registry_is_ready(f->registry, &m));
    assert_string_equal(order_key_id(&m, &f->arena), "27302913");
}

TEST(an_id_in_eight_bytes_says_what_to_change)
{
    static const struct page pages[] = {{0}};
    struct fixture *f = *state;

    open_registry(f, pages);
    assert_non_null(strstr(READ(f, "\0\0\0\0\0\0\0\0\5\2A"), "has 8 bytes, as only Apicurio's"));
    assert_int_equal(f->requests, 0);
}

TEST(only_urls_that_can_be_asked_are_accepted)
{
    static const char *const good[] = {"http://a", "https://u:p%2F@a:8081/x", "http://a,https://b"};
    static const char *const bad[] = {"unix:/a", "http://u:hunter2/3@a", "http://a,http://"};
    struct err e = {0};

    if (!http_library_version())
        skip();
    for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++)
        assert_int_equal(schema_fetch_check_urls(good[i], &e), 0);
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        assert_int_equal(schema_fetch_check_urls(bad[i], &e), -1);
        assert_null(strstr(e.text, "hunter2"));
    }
}
