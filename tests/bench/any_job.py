#!/usr/bin/env python3
"""Measures checkpoints, the data log and the checks on any job. See resources/docs/performance.md.

  any_job.py STOPLINE rewind   mpirun -n 4 ./app    seconds until variables show, from the end of the run
  any_job.py STOPLINE overhead mpirun -n 4 ./app    run time with and without log and checkpoints
  any_job.py STOPLINE alone    mpirun -n 4 ./app    rank 0 from its data log, against the plain job
  any_job.py STOPLINE domino   mpirun -n 4 ./app    share of the messages that domino logging keeps
  any_job.py STOPLINE check    mpirun -n 4 ./app    wall time of `stopline check`, against the plain job
  any_job.py STOPLINE flight   mpirun -n 4 ./app    the same for `stopline record --last`
  any_job.py STOPLINE atomics  mpirun -n 4 ./app    processor time of a recording, against STOPLINE_ATOMICS=off
"""
import argparse
import statistics
import tempfile

import runs
from runs import Run, run, spread


def script(options: argparse.Namespace, verbs: str, *flags: str) -> Run:
    return runs.script(options.stopline, verbs, *flags, *options.job)


def rewind(options: argparse.Namespace) -> None:
    moves = ["rollback"] * options.repeat + ["undo"] * options.repeat
    verbs = "".join(f"sleep 1; {verb}; locals 0; echo; " for verb in moves)
    result = script(options, f"break {options.stop}; run; wait; echo; sleep 2; {verbs}", "--rewind", options.rewind)
    print(f"run {result.between('run')[0]:.1f} s")
    for verb in ("rollback", "undo"):
        print(verb, *(f"{seconds:.2f}" for seconds in result.between(verb)))


def overhead(options: argparse.Namespace) -> None:
    modes: dict[str, list[Run]] = {"plain": [], "rerun": [], "auto": []}
    for _ in range(options.repeat):
        for mode, results in modes.items():
            results.append(run(*options.job) if mode == "plain" else
                           script(options, "run; wait exited; output 0; sleep 1", "--rewind", mode))
    plain = statistics.median(one.own_time() for one in modes["plain"])
    for mode, results in modes.items():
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


def against_plain(options: argparse.Namespace, *command: str) -> None:
    pairs = [(run(*options.job).wall, run(options.stopline, *command, *options.job).wall)
             for _ in range(options.repeat)]
    plain, other = (statistics.median(times) for times in zip(*pairs))
    print(f"plain {plain:.2f} s, {command[0]} {other:.2f} s, ratio {other / plain:.2f}; "
          + spread([second / first for first, second in pairs]))


def check(options: argparse.Namespace) -> None:
    against_plain(options, "check")


def flight(options: argparse.Namespace) -> None:
    with tempfile.TemporaryDirectory() as folder:
        against_plain(options, "record", "--last", options.last, "-o", f"{folder}/run.stopline")


def atomics(options: argparse.Namespace) -> None:
    def seconds(setting: str) -> float:
        with tempfile.TemporaryDirectory() as folder:
            return run("env", f"STOPLINE_ATOMICS={setting}", options.stopline, "record", "--data=all", "-o",
                       f"{folder}/run.stopline", *options.job).cpu

    pairs = [(seconds("off"), seconds("on")) for _ in range(options.repeat)]
    off, on = (statistics.median(times) for times in zip(*pairs))
    print(f"CPU without {off:.2f} s, with {on:.2f} s, ratio {on / off:.2f}; "
          + spread([second / first for first, second in pairs]))


def main() -> None:
    measures = {measure.__name__: measure for measure in (rewind, overhead, alone, domino, check, flight, atomics)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--stop", default="MPI_Finalize", help="breakpoint near the end of the run")
    parser.add_argument("--rewind", default="checkpoint")
    parser.add_argument("--interval", default="100ms", help="checkpoint interval for domino")
    parser.add_argument("--last", default="60s", help="for flight")
    parser.add_argument("stopline")
    parser.add_argument("measure", choices=measures)
    parser.add_argument("job", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    measures[options.measure](options)


if __name__ == "__main__":
    main()
