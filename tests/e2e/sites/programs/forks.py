"""The rank is a fork of the interpreter, without an exec."""
import os
import sys

if child := os.fork():
    sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))

from mpi4py import MPI  # noqa: E402

rank = MPI.COMM_WORLD.rank
MPI.COMM_WORLD.Barrier()  # BARRIER
print(f"result: {rank}\n", end="")
