"""The costs of the search over time in a long history: over_time.py STOPLINE [MEGABYTES [ROUNDS]].

Each of two ranks has an array of that size. The history lies in the current folder, whose disk is measured.
"""
import os
import re
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from runs import run, script, spread

SOURCE = Path(__file__).resolve().with_suffix(".c")
RANKS = 2
SECONDS, INTERVAL = 18, 4
VALUES = "values allsum(u[0:n])"


def forget_cached_images() -> list[Path]:
    images = sorted(Path().glob("run.stopline.history/*/*.images"))
    for path in images:
        with open(path, "rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    return images


def reading_time(array_bytes: int) -> float:
    """The time to read as many bytes of each set as the arrays have."""
    images, buffer = forget_cached_images(), bytearray(1 << 20)
    begin = time.monotonic()
    for path in images[1:]:  # the first set precedes the arrays
        with open(path, "rb", buffering=0) as file:
            for _ in range(RANKS * array_bytes // len(buffer)):
                file.readinto(buffer)
    return time.monotonic() - begin


def one_round(stopline: Path, array_bytes: int, bad_step: str) -> tuple[float, float]:
    disk = reading_time(array_bytes)

    def on_line(text: str) -> None:
        if text == "> echo opened\n":
            forget_cached_images()

    when = f"when allsum(u[0:n]) > {RANKS * array_bytes // 8}.25"
    result = script(stopline, f"echo opened; shell sleep 2; {VALUES}; echo; {when}; echo", "open", "run.stopline",
                    on_line=on_line)
    result.find(f"first holds at the end of time step {bad_step},")
    return result.between(VALUES)[0] / disk, result.between(when)[0] / INTERVAL


def main(stopline: str, megabytes: str = "128", rounds: str = "3") -> None:
    program, array_bytes = Path(stopline).resolve(), int(megabytes) << 20
    with tempfile.TemporaryDirectory(dir=Path.cwd()) as folder:
        os.chdir(folder)
        run("mpicc", "-g", "-O2", SOURCE, "-o", "app")
        recorded = run(program, "record", "--history", "100G", "--checkpoint-interval", f"{INTERVAL}s", "-o",
                       "run.stopline", "mpirun", "-n", RANKS, "./app", array_bytes // 8, SECONDS)
        bad_step = recorded.find(r"wrong write in step (\d+)")[1]
        sets = len(re.findall(r"Set \d+ is complete", recorded.text()))
        measured = [one_round(program, array_bytes, bad_step) for _ in range(int(rounds))]
    names = (f"`values` over {sets} sets / reading the arrays", "`when` / one interval")
    for name, column in zip(names, zip(*measured)):
        print(f"{name:45} {median(column):6.2f}  {spread(list(column))}")


if __name__ == "__main__":
    main(*sys.argv[1:])
