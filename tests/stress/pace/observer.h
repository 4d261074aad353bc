#pragma once

#include <stdio.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/strbuf.h"

/* A monitor with its default settings beside one run. It reads the tracker's log and journal, and
 * judges them each second. It has no store, so it knows nothing of single orders. */

struct observer;

extern const char observer_legend[];

/* Ends the program if it cannot create its temporary file. The clock is borrowed. */
struct observer *observer_open(const struct clock *clock);
void observer_close(struct observer *o);

/* Returns the log for the tracker. It is a real one, which only counts a line that is repeated. */
struct log observer_log(struct observer *o);

void observer_read_journal(struct observer *o, const struct strbuf *lines);

/* Call it after each turn of the tracker. */
void observer_look(struct observer *o);

/* Prints a line about the run, and one for each alarm that has led. */
void observer_print(const struct observer *o, const char *name, FILE *out);
