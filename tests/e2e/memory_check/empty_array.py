import numpy
from mpi4py import MPI

weights = numpy.empty(1000)
weights[:-1] = 1
print(MPI.COMM_WORLD.allreduce(float(weights.sum())) > 0)
