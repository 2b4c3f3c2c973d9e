"""Changes files from Python, before and after MPI is loaded."""
import os
import shutil
import tempfile
from pathlib import Path

state = int(Path("restart.dat").read_text())
from mpi4py import MPI  # noqa: E402

for step in range(4):
    MPI.COMM_WORLD.Barrier()
    if MPI.COMM_WORLD.rank == 0:
        os.makedirs(f"out/{step}")
        shutil.copy2("restart.dat", f"out/{step}")
        shutil.rmtree(f"out/{step - 2}", ignore_errors=True)
        with tempfile.NamedTemporaryFile("w", dir=".", delete=False) as file:
            file.write(str(state + step + 1))
        os.replace(file.name, "restart.dat")
        with open("log", "a") as log:
            print(sorted(os.listdir(".")), sorted(os.listdir("out")), file=log)
