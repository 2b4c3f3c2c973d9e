import numpy as np
from mpi4py import MPI

u = np.arange(6.0).reshape(2, 3)
force = 7
MPI.COMM_WORLD.Barrier()  # EARLIER
MPI.COMM_WORLD.Barrier()  # END
