"""The scenes of the day. Each has a name, and rows of what happens (events.py) with what must then be true (checks.py).

Both are functions that take the shop. A scene leaves a working shop behind, so that it can also run alone. Only its
refusals stay for the scene `repair`.
"""

import checks as see
import events as do

SHOPS = {
    "quiet": {"orders_per_second": 0.5, "partitions": 1},
    "busy": {"orders_per_second": 20, "partitions": 4},
}

SCENES = {
    "morning": [
        (do.nothing, [see.verdict_becomes_ok]),
    ],
    "deployment": [
        (do.deploy_for_ten_seconds, [see.no_dead_letter, see.never_crit]),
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
        (do.stop_database, [see.alarm("processor", "crit", see.DATABASE_ERROR), see.chat_says(see.HANDLER_IS_DOWN)]),
        (do.start_database_with_cold_cache, [see.chat_says(see.OUTAGE_IS_OVER)]),
    ],
    "repair": [
        (do.paste_printed_commands, [see.verdict_becomes_ok, see.inbox_is_empty, see.no_alarm_returns_later,
                                     see.verdict_stays_ok, see.each_valid_order_is_booked_once]),
    ],
}

AFTER_EACH_SCENE = [see.only_poison_or_database_made_dead_letters, see.working_handler_was_not_called_down]
