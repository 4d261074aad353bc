"""Makes a scene of a function that writes a few hundred orders and one kind of trouble."""

import dataclasses
import shlex
from collections.abc import Callable, Sequence
from typing import Any

import questions
from by_browser import by_browser
from by_chat import by_chat
from by_command import by_command
from by_keys import by_keys
from by_route import by_route
from stage import Scene, Visit

Writer = Callable[[], None]
ALARM_SCENES: list[Scene] = []
QUIET = ("silence",)


def verdict_visits(chat: Sequence[str]) -> list[Visit]:
    """Each place where the monitor says what is wrong."""
    return [Visit("verdict", by_command, questions.VERDICT), Visit("health", by_route, questions.VERDICT_ROUTES),
            Visit("alarms", by_keys, questions.VERDICT_KEYS), Visit("banner", by_browser, questions.BANNER),
            Visit("chat", by_chat, chat)]


def scene(options: str = "", chat: Sequence[str] = ("slack",), more: Sequence[str] = (), without: Sequence[str] = (),
          **facts: Any) -> Callable[[Writer], Writer]:
    """`more` has further questions for the command line, and `without` names visits to leave out. `facts` has members of
    Scene, by default those of a running tracker."""
    def register(write: Writer) -> Writer:
        visits = [visit for visit in verdict_visits(chat) if visit.name not in without]
        visits.append(Visit("more", by_command, more))
        usual = Scene(write.__name__, write, visits, shlex.split(options), running=["tracker.events"])
        ALARM_SCENES.append(dataclasses.replace(usual, **facts))
        return write

    return register
