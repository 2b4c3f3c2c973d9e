from mpi4py import MPI

total = 10.5 * MPI.COMM_WORLD.size
mean = total / 13  # MEAN
if MPI.COMM_WORLD.rank == 0:
    print("mean = %.8f" % mean)
