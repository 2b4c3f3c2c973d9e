"""Rank 1 changes the buffer of a send that its receiver has not yet taken."""
import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
data = np.full(20000, 50.0)
if comm.rank == 1:
    request = comm.Isend(data, 0, 0)
    data[15000:] -= 57.0  # FAULT
    comm.send(None, 0, 1)
    request.Wait()
else:
    comm.recv(None, 1, 1)
    comm.Recv(data, 1, 0)
comm.Barrier()  # LAST
