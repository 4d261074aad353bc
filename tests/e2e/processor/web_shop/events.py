"""What happens to the shop, and what its people do. The assertions here show that a scene has really taken place."""

import re
import time

from checks import FAILING_PROVIDER, GIVEN_UP, MAINTENANCE, POISON_ERRORS, RECOVERY_SECONDS
from harness import WAIT_SECONDS, Shop, event_of, is_deferral

OUTAGE_SECONDS = 8  # long enough for several attempts of a deferred order


def nothing(shop):
    pass


def deploy_for_ten_seconds(shop):
    new_version = shop.load_application()
    shop.begin_outage()
    shop.application.terminate()
    time.sleep(10)
    shop.application.wait(WAIT_SECONDS)
    shop.serve(new_version)
    shop.end_outage()
    shop.wait_until_handled()
    assert '" 502 ' in (shop.folder / "access.log").read_text(), "no order has met the deployment"


def wait_for_failures(shop: Shop, text: str, count: int = 2) -> None:
    """Keeps a fault up until it has outlasted the quick attempts of some events, and for OUTAGE_SECONDS."""
    earlier, end = len(shop.lines("tracker.events")), time.time() + OUTAGE_SECONDS
    shop.wait_for(f"events fail with '{text}'", lambda: sum(text in line["error"] for line in shop.failed_since(earlier)) >= count)
    shop.report_after(end)


def deploy_one_instance_after_the_other(shop: Shop) -> None:
    """The gateway learns of each change too late, so half of the events meet an instance that does not listen. The
    tracker is deployed, too, while it has such events."""
    spare, new_version = shop.load_application("spare"), shop.load_application()
    (shop.folder / "gateway.rolling").touch()
    wait_for_failures(shop, "502")
    shop.serve(spare, "spare")
    shop.application.kill()
    shop.application.wait(WAIT_SECONDS)
    wait_for_failures(shop, "502")
    shop.stop_tracker()
    shop.start_tracker()
    shop.serve(new_version)
    (shop.folder / "gateway.rolling").unlink()
    spare.terminate()
    shop.wait_until_handled()


def break_gateway(shop: Shop, fault: str, status: int) -> None:
    """Only the first events of an outage surely fail: later ones may wait, while the handler counts as down."""
    (shop.folder / fault).touch()
    wait_for_failures(shop, "", 1)
    (shop.folder / fault).unlink()
    shop.wait_until_handled()
    assert f'" {status} ' in (shop.folder / "access.log").read_text(), f"no order has met {fault}"


def lose_route_in_gateway(shop: Shop) -> None:
    break_gateway(shop, "gateway.lost", 404)


def close_connections_in_gateway(shop: Shop) -> None:
    break_gateway(shop, "gateway.closes", 444)  # nginx logs this status, and sends nothing


def stop_provider(shop: Shop) -> None:
    (shop.folder / f"{FAILING_PROVIDER}.down").touch()
    wait_for_failures(shop, f"{FAILING_PROVIDER} does not answer")


def start_provider(shop: Shop) -> None:
    (shop.folder / f"{FAILING_PROVIDER}.down").unlink()
    shop.wait_until_handled()


def send_poison_orders(shop: Shop) -> None:
    shop.place(is_poison=True, quantity="many")  # FastAPI answers 422
    shop.place(is_poison=True, quantity=0)  # the application divides by it, and answers 500


def place_poison_orders(shop):
    send_poison_orders(shop)
    shop.wait_until_handled()


def place_poison_orders_until_they_fail(shop: Shop) -> None:
    earlier = len(shop.lines("tracker.events"))
    send_poison_orders(shop)
    shop.wait_for("both have failed", lambda: set(shop.poison) <= {line["order_id"] for line in shop.failed_since(earlier)})


def let_application_check_quantity(shop: Shop) -> None:
    (shop.folder / "quantity.checked").touch()
    shop.wait_until_handled()


def cancel_order_whose_payment_fails(shop: Shop) -> None:
    """Its provider has closed for good."""
    def deferred() -> set[tuple[str, str]]:
        return {event_of(line) for line in shop.lines("tracker.events") if is_deferral(line)}

    (shop.folder / "closed.down").touch()
    shop.cancelled = shop.place(is_poison=True, later_statuses=("paid", "cancelled"), provider="closed")
    shop.wait_for("both events are deferred", lambda: {(shop.cancelled, "paid"), (shop.cancelled, "cancelled")} <= deferred())


