from mpi4py import MPI


def sift(n):
    total = 0  # CLEAR
    for i in range(n):
        if i % 3 == 0:
            total += sum([k for k in range(i)])  # ADD
    return total


for step in range(4):
    MPI.COMM_WORLD.allreduce(sift(10))
if MPI.COMM_WORLD.rank == 1:
    print("done")  # DONE
