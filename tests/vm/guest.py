"""A virtual machine with a power switch. It reaches only the ports of the host that it is given."""

import subprocess
from pathlib import Path

from cluster import wait_for

HOST = "10.0.2.100"  # in the guest, this address leads to 127.0.0.1 of the host
PATIENCE = 600  # seconds; an emulated processor is slow

KERNEL_OPTIONS = [
    "root=/dev/vda rw console=ttyS0 quiet",
    # Nothing reaches the disk merely because time has passed, so a missing sync always shows.
    "sysctl.vm.dirty_writeback_centisecs=0",
    # These spare the emulator work. With random addresses, it translates each library again for each process.
    "norandmaps nokaslr mitigations=off cryptomgr.notests",
    # A busy host must not look like broken hardware, or like a service that hangs.
    f"no_timer_check nowatchdog tsc=reliable systemd.service_watchdogs=no systemd.default_timeout_start_sec={PATIENCE}",
]


class Guest:
    def __init__(self, system: Path, folder: Path, ssh_port: int, host_ports: list[int]) -> None:
        """`system` has the files of make_system.sh. The guest gets a copy of their disk in `folder`."""
        self.system, self.folder = system, folder
        self.ssh_port, self.host_ports = ssh_port, host_ports
        self.qemu: subprocess.Popen | None = None
        subprocess.run(["cp", "--sparse=always", system / "disk", folder], check=True)

    def network(self) -> str:
        options = ["user,model=virtio-net-pci,restrict=on,ipv6=off", f"hostfwd=tcp:127.0.0.1:{self.ssh_port}-:22"]
        # QEMU's own forwarding carries only one connection, so each gets a socat.
        options += [f"guestfwd=tcp:{HOST}:{port}-cmd:socat -lf socat.log - TCP:127.0.0.1:{port},,nodelay"
                    for port in self.host_ports]
        return ",".join(options)

    def boot(self) -> None:
        self.qemu = subprocess.Popen(
            ["qemu-system-x86_64", "-accel", "tcg", "-cpu", "Nehalem,+rdrand", "-m", "1024", "-nodefaults",
             "-display", "none", "-serial", "file:console.log", "-nic", self.network(),
             "-drive", "file=disk,format=raw,if=virtio", "-kernel", self.system / "kernel",
             "-initrd", self.system / "initrd", "-append", " ".join(KERNEL_OPTIONS)],
            cwd=self.folder, stdin=subprocess.DEVNULL)
        wait_for(PATIENCE, f"the boot, see {self.folder}/console.log", self.answers, step=1)

    def answers(self) -> bool:
        assert self.qemu and self.qemu.poll() is None, "QEMU has ended"
        return self.attempt("true")[0] == 0

    def cut_power(self) -> None:
        """The guest loses its page cache. What it has handed to its disk survives."""
        if self.qemu:
            self.qemu.kill()
            self.qemu.wait()

    def attempt(self, line: str, data: bytes = b"") -> tuple[int, str]:
        """Runs a line of the shell as root. Returns its exit status, and both of its outputs."""
        options = ["BatchMode=yes", "LogLevel=error", "ConnectTimeout=20", "StrictHostKeyChecking=no",
                   "UserKnownHostsFile=/dev/null", "ControlMaster=auto", "ControlPath=ssh", "ControlPersist=yes"]
        done = subprocess.run(
            ["ssh", "-F", "none", "-i", self.system / "key", "-p", str(self.ssh_port), *(f"-o{o}" for o in options),
             "root@127.0.0.1", line],
            cwd=self.folder, input=data, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=PATIENCE, check=False)
        return done.returncode, done.stdout.decode(errors="replace")

    def run(self, line: str, data: bytes = b"") -> str:
        status, output = self.attempt(line, data)
        assert status == 0, f"{line}: exit status {status}\n{output[-2000:]}"
        return output

    def write(self, path: str, data: bytes, mode: str = "644") -> None:
        self.run(f"install -D -m {mode} /dev/null {path} && cat >{path}", data)
