# Each rank chooses its own step, so the ranks leave the loop at different times.
from mpi4py import MPI

comm = MPI.COMM_WORLD
t = 0.0
while t < 1:
    t += 0.25 / (1 + comm.rank)  # BUG
    comm.allgather(t)
comm.Barrier()
