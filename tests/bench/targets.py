#!/usr/bin/env python3
"""Measures the cost of recording and the time of moves on the release build. See resources/docs/performance.md.

It builds what it needs in build/bench. Without a row's name it prints all rows, which takes about 50 minutes.
"""
import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from random import Random
from statistics import mean, median
from time import monotonic

import real_sizes
import stencil_rows
from census import census
from runs import Run, is_settled, run, script, spread

ROOT = Path(__file__).resolve().parents[2]
SMOOTHING = ROOT / "tests/bench/targets/smoothing.c"
LATE, SWEEP = (next(i for i, text in enumerate(SMOOTHING.read_text().splitlines(), 1) if marker in text)
               for marker in ("LATE", "SWEEP"))
TO_END = f"break smoothing.c:{LATE}; run; wait; output 0; echo; sleep 2"
WHOLE_RUN = "run; wait exited; output; checkpoints 0"
UNITS = {"B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30}
NPB_RANKS = {"cg": 2, "mg": 2, "ft": 2, "is": 2, "ep": 2, "lu": 2, "sp": 4, "bt": 4}  # the last two need a square
# The grids of class A with a fifth of the time steps. LU skips two lines before each one that it reads.
NPB_FIFTHS = {"inputlu.data": "".join(f"\n\n{line}\n" for line in ("1 50", "50", "2", "1.2", "5*1e-8", "64 64 64")),
              "inputsp.data": "80\n0.0015\n64 64 64\n", "inputbt.data": "40\n0.0008\n64 64 64\n"}
PEPTIDE = Path("/usr/share/lammps/examples/peptide")  # of Debian's lammps-examples
WATER_TOPOLOGY = '#include "oplsaa.ff/forcefield.itp"\n#include "oplsaa.ff/spc.itp"\n[ system ]\nwater\n[ molecules ]\n'
WATER_RUN = "dt = 0.001\nnsteps = 3000\ncoulombtype = PME\nrcoulomb = 0.8\nrvdw = 0.8\n"


def job(ranks: int, *command: object) -> tuple[object, ...]:
    return "mpirun", "--oversubscribe", "-n", ranks, *command


def go_to(event: int) -> str:
    return f"point 0 {event | 1} before; stopline past; go; locals 0; echo"


def show(row: str, ratio: float, details: str) -> None:
    print(f"{row:52} {ratio:6.3f}  {details}", flush=True)


class Rows:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.bin: Path = options.build / "bin"
        self.stopline = self.bin / "stopline"
        run("mpicc", "-g", SMOOTHING, "-o", "smoothing")
        words = run(self.bin / "bench_floor", os.environ.get("TMPDIR", "/var/tmp")).text().split()
        self.floor = dict(zip(words[::2], map(float, words[1::2])))
        print("Floor in ns: {clock} per clock reading; per byte, {copy} to copy, {hash} to hash and {write} to write a "
              "new file".format(**self.floor), flush=True)

    def alternate(self, *ways: Callable[[], float]) -> tuple[float, list[list[float]]]:
        """The median time of the first way, and the ratios of the others to it in each round."""
        plain: list[float] = []
        ratios: list[list[float]] = [[] for _ in ways[1:]]
        begin = monotonic()
        while len(plain) < self.options.repeat or (monotonic() < begin + self.options.patience
                                                   and not all(map(is_settled, ratios))):
            order = 1 if len(plain) % 2 == 0 else -1
            first, *others = [way() for way in ways[::order]][::order]
            plain.append(first)
            for column, time in zip(ratios, others):
                column.append(time / first)
        return median(plain), ratios

    def overhead(self, name: str, *command: object) -> list[float]:
        sessions: list[Run] = []

        def debug() -> float:
            sessions.append(script(self.stopline, WHOLE_RUN, *command))
            return sessions[-1].own_time()

        plain, (ratios,) = self.alternate(lambda: run(*command).own_time(), debug)
        size, unit = sessions[0].find(r"; log ([\d.]+) (\w+)").groups()
        floor = 1 + float(size) * UNITS[unit] * (self.floor["copy"] + self.floor["hash"]) * 1e-9 / plain
        show(f"{name}: debugging run / plain", median(ratios),
             f"plain {plain:.2f} s; rank 0 logs {size} {unit}; floor {floor:.2f}; {spread(ratios)}")
        return ratios

    def npb_job(self, name: str) -> tuple[object, ...]:
        return job(NPB_RANKS[name], self.options.npb / f"{name}.A.x")

    def npb(self) -> None:
        inputs = NPB_FIFTHS if self.options.short else {}
        for file, text in inputs.items():
            Path(file).write_text(text)
        ratios = [self.overhead(f"NPB {name.upper()}", *self.npb_job(name)) for name in self.options.only]
        for file in inputs:
            Path(file).unlink()
        draw = Random(1)
        means = sorted(mean(median(draw.choices(one, k=len(one))) for one in ratios) for _ in range(1000))
        show(f"NPB: mean of {len(ratios)}", mean(map(median, ratios)),
             f"90% bootstrap interval {means[50]:.2f} to {means[-51]:.2f}; worst {max(map(median, ratios)):.2f}")

    def gromacs(self) -> None:
        Path("topol.top").write_text(WATER_TOPOLOGY)
        Path("grompp.mdp").write_text(WATER_RUN)
        run("gmx", "-nobackup", "solvate", "-cs", "spc216.gro", "-box", 3.5, "-o", "conf.gro", "-p", "topol.top")
        run("gmx", "grompp")
        self.overhead("GROMACS", *job(2, "gmx_mpi", "-nobackup", "mdrun", "-ntomp", 1, "-pin", "off"))

    def with_history(self, *command: object) -> Run:
        """It takes its sets as often as by default."""
        result = run(self.stopline, "record", "--history", "1T", "-o", "history.stopline", *command)
        result.find(r"reaches from [\d.]+s to [\d.hms]+,.*extracts")
        shutil.rmtree("history.stopline.history")
        return result

    def lammps(self) -> None:
        """A solvated peptide with PPPM. The first run of each way also counts the work of all processes."""
        def command(steps: int) -> tuple[object, ...]:
            text = re.sub(r"^run\s+\d+", f"run {steps}", (PEPTIDE / "in.peptide").read_text(), flags=re.M)
            Path("in.peptide").write_text(text)
            return job(2, "lmp", "-in", "in.peptide", "-log", "none")

        shutil.copy(PEPTIDE / "data.peptide", ".")
        seconds, trial_steps = self.options.seconds, 300
        long = command(int(trial_steps * seconds / run(*command(trial_steps)).own_time()))
        ways = {"plain": lambda: run(*long), "debugging run": lambda: script(self.stopline, WHOLE_RUN, *long),
                "--history": lambda: self.with_history(*long)}
        counts: dict[str, list[str]] = {}

        def loop_time(name: str) -> float:
            if name in counts:
                return ways[name]().own_time()
            result, counts[name] = census(ways[name], 0.25 * seconds, 0.85 * seconds)
            return result.own_time()

        plain, columns = self.alternate(*(partial(loop_time, name) for name in ways))
        for name, ratios in zip(list(ways)[1:], columns):
            show(f"LAMMPS: {name} / plain", median(ratios), f"plain {plain:.1f} s; {spread(ratios)}")
        for name, lines in counts.items():
            print(f"LAMMPS, {name}:", *lines, sep="\n  ", flush=True)

    def pingpong(self) -> None:
        command = job(2, self.bin / "bench_calls", "any", self.options.calls)
        ways = {"plain": lambda: run(*command),
                "record": lambda: run(self.stopline, "record", "-o", "run.stopline", *command),
                "debugging run": lambda: script(self.stopline, WHOLE_RUN, *command),
                "--history": lambda: self.with_history(*command),
                "check": lambda: run(self.stopline, "check", *command)}

        def per_call(way: Callable[[], Run]) -> float:
            return float(way().find(r"[\d.]+ ([\d.]+)$")[1])

        plain, columns = self.alternate(*(partial(per_call, way) for way in ways.values()))
        for name, ratios in zip(list(ways)[1:], columns):
            show(f"8-byte wildcard ping-pong: {name} / plain", median(ratios),
                 f"plain {plain:.0f} ns per call; floor {1 + 2 * self.floor['clock'] / plain:.2f}; {spread(ratios)}")

    def conditions(self) -> None:
        result = run(sys.executable, "-B", ROOT / "tests/bench/conditions.py", self.options.build, self.options.repeat)
        print("".join(text for _, text in result.lines if text.startswith("|")), end="", flush=True)

    def moves(self, name: str, ranks: int, steps: int, cells: int, idle: float, places: dict[str, list[float]]) -> Run:
        """The places are shares of the run. A step has two events."""
        verbs = "; ".join(f"{go_to(2 + int(2 * steps * share))}; present" for one in places.values() for share in one)
        result = script(self.stopline, f"{TO_END}; sleep {idle:.0f}; checkpoints 0; {verbs}",
                        *job(ranks, "./smoothing", steps, cells))
        rest, whole = iter(result.between("go")), result.own_time()
        count = len(result.find(r"at events ([\d ]+)")[1].split())
        for place, shares in places.items():
            times = [next(rest) for _ in shares]
            show(f"{name}: Go to {place} / run", median(times) / whole,
                 f"{median(times):.2f} s; {len(times)} moves, range {min(times) / whole:.3f} to "
                 f"{max(times) / whole:.3f}; run {whole:.1f} s; {count} checkpoints")
        return result

    def long(self) -> None:
        trial = run(*job(4, "./smoothing", 500, 200_000)).own_time()
        self.moves("4 ranks", 4, int(500 * 27 / trial), 200_000, 0, {"the middle": [0.5, 0.51, 0.52, 0.53, 0.54]})

    def large(self) -> None:
        """The job first rests for as long as it ran."""
        steps, cells = 40, 1 << 27
        plain = run(*job(2, "./smoothing", steps, cells)).own_time()
        places = {"the middle": [0.5] * 3, "other places": [0.15, 0.4, 0.75]}
        debugged = self.moves("1 GiB per rank", 2, steps, cells, plain, places).own_time()
        show("1 GiB per rank: debugging run / plain", debugged / plain, f"plain {plain:.1f} s; one pair")

    def many(self) -> None:
        command = job(64, "./smoothing", 100, 100)
        plain = run(*command).wall
        moves = f"{TO_END}; rollback; locals 0; echo; ranks; {go_to(101)}; ranks; across step; echo"
        result = script(self.stopline, moves, *command)
        stepped = script(self.stopline, f"{TO_END}; reverse-next; locals 0; echo", *command)
        for name, (seconds,) in (("first rollback", result.between("rollback")), ("later Go", result.between("go")),
                                 ("then a variable of all", result.between("across step")),
                                 ("first reverse-next", stepped.between("reverse-next"))):
            show(f"64 ranks: {name} / plain job", seconds / plain, f"{seconds:.2f} s; plain {plain:.2f} s")

    def stencil(self) -> None:
        for row in stencil_rows.moves(self.stopline, self.options.repeat):
            show(*row)

    def rollbacks(self) -> None:
        for row in stencil_rows.rollbacks(self.stopline, self.options.repeat):
            show(*row)

    def checkpoints(self) -> None:
        show(*stencil_rows.long_run(self.stopline, self.options.repeat))

    def scaling(self) -> None:
        for row in stencil_rows.scaling(self.stopline):
            show(*row)

    def symbols(self) -> None:
        for row in real_sizes.large_program(self.stopline, self.options.repeat):
            show(*row)

    def imports(self) -> None:
        for row in real_sizes.imports(self.stopline, self.options.python, self.options.repeat):
            show(*row)

    def locks(self) -> None:
        for row in real_sizes.fine_grained(self.stopline, 3 * self.options.repeat):
            show(*row)

    def agents(self) -> None:
        def per_rank(ranks: int, times: int) -> float:
            return median(float(run(self.bin / "bench_agents", ranks).find(r"([\d.]+) per rank")[1])
                          for _ in range(times))

        few = per_rank(64, 5)
        for ranks in 1024, 4096:
            time = per_rank(ranks, 1)
            show(f"Front end per rank and stop: {ranks} / 64 agents", time / few, f"{time:.3f} / {few:.3f} ms")

    def first(self) -> None:
        def first_go(kind: str, events: int) -> float:
            run(self.stopline, "record", "-o", "run.stopline", *job(2, self.bin / "bench_calls", kind, events // 4))
            return script(self.stopline, f"open run.stopline; {go_to(1001)}").between("go")[0]

        for kind, name, events in ("pingpong", "", self.options.events), ("any", " with wildcards", 10_000_000):
            long, short = first_go(kind, events), first_go(kind, 10_000)
            show(f"First Go{name}: {events:,} / 10,000 events", long / short, f"{long:.2f} / {short:.2f} s")

    def restore(self) -> None:
        for steps in 20, 80:
            command = job(1, "./smoothing", steps, 500_000_000 // 8, "crash")
            recorded = run(self.stopline, "record", "--last", "2s", "-o", "run.stopline", *command, codes=(134,))
            begin = monotonic()
            opened = script(self.stopline, f"wait; expect print steps = {steps}; echo", "open", "run.stopline")
            seconds = next(moment for moment, text in opened.lines if text.startswith("> echo")) - begin
            show("Rank of 500 MB: open to variables / run", seconds / recorded.own_time(),
                 f"{seconds:.2f} s; run {recorded.own_time():.1f} s; saved "
                 + recorded.find(r"Saved rank 0 \((.*)\)")[1])

    def search(self) -> None:
        cells = 10_000_000
        line, command = f"smoothing.c:{SWEEP}", job(1, "./smoothing", 5, cells)
        when = f"when step == 4 && i == {cells - 9} at {line}"
        verbs = (f"break {line} if step == 4 && i == {cells - 5}; run; wait; delete all; reverse-next; print i; echo; "
                 f"break {line} if step == 0 && i == 5; reverse-continue; print i; echo; {when}; print i; echo")
        plain, result = run(*command).own_time(), script(self.stopline, verbs, *command)
        for verb, hits in ("reverse-next", cells), ("reverse-continue", 5 * cells), (when, 5 * cells):
            seconds, = result.between(verb)
            show(f"{verb.split()[0]} after {hits:,} hits / plain run", seconds / plain,
                 f"{seconds:.2f} s, or {seconds / hits * 1e9:.0f} ns per hit")

    def domino(self) -> None:
        for name in "lu", "sp":
            command = job(4, self.options.npb / f"{name}.A.x")
            result = script(self.stopline, "break MPI_Finalize; run; wait; domino; checkpoints 0", "--data=domino",
                            "--checkpoint-interval", "2s", *command)
            kept, received = map(int, result.find(r"kept (\d+) of (\d+) messages").groups())
            events = re.findall(r"\d+", result.find(r"at events ([\d ]+)")[1])
            show(f"Domino logging, {name.upper()}: messages kept / received", kept / received,
                 f"{sum(int(event) > 2 for event in events)} checkpoints after MPI_Init")


ROWS = ("npb", "gromacs", "lammps", "large", "pingpong", "conditions", "long", "many", "agents", "first", "domino",
        "restore", "search", "stencil", "rollbacks", "checkpoints", "scaling", "symbols", "imports", "locks")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--build", type=lambda text: Path(text).resolve(), help="a finished build to measure instead")
    parser.add_argument("--npb", type=lambda text: Path(text).resolve(), help="the folder of cg.A.x and the others")
    parser.add_argument("--python", type=lambda text: Path(text).absolute(),
                        help="an interpreter with mpi4py, h5py, pandas and SciPy, and an mpirun beside it")
    parser.add_argument("--only", type=lambda text: text.split(","), default=list(NPB_RANKS), help="such as cg,is")
    parser.add_argument("--short", action="store_true", help="a fifth of the steps of LU, SP and BT, for more pairs")
    parser.add_argument("--repeat", type=int, default=5, help="the fewest pairs of runs")
    parser.add_argument("--patience", type=float, default=120, help="seconds per row in which to narrow its interval")
    parser.add_argument("--seconds", type=float, default=32, help="of a plain run of LAMMPS")
    parser.add_argument("--calls", type=int, default=500_000, help="of each rank in the ping-pong")
    parser.add_argument("--events", type=int, default=300_000_000, help="of the long recording for the first Go")
    parser.add_argument("rows", nargs="*", metavar="ROW", help=", ".join(ROWS))
    options = parser.parse_args()
    if unknown := set(options.rows) - set(ROWS) | set(options.only) - set(NPB_RANKS):
        parser.error(f"unknown: {', '.join(unknown)}")
    if options.build is None:
        options.build = ROOT / "build/bench"
        subprocess.run(["cmake", "--preset", "release", "-B", options.build, "-DSTOPLINE_TESTS=ON"], cwd=ROOT,
                       check=True)
        subprocess.run(["cmake", "--build", options.build, "--target", "all", "bench_targets"], check=True)
    os.environ.update(OMPI_ALLOW_RUN_AS_ROOT="1", OMPI_ALLOW_RUN_AS_ROOT_CONFIRM="1")
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        rows = Rows(options)
        for name in options.rows or ROWS:
            if name in ("npb", "domino") and options.npb is None:
                print(f"{name}: left out; build the NAS benchmarks of class A and give --npb")
            elif name == "imports" and options.python is None:
                print("imports: left out; give --python")
            elif name == "gromacs" and shutil.which("gmx_mpi") is None:
                print("gromacs: left out; gmx_mpi is not installed")
            elif name == "lammps" and not (shutil.which("lmp") and PEPTIDE.exists()):
                print("lammps: left out; install Debian's lammps and lammps-examples")
            else:
                getattr(rows, name)()


if __name__ == "__main__":
    main()
