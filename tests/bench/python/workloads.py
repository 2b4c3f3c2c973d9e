"""Prints the processor time of each workload, as the least of several rounds."""
import os
import time

import numpy as np
from mpi4py import MPI


def loop():
    total = 0.0
    for i in range(1_500_000):
        total += i * 0.5


def calls(n=27):
    return n if n < 2 else calls(n - 1) + calls(n - 2)


def arrays():
    u = np.ones((128, 128))
    for _ in range(1500):
        u[1:-1, 1:-1] = 0.25 * (u[:-2, 1:-1] + u[2:, 1:-1] + u[1:-1, :-2] + u[1:-1, 2:])


def barriers():
    for _ in range(100_000):
        MPI.COMM_WORLD.Barrier()


def never():
    return os.getpid()


for workload in (loop, calls, arrays, barriers):
    times = []
    for _ in range(5):
        begin = time.process_time()
        workload()
        times.append(time.process_time() - begin)
    print("time", workload.__name__, min(times))
