"""A recorded job of three ranks. Those of node1 share a relay, and that of node2 connects directly."""
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/e2e/cluster"))
from hosts import ADDRESSES, NODES, SHARED, UNREACHABLE, Cluster, become_front, wait_until  # noqa: E402, F401

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
STOPLINE = BUILD / "bin/stopline"
UNTIL_TOLD = BUILD / "tests/e2e/harmless/until_told"


class ClusterCase(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster([ROOT, BUILD])
        os.chdir(SHARED)
        os.environ.pop("TMPDIR", None)
        os.environ.update(OMPI_MCA_btl="self,tcp", OMPI_MCA_btl_tcp_if_include="cluster")
        Path("log").touch()
        self.addCleanup(lambda: print(self.log()))

    def log(self):
        return Path("log").read_text()

    def reach(self, pattern, seconds=60):
        return wait_until(lambda: re.search(pattern, self.log()), pattern, seconds)

    def info(self, name="run.stopline"):
        return subprocess.run([STOPLINE, "info", name], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=120).stdout

    def expect_all_steps(self, name="run.stopline"):
        steps = int(self.reach(r"(\d+) steps")[1])
        self.assertRegex(self.info(name), rf"whole +yes(?s:.*)MPI_Iallreduce +{3 * steps} ")

    def expect_no_process(self, seconds=30):
        """The front sees the processes of all hosts."""
        def left():
            listed = subprocess.check_output(["ps", "-e", "-o", "stat=,comm="], text=True, timeout=60)
            return re.findall(r"(?m)^[^Z]\S* +(stopline.*|until_told|signal-witness|srun|mpiexec.*)", listed)

        self.addCleanup(lambda: print("left:", left()))
        wait_until(lambda: not left(), "the job's processes are gone", seconds)
