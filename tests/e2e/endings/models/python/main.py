import sys
import time
from pathlib import Path

import numpy

from parallel import RANK, SIZE, broadcast, global_sum
from solver import advance


class Controls:
    """The settings of one step."""

    def __init__(self, fault):
        self.material = 1 << 40 if fault == "crash" else 1  # FAULT
        self.most_sweeps = 1 if fault == "abort" else 50  # FAULT
        self.order = 3 if fault == "exception" else 2  # FAULT
        self.root = SIZE if fault == "mpi_error" else 0  # FAULT
        self.reports = fault != "deadlock"  # FAULT
        self.shrink = 1 if fault == "loop" else 0.5  # FAULT
        self.supply = -4.0 if fault == "nan" else 4.0  # FAULT
        self.rate = 0.5 if fault == "wrong" else 0.25  # FAULT


def main(fault=""):
    numpy.seterr(all="ignore")
    cells, steps, pause_ms, tables = map(int, Path("model.in").read_text().split())
    for number in range(tables, 0, -1):
        table = broadcast(1 / (number + numpy.arange(8192)), number % SIZE)
    field = numpy.pad(2 + numpy.sin(0.1 * (RANK * cells + numpy.arange(1, cells + 1))), 1)
    log = open("model.log", "w") if RANK == 0 else None  # HARMLESS: never closed
    energy = seconds = numpy.float64(0)
    for step in range(steps):
        mean = seconds / step  # HARMLESS: the first one is a NaN, and unused
        start = time.perf_counter()
        controls = Controls(fault if step == 3 and RANK == SIZE - 1 else "")
        advance(field, table, controls)
        if controls.reports:
            energy = global_sum((field[1:-1] ** 2).sum())
        seconds += time.perf_counter() - start
        if RANK == 0:
            print(f"step {step} energy = {energy:.6f}", flush=True)
            print(f"step {step}, mean time {mean if step else seconds:g} s", file=log, flush=True)
        time.sleep(pause_ms / 1000)
    if RANK == 0:
        Path("model.out").write_text(f"{energy:.6f}\n")


main(*sys.argv[1:])
