"""The scenes of machines.bats: scenes.py NAME [ARGUMENT]. Each works below the current folder."""

import json
import signal
import sqlite3
import subprocess
import sys
import threading
import time

import confluent_kafka

from group import BROKER, PARTITIONS, Group, kafka_admin, wait_for

ALONE = {"TRACKER_ACTIONS_TOPIC": ""}
ALL = {f"A-{n}" for n in range(PARTITIONS)}


def on_call(g):
    one, _ = g.start(2)
    g.fail_payments(504)
    wait_for(lambda: g.watcher.failing() == ALL, "the errors at the watcher")
    g.watcher.expect("monitor --retrying", 0, "A-0", "A-5", "no stock for", "may be booked")
    assert not any("Example" in line.get("error", "") for line in g.watcher.lines("tracker.events"))
    for command in ("monitor --retrying", "monitor refused --by-cause", "monitor --dismiss A-1", "monitor --close A-1 --note x",
                    "monitor --order A-1 --note x", "producer --redrive", "producer --redrive --from-journal --order A-1"):
        one.expect(command, 1, "watcher")
    wait_for(one.failing, "a failing order at this tracker")
    one.expect(f"monitor order {min(one.failing())}", 0, "paid")

    closing = g.watcher.run("monitor", "--refund", "A-1")
    assert "may be booked" in closing.stdout
    g.watcher.run("monitor", "--give-up", "--order", "A-2")
    wait_for(lambda: g.watcher.refused() == {"A-1", "A-2"}, "the dead letters")
    g.watcher.insist("monitor --pause 30m", 0, "2 trackers are paused")
    g.watcher.insist("monitor report", 0, "paused by")
    g.endpoint.failing.clear()
    g.watcher.insist("monitor --resume", 0, "2 trackers are no longer paused")
    g.watcher.insist("monitor --retry-now", 0)
    g.watcher.expect("producer --redrive", 1, "--send booked")
    g.watcher.expect("producer --redrive --send booked", 0)
    g.await_booked(("A-1", "paid"))
    assert [a["id"] for a in g.watcher.lines("tracker.events.actions") if "sent_to" in a] == ["A-2"]
    (store,) = g.watcher.folder.glob("order-tracker/**/*.db")
    assert sqlite3.connect(store).execute("SELECT service FROM journals").fetchall() == [(g.name,)], "the redrive upsets a page's store"


def await_created(g, desk):
    g.send(range(PARTITIONS), "created")
    wait_for(lambda: {line.get("order_id") for line in desk.lines("tracker.events")} >= ALL, "the orders in the journal")


def refund_in_pause(g, desk, restart):
    """The payments of A-1, A-2 and A-4 wait in Kafka, and that of A-3 is at the endpoint."""
    await_created(g, desk)
    answer = g.endpoint.hanging["A-3", "paid"] = threading.Event()
    g.send([3], "paid")
    wait_for(lambda: ("A-3", "paid") in g.endpoint.requests, "the request")
    desk.insist("monitor --pause 30m", 0)
    g.send([1, 2, 4], "paid")
    g.send([4], "cancelled")
    desk.expect("monitor --refund A-3", 3, "had already begun")
    answer.set()
    desk.expect("monitor --refund A-1 --refund A-2 --refund A-4 --json", 0, '"id":"A-4"', '"is_confirmed":true')
    wait_for(lambda: desk.logged("actions.read")[-1]["metadata"]["unbounded"] == 0, "the bounds")
    desk.expect("monitor --unclose --order A-2", 0)
    g.send([1], "refunded", timestamp=int(time.time() * 1000) - 3600000)
    desk.expect("monitor --close --order A-1 --note again", 1, "closed already")
    restart()
    desk.insist("monitor --resume", 0)
    g.await_booked(("A-1", "paid"), ("A-4", "paid"), ("A-4", "cancelled"))
    desk.insist("monitor report", 0, "a refund has given this event up", "too late to stop paid of order A-3")
    desk.expect("monitor order A-3", 0, "came too late for paid")
    desk.expect("monitor --unclose --order A-3", 0)
    desk.expect("monitor order A-4", 0, "--send closed")
    desk.expect("producer --redrive", 1, "sent 0", "a refund has given the order up")
    assert desk.run("producer", "--redrive", "--refusal", f"{g.name}/4 @2", "--send", "closed").returncode == 0
    g.await_booked(("A-1", "paid"), ("A-4", "paid"))
    assert not {("A-1", "paid"), ("A-4", "paid")} & set(g.endpoint.requests)


