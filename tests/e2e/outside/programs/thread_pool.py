"""Sends what a pool of threads has read, beside a thread that wakes often."""
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from mpi4py import MPI


def heartbeat():
    while True:
        time.sleep(0.001)


threading.Thread(target=heartbeat, daemon=True).start()
for step in range(8):
    with ThreadPoolExecutor(2) as pool:
        MPI.COMM_WORLD.allgather(list(pool.map(lambda count: Path("in.txt").read_text() * count, range(3))))
MPI.COMM_WORLD.Barrier()
os.abort()
