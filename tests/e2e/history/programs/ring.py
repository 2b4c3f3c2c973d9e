"""Passes arrays and objects around a ring. Its state depends on the clock, and on all that it has received."""
import time
from array import array
from pathlib import Path

from mpi4py import MPI

world = MPI.COMM_WORLD
right, left = (world.rank + 1) % world.size, (world.rank - 1) % world.size
state = world.rank
trail = []
for step in range(300):
    out = array("q", [(state * i + time.perf_counter_ns()) % 1000003 for i in range(200)])
    got = array("q", out)
    world.Sendrecv(out, right, recvbuf=got, source=left)
    state = (sum(got) + world.sendrecv({"state": state}, left, source=right)["state"]) % 1000003
    trail.append(state)
    time.sleep(0.005)
Path(f"trail.{world.rank}").write_text("".join(f"{value}\n" for value in trail))
