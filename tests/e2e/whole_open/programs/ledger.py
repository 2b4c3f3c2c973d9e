"""The program of ledger.c. Its argument is the number of steps."""
import sys
import time
from array import array

from mpi4py import MPI

world = MPI.COMM_WORLD
right, left = (world.rank + 1) % world.size, (world.rank - 1) % world.size
sent, received = array("q", [0]), array("q", [0])
sum = early = 0
for step in range(int(sys.argv[1])):
    sent[0] = 1000 * (world.rank + 1) + step  # MINE
    if step == 7:
        early = 3 * sent[0]  # EARLY
    world.Sendrecv(sent, right, recvbuf=received, source=left)
    sum += received[0]  # SUM
    time.sleep(0.01)
