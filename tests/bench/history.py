#!/usr/bin/env python3
"""Measures a long history: its overhead and its log on any job, or the cost of a set of large images.

  history.py BIN job -n 2 ./app args   the job's time with logging alone over its plain time, the log's size, and the
                                       time of a replay of the whole run over its recorded time
  history.py BIN sets                  the pause of a set over a plain write of its bytes to the disk, and the memory
                                       that the job takes beyond its plain peak (it needs a cgroup of version 1)
  history.py BIN duration              the memory and the disk of a job, and of one that takes ten times as long
"""
import argparse
import os
import re
import shutil
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from runs import Run, run, spread

E2E = Path(__file__).resolve().parents[1] / "e2e"
sys.path.append(str(E2E / "flight"))
from memory_cgroup import memory_cgroup  # noqa: E402

MIB = 1 << 20


def working_time(job: Run) -> float:
    """From the job's first line of output to its last, which leaves out the fixed cost of a start and an end."""
    times = [at for at, text in job.lines if not text.startswith("stopline:")]
    return times[-1] - times[0]


def measure_job(stopline: Path, job: list[str], pairs: int, with_floor: bool) -> None:
    with tempfile.TemporaryDirectory() as folder:
        recording = Path(folder) / "run.stopline"
        ratios, floors = [], []
        for _ in range(pairs):
            plain = working_time(run("mpirun", *job))
            if with_floor:
                traced = run(stopline, "record", "-o", Path(folder) / "trace", "mpirun", *job)
                floors.append(working_time(traced) / plain)
            recorded = run(stopline, "record", "--history", "1T", "--checkpoint-interval", "100h", "-o", recording,
                           "mpirun", *job)
            span = recorded.find(r"reaches from ([\d.]+)s to ([\d.]+)s.*extracts")
            ratios.append(working_time(recorded) / plain)
        seconds = float(span[2]) - float(span[1])
        calls = list(map(int, re.findall(r"^  \d+ +\d+ events, (\d+) calls", run(stopline, "info", recording).text(),
                                         re.M)))
        log = sum(path.stat().st_size for path in Path(folder).glob("*.history/*/*.log"))
        replay = run(stopline, "replay", recording, "--last", "200ms", "--save", "0", "-o", Path(folder) / "part",
                     codes=(0, 1))
        replayed = next((at for at, text in replay.lines if "The replay " in text), replay.lines[-1][0])
        replayed -= replay.lines[0][0]
    print(f"time over the plain job ({plain:.1f} s): {median(ratios):.2f}; {spread(ratios)}")
    if floors:
        print(f"the same with only a trace: {median(floors):.2f}; {spread(floors)}")
    print(f"log: {log / len(calls) / seconds * 3600 / 1e9:.3f} GB per rank and hour, "
          f"{log / sum(calls):.2f} bytes per call")
    print(f"replay over the recorded time ({seconds:.1f} s): {replayed / seconds:.2f}; "
          f"saving the part takes {replay.wall - replayed:.1f} s more")
    print(replay.find(r"The replay .*")[0])


def plain_write(size: int) -> float:
    data = os.urandom(MIB)
    os.sync()
    begin = time.monotonic()
    with open("plain", "wb", buffering=0) as file:
        for _ in range(size // MIB):
            file.write(data)
        os.fsync(file.fileno())
    seconds = time.monotonic() - begin
    os.unlink("plain")
    return seconds


def measure_sets(stopline: Path, ranks: int, megabytes: int, sets: int) -> None:
    job = ["mpirun", "-n", ranks, "./steps", f"mb={megabytes}"]
    limit = ranks * megabytes * 5 // 4
    with memory_cgroup("plain", limit) as group:
        if group is None:
            sys.exit("no memory cgroup can be made")
        run(*group.launcher(), *job, "steps=5")
        plain_peak = group.peak_bytes()

    def on_line(text: str) -> None:
        if f"Set {sets + 1} is complete" in text:
            Path("gate").touch()

    with memory_cgroup("history", limit) as group:
        assert group is not None
        recorded = run(*group.launcher(), stopline, "record", "--history", "1T", "--checkpoint-interval", "1s", *job,
                       "gate=1", on_line=on_line)
        peak, kills = group.peak_bytes(), group.oom_kills()
    pauses = list(map(float, re.findall(r"after a pause of ([\d.]+)s", recorded.text())))[1:sets + 1]
    size = max(path.stat().st_size for path in Path().glob("*.history/*/*.images"))
    shutil.rmtree("run.stopline.history")
    write = median(plain_write(size) for _ in range(sets))
    print(f"{size // MIB} MiB: pause {median(pauses):.1f} s, plain write {write:.1f} s, "
          f"ratio {median(pauses) / write:.2f}")
    print(f"peak of memory, with the page cache: {(peak - plain_peak) / ranks / MIB:.0f} MiB more per rank; "
          f"{kills} kills")


def measure_duration(stopline: Path, ranks: int, steps: int) -> None:
    """Both jobs read the clock so often that they fill the bounded log of readings."""
    budget = 300 * MIB
    memory, disk = [0], [0]
    with memory_cgroup(f"duration{steps}", 4096) as group:
        if group is None:
            sys.exit("no memory cgroup can be made")

        def on_line(text: str) -> None:
            if "is complete" in text:
                sizes = re.findall(r"^(?:rss|shmem) (\d+)", (group.folder / "memory.stat").read_text(), re.M)
                memory.append(sum(map(int, sizes)))
                disk.append(sum(path.stat().st_size for path in Path().glob(f"{steps}.*.history/*/*")))

        recorded = run(*group.launcher(), stopline, "record", "--history", f"{budget // MIB}M", "--checkpoint-interval",
                       "500ms", "-o", f"{steps}.stopline", "mpirun", "-n", ranks, "./steps", "mb=8", "ms=1",
                       "polls=1000", f"steps={steps}", on_line=on_line)
    print(f"{recorded.wall:.0f} s, {len(disk) - 1} sets: at most {max(memory) // MIB} MiB of memory with the recorder, "
          f"and {max(disk) / budget:.2f} of the budget on the disk")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--floor", action="store_true", help="also time the job under a plain `stopline record`")
    parser.add_argument("--ranks", type=int, default=2)
    parser.add_argument("--megabytes", type=int, default=400, help="of each rank")
    parser.add_argument("--folder", type=Path, help="on the disk to be measured")
    parser.add_argument("bin", type=Path, help="the folder of stopline")
    parser.add_argument("what", choices=("job", "sets", "duration"))
    parser.add_argument("job", nargs=argparse.REMAINDER, help="the arguments of mpirun")
    options = parser.parse_args()
    stopline = options.bin.resolve() / "stopline"
    if options.what == "job":
        measure_job(stopline, options.job, options.pairs, options.floor)
        return
    with tempfile.TemporaryDirectory(dir=options.folder) as folder:
        os.chdir(folder)
        run("mpicc", "-g", "-O2", "-fopenmp", E2E / "history/programs/steps.c", "-o", "steps")
        if options.what == "sets":
            measure_sets(stopline, options.ranks, options.megabytes, options.pairs)
            return
        for steps in 1500, 15_000:
            measure_duration(stopline, options.ranks, steps)


if __name__ == "__main__":
    main()
