"""Runs a job or a script, and notes the time of each line of its output."""
import math
import re
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class Run:
    wall: float
    cpu: float
    lines: list[tuple[float, str]]

    def text(self) -> str:
        return "".join(text for _, text in self.lines)

    def between(self, verb: str) -> list[float]:
        """The times from each use of a script verb to the next `echo`."""
        return [next(end for end, later in self.lines[i:] if later.startswith("> echo")) - begin
                for i, (begin, text) in enumerate(self.lines) if text == f"> {verb}\n"]

    def find(self, pattern: str) -> re.Match[str]:
        return re.search(pattern, self.text(), re.M) or sys.exit(f"no match for {pattern} in:\n{self.text()}")

    def own_time(self) -> float:
        """The time that a NAS benchmark, GROMACS, LAMMPS or one of our programs reports, which leaves out the start."""
        found = re.search(r"Time in seconds = *(\S+)|Time: +\S+ +(\S+)|Loop time of (\S+)", self.text())
        return float(found[1] or found[2] or found[3]) if found else self.wall


def run(*command: object, codes: tuple[int, ...] = (0,), on_line: Callable[[str], None] | None = None) -> Run:
    begin, used = time.monotonic(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with subprocess.Popen([str(word) for word in command], text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as process:
        lines = []
        for text in process.stdout or ():
            lines.append((time.monotonic(), text))
            if on_line:
                on_line(text)
    result = Run(time.monotonic() - begin, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - used, lines)
    if process.returncode not in codes:
        sys.exit(f"{command} failed:\n{result.text()}")
    return result


def median_interval(values: list[float]) -> tuple[float, float]:
    """Holds the true median with at least 90% confidence, by the sign test. Below five values it is their range."""
    ordered, count = sorted(values), len(values)
    outside = 0
    while sum(math.comb(count, i) for i in range(outside + 2)) <= 0.05 * 2 ** count:
        outside += 1
    return ordered[outside], ordered[-1 - outside]


def spread(ratios: list[float]) -> str:
    """Of the ratios of alternating runs."""
    lower, upper = median_interval(ratios)
    return f"{len(ratios)} pairs, {'90% interval' if len(ratios) >= 5 else 'range'} {lower:.2f} to {upper:.2f}"


def is_settled(ratios: list[float]) -> bool:
    """True once the interval can tell 1.08 from 1.22."""
    if len(ratios) < 5:
        return False
    lower, upper = median_interval(ratios)
    return upper / lower < 1.22 / 1.08


def script(stopline: object, verbs: str, *arguments: object, on_line: Callable[[str], None] | None = None) -> Run:
    """`verbs` are separated by semicolons."""
    with tempfile.NamedTemporaryFile("w") as file:
        print(verbs.replace("; ", "\n"), file=file, flush=True)
        return run(stopline, "--wait", "3600", "--batch", file.name, *arguments, on_line=on_line)
