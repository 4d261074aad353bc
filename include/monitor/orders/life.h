#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "record/journal_line.h"

/* The life of one order: which of its events is the latest, and since when the order waits. All
 * that the monitor says about the status of an order comes from here. Pure.
 *
 * An event happened at the order's own time, or at the time of its record if that is earlier, or
 * if all events of the order have the same own time. In one partition the later record is the
 * later event if less than two seconds are between them. Clocks may differ by more than that, so
 * in one partition an event takes an order out of a final status only if it is the later record and
 * its time is not earlier. */

#define LIFE_NO_STATUS 65 /* the numbers of statuses are smaller */

struct life_event {
    int64_t at_ms;           /* the order's own time, at most that of the record */
    uint32_t shift_ms;       /* how much later it happened: set by life_sort */
    uint32_t delay_ms;       /* from at_ms to the time of the record */
    uint32_t offset;         /* without the upper half: it is only compared with near ones */
    uint16_t partition_hash; /* of its topic, too */
    uint8_t status : 7;      /* the caller's number for it; LIFE_NO_STATUS: the event says none */
    bool is_watched : 1;     /* other groups may have an event of their own for the same record */
    bool is_refused : 1;
    bool is_deletion : 1; /* a null value */
    bool is_redriven : 1;
    bool is_final : 1; /* its status is final */
    bool is_moved : 1; /* because of a final status: set by life_sort */
    bool has_total : 1;
    bool has_customer : 1;
    bool had_one_time : 1; /* the order had earlier events with the same own time */
};

/* Makes an event of a journal line about a record. `order` is what journal_line_order found. */
struct life_event life_event_of(const struct journal_line *line, const struct journal_order *order,
                                uint8_t status, bool is_final);

/* False for an event that leaves the order as it is: it can only have a total or a customer. */
bool life_is_step(const struct life_event *e);

int64_t life_time(const struct life_event *e);

/* True if the order carries one time for all its events, such as its date. */
bool life_has_one_time(const void *items, size_t count, size_t size);

/* Sorts the events of an order, the latest last. An item has `size` bytes and begins with its
 * struct life_event. */
void life_sort(void *items, size_t count, size_t size);

/* The places, among the sorted events, of the latest ones with a total and a customer; -1: none.
 * Final statuses do not matter here: the table of orders keeps only the latest total, so a third
 * event must not change which of two is the later one. */
struct life_details {
    int total, customer;
};
struct life_details life_details(const void *items, size_t count, size_t size);

/* Where an order is. */
struct life_stay {
    int64_t since_ms;
    uint8_t status;  /* LIFE_NO_STATUS: none yet */
    bool is_there;   /* false before its first event and after its deletion */
    bool is_refused; /* its last event became a dead letter */
    uint16_t event;  /* with which it began: the place in the list */
    uint16_t steps;  /* how many changes of the status came before */
};

/* Says where the order is after these events, which life_sort has sorted. `on_step`, unless
 * NULL, is called for each change of its status, the first one included. */
struct life_stay life_follow(const void *items, size_t count, size_t size,
                             void (*on_step)(void *self, const struct life_stay *from,
                                             const struct life_stay *to),
                             void *self);
