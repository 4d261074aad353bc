"""The scenes of served.bats: served.py [NAME]... They wait for minutes, so they run side by side, each in a folder with its name."""

import contextlib
import json
import multiprocessing
import os
import re
import sys
import time
import traceback

import confluent_kafka

from diary import NOTICE_SECONDS, moment_of
from group import BROKER, PARTITIONS, Endpoint, Group, comes_true, kafka_admin, wait_for
from stranger import CLIENT_ID, ONLY_READS, Stranger

OK, WARN, CRIT = 0, 1, 2
PATIENCE_SECONDS = 2 * NOTICE_SECONDS  # for a busy machine; the fake clock checks the exact times


def start(g, **variables):
    return g.add(TRACKER_ACTIONS_TOPIC="", **variables).start()


def start_pods(g):
    pods = []
    for name in "pod-a", "pod-b":
        g.settings["kafka"]["properties"]["client.id"] = name
        pods.append(start(g))
    return pods


def sell(g, status):
    """Each partition gets one record."""
    g.send(range(PARTITIONS), status)


def open_shop(g):
    tracker = start(g)
    sell(g, "created")
    g.await_booked()
    await_served(tracker)
    return tracker


def metrics(tracker):
    return (tracker.logged("tracker.metrics") or [{"metadata": {}}])[-1]["metadata"]


def partitions_of(report):
    return {each["partition"] for each in report.get("partitions", [])}


def causes(tracker):
    """Returns all that it has ever reported."""
    return {line["metadata"]["unserved"]["cause"] for line in tracker.logged("tracker.metrics") if "unserved" in line["metadata"]}


def verdict(tracker):
    """Returns the exit status of the check, and the rules that page."""
    gauges = re.findall(r'^order_tracker_urgent\{.*rule="(\w+)".* (\d)$', tracker.run("monitor", "metrics", is_shown=False).stdout, re.M)
    assert gauges, "the metrics lack order_tracker_urgent"
    return tracker.run("monitor", "check").returncode, {rule for rule, value in gauges if value == "1"}


def expect_page(tracker):
    status, urgent = verdict(tracker)
    assert status == CRIT and "progress" in urgent, (status, urgent)


def await_cause(tracker, cause, partitions=frozenset()):
    def is_reported():
        unserved = metrics(tracker).get("unserved", {})
        return unserved.get("cause") == cause and partitions_of(unserved) == partitions

    assert comes_true(is_reported, PATIENCE_SECONDS), f"waited in vain for {cause}: {metrics(tracker).get('unserved')}"
    assert metrics(tracker)["served"] is False
    return metrics(tracker)["unserved"]


def await_served(tracker, status=OK):
    assert comes_true(lambda: metrics(tracker).get("served"), NOTICE_SECONDS), f"not served: {metrics(tracker).get('unserved')}"
    assert comes_true(lambda: verdict(tracker) == (status, set()), NOTICE_SECONDS), verdict(tracker)


def await_recovery(g, tracker):
    g.await_booked()
    await_served(tracker)
    assert tracker.logged("partition.unserved") and len(tracker.logged("partition.served")) == 1


