"""deploy/kubernetes on one real node, under traffic. run.sh starts these tests in a box.

They share one installation, and each leaves it with two ready trackers. As shipped, a pod is watched for four minutes
before the next one is replaced, so the copy of the manifest has shorter waits. The wrong URL thus has less time to show.
"""

import itertools
import json
import os
import signal
import sys
import time
import unittest
from collections import Counter
from pathlib import Path

from cluster import wait_for
from own_shop import BROKER, HOST, Endpoint, Traffic, own_kafka
from reader import PATIENCE, Checkout, Section, await_page

MANIFEST = "deploy/kubernetes/order-tracker.yaml"
KEY = "the-key-of-this-test"
PROBE_SECONDS = 2
MIN_READY_SECONDS = 2
WATCHED_SECONDS = 40  # a healthy pod is ready after about 25
BESIDE_TRACKER = {"order-tracker-0": "exporter", "deployment/order-watch": "page", "deployment/order-trace": "page"}

assert "BOX_CGROUPS" in os.environ, "outside of a box, these tests would change the machine's cluster"

installation = Section("docs/reference/deployment.md", "Install the group")
operations = Section("docs/reference/deployment.md", "Operate the group")
APPLY = installation.command("apply -k")
DELETE_POD = operations.command("delete pod")


def is_ready(pod: dict) -> bool:
    return any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))


def pid_of_tracker(pod: str) -> int:
    """The box sees the processes of its pods, and none of the machine."""
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if (process / "comm").read_text() == "tracker\n" and f"HOSTNAME={pod}\0" in (process / "environ").read_text():
                return int(process.name)
        except (FileNotFoundError, ProcessLookupError):
            continue
    raise LookupError(f"{pod} has no tracker")


