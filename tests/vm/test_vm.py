"""The Debian packages under a real systemd, on a machine that can lose its power. run.sh starts these tests."""

import json
import re
import signal
import sys
import unittest
from contextlib import ExitStack
from pathlib import Path

from cluster import ROOT, wait_for
from guest import HOST, PATIENCE
from machine import PACKAGES, RELEASED_PACKAGES, Machine
from power_cuts import PowerCuts

CUTS = 4

# tail keeps a line without an end in its memory.
GREEDY_HANDLER = b"""#!/bin/sh
while read -r line; do
  case $line in *greedy*) exec tail /dev/zero ;; esac
  printf '%s' "$line" | jq -c '{id, result: "ok"}'
done
"""


class OnMachine(unittest.TestCase):
    machine: Machine

    def setUp(self) -> None:
        self.guest, self.endpoint = self.machine.guest, self.machine.endpoint

    def start(self, name: str, unit_lines: str = "", **sections: dict) -> None:
        self.machine.start_instance(name, unit_lines, **sections)
        self.addCleanup(self.machine.remove_instance, name)

    def send(self, instance: str, order: str, answer: int = 200) -> None:
        self.endpoint.answers[order] = answer
        self.machine.kafka.send(instance, [(order, "paid")])

    def await_handled(self, order: str) -> None:
        wait_for(PATIENCE, f"the order {order}", lambda: (order, "paid") in self.endpoint.accepted)

    def run_redrives(self, causes: str, *orders: str) -> None:
        """Repairs the handler, and runs what `monitor refused --by-cause` has printed."""
        self.endpoint.answers.clear()
        for command in re.findall(r"send again +(.*)", causes):
            self.guest.run(command)
        for order in orders:
            self.await_handled(order)


class OnCall(OnMachine):
    def setUp(self) -> None:
        super().setUp()
        self.typed: set[str] = set()

    def type(self, command: str, order: str = "") -> str:
        self.typed.add(command)
        return self.guest.run(command.replace("ID", order))

    def type_until(self, command: str, text: str) -> None:
        self.typed.add(command)
        self.machine.await_output(command, text)

    def type_in_terminal(self, command: str, text: str) -> None:
        self.typed.add(command)
        tmux = f"tmux -L terminal-{len(self.typed)}"
        self.guest.run(f"{tmux} new-session -d -x 120 -y 42 '{command}'")
        self.machine.await_output(f"{tmux} capture-pane -p", text)
        self.guest.run(f"{tmux} send-keys C-c")

    def repair_bad_deployment(self) -> None:
        self.send("orders", "rejected", 422)
        self.type_until("monitor check", "refused")
        self.type("monitor --pause 30m")
        self.type("monitor --resume")
        self.run_redrives(self.type("monitor refused --by-cause"), "rejected")

    def end_retries(self) -> None:
        for order in "poison", "delayed":
            self.send("orders", order, 500)
            self.type_until("monitor --retrying", order)
        self.assertIn("1 event given up", self.type("monitor --give-up --order ID", "poison"))
        self.type("monitor --retry-now")
        self.endpoint.answers.clear()
        self.await_handled("delayed")

    def pause_for_maintenance(self) -> None:
        self.type("monitor --pause 30m --note 'moving the database'")
        self.send("orders", "waiting")
        self.type_until("monitor report", "moving the database")
        self.assertNotIn(("waiting", "paid"), self.endpoint.accepted)
        self.type("monitor --resume")
        self.await_handled("waiting")

    def test_each_command_of_the_guide_works_without_options(self) -> None:
        self.start("orders")
        self.send("orders", "the-first")
        self.type_in_terminal("monitor", "the-first")
        self.type_in_terminal("monitor --listen 9464", "9464")
        self.repair_bad_deployment()
        self.end_retries()
        self.pause_for_maintenance()
        self.guest.run("systemctl stop order-tracker@orders")
        self.machine.await_output("cd /var/lib/order-tracker/orders && monitor report", "was stopped")
        in_guide = set(re.findall(r"`((?:monitor|producer|tracker)(?: [^`]*)?)`", Path(ROOT, "docs/guides/on-call.md").read_text()))
        self.assertEqual(in_guide - self.typed, set(), "this test must type these commands, too")

    def test_printed_redrives_run_with_two_instances(self) -> None:
        for name in "eu", "us":
            self.start(name)
            self.send(name, f"of-{name}", 422)
            self.machine.await_commits(name, 1)
        self.run_redrives(self.guest.run("monitor refused --by-cause"), "of-eu", "of-us")


