"""Two ranks. The second exchange uses different tags."""
from mpi4py import MPI

world = MPI.COMM_WORLD
if world.rank == 0:
    world.send("first", 1, tag=1)
    world.ssend("second", 1, tag=2)
else:
    world.recv(source=0, tag=1)
    world.recv(source=0, tag=3)
