/* Five parts read the lines of a refund. People act on one order at random, with two groups and two
 * topics, and after each step all five must agree with the tracker on which refund holds. */

#include "record/actions/refund.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "actions/order_action.h"
#include "base/rng.h"
#include "producer/redrive/letter_closing.h"
#include "story/story_actions.h"
#include "text/format.h"

#include "desk.h"

#define DRAWS 60
#define STEPS 12

static const struct refund_scope scopes[] = {{"billing", "orders"}, {"mail", "mails"}};

static int64_t ask_tracker(int journal)
{
    struct order_rules rules = {0};
    int64_t at_ms;

    lines_beside(journal);
    ARRAY_EACH (line, &written.lines) {
        if (action_is_order_rule((*line)->kind))
            order_rules_add(&rules, *line);
    }
    at_ms = order_rules_match(&rules, "A", (struct rule_subject){0}).at_ms;
    order_rules_release(&rules);
    return at_ms;
}

static bool ask_redrive(struct refund_scope scope)
{
    const struct text_buffer place = format_text("%s/0 @99", scope.topic);
    const struct closing_clues clues = {.is_ours = true, .is_given_up = true, .is_id_named = true};
    const struct redrive_traits traits = {.original_place = place.text, .group = scope.group};

    return letter_closing_judge(&clues, &traits, "A", store_actions(STORE)) == CLOSING_COVERS;
}

static int64_t ask_command(void)
{
    LOCAL_PLAN repeat = {.kind = ACTION_CLOSED, .gives_up = true, .ensures = true};
    LOCAL_ORDER_ACTION a = {.plan = &repeat, .store = STORE, .now_ms = tracked.now_ms};

    assert_int_equal(order_action_prepare(&a, SELECTION_OF("A"), &e), 0);
    return a.orders.items[0].ruled_ms;
}

/* Returns a reader that disagrees, or NULL. The story and the command speak of the whole order. */
static const char *find_dissenter(void)
{
    tracked_take();
    for (int i = 0; i < 2; i++) {
        const struct action_link *of_order = actions_of_order(store_actions(STORE), "A");

        if (refund_find(of_order, scopes[i]).at_ms != ask_tracker(i))
            return "struct refund";
        if (ask_redrive(scopes[i]) != (ask_tracker(i) > 0))
            return "the redrive";
    }
    if (story_refund_ms(tracked_story("A")) != MAX(ask_tracker(0), ask_tracker(1)))
        return "the story";
    if (ask_command() != MAX(ask_tracker(0), ask_tracker(1)))
        return "the command";
    return store_status(STORE)->lost_rules.count > 0 ? "the warning" : NULL;
}

/* An action that does not fit the order is refused, and writes nothing. */
static void take_step(const char *step)
{
    int planned = -1;

    if (strcmp(step, "event") == 0)
        FAILS("A", "paid");
    else if (strcmp(step, "repeat") == 0)
        ensure("A", NULL);
    else if (strcmp(step, "add mail") == 0)
        ensure("A", "mail");
    else if (strcmp(step, "unclose") == 0)
        planned = plan_for(ACTION_UNCLOSED, SELECT_ORDER, "A");
    else
        planned = plan_close("A", strcmp(step, "refund") == 0);
    if (planned == 0 && confirm() < 0) /* the order has a retrying event */
        assert_string_equal(step, "close");
}

TEST(all_readers_agree_on_which_refund_holds)
{
    static const char *const steps[] = {"event",    "close",   "refund", "repeat",
                                        "add mail", "unclose", NULL};
    int wrong = 0;

    for (uint64_t seed = 0; seed < DRAWS; seed++) {
        LOCAL_STRBUF course = {0};
        const char *dissenter = NULL;
        struct rng rng;

        rng_seed(&rng, seed);
        start_two_groups(seed % 2 ? "A" : "B");
        for (int i = 0; i < STEPS && !dissenter; i++) {
            const char *step = rng_pick(&rng, steps);

            strbuf_addf(&course, ", %s", step);
            take_step(step);
            dissenter = find_dissenter();
        }
        if (dissenter)
            print_error("seed %" PRIu64 "%s: %s disagrees\n", seed, course.data, dissenter);
        wrong += dissenter != NULL;
        end(NULL);
        tracked_begin(NULL);
    }
    assert_int_equal(wrong, 0);
}
