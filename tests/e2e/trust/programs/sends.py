# With an argument, it sends a value that differs in a replay.
import sys
import threading

from mpi4py import MPI

print(MPI.COMM_WORLD.allgather(threading.get_native_id() % 60000 + 256 if sys.argv[1:] else 7))
