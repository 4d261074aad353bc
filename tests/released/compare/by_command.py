"""Asks on the command line. asking.py says what a question looks like."""

from collections.abc import Iterator, Sequence

from ask_monitor import Monitor
from asking import ask_program
from stage import text_of


def by_command(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
    for question in questions:
        yield text_of(ask_program(monitor, question))
