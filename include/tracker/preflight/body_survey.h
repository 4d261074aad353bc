#pragma once

#include "base/array.h"
#include "base/strbuf.h"
#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "order/order_format.h"
#include "tracker/processor/answer/order_echo.h"
#include "tracker/processor/http/jq_filter.h"

/* What processor.body makes of the newest orders. */

struct body_member {
    char *path;     /* ".lines[].sku", or the name of a form's field */
    bool has_value; /* other than null, in any of the bodies */
};

struct body_survey {
    const char *text; /* of the filter; NULL: there is nothing to survey */
    struct jq_filter filter;
    int64_t spent_ms;
    int orders, failures;
    bool has_content_type; /* in processor.headers */
    bool has_other_than_json;
    struct strbuf sample, error; /* of the last order that has one */
    struct order_echo echo;      /* of the last order */
    ARRAY(struct body_member) members;
};

/* Reports which program runs the filter. `settings` may have none, and is borrowed. */
void body_survey_init(struct body_survey *s, const struct processor_settings *settings,
                      struct preflight_report *r);
void body_survey_add(struct body_survey *s, const struct order_facts *order);
void body_survey_report(const struct body_survey *s, struct preflight_report *r);
void body_survey_release(struct body_survey *s);