def refund_at_watcher(g):
    trackers = g.start(2)

    def replace_trackers():
        for tracker in trackers:
            tracker.stop()
        g.add().start().await_start()

    refund_in_pause(g, g.watcher, replace_trackers)
    g.watcher.expect("monitor --unclose --order A-1", 0, "1 refusal reopened")
    g.watcher.expect("producer --redrive --order A-1 --send outdated", 0, "sent 1")
    g.await_booked(("A-4", "paid"))


def one_step_refund(g):
    """No request is in flight during the pause, since that would be a reason to look at the order."""
    one, _ = g.start(2)
    await_created(g, g.watcher)
    g.watcher.insist("monitor --pause 30m", 0, "2 trackers are paused")
    one.expect("monitor --refund A-1", 1, "watcher")
    g.send([1, 2], "paid")
    g.watcher.expect("monitor --refund A-1 --json", 0, '"is_repeat":false', '"is_confirmed":true')
    g.watcher.expect("monitor --refund A-99", 3, "no journal has this id")
    g.send([1], "refunded")
    g.watcher.insist("monitor --refund A-1", 3, "only repeats", "--new-since")
    g.watcher.insist("monitor --resume", 0)
    g.await_booked(("A-1", "paid"))
    g.watcher.insist("monitor --refund A-1", 0, "paid      given up", "refunded  processed")
    assert ("A-1", "paid") not in g.endpoint.requests


def refund_alone(g):
    one = g.add(**ALONE).start()

    def crash():
        one.stop(signal.SIGKILL)
        one.start().await_start()

    def reset_offsets():
        try:
            return guest.commit(offsets=[confluent_kafka.TopicPartition(g.name, 1, 0)], asynchronous=False)
        except confluent_kafka.KafkaException:  # the group still has its member
            return False

    refund_in_pause(g, one, crash)
    one.stop()
    guest = confluent_kafka.Consumer({"bootstrap.servers": BROKER, "group.id": g.name})
    wait_for(reset_offsets, "the reset")
    guest.close()
    g.endpoint.booked.clear()
    one.start()
    wait_for(lambda: ("A-1", "refunded") in g.endpoint.booked, "the second reading")
    assert g.endpoint.booked == [("A-1", "created"), ("A-1", "refunded")]


def unconfirmed_refund(g):
    """A-1 is placed during a pause, and one of two trackers is killed before it can confirm."""
    _, killed = g.start(2)
    g.send([0], "created")
    g.await_booked()
    g.watcher.insist("monitor --pause 30m", 0, "2 trackers")
    g.send([1, 2], "created")
    g.send([1, 2], "paid")
    killed.stop(signal.SIGKILL)
    assert "recorded, but not confirmed" in g.watcher.run("monitor", "--refund", "A-1", is_impatient=True).stdout
    wait_for(lambda: any("bounds" in line for line in g.watcher.lines("tracker.events.actions")), "the bounds")
    g.send([1], "refunded", timestamp=int(time.time() * 1000) - 3600000)
    killed.start().await_start()
    g.watcher.insist("monitor --refund A-1 --json", 3, '"is_repeat":true', '"is_confirmed":true')
    g.watcher.insist("monitor --resume", 0)
    g.await_booked(("A-1", "created"), ("A-1", "paid"))
    assert not {("A-1", "created"), ("A-1", "paid")} & set(g.endpoint.requests)


