from mpi4py import MPI

calls = 10
MPI.COMM_WORLD.Barrier()  # START
print("calls", calls)  # END
