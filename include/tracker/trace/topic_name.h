#pragma once

/* What the name of a topic suggests. Its words are separated by . _ - or a capital letter, and case
 * does not matter. All functions here are pure. */

enum topic_hint {
    TOPIC_HINT_NONE,
    /* These two are only suspicions: payment-failed may be an ordinary topic of events. */
    TOPIC_HINT_ERROR,
    TOPIC_HINT_RETRY,
    TOPIC_HINT_DEAD, /* dlq, dlt, dead letter */
};

enum topic_hint topic_name_hint(const char *name);

/* True for the topics of Kafka itself, and for those in which Kafka Streams keeps its state. */
bool topic_name_is_internal(const char *name);

/* True if `other` is in the name as whole words: orders is in error.orders.billing. */
bool topic_name_mentions(const char *name, const char *other);

/* True if the name mentions the group outside of the name of `source`, which may be NULL. */
bool topic_name_mentions_group(const char *name, const char *source, const char *group);

/* The one word in which two names differ, in small letters. One of the two may be "". */
struct name_difference {
    char ours[32], theirs[32];
};

/* True if the names are the same but for one word, as prod.orders and dev.orders, or orders and
 * orders-eu. */
bool topic_name_differs(const char *ours, const char *theirs, struct name_difference *n);

struct shared_words {
    int shared, others;
};

/* Counts the words of `name` that `other` has, too, in the singular or the plural. Words that any
 * topic may have, such as "topic", "dlq" or "v2", do not count. */
struct shared_words topic_name_shares(const char *name, const char *other);

/* True if the name has all words of `other` that count, as shop.shipment.v2 those of
 * shop.shipments.v1, or is `other` with a number. */
bool topic_name_is_like(const char *name, const char *other);

/* True if the name speaks of mails or other reports about orders. */
bool topic_name_is_of_messages(const char *name);

/* True if it speaks of the items, addresses or notes of orders. */
bool topic_name_is_of_details(const char *name);
