"""A scene: the endpoint quotes an address, and the orders are given up at the watcher."""

import http.server
import json
import subprocess
import threading
import urllib.error
import urllib.request

from group import BROKER, PROGRAMS, Group, Machine, cluster, wait_for

ADDRESS = "Larkspur Lane"
QUOTE = "given up by hand when its order was closed"  # the tracker's own words for a refund
SUMMARY = f"given up by hand: answered #: nobody at #; {QUOTE}"


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.said += self.rfile.read(int(self.headers["content-length"])).decode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\nok")


def get(url):
    try:
        return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url).read().decode()
    except urllib.error.HTTPError as response:
        return response.read().decode()


def public_texts(desk):
    """Returns the chat, the routes without a key, and the alarms."""
    chat = http.server.HTTPServer(("127.0.0.1", 0), Chat)
    chat.said = ""
    threading.Thread(target=chat.serve_forever, daemon=True).start()
    page = f"127.0.0.1:{cluster.free_port()}"
    variables = {"MONITOR_NOTIFY_URL": f"http://127.0.0.1:{chat.server_port}/", "MONITOR_NOTIFY_AFTER_SECONDS": "0"}
    with subprocess.Popen([PROGRAMS / "monitor", "--listen", page], cwd=desk.folder, env=desk.variables | variables) as monitor:
        try:
            wait_for(lambda: "given up by hand" in chat.said, f"the chat of {desk.folder}")
            routes = get(f"http://{page}/health") + get(f"http://{page}/metrics")
        finally:
            monitor.terminate()
    report = json.loads(desk.run("monitor", "--json", is_shown=False).stdout)
    return chat.said + routes + json.dumps([report["reasons"], report["notes"]])


def start_trace(g):
    trace = Machine(g, "trace", TRACKER_ACTIONS_TOPIC="")
    (trace.folder / "config.yaml").write_text(json.dumps({
        "kafka": {"broker": BROKER, "consumer_group": f"{g.name}-trace"},
        "trace": {"topics": {g.name: g.settings["order"]}, "dead_letter_topics": {f"{g.name}-dlq": {"source": g.name}}}}))
    return trace.start()


def given_up_error(g):
    """After a 504, the order may be booked."""
    g.endpoint.respond = lambda order: (504 if order["id"] == "A-0" else 500, f"nobody at {order['street']}; {QUOTE}")
    g.start(1)
    for n in range(8):
        g.producer.produce(g.name, json.dumps({"id": f"A-{n}", "status": "paid", "street": ADDRESS}), f"A-{n}")
    assert g.producer.flush(120) == 0
    wait_for(lambda: len(g.watcher.failing()) == 8, "the errors at the watcher")
    g.watcher.run("monitor", "--give-up", "--cause", "nobody")
    texts = {}
    for desk in g.watcher, start_trace(g):
        desk.insist("monitor refused --by-cause --cause Larkspur", 0, "8 refusals are open", f"500: nobody at {ADDRESS};", "may be booked")
        assert "7 would be sent" in desk.run("producer", "--redrive", "--dry-run", "--send", "booked,unchecked", "--summary", SUMMARY).stdout
        texts[desk.folder] = public_texts(desk)
        desk.expect("monitor --dismiss --order A-1", 0)
    g.watcher.expect("producer --redrive --cause Larkspur --order A-2 --send booked", 0, "sent 1")
    for machine in g.machines:
        for path in machine.folder.glob("tracker.*"):
            if path.suffix in (".log", ".actions", ".dismissed"):
                texts[path] = path.read_text()
    texts[g.actions] = subprocess.check_output(["kcat", "-b", BROKER, "-Ceq", "-t", g.actions], text=True)
    assert "nobody at #" in texts[g.actions]
    for place, text in texts.items():
        assert "Larkspur" not in text, f"{place} quotes the order: {text}"


if __name__ == "__main__":
    with Group() as group:
        given_up_error(group)
