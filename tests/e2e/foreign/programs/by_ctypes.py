"""Calls MPI through ctypes, as numba-mpi does."""
import ctypes

from mpi4py import MPI

barrier = ctypes.CDLL(MPI.__file__).MPI_Barrier
barrier(ctypes.c_void_p(MPI._handleof(MPI.COMM_WORLD)))
