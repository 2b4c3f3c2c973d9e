# u doubles on two ranks. It lies beside data with h5py's own filter, and in an attribute.
import h5py
from mpi4py import MPI

u = 1.37 * MPI.COMM_WORLD.size  # BUG
if MPI.COMM_WORLD.rank == 0:
    with h5py.File("lzf.h5", "w") as out:
        out["u"] = [u]
        out.create_dataset("z", data=[1.5] * 9999, compression="lzf")
    with h5py.File("attribute.h5", "w") as out:
        out["x"] = [0.5]
        out.attrs["energy"] = u
