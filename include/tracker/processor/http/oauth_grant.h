#pragma once

#include <stdint.h>

#include "base/strbuf.h"

/* The one token of a tracker, and when the next is fetched. The old token is used until there is a
 * new one, so trouble at the token server stops no order while that token holds. Times are
 * monotonic. Pure. */

/* Begin with `= {0}`. The caller releases `token`. */
struct oauth_grant {
    struct strbuf token; /* empty until the first one has come */
    int64_t renew_ms;    /* the first request from then on fetches another */
    int64_t expires_ms;
    bool is_fetching;
    int64_t retry_ms;     /* if the last fetch has failed, the next is not before; else 0 */
    char why[256];        /* it has failed */
    int64_t after_401_ms; /* no earlier 401 causes a fetch */
    int64_t after_403_ms; /* likewise */
    bool is_for_401;      /* the fetch in progress */
    int64_t wait_401_ms;  /* after the last token that a 401 has fetched; 0: that one has helped */
};

bool oauth_grant_is_valid(const struct oauth_grant *g, int64_t now_ms);

/* Each returns true if the caller has to begin a fetch now. The first is for a request that is
 * about to be sent, and the second for one that has got 401 or 403 with the newest token. */
bool oauth_grant_note_request(struct oauth_grant *g, int64_t now_ms);
bool oauth_grant_note_refusal(struct oauth_grant *g, int status, int64_t now_ms);

/* The order whose 401 has caused the last fetch has got past the login. Until then, each such fetch
 * doubles the wait for the next one. */
void oauth_grant_note_help(struct oauth_grant *g);

/* The fetch has ended. With a `life_ms` of 0, the token lasts until it is refused. */
void oauth_grant_take(struct oauth_grant *g, const char *token, int64_t life_ms, int64_t now_ms);
void oauth_grant_note_failure(struct oauth_grant *g, const char *why, int64_t now_ms);