def give_up_payment(shop: Shop) -> None:
    shop.must(f"./bin/monitor --give-up --order {shop.cancelled} --note 'refunded by phone'")
    shop.wait_until_handled()


def pause_and_stop_database(shop: Shop) -> None:
    shop.must(f"./bin/monitor --pause 30m --note '{MAINTENANCE}'")
    shop.wait_for("the attempts in flight have ended", lambda: not shop.booked(since=time.time() - 1))
    shop.stop_database()


def start_database_and_resume(shop: Shop) -> None:
    shop.wait_for("orders wait", lambda: len(set(shop.events) - shop.handled()) > 10)
    shop.start_database()
    shop.must("./bin/monitor --resume")
    shop.wait_until_handled()


def restart_tracker_in_backlog(shop):
    # With 64 requests at once, this backlog outlasts the ten seconds of a stop.
    shop.set_slowness(1)
    backlog = {shop.place() for _ in range(1100)}
    shop.wait_for("the tracker works on the backlog", lambda: len(backlog.intersection(shop.booked())) >= 20)
    shop.stop_tracker()
    shop.stopped_at = time.time()
    remaining = backlog.difference(shop.booked())
    shop.set_slowness(0)
    shop.start_tracker()
    shop.wait_until_handled()
    assert remaining, "the backlog has ended before the stop"


def restart_with_long_backoff(shop):
    """These are the settings of docs/guides/handlers.md."""
    shop.stop_tracker()
    shop.start_tracker("retry.max_attempts=8", "retry.initial_delay_ms=1000", "retry.max_delay_ms=30000")
    shop.wait_until_handled()


def restart_with_defaults(shop):
    shop.wait_until_handled()
    shop.stop_tracker()
    shop.start_tracker()
    shop.wait_until_handled()


def order_sold_out_product(shop):
    # The monitor calls failures an outage after 30 seconds, and its metrics can be 10 seconds old.
    shop.sold_out = shop.place(restock_seconds=42)
    requests = shop.wait_for("the first attempt", lambda: shop.select("select at from requests where order_id = ?", shop.sold_out))
    shop.sold_out_at = min(requests)


def stop_database(shop):
    shop.begin_outage()
    shop.stop_database()


def start_database_with_cold_cache(shop):
    """The database is slow at first, so the busy shop still has waiting orders when the alarm must be over."""
    shop.set_slowness(2)
    shop.start_database()
    shop.end_outage()
    shop.report_after(time.time() + RECOVERY_SECONDS + 2)
    shop.set_slowness(0)
    shop.wait_until_handled()


def paste_printed_commands(shop):
    """The operator dismisses the poison orders, and sends all others again."""
    inbox = shop.inbox()
    for entry in re.findall(r"^\d.* open .*\n(?: .*\n)+", inbox, re.MULTILINE):
        label = "dismiss" if any(error in entry for error in (*POISON_ERRORS, GIVEN_UP)) else "send again"
        command = re.search(rf"^ +{label}  +(.*)", entry, re.MULTILINE)
        assert command, f"no command to {label} in: {entry}"
        shop.must(command[1])


def add_second_tracker(shop: Shop) -> None:
    shop.start_second_tracker()


def lose_exchange_rate(shop: Shop) -> None:
    """`paid` of the orders in francs is refused, and then their `shipped`, with another error."""
    orders: set[str] = set()

    def is_refused_by_both() -> bool:
        orders.update(shop.place(later_statuses=shop.later_statuses, currency="CHF") for _ in range(3))
        return all(any(line.get("order_id") in orders and "error" in line for line in shop.lines(name)) for name in shop.journals)

    (shop.folder / "CHF.missing").touch()
    shop.wait_for("both trackers have refused an order", is_refused_by_both)
    shop.wait_for("each order has come to its end", lambda: {(order, "shipped") for order in orders} <= shop.handled())
    (shop.folder / "CHF.missing").unlink()


def paste_redrives(first_status: str):
    """The operator runs each command once."""
    def paste_redrives_once(shop: Shop) -> None:
        entries = re.findall(r"^ +example +\S+ (\w+).*\n +send again +(.*)", shop.inbox(), re.MULTILINE)
        assert sorted(status for status, _ in entries) == ["paid", "shipped"], f"the inbox has {entries}"
        for _, command in sorted(entries, key=lambda entry: entry[0] != first_status):
            shop.must(command)

    return paste_redrives_once
