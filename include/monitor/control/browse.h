#pragma once

#include "monitor/monitor.h"

/* Asks the store for what the screen has opened: a list, or the story of an order. All functions
 * need the figures of monitor_take. */

/* Asks again for what is shown, if that is due. With `is_urgent`, a key may be waiting for its
 * answer, so only what has never been asked is due. */
void browse_update(struct monitor *m, bool is_urgent);

/* Returns the id of the open story, or else that of the cursor's row in the open list, or "". */
const char *browse_chosen_id(const struct monitor *m);

/* Opens the list that the filters of the command line select, if there are any. */
void browse_filters(struct monitor *m, const struct selection *filters);

/* Opens the orders that the text of the filter finds. If it finds none, rows that match stay. */
void browse_search(struct monitor *m);

/* If the chosen row is a refusal without an order id, appends its record and commands. */
void browse_add_refusal(struct monitor *m, struct strbuf *lines);
