#include "monitor/report/money_report.h"

#include "text/money.h"

void money_report_put(struct json_writer *w, const char *key, double total)
{
    json_number(w, key, total, money_decimals(total, 2));
}

void money_report_put_in(struct json_writer *w, const char *key, double total, const char *currency)
{
    json_number(w, key, total, money_decimals(total, currency_decimals(currency)));
}

void money_report_put_sum(struct json_writer *w, const char *key, const struct money_sum *sum)
{
    json_begin_array(w, key);
    MONEY_EACH (m, sum) {
        json_begin_object(w, NULL);
        json_text(w, "currency", m->currency);
        money_report_put(w, "total", money_total(m));
        json_end_object(w);
    }
    json_end_array(w);
}

void money_report_text(const struct money_sum *sum, struct strbuf *out)
{
    MONEY_EACH (m, sum)
        strbuf_addf(out, "%s%s", m == money_sum_first(sum) ? "" : ", ",
                    money_text(money_total(m), m->currency).text);
}
