#pragma once

#include "actions/redrive_child.h"
#include "monitor/monitor.h"

/* --act: joins the screen's dialog to the plans, and to the redrive or the tracker's reply that
 * follows. */

struct operator_desk;

/* Checks that actions and redrives can be written for `sources`. `settings` are those of the
 * command line, which a redrive gets too. Returns NULL with `e` on failure. */
struct operator_desk *operate_open(struct monitor *m, const struct arg_list *settings,
                                   struct tracker_sources sources, struct err *e);

/* Stops a running redrive, and waits for it. Accepts NULL. */
void operate_close(struct operator_desk *d);

/* Does what a key about an action asks for. */
void operate_act(struct operator_desk *d, enum ui_action action);

/* Follows the tracker's reply and the redrive, and keeps their line on the screen up to date. */
void operate_poll(struct operator_desk *d);

/* Returns false, and warns, if quitting would stop a redrive and nobody has been warned yet. */
bool operate_may_quit(struct operator_desk *d);