def without_setting(g):
    one, _ = g.start(2, **ALONE)
    g.fail_payments(500)
    g.watcher.insist("monitor --retrying", 0, "6 retrying events are left out")
    g.watcher.expect("monitor --refund A-3 --json", 1, '"groups":[]', "tracker.actions_topic")
    g.watcher.expect("monitor --give-up --order A-4", 1, "tracker.actions_topic")
    g.watcher.expect("monitor --close --order A-4 --note refunded", 0)
    one.insist("producer --redrive --quiet", 0, "only 3 of the 6 partitions")
    assert "partitions" not in one.run("producer", "--redrive", "--send", "outdated").stdout
    assert not list(one.folder.glob("*.relay")) and kafka_admin.partitions(BROKER, g.actions) is None


def permissions(g):
    one = g.add()
    one.expect("producer --init", 0, f"{g.actions}: created")
    kafka_admin.deny(BROKER, g.actions, kafka_admin.READ)
    one.insist("tracker --preflight", 1, f"{g.actions}: no READ permission")
    g.send([0], "created")
    one.expect("tracker --drain", 1, "tracker.actions_topic", "no READ permission")
    one.start().insist("monitor check", 2, "waited to read tracker.actions_topic", "no READ permission")
    assert not g.endpoint.requests
    kafka_admin.allow(BROKER, g.actions)
    g.await_booked()
    g.watcher.start().await_start()

    kafka_admin.deny(BROKER, g.actions, kafka_admin.READ)
    one.insist("monitor check", 1, "cannot be shared", "no READ permission")
    g.watcher.insist("monitor --pause 30m", 1, "has not answered")
    g.send([1], "created")
    g.await_booked()
    kafka_admin.allow(BROKER, g.actions)
    wait_for(one.is_paused, "the pause")

    kafka_admin.deny(BROKER, g.actions, kafka_admin.WRITE)
    one.insist("monitor --pause 30m", 1, "no WRITE permission")
    g.watcher.insist("monitor --resume", 1, "no WRITE permission")
    assert one.is_paused()
    kafka_admin.allow(BROKER, g.actions)
    wait_for(lambda: not one.is_paused(), "the end of the pause")
    wait_for(lambda: "cannot be shared" not in one.run("monitor", "check").stdout, "the end of the alarm")


def unfit_topic(g):
    one = g.add(KAFKA_CREATE_TOPICS="false")
    one.expect("tracker --drain", 1, f"{g.actions} does not exist")
    kafka_admin.create(BROKER, g.actions, [[1]], {"retention.ms": 3600000})
    one.insist("tracker --preflight", 1, "raise retention.ms")
    kafka_admin.set_config(BROKER, g.actions, "cleanup.policy=compact")
    one.insist("tracker --drain", 1, "is compacted")


def unwritable_file(g):
    one = g.add()
    (one.folder / "tracker.events.relay.tmp").mkdir()
    g.send([0], "created")
    one.start()
    g.await_booked()
    one.insist("monitor report", 0, "cannot be shared", "tracker.events.relay")
    (one.folder / "tracker.events.relay.tmp").rmdir()
    wait_for(lambda: one.lines("tracker.events.relay"), "the file")


def recreated(g):
    (one,) = g.start(1)
    g.fail_payments(500)
    wait_for(lambda: g.watcher.failing() == ALL, "the errors at the watcher")
    g.watcher.insist("monitor --pause 30m", 0)
    kafka_admin.delete(BROKER, g.actions)
    one.insist("producer --init", 0, f"{g.actions}: created")
    for machine in (one, g.watcher):
        machine.insist("monitor report", 0, "was recreated")
    for value in (None, b"\xff\x00", b"x" * 900000):
        g.producer.produce(g.actions, value, f"{g.name}/{g.name}", 0)
    g.producer.flush(120)
    g.watcher.insist("monitor --pause 30m", 0, "is paused")
    two = g.add().start()
    wait_for(two.is_paused, "the pause at a new tracker")
    assert two.logged("tracker.metrics")[-1]["metadata"]["relay"] == {"skipped_foreign": 0, "skipped_damaged": 3}
    assert "recreated" not in g.watcher.run("monitor", "check").stdout
    assert not one.refused()