class Units(OnMachine):
    def test_both_monitors_serve_from_their_sandboxes(self) -> None:
        self.start("served")
        self.machine.extend_unit("order-operator@served")
        self.guest.run("systemctl start order-monitor order-operator@served")
        self.addCleanup(self.guest.run, "systemctl stop order-monitor order-operator@served")
        self.send("served", "counted")
        for port in 9464, 9465:
            self.machine.await_output(f"curl -sS 127.0.0.1:{port}/metrics", 'records_total{outcome="processed"} 1')

    def test_a_filter_runs_in_the_sandbox(self) -> None:
        self.start("filter", processor={"kind": "http", "url": f"http://{HOST}:{self.endpoint.server_port}/", "timeout_ms": 60000,
                                        "body": '{id: (.id + "-filtered"), status}'})
        self.send("filter", "order")
        self.await_handled("order-filtered")

    def test_a_handler_that_exceeds_the_memory_does_not_restart_the_tracker(self) -> None:
        self.guest.write("/usr/local/bin/handler", GREEDY_HANDLER, "755")
        self.start("memory", "MemoryMax=120M",
                   processor={"kind": "command", "command": "/usr/local/bin/handler", "timeout_ms": 120000})
        show_pid = "systemctl show --property MainPID order-tracker@memory"
        pid = self.guest.run(show_pid)
        self.send("memory", "greedy")
        self.machine.await_output("journalctl -u order-tracker@memory", "OOM killer")
        self.send("memory", "modest")
        self.machine.await_output("grep modest /var/lib/order-tracker/memory/tracker.events", '"outcome":"processed"')
        self.assertEqual(self.guest.run(show_pid), pid)


