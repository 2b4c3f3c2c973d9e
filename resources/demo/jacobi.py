"""Laplace's equation on a square whose top edge is hot, by Jacobi iterations. Each rank has a band of rows.
Run it with `stopline -n 4 python3 jacobi.py`."""
import numpy as np
from mpi4py import MPI
from numpy.typing import NDArray

POINTS = 32
TOLERANCE = 1e-3
Band = NDArray[np.float64]

comm = MPI.COMM_WORLD
above = comm.rank - 1 if comm.rank > 0 else MPI.PROC_NULL
below = comm.rank + 1 if comm.rank < comm.size - 1 else MPI.PROC_NULL


def exchange(u: Band) -> None:
    comm.Sendrecv(u[1], above, recvbuf=u[-1], source=below)
    comm.Sendrecv(u[-2], below, recvbuf=u[0], source=above)


def relax(u: Band) -> float:
    new = 0.25 * (u[:-2, 1:-1] + u[2:, 1:-1] + u[1:-1, :-2] + u[1:-1, 2:])
    change = float(np.abs(new - u[1:-1, 1:-1]).max())
    u[1:-1, 1:-1] = new
    return change


def solve(u: Band) -> int:
    for step in range(10_000):
        exchange(u)
        change = relax(u)
        residual = comm.allreduce(change, MPI.MAX)
        if residual < TOLERANCE:
            break
    return step + 1


band = np.zeros((POINTS // comm.size + 2, POINTS + 2))
if comm.rank == 0:
    band[0] = 100.0
steps = solve(band)
total = comm.allreduce(band[1:-1, 1:-1].sum())
if comm.rank == 0:
    print(f"{steps} steps, mean temperature {total / POINTS ** 2:.4f}")
