"""The scenes of books.bats: books.py NAME. Each has one tracker, and works below the current folder."""

import contextlib
import json
import random
import sys
import time
import unittest.mock

import confluent_kafka

from desk_page import DeskPage
from group import BROKER, SAYS_FAILED, Group, wait_for

OPERATOR = "the-key-of-the-operators"


def drain(desk):
    desk.expect("tracker --drain --quiet", 0)


def refuse(g, desk, numbers, status="paid", answer=422):
    """The cause is repaired afterwards."""
    g.send(numbers, status, answer)
    drain(desk)
    g.endpoint.failing.clear()


@contextlib.contextmanager
def serving(desk):
    desk.variables["MONITOR_OPERATOR_KEY"] = OPERATOR
    with DeskPage(desk, [], random.Random(1)) as served:
        served.start()
        served.page.get("/overview")
        yield served


def post(served, route, status=200, **body):
    got, text = served.page.post(f"/acting/{route}", OPERATOR, body)
    assert got == status, (got, text)
    return json.loads(text) if got == 200 else text


def act(served, note="", rate=None, **wish):
    preview = post(served, "preview", **wish)
    post(served, "confirm", token=preview["token"], name="anna", note=note, **({"rate": rate} if rate else {}))
    return preview


def redrive_of(served):
    return json.loads(served.page.get("/acting")[1])["redrive"]


def doubts(g, desk):
    """A-1 has moved on, the cancellation of A-2 waits in Kafka, and A-3 has an earlier refusal."""
    refuse(g, desk, [3], "created", 400)
    refuse(g, desk, range(1, 6))
    g.send([1], "cancelled")
    drain(desk)
    g.send([2], "cancelled")
    desk.expect("producer --redrive --cause 422", 1, "sent 2,", "--send outdated", "--send unchecked", "--send overtakes")
    drain(desk)
    assert {order for order, status in g.endpoint.booked if status == "paid"} == {"A-4", "A-5"}
    desk.expect("producer --redrive --cause 422 --with-earlier --skip-outdated", 0, "sent 2,")
    desk.expect("producer --redrive --send everything", 2, "expected one or more of readers,twin,")
    desk.expect("producer --redrive --send closed", 2, "needs --refusal")
    desk.expect("producer --redrive --order A-1 --send outdated", 0, "sent 1,")
    drain(desk)
    assert [status for order, status in g.endpoint.booked if order == "A-3"] == ["created", "paid"]
    assert ("A-2", "paid") not in g.endpoint.booked


def readers(g, desk):
    refuse(g, desk, range(3))
    g.add(TRACKER_ACTIONS_TOPIC="", PROCESSOR_KIND="simulate", KAFKA_CONSUMER_GROUP=f"{g.name}-trial", DLQ_ENABLED="false").run("tracker", "--drain")
    desk.expect("producer --redrive --order A-0", 0, "sent 1,")
    mail = confluent_kafka.Consumer({"bootstrap.servers": BROKER, "group.id": f"{g.name}-mail"})
    mail.commit(offsets=[confluent_kafka.TopicPartition(g.name, 0, 0)], asynchronous=False)
    mail.close()
    desk.expect("producer --redrive", 1, "sent 0,", f"{g.name}-mail", "--send readers")
    desk.expect("producer --redrive --order A-1 --send readers", 0, "sent 1,")
    with serving(desk) as served:
        assert f"{g.name}-mail" in act(served, action="send", refusals="all")["text"]
        wait_for(lambda: redrive_of(served)["state"] == "done", "the redrive")
        assert redrive_of(served)["sent"] == 1


def second_payment(g, desk):
    refuse(g, desk, [1, 2])
    g.send([1], "paid")
    drain(desk)
    desk.variables["MONITOR_NOW"] = str(int(time.time() + 6 * 86400) * 1000)
    desk.expect("monitor report", 0, "! dlq", "2 refusals are still open", "--dismiss")
    del desk.variables["MONITOR_NOW"]
    (listed,) = desk.run("monitor", "refused", "--perhaps-corrected", "--json").stdout.splitlines()
    assert json.loads(listed)["perhaps_corrected_by"] == f"{g.name}/1 @1"
    desk.expect("producer --redrive --order A-1", 1, "sent 0,", "--send twin,outdated")
    desk.expect("monitor --dismiss --perhaps-corrected", 0, "1 refusal")
    desk.expect("monitor --reopen --order A-1", 0)
    desk.expect("producer --redrive --order A-1 --send twin,outdated", 0, "sent 1,")
    desk.expect("monitor --dismiss --order A-2", 0)
    drain(desk)
    assert g.endpoint.booked == [("A-1", "paid")] * 2
    desk.expect("monitor refused --by-cause", 0, "No refusal is open")
    desk.expect("monitor order A-2", 0, "never processed")


