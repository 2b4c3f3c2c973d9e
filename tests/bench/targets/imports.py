"""Imports packages with many extension modules after MPI_Init."""
import importlib

from mpi4py import MPI

for name in "h5py", "pandas", "scipy.sparse.linalg", "scipy.special":
    importlib.import_module(name)
print(MPI.COMM_WORLD.allreduce(1))
