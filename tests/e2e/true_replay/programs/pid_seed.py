"""Reads its process id before and after it loads MPI."""
import os

early = os.getpid()
from mpi4py import MPI  # noqa: E402

ids = MPI.COMM_WORLD.allgather((early, os.getpid(), os.path.exists(f"/proc/{early}/status")))
if MPI.COMM_WORLD.rank == 0:
    print("ids", ids, flush=True)
MPI.COMM_WORLD.Barrier()
