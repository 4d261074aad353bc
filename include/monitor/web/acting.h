#pragma once

#include "actions/redrive_child.h"
#include "config/args.h"
#include "monitor/web/routes.h"

/* Acting from the page, with monitor.operator_key. Each action takes two requests:
 *
 *   POST /acting/preview   makes a plan (plan.h), and answers with what it would do and a token
 *   POST /acting/confirm   carries out the plan with this token, once
 *
 * Plans are only in memory, so after a restart none can be confirmed. POST /acting/stop ends the
 * running redrive. operators.h guards all three. A confirmation waits neither for the redrive nor
 * for the tracker: GET /acting says what they have done. */

#define ACTING_POSTS "/acting/"

/* Checks the settings, the producer, the journals, and that their files of actions can be written.
 * All arguments are borrowed. Returns NULL with `e` on failure. */
struct acting *acting_open(struct site *site, const struct config *cfg,
                           const struct arg_list *own_settings, struct tracker_sources sources,
                           const struct clock *clock, struct err *e);

/* These four accept NULL, for a page that is read-only. */
void acting_close(struct acting *a);
void acting_poll(struct acting *a);
struct login *acting_login(struct acting *a);
void acting_answer_state(struct acting *a, struct httpd_answer *answer);

void acting_answer_post(struct acting *a, const struct httpd_request *r,
                        struct httpd_answer *answer);
