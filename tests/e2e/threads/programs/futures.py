"""mpi4py.futures manages its workers in a thread, which polls and shares a queue with the script."""
from mpi4py import MPI
from mpi4py.futures import MPICommExecutor, as_completed


def square(number):
    return number * number


order = []
with MPICommExecutor(MPI.COMM_WORLD) as executor:
    if executor is not None:
        for future in as_completed([executor.submit(square, number) for number in range(30)]):
            order.append(future.result())
MPI.COMM_WORLD.bcast(order)
print("hash", sum(i * value for i, value in enumerate(order)))
