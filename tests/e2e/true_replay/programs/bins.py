from mpi4py import MPI
import numpy

bins = numpy.zeros(3)  # ALLOCATE
for step in range(3):
    bins[1] += step + 1
MPI.COMM_WORLD.Barrier()  # LAST
