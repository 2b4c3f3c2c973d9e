"""Keeps the results of the long tests, so that a run can resume and the sample knows their times.

usage: long_results.py BUILD note        copies ctest's output from standard input, and notes each test's result
       long_results.py BUILD remaining CTEST-ARGUMENTS...
                                         prints the argument of `ctest -I` for those of the selected tests that
                                         have not passed with the present sources; nothing if all have
       long_results.py BUILD times       rewrites long-times.txt from the noted times
"""
import hashlib
import math
import re
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

from long_sample import TIMES, long_tests, read_times

ROOT = Path(__file__).resolve().parent.parent
SOURCES = ("CMakeLists.txt", "app", "gdbmi", "replay", "resources", "tests", "tracelib", "viewer")
RESULT = re.compile(r"^ *\d+/\d+ Test +#\d+: (.+?) \.*\s*(Passed|\*\*\*.*?) +([\d.]+) sec$")


@dataclass(frozen=True)
class Result:
    sources: str
    has_passed: bool
    seconds: float


def digest_of_sources(root: Path) -> str:
    digest = hashlib.sha256()
    for top in SOURCES:
        for path in [root / top, *sorted((root / top).rglob("*"))]:
            if path.is_file() and path.name != TIMES.name and "__pycache__" not in path.parts:
                digest.update(bytes(path.relative_to(root)) + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()[:16]


def note(output: Iterable[str], ledger: TextIO, sources: str) -> None:
    """Each result is written at once, because a run can be killed."""
    for line in output:
        print(line, end="", flush=True)
        if found := RESULT.match(line):
            print(sources, "passed" if found[2] == "Passed" else "failed", found[3], found[1], file=ledger, flush=True)


def latest_results(lines: Iterable[str]) -> dict[str, Result]:
    rows = (line.rstrip("\n").split(" ", 3) for line in lines if line.endswith("\n"))
    return {row[3]: Result(row[0], row[1] == "passed", float(row[2])) for row in rows}


def remaining(listing: str, results: dict[str, Result], sources: str) -> list[str]:
    """The numbers of the tests in the output of `ctest -N`."""
    passed = {name for name, result in results.items() if result.has_passed and result.sources == sources}
    return [number for number, name in re.findall(r"(?m)^ *Test +#(\d+): (.+)$", listing)
            if name not in passed and not name.endswith(" (Disabled)")]


def times_text(old: str, names: list[str], results: dict[str, Result]) -> str:
    """A test that has not passed keeps its line, or the pattern that estimates it."""
    measured, patterns = read_times(old)
    measured = {name: seconds for name, seconds in measured.items() if name in names}
    measured |= {name: max(math.ceil(results[name].seconds), 1) for name in names
                 if name in results and results[name].has_passed}
    needed = {next(rule for rule in patterns if re.search(rule[1], name)) for name in names if name not in measured}
    lines = [line for line in old.splitlines() if line.startswith("#")]
    lines += [f"{seconds} ={name}" for name, seconds in sorted(measured.items())]
    lines += [f"{seconds} {pattern}" for seconds, pattern in patterns[:-1] if (seconds, pattern) in needed]
    return "\n".join([*lines, "{} {}".format(*patterns[-1])]) + "\n"


def main() -> None:
    if len(sys.argv) < 3 or sys.argv[2] not in ("note", "remaining", "times"):
        sys.exit(__doc__)
    build, action = sys.argv[1:3]
    ledger = Path(build) / "test-results.txt"
    if action == "note":
        with open(ledger, "a") as file, open(sys.stdin.fileno(), errors="replace") as output:
            note(output, file, digest_of_sources(ROOT))
        return
    results = latest_results(ledger.read_text().splitlines(keepends=True) if ledger.exists() else [])
    if action == "times":
        TIMES.write_text(times_text(TIMES.read_text(), long_tests(build), results))
        return
    listing = subprocess.check_output(["ctest", "-N", *sys.argv[3:]], cwd=build, text=True)
    if numbers := remaining(listing, results, digest_of_sources(ROOT)):
        print(",".join(["0", "0", "0", *numbers]))


if __name__ == "__main__":
    main()