class Upgrade(OnMachine):
    def pid_of(self, unit: str) -> str:
        return self.guest.run(f"systemctl show --value --property MainPID {unit}").strip()

    def start_units(self) -> None:
        # The check must neither run the commands around the tracker, nor remove its folder.
        self.start("fine", "ExecStopPost=+sh -c 'echo stopped >>/run/stops'\nEnvironment=DLQ_BREAKER_ENABLED=false")
        self.start("offline", kafka={"broker": "127.0.0.1:9", "topic": "offline", "consumer_group": "offline"})
        self.start("filed", "RuntimeDirectory=filed",
                   dlq={"topic": "filed-dlq", "breaker_enabled": True, "max_in_a_row": 5})
        self.guest.write("/etc/default/order-tracker-varied", b"RETRY_MAX_ATTEMPTS=1\n", "600")
        self.start("varied", "EnvironmentFile=-/etc/default/%p-%i\nEnvironment=PROCESSOR_ORDERING=partition\nExecStart=\n"
                   "ExecStart=sh -c 'exec tracker -q -c /etc/order-tracker/%i.yaml -s dlq.breaker_window=50'", retry={})
        self.machine.extend_unit("order-operator@filed")
        self.machine.extend_unit("order-operator@fine", "Environment=ORDER_OPERATOR_LISTEN=127.0.0.1:9466")
        monitors = "order-monitor order-operator@filed order-operator@fine"
        self.guest.run(f"systemctl start {monitors}")
        self.addCleanup(self.guest.run, f"systemctl stop {monitors}")
        for port in 9464, 9465, 9466:
            self.machine.await_output(f"curl -sS 127.0.0.1:{port}/metrics", "order_tracker_up")

    def test_a_unit_with_refused_settings_keeps_its_old_process(self) -> None:
        kept = ["order-tracker@filed", "order-tracker@varied", "order-operator@filed"]
        restarted = ["order-tracker@fine", "order-tracker@offline", "order-operator@fine", "order-monitor"]
        self.machine.install(RELEASED_PACKAGES)
        self.addCleanup(self.machine.install, PACKAGES)
        self.start_units()
        before = {unit: self.pid_of(unit) for unit in kept + restarted}

        output = self.machine.install(PACKAGES)
        (self.guest.folder / "upgrade.log").write_text(output)
        for unit in kept:
            self.assertEqual(self.pid_of(unit), before[unit], unit)
        for unit in restarted:
            self.assertNotIn(self.pid_of(unit), ("0", before[unit]), unit)
        self.assertCountEqual(re.findall(r"then run: systemctl restart (.*)\.service", output), kept)
        for text in ("filed.yaml:1: dlq.breaker_enabled", "filed.yaml:1: dlq.max_in_a_row", "-s: dlq.breaker_window",
                     "env RETRY_MAX_ATTEMPTS", "env PROCESSOR_ORDERING", "docs/upgrading.md"):
            self.assertIn(text, output)
        self.assertEqual(self.guest.run("cat /run/stops && ls /run/filed"), "stopped\n")
        self.assertNotIn("check-", self.guest.run("ls /run /run/systemd/system && systemctl list-units --all '*order*'"))
        self.machine.await_output("journalctl -u order-tracker@fine", "ignored: DLQ_BREAKER_ENABLED")

        self.guest.run("systemctl reload order-tracker@filed")  # as logrotate does each night
        for name in "fine", "filed", "varied":
            self.send(name, f"after-the-upgrade-of-{name}")
            self.await_handled(f"after-the-upgrade-of-{name}")
        self.assertEqual(self.pid_of("order-tracker@filed"), before["order-tracker@filed"])

        settings = "/etc/order-tracker/filed.yaml"
        self.guest.write(settings, self.guest.run(f"jq 'del(.dlq.breaker_enabled, .dlq.max_in_a_row)' {settings}").encode())
        self.guest.run("systemctl restart order-tracker@filed")
        self.send("filed", "after-the-correction")
        self.await_handled("after-the-correction")

    def test_a_handler_in_the_default_group_loses_and_repeats_nothing(self) -> None:
        self.machine.install(RELEASED_PACKAGES)
        self.addCleanup(self.machine.install, PACKAGES)
        broker = f"{HOST}:{self.machine.kafka.guest_port}"
        self.start("unnamed", kafka={"broker": broker, "topic": "unnamed"})
        self.start("simulated", processor={}, retry={})
        orders = [f"{when}-naming" for when in ("long-before", "before", "after")]
        self.send("unnamed", orders[0])
        self.await_handled(orders[0])

        output = self.machine.install(PACKAGES)
        for text in "`consumer_group: order-tracker-group`", "`kind: simulate`":
            self.assertIn(text, output)
        self.send("unnamed", orders[1])
        self.await_handled(orders[1])

        for name, change in ("unnamed", '.kafka.consumer_group = "order-tracker-group"'), ("simulated", '.processor.kind = "simulate"'):
            settings = f"/etc/order-tracker/{name}.yaml"
            self.guest.write(settings, self.guest.run(f"jq '{change}' {settings}").encode())
            self.guest.run(f"systemctl restart order-tracker@{name}")
        self.send("unnamed", orders[2])
        self.await_handled(orders[2])
        self.send("simulated", "seen")
        self.machine.await_output("grep seen /var/lib/order-tracker/simulated/tracker.events", '"outcome":"processed"')
        self.assertEqual([self.endpoint.accepted.count((order, "paid")) for order in orders], [1, 1, 1])


class Power(OnMachine):
    def test_cuts_between_rotations_lose_nothing(self) -> None:
        self.start("synced", tracker={"keep_mb": 1})
        cuts = PowerCuts(self.machine, "synced")
        for number in range(CUTS):
            files = cuts.journal_files() if number > 0 else []
            cuts.play_round(with_logrotate=number == CUTS - 1)
            self.assertEqual(cuts.count_faults(), {})
            self.assertGreater(len(set(cuts.journal_files()) - set(files)), 1, "the journal was not rotated")
            for line in cuts.read_log():
                self.assertEqual(line.count("\0"), 0, "the log has NUL bytes")
                self.assertIn("event", json.loads(line))
        self.assertLess(len(cuts.read_journal()), cuts.lines.total(), "no old file was deleted")
        print(f"{CUTS} cuts, {len(cuts.sent)} records", end=" ", file=sys.stderr)

    def test_without_fsync_a_cut_loses_lines(self) -> None:
        """The control: if this cut loses nothing, the other cuts prove nothing."""
        self.start("unsynced", tracker={"fsync": "never"})
        cuts = PowerCuts(self.machine, "unsynced")
        cuts.play_round()
        faults = cuts.count_faults()
        self.assertIn("without an outcome", faults)
        print(f"{len(cuts.sent)} records, {faults}", end=" ", file=sys.stderr)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that QEMU and Kafka end, too
    with ExitStack() as cleanup:
        OnMachine.machine = Machine(cleanup)
        unittest.main()
