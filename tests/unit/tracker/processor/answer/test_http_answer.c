#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "support/test.h"
#include "tracker/processor/http/http.h"
#include "tracker/processor/answer/http_answer.h"

static const struct http_context usual = {.assume = ASSUME_BARE_409, .secrets = {"", "", ""}};

static void add_head(struct http_answer *a, const char *line)
{
    if (line)
        strbuf_addf(&a->head, "%s\r\n", line);
}

static void release(struct http_answer *a)
{
    strbuf_release(&a->head);
    strbuf_release(&a->body);
}

TEST(each_answer_has_its_result)
{
    static const struct {
        int status;
        const char *head;
        enum result_kind kind;
    } cases[] = {
        {200, NULL, ATTEMPT_OK},
        {201, NULL, ATTEMPT_OK},
        {204, NULL, ATTEMPT_OK},
        {299, NULL, ATTEMPT_OK},
        {401, NULL, ATTEMPT_UNAVAILABLE},
        {403, NULL, ATTEMPT_UNAVAILABLE},
        {407, NULL, ATTEMPT_UNAVAILABLE},
        {404, NULL, ATTEMPT_RETRY},
        {408, NULL, ATTEMPT_RETRY},
        {409, NULL, ATTEMPT_RETRY},
        {423, NULL, ATTEMPT_RETRY},
        {425, NULL, ATTEMPT_RETRY},
        {429, NULL, ATTEMPT_RETRY},
        {500, NULL, ATTEMPT_RETRY},
        {502, NULL, ATTEMPT_RETRY},
        {503, NULL, ATTEMPT_RETRY},
        {504, NULL, ATTEMPT_RETRY},
        {599, NULL, ATTEMPT_RETRY},
        {501, NULL, ATTEMPT_REJECT},
        {505, NULL, ATTEMPT_REJECT},
        {300, NULL, ATTEMPT_RETRY},
        {307, "location: /orders/", ATTEMPT_RETRY},
        {399, NULL, ATTEMPT_RETRY},
        {405, NULL, ATTEMPT_RETRY},
        {421, NULL, ATTEMPT_RETRY},
        {426, NULL, ATTEMPT_RETRY},
        {401, NULL, ATTEMPT_UNAVAILABLE},
        {403, NULL, ATTEMPT_UNAVAILABLE},
        {407, NULL, ATTEMPT_UNAVAILABLE},
        {511, NULL, ATTEMPT_UNAVAILABLE},
        {302, "order-result: reject", ATTEMPT_REJECT},
        {400, NULL, ATTEMPT_REJECT},
        {402, NULL, ATTEMPT_REJECT},
        {413, NULL, ATTEMPT_REJECT},
        {422, NULL, ATTEMPT_REJECT},
        {499, NULL, ATTEMPT_REJECT},
        {101, NULL, ATTEMPT_RETRY}, /* other statuses say nothing about the order */
        {999, NULL, ATTEMPT_RETRY},
        {500, "order-result: ok", ATTEMPT_OK},
        {401, "Order-Result: reject\r\n", ATTEMPT_REJECT},
        {200, "ORDER-RESULT:retry", ATTEMPT_RETRY},
        {200, "order-result: reject", ATTEMPT_REJECT},
        {200, "order-result: fine", ATTEMPT_RETRY}, /* an unknown result is not a success */
        {200, "order-result:", ATTEMPT_OK},
        {200, "order-results: reject", ATTEMPT_OK},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = cases[i].status};
        struct attempt_result r = {.tag = 7};

        add_head(&a, cases[i].head);
        http_answer_judge(&a, &usual, &r);
        if (r.kind != cases[i].kind)
            fail_msg("%d %s: kind %d", cases[i].status, cases[i].head ? cases[i].head : "",
                     (int)r.kind);
        assert_int_equal(r.tag, 7);
        assert_int_equal(r.status, cases[i].status);
        assert_int_equal(r.reason, r.kind == ATTEMPT_OK ? RECORD_REASON_NONE : RECORD_PROCESS);
        assert_int_equal(r.is_alone, r.kind == ATTEMPT_UNAVAILABLE);
        assert_int_equal(*r.text == '\0', r.kind == ATTEMPT_OK);
        release(&a);
    }
}

