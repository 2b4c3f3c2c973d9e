"""Each function that the installed MPI exports is replayed, harmless, or a declared gap."""
import re
import subprocess
import unittest
from pathlib import Path

from trust_case import BUILD, MPI, TrustCase

# These need no state of MPI: arithmetic, predefined callbacks, and facts about the installation.
HARMLESS = (r"mpi_(aint_(add|diff)|wtick|sizeof.*|f_sync_reg|status_.*f08.*|.*_fn|conversion_fn_null|t_.*)|"
            r"mpix_(query_.*|gpu_query)_support")
# These need a session, and MPI_Session_init ends the log.
AFTER_THE_LOG = r"mpi_session_.*"
BINDING = r"(_cptr)?(_f08ts|_f08|_f90|_f)?(_large)?_*$"


def functions_of(library):
    symbols = subprocess.check_output(["nm", "-D", "--defined-only", library], text=True)
    return set(re.findall(r"^\w+ [TW] (mpix?_\w+)", symbols, re.M | re.I))


class Tests(TrustCase):
    def test_every_export_is_classified(self):
        self.build("fortran_alltoallw.f90", "-Wl,--no-as-needed")
        libraries = re.findall(r"=> (\S*/libmpi\S*)", subprocess.check_output(["ldd", self.folder / "app"], text=True))
        exported = set().union(*map(functions_of, libraries))
        self.assertGreater(len(exported), 2000)
        module = "openmpi5" if MPI == "openmpi" and "MPI_Session_init" in exported else MPI
        wrapped = {name.lower() for name in functions_of(Path(BUILD, f"bin/libstopline-mpi-{module}.so"))
                   if not name.islower() and not name.isupper()}

        # MPICH's mpi_f08 leaves out the X of these names.
        wrapped |= {name.replace("mpix_", "mpi_") for name in wrapped if name.startswith("mpix_delete_error")}

        def is_known(name):
            return name in wrapped or re.fullmatch(f"{HARMLESS}|{AFTER_THE_LOG}", name)

        self.assertEqual(sorted(name for name in exported
                                if not is_known(name.lower()) and not is_known(re.sub(BINDING, "", name.lower()))), [])


if __name__ == "__main__":
    unittest.main()
