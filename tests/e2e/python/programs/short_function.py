from mpi4py import MPI


def add_two(k):
    once = k + 1  # add once
    twice = once + 1  # add twice
    return twice  # return the sum


add_two(1)
MPI.COMM_WORLD.Barrier()
