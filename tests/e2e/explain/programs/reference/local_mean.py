"""The mean divides by the local count."""
import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
mine = np.arange(comm.rank, 12, comm.size, dtype=float)
total = np.zeros(1)
comm.Allreduce(np.array([mine.sum()]), total)
if comm.rank == 0:
    print("mean =", total[0] / mine.size)  # BUG
