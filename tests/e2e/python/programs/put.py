import numpy as np
from mpi4py import MPI

world = MPI.COMM_WORLD
outgoing = np.zeros(4)
window = MPI.Win.Allocate(32, comm=world)
cells = np.frombuffer(window.tomemory())
outgoing[2] = 7.5 + world.rank  # fill outgoing
window.Fence()
window.Put(outgoing, 1 - world.rank)  # put
window.Fence()  # closing fence
print(cells[2])  # show cells
window.Free()
