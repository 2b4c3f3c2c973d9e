# A rank without work contributes an array of another shape.
import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
rows = np.array([[i, 2.0 * i] for i in range(comm.rank, 1, comm.size)])  # BUG
print(np.concatenate(comm.allgather(rows)))
