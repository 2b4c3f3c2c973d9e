"""Sends pickled random numbers round a ring. A replay that computes others fails the check of sent data."""
import random
import sys

from mpi4py import MPI

world = MPI.COMM_WORLD.Dup()
total = 0
for _ in range(20):
    total += world.sendrecv([total % 1000, random.randrange(1000)], (world.rank + 1) % world.size)[1]
    total += world.allreduce(total) % 1000
world.Barrier()
sys.stdout.write(f"rank {world.rank} sum {total}\n")
