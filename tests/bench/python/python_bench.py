#!/usr/bin/env python3
"""Times Python code under Stopline, without breakpoints and with one in another function."""
import argparse
import re
import subprocess
import tempfile
from pathlib import Path

WORKLOADS = Path(__file__).resolve().parent / "workloads.py"


def times_of(command: list[object]) -> dict[str, float]:
    output = subprocess.run(list(map(str, command)), check=True, capture_output=True, text=True, timeout=600).stdout
    return {name: float(seconds) for name, seconds in re.findall(r"time (\w+) (\S+)", output)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--baseline", type=Path, help="another build to compare with, in place of the plain run")
    parser.add_argument("--python", default="/usr/bin/python3")
    parser.add_argument("--launcher", default="mpirun")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    job = [options.launcher, "-n", 1, options.python, WORKLOADS]
    with tempfile.TemporaryDirectory() as folder:
        def debugged(build: Path, first: str) -> list[object]:
            script = Path(folder) / f"{len(first)}.txt"
            script.write_text(f"{first}\nrun\nwait exited within 300\noutput\n")
            return [build / "bin/stopline", "--batch", script, *job]

        commands = {"reference": debugged(options.baseline, "") if options.baseline else job,
                    "no breakpoint": debugged(options.build, ""),
                    "breakpoint elsewhere": debugged(options.build, "break never")}
        rounds = [{name: times_of(command) for name, command in commands.items()} for _ in range(options.rounds)]
    for workload in rounds[0]["reference"]:
        least = {name: min(one[name][workload] for one in rounds) for name in commands}
        reference = least.pop("reference")
        print(f"{workload:9} {reference * 1000:5.0f} ms" +
              "".join(f"   {name}: {seconds / reference:.2f}" for name, seconds in least.items()))


if __name__ == "__main__":
    main()
