#pragma once

#include "base/arena.h"
#include "base/array.h"
#include "monitor/health/figures.h"
#include "monitor/notify/announcer.h"

/* The words of a message, for whichever chat. chat_body.h makes JSON of them. Pure. */

struct chat_line {
    const char *text;       /* not safe to print; "" if there is only a link */
    const char *link;       /* a whole URL, or NULL */
    const char *link_label; /* our own words */
    bool is_news;           /* the message says how many of these it leaves out */
};

/* A zeroed struct is empty. It owns all texts, so another thread can use it. */
struct chat_message {
    const char *sign;
    const char *title;             /* what has happened; not safe to print */
    const char *tag;               /* after the title, in our own words: " (WARN)", or "" */
    ARRAY(struct chat_line) lines; /* the most important first */
    const char *name;              /* for the footer: "orders on shop-1"; not safe to print */
    const char *says;              /* after the name, in our own words: " is WARN." */
    const char *page_url;          /* ends with a slash; or NULL */
    enum level verdict, previous_verdict;
    struct arena arena;
};

struct chat_sender {
    const char *host;     /* the name of this machine */
    const char *page_url; /* monitor.page_url */
};

/* Replaces the message by all that the announcer has announced and that is not delivered. */
void chat_message_of_news(struct chat_message *m, const struct announcer *h,
                          const struct figures *f, struct chat_sender from);

/* Replaces the message by a test. It has the present verdict, and no change of it. */
void chat_message_of_test(struct chat_message *m, const struct figures *f, struct chat_sender from);

void chat_message_release(struct chat_message *m);
