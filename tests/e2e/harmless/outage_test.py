"""The recorder loses its connections, with short time-outs. The argument names one test."""
import os
import subprocess
import time
import unittest
from pathlib import Path

from cluster_case import ADDRESSES, NODES, STOPLINE, UNREACHABLE, UNTIL_TOLD, ClusterCase, become_front, wait_until


class Tests(ClusterCase):
    def record(self, ending, *options, keeps=("--last", "1s")):
        """The agents reach the recorder by a route that MPI does not use."""
        self.route("add")
        Path("hosts").write_text("node1 slots=2\nnode2 slots=1\n")
        os.environ.update(OMPI_MCA_plm_rsh_agent=str(self.cluster.ssh), OMPI_MCA_plm_rsh_no_tree_spawn="1",
                          OMPI_MCA_oob_tcp_if_include="cluster", OMPI_MCA_routed="direct", OMPI_MCA_rtc="^hwloc",
                          STOPLINE_LINK_TIMEOUT="2")
        with open("log", "w") as log:
            self.process = subprocess.Popen(
                [STOPLINE, "record", *keeps, "--listen", f"{UNREACHABLE}:7000", *options, "mpiexec.openmpi",
                 "--hostfile", "hosts", "-n", "3", UNTIL_TOLD, ending],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.reach("ready")

    def route(self, change, nodes=NODES):
        for name in nodes:
            self.cluster.on(name, f"ip route {change} {UNREACHABLE} via {ADDRESSES['front']}")

    def expect_all_restored(self):
        for rank in ("0", "1|0-2", "2"):
            self.reach(rf"connection to ranks? [\d,-]*({rank})[\d,-]* on .* is restored")

    def finish(self, code):
        Path("end").touch()
        self.assertEqual(self.process.wait(60), code)
        self.expect_no_process()

    def test_reconnection(self):
        """The outage stalls the job, which is no hang. A later failure is saved as usual."""
        self.record("abort", "--hang", "4", "--save", "all")
        for name in NODES:
            self.cluster.plug(name, False)
        self.reach("The connection to ranks 0-2 on node1, node2 is lost. The job goes on")
        time.sleep(1)  # the rest of the outage, in which the ranks stop waiting for the recorder
        for name in NODES:
            self.cluster.plug(name, True)
        self.expect_all_restored()
        self.finish(7)
        self.assertRegex(self.log(), r"(?s)Rank 2 called MPI_Abort. Saving.*Saved ranks 0-2 ")
        self.expect_all_steps()

    def test_failure_without_recorder(self):
        self.record("abort")
        self.route("delete", ["node2"])
        self.finish(7)
        self.assertIn("The job has ended without a connection to rank 2 on node2. The recording lacks", self.log())

    def test_end_without_recorder(self):
        """Neither the NaN nor the end of any rank waits for ever."""
        self.record("nan", "--save-on", "nan")
        self.route("delete", ["node2"])
        self.finish(0)
        self.assertIn("done\n", self.log())
        self.assertIn("it lacks the end of rank 2", self.info())

    def test_killed_relay(self):
        self.record("well")
        self.cluster.on("node1", f"kill -KILL {int(self.cluster.on('node1', 'pgrep -x stopline-relay'))}")
        self.finish(0)
        self.expect_all_steps()

    def test_overflow(self):
        self.record("well", "--keep", "256K")
        self.route("delete", ["node2"])
        self.reach("rank 2 on node2 is lost")
        Path("burst").touch()
        wait_until(Path("burst.2").exists, "the rank has made its calls")
        self.route("add", ["node2"])
        self.reach("The recording lacks events of rank 2, whose trace buffer has overflowed")
        self.finish(0)

    def test_data_log(self):
        """Each rank replays from its stored log, so no piece is missing."""
        self.record("well", keeps=["--data=all"])
        self.route("delete")
        self.reach("ranks 0-2 on node1, node2 is lost")
        self.route("add")
        self.expect_all_restored()
        self.finish(0)
        self.expect_all_steps()
        subprocess.run([STOPLINE, "verify", "run.stopline"], check=True, timeout=200)

    def test_killed_recorder(self):
        self.record("well")
        self.route("delete")
        self.reach("is lost")
        self.process.kill()
        self.expect_no_process()


become_front()
unittest.main(warnings="ignore")
