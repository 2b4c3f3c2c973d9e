"""Rank 0 polls while it waits for a file, and rank 1 waits for rank 0. With an argument it only polls."""
import os
import sys
import time

from mpi4py import MPI

world = MPI.COMM_WORLD
if world.rank == 0 and sys.argv[1:]:
    while not world.Iprobe(1, 9):
        pass
elif world.rank == 0:
    os.system("(sleep 22; touch ready) &")
    while not os.path.exists("ready"):
        world.Iprobe(1, 9)
        time.sleep(0.02)
    print("finished")
world.Barrier()