def watcher_down(g):
    one, two = g.start(2)
    g.fail_payments(422)
    wait_for(lambda: g.watcher.refused() == ALL, "the refusals")
    g.watcher.expect("monitor --dismiss A-1", 0)
    g.watcher.expect("monitor --close A-2 --note refunded", 0)
    wait_for(lambda: g.watcher.lines("tracker.events.relay")[0]["sent_others"]["newest_ms"], "Kafka to have the closing")
    g.watcher.stop()
    g.watcher.expect("monitor --pause 1h", 1, "the watcher is stopped")
    assert "not confirmed" in g.watcher.run("monitor", "--refund", "A-3", is_impatient=True).stdout
    g.watcher.lose_volume()

    g.send(range(6, 12), "created", 500)
    given_up = min(wait_for(one.failing, "a failure"))
    one.run("monitor", "--give-up", "--order", given_up)
    one.insist("monitor --pause 30m", 0, "was sent through Kafka")
    wait_for(two.is_paused, "the pause")
    one.expect(f"producer --redrive --from-journal --order {given_up} --ask --dry-run", 0, "only the group's watcher knows")
    report = json.loads(one.run("monitor", "--json").stdout)
    assert report["refusals"]["at_watcher"] and report["refusals"]["open"] == 0

    kafka_admin.deny(BROKER, g.actions, kafka_admin.READ)
    one.insist("monitor report", 0, "no READ permission")
    g.watcher.start().await_start().expect("producer --redrive", 1, "has not read tracker.actions_topic")
    kafka_admin.allow(BROKER, g.actions)
    wait_for(lambda: g.watcher.is_paused() and g.watcher.refused() == ALL | {given_up}, "the new watcher")
    assert json.loads(g.watcher.run("monitor", "--json").stdout)["refusals"]["open"] == 5


def foreign_volume(g):
    """One volume had another group, and one has the state file of another cluster."""
    (one,) = g.start(1)
    g.send([0], "created")
    for former in (f"{g.name}-test", g.name):
        other = g.add(KAFKA_CONSUMER_GROUP=former, **ALONE).start().await_start()
        other.stop()
        other.expect("monitor --pause 30m --note foreign", 0)
        state = other.folder / "tracker.events.state"
        if former == g.name:
            state.write_text(state.read_text().replace(other.logged("tracker.started")[0]["metadata"]["cluster"], "another"))
        other.variables = one.variables
        other.start().await_start().insist("monitor --resume --note own", 0)
        other.stop()
        assert other.logged("relay.reset")
    records = subprocess.check_output(["kcat", "-b", BROKER, "-m", "60", "-Cqe", "-t", g.actions], text=True)
    assert '"own"' in records and '"foreign"' not in records


def setting_goes(g):
    (one,) = g.start(1)
    g.watcher.insist("monitor --pause 30m", 0)
    g.send([0], "created")
    one.stop()
    pauses = len(one.logged("tracker.paused"))
    one.variables.update(ALONE)
    one.start()
    wait_for(lambda: len(one.logged("tracker.paused")) > pauses, "the pause in the file")
    g.watcher.insist("monitor --resume", 1, "has not answered")
    one.expect("monitor --retrying", 0)
    assert not g.endpoint.requests
    one.stop()
    one.variables["TRACKER_ACTIONS_TOPIC"] = g.actions
    one.start()
    g.await_booked()