TEST(an_order_is_too_large_unless_it_may_come_later)
{
    struct http_answer a = {.status = 413, .retry_after_ms = 60000};
    struct attempt_result r = {0};

    http_answer_judge(&a, &usual, &r);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    release(&a);
}

TEST(a_400_about_the_connection_is_not_about_the_order)
{
    static const struct {
        const char *body;
        enum result_kind kind;
    } cases[] = {
        {"<center>The plain HTTP request was sent to HTTPS port</center>", ATTEMPT_UNAVAILABLE},
        {"<center>No required SSL certificate was sent</center>", ATTEMPT_UNAVAILABLE},
        {"Reason: You're speaking plain HTTP to an SSL-enabled server port.", ATTEMPT_UNAVAILABLE},
        {"Client sent an HTTP request to an HTTPS server.\n", ATTEMPT_UNAVAILABLE},
        {"<center>The SSL certificate error</center>", ATTEMPT_UNAVAILABLE},
        {"quantity is below 1", ATTEMPT_REJECT},
        {"{\"note\":\"The SSL certificate error is fixed\"}", ATTEMPT_REJECT},
        {"unknown product: Wildcard SSL certificate 1 year", ATTEMPT_REJECT},
        {"unknown product: router with HTTPS port", ATTEMPT_REJECT},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = 400};
        struct attempt_result r = {0};

        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &usual, &r);
        assert_int_equal(r.kind, cases[i].kind);
        release(&a);
    }
}

TEST(a_page_or_an_error_is_doubtful_and_a_login_is_no_answer)
{
    static const struct {
        const char *head;
        const char *body;
        enum result_kind kind;
        bool has_text;
    } cases[] = {
        {NULL, "\r\n<!DOCTYPE html><input TYPE='Password'>", ATTEMPT_UNAVAILABLE, true},
        {NULL, "<html><input type=text><input type=password>", ATTEMPT_UNAVAILABLE, true},
        {NULL, "<html lang=\"de\">Order booked", ATTEMPT_REJECT, true},
        {"order-result: ok", "<html><input type=password>", ATTEMPT_OK, false},
        {NULL, "ok <html>", ATTEMPT_OK, false},
        {NULL, "<br />\n<b>Fatal error</b>:  Uncaught Error", ATTEMPT_RETRY, true},
        {NULL, "<br />\n<b>Warning</b>:  Undefined array key<br />booked", ATTEMPT_REJECT, true},
        {"content-type: text/html", "Thanks<b>Parse error</b>: x", ATTEMPT_RETRY, true},
        {"content-type: application/json", "<br />\n<b>Fatal error</b>: x", ATTEMPT_RETRY, true},
        {"content-type: text/html", "{\"a\":<br />\n<b>Fatal error</b>: x", ATTEMPT_RETRY, true},
        {"content-type: application/json", "{\"note\":\"<b>an error</b>: x\"}", ATTEMPT_OK, false},
        {"content-type: text/html", "[\"<b>an error</b>: <b>Warning</b>:\"]", ATTEMPT_OK, false},
        {"content-type: text/plain", "<br />\n<b>Fatal error</b>: x", ATTEMPT_RETRY, true},
        {NULL, "<?xml version=\"1.0\"?><br />\n<b>Fatal error</b>: x", ATTEMPT_RETRY, true},
        {"content-type: text/plain", "<b>an error</b>: x", ATTEMPT_OK, false},
        {"content-type: text/xml", "<note><b>an error</b>: x</note>", ATTEMPT_OK, false},
        {NULL, "<?xml version=\"1.0\"?><b>an error</b>: x", ATTEMPT_OK, false},
        {NULL, "booked, note: <b>an error</b>: x", ATTEMPT_OK, false},
        {NULL, "{\"page\":\"<html><input type=password>\"}", ATTEMPT_OK, false},
        {NULL, "{\"success\": false, \"code\": 17}", ATTEMPT_REJECT, true},
        {NULL, "{\"data\": null, \"errors\": [{\"message\": \"no article\"}]}", ATTEMPT_REJECT,
         true},
        {NULL, "{\"status\": \"error\", \"message\": \"no article\"}", ATTEMPT_REJECT, true},
        {NULL, "{\"status\": \"paid\"}", ATTEMPT_OK, false},
        {"order-result: ok", "{\"success\": false}", ATTEMPT_OK, false},
        {NULL, "{\"ok\": true, \"error\": \"\", \"errors\": [\n]}", ATTEMPT_OK, false},
        {NULL, "{\"error\": null, \"order\": {\"success\": false}}", ATTEMPT_OK, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = 200};
        struct attempt_result r = {0};

        add_head(&a, cases[i].head);
        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &usual, &r);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(*r.text != '\0', cases[i].has_text);
        assert_int_equal(r.hint == HINT_UNCONFIRMED, r.kind == ATTEMPT_REJECT);
        release(&a);
    }
}

