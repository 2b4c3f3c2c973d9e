# The ranks share a mapped file of more than 1 MiB, unless the argument is `own`. They are synchronised.
from mpi4py import MPI
import numpy as np
import sys
comm = MPI.COMM_WORLD
name = f"field{comm.rank}.bin" if sys.argv[1] == "own" else "field.bin"
if comm.rank == 0 or sys.argv[1] == "own":
    np.zeros(300000).tofile(name)
comm.Barrier()
field = np.memmap(name, dtype=float, mode="r+")
for step in range(1, 5):
    comm.Barrier()
    field[comm.rank * 150000] = 100 * step
    comm.Barrier()
    peer = float(field[150000])
    assert peer >= 0  # USE
comm.Barrier()  # LAST
