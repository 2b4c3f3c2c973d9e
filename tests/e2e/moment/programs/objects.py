"""A time loop whose messages are Python objects."""
from mpi4py import MPI
import numpy as np
comm = MPI.COMM_WORLD
rank, size = comm.rank, comm.size


class State:
    t = 0.0


def solve(n, steps):
    s = State()
    u = np.linspace(rank, rank + 1, n) ** 2
    history = []
    for step in range(steps):
        edge = comm.sendrecv(u[-2], 1 - rank, source=1 - rank)
        u[0] = edge
        dt = 0.1
        u[1:-1] += dt * (u[2:] - 2 * u[1:-1] + u[:-2])
        lo, hi = u.min(), u.max()
        if step % 3 == 0:
            kind = "full"
        else:
            kind = "short"
        local = float(np.dot(u, u))
        total = comm.allreduce(local)
        s.t += dt
        history.append(total)
        print(rank, step, kind, edge, lo, hi, local, total, s.t)
    return total


result = solve(8, 10)
