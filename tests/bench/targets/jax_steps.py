"""A deterministic JAX program."""
from mpi4py import MPI
import jax
import numpy as np

smooth = jax.jit(lambda u: 0.5 * (u + jax.numpy.roll(u, 1)))
u = np.arange(100000, dtype="f")
for step in range(10):
    u = smooth(u)
    total = MPI.COMM_WORLD.allreduce(float(u[0]))
print(total)
