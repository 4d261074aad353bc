"""The commands of the README and of docs/reference/deployment.md, on a real Docker engine. run.sh starts these tests in a box."""

import json
import os
import re
import signal
import sys
import unittest
from pathlib import Path

from cluster import ROOT, wait_for
from own_shop import BROKER, Endpoint, Traffic, own_kafka
from reader import BUILD_PATIENCE, PATIENCE, Checkout, Section, await_page

SUITE = {"kafka", "tracker", "producer", "exporter"}
QUESTIONS = ["monitor check", "monitor report", "monitor refused --by-cause"]

assert "BOX_CGROUPS" in os.environ, "outside of a box, these tests would remove the containers of the machine"


class Docker(unittest.TestCase):
    def setUp(self) -> None:
        self.name = self.id().split(".test_")[1].replace("_", "-")[:24].rstrip("-")
        self.checkout = Checkout(self.name)
        self.type, self.type_until = self.checkout.type, self.checkout.type_until
        self.readme = Section("README.md", "With Docker")
        self.manual = Section("docs/reference/deployment.md", "Docker Compose")
        self.addCleanup(self.type, "docker ps -aq | xargs -r docker rm -f && docker volume prune -af && docker network prune -f")

    def running(self) -> set[str]:
        return set(self.type("""docker ps --format '{{.Label "com.docker.compose.service"}}'""").split())

    def await_terminal(self, command: str, pattern: str) -> None:
        with self.checkout.terminal(command) as terminal:
            terminal.await_text(pattern)

    def journal(self) -> list[dict]:
        lines = self.type("docker compose exec -T tracker tail -n +1 tracker.events").split("\n")[:-1]
        return [line for line in map(json.loads, lines) if "outcome" in line]

    def await_more_orders(self) -> None:
        count = len(self.journal())
        wait_for(PATIENCE, "more orders in the journal", lambda: len(self.journal()) > count, 1)

    def test_the_demonstration_of_the_readme(self) -> None:
        self.type(self.readme.command(" up "), BUILD_PATIENCE)
        self.type_until("docker compose exec -T tracker tail tracker.events", '"outcome":"processed"')
        self.await_terminal(self.readme.command("monitor$"), "EUR")
        address = self.type_until(self.readme.command("logs exporter"), r"http://localhost:9464/\?key=\w+")[0]
        await_page(address, "<html")
        await_page(address.replace("/?", "/list?"), '"created"')
        self.await_terminal(self.readme.command("tail -f"), '"event": "record.retried"')
        self.type_until("docker compose ps tracker", r"\(healthy\)")

        for interruption in "docker compose restart tracker", "docker compose kill tracker", self.readme.command(" down"):
            self.type(interruption)
            self.type(self.readme.command(" up "))
            self.await_more_orders()
        offsets = [line["kafka_offset"] for line in self.journal()]
        self.assertEqual(offsets, list(range(len(offsets))), "the journal must have each record once")
        print(f"{len(offsets)} records, each once in the journal", end=" ", file=sys.stderr)

        self.type(self.readme.command(" down"))
        self.assertEqual(self.running(), set())
        self.readme.assert_all_taken()

    def test_start_sh_and_the_programs_by_hand(self) -> None:
        self.addCleanup(self.type, "./stop.sh")
        self.assertIn("docker, at 127.0.0.1:9092", self.type("./start.sh"))
        self.type(self.readme.command(" up "), BUILD_PATIENCE)  # either tracker may get the only partition
        advice = re.search("to stop all: (.*)", self.type("./stop.sh"))
        self.assertEqual(self.running(), SUITE, "stop.sh must leave the containers their Kafka")
        self.type(advice[1])
        self.assertEqual(self.running(), set())

        self.type("./start.sh")
        self.assertEqual(self.running(), {"kafka"})
        self.type("./stop.sh")
        self.assertEqual(self.running(), set())

        by_hand = Section("README.md", "Run the programs by hand")
        self.type(by_hand.command("docker compose up"))
        producer = self.checkout.attempt("./bin/producer -n 1 -s producer.flush_timeout_ms=120000")
        self.assertEqual(producer.returncode, 0, producer.stderr)
        self.assertNotIn("TLS", re.sub("starting.*", "", producer.stderr), "the published port closes while Kafka starts")
        self.assertEqual(self.running(), {"kafka"})
        self.type(re.search('"(docker compose [^"]*)" ends it', by_hand.text)[1])
        self.assertEqual(self.running(), set())

    def test_an_endpoint_on_the_host_after_the_demonstration(self) -> None:
        whole_suite = self.manual.command("^docker compose --profile suite up$") + " -d"
        self.type(whole_suite, BUILD_PATIENCE)
        self.await_terminal(self.manual.command("monitor$"), "created")
        self.await_terminal(self.manual.command("tail -f"), '"outcome":"processed"')

        endpoint = self.enterContext(Endpoint())
        self.checkout.write("docker-compose.override.yaml", self.manual.block("yml"))
        self.checkout.write("config.yaml", f"""
            kafka: {{consumer_group: shop}}
            order: {{format: json, id_path: id, status_path: status}}
            processor: {{kind: http, url: "http://host.docker.internal:{endpoint.server_port}/first"}}""")
        self.type(self.manual.command(" down"))
        self.type(self.manual.command("up -d tracker"))
        self.assertEqual(self.running(), SUITE - {"producer"})
        self.type(whole_suite)
        self.assertEqual(self.running(), SUITE - {"producer"})
        with Traffic("127.0.0.1:9092", "orders", endpoint) as traffic:
            traffic.settle()
            self.checkout.edit("config.yaml", "/first", "/second")
            self.type(self.manual.command("--no-deps"))
            wait_for(PATIENCE, "the new URL", lambda: endpoint.last_path == "/second")
        counts = traffic.settle()
        self.assertEqual(+counts, {"events": len(traffic.sent)})
        print(dict(counts), end=" ", file=sys.stderr)
        for service in "tracker", "exporter":
            for question in QUESTIONS:
                self.checkout.type_without_warning(f"docker compose exec -T {service} {question}")

        # Docker does not restart a container after its own command kill.
        os.kill(int(self.type("docker inspect -f '{{.State.Pid}}' $(docker compose ps -q tracker)")), signal.SIGKILL)
        self.type_until("docker inspect -f '{{.RestartCount}} {{.State.Status}}' $(docker compose ps -q tracker)", "1 running")
        self.manual.assert_all_taken()

    def test_the_readme_s_handler_with_one_s_own_kafka(self) -> None:
        self.enterContext(own_kafka(self.name))
        handler = Section("README.md", "Process orders with your own code")
        self.checkout.write("handler.py", handler.block("python"))
        self.checkout.write("config.yaml", handler.block("yaml").replace("handler.py", "/handler.py"))
        ours = Path(ROOT, "deploy/Dockerfile").read_text()
        recipe = re.findall(r"^#   ([A-Z]+ .*\n)", ours, re.M)
        self.checkout.write("Dockerfile", "".join(recipe) + ours[ours.index("\nENV "):])
        self.type(Section("docs/reference/deployment.md", "Containers").command("docker build"), BUILD_PATIENCE)
        self.type("docker build -t my-tracker .", BUILD_PATIENCE)

        self.checkout.write("docker-compose.override.yaml", self.manual.block("yml"))
        self.checkout.edit("docker-compose.override.yaml", "environment:\n", rf"\g<0>      KAFKA_BROKER: {BROKER}\n")
        self.checkout.edit("docker-compose.override.yaml", "  tracker:\n", r"\g<0>    image: my-tracker\n")
        self.type(self.manual.command("--no-deps"))
        self.assertEqual(self.running(), {"tracker", "exporter"})
        self.type("docker compose exec -T tracker producer -n 20 --interval-ms 0")
        await_page("http://localhost:9464/metrics", 'records_total{outcome="processed"} 20\n')
        self.assertIn('"processor":"command"', self.type("docker compose logs tracker"))

    def test_docker_run(self) -> None:
        self.enterContext(own_kafka(self.name))
        endpoint = self.enterContext(Endpoint())
        manual = Section("docs/reference/deployment.md", "Containers")
        self.checkout.write("config.yaml", f"""
            kafka: {{consumer_group: shop}}
            order: {{format: json, id_path: id, status_path: status}}
            processor: {{kind: http, url: "http://host.docker.internal:{endpoint.server_port}/"}}""")
        options = [manual.option(beginning) for beginning in ("-e TRACKER_KEEP_MB", '-v "$PWD', "-e TZ")]
        options.append(Section("docs/reference/deployment.md", "A handler on the host").option("--add-host"))
        run = manual.command("docker run --rm").replace("kafka:9092", " ".join([BROKER, *options]))

        self.type(manual.command("docker build"), BUILD_PATIENCE)
        self.type(f"{run} producer --init")
        tracker = self.type(run.replace("--rm", manual.option("-d "))).strip()
        with Traffic(BROKER, "orders", endpoint) as traffic:
            traffic.settle()
        self.assertEqual(+traffic.settle(), {"events": len(traffic.sent)})
        check = manual.command(r"\.\.\.").replace("docker run ... order-tracker", run)
        self.type_until(check, "^OK")
        for question in QUESTIONS:
            self.checkout.type_without_warning(check.replace("monitor check", question))
        self.type(f"docker stop {tracker}")
        self.assertIn('"event":"tracker.stopped"', self.type(f"docker logs {tracker} 2>&1"))
        manual.assert_all_taken()


if __name__ == "__main__":
    unittest.main()
