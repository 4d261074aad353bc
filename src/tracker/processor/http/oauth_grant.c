#include "tracker/processor/http/oauth_grant.h"

#include <sys/param.h>

#include "base/utf8.h"

/* Token servers limit their clients, and some count each token against a monthly quota. A 403 is
 * mostly about one order, and a new token rarely helps. */
#define AFTER_FAILURE_MS 10000
#define AFTER_401_MS     10000
#define AFTER_401_MAX_MS 300000
#define AFTER_403_MS     300000

bool oauth_grant_is_valid(const struct oauth_grant *g, int64_t now_ms)
{
    return g->token.len > 0 && now_ms < g->expires_ms;
}

static bool may_fetch(const struct oauth_grant *g, int64_t now_ms)
{
    return !g->is_fetching && now_ms >= g->retry_ms;
}

bool oauth_grant_note_request(struct oauth_grant *g, int64_t now_ms)
{
    if (now_ms < g->renew_ms || !may_fetch(g, now_ms))
        return false;
    g->is_fetching = true;
    return true;
}

bool oauth_grant_note_refusal(struct oauth_grant *g, int status, int64_t now_ms)
{
    int64_t *next_ms = status == 401 ? &g->after_401_ms : &g->after_403_ms;

    if (now_ms < *next_ms || !may_fetch(g, now_ms))
        return false;
    *next_ms = now_ms + (status == 401 ? AFTER_401_MS : AFTER_403_MS);
    g->is_fetching = true;
    g->is_for_401 = status == 401;
    return true;
}

void oauth_grant_note_help(struct oauth_grant *g)
{
    if (g->wait_401_ms > 0)
        g->after_401_ms -= g->wait_401_ms - AFTER_401_MS;
    g->wait_401_ms = 0;
}

/* Only a token that was given counts, so that an outage of the server does not add to the wait. */
static void double_wait(struct oauth_grant *g, int64_t now_ms)
{
    g->wait_401_ms = MIN(MAX(2 * g->wait_401_ms, AFTER_401_MS), AFTER_401_MAX_MS);
    g->after_401_ms = now_ms + g->wait_401_ms;
}

void oauth_grant_take(struct oauth_grant *g, const char *token, int64_t life_ms, int64_t now_ms)
{
    strbuf_reset(&g->token);
    strbuf_adds(&g->token, token);
    g->renew_ms = life_ms > 0 ? now_ms + life_ms / 4 * 3 : INT64_MAX;
    g->expires_ms = life_ms > 0 ? now_ms + life_ms : INT64_MAX;
    if (g->is_for_401)
        double_wait(g, now_ms);
    g->is_fetching = g->is_for_401 = false;
    g->retry_ms = 0;
}

void oauth_grant_note_failure(struct oauth_grant *g, const char *why, int64_t now_ms)
{
    utf8_copy(g->why, sizeof(g->why), why);
    g->is_fetching = g->is_for_401 = false;
    g->retry_ms = now_ms + AFTER_FAILURE_MS;
}
