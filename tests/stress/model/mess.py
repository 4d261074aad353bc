"""Makes a history as untidy as real ones can be. The oracle has no rules for most of this, but the answers must still
follow from the files alone, and not from the steps in which a monitor has read them."""

import random

from history import STEPS, History

COARSE_MS = 1800_000


def without(line: dict, *names: str) -> dict:
    return {name: value for name, value in line.items() if name not in names}


def spoiled(line: dict, rng: random.Random) -> list[dict]:
    is_traced = "outcome" not in line
    ways = [[],
            [line, line],
            [{**line, "kafka_timestamp_ms": line["kafka_timestamp_ms"] // COARSE_MS * COARSE_MS}],
            [{**line, "kafka_timestamp_ms": None}],
            [without(line, "order_id")],
            [without(line, "order_part")],
            [{**line, "order_part": f"{rng.randrange(3)}"}],
            [{**without(line, "order_id"), "order_part": rng.choice([f"{rng.randrange(3)}", line["kafka_key"] or "0"])}],
            [{**line, "order_total": rng.randrange(400) / 4, "order_customer": "C-0"}],
            [{**without(line, "value_hash", "order_total", "order_status", "raw_message"), "message_size": None}]]
    if is_traced:
        ways += [[{**line, "order_status": rng.choice([*STEPS, "cancelled", "order.updated"])}],
                 [{**line, "value_hash": f"{rng.randrange(3):016x}", "kafka_key": None}]]
    else:
        ways += [[without(line, "order_status")], [without(line, "first_partition", "first_offset")]]
    if "copy" in line:
        ways += [[{**line, "copy": without(line["copy"], "source", "topic", "partition", "offset")}],
                 [{**line, "copy": {**line["copy"], "group": "stranger"}}],
                 [{**line, "value_hash": "0" * 16, "copy": without(line["copy"], "topic", "partition", "offset")}]]
    return rng.choice(ways)


def create_again(lines: list[dict], topic: str, rng: random.Random) -> None:
    """From some line on, partition 0 of the topic is a new one, whose offsets begin at 0 again."""
    start = rng.randrange(len(lines))
    own = [at for at in range(start, len(lines)) if (lines[at].get("kafka_topic"), lines[at].get("kafka_partition")) == (topic, 0)]
    if not own:
        return
    lost = lines[own[0]]["kafka_offset"]
    for at in own:
        offset = lines[at]["kafka_offset"] - lost
        lines[at] = {**lines[at], "kafka_offset": offset, "epoch": 1, "end": f"0/{offset}"}
    for at in (at for at in range(own[0], len(lines)) if "group" in lines[at]):
        group = lines[at]["group"]
        lines[at] = {**lines[at], "group": {**group, "topics": [entry if entry["name"] != topic else {
            **entry, "epochs": [1, 0], **{name: [max(0, (entry[name][0] or 0) - lost), entry[name][1]]
                                          for name in ("commits", "first", "end")}} for entry in group["topics"]]}}


def make_a_mess(history: History) -> None:
    rng = history.rng
    for journal, lines in history.lines.items():
        history.lines[journal] = [new for line in lines
                                  for new in (spoiled(line, rng) if "kafka_topic" in line and rng.random() < 0.3 else [line])]
    if "trace" in history.lines:
        create_again(history.lines["trace"], rng.choice(list(STEPS.values())), rng)