class Kubernetes(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.checkout = Checkout("kubernetes")
        cls.type = cls.checkout.type
        cls.enterClassContext(own_kafka("kubernetes"))
        cls.endpoint = cls.enterClassContext(Endpoint())
        cls.url = f"http://{HOST}:{cls.endpoint.server_port}/orders"
        cls.checkout.edit(MANIFEST, "kafka:9092", BROKER)
        cls.checkout.edit(MANIFEST, r"# (order:|  format:|  \w+_path:|consumer_group:)", r"\1")
        cls.checkout.edit(MANIFEST, "periodSeconds: 15", f"periodSeconds: {PROBE_SECONDS}")
        cls.checkout.edit(MANIFEST, "minReadySeconds: 120", f"minReadySeconds: {MIN_READY_SECONDS}")
        cls.type(installation.command("create secret").replace("KEY", KEY))
        cls.apply(cls.url)
        cls.traffic = cls.enterClassContext(Traffic(BROKER, "orders", cls.endpoint))
        cls.counts = Counter()
        cls.await_trackers(2)

    @classmethod
    def tearDownClass(cls) -> None:
        print(f"in all: {dict(cls.counts)}", file=sys.stderr)

    @classmethod
    def apply(cls, url: str) -> None:
        cls.checkout.edit(MANIFEST, r" url: .*", f" url: {url}")
        cls.type(APPLY)

    @classmethod
    def pods(cls) -> dict[str, dict]:
        listed = json.loads(cls.type("kubectl get pods -l app.kubernetes.io/name=order-tracker -o json"))
        return {pod["metadata"]["name"]: pod for pod in listed["items"]}

    @classmethod
    def uids(cls) -> dict[str, str]:
        return {name: pod["metadata"]["uid"] for name, pod in cls.pods().items()}

    @classmethod
    def await_trackers(cls, count: int) -> None:
        wait_for(PATIENCE, f"{count} ready trackers", lambda: list(map(is_ready, cls.pods().values())) == [True] * count, 1)

    def await_rollout(self) -> None:
        for workload in "statefulset/order-tracker", "deployment/order-watch":
            self.type(f"kubectl rollout status {workload}", 2 * PATIENCE)
        self.await_trackers(2)

    def assert_each_event_arrives(self, may_repeat: bool = False) -> None:
        """Judges the events since the last call."""
        before, Kubernetes.counts = self.counts, self.traffic.settle()
        counts = {name: count - before[name] for name, count in self.counts.items()}
        print(counts, end=" ", file=sys.stderr)
        allowed = {"events", "repeated"} if may_repeat else {"events"}
        self.assertEqual({name: count for name, count in counts.items() if count and name not in allowed}, {})

    def test_1_the_commands_work_in_each_container(self) -> None:
        trace = Section("deploy/kubernetes/trace.yaml")
        self.type("PATH=bin:$PATH " + trace.command("--discover").replace("HOST:PORT", BROKER))
        self.type(trace.command("create configmap"))
        self.type(trace.command("page_key").replace("...", KEY))
        self.type(trace.command("kubectl apply"))
        self.addCleanup(self.type, "kubectl delete deployment/order-trace")
        for name, forward in ("watch", installation.command("port-forward")), ("trace", trace.command("port-forward")):
            self.type(f"kubectl rollout status deployment/order-{name}")
            with self.checkout.terminal(forward):
                await_page(f"http://localhost:9464/list?key={KEY}", '"own-')

        self.checkout.type_without_warning(operations.command("kubectl exec"))
        with self.checkout.terminal(installation.command("kubectl exec")) as terminal:
            self.assertRegex(terminal.await_text("exit status"), r"\A(OK|WARN)")
        for pod, second in BESIDE_TRACKER.items():
            # The tracker of a group sends questions about orders to the watcher.
            questions = ["check", "report"] + (["refused --by-cause"] if second == "page" else [])
            for container, question in itertools.product(["tracker", second], questions):
                self.checkout.type_without_warning(f"kubectl exec {pod} -c {container} -- monitor {question}")
        installation.assert_all_taken()
        self.assert_each_event_arrives()

    def test_2_a_rolling_update_repeats_nothing(self) -> None:
        old = self.uids()
        self.apply(self.url + "/new")
        self.await_rollout()
        self.assertEqual(old.items() & self.uids().items(), set())
        self.assert_each_event_arrives()
        self.assertEqual(self.endpoint.last_path, "/orders/new")

    def test_3_scaling_up_and_down_repeats_nothing(self) -> None:
        for count in 4, 2:
            self.type(f"kubectl scale statefulset/order-tracker --replicas={count}")
            self.await_trackers(count)
        self.assert_each_event_arrives()

    def test_4_a_deleted_pod_repeats_nothing(self) -> None:
        self.type(DELETE_POD)
        self.await_trackers(2)
        self.assert_each_event_arrives()

    def test_5_a_wrong_url_stops_at_the_first_pod_and_is_rolled_back(self) -> None:
        old = self.uids()
        self.apply(f"http://{HOST}:1/orders")
        wait_for(PATIENCE, "a new pod", lambda: self.uids().get("order-tracker-1") not in (None, old["order-tracker-1"]), 1)
        self.type("kubectl wait --for=jsonpath={.status.phase}=Running --timeout=2m pod/order-tracker-1")
        time.sleep(WATCHED_SECONDS)
        received = len(self.endpoint.received)
        verdict = self.checkout.attempt("kubectl exec order-tracker-1 -- monitor check").stdout
        is_stopped = not is_ready(self.pods()["order-tracker-1"]) and self.uids().get("order-tracker-0") == old["order-tracker-0"]
        try:
            self.assertTrue(is_stopped, f"the update goes on, and the pod with the wrong URL says: {verdict}")
            self.checkout.type_until("kubectl exec order-tracker-1 -- monitor check", "^CRIT")
            wait_for(WATCHED_SECONDS, "the other pod processes orders", lambda: len(self.endpoint.received) > received)
        finally:
            for workload in "statefulset/order-tracker", "deployment/order-watch":
                self.type(f"{operations.command('rollout undo')} {workload}")
            self.type(DELETE_POD)
        self.await_rollout()
        self.assert_each_event_arrives()

    def test_6_a_killed_tracker_loses_nothing(self) -> None:
        os.kill(pid_of_tracker("order-tracker-0"), signal.SIGKILL)
        self.checkout.type_until("kubectl get pod order-tracker-0 -o jsonpath={..restartCount}", "1")
        self.await_trackers(2)
        self.assert_each_event_arrives(may_repeat=True)


if __name__ == "__main__":
    unittest.main()