TEST(the_hint_says_what_else_a_status_means)
{
    static const char problem[] = "Content-Type: Application/Problem+JSON; charset=utf-8";
    static const struct {
        int status;
        const char *head;
        enum assume_success assume;
        enum result_hint hint;
    } cases[] = {
        {409, NULL, ASSUME_BARE_409, HINT_HAS_ORDER},
        {409, "content-type: application/json", ASSUME_BARE_409, HINT_HAS_ORDER},
        {409, problem, ASSUME_BARE_409, HINT_STILL_RUNNING},
        {409, "retry-after: 0", ASSUME_BARE_409, HINT_STILL_RUNNING},
        {409, "order-result: retry", ASSUME_BARE_409, HINT_NONE},
        {409, problem, ASSUME_ANY_409, HINT_HAS_ORDER},
        {409, NULL, ASSUME_NEVER, HINT_CONFLICT},
        {409, problem, ASSUME_NEVER, HINT_STILL_RUNNING},
        {429, .hint = HINT_BUSY},
        {502, .hint = HINT_NO_SERVICE},
        {503, .hint = HINT_BUSY},
        {504, .hint = HINT_NO_ANSWER},
        {500, .hint = HINT_NONE},
        {400, .hint = HINT_NONE},
        {413, .hint = HINT_NONE},
        {422, .hint = HINT_NONE},
        {402, .hint = HINT_DOUBTFUL_REFUSAL},
        {406, .hint = HINT_DOUBTFUL_REFUSAL},
        {410, .hint = HINT_DOUBTFUL_REFUSAL},
        {415, .hint = HINT_DOUBTFUL_REFUSAL},
        {419, .hint = HINT_DOUBTFUL_REFUSAL},
        {501, .hint = HINT_DOUBTFUL_REFUSAL},
        {505, .hint = HINT_DOUBTFUL_REFUSAL},
        {402, "order-result: reject", .hint = HINT_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = cases[i].status};
        struct attempt_result r = {0};

        add_head(&a, cases[i].head);
        http_answer_judge(
            &a, &(struct http_context){.assume = cases[i].assume, .secrets = {"", "", ""}}, &r);
        assert_int_equal(r.hint, cases[i].hint);
        assert_int_equal(r.is_over_quota, cases[i].status == 429);
        release(&a);
    }
}

TEST(a_redirect_names_the_new_address_without_its_key)
{
    struct http_answer a = {.status = 308};
    struct attempt_result r = {0};

    add_head(&a, "Location: https://shop.example/orders/?key=s3cret");
    strbuf_adds(&a.body, "<html><style>p { margin: 0 }</style><p>See "
                         "<a>https://shop.example/orders/?key=s3cret</a>");
    http_answer_judge(&a, &usual, &r);
    assert_non_null(strstr(
        r.text, "answered 308, the address is https://shop.example/orders/?key=********: See"));
    assert_null(strstr(r.text, "s3cret"));
    release(&a);
}

TEST(a_key_is_hidden_without_a_host_too_and_nothing_else_is)
{
    static const struct {
        const char *body;
        const char *text;
    } cases[] = {
        {"Redirecting to /orders/?key=s3cret&id=7.",
         "answered 301, the address is /********/orders/?key=********: Redirecting to "
         "/orders/?key=********&id=********"},
        {"{\"error\":\"no_such_customer\",\"email\":\"bob@shop.example\"}",
         "answered 301, the address is /********/orders/?key=********: "
         "{\"error\":\"no_such_customer\",\"email\":\"bob@shop.example\"}"},
        {"{\"help\":\"https://shop.example\",\"error\":\"sold out\",\"to\":\"bob@shop.example\"}",
         "answered 301, the address is /********/orders/?key=********: "
         "{\"help\":\"https://shop.example\",\"error\":\"sold out\",\"to\":\"bob@shop.example\"}"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = 301};
        struct attempt_result r = {0};

        add_head(&a, "Location: /Tk3n55x/orders/?key=s3cret");
        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &usual, &r);
        assert_string_equal(r.text, cases[i].text);
        release(&a);
    }
}

