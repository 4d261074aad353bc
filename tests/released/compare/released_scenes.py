"""The files that released versions have written: the questions of outputs.py, the alarms, and what needs Kafka."""

import gzip
import json
import shutil
from dataclasses import replace
from functools import partial
from pathlib import Path

import outputs
import questions
from alarm_scene import verdict_visits
from asking import last_time
from by_command import by_command
from by_route import by_route
from masks import OF_BROKER, OF_REAL_TIME
from stage import Scene, Visit
from with_kafka import with_kafka

RELEASE = (outputs.HERE / "last").read_text().strip()
# The embedded broker does not list its groups. Without --send readers, the producer waits this long for the list, and then fails.
PATIENCE = {"KAFKA_CONNECT_TIMEOUT_MS": "8000"}
MASKS = OF_BROKER | OF_REAL_TIME
PLAIN_PREVIEW = "producer --redrive --dry-run"
PREVIEW = f"{PLAIN_PREVIEW} --send readers"
OWN_JSON = {"ORDER_FORMAT": "json", "ORDER_ID_PATH": "id", "ORDER_STATUS_PATH": "status"}
REFUNDS = [*(f"--refund {id} --note 'refunded again'" for id in "ABCD"), "--unclose --order E",
           "refused", "orders", "$ cat *.actions *.dismissed"]


def copy(folder: str) -> None:
    shutil.copytree(outputs.folder_of(folder), Path(), dirs_exist_ok=True)


def scene_of(name: str, folder: str, visits: list[Visit], options: list[str]) -> Scene:
    return Scene(name, partial(copy, folder), visits, options, now=int(last_time(outputs.folder_of(folder))) + 30)


def scene_of_outputs(name: str, options: list[str], asked: list[str]) -> Scene:
    """Each question for JSON is also asked for text."""
    commands = [question for question in asked if question.startswith("-")]
    commands += [question.replace(" --json", "") for question in commands if " --json" in question and "--watch" not in question]
    routes = [question for question in asked if question.startswith("/")]
    visits = [Visit("commands", by_command, commands), Visit("routes", by_route, routes)]
    return scene_of("released_" + name.replace("/", "_").replace(" ", "_"), name.split()[0], visits, options)


def scene_of_hold(reason: str) -> Scene:
    scene = scene_of(f"hold_{reason}", f"{RELEASE}/hold_{reason}", verdict_visits(["slack"]), [])
    return replace(scene, running=["tracker.events"])


def names_in_kafka(folder: str) -> dict[str, str]:
    topic = f"{RELEASE}-{folder}"
    return {"KAFKA_TOPIC": topic, "DLQ_TOPIC": f"{topic}-dlq", "KAFKA_CONSUMER_GROUP": f"{topic}-group"}


def copy_for_kafka(folder: str) -> None:
    """Names each file of records after its topic, and lets the journal belong to any cluster."""
    copy(f"{RELEASE}/{folder}")
    for packed in Path().glob("*.jsonl.gz"):
        packed.with_suffix("").write_bytes(gzip.decompress(packed.read_bytes()))
    for name, topic in ("topic", f"{RELEASE}-{folder}"), ("dead_letters", f"{RELEASE}-{folder}-dlq"):
        if Path(f"{name}.jsonl").exists():
            Path(f"{name}.jsonl").rename(f"{topic}.jsonl")
    for state in Path().glob("*.events.state"):
        state.write_text(json.dumps(json.loads(state.read_text()) | {"cluster_id": ""}) + "\n")


def scene_with_kafka(folder: str, variables: dict[str, str], asked: list[str], *more: Visit) -> Scene:
    """Each question has a visit of its own, so that their waits overlap."""
    visits = [Visit(f"kafka{number}", with_kafka(by_command, MASKS), [question]) for number, question in enumerate(asked)]
    now = int(last_time(outputs.folder_of(f"{RELEASE}/{folder}"))) + 30
    return Scene(f"records_{folder}", partial(copy_for_kafka, folder), [*visits, *more], variables=variables | PATIENCE, now=now)


RELEASED_SCENES = [
    scene_with_kafka("trace", {"CONFIG_FILE": "trace.yaml"}, [
        PLAIN_PREVIEW, PREVIEW, f"{PREVIEW} --service {RELEASE}-shipping --skip-outdated --cause postcode",
        f"{PREVIEW} --order SO-1 --order nobody --to {RELEASE}-orders", "tracker --discover -c /dev/null",
        f"tracker --detect -c /dev/null -s kafka.topic={RELEASE}-orders"],
        Visit("send", with_kafka(by_route, MASKS), questions.SENDING_ROUTES)),
    scene_with_kafka("stopped", names_in_kafka("stopped"), [
        PREVIEW, f"{PREVIEW} --reason VALIDATE --max 2", "tracker --detect"]),
    scene_with_kafka("inbox", {}, [f"{PREVIEW} --from-journal"]),
    *(scene_with_kafka(folder, names_in_kafka(folder) | OWN_JSON, [f"{PREVIEW} --skip-outdated"])
      for folder in ("watcher", "refunds", "refunds_watcher", "rotated", "deleted")),
    *(scene_of_hold(reason) for reason in outputs.HOLDS),
    *(scene_of(f"actions_at_{role}", f"{RELEASE}/{role}", [Visit("commands", by_command, questions.actions("E", "D"))], [])
      for role in ("watcher", "member")),
    *(scene_of(f"actions_after_{folder}", f"{RELEASE}/{folder}", [Visit("commands", by_command, REFUNDS)], [])
      for folder in ("refunds", "refunds_watcher")),
    scene_of("usage", f"{RELEASE}/inbox", [Visit("commands", by_command, questions.USAGE)], []),
    *(scene_of_outputs(name, *asked) for name, asked in outputs.SCENES.items()),
]
