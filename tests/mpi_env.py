"""The settings of mpi.env, for scripts that also run outside CTest."""
from pathlib import Path

OPEN_MPI: dict[str, str] = dict(line.split("=", 1)
                                for line in Path(__file__).with_name("mpi.env").read_text().splitlines()
                                if line and not line.startswith("#"))
