import ctypes
import os
from concurrent.futures import ThreadPoolExecutor

import numpy

from parallel import broadcast, exchange_ghosts, global_sum, require

POOL = ThreadPoolExecutor(1) if int(os.environ.get("OMP_NUM_THREADS", 1)) > 1 else None


def stable_step(controls):
    dt = 1.0
    while dt > 0.1:
        dt *= controls.shrink
    return broadcast(numpy.array([dt]), controls.root)[0]


def relaxed(field, rhs, weight):
    return (rhs + weight * (field[:-2] + field[2:])) / (1 + 2 * weight)


def solve(field, rhs, weight, most_sweeps):
    residual, sweeps = 1, 0
    while residual > 1e-5:
        require(sweeps < most_sweeps, "the solver does not converge")
        new = POOL.submit(relaxed, field, rhs, weight).result() if POOL else relaxed(field, rhs, weight)
        change = ((new - field[1:-1]) ** 2).sum()
        field[1:-1] = new
        exchange_ghosts(field)
        residual, sweeps = global_sum(change), sweeps + 1


def advance(field, table, controls):
    if controls.order != 2:
        raise ValueError("unknown order")
    exchange_ghosts(field)
    dt = stable_step(controls)
    unchecked = table.ctypes.data_as(ctypes.POINTER(ctypes.c_double))  # as in a compiled kernel
    source = unchecked[controls.material] * numpy.sqrt(controls.supply)
    solve(field, field[1:-1] + dt * source, dt * controls.rate, controls.most_sweeps)
