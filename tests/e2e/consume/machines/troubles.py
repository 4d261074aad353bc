"""What goes wrong on a drawn day. Each trouble is a generator that begins it, yields, and repairs it."""

import signal
import time

from business import HANGS
from group import SAYS_FAILED, SESSION_SECONDS, comes_true, kafka_admin, wait_for
from stranger import CLIENT_ID, ONLY_READS, Stranger

NAMED_BROKER = 2


def fault(day, status_of):
    day.backend.faults.append(status_of)
    day.shop.sell(25 * len(day.trackers))
    yield
    day.backend.faults.remove(status_of)


def provider_down(day):
    yield from fault(day, lambda event: 503 if event.status == "paid" else 0)


def deployment(day):
    yield from fault(day, lambda _: 502)


def port_closed(day):
    day.backend.close_port()
    day.shop.sell(12)
    yield
    day.backend.open_port()


def database_down(day):
    yield from fault(day, lambda _: 500)


def wrong_rejections(day):
    yield from fault(day, lambda _: 422)


def rejecting_deployment(day):
    """Unless retry.keep_trying is off, it costs each tracker ten orders."""
    known = set(day.diary.orders)
    for _ in wrong_rejections(day):
        day.shop.sell(25)
        events = [events[0] for order, events in list(day.diary.orders.items()) if order not in known]
        wait_for(lambda: all(event.requests for event in events), "a request for each order")
        day.shop.look_into_kafka()
        refused = [event for event in events if event.letters]
        assert "keep_trying" not in day.setup or len(refused) <= 10 * len(day.trackers), f"{len(refused)} orders are refused"
        yield


def errors_with_200(day):
    yield from fault(day, lambda _: SAYS_FAILED)


def expired_secret(day):
    yield from fault(day, lambda _: 401)


def endpoint_hangs(day):
    yield from fault(day, lambda _: HANGS)


def payments_hang(day):
    """The backend stores them all the same."""
    for _ in fault(day, lambda event: HANGS if event.status == "paid" else 0):
        payments = [day.shop.sell_paid() for _ in range(3)]
        comes_true(lambda: any(payment.is_stored for payment in payments), 3)
        yield


def quota(day):
    allowed = {}  # one event in each half of a second
    yield from fault(day, lambda event: 0 if allowed.setdefault(int(2 * time.time()), event) is event else 429)


def poison_pill(day):
    day.shop.sell(1, flaw=500)
    yield


def backlog(day):
    day.shop.sell(150)
    yield


def maintenance(day):
    day.person.pause()
    yield
    day.person.resume()


def kafka_down(day):
    day.shop.look_into_kafka()
    proxies = {node.proxy: node.proxy.refuse() for node in day.cluster.nodes.values()}
    day.has_kafka = False
    yield
    for proxy, target in proxies.items():
        proxy.accept(target)
    day.has_kafka = True


def kafka_down_in_rush(day):
    """The tracker has fetched a backlog, and loses its session before it is through. The backend refuses one order meanwhile."""
    answered, refused = [], []

    def status_of(event):
        time.sleep(0.3)  # the bound is for requests that take equally long
        answered.append(event)
        if not day.has_kafka and not refused:
            refused.append(event)
        return 422 if event in refused else 0

    for _ in fault(day, status_of):
        day.shop.sell(250)
        wait_for(lambda: len(answered) >= 40, "the rush")
        for _ in kafka_down(day):
            time.sleep(SESSION_SECONDS + 2)
            yield
            day.diary.rush_end = time.time()


def trackers_gone(day):
    day.absent.update(day.trackers)
    for tracker in day.trackers:
        day.stop(tracker)
    yield
    day.absent.clear()
    for tracker in day.trackers:
        day.start(tracker)


def rollout(day):
    """The person acts between the two halves."""
    machines = day.lots.sample(day.machines, len(day.machines))
    half = (len(machines) + 1) // 2
    for machine in machines[:half]:
        day.restart(machine)
    yield
    for machine in machines[half:]:
        day.restart(machine)


def kill(day):
    machine = day.lots.choice(day.machines)
    day.stop(machine, signal.SIGKILL)
    yield
    day.start(machine)


def lost_volume(day):
    machine = day.lots.choice([each for each in day.machines if each not in day.of_payments])
    day.stop(machine, signal.SIGKILL)
    with day.at_desk:
        if machine is day.desk:
            day.page.stop(signal.SIGKILL)
        day.install(machine)
        if machine is day.desk:
            day.page.start()
    day.start(machine)
    yield


def broker_restart(day):
    node = day.cluster.nodes[day.lots.choice([2, 3])]  # the first is the only controller
    node.stop()
    yield
    node.start()
    node.wait()


def named_broker_down(day):
    """In a group, a tracker ends with the only broker of kafka.broker, so the other tracker has to take over."""
    node, neighbors = day.cluster.nodes[NAMED_BROKER], day.trackers[1:]
    node.stop()
    for tracker in neighbors:
        day.stop(tracker)
    yield
    day.await_takeover()
    node.start()
    node.wait()
    for tracker in neighbors:
        day.start(tracker)


def stranger_joins(day):
    """It commits nothing. The orders that a stranger commits are outside of the guarantee, and served.py recovers those."""
    stranger = Stranger(day.group, ONLY_READS)
    yield
    stranger.stop()


def read_revoked(day):
    topic = day.topics[0]
    day.shop.look_into_kafka()
    day.shop.denied_topic = topic
    kafka_admin.deny(day.admin_address, topic, kafka_admin.READ)
    wait_for(lambda: not day.shop.may_read(topic), "the denial")
    yield
    kafka_admin.allow(day.admin_address, topic)
    if day.has_kafka:
        wait_for(lambda: day.shop.may_read(topic), "the permission")
    day.shop.denied_topic = None


ON_CALL = [provider_down, deployment, port_closed, database_down, wrong_rejections, expired_secret, endpoint_hangs,
           payments_hang, quota, poison_pill, backlog, maintenance, kafka_down, trackers_gone]
OF_MACHINES = [rollout, kill]
# These leave partitions unserved. Their alarms must name the member or the permission, and have a remedy.
STOPS = {stranger_joins: CLIENT_ID, read_revoked: "READ"}
ALL = [*ON_CALL, *OF_MACHINES, lost_volume, *STOPS, errors_with_200, rejecting_deployment, kafka_down_in_rush, broker_restart,
       named_broker_down]

# In these, no order gets through, because this part is down.
OUTAGES = {deployment: "handler", port_closed: "handler", database_down: "handler", expired_secret: "handler",
           endpoint_hangs: "handler", rejecting_deployment: "handler", kafka_down: "kafka", kafka_down_in_rush: "kafka",
           trackers_gone: "trackers"}
HARMLESS = {maintenance, backlog, broker_restart}
OF_KAFKA = {kafka_down, kafka_down_in_rush, broker_restart, named_broker_down, read_revoked}  # a commit needs READ, too
