"""NumPy adds eight of the ten terms in one step, and the others in a loop."""
import numpy as np
from mpi4py import MPI

y = np.linspace(1, 2, 10)


def score(model):
    return -0.5 * (((y - model) / 2.5)**2).sum(axis=1)


scores = score(np.arange(500.0).reshape(50, 10))
MPI.COMM_WORLD.Barrier()
print('score', scores[3], flush=True)