def verdicts(g):
    (one,) = g.start(1)
    g.send([0], "created")
    g.await_booked()
    g.send(range(1, 40), "created", 500)
    g.watcher.insist("monitor check", 2, "Orders cannot be processed", "39 records wait", "answered 500")
    ahead = {"timestamp": subprocess.check_output(["date", "-ud", "+1 hour", "+%FT%TZ"], text=True).strip(),
             "event_type": "tracker.paused", "until": "2099-01-01T00:00:00Z", "group": g.name}
    g.producer.produce(g.actions, json.dumps(ahead), f"{g.name}/{g.name}", 0)
    g.watcher.insist("monitor check", 1, "paused")
    g.watcher.insist("monitor --resume", 0, "no longer paused")  # in spite of that fast clock
    g.watcher.insist("monitor --pause 30m", 0)
    deaf = g.add(**ALONE).start()
    g.watcher.insist("monitor check", 2, "in spite of the pause")
    deaf.stop()
    g.send([40], "created")
    one.stop()
    g.watcher.insist("monitor check", 2, "no members")
    g.watcher.insist("monitor --resume", 0)
    g.watcher.expect("monitor check", 2, "no members")
    g.watcher.stop()
    g.watcher.expect("monitor report", 0, "The watcher was stopped")


def rollout(g: Group) -> None:
    """No order comes after the first restart, so no new run can see the outage by itself."""
    trackers = g.start(2)
    g.send(range(PARTITIONS), "created")
    g.await_booked()
    wait_for(lambda: sum("outcome" in line for line in g.watcher.lines("tracker.events")) == PARTITIONS, "the watcher's lines")
    g.send(range(100, 160), "created", 500)
    g.watcher.insist("monitor check", 2, "Orders cannot be processed", "60 records wait")
    for machine in *trackers, g.watcher:
        machine.stop()
        machine.start().await_start()
        enough = len(machine.logged("tracker.metrics")) + 2
        wait_for(lambda: g.watcher.expect("monitor check", 2) or len(machine.logged("tracker.metrics")) >= enough, "its metrics")
    g.watcher.insist("monitor --pause 30m", 0)
    g.endpoint.failing.clear()
    for machine in trackers:
        machine.stop()
        machine.start().await_start().insist("monitor --no-history --check --fail-on crit", 0)
    g.watcher.insist("monitor --resume", 0)
    g.await_booked()
    for machine in *trackers, g.watcher:
        wait_for(lambda: json.loads(machine.run("monitor", "--json").stdout)["hold"] is None, "the end of the outage")
        machine.insist("monitor --no-history --check --fail-on crit", 0)


def killed(g):
    one, _ = g.start(2)
    g.watcher.insist("monitor --resume", 0, "2 trackers")
    one.stop(signal.SIGKILL)
    g.watcher.insist("monitor check", 1, "freshness A tracker was killed", "order-tracker on 127.0.0.1")
    one.start()
    g.watcher.insist("monitor check", 0)
    g.add(**ALONE).start()
    g.watcher.insist("monitor --retry-now", 1, "no tracker is known to have retried", "1 of 3 members")


def second_watcher_stopped(g):
    g.start(1)
    with Group() as other:
        other.start(1)
        pause = (f"monitor --events tracker.events --events {other.watcher.folder.resolve()}/tracker.events "
                 f"--pause 30m --service {g.name} --service {other.name}")
        g.watcher.insist(pause, 0, "2 trackers are paused")
        other.watcher.stop()
        g.watcher.insist(pause, 1, "the watcher is stopped, and sends the action at its next start")


def cut_off(g):
    """The first tracker cannot reach its endpoint, so whichever partitions it keeps have orders that wait."""
    one = g.add(PROCESSOR_URL=f"unix:/nonexistent/{g.name}").start()
    wait_for(lambda: one.logged("partition.assigned"), "its partitions")
    g.start(1)
    g.send(range(PARTITIONS), "created")
    g.watcher.insist("monitor check", 2, "cannot be processed")
    g.send(range(PARTITIONS), "paid")  # only a success during the outage counts
    g.watcher.insist("monitor --json", 0, "cannot be processed at 1 of 2 trackers", "reported by order-tracker on 127.0.0.1")


if __name__ == "__main__":
    with Group() as group:
        globals()[sys.argv[1]](group, *sys.argv[2:])
