#pragma once

#include <stddef.h>
#include <stdint.h>

/* What the names of statuses mean: shops write them as DELIVERED, order.delivered, OrderDelivered
 * or "delivered". Pure. */

#define STATUS_SIZE 256 /* of a name and of a label */

/* Writes the name in small words without the beginning "order": "payment received". The unset
 * value of an enum, such as STATUS_UNSPECIFIED, gives "". */
void status_label(const char *name, size_t len, char label[STATUS_SIZE]);

/* True for two labels of the same status: accents and blanks do not matter. */
bool status_is_same(const char *a, const char *b);

/* Returns a hash that is equal for the labels of the same status. */
uint64_t status_key(const char *label);

/* True if the list has the label, however it is written there. After a name there may be a
 * duration, as in order.overdue_after. */
bool status_is_listed(const char *list, const char *label);

/* The usual words for a status after which nothing more happens, as a list: those in English, which
 * messages can show, and those in other languages. */
extern const char status_final_words[];
bool status_is_final(const char *label);

/* True if the words say that something went wrong, as in "payment declined". That does not make the
 * status final. */
bool status_is_failure(const char *label);

/* True for a label such as "paid" or "payment captured". */
bool status_is_payment(const char *label);

/* The last three are the final words. */
enum status_meaning {
    STATUS_UNKNOWN,
    STATUS_WAITING,   /* pending, on hold: more is to come */
    STATUS_ENDED,     /* completed, declined: said of a payment as well as of an order */
    STATUS_CANCELLED, /* also rejected and refunded */
    STATUS_DELIVERED,
};
enum status_meaning status_meaning(const char *label);

/* True for what happened to a row of a database, such as INSERT or Debezium's "u". */
bool status_is_operation(const char *name, size_t len);

/* True for the name of an event that changes no status, such as "address.changed" or
 * "order.viewed". But "viewed" is a status. */
bool status_is_event(const char *name);

/* True for a name that only says that something has not happened yet, such as "not_fulfilled". */
bool status_is_not_yet(const char *name, size_t len);

/* Returns where the class begins if the name is that of a Java class, and otherwise the name. A
 * remark in brackets may follow the class. */
const char *status_without_package(const char *name);
