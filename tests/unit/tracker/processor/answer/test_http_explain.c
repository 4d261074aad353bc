#include "tracker/processor/answer/http_explain.h"

#include <string.h>

#include "base/json_writer.h"
#include "base/rng.h"
#include "base/utf8.h"
#include "support/test.h"

#define ORDER                                                                                      \
    "{\"id\":\"A-17\",\"status\":\"paid\",\"city\":\"Mühlheim\",\"street\":\"Quay & Dock 3\","    \
    "\"guests\":[\"Sean O\u2019Amberley\",\"Xenia\u00a0Brambach\",\"Kai Ott\","                    \
    "\"\u0141ucja Nowak\",\"+49 30 5550\"],"                                                       \
    "\"wish\":\"Grün or red\",\"total\":\"500\","                                                 \
    "\"iban\":\"DE00123456\",\"country\":\"DE\",\"size\":\"red\",\"more\":\"{\\\"mail\\\":\\\"x1@" \
    "shop.example\\\"}\"}"

static const struct http_secrets secrets = {
    "x-key: s3cr3t/k3y", "https://shop:pass%21word@shop.example/orders?key=query-secret",
    "bearer.token"};
static struct order_echo order;

static int tear_down(void **)
{
    order_echo_release(&order);
    return 0;
}

EACH_TEST(NULL, tear_down)

/* An apostrophe of the body stands for a quotation mark. */
static struct attempt_result explain_as(struct http_answer answer, const char *body)
{
    struct attempt_result r = {0};

    for (; *body; body++)
        strbuf_addc(&answer.body, *body == '\'' ? '"' : *body);
    order.id = "A-17";
    order.status = "paid";
    order_echo_read(&order, ORDER, strlen(ORDER));
    http_answer_judge(&answer, &(struct http_context){.secrets = secrets}, &r);
    http_explain(&answer, &secrets, &order, &r);
    strbuf_release(&answer.body);
    return r;
}

static struct attempt_result explain(const char *body)
{
    return explain_as((struct http_answer){.end = HTTP_ANSWERED, .status = 422}, body);
}

static const char *or_none(const char *text)
{
    return text ? text : "none";
}

TEST(a_summary_does_not_join_a_secret_by_leaving_out_an_index)
{
    assert_null(
        strstr(explain("{'error':'s3cr3t[0]/k3y is wrong'}").explanation.summary, "s3cr3t/k3y"));
}

