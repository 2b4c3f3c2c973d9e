"""The ring of shift.f90. The argument is the pause of each step in seconds."""
import sys
import time

import numpy as np
from mpi4py import MPI


class Ring:
    def __init__(self, rank):
        self.u = np.ones((17, 2))
        self.u[1, 0] += 0.25 * (rank == 0)


def run(comm, pause):
    ring, ages, listed = Ring(comm.rank), np.zeros(32, dtype=np.int32), [1, 2.5, -4]
    u = ring.u
    for step in range(1, 41):
        ages[:] = step
        comm.Sendrecv(u[-1], 1 - comm.rank, recvbuf=u[0], source=1 - comm.rank)
        u[1:] = u[:-1].copy()
        if comm.rank == 1 and step == 23:
            u[10, 1] += 0.5  # BUG
        time.sleep(pause)
    comm.Barrier()  # LAST
    return listed


step = "another variable"
run(MPI.COMM_WORLD, float(sys.argv[1]) if len(sys.argv) > 1 else 0)
