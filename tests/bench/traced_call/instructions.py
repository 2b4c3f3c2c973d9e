#!/usr/bin/env python3
"""Counts the instructions that Stopline adds to an MPI call, with callgrind. They do not depend on the load.

One rank sends 8 bytes to itself and receives them from any source, so it never spins.
"""
import argparse
import os
import re
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from runs import run  # noqa: E402

CALLS = 100_000
MODES = {"trace": (), "data-log": ("--data=all",), "history": ("--history", "1T", "--checkpoint-interval", "100h")}


def count(folder: Path, calls: str, profile: Path, *stopline: object) -> float:
    run(*stopline, "mpirun", "-n", 1, "valgrind", "-q", "--tool=callgrind", "--instr-atstart=no", "--dump-instr=yes",
        f"--callgrind-out-file={profile}.%p", folder / "bench_calls", calls, CALLS)
    totals = {path: int(total) for path in profile.parent.glob(f"{profile.name}.*")
              for total in re.findall(r"^totals: (\d+)", path.read_text(), re.M)}
    largest = max(totals, key=totals.__getitem__)  # the others belong to forks
    largest.rename(profile)
    for path in profile.parent.glob(f"{profile.name}.*"):
        path.unlink()
    return totals[largest] / CALLS


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--calls", default="any", choices=("any", "exchange", "test"), help="see calls.c")
    parser.add_argument("--keep", type=Path, help="a folder for the profiles, which callgrind_annotate reads")
    parser.add_argument("bin", type=Path, help="the folder of stopline and bench_calls")
    parser.add_argument("modes", nargs="*", metavar="MODE", help=", ".join(MODES))
    options = parser.parse_args()
    os.environ.update(OMPI_ALLOW_RUN_AS_ROOT="1", OMPI_ALLOW_RUN_AS_ROOT_CONFIRM="1")
    with tempfile.TemporaryDirectory() as temporary:
        profiles = options.keep or Path(temporary)
        plain = count(options.bin, options.calls, profiles / "plain")
        print(f"plain: {plain:.0f} instructions per call", flush=True)
        for mode in options.modes or MODES:
            total = count(options.bin, options.calls, profiles / mode, options.bin / "stopline", "record", *MODES[mode],
                          "-o", f"{temporary}/{mode}.stopline")
            print(f"{mode}: {total - plain:.0f} more", flush=True)


if __name__ == "__main__":
    main()
