#include "tracker/secrets.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "config/reference.h"
#include "support/test.h"
#include "tracker/processors.h"

static struct config cfg;

static void expect_missed(char **setting, const char *before, const char *after)
{
    char path[] = "/tmp/test_secrets.XXXXXX";
    int fd = mkstemp(path);
    LOCAL_STRBUF value = {0};
    struct err e = {0};

    assert_int_equal(write(fd, "1234", 4), 4);
    close(fd);
    config_init(&cfg);
    cfg.order.format = ORDER_AVRO;
    cfg.processor.kind = PROCESSOR_HTTP;
    mem_replace(&cfg.order.registry_url, "http://127.0.0.1");
    mem_replace(&cfg.processor.url, "http://127.0.0.1/");
    strbuf_addf(&value, "%s%s%s", before, path, after);
    mem_replace(setting, value.data);
    assert_int_equal(processors_complete_settings(&cfg, &e), 0);
    assert_int_equal(secrets_check_all(&cfg, &e), 0);
    unlink(path);
    assert_int_equal(secrets_check_all(&cfg, &e), -1);
    assert_non_null(strstr(e.text, path));
    config_release(&cfg);
}

TEST(a_deleted_secret_is_named_although_the_settings_still_have_its_value)
{
    if (!http_library_version())
        skip();
    expect_missed(&cfg.processor.url, "http://shop:${file:", "}@127.0.0.1/");
    expect_missed(&cfg.processor.headers, "X-Key: ${file:", "}");
    expect_missed(&cfg.processor.token_file, "", "");
    expect_missed(&cfg.order.registry_url, "http://shop:${file:", "}@127.0.0.1");
}

TEST(a_secret_from_a_pipe_cannot_be_read_again)
{
    LOCAL_STRBUF path = {0}, secret = {0};
    struct err e = {0};
    int ends[2];

    config_init(&cfg);
    assert_int_equal(secrets_check_all(&cfg, &e), 0);
    assert_int_equal(pipe(ends), 0);
    close(ends[1]);
    strbuf_addf(&path, "/dev/fd/%d", ends[0]);
    assert_int_equal(reference_read_file(path.data, &secret, &e), 0);
    close(ends[0]);
    assert_int_equal(secrets_check_all(&cfg, &e), -1);
    config_release(&cfg);
}
