"""Rank 1 raises an exception, and then waits in the barrier of its clean-up."""
from mpi4py import MPI

comm = MPI.COMM_WORLD


def viscosity(temperature):
    if temperature <= 0:
        raise ValueError("the temperature is not positive")
    return temperature ** 0.5


try:
    for step in range(10):
        comm.allgather(viscosity(10 - 1.5 * comm.rank * step))
finally:
    comm.Barrier()
