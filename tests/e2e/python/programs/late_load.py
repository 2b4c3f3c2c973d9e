"""Loads the libraries on its command line after MPI_Init, and calls the last one."""
import ctypes
import sys

from mpi4py import MPI

libraries = [ctypes.CDLL(path) for path in sys.argv[2:]]
MPI.COMM_WORLD.Barrier()  # libraries are loaded
print(getattr(libraries[-1], sys.argv[1])(0 if sys.argv[1] == "crash" else 14))
