"""A transcript is the file with the answers of one visit. Each answer has its question as a heading."""

import difflib
import re
from pathlib import Path

HEADING = "\n######## "
NO_ANSWER = "(no answer) "
NOT_ASKED = "(not asked, because an earlier question got no answer)\n"
LINES_SHOWN = 14
COLUMNS_SHOWN = 200


def write(path: Path, answers: list[tuple[str, str]]) -> None:
    """An interrupted run leaves no half transcript, which the next run would trust."""
    path.parent.mkdir(parents=True, exist_ok=True)
    unfinished = path.with_suffix(".part")
    unfinished.write_bytes("".join(f"{HEADING}{question}\n{answer}" for question, answer in answers).encode())
    unfinished.replace(path)


def read(path: Path) -> list[str]:
    return [section.partition("\n")[2] for section in path.read_bytes().decode().split(HEADING)[1:]]


def is_complete(path: Path) -> bool:
    return path.exists() and not any(answer.startswith(NO_ANSWER) for answer in read(path))


def short_lines(answer: str) -> list[str]:
    """Gives each member of a JSON object a line of its own, and breaks the lines that are still too long."""
    members = re.sub(r',(?="\w+":|\{")', ",\n  ", answer.replace("\r", "\\r"))
    return re.sub(f"(.{{{COLUMNS_SHOWN}}})(?=.)", "\\1\n", members).split("\n")


def difference(old: str, new: str) -> list[str]:
    """Returns a short unified diff, or no line if the answers are equal. A missing answer equals nothing."""
    if old.startswith(NO_ANSWER) or new.startswith(NO_ANSWER):
        return [f"{side}: {answer.strip()}" for side, answer in (("old", old), ("new", new)) if answer.startswith(NO_ANSWER)]
    if old == new or NOT_ASKED in (old, new):
        return []
    lines = list(difflib.unified_diff(short_lines(old), short_lines(new), n=1, lineterm=""))[2:]
    if len(lines) > LINES_SHOWN:
        lines[LINES_SHOWN:] = [f"... and {len(lines) - LINES_SHOWN} more lines"]
    return lines or ["(they differ only in white space)"]
