"""A script with a package."""
from mpi4py import MPI
import numpy as np
from depot.shelf import Shelf

comm = MPI.COMM_WORLD
part = Shelf().store(comm, np.arange(5.0) + comm.rank)
total = comm.allreduce(part * 1.5)  # LAST
if comm.rank == 0:
    print("total", total[1], flush=True)