def await_half(tracker):
    """Returns the other half of the partitions."""
    wait_for(lambda: len(partitions_of(metrics(tracker))) == PARTITIONS // 2, "half of the partitions")
    return set(range(PARTITIONS)) - partitions_of(metrics(tracker))


def outlast_alarm(tracker, meanwhile=lambda: None):
    """Returns when the tracker has had the time to raise a false alarm."""
    end = time.time() + NOTICE_SECONDS

    def is_over():
        meanwhile()
        return moment_of(tracker.logged("tracker.metrics")[-1]["timestamp"]) > end

    assert comes_true(is_over, PATIENCE_SECONDS), "the metrics have stopped"


# ---- stops


def stranger_commits(g):
    """The repair is that of troubleshooting.md, "Skipped orders"."""
    tracker = open_shop(g)
    stranger = Stranger(g, {})
    taken = await_half(tracker)
    sell(g, "paid")
    unserved = await_cause(tracker, "stranger_commits", taken)
    assert unserved["member"] == f"{CLIENT_ID} on 127.0.0.1", unserved
    assert unserved["records"] == len(g.sent - set(g.endpoint.booked)) == len(taken), unserved
    assert {each["offset"] for each in unserved["partitions"]} == {1}, unserved
    expect_page(tracker)

    tracker.insist("monitor --pause 30m", 0)
    stranger.stop()
    sell(g, "shipped")
    wait_for(lambda: len(tracker.logged("offsets.skipped")) == len(taken), "a remedy for each partition")
    tracker.stop()
    for line in tracker.logged("offsets.skipped"):
        reset = re.search(r"--group (\S+) --topic (\S+):(\d+) --reset-offsets --to-offset (\d+)", line["metadata"]["remedy"])
        kafka_admin.commit(BROKER, *reset.groups())
    tracker.start().await_start()
    tracker.insist("monitor --resume", 0)
    g.await_booked()
    await_served(tracker, WARN)  # the reset is reported for 15 minutes
    assert sorted(g.endpoint.booked) == sorted(g.sent), "an order was booked twice"


def stranger_reads(g):
    tracker = open_shop(g)
    stranger = Stranger(g, ONLY_READS)
    taken = await_half(tracker)
    sell(g, "paid")
    unserved = await_cause(tracker, "stranger", taken)
    assert (unserved["member"], unserved["records"]) == (f"{CLIENT_ID} on 127.0.0.1", len(taken)), unserved
    assert metrics(tracker)["has_colleague"] is False
    expect_page(tracker)
    stranger.stop()
    await_recovery(g, tracker)


def read_is_revoked(g):
    tracker = open_shop(g)
    kafka_admin.deny(BROKER, g.name, kafka_admin.READ)
    assert g.name in await_cause(tracker, "read_denied")["error"]
    sell(g, "paid")
    assert comes_true(lambda: metrics(tracker)["unserved"]["records"] == PARTITIONS, NOTICE_SECONDS), metrics(tracker)["unserved"]
    expect_page(tracker)
    kafka_admin.allow(BROKER, g.name)
    await_recovery(g, tracker)


def is_hidden(topic):
    try:
        kafka_admin.partitions(BROKER, topic)
    except kafka_admin.Refused:
        return True
    return False


def topic_is_denied_at_start(g):
    """The tracker does not start without the topic's settings, so it has no metrics yet."""
    sell(g, "created")
    kafka_admin.deny(BROKER, g.name, kafka_admin.ALL)
    wait_for(lambda: is_hidden(g.name), "the denial")
    g.settings["kafka"]["create_topics"] = True
    tracker = start(g)
    denials = wait_for(lambda: tracker.logged("kafka.read_denied"), "the cause")
    assert denials[0]["metadata"]["reason"] == "permission_denied" and g.name in denials[0]["error"], denials
    expect_page(tracker)
    kafka_admin.allow(BROKER, g.name)
    g.await_booked()
    await_served(tracker)


def join_is_refused(g):
    sell(g, "created")  # kcat does not join before the broker knows the new topic
    stranger = Stranger(g, ONLY_READS | {"partition.assignment.strategy": "roundrobin"})
    tracker = start(g)
    assert "Inconsistent group protocol" in await_cause(tracker, "join_denied")["error"]
    assert metrics(tracker)["has_colleague"] is False
    expect_page(tracker)
    stranger.stop()
    await_recovery(g, tracker)


def colleague_only_retries(g):
    """The second tracker has a wrong address, at which each order fails."""
    tracker = open_shop(g)
    elsewhere = Endpoint()
    elsewhere.failing = {(f"A-{n}", "paid"): 401 for n in range(5 * PARTITIONS)}
    forgotten = start(g, PROCESSOR_URL=f"http://127.0.0.1:{elsewhere.server_port}/")
    taken = await_half(tracker)
    await_half(forgotten)
    g.send(range(5 * PARTITIONS), "paid")
    unserved = await_cause(tracker, "other_tracker", taken)
    assert (unserved["only_retries"], unserved["records"]) == (True, 5 * len(taken)), unserved
    assert verdict(tracker) == (WARN, set())
    forgotten.stop()
    await_recovery(g, tracker)


# ---- healthy twins


def colleague_is_paused(g):
    working, paused = start_pods(g)
    held = await_half(working)
    await_half(paused)
    paused.insist("monitor --pause 30m", 0)
    sell(g, "created")
    assert await_cause(working, "other_tracker", held)["member"] == "pod-b on 127.0.0.1"
    assert verdict(working) == verdict(paused) == (WARN, set())
    both = working.run("monitor", "--events", "tracker.events", "--events", f"../{paused.folder.name}/tracker.events", "--json")
    assert {r["rule"] for r in json.loads(both.stdout)["reasons"] if r["level"] in ("warn", "crit")} == {"processor"}
    paused.insist("monitor --resume", 0)
    await_recovery(g, working)
    assert (causes(working), causes(paused)) == ({"other_tracker"}, set())


def standby(g):
    pods = start_pods(g)
    assert comes_true(lambda: all(metrics(pod).get("has_colleague") for pod in pods), NOTICE_SECONDS)
    outlast_alarm(pods[0], lambda: g.send([len(g.sent) * PARTITIONS], "created"))
    g.await_booked()
    idle, working = sorted(pods, key=lambda pod: len(partitions_of(metrics(pod))))
    await_served(working)
    await_served(idle, WARN)  # a takeover is reported for 15 minutes
    assert causes(idle) == causes(working) == set()


def last_transaction_is_aborted(g):
    """A tracker judges its own partitions by what it reads, and those of its colleague by their commits."""
    pods = start_pods(g)
    for pod in pods:
        await_half(pod)
    g.producer = confluent_kafka.Producer({"bootstrap.servers": BROKER, "transactional.id": g.name})
    g.producer.init_transactions(120)
    g.producer.begin_transaction()
    sell(g, "created")
    g.producer.commit_transaction(120)
    g.await_booked()
    g.producer.begin_transaction()
    sell(g, "paid")
    g.producer.abort_transaction(120)
    outlast_alarm(pods[0])
    for pod in pods:
        assert causes(pod) == set(), causes(pod)
        await_served(pod)
    assert {status for _, status in g.endpoint.requests} == {"created"}


SCENES = {scene.__name__: scene for scene in [stranger_commits, stranger_reads, read_is_revoked, topic_is_denied_at_start,
                                              join_is_refused, colleague_only_retries, colleague_is_paused, standby,
                                              last_transaction_is_aborted]}


def play(name):
    """Returns whether the scene has passed."""
    began, failure = time.monotonic(), ""
    os.mkdir(name)
    with contextlib.chdir(name), open("transcript", "w", buffering=1) as transcript, contextlib.redirect_stdout(transcript):
        os.dup2(transcript.fileno(), sys.stderr.fileno())  # librdkafka and kcat write there
        try:
            with Group(replicas=[[1]] * (1 if SCENES[name] is standby else PARTITIONS)) as g:
                g.settings["monitor"] = {"latency_warn_ms": 1800000, "latency_crit_ms": 3600000}  # orders wait for minutes here
                g.settings["tracker"]["metrics_interval_seconds"] = 5
                SCENES[name](g)
        except Exception:
            failure = traceback.format_exc()
    print(f"{failure}{name} {'FAILED' if failure else 'passed'} ({time.monotonic() - began:.0f} s)", flush=True)
    return not failure


if __name__ == "__main__":
    names = sys.argv[1:] or list(SCENES)
    with multiprocessing.get_context("spawn").Pool(len(names)) as pool:
        failed = [name for name, has_passed in zip(names, pool.map(play, names, chunksize=1)) if not has_passed]
    sys.exit(f"failed: {' '.join(failed)}" if failed else 0)
