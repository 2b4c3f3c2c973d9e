"""An ordinary user's batch job fails under the flight recorder, and is debugged when it has gone."""
import os
import pwd
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from hosts import NODES, SHARED, Cluster, become_front, wait_until

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
ROOT = Path(__file__).resolve().parents[3]
USER = pwd.getpwnam("nobody")
HOME = SHARED / "home"
FAILING_MONTH = 818


class Tests(unittest.TestCase):
    def setUp(self):
        """The user gets a copy of Stopline, since the build may lie in a private folder."""
        self.cluster = Cluster([ROOT, BUILD])
        for folder in (SHARED / "bin", HOME):
            folder.mkdir()
        for pattern in ("stopline", "stopline-*", "libstopline-*", "*.py"):
            for file in (BUILD / "bin").glob(pattern):
                shutil.copy(file, SHARED / "bin")
        shutil.copytree(BUILD / "bin/stopline_gdb", SHARED / "bin/stopline_gdb")
        os.chown(HOME, USER.pw_uid, USER.pw_gid)
        os.chdir(HOME)
        # With twice the demo's work, the run outlasts 20 saved stretches even where forks are slow.
        Path("seasons.c").write_text((ROOT / "resources/demo/seasons.c").read_text().replace("day < 30", "day < 60"))
        subprocess.run(["mpicc.openmpi", "-g", "seasons.c", "-lm", "-o", "seasons"], check=True, timeout=120)
        self.environment = {name: value for name, value in os.environ.items() if name.startswith("OMPI_MCA_")}
        self.environment.update(self.cluster.start_slurm(), HOME=str(HOME), PATH=f"{SHARED}/bin:/usr/bin:/bin",
                                LC_ALL="C.UTF-8", HWLOC_COMPONENTS="-gl", OMPI_MCA_btl_tcp_if_include="cluster")

    def as_user(self, *command, text=""):
        done = subprocess.run(command, input=text, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env=self.environment, user=USER.pw_uid, group=USER.pw_gid, extra_groups=[], timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def run_job(self, minutes, command, state):
        """Returns the job's log. Afterwards the nodes are off, and the user has no process."""
        job = self.as_user("sbatch", "--parsable", "-N2", "-n3", f"--time={minutes}", "-o", "job.log", text=(
            "#!/bin/sh\nexec stopline record --last 100ms --html report.html -o run.stopline "
            f"srun -K {command}\n")).strip()
        wait_until(Path("run.stopline").exists, "the recording is written", 600)
        wait_until(lambda: not self.as_user("squeue", "-h"), "the job leaves the queue", 200)
        log = Path("job.log").read_text()
        print(log)
        self.assertIn(f"JobState={state} ", self.as_user("scontrol", "show", "job", job), log)
        # The front sees the processes of all hosts.
        wait_until(lambda: subprocess.run(["pgrep", "-u", USER.pw_name], capture_output=True).returncode == 1,
                   "the job's processes are gone")
        for name in NODES:
            self.cluster.power_off(name)
        del self.environment["SLURM_CONF"]
        self.assertEqual(Path("run.stopline").stat().st_uid, USER.pw_uid)
        self.assertIn("To debug the saved ranks: stopline open run.stopline", log)
        return log

    def expect_short_stretch(self):
        info = self.as_user("stopline", "info", "run.stopline")
        self.assertIn("node1  ranks 0,1\n  node2  rank 2", info)
        saved = re.findall(r"^  (\d)  events (\d+) to (\d+), \d image", info, re.M)
        self.assertEqual([rank for rank, _, _ in saved], ["2", "1", "0"], info)
        for _, first, last in saved:
            self.assertGreaterEqual(int(last), 20 * (int(last) - int(first)), info)

    def follow_the_year(self, *approach):
        output = self.as_user("stopline", "--batch", "-", "open", "run.stopline", text="\n".join([
            *approach, "expect print year rank 2 = -68", "origin year rank 2", "operand auto",
            "visit 8", "expect where 0 seasons.c:17", f"expect print month rank 0 = {FAILING_MONTH}", ""]))
        print(output)
        for link in ("[2] seasons.c:48  -68  received by MPI_Recv", "[1] seasons.c:51  -68  sent by MPI_Send",
                     "[1] seasons.c:48  -68  received by MPI_Recv", "[0] seasons.c:51  -68  sent by MPI_Send",
                     "[0] seasons.c:17  -2145263296  assigned to seconds"):
            self.assertIn(link, output)

    def test_crash(self):
        log = self.run_job(60, "./seasons", "FAILED")
        self.assertIn("Rank 2 was killed by SIGSEGV (Segmentation fault). Saving the recent past.", log)
        self.assertIn("[2] argument year = -68", Path("report.html").read_text())
        self.expect_short_stretch()
        self.follow_the_year("expect where 2 seasons.c:34")

    def test_hang_at_the_time_limit(self):
        """The job needs about 20 s on an idle host to reach its hang, and is saved after 135 s."""
        log = self.run_job(3, "./seasons hang", "TIMEOUT")
        self.assertRegex(log, r"The job's time limit is in \d+ s. Saving the recent past.")
        self.assertIn("DUE TO TIME LIMIT", log)
        self.expect_short_stretch()
        self.follow_the_year("expect where 2 contains water", "focus 2", "break seasons.c:32", "continue", "wait")

    def test_time_limit_of_the_step(self):
        Path("idle.c").write_text("#include <mpi.h>\n#include <unistd.h>\n"
                                  "int main() { for (MPI_Init(0, 0);; sleep(1)) MPI_Barrier(MPI_COMM_WORLD); }\n")
        subprocess.run(["mpicc.openmpi", "-g", "idle.c", "-o", "idle"], check=True, timeout=120)
        log = self.run_job(60, "--time=1 ./idle", "FAILED")
        self.assertRegex(log, r"(?s)time limit is in 15 s. Saving the recent past.*Saved rank.*DUE TO TIME LIMIT")


if __name__ == "__main__":
    become_front()
    unittest.main()
