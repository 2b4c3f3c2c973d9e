"""Forks a helper before MPI is loaded. The helper keeps both sockets, so only a request ends it."""
import importlib
import os
import socket
import sys

mine, theirs = socket.socketpair()
child = os.fork()
if child == 0:
    while (word := theirs.recv(4)) != b"stop":
        theirs.sendall(word.upper())
    os._exit(3)
MPI = importlib.import_module("mpi4py.MPI")
mine.sendall(b"ping")
print(MPI.COMM_WORLD.allgather(mine.recv(4)))
mine.sendall(b"stop")
if sys.argv[1] == "waitid":
    end = os.waitid(os.P_PID, child, os.WEXITED)
    assert end is not None and (end.si_pid, end.si_status) == (child, 3)
else:
    assert getattr(os, sys.argv[1])(child, 0)[:2] == (child, 3 << 8)
MPI.Finalize()
