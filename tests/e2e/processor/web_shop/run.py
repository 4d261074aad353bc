"""Plays the scenes of scenes.py in all shops at once. web_shop.bats runs this file with a Kafka at $KAFKA_BROKER.

    WEB_SHOP_SCENES=poison,repair   only these scenes
    WEB_SHOP_SHOPS=busy             only these shops
    WEB_SHOP_BIN=FOLDER             the programs in this folder, instead of those in bin/

The day continues after a failed check, so one run shows all of them. The shops' folders then stay. In each, the file
`reports` has what the monitor said in each second, and `messages` has the chat.
"""

import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import DAY_MAX_SECONDS, HERE, Shop
from scenes import SCENES, SHOPS, TRYING_SCENES, TWO_TRACKERS_SCENES, day_of


def chosen(variable, table):
    """Returns no names if the variable is not set."""
    names = os.environ[variable].split(",") if os.environ.get(variable) else []
    if not set(names) <= set(table):
        sys.exit(f"{variable} may name only {', '.join(table)}")
    return names


def failed_checks(shop, checks):
    for check in checks:
        try:
            check(shop)
        except AssertionError as error:
            yield f"{check.__name__}: {error}"


def play_scene(shop, rows, last_checks):
    """Yields the failures."""
    shop.scene_began = time.time()
    for event, checks in rows:
        shop.earlier_messages = len(shop.lines("messages"))
        event(shop)
        yield from failed_checks(shop, checks)
    yield from failed_checks(shop, last_checks)


def play_day(shop, scenes):
    """Returns the failures. An event that fails ends the day, since the state of the shop is then unknown."""
    name, failures = shop.folder.name, []
    table, last_checks = day_of(name)
    try:
        shop.open()
        for scene in filter(table.__contains__, scenes or table):
            for failure in play_scene(shop, table[scene], last_checks):
                failures.append(f"{name} {scene}: {failure}")
            print(f"{name} {scene}: {time.time() - shop.scene_began:.0f} s\n", end="", flush=True)  # one write
    except Exception:
        failures.append(f"{name}: {traceback.format_exc()}")
    finally:
        shop.close()
    return failures


def main():
    # Both signals end this process at once, and its programs end with it.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    signal.alarm(DAY_MAX_SECONDS)
    scenes = chosen("WEB_SHOP_SCENES", SCENES | TRYING_SCENES | TWO_TRACKERS_SCENES)
    names = chosen("WEB_SHOP_SHOPS", SHOPS) or list(SHOPS)
    programs = Path(os.environ.get("WEB_SHOP_BIN") or HERE.parents[3] / "bin").resolve()
    folder = Path(tempfile.mkdtemp(prefix="day-"))
    with ThreadPoolExecutor(len(names)) as pool:
        days = [pool.submit(play_day, Shop(folder / name, programs, **SHOPS[name]), scenes) for name in names]
    failures = [f"FAILED {failure}" for day in days for failure in day.result()]
    if failures:
        sys.exit("\n".join([*failures, f"the files are in {folder}"]))
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