TEST(no_answer_has_its_result_too)
{
    static const struct {
        enum http_end end;
        enum result_kind kind;
        enum record_reason reason;
    } cases[] = {
        {HTTP_TIMED_OUT, ATTEMPT_RETRY, RECORD_TIMEOUT},
        {HTTP_LOST, ATTEMPT_RETRY, RECORD_PROCESS},
        {HTTP_UNREACHABLE, ATTEMPT_UNAVAILABLE, RECORD_REASON_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        /* The headers of an incomplete answer do not count. */
        struct http_answer a = {.end = cases[i].end, .status = 200, .why = "why"};
        struct attempt_result r = {0};

        add_head(&a, "order-result: ok");
        add_head(&a, "order-receipt: 7");
        http_answer_judge(&a, &usual, &r);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.reason, cases[i].reason);
        assert_int_equal(r.status, 0);
        assert_null(r.receipt);
        assert_string_equal(r.text, "why");
        release(&a);
    }
}

TEST(the_error_is_the_status_and_the_beginning_of_the_body)
{
    struct http_answer a = {0};
    struct attempt_result r = {0};
    char body[3000];

    a.status = 422;
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text, "answered 422");

    strbuf_add(&a.body, "{\r\n  \"error\": \"no", 17);
    strbuf_add(&a.body, " such item \x1b[31m\"\n}\n", 20);
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text, "answered 422: { \"error\": \"no such item ?[31m\" }");

    strbuf_reset(&a.body);
    add_head(&a, "order-result: fi\tne");
    memset(body, 'x', sizeof(body));
    memcpy(body + 254, "\xc3\xa9\xc3\xa9", 4);
    strbuf_add(&a.body, body, sizeof(body));
    strbuf_add(&a.body, body, sizeof(body));
    http_answer_judge(&a, &usual, &r);
    assert_memory_equal(r.text, "answered 422 (header order-result: fi?ne): xxx", 46);
    assert_int_equal(strlen(r.text), 43 + 256);
    assert_string_equal(r.text + 43 + 254, "\xc3\xa9");
    release(&a);
}

TEST(the_error_of_a_page_is_its_text)
{
    static const char page[] =
        "<!DOCTYPE HTML>\n<html lang=\"en\">\n <title>Error response</title>\n"
        "<p>Message: Bad request\nsyntax (a&lt;b).</p>\n</html>\n";
    struct http_answer a = {.status = 400};
    struct attempt_result r = {0};

    strbuf_adds(&a.body, page);
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text,
                        "answered 400: Error response Message: Bad request syntax (a&lt;b).");
    strbuf_reset(&a.body);
    strbuf_adds(&a.body, "<html><script>if (a < b || c > d) f();</script><p>No such item");
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text, "answered 400: No such item");
    strbuf_reset(&a.body);
    strbuf_adds(&a.body, "<html>\n<input type=text>");
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text, "answered 400: <html> <input type=text>");
    strbuf_reset(&a.body);
    strbuf_adds(&a.body, "quantity <b> > 0");
    http_answer_judge(&a, &usual, &r);
    assert_string_equal(r.text, "answered 400: quantity <b> > 0");
    release(&a);
}

TEST(a_long_error_is_cut_between_two_characters)
{
    struct http_answer a = {.status = 302};
    struct attempt_result r = {0};

    strbuf_adds(&a.head, "location: ");
    for (int n = 0; n < 30; n++)
        strbuf_adds(&a.head, "/orders");
    for (int i = 0; i < 2; i++) {
        strbuf_adds(&a.body, "x");
        for (int n = 0; n < 120; n++)
            strbuf_adds(&a.body, "\u00fc");
        http_answer_judge(&a, &usual, &r);
        assert_true(strlen(r.text) > sizeof(r.text) - 3);
        assert_true(utf8_valid(r.text, strlen(r.text), NULL));
        strbuf_reset(&a.body);
        strbuf_adds(&a.body, "x");
    }
    release(&a);
}

