#pragma once

#include "record/log/log_event.h"

/* STORED BY 0.1.0: log lines that have a message but no event. Pure. */

/* Finds the event by the message, or returns EVENT_NONE. It knows those that the monitor needs. */
enum log_event_id earlier_log_event(const char *message);
