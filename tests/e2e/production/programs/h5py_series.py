"""Usage: h5py_series.py STEPS. Each step reads the last parallel HDF5 file, writes the next, and removes the last."""
import os
import sys

import h5py
import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
row = np.full(100, comm.rank)
for step in range(int(sys.argv[1])):
    name = f"step{step}.h5"
    with h5py.File(name, "w", driver="mpio", comm=comm) as file:
        file.create_dataset("u", (comm.size, row.size), "i8")[comm.rank] = row + 1
    comm.Barrier()
    with h5py.File(name, "r") as file:
        row = file["u"][(comm.rank + 1) % comm.size]
    comm.Barrier()
    if comm.rank == 0:
        os.remove(name)
total = comm.allreduce(int(row.sum()))
if comm.rank == 0:
    print("total", total)
