"""All that may differ between two runs of one version. Everything else is compared byte for byte."""

import re

MASKS = {
    # Others write to the same disk.
    r'[\d.]+ [kMGTP]?B(?= free)': "<space>",
    r'(?<="disk_free_bytes":)\d+': '"<space>"',
    # The monitor measures these times with the monotonic clock, which MONITOR_NOW does not stop.
    r'(?<="gone_age_ms":)\d+': '"<time>"',
    r"(?<=Waiting for files).* for [\d.]+ s": " for <time>",
    r"(?<= after )\d+ (s|min)(?= of (OK|UNKNOWN|WARN|CRIT))": "<time>",
    # The token of a preview is random.
    r'(?<="token":")[^"]+': "<random>",
}

OF_BROKER = {
    r"(?<=127\.0\.0\.1:)\d+": "<port>",
    # librdkafka warns about the embedded broker once for each connection, and the number of connections varies.
    r"(producer|tracker): message from librdkafka \(facility=AUTOCREATE.*?\)(\n|\\n)": "",
}

# The producer and the tracker do not know MONITOR_NOW, so their ages grow.
OF_REAL_TIME = {
    r"(?<=events of the last )[\d.dhms ]+(?= may)": "<age>",
    r"(\d+ (s|min|h|days) )+(?=ago)": "<age> ",
}


def masked(answer: str, masks: dict[str, str] = MASKS) -> str:
    for pattern, replacement in masks.items():
        answer = re.sub(pattern, replacement, answer)
    return answer
