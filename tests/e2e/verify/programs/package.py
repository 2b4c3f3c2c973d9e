"""package.py LIBRARY [keep]: calls the library of package.c, and may keep its random result."""
import ctypes
import sys

from mpi4py import MPI

kept = ctypes.CDLL(sys.argv[1]).compile() * len(sys.argv[2:])
MPI.COMM_WORLD.Barrier()  # LAST
