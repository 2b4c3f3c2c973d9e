"""The solver makes all MPI calls, and its number of iterations depends on the argument."""
import sys

from mpi4py import MPI


def solve(residual):
    while residual > 1:
        residual = MPI.COMM_WORLD.allreduce(residual, MPI.MAX) / 2


for step in range(1, 21):
    solve(float(sys.argv[1]))
    print("step", step)  # REPORT
