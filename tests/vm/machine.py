"""The guest with both packages installed, and its instances of the tracker."""

import json
import shutil
from contextlib import ExitStack
from pathlib import Path

from cluster import ROOT, free_port, wait_for
from guest import HOST, PATIENCE, Guest
from outside import Endpoint, Kafka

BUILD = Path(ROOT, "build/vm")
PACKAGES = BUILD / "deb"
RELEASED_PACKAGES = BUILD / "released" / Path(ROOT, "tests/released/last").read_text().strip() / "deb"


class Machine:
    def __init__(self, cleanup: ExitStack) -> None:
        folder = BUILD / "run"
        if folder.exists():
            shutil.rmtree(folder)
        folder.mkdir()
        self.endpoint = Endpoint()
        self.kafka = Kafka(folder / "kafka", free_port(), free_port(), free_port())
        cleanup.callback(self.kafka.stop)
        self.kafka.start()
        self.guest = Guest(BUILD / "system", folder, free_port(), [self.kafka.guest_port, self.endpoint.server_port])
        cleanup.callback(self.guest.cut_power)
        self.guest.boot()
        self.install(PACKAGES)
        for secret in "rack", "page-key", "operator-key":
            self.guest.write(f"/etc/order-tracker/secrets/{secret}", f"the-secret-called-{secret}".encode(), "600")

    def install(self, folder: Path) -> str:
        """Installs the packages of this folder, and returns what dpkg has printed."""
        for package in folder.glob("*.deb"):
            self.guest.write(f"/srv/{package.name}", package.read_bytes())
        return self.guest.run("dpkg -i /srv/*.deb && rm /srv/*.deb")

    def extend_unit(self, unit: str, lines: str = "") -> None:
        """Gives it the credential that the settings of all instances need, and further lines."""
        text = f"[Service]\nLoadCredential=rack:/etc/order-tracker/secrets/rack\n{lines}\n"
        self.guest.write(f"/etc/systemd/system/{unit}.service.d/override.conf", text.encode())

    def start_instance(self, name: str, unit_lines: str = "", **sections: dict) -> None:
        """Its topic and its group have its name. client.rack stands for a password, since this Kafka has no logins."""
        settings = {
            "kafka": {"broker": f"{HOST}:{self.kafka.guest_port}", "topic": name, "consumer_group": name,
                      "properties": {"client.rack": "${credential:rack}"}},
            "dlq": {"topic": f"{name}-dlq"},
            "order": {"format": "json", "id_path": "id", "status_path": "status"},
            "processor": {"kind": "http", "url": f"http://{HOST}:{self.endpoint.server_port}/", "max_in_flight": 8,
                          "timeout_ms": 60000},
            "retry": {"keep_trying": "6h"},
        }
        self.kafka.create(name, f"{name}-dlq")
        self.guest.write(f"/etc/order-tracker/{name}.yaml", json.dumps(settings | sections).encode())
        self.guest.run(f"tracker -c /etc/order-tracker/{name}.yaml --print-config")  # systemctl would not report a mistake
        self.extend_unit(f"order-tracker@{name}", unit_lines)
        # Without the sync, a power cut would take the installation, too.
        self.guest.run(f"systemctl enable --now order-tracker@{name} && sync")

    def remove_instance(self, name: str) -> None:
        """Its logs stay in build/vm/run."""
        logs = self.guest.run(f"journalctl -u '*@{name}.service' && cat /var/log/order-tracker/{name}.log")
        (self.guest.folder / f"{name}.log").write_text(logs)
        self.guest.run(f"systemctl disable --now order-tracker@{name} && rm -r /var/lib/order-tracker/{name}")

    def await_commits(self, name: str, count: int) -> None:
        wait_for(PATIENCE, f"{count} commits of {name}", lambda: self.kafka.committed(name) >= count, step=0.5)

    def await_output(self, line: str, text: str) -> None:
        wait_for(PATIENCE, f"'{text}' from {line}", lambda: text in self.guest.attempt(line)[1], step=1)
