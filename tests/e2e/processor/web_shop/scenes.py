"""The scenes of the day. Each has a name, and rows of what happens (events.py) with what must then be true (checks.py).

Both are functions that take the shop. A scene leaves a working shop behind, so that it can also run alone. Only its
refusals stay for the scene `repair`. A shop with retry.keep_trying off has a day of its own, which runs at the same time.
So has the shop with two trackers.
"""

import checks as see
import events as do

SHOPS = {
    "quiet-off": {"orders_per_second": 0.5, "partitions": 1, "keep_trying": "off"},
    "busy-off": {"orders_per_second": 20, "partitions": 4, "keep_trying": "off"},
    "quiet": {"orders_per_second": 0.5, "partitions": 1, "later_statuses": ("paid", "shipped")},
    "busy": {"orders_per_second": 5, "partitions": 4, "later_statuses": ("paid", "shipped")},
    "two-trackers": {"orders_per_second": 2, "partitions": 4, "later_statuses": ("paid", "shipped"), "keep_trying": "off"},
}

SCENES = {
    "morning": [
        (do.nothing, [see.verdict_becomes_ok]),
    ],
    "poison": [
        (do.place_poison_orders, [see.inbox_explains_poison_orders, see.alarm("dlq")]),
    ],
    "stop": [
        (do.restart_tracker_in_backlog, [see.no_request_repeated_after_stop, see.no_dead_letter]),
    ],
    "backoff": [
        (do.restart_with_long_backoff, [see.verdict_leaves_crit]),
        (do.order_sold_out_product, [see.order_is_being_retried, see.never_crit_until_order_is_booked]),
        (do.restart_with_defaults, [see.no_dead_letter]),
    ],
    "database": [
        (do.stop_database, [see.alarm("dlq", "crit", see.DATABASE_ERROR)]),
        (do.start_database_with_cold_cache, []),
    ],
    "repair": [
        (do.paste_printed_commands, [see.verdict_becomes_ok, see.inbox_is_empty, see.no_alarm_returns_later,
                                     see.verdict_stays_ok, see.each_valid_order_is_booked_once]),
    ],
}

AFTER_EACH_SCENE = [see.only_poison_or_database_made_dead_letters, see.working_handler_was_not_called_down]

# Nobody helps a valid order on this day. It needs no long backoff, since retry.keep_trying takes the place of that.
TRYING_SCENES = {
    "morning": SCENES["morning"],
    "deployment": [
        (do.deploy_for_ten_seconds, [see.never_crit]),
    ],
    # The chat announces the end of an alarm at once only if that alarm has not been there before.
    "database": [
        (do.stop_database, [see.alarm("processor", "crit", see.DATABASE_ERROR), see.chat_says(see.HANDLER_IS_DOWN)]),
        (do.start_database_with_cold_cache, [see.chat_ends_outage, see.verdict_becomes_ok]),
    ],
    # These two come before the refusals of the poison orders, with which the verdict is not OK.
    "maintenance": [
        (do.pause_and_stop_database, [see.alarm("processor", "warn", see.MAINTENANCE), see.chat_says(see.MAINTENANCE)]),
        (do.start_database_and_resume, [see.no_order_has_failed, see.never_crit, see.tracker_was_not_restarted]),
    ],
    "provider": [
        (do.stop_provider, [see.verdict_names_error_of_provider, see.other_providers_are_served]),
        (do.start_provider, [see.verdict_becomes_ok]),
    ],
    "poison": [
        (do.place_poison_orders_until_they_fail, [see.only_rejected_poison_is_dead_letter]),
        (do.let_application_check_quantity, [see.inbox_explains_poison_orders]),
    ],
    "cancellation": [
        (do.cancel_order_whose_payment_fails, [see.cancellation_waits_for_payment]),
        (do.give_up_payment, [see.only_payment_is_given_up, see.tracker_was_not_restarted]),
    ],
    "stop": SCENES["stop"],
    "rolling": [
        (do.deploy_one_instance_after_the_other, []),
    ],
    "gateway": [
        (do.lose_route_in_gateway, []),
        (do.close_connections_in_gateway, []),
    ],
    "repair": [
        (do.nothing, [see.each_valid_order_is_booked_once, see.events_are_booked_in_sequence, see.each_event_has_one_outcome,
                      see.inbox_has_only_poison_orders, see.monitor_finds_journal_whole]),
        (do.paste_printed_commands, [see.inbox_is_empty, see.verdict_becomes_ok]),
    ],
}

AFTER_EACH_TRYING_SCENE = [see.no_valid_order_is_dead_letter]

REPAIRED = [see.all_trackers_have_no_refusal, see.no_event_was_refused_twice, see.each_valid_order_is_booked_once,
            see.events_are_booked_in_sequence]

TWO_TRACKERS_SCENES = {
    "sequence": [
        (do.add_second_tracker, []),
        (do.lose_exchange_rate, []),
        (do.paste_redrives("shipped"), REPAIRED),
        (do.lose_exchange_rate, []),
        (do.paste_redrives("paid"), REPAIRED),
    ],
}


def day_of(shop_name: str) -> tuple[dict, list]:
    """Returns the scenes, and the checks after each of them."""
    if shop_name == "two-trackers":
        return TWO_TRACKERS_SCENES, []
    if "keep_trying" not in SHOPS[shop_name]:
        return TRYING_SCENES, AFTER_EACH_TRYING_SCENE
    return SCENES, AFTER_EACH_SCENE
