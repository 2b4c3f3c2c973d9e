# Jacobi iterations on a strip of columns per rank. With the argument "fail", rank 1 raises an exception.
import sys

import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, size = comm.rank, comm.size
left = rank - 1 if rank > 0 else MPI.PROC_NULL
right = rank + 1 if rank < size - 1 else MPI.PROC_NULL


class Grid:
    def __init__(self, rows, columns):
        self.u = np.zeros((rows, columns + 2))
        self.u[:, 1:-1] = 16.0 * (rank + 1)
        self.info = {"name": "strip", "sizes": [rows, columns]}


def exchange(u):
    ghost = np.zeros(len(u))
    comm.Sendrecv(u[:, 1].copy(), left, recvbuf=ghost, source=right)  # to the left
    u[:, -1] = ghost  # right ghost
    ghost = np.zeros(len(u))
    comm.Sendrecv(u[:, -2].copy(), right, recvbuf=ghost, source=left)  # to the right
    u[:, 0] = ghost  # left ghost


def relax(u, weight):
    """One sweep."""
    old = u.copy()  # first of relax
    u[:, 1:-1] = weight * (old[:, :-2] + old[:, 2:])  # stencil
    total = 0
    for k in range(5):  # loop
        total += k  # inner
    return float(np.abs(u - old).max())  # last of relax


def solve(grid, steps):
    for step in range(steps):  # time loop
        exchange(grid.u)  # call exchange
        change = relax(grid.u, 0.5)  # call relax
        res = comm.allreduce(change, MPI.MAX)  # reduce
        if sys.argv[1:] == ["fail"] and rank == 1 and step == 2:
            grid.info["missing"] += 1  # raises
    return res


grid = Grid(3, 4)  # make grid
res = solve(grid, 4)  # call solve
print(f"rank {rank}: residual {res}, sum {grid.u[:, 1:-1].sum()}")  # result
