import numpy
from mpi4py import MPI

u = numpy.ones(4)
for step in range(3):
    scale = step + 0.5
    is_late = step > 1
    u[1] += scale  # ADD
    MPI.COMM_WORLD.Barrier()
print(u[1])  # END
