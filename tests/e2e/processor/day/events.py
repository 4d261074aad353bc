"""What happens to the shop, and what its people do. The assertions here show that a scene has really taken place."""

import re
import time

from checks import POISON_ERRORS, RECOVERY_SECONDS
from harness import WAIT_SECONDS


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


def place_poison_orders(shop):
    shop.place(is_poison=True, quantity="many")  # FastAPI answers 422
    shop.place(is_poison=True, quantity=0)  # the application divides by it, and answers 500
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
    """These are the settings of docs/handlers.md."""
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
    """The database is slow at first, so the busy shop still has parked orders when the alarm must be over."""
    shop.set_slowness(2)
    shop.start_database()
    shop.end_outage()
    shop.report_after(time.time() + RECOVERY_SECONDS + 2)
    shop.set_slowness(0)
    shop.wait_until_handled()


def paste_printed_commands(shop):
    """The operator dismisses the poison orders, and sends all others again."""
    inbox = shop.must("./bin/monitor refused --by-cause")
    for entry in re.findall(r"^\d.* open .*\n(?: .*\n)+", inbox, re.MULTILINE):
        label = "dismiss" if any(error in entry for error in POISON_ERRORS) else "send again"
        command = re.search(rf"^ +{label}  +(.*)", entry, re.MULTILINE)
        assert command, f"no command to {label} in: {entry}"
        shop.must(command[1])
