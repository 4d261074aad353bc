#pragma once

#include "base/array.h"
#include "base/strbuf.h"
#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "tracker/preflight/body_survey.h"
#include "tracker/processor/http/http_path.h"

/* What --preflight can find out about an endpoint without calling it. */

/* Fetches a token, and notes settings that are probably mistakes. Needs no Kafka. */
void api_check_settings(const struct config *cfg, struct preflight_report *r);

/* What processor.path and processor.body make of the newest orders. */
struct api_survey {
    struct http_path path;
    ARRAY(bool) is_filled; /* for each placeholder: an order has a usable value for it */
    int orders;
    struct strbuf example; /* the path of the last order that has one */
    struct body_survey bodies;
};

void api_survey_init(struct api_survey *s, const struct config *cfg, struct preflight_report *r);
void api_survey_add(struct api_survey *s, const struct message *m, const struct order_facts *order);
void api_survey_report(const struct api_survey *s, const struct config *cfg,
                       struct preflight_report *r);
void api_survey_release(struct api_survey *s);