TEST(the_receipt_is_that_of_the_last_head)
{
    struct http_answer a = {0};
    struct attempt_result r = {0};

    add_head(&a, "HTTP/1.1 100 Continue");
    add_head(&a, "order-receipt: early");
    add_head(&a, "order-result: reject");
    add_head(&a, "");
    add_head(&a, "HTTP/2 201");
    add_head(&a, "Order-Receipt:  inv 77\t");
    add_head(&a, "");
    a.status = 201;
    http_answer_judge(&a, &usual, &r);
    assert_int_equal(r.kind, ATTEMPT_OK);
    assert_int_equal(r.receipt_len, 6);
    assert_memory_equal(r.receipt, "inv 77", 6);
    release(&a);
}

TEST(a_400_or_422_with_a_web_page_is_doubtful_until_an_order_is_accepted)
{
    static const char page[] = "\n<!doctype html>\n<html><h1>Bad Request (400)</h1></html>";
    static const char rails[] = "<!DOCTYPE html>\n<html>\n<head>\n"
                                "  <title>The change you wanted was rejected (422)</title>";
    static const struct {
        int status;
        const char *head, *body;
        bool has_accepted;
        enum result_hint hint;
    } cases[] = {
        {400, NULL, page, false, HINT_DOUBTFUL_REFUSAL},
        {400, NULL, "<HTML><p>Invalid Hostname", false, HINT_DOUBTFUL_REFUSAL},
        {400, NULL, page, true, HINT_NONE},
        {400, "order-result: reject", page, false, HINT_NONE},
        {400, "content-type: text/html", "<b>no postcode</b>", false, HINT_NONE},
        {400, NULL, "{\"error\":\"<html>\"}", false, HINT_NONE},
        {413, NULL, page, false, HINT_NONE},
        {422, "Content-Type: text/html; charset=UTF-8", rails, false, HINT_DOUBTFUL_REFUSAL},
        {422, NULL, rails, true, HINT_NONE},
        {422, "order-result: reject", rails, false, HINT_NONE},
        {422, "content-type: text/html", "no postcode", false, HINT_NONE},
        {422, NULL, "{\"status\":422,\"error\":\"Unprocessable Entity\"}", false,
         HINT_DOUBTFUL_REFUSAL},
        {422, NULL, "{\"status\":422,\"error\":\"no postcode\"}", false, HINT_NONE},
        {422, NULL, "", false, HINT_NONE},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct http_context context = {.secrets = {"", "", ""},
                                             .has_accepted = cases[i].has_accepted};
        struct http_answer a = {.status = cases[i].status};
        struct attempt_result r = {0};

        add_head(&a, cases[i].head);
        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &context, &r);
        assert_int_equal(r.kind, ATTEMPT_REJECT);
        assert_int_equal(r.hint, cases[i].hint);
        release(&a);
    }
}

TEST(a_listed_422_has_its_meaning_also_with_a_web_page_before_any_success)
{
    static const struct {
        enum http_meaning listed;
        enum result_kind kind;
    } cases[] = {{MEANING_REJECT, ATTEMPT_REJECT}, {MEANING_RETRY, ATTEMPT_RETRY}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct http_context context = {.secrets = {"", "", ""}, .listed = cases[i].listed};
        struct http_answer a = {.status = 422};
        struct attempt_result r = {0};

        strbuf_adds(&a.body, "<html>The change you wanted was rejected.");
        http_answer_judge(&a, &context, &r);
        assert_int_equal(r.kind, cases[i].kind);
        assert_int_equal(r.hint, r.kind == ATTEMPT_REJECT ? HINT_FINAL : HINT_NONE);
        release(&a);
    }
}

TEST(an_error_has_no_value_of_a_header_not_even_where_it_is_cut)
{
    const struct http_context context = {.secrets = {"x-api-key: s3cret-s3cret", "", ""}};
    struct http_answer a = {.status = 302};
    struct attempt_result r = {0};

    add_head(&a, "location: login-s3cret-s3cret");
    add_head(&a, "order-result: s3cret-s3cret");
    strbuf_addf(&a.body, "%0252ds3cret-s3cret", 0);
    http_answer_judge(&a, &context, &r);
    assert_non_null(strstr(r.text, "order-result: ********), the address is login-********: 000"));
    assert_null(strstr(r.text, "s3"));
    release(&a);
}

