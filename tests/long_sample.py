"""Chooses about three minutes of the long tests by a commit's hash, for `tests/run --sample`.

usage: long_sample.py BUILD HASH

Standard output has two lines: a pattern for `ctest -R`, and the Debian packages that the chosen tests need.
Standard error lists the tests.
"""
import hashlib
import json
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

HERE = Path(__file__).resolve().parent
TIMES = HERE / "long-times.txt"
BUDGET_SECONDS = 400  # the sum of the times, which were measured on 2 busy cores, three tests at a time
LONGEST_SECONDS = 60


def long_tests(build: str) -> list[str]:
    listing = subprocess.check_output(["ctest", "--show-only=json-v1", "-L", "^long$", "-FA", ".*"], cwd=build)
    return [test["name"] for test in json.loads(listing)["tests"]]


@cache
def read_times(text: str) -> tuple[dict[str, int], list[tuple[int, str]]]:
    """The measured seconds by name, and the estimates with their patterns."""
    rules = [line.split(" ", 1) for line in text.splitlines() if line and not line.startswith("#")]
    return ({key[1:]: int(cost) for cost, key in rules if key.startswith("=")},
            [(int(cost), key) for cost, key in rules if not key.startswith("=")])


def seconds(name: str) -> int:
    measured, patterns = read_times(TIMES.read_text())
    return measured.get(name) or next(cost for cost, pattern in patterns if re.search(pattern, name))


def choose(names: list[str], commit: str) -> list[str]:
    """Takes the tests in an order that depends only on the commit and their names, until the budget is spent."""
    chosen = []
    left = BUDGET_SECONDS
    for name in sorted(names, key=lambda name: hashlib.sha256(f"{commit} {name}".encode()).digest()):
        cost = seconds(name)
        if cost <= min(left, LONGEST_SECONDS):
            chosen.append(name)
            left -= cost
    return sorted(chosen)


def packages(names: list[str]) -> list[str]:
    needed = []
    wanted = False
    for line in (HERE / "packages-long.txt").read_text().splitlines():
        if line.startswith("# for "):
            wanted = any(re.search(line.removeprefix("# for "), name) for name in names)
        elif wanted and line and not line.startswith("#"):
            needed.append(line)
    return needed


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    build, commit = sys.argv[1:]
    names = long_tests(build)
    chosen = choose(names, commit)
    if not chosen:
        sys.exit(f"{build} has no long tests; install the packages of tests/packages.txt and configure it again")
    print(f"{len(chosen)} of {len(names)} long tests:", *chosen, sep="\n  ", file=sys.stderr)
    print(f"^({'|'.join(map(re.escape, chosen))})$")
    print(*packages(chosen))


if __name__ == "__main__":
    main()
