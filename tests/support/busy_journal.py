"""The journal of a busy tracker, for month.py: many lines in the current file, and three for each made-up order."""

from pathlib import Path

from month_shop import stamp_of_second

# By the seconds over which the lines are spread.
BUSY_QUESTIONS = {600: ["--order SO-7", "--orders", "--refused"], 86400: ["--check", "--json"]}
STATUSES = ["created", "paid", "delivered"]
PARTITIONS = 4


def write_journal(folder: Path, lines: int, seconds: int, end_ms: int) -> None:
    """Formats the lines itself, because there are millions, and journal_lines.record_line is too slow for that."""
    offsets = [0] * PARTITIONS
    with open(folder / "tracker.events", "w") as journal:
        for n in range(lines):
            at, order = end_ms // 1000 - seconds + n * seconds // lines, n // len(STATUSES)
            partition = order % PARTITIONS
            outcome = '"dead_lettered","reason":"PROCESS","error":"no stock"' if n % 10000 == 0 else '"processed"'
            journal.write(
                f'{{"timestamp":"{stamp_of_second(at)}","event_type":"message.received","kafka_topic":"orders",'
                f'"kafka_partition":{partition},"kafka_offset":{offsets[partition]},"message_size":300,"deserialized":true,'
                f'"kafka_timestamp_ms":{at * 1000 - n % 40},"kafka_key":"SO-{order}","outcome":{outcome},"attempts":1,'
                f'"latency_ms":{n % 40},"order_id":"SO-{order}","order_status":"{STATUSES[n % len(STATUSES)]}",'
                f'"order_customer":"C{order % 50000}","order_total":{order % 300}.95,"order_currency":"EUR",'
                f'"end":"{partition}/{offsets[partition]}"}}\n')
            offsets[partition] += 1
