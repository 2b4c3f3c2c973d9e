#!/usr/bin/env python3
"""Measures the processor time of three kinds of job that cost Stopline most, relative to their plain runs.

  neighbours  neighbourhood collectives with MPI_PROC_NULL
  one-sided   six million small one-sided calls; needs OpenCoarrays
  jax         moves in a JAX program; needs --python with JAX and mpi4py
"""
import argparse
import os
import statistics
import tempfile
from collections.abc import Callable
from pathlib import Path

from process_tree import processor_time
from runs import run, script, spread

PROGRAMS = Path(__file__).resolve().with_name("targets")
JOB = ("mpirun", "-n", 2, "./app")


def compare(name: str, pairs: int, job: tuple[object, ...], work: Callable[[], object]) -> None:
    times = [(processor_time(lambda: run(*job)), processor_time(work)) for _ in range(pairs)]
    ratios = [measured / plain for plain, measured in times]
    plain, measured = map(statistics.median, zip(*times))
    print(f"{name}: {measured:.1f} s, plain {plain:.2f} s, ratio {statistics.median(ratios):.1f} ({spread(ratios)})",
          flush=True)


def compare_subcommand(options: argparse.Namespace, *words: str) -> None:
    compare(" ".join(words), options.pairs, JOB, lambda: run(options.stopline, *words, *JOB))


def neighbours(options: argparse.Namespace) -> None:
    true_bytes = 2 * 5000 * 8000
    run("mpicc", "-g", "-O2", PROGRAMS / "absent_neighbours.c", "-o", "app")
    compare_subcommand(options, "record", "--data=all", "-o", "run.stopline")
    sent = int(run(options.stopline, "info", "run.stopline").find(r"MPI_Neighbor_alltoall .* (\d+) bytes sent")[1])
    print(f"of the true bytes: file {os.path.getsize('run.stopline') / true_bytes:.2f}, info {sent / true_bytes:.2f}")


def one_sided(options: argparse.Namespace) -> None:
    run("caf", "-g", "-O2", PROGRAMS / "coarray_section.f90", "-o", "app")
    compare_subcommand(options, "record")
    compare_subcommand(options, "record", "--data=all")
    compare_subcommand(options, "explain")


def jax(options: argparse.Namespace) -> None:
    job = ("mpirun", "-n", 1, options.python, PROGRAMS / "jax_steps.py")
    verbs = "break jax_steps.py:10 if step == 7; run; wait stopped; rollback; rollback; reverse-next; -verify"
    compare("moves", options.pairs, job, lambda: print(script(options.stopline, verbs, *job).text()))


def main() -> None:
    cases = {"neighbours": neighbours, "one-sided": one_sided, "jax": jax}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--python", default="python3")
    parser.add_argument("stopline", type=os.path.abspath)
    parser.add_argument("case", choices=cases)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        cases[options.case](options)


if __name__ == "__main__":
    main()
