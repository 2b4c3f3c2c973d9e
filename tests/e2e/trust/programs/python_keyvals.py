# The states of attribute keys get other addresses in a replay.
from mpi4py import MPI
kept = []
for i in range(300):
    key = MPI.Comm.Create_keyval(None, lambda comm, key, value: None)
    MPI.COMM_SELF.Set_attr(key, i)
    MPI.COMM_SELF.Delete_attr(key)
    MPI.Comm.Free_keyval(key)
    kept.append([(j,) for j in range(i % 17)])
    if i % 7 == 0:
        del kept[::2]
print("done")
