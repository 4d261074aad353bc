"""Finds the programs of the version to compare with, and builds them if necessary."""

import os
import subprocess
import sys
from pathlib import Path

from stage import PROGRAMS, ROOT, WORK


def is_built(checkout: Path) -> bool:
    return all((checkout / "bin" / name).is_file() for name in PROGRAMS)


def build(commit: str, checkout: Path) -> None:
    print(f"compare: building {commit[:8]} in {checkout}", file=sys.stderr)
    checkout.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], stdout=subprocess.PIPE, check=True)
    subprocess.run(["tar", "-x", "-C", checkout], input=archive.stdout, check=True)
    # The options and variables of the make that has called us are not meant for this build.
    environment = {name: value for name, value in os.environ.items() if name not in ("MAKEFLAGS", "SAN")}
    subprocess.run(["make", "-s", "-j", str(os.cpu_count()), "-C", checkout, "build"], env=environment, check=True)


def programs_of(version: str) -> Path | None:
    """Returns None if `version` is neither a checkout that is built nor a commit."""
    if version and is_built(Path(version)):
        return Path(version, "bin").resolve()
    found = subprocess.run(["git", "-C", ROOT, "rev-parse", "--verify", "--quiet", f"{version}^{{commit}}"],
                           stdout=subprocess.PIPE, text=True, check=False)
    if found.returncode != 0:
        return None
    commit = found.stdout.strip()
    checkout = WORK / "builds" / commit[:12]
    if not is_built(checkout):
        build(commit, checkout)
    return checkout / "bin"
