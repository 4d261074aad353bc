"""The monitor that serves the page at the person's desk. It writes to the store that the person's commands use."""

import contextlib
import json
import signal
import subprocess

from group import PROGRAMS

from ask_monitor import KEY, Page, reserved_port  # group.py has added its folder

ROUTES = ["/overview", "/list?open", "/list?refused", "/list?retrying", "/causes", "/chart", "/metrics"]


class DeskPage(contextlib.ExitStack):
    def __init__(self, desk, journals, lots):
        super().__init__()
        self.desk, self.journals, self.lots = desk, journals, lots
        self.port = self.enter_context(reserved_port())
        self.output = desk.folder.with_name("page.out")  # it outlasts a lost volume
        self.page = None

    def start(self):
        with open(self.output, "a") as output:
            process = subprocess.Popen([PROGRAMS / "monitor", *self.journals, "--listen", f"127.0.0.1:{self.port}"], cwd=self.desk.folder,
                                       env=self.desk.variables | {"MONITOR_PAGE_KEY": KEY}, stdout=output, stderr=output)
        self.callback(self.enter_context(process).kill)
        self.page = Page(process, self.port)

    def get(self, route):
        """Returns None if the page does not know what is asked for."""
        status, text = self.page.get(route)
        assert status in (200, 404), f"the page answers {route} with {status}: {text}"
        return text if status == 200 else None

    def look(self, orders):
        """A colleague opens a view, and searches for one of the orders."""
        for route in self.lots.choice(ROUTES), f"/order?id={self.lots.choice(orders)}":
            self.get(route)

    def events_of(self, order):
        text = self.get(f"/order?id={order}")
        return json.loads(text)["events"] if text is not None else []

    def assert_shares_store(self):
        stores = list(self.desk.folder.glob("order-tracker/**/*.db"))
        with open(f"/proc/{self.page.process.pid}/maps") as maps:
            assert len(stores) == 1 and str(stores[0].resolve()) in maps.read(), f"the page does not share one of {stores}"

    def stop(self, how=signal.SIGTERM):
        self.page.process.send_signal(how)
        assert self.page.process.wait(120) in (0, -how), self.output.read_text()
