"""Three ranks. The rank with nothing to write leaves out a collective write."""
import h5py
import numpy
from mpi4py import MPI

rank = MPI.COMM_WORLD.rank
file = h5py.File("out.h5", "w", driver="mpio", comm=MPI.COMM_WORLD)
data = file.create_dataset("x", (8,), dtype="f8")
low, high = min(4 * rank, 8), min(4 * rank + 4, 8)
MPI.COMM_WORLD.Bcast([numpy.zeros(2, dtype="i8"), 2, MPI.INT])  # array
with data.collective:
    if high > low:
        data[low:high] = numpy.ones(high - low)  # write
file.close()  # close
