#!/usr/bin/env python3
"""The scenes of brokers.bats and soak.bats, with trackers and a Kafka of several brokers. Runs the scene named, or all."""

import json
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "support"))
import kafka_admin  # noqa: E402
from cluster import ROOT, wait_for  # noqa: E402
from scene import LETTERS, TOPIC, Scene, environment  # noqa: E402

OFFSETS = "__consumer_offsets"
MEMBER = {"tracker": {"actions_topic": "actions"}, "retry": {"keep_trying": "6h"}}
TRACE = {"trace": {"topics": {TOPIC: {"id_path": "order_id"}}}}
DOUBT_SECONDS = 25  # longer than the tracker checks again before it believes that a topic was recreated


class Brokers(Scene):
    def test_one_killed(self):
        """Two of four partitions lose their leader, one of them until its only broker returns. Before that, a broker
        that leads cannot be reached, and the tracker logs its name."""
        self.create([[1], [2], [3], [2, 3]])
        self.send(500)
        self.start_tracker()
        self.wait_for_lines(100)
        self.kafka.trim(OFFSETS, {p: [1] for p in self.kafka.partitions(OFFSETS)})  # or the coordinator could not be reached
        reached = self.kafka.nodes[3].proxy.refuse()
        wait_for(120, "the broker is named", lambda: self.broker_lines("broker.unavailable"))
        self.kill_tracker()
        self.start_tracker()  # it reads what the others lead
        self.send(50, [0, 1])
        self.wait_for_lines(550, partition=0)
        self.wait_for_lines(550, partition=1)
        wait_for(120, "it names the broker, too", lambda: len(self.broker_lines("broker.unavailable")) == 2)
        self.kafka.nodes[3].proxy.accept(reached)
        wait_for(120, "it is back", lambda: self.broker_lines("broker.available"))
        self.wait_in_sync()
        self.kafka.nodes[2].kill()
        wait_for(120, "leaders moved", lambda: self.kafka.leaders(TOPIC) == {0: 1, 1: -1, 2: 3, 3: 3})
        self.send(500, [0, 2, 3])
        self.wait_for_lines(1000, partition=3)
        self.kill_tracker()
        self.start_tracker()
        self.kafka.nodes[2].start()
        wait_for(120, "all lead", lambda: self.kafka.is_led(TOPIC))
        self.send(500)
        self.judge()

    def test_coming_and_going(self):
        """On slow connections, an answer about a partition may arrive when its leader has changed."""
        rounds, rng = int(os.environ.get("ROUNDS", "3")), random.Random(os.environ.get("SEED", "1"))
        self.create([[1 + p % 3] for p in range(12)])
        for number in (2, 3):
            self.kafka.nodes[number].proxy.delay = 0.05
        self.start_producer("-n", "0", "--interval-ms", "1", "--invalid-rate", "0.01", "-X", "linger.ms=200")
        self.start_tracker()
        self.wait_for_lines(1)
        for _ in range(rounds):
            node = self.kafka.nodes[rng.choice((2, 3))]
            node.kill()
            time.sleep(rng.uniform(2, 8))
            if rng.random() < 0.5:
                self.kill_tracker()
                self.start_tracker()
                time.sleep(rng.uniform(1, 5))
            node.start()
            node.wait()
            time.sleep(rng.uniform(2, 6))
        wait_for(120, "all lead", lambda: self.kafka.is_led(TOPIC))
        self.stop_producer()
        self.judge()

    def test_late_leader(self):
        """Three of four partitions get a leader while the tracker runs: a slow broker that it is connected to. Before the
        last records of the first one are many aborted transactions, over which the tracker has to look."""
        first, second, third = (self.kafka.nodes[n] for n in (1, 2, 3))
        self.create([[2, 1], [3, 2], [3, 2], [3, 2]])
        self.send(2000)
        subprocess.run(
            [os.path.join(ROOT, "build", "kafka-topic"), "abort", TOPIC, "0"], input=100 * (b"x" * 16000 + b"\n"),
            env={**environment(), "KAFKA_BROKER": self.kafka.address}, timeout=120, check=True,
        )  # fmt: skip
        self.send(10, [0])
        self.wait_in_sync()
        second.kill()
        wait_for(120, "node 3 alone has the last", lambda: all(self.isr(p) == [3] for p in (1, 2, 3)))
        third.kill()
        wait_for(120, "no leader", lambda: list(self.kafka.leaders(TOPIC).values()).count(-1) == 3)
        second.start()
        second.wait()
        wait_for(120, "node 2 has the first", lambda: 2 in self.isr(0))
        self.make_leader(2, [0])
        second.proxy.delay = 0.14
        self.start_tracker(address=first.address)
        wait_for(120, "partitions wait", lambda: self.waiting() >= {1, 2, 3})
        self.wait_for_lines(2010, partition=0)
        self.make_leader(2, [1, 2, 3], kafka_admin.UNCLEAN)
        self.judge("--holes", empty=200)  # the aborted records and their markers
        self.assertEqual(self.lines_about_offsets(), [])

    def test_stale_leader(self):
        """A broker that is cut off from its controller reports an end that is too low."""
        stale = self.kafka.nodes[2]
        good = f"{self.kafka.nodes[1].address},{self.kafka.nodes[3].address}"
        self.create([[2, 3]])
        self.send(500)
        self.start_tracker()
        self.wait_for_lines(500)
        self.stop_tracker()
        self.kafka.trim(OFFSETS, {p: [1] for p in self.kafka.partitions(OFFSETS)})  # or the group could not be joined
        self.wait_in_sync()
        stale.cut_off()
        wait_for(120, "node 3 leads", lambda: self.kafka.leaders(TOPIC) == {0: 3})
        self.send(500, address=good)
        self.start_tracker(address=good)
        self.wait_for_lines(1000)
        self.stop_tracker()
        self.start_tracker(address=stale.address)
        time.sleep(DOUBT_SECONDS)
        self.assertEqual(self.line_count(), 1000)
        stale.join_again()
        self.send(100, address=good)
        self.judge()
        self.assertEqual(self.lines_about_offsets(), [])

    def test_restored_disk(self):
        """The disk of the only replica is restored from a backup. Before the tracker looks, the log has outgrown the
        old one. The log is the same up to the backup, and the records after it are new."""
        node = self.kafka.nodes[2]
        data, backup = os.path.join(node.folder, "data"), os.path.join(self.folder, "backup")
        self.create([[2]])
        self.send(500)
        self.start_tracker("-sapp.log_level=debug")
        self.wait_for_lines(500)
        self.kafka.trim(OFFSETS, {p: [1] for p in self.kafka.partitions(OFFSETS)})  # the group's offsets stay
        node.stop()
        shutil.copytree(data, backup)
        self.start_again(node)
        self.send(300)
        self.wait_for_lines(800)
        wait_for(60, "all is committed", lambda: any(x["metadata"]["offset"] == 800 for x in self.logged("offsets.committed")))
        self.process.send_signal(signal.SIGSTOP)
        node.kill()
        shutil.rmtree(data)
        shutil.copytree(backup, data)
        self.start_again(node)
        self.send(1500)
        self.process.send_signal(signal.SIGCONT)
        self.wait_for_lines(2300)
        self.stop_tracker()
        ids = [line["order_id"] for line in self.lines() if line["event_type"] == "message.received"]
        self.assertEqual(ids, [f"o-{n}" for n in range(2300)])
        self.assertEqual([(x["from"], x["to"]) for x in self.lines_about_offsets()], [(500, 800)])

    def test_one_stopped(self) -> None:
        """The broker that stops is the group's coordinator, and the only one in kafka.broker."""
        self.kafka.create(TOPIC, [[2, 1, 3]])
        self.kafka.create("single", [[1]])
        self.send(10)
        trackers = {"a": self.start_at("a", "tracker", "-q")}
        wait_for(120, "the first orders", lambda: len(self.outcomes("a")) == 10)
        trackers["b"] = self.start_at("b", "tracker", "-q")
        self.assertEqual([len(self.kafka.partitions(topic)[0].replicas) for topic in (LETTERS, "actions")], [3, 3])
        self.assertNotIn(".replicas", self.output_of("tracker", "--preflight", "--porcelain"))
        self.assertRegex(self.output_of("tracker", "--preflight", "--porcelain", "-sdlq.topic=single"), r"note\sdlq.replicas")
        self.kafka.trim(OFFSETS, {p: [2, 1] for p in self.kafka.partitions(OFFSETS)})
        wait_for(120, "node 2 is the coordinator", lambda: self.elect_coordinators() == {2})
        self.start_at("watcher", "tracker", "-q", "-sprocessor.kind=watch")
        self.start_at("trace", "tracker", "-q")
        wait_for(120, "the watcher sees both trackers", lambda: any("," in members for members in self.watched_members()))
        wait_for(120, "the trace runs", lambda: len(self.outcomes("trace")) == 10)
        self.wait_in_sync()
        self.kafka.nodes[2].stop()

        self.send(1)
        working = wait_for(120, "an order flows", lambda: [name for name in trackers if "o-10" in self.outcomes(name)])[0]
        trackers.pop(working).terminate()
        (standby,) = trackers
        wait_for(120, "the watcher sees one tracker", lambda: "," not in self.watched_members()[-1])
        self.send(1)
        wait_for(120, "the takeover", lambda: all("o-11" in self.outcomes(name) for name in (standby, "watcher", "trace")))

        wait_for(120, "a pause is confirmed", lambda: self.start_at("watcher", "monitor", "--pause", "10m").wait() == 0)
        self.numbers = 11  # the order to refund gets a second event
        self.send(2)
        self.output_of("monitor", "--refund", "o-11")
        self.assertNotIn("o-12", self.outcomes(standby))
        self.output_of("monitor", "--resume")
        expected = {"o-11": "dead_lettered", "o-12": "processed"}.items()
        wait_for(120, "the refund", lambda: all(expected <= self.outcomes(name).items() for name in (standby, "watcher")))
        wait_for(120, "the trace sees the last commit", lambda: '"commits":[14]' in self.text_at("trace", "trace.events"))
        trackers[standby].terminate()
        self.assertEqual(trackers[standby].wait(120), 0)
        wait_for(120, "the watcher sees the empty group", lambda: self.watched_members()[-1] == "nobody")

    def test_created_replicas(self) -> None:
        def replicas_after_init(name: str, *words: str) -> list[int]:
            self.output_of("producer", "--init", f"-skafka.topic={name}", f"-sdlq.topic={name}-dlq",
                           f"-stracker.actions_topic={name}-actions", *words)
            topics = [name, f"{name}-dlq", f"{name}-actions"]
            wait_for(60, "the topics", lambda: all(self.kafka.partitions(topic) for topic in topics))
            return [len(self.kafka.partitions(topic)[0].replicas) for topic in topics]

        self.assertEqual(replicas_after_init("usual"), [3, 3, 3])
        self.assertEqual(replicas_after_init("chosen", "-skafka.replication_factor=2"), [2, 2, 2])
        self.assertEqual(replicas_after_init("chosen"), [2, 2, 2])
        self.kafka.nodes[3].stop()
        self.assertEqual(replicas_after_init("restarting"), [3, 3, 3])

    # ---- what the scenes do and check

    def start_at(self, machine: str, program: str, *words: str) -> subprocess.Popen:
        """A machine is a folder, whose settings name only node 2."""
        folder = pathlib.Path(self.folder, machine)
        if not folder.exists():
            folder.mkdir()
            settings = {"kafka": {"broker": self.kafka.nodes[2].address}, **(TRACE if machine == "trace" else MEMBER)}
            (folder / "config.yaml").write_text(json.dumps(settings))
        process = self.enterContext(subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", os.path.join(ROOT, "bin", program), *words],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, cwd=folder, env=environment(),
        ))  # fmt: skip
        self.addCleanup(process.kill)
        return process

    def text_at(self, machine: str, name: str) -> str:
        return pathlib.Path(self.folder, machine, name).read_text()

    def outcomes(self, machine: str) -> dict[str, str | None]:
        """Returns the last outcome of each order in the machine's journal."""
        texts = self.text_at(machine, "trace.events" if machine == "trace" else "tracker.events").split("\n")[:-1]
        return {line["order_id"]: line.get("outcome") for line in map(json.loads, texts) if "order_id" in line}

    def output_of(self, program: str, *words: str) -> str:
        process = self.start_at("watcher", program, *words)
        output = process.communicate(timeout=180)[0]
        self.assertEqual(process.returncode, 0, output)
        return output

    def watched_members(self) -> list[str]:
        return re.findall(r'"others":"([^"]+)"', self.text_at("watcher", "tracker.log"))

    def elect_coordinators(self) -> set[int]:
        self.kafka.elect(OFFSETS)
        return set(self.kafka.leaders(OFFSETS).values())

    def start_again(self, node):
        node.start()
        node.wait()
        wait_for(120, "all lead", lambda: self.kafka.is_led(TOPIC))

    def wait_in_sync(self):
        """Call this before a broker stops: on a busy machine a replica may lag behind, and could not lead."""
        wait_for(120, "replicas are in sync", lambda: all(set(x.isr) == set(x.replicas) for x in self.kafka.partitions(TOPIC).values()))

    def make_leader(self, node, partitions, kind=kafka_admin.PREFERRED):
        """Repeats the election: the controller elects no broker that it has not heard from for a session."""

        def leads():
            self.kafka.elect(TOPIC, partitions, kind)
            return all(self.kafka.leaders(TOPIC)[p] == node for p in partitions)

        wait_for(120, f"node {node} leads", leads)

    def isr(self, partition):
        return self.kafka.partitions(TOPIC)[partition].isr

    def broker_lines(self, event):
        return [x for x in self.logged(event) if x["metadata"]["broker"] == self.kafka.nodes[3].address]

    def waiting(self):
        return {line["metadata"]["partition"] for line in self.logged("partition.leaderless")}

    def lines_about_offsets(self):
        return [line for line in self.lines() if not line["event_type"].startswith("message")]


if __name__ == "__main__":
    unittest.main()