TEST(the_summary_names_the_field_and_the_complaint)
{
    static const char *const cases[][2] = {
        {"{'detail':[{'loc':['body','items',0,'sku'],'msg':'Field required','input':{'title':'Quay "
         "& Dock 3'}}]}",
         "sku: Field required"},
        {"{'items':[{},{'quantity':['Must be positive.']}]}", "quantity: Must be positive."},
        {"{'title':['This field is required.']}", "title: This field is required."},
        {"{'title':'It did not pass.','errors':{'Items[2].Sku':['is blank']}}", "Sku: is blank"},
        {"{'error':'Bad Request','path':'/orders'}", "Bad Request"},
        {"{'error':'Bad Request','message':['items.3.sku is empty']}", "items.sku is empty"},
        {"{'code':'NO_STOCK','message':'Try later','more':{'reason':'internal'}}",
         "NO_STOCK: Try later"},
        {"{'message':'[{\\'path\\':[\\'zip\\'],\\'message\\':\\'Is required\\'}]'}",
         "zip: Is required"},
        {"\xef\xbb\xbf{'error':'Gr\\u00f6\\u00dfe\\r\\n fehlt'}", "Größe fehlt"},
        {"'no stock'", "no stock"},
        {"{'errors':[],'properties':{'zip':{'errors':['Is required']}}}", "zip: Is required"},
        {"{'first-name':['is blank']}", "first-name: is blank"},
        {"{'source':'Quay & Dock 3','error':'no stock'}", "no stock"},
        {"<postcode> is missing", "none"},
        {"DE00123456 is blocked", "DE00123456 is blocked"},
        {"<!doctype html><title>400</title><style>p{}</style><h1>No</h1><p>1 &lt; 2", "No 1 < 2"},
        {"no zone for Mühlheim in DE: A-17 is paid, credit required",
         "no zone for # in DE: A-17 is paid, credit required"},
        {"[E17] no stock", "none"},
        {"{'error':'no sto", "none"},
        {"{'ok':false,'city':'Mühlheim'}", "none"},
        {"", "none"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(or_none(explain(cases[i][0]).explanation.summary), cases[i][1]);
}

TEST(a_redirect_and_a_huge_body_keep_their_error)
{
    struct http_answer redirect = {.end = HTTP_ANSWERED, .status = 301};
    struct http_answer huge = {.end = HTTP_ANSWERED, .status = 500, .is_cut = true};

    assert_null(explain_as(redirect, "<html>Moved</html>").explanation.summary);
    assert_null(explain_as(huge, "<html>&lt;Oops</html>").explanation.summary);
}

TEST(the_log_has_no_string_of_the_order_but_its_id_and_status)
{
    static const char *const cases[][2] = {
        {"{'error':'A-17 paid by DE00123456'}", "answered 422: A-17 paid by #"},
        {"DE00123456 is blocked", "answered 422: # is blocked"},
        {"de00 1234 56 at QUAY & DOCK 3", "answered 422: # at #"},
        {"{'got':'Gr\\u00fcn or red'}", "answered 422: {\"got\":\"#\"}"},
        {"x1@shop.example is blocked", "answered 422: # is blocked"},
        {"{'got':'M\\u00fchlheim','n':1}", "answered 422: {\"got\":\"#\",\"n\":1}"},
        {"{'got':'Quay & Do", "answered 422: {\"got\":\"#"},
        {"no Quay &amp; Dock 3 in M%C3%BChlheim", "answered 422: no # in #"},
        {"{'errors':{'Kai Ott':['is blocked']}}", "answered 422: #: is blocked"},
        {"{'errors':{'x1@shop.example':['is blocked']}}", "answered 422: #: is blocked"},
        {"{'e':[{'pointer':'/guests/Kai%20Ott','detail':'is out'}]}", "answered 422: #: is out"},
        {"{'e':[{'pointer':'/Kai Ott/age','detail':'is low'}]}", "answered 422: age: is low"},
        {"<html>no Sean O&rsquo;Amberley", "answered 422: no #"},
        {"<html>no Xenia&nbsp;Brambach, &Lstrok;ucja&#160;Nowak", "answered 422: no #, #"},
        {"name=Kai+Ott&phone=%2B49+30+5550&n=1+1", "answered 422: name=#&phone=+#&n=1+1"},
        {"kai ott and Kai Otto, shred", "answered 422: kai ott and Kai Otto, shred"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(or_none(explain(cases[i][0]).logged), cases[i][1]);
    assert_string_equal(explain(cases[0][0]).explanation.summary, "A-17 paid by DE00123456");
    assert_string_equal(explain(cases[0][0]).explanation.masked, "A-17 paid by #");
}

TEST(a_value_of_the_order_does_not_hide_the_status)
{
    const struct http_answer answer = {.end = HTTP_ANSWERED, .status = 500};

    assert_null(explain_as(answer, "").logged);
    assert_null(explain_as(answer, "").explanation.masked);
    assert_string_equal(explain_as(answer, "[E1] 500 is too much").logged,
                        "answered 500: [E1] # is too much");
}

static void assert_lacks(const char *text, const char *const *words)
{
    for (; text && *words; words++)
        if (strstr(text, *words))
            fail_msg("'%s' has '%s'", text, *words);
    assert_true(utf8_valid(or_none(text), strlen(or_none(text)), NULL));
}

TEST(whatever_the_body_is_no_text_has_a_secret_and_no_public_one_the_order)
{
    static const char *const pieces[] = {"s3cr3t/k3y",
                                         "s3cr3t\\/k3y",
                                         "s3cr3t\\u002fk3y",
                                         "s3cr3t&#47;k3y",
                                         "pass!word",
                                         "query-secret",
                                         "bearer.token",
                                         "c2hvcDpwYXNzIXdvcmQ=",
                                         "Mühlheim",
                                         "M\\u00fchlheim",
                                         "M&uuml;hlheim",
                                         "DE00123456",
                                         "Quay & Dock 3",
                                         "\x1b[2J",
                                         "\xff",
                                         "\\ud800",
                                         "\\n",
                                         "товар",
                                         "items[1]",
                                         "is wrong",
                                         "<b>"};
    static const char *const frames[][2] = {
        {"", ""}, {"{'error':'", "'}"}, {"{'x':1,'y':'", "'}"}, {"<html><p>", ""}, {"{'a':['", ""}};
    static const char *const keys[] = {"s3cr3t", "pass!", "query-", "bearer", "c2hvcD", NULL};
    static const char *const private[] = {"hlheim", "DE001", "Quay", "\x1b", "\n", NULL};
    struct rng rng;

    rng_seed(&rng, 1);
    for (int round = 0; round < 1500; round++) {
        int64_t count = rng_range(&rng, 1, round % 49 == 0 ? 600 : 25);
        LOCAL_STRBUF body = {0};
        struct attempt_result r;
        const char *summary;

        strbuf_adds(&body, frames[round % 5][0]);
        while (count-- > 0)
            strbuf_addf(&body, "%s ", pieces[rng_next(&rng) % (sizeof(pieces) / sizeof(*pieces))]);
        strbuf_adds(&body, frames[round % 5][1]);
        r = explain(body.data);
        summary = or_none(r.explanation.summary);
        assert_int_equal(utf8_prefix_len(summary, HTTP_SUMMARY_CHARACTERS), strlen(summary));
        assert_lacks(r.text, keys); /* the error of the journal and of the dead letter */
        assert_lacks(summary, keys);
        assert_lacks(r.explanation.detail, keys);
        assert_lacks(r.logged ? r.logged : r.text, keys);
        assert_lacks(r.logged ? r.logged : r.text, private);
        assert_lacks(r.explanation.masked    ? r.explanation.masked
                     : r.explanation.summary ? summary
                                             : r.text,
                     private);
    }
}

TEST(a_long_detail_keeps_its_beginning_and_its_last_cause)
{
    for (int frames = 0; frames < 400; frames += 7) {
        LOCAL_STRBUF stack = {0}, detail = {0};

        for (int cause = 0; cause < 3; cause++) {
            strbuf_addf(&stack, "Caused by: fault %d\n", cause);
            for (int i = 0; i < frames; i++)
                strbuf_adds(&stack, "\tat склад.Stock.take\n");
        }
        explanation_add_detail(&detail, stack.data, stack.len);
        assert_in_range(detail.len, 1, EXPLANATION_DETAIL_BYTES);
        assert_true(utf8_valid(detail.data, detail.len, NULL));
        assert_non_null(strstr(detail.data, "Caused by: fault 0\n"));
        assert_non_null(strstr(detail.data, "Caused by: fault 2\n"));
        assert_int_equal(strstr(detail.data, CUT_MARK) != NULL,
                         stack.len > EXPLANATION_DETAIL_BYTES);
    }
}