TEST(a_failure_in_a_200_counts_in_any_case_unless_it_repeats_the_order)
{
    static const struct {
        const char *order, *body;
        bool is_doubted;
    } cases[] = {
        {"{}", "{\"Success\":false}", true},
        {"{}", "\xef\xbb\xbf{\"OK\":false}", true},
        {"{}", "{\"STATUS\":\"Error\"}", true},
        {"{}", "{\"status\":\"FAIL\"}", true},
        {"{}", "{\"Errors\":[\"no stock\"]}", true},
        {"{\"status\":\"paid\"}", "{\"status\":\"failed\"}", true},
        {"{}", "{\"errorMessage\":\"no stock\",\"errorType\":\"KeyError\"}", true},
        {"not JSON", "{\"status\":\"failed\"}", true},
        {"{\"card\":{\"ok\":false}}", "{\"ok\":false}", true},
        {"{\"status\":\"failed\"}", "{\"status\":\"failed\",\"success\":false}", true},
        {"{\"errors\":[1]}", "{\"errors\":[1,2]}", true},
        {"{}", "{\"errorMessage\":\"\"}", false},
        {"{}", "{\"errorMessage\":null}", false},
        {"{}", "{\"status\":\"failed_over\"}", false},
        {"{\"status\":\"failed\"}", "{\"id\":1,\"status\":\"failed\"}", false},
        {"{\"payment\":{\"status\":\"failed\"}}", "{\"status\":\"failed\"}", true},
        {"{\"note\":\"error\"}", "{\"status\":\"error\"}", true},
        {"{\"error\":\"f\xc3\xbcr nichts\"}", "{\"error\":\"f\\u00fcr nichts\"}", false},
        {"{\"success\":false}", "[{\"success\":false}]", false},
        {"{\"success\":false}", "{\"Success\": false}", false},
        {"{\"errors\":[{\"a\":1}]}", "{\"errors\": [ {\"a\": 1} ]}", false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = 200};
        struct http_context context = usual;
        struct attempt_result r = {0};

        context.order = cases[i].order;
        context.order_len = strlen(cases[i].order);
        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &context, &r);
        if ((r.hint == HINT_UNCONFIRMED) != cases[i].is_doubted)
            fail_msg("%s for %s", cases[i].body, cases[i].order);
        release(&a);
    }
}

static struct attempt_result judge_200(const char *body, enum http_meaning says_failed)
{
    struct http_answer a = {.status = 200};
    struct http_context context = usual;
    struct attempt_result r = {0};

    context.says_failed = says_failed;
    context.order = "{}";
    context.order_len = 2;
    strbuf_adds(&a.body, body);
    http_answer_judge(&a, &context, &r);
    release(&a);
    return r;
}

#define SOAP(content) "<?xml version=\"1.0\"?>\n<s:Envelope><s:Body id=\"1\">\n" content "</s:Body>"

TEST(the_standard_forms_of_a_failure_confirm_nothing_unless_says_failed_is_ok)
{
    static const char *const bodies[] = {
        SOAP("<s:Fault><faultstring>No stock</faultstring></s:Fault>"),
        "<Envelope><Body><Fault xmlns=\"x\"/></Body></Envelope>",
        "{\"data\":{\"orderUpdate\":{\"order\":null,\"userErrors\":[{\"message\":\"no\"}]}}}",
        "{\"data\":{\"a\":{},\"orderCancel\":{\"orderCancelUserErrors\":[{\"code\":\"X\"}]}}}",
        "[{\"success\":true},{\"id\":null,\"success\":false}]",
        "{\"result\":\"error\"}",
        "{\"success\":true,\"error\":{\"code\":0,\"details\":[\"no stock\"]}}",
        "Error: no connection",
        "\xef\xbb\xbf\nFATAL error: Uncaught PDOException",
        "Exception in thread main",
        "\"Error: no connection\"",
        "Error",
        "Error 0x80004005",
        "Error: 0 rows were saved",
        /* These are cut off. */
        "{\"id\": 1, \"error\": \"at Order.save(Order.java:17) at Ord",
        "{\"errors\":[{\"message\":\"no stock\",\"trace\":[\"at Ord",
        "[{\"success\":false,\"trace\":\"at Ord",
    };

    for (size_t i = 0; i < sizeof(bodies) / sizeof(*bodies); i++) {
        if (judge_200(bodies[i], MEANING_USUAL).hint != HINT_UNCONFIRMED)
            fail_msg("%s", bodies[i]);
        assert_int_equal(judge_200(bodies[i], MEANING_OK).kind, ATTEMPT_OK);
    }
}