def error_with_200(g, desk):
    """The redrive of another cause must not take the doubtful event along."""
    refuse(g, desk, [1], "paid", SAYS_FAILED)
    refuse(g, desk, [1], "shipped")
    assert g.endpoint.requests.count(("A-1", "paid")) == 1
    desk.expect("producer --redrive", 1, "sent 0,", "--send unconfirmed")
    desk.expect("producer --redrive --cause 422 --with-earlier --send unconfirmed,booked", 1, "sent 0,", "added only as an earlier one")
    desk.expect("producer --redrive --send unconfirmed", 0, "sent 2,")
    drain(desk)
    assert g.endpoint.booked == [("A-1", "paid"), ("A-1", "shipped")]


def without_letters(g, desk):
    desk.variables["DLQ_ENABLED"] = "false"
    refuse(g, desk, [1], "paid", SAYS_FAILED)
    desk.variables["MONITOR_NOW"] = str(int(time.time() + 86400) * 1000)
    desk.expect("monitor report", 0, "! assumed")
    desk.expect("monitor --dismiss --order A-1", 0)
    assert "! assumed" not in desk.run("monitor", "report").stdout


def withheld_endings(g, desk):
    refuse(g, desk, [1, 2], "refunded")
    desk.start().await_start()
    for order in "A-1", "A-2":
        desk.insist(f"monitor --refund {order}", 3, "--send closed")
    desk.expect("monitor --dismiss --order A-1", 0, "1 open")
    assert "2 open" in desk.run("monitor", "--reopen", "--refusal", f"{g.name}/1 @0").stdout
    desk.expect("producer --redrive --order A-2", 1, "sent 0,", "a refund has given the order up")
    with serving(desk) as served:
        assert post(served, "preview?id=A-2&id=A-1", action="send", refusals="all")["records"] < 2
    desk.expect("monitor --unclose --order A-2", 0)
    desk.expect("monitor refused --by-cause", 0, "2 refusals are open")


def deleted_file(g, desk):
    """Each file has a single line of the partition."""
    journal = desk.folder / "tracker.events"
    for age, status, answer in (3, "created", 422), (2, "paid", 422), (1, "shipped", 200):
        refuse(g, desk, [age * 6], status, answer)
        journal.rename(f"{journal}.{age}")
    drain(desk)
    desk.expect("monitor --index", 0)
    journal.with_name("tracker.events.2").unlink()
    desk.expect("producer --redrive", 1, "sent 0,", "--send unchecked")
    journal.with_name("tracker.events.3").unlink()
    desk.expect("monitor report", 0, "A deleted journal file had 2 open refusals", "--dismiss-deleted")
    with unittest.mock.patch.dict(desk.variables, XDG_CACHE_HOME=str(desk.folder.resolve() / "of-admin")):
        desk.expect("monitor --dismiss-deleted", 0)
    assert "deleted journal file had" not in desk.run("monitor", "report").stdout


def refund_check(g, desk):
    refund = {"action": "close", "order": "A-1", "give_up": True, "ensure": True}
    desk.start().await_start()
    g.send([1], "paid", 500)
    wait_for(desk.failing, "the retrying payment")
    desk.expect("monitor --close --order A-1 --note settled", 1, "has a retrying event", "--refund")
    desk.insist("monitor --refund A-1", 0)
    desk.expect("monitor --refund A-77", 3)
    with serving(desk) as served:
        act(served, **refund, check=True)
        token = post(served, "preview", **refund, check=True)["token"]
        desk.insist("monitor --unclose --order A-1", 0, "only if you send them again: paid")
        actions = desk.lines("tracker.events.actions")
        assert "has been reopened" in post(served, "confirm", 409, token=token, name="anna")
        assert [a for a in desk.lines("tracker.events.actions") if a not in actions and a["event_type"] == "order.closed"] == []
        assert "given_up_at" in served.page.get("/order?id=A-77")[1]


def interrupted(g, desk):
    desk.variables["PROCESSOR_STATUSES"] = "422: reject"  # otherwise only ten would be refused
    refuse(g, desk, range(60))
    with serving(desk) as served:
        act(served, rate=1, action="send", refusals="all")
        wait_for(lambda: redrive_of(served)["sent"] > 0, "the first record")
        served.stop()
    with serving(desk) as served:
        redrive = redrive_of(served)
        assert redrive["state"] == "interrupted" and 0 < redrive["sent"] < redrive["records"] == 60, redrive


def editor(g, desk):
    """The editor signals its shell and the producer, as a terminal signals the whole process group."""
    refuse(g, desk, [1])
    g.send([1], "cancelled")
    drain(desk)
    desk.variables.update(PATH="/usr/bin:/bin", EDITOR="", VISUAL="")
    desk.expect("producer --redrive --order A-1 --edit --send outdated", 2, "set EDITOR")
    desk.variables.update(VISUAL="false", EDITOR="touch opened; kill -INT $$ $PPID; sed -i s/Example/Sample/")
    desk.expect("producer --redrive --order A-1 --edit", 1, "--send outdated")
    assert not (desk.folder / "opened").exists()
    desk.expect("producer --redrive --order A-1 --edit --send outdated", 0, "sent 1,")


if __name__ == "__main__":
    with Group() as group:
        globals()[sys.argv[1]](group, group.add(TRACKER_ACTIONS_TOPIC=""))
