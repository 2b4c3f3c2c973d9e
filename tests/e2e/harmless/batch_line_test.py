"""The batch script of tutorial-batch.md under Slurm. The argument names one test."""
import os
import re
import subprocess
import time
import unittest
from pathlib import Path

from cluster_case import BUILD, ROOT, STOPLINE, UNTIL_TOLD, ClusterCase, become_front, wait_until

SCRIPT = re.findall(r"(?s)```sh\n(#!/bin/sh.*?)```", (ROOT / "resources/docs/tutorial-batch.md").read_text())[0]


class Tests(ClusterCase):
    def submit(self, *options, ending="well", script=SCRIPT, tracking="linuxproc"):
        """Like proctrack/cgroup, linuxproc signals all processes of the script, and pgid kills its orphans."""
        os.environ.update(self.cluster.start_slurm("KillWait=30", f"ProctrackType=proctrack/{tracking}"),
                          PATH=f"{STOPLINE.parent}:{os.environ['PATH']}", MB="20")
        Path("seasons").write_text(f"#!/bin/sh\nexec '{UNTIL_TOLD}' {ending}\n")
        Path("seasons").chmod(0o755)
        self.job = subprocess.check_output(["sbatch", "--parsable", "-o", "log", *options], input=script, text=True,
                                           timeout=60).strip()
        self.recording = f"{self.job}.stopline"
        self.reach("ready", 120)

    def finish(self, state, seconds=120):
        wait_until(lambda: time.sleep(0.5) or not subprocess.check_output(["squeue", "-h"], timeout=60),
                   "the job leaves the queue", seconds)
        self.assertIn(f"JobState={state} ",
                      subprocess.check_output(["scontrol", "show", "job", self.job], text=True, timeout=60))
        self.expect_no_process()

    def expect_saved(self, ranks):
        self.assertEqual(sorted(re.findall(r"(?m)^  (\d)  events \d+ to \d+, \d image", self.info(self.recording))),
                         ranks)

    def cancel(self):
        subprocess.run(["scancel", self.job], check=True, timeout=60)

    def check_cancel(self, **how):
        self.submit(**how)
        self.cancel()
        self.finish("CANCELLED")
        self.expect_saved(["0", "1", "2"])

    def test_cancel(self):
        self.check_cancel()

    def test_cancel_with_killed_orphans(self):
        self.check_cancel(tracking="pgid")

    def test_cancel_with_trap(self):
        self.check_cancel(tracking="pgid", script=SCRIPT.replace("exec ", "trap : TERM\n") + "echo goes on\n")
        self.assertIn("goes on", self.log())

    def test_timeout(self):
        """SIGALRM is the timer of `timeout`."""
        self.submit(script=SCRIPT.replace("exec ", "echo shell $$\nexec timeout 600 "))
        self.cluster.on("node1", f"kill -ALRM {self.reach(r'shell ([0-9]+)')[1]}")
        self.finish("FAILED")
        self.expect_saved(["0", "1", "2"])

    def test_time_limit(self):
        self.submit("--time=1")
        self.finish("TIMEOUT", 200)
        self.assertRegex(self.log(), r"(?s)time limit is in \d+ s. Saving.*Saved ranks 0-2 .*DUE TO TIME LIMIT")
        self.expect_saved(["0", "1", "2"])

    def test_crash(self):
        self.submit(ending="crash")
        Path("end").touch()
        self.finish("FAILED")
        self.expect_saved(["0", "1", "2"])

    def test_nan(self):
        self.submit(ending="nan")
        Path("end").touch()
        self.finish("COMPLETED")
        self.assertRegex(self.log(), r"(?s)Rank 2 has passed a NaN.*Saved rank")
        self.assertIn("done\n", self.log())

    def test_history(self):
        """The ranks write their history on three hosts, and are replayed on one and on three."""
        os.environ.update(self.cluster.start_slurm(front_computes=True), STOPLINE_HISTORY_HASH_ALL="1")
        traffic = BUILD / "tests/e2e/history/openmpi/traffic"
        with open("log", "w") as log:
            def stopline(*arguments):
                subprocess.run([STOPLINE, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=True,
                               timeout=300)

            stopline("record", "--history", "1G", "--checkpoint-interval", "300ms", "srun", "--mpi=pmix",
                     "--overcommit", "-N", "3", "-n", "5", traffic, "7", "300")
            self.assertEqual(len(list(Path().glob("run.stopline.history/*/set2-host*.images"))), 3)
            third = re.findall(r"Set 3 at (\S+),", self.info())[0]
            replay = ("replay", "run.stopline", "--at", third, "--last", "200ms", "--save", "all", "-o", "part")
            stopline(*replay)
            stopline(*replay, "--launcher", "srun", "--launcher-args", "--mpi=pmix -N 3 -n 3")
        self.assertEqual(len(re.findall(r"(?s)from set 2,.*?The replay agrees", self.log())), 2, self.log())
        self.expect_no_process()

    def test_self_test(self):
        os.environ.update(self.cluster.start_slurm(front_computes=True))
        done = subprocess.run([STOPLINE, "doctor", "--self-test", "-n", "4", "--launcher", "srun", "--launcher-args",
                               "--mpi=pmix --kill-on-bad-exit --overcommit -N 3"], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=600)
        logs = "".join(map(Path.read_text, Path().glob("stopline-*/*.log")))
        self.assertEqual(done.returncode, 0, done.stdout + logs)
        self.assertRegex(done.stdout, r"(?s)4 ranks on 3 hosts.*ok +going back")
        self.expect_no_process()

    def test_outage(self):
        self.submit()
        self.cluster.plug("node2", False)
        time.sleep(90)  # the outage itself
        self.cluster.plug("node2", True)
        self.reach("(?s)rank 2 on node2 is lost.*rank 2 on node2 is restored")
        Path("end").touch()
        self.finish("COMPLETED", 300)
        self.assertIn("done\n", self.log())
        self.expect_all_steps(self.recording)

    def test_cancel_before_the_outage_is_noticed(self):
        """Both nodes have a relay, and node2 returns only when Slurm has killed the recorder."""
        self.submit("--ntasks=4")
        self.cluster.plug("node2", False)
        self.cancel()
        wait_until(lambda: not self.cluster.leftovers("node1"), "node1 is clean", 120)
        self.cluster.plug("node2", True)
        self.finish("CANCELLED", 300)

    def test_cancel_during_outage(self):
        os.environ["STOPLINE_LINK_TIMEOUT"] = "3"
        self.submit()
        self.cluster.plug("node2", False)
        self.reach("rank 2 on node2 is lost")
        self.cancel()
        self.reach("Saved ranks 0[,-]1 ")
        self.cluster.plug("node2", True)
        self.finish("CANCELLED", 300)


become_front()
unittest.main(warnings="ignore")
