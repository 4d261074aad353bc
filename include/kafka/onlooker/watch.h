#pragma once

#include "base/log.h"
#include "config/config.h"
#include "port/processor.h"

/* The processor of a tracker that watches another consumer group: it does nothing with a record but
 * wait until the group has committed it, and then says what became of it. The dead letter topic has
 * the records that the group refused. So a tracker in a group of its own, on any machine, journals
 * what all members of the watched group have done. It only reads, and never joins the group. */
struct watch;

/* Watches the group `watched` of `cfg`; kafka.consumer_group is the tracker's own. Writes
 * to the eventfd `wake_fd` when Kafka has answered. Fills `port`. All arguments must outlive the
 * result. Returns NULL with `e`. */
struct watch *watch_open(const struct config *cfg, int wake_fd, const struct log *log,
                         struct processor *port, struct err *e);

/* Accepts NULL. */
void watch_close(struct watch *w);
