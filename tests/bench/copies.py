#!/usr/bin/env python3
"""Measures going back in the 130 MB stencil, relative to the plain job. Several builds take turns.

rollback   a rollback at the end, at once, and the debugging run without its start
origin     three links at once, and the memory that the first two add
floor      the same on tiny arrays, which leaves gdb's moves and the short probes
nan        explain for a NaN in step 57
reference  explain --reference, with 1 against 2 ranks
"""
import argparse
import contextlib
import ctypes
import json
import os
import random
import re
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from process_tree import descendants
from runs import Run, run, script
from stencil_rows import LAST, SOURCE

PR_SET_THP_DISABLE = 41
RANK_BYTES = 2 * 8 * 202 ** 3
ROWS = ("rollback", "origin", "floor", "nan", "reference")
TO_END = f"break stencil.f90:{LAST}; run; wait; focus 0; echo"
Figures = Iterator[tuple[str, float]]


def anonymous_bytes() -> int:
    """Of the job and the debugger. A shared page counts once, and a companion has the memory of its replay."""
    kilobytes = 0
    for process in descendants():
        with contextlib.suppress(OSError):
            if Path(f"/proc/{process}/comm").read_text() != "stopline-copier\n":
                text = Path(f"/proc/{process}/smaps_rollup").read_text()
                kilobytes += sum(map(int, re.findall(r"^Pss_Anon: +(\d+)", text, re.M)))
    return kilobytes << 10


class Rows:
    def __init__(self, threads: int) -> None:
        self.options = ["-fopenmp"] if threads > 1 else []
        self.plain = self.plain_start = 0.0

    def job(self, *arguments: int, cells: int = 200, source: Path = SOURCE, ranks: int = 2) -> tuple[object, ...]:
        program = Path(f"{source.stem}{cells}").absolute()
        if not program.exists():
            run("mpifort", "-g", "-O2", "-cpp", f"-DCELLS={cells}", *self.options, source, "-o", program)
        return "mpirun", "--oversubscribe", "-n", ranks, program, *arguments

    def run_plain(self) -> None:
        self.plain, self.plain_start = run(*self.job(60)).wall, run(*self.job(0, cells=8)).wall

    def rollback(self, stopline: Path) -> Figures:
        start = script(stopline, TO_END, *self.job(0, cells=8)).between("run")[0]
        result = script(stopline, f"{TO_END}; rollback; echo", *self.job(60))
        yield "debugging run (target 1.15)", (result.between("run")[0] - start) / (self.plain - self.plain_start)
        yield "rollback (0.25)", result.between("rollback")[0] / self.plain

    def links(self, stopline: Path, cells: int) -> list[float]:
        """The three ratios, and the memory in ranks. The script rests while that is read."""
        first, sizes = f"origin u({cells // 2},{cells // 2},3)", []
        result = script(stopline, f"{TO_END}; sleep 0.1; {first}; echo; operand 1; echo; sleep 0.2; present; "
                        "origin total; operand 1; echo", *self.job(60, cells=cells),
                        on_line=lambda text: sizes.append(anonymous_bytes()) if text.startswith("> sleep") else None)
        result.find(rf"operand 6: u\({cells // 2},{cells // 2},4\)[\s\S]*a sum of {cells ** 3} terms")
        times = result.between(first) + result.between("operand 1")
        return [one / self.plain for one in times] + [(sizes[1] - sizes[0]) / RANK_BYTES]

    def origin(self, stopline: Path) -> Figures:
        return zip(("first origin (0.4)", "further link (0.06)", "into the sum (0.3)", "memory in ranks (3)"),
                   self.links(stopline, 200))

    def floor(self, stopline: Path) -> Figures:
        return zip(("first origin, tiny", "further link, tiny", "into the sum, tiny"), self.links(stopline, 20))

    @staticmethod
    def explain(stopline: Path, *arguments: object) -> Run:
        result = run(stopline, "explain", "--json", *arguments, codes=(0, 1, 2, 3))
        reply = json.JSONDecoder().raw_decode(result.text(), result.find(r"^\{").start())[0]
        print(*(one["claim"] for one in reply["verdicts"][:1]), reply["incomplete"] or "", flush=True)
        return result

    def nan(self, stopline: Path) -> Figures:
        plain, explained = run(*self.job(60, 57)), self.explain(stopline, *self.job(60, 57))
        yield "explain of a NaN (4)", explained.wall / self.plain
        yield "the same in processor time", explained.cpu / plain.cpu
        yield "explain of a NaN, tiny", self.explain(stopline, *self.job(60, 57, cells=20)).wall / self.plain

    def reference(self, stopline: Path) -> Figures:
        good, bad = (self.job(source=SOURCE.with_name("divided_stencil.f90"), ranks=ranks) for ranks in (1, 2))
        run(stopline, "record", "--data=all", "-o", "good.stopline", *good)
        plain = run(*bad).wall
        yield "explain --reference (15)", self.explain(stopline, "--reference", "good.stopline", *bad).wall / plain


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--threads", type=int, default=1, help="of OpenMP in each rank")
    parser.add_argument("--small-pages", action="store_true", help="forbids transparent huge pages")
    parser.add_argument("--rows", type=lambda text: text.split(","), default=ROWS[:3], help=",".join(ROWS))
    parser.add_argument("stopline", nargs="+", type=lambda text: Path(text).resolve())
    options = parser.parse_args()
    if unknown := set(options.rows) - set(ROWS):
        parser.error(f"unknown: {', '.join(unknown)}")
    os.environ["OMP_NUM_THREADS"] = str(options.threads)
    os.environ.setdefault("OMP_WAIT_POLICY", "passive")
    ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, int(options.small_pages), 0, 0, 0)
    columns: dict[tuple[str, str], list[float]] = {}
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        rows = Rows(options.threads)
        for _ in range(options.rounds):
            time.sleep(random.random())  # checkpoints follow the time of day
            rows.run_plain()
            columns.setdefault(("plain job in seconds", ""), []).append(rows.plain)
            for row in options.rows:
                for stopline in options.stopline:
                    for name, figure in getattr(rows, row)(stopline):
                        columns.setdefault((name, str(stopline)), []).append(figure)
    for (name, build), column in columns.items():
        print(f"{name:30} {median(column):6.2f} ({min(column):.2f} to {max(column):.2f})  {build}")


if __name__ == "__main__":
    main()
