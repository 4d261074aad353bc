#pragma once

#include "tracker/discover/windows.h"

/* Takes the samples of discovery: a few records of each topic, and a full sample of each topic in
 * which the orders may be. The functions that read return 0, or -1 with `e` if they were
 * stopped. */

#define SAMPLING_RECORDS 1000 /* at each end of a topic */

/* Gives each topic a sample. Afterwards the topics that could be the start have full ones. */
int sampling_begin(const struct discover_options *o, struct discovery *d, struct err *e);

/* Once `d->start` and `d->ids` are known, gives a full sample to each topic that may have these
 * orders, their parts, or copies of them. */
int sampling_complete(const struct discover_options *o, struct discovery *d, struct err *e);

/* The first gives the topic a `detect` unless it has one, and adds the windows with the records for
 * it. The second reads them, as windows_read does. */
void sampling_want_detector(struct windows *w, struct found_topic *t);
int sampling_read_detectors(struct windows *w, const struct discover_options *o, const char *what,
                            struct err *e);
