"""Two ranks. The argument names a function to run. A comment marks each line that a finding must name."""
import array
import sys

from mpi4py import MPI

world = MPI.COMM_WORLD


def correct():
    for step in range(12):
        group = world.Split(0)
        group.allreduce(step)
        group.Bcast([array.array("d", [1.0]), MPI.DOUBLE])
        group.Bcast([bytearray(8), MPI.DOUBLE])
        group.Free()


def look_up(table):
    return table[world.rank]  # raise


def fail():
    world.Bcast([array.array("d", [1.0]), 1, MPI.FLOAT])  # array
    look_up({0: "root"})  # caller
    world.Barrier()  # barrier


globals()[sys.argv[1]]()  # main
