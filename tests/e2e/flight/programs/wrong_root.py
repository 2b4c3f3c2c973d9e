"""Rank 1 gets an exception from within mpi4py, and rank 0 then waits for it."""
from mpi4py import MPI

world = MPI.COMM_WORLD
world.Barrier()
if world.rank == 1:
    world.Bcast(bytearray(1), root=world.size)  # RAISE
world.Barrier()
