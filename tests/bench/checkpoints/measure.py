#!/usr/bin/env python3
"""Measures checkpoints and the data log on any job. See resources/docs/performance.md.

  measure.py STOPLINE rewind   mpirun -n 4 ./app    seconds until variables show, from the end of the run
  measure.py STOPLINE overhead mpirun -n 4 ./app    run time with and without log and checkpoints
  measure.py STOPLINE alone    mpirun -n 4 ./app    rank 0 from its data log, against the plain job
  measure.py STOPLINE domino   mpirun -n 4 ./app    share of the messages that domino logging keeps
"""
import argparse
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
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

    def own_time(self) -> float:
        """The time that a NAS benchmark reports, which leaves out the start."""
        found = re.search(r"Time in seconds = *(\S+)", self.text())
        return float(found[1]) if found else self.wall


def run(*command: str) -> Run:
    begin, used = time.monotonic(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with subprocess.Popen(command, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        lines = [(time.monotonic(), text) for text in process.stdout or ()]
    result = Run(time.monotonic() - begin, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - used, lines)
    if process.returncode != 0:
        sys.exit(f"{command} failed:\n{result.text()}")
    return result


def script(options: argparse.Namespace, verbs: str, *flags: str) -> Run:
    with tempfile.NamedTemporaryFile("w") as file:
        print(verbs.replace("; ", "\n"), file=file, flush=True)
        return run(options.stopline, "--wait", "3600", "--batch", file.name, *flags, *options.job)


def rewind(options: argparse.Namespace) -> None:
    moves = ["rollback"] * options.repeat + ["undo"] * options.repeat
    verbs = "".join(f"sleep 1; {verb}; locals 0; echo; " for verb in moves)
    result = script(options, f"break {options.stop}; run; wait; echo; sleep 2; {verbs}", "--rewind", options.rewind)
    print(f"run {result.between('run')[0]:.1f} s")
    for verb in ("rollback", "undo"):
        print(verb, *(f"{seconds:.2f}" for seconds in result.between(verb)))


def overhead(options: argparse.Namespace) -> None:
    runs: dict[str, list[Run]] = {"plain": [], "rerun": [], "auto": []}
    for _ in range(options.repeat):
        for mode, results in runs.items():
            results.append(run(*options.job) if mode == "plain" else
                           script(options, "run; wait exited; output 0; sleep 1", "--rewind", mode))
    plain = statistics.median(one.own_time() for one in runs["plain"])
    for mode, results in runs.items():
        seconds = statistics.median(one.own_time() for one in results)
        print(f"{mode}: {seconds:.2f} s, ratio {seconds / plain:.2f}, "
              f"CPU of all processes {statistics.median(one.cpu for one in results):.2f} s")


def alone(options: argparse.Namespace) -> None:
    plain = run(*options.job)
    with tempfile.TemporaryDirectory() as folder:
        file = f"{folder}/run.stopline"
        recorded = run(options.stopline, "record", "--data=all", "-o", file, *options.job)
        replayed = run(options.stopline, "replay", file, "--rank", "0")
    for name, result in (("plain", plain), ("record", recorded), ("alone", replayed)):
        print(f"{name}: {result.wall:.2f} s, ratio {result.wall / plain.wall:.2f}, CPU {result.cpu:.2f} s")


def domino(options: argparse.Namespace) -> None:
    result = script(options, f"break {options.stop}; run; wait; domino; checkpoints 0", "--data=domino",
                    "--checkpoint-interval", options.interval)
    print(result.text().partition("> domino\n")[2], end="")


def main() -> None:
    measures = {measure.__name__: measure for measure in (rewind, overhead, alone, domino)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--stop", default="MPI_Finalize", help="breakpoint near the end of the run")
    parser.add_argument("--rewind", default="checkpoint")
    parser.add_argument("--interval", default="100ms", help="checkpoint interval for domino")
    parser.add_argument("stopline")
    parser.add_argument("measure", choices=measures)
    parser.add_argument("job", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    measures[options.measure](options)


if __name__ == "__main__":
    main()
