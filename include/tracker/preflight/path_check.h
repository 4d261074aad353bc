#pragma once

#include "kafka/onlooker/kafka_preflight.h"
#include "order/detect/path_survey.h"

/* Adds a note for each path at which none of the surveyed records has a value. `paths` are as the
 * user wrote them, in `section` of the settings. */
void path_check_report(const struct path_survey *survey, const struct order_format *format,
                       const char *const paths[ORDER_PATH_COUNT], const char *section,
                       struct preflight_report *r);
