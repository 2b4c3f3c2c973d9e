"""Writes a table, whose values depend on the arguments."""
import sys

from mpi4py import MPI

with open("table.txt", "w") as table:
    for step in range(5):
        mass = step * 1.5 * len(sys.argv)
        table.write(f"step {step} mass {mass}\n")  # ROW
        MPI.COMM_WORLD.Barrier()