TEST(bodies_that_only_resemble_them_are_successes)
{
    static const char *const bodies[] = {
        SOAP("<OrderResponse><Fault>none</Fault></OrderResponse>"),
        SOAP("<NoFault/>"),
        "{\"data\":{\"orderUpdate\":{\"order\":{\"id\":1},\"userErrors\":[]}}}",
        "[{\"success\":true,\"errors\":[]},{\"status\":\"failed\"},false]",
        "{\"result\":\"ok\"}",
        "{\"success\":true,\"error\":{\"code\":0,\"message\":\"\"}}",
        "{\"success\":true,\"errors\":[{\"code\":null,\"fields\":[],\"fatal\":false}]}",
        "Saved without error",
        "Errors: none",
        "Exceptional service",
        "error=0&status=OK",
        "error=&id=5",
        "error=false&id=5",
        "ERROR=0 ID=5",
        "error: null",
        "error_code=0",
        "{\"error\":{\"code\":0.0,\"message\":\"",
        "{\"error\":null,\"note\":\"this is cut o",
        "{\"errors\":[",
        "{\"error\":",
        "{\"erro",
    };

    for (size_t i = 0; i < sizeof(bodies) / sizeof(*bodies); i++)
        if (judge_200(bodies[i], MEANING_USUAL).kind != ATTEMPT_OK)
            fail_msg("%s", bodies[i]);
}

TEST(the_results_of_a_command_mean_the_same_in_a_200)
{
    static const char reject[] = "{\"error\":\"no stock\",\"result\":\"reject\"}";
    struct attempt_result r = judge_200(reject, MEANING_RETRY);

    assert_int_equal(r.kind, ATTEMPT_REJECT);
    assert_int_equal(r.hint, HINT_NONE);
    r = judge_200("{\"result\":\"retry\",\"retry_after_ms\":2500}", MEANING_USUAL);
    assert_int_equal(r.kind, ATTEMPT_RETRY);
    assert_int_equal(r.retry_after_ms, 2500);
    assert_int_equal(judge_200(reject, MEANING_OK).kind, ATTEMPT_OK);
}

TEST(an_error_message_in_a_200_is_a_failure_unless_its_error_code_is_zero)
{
    static const struct {
        const char *body;
        bool is_doubted;
    } cases[] = {
        {"{\"errorCode\":0,\"errorMessage\":\"Success\"}", false},
        {"{\"errorMessage\":\"Success\",\"data\":{},\"errorCode\":0}", false},
        {"{\"ErrorCode\": \"0\", \"ErrorMessage\": \"OK\"}", false},
        {"{\"error_code\":\"0000\",\"errorMessage\":\"OK\"}", false},
        {"{\"ERR-CODE\":0.0,\"errorMessage\":\"OK\"}", false},
        {"{\"errno\":0,\"errorMessage\":\"OK\"}", false},
        {"{\"code\":0,\"errorMessage\":\"OK\"}", false},
        {"{\"error\":0,\"errorMessage\":\"OK\"}", false},
        {"{\"code\":200,\"errorCode\":0,\"errorMessage\":\"OK\"}", false},
        {"{\"errorCode\":null,\"code\":0,\"errorMessage\":\"OK\"}", false},
        {"{\"errcode\":0,\"errmsg\":\"ok\"}", false},
        {"{\"errorCode\":7,\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":\"007\",\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":0.5,\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":\"\",\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":null,\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":[0],\"errorMessage\":\"no stock\"}", true},
        {"{\"code\":0,\"errorCode\":7,\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":0,\"errno\":7,\"errorMessage\":\"no stock\"}", true},
        {"{\"postcode\":0,\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCodeOfTheLastRequest\":0,\"errorMessage\":\"no stock\"}", true},
        {"{\"data\":{\"errorCode\":0},\"errorMessage\":\"no stock\"}", true},
        {"{\"errorCode\":0,\"errorMessage\":\"OK\",\"success\":false}", true},
        {"{\"errorCode\":0,\"error\":\"no stock\"}", true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct http_answer a = {.status = 200};
        struct attempt_result r = {0};

        strbuf_adds(&a.body, cases[i].body);
        http_answer_judge(&a, &usual, &r);
        if ((r.hint == HINT_UNCONFIRMED) != cases[i].is_doubted)
            fail_msg("%s", cases[i].body);
        release(&a);
    }
}
