import sys

import numpy
from mpi4py import MPI

WORLD = MPI.COMM_WORLD
RANK, SIZE = WORLD.rank, WORLD.size


def require(condition, message):
    if not condition:
        print("ERROR:", message, file=sys.stderr, flush=True)
        WORLD.Abort(3)


def broadcast(values, root):
    WORLD.Bcast(values, root)
    return values


def global_sum(part):
    total = numpy.empty(1)
    WORLD.Allreduce(numpy.array([part]), total)
    return total[0]


def exchange_ghosts(field):
    left = RANK - 1 if RANK > 0 else MPI.PROC_NULL
    right = RANK + 1 if RANK + 1 < SIZE else MPI.PROC_NULL
    WORLD.Sendrecv(field[1:2], left, 0, field[-1:], right, 0)
    WORLD.Sendrecv(field[-2:-1], right, 0, field[:1], left, 0)
