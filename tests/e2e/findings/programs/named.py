"""Each rank has a communicator of its own."""
from mpi4py import MPI

row = MPI.COMM_WORLD.Split(MPI.COMM_WORLD.rank)
row.Set_name("row")
row.Barrier()
row.Free()
