"""An editor on the login node, and a batch job that waits for it. The argument names one test."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from hosts import SHARED, Cluster, become_front, shell, wait_until

sys.path.append(str(Path(__file__).resolve().parents[1] / "dap"))
from dap_client import PATIENCE, Client, Refused  # noqa: E402

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
ROOT = Path(__file__).resolve().parents[3]
PREFIX = SHARED / "prefix"
REMOTE = PREFIX / "bin/stopline-remote"
USERS = {"owner": 61001, "stranger": 61002}
SRUN = ["srun", "-N2", "-n4"]


class Tests(unittest.TestCase):
    def setUp(self):
        passwd = Path(self.enterContext(tempfile.TemporaryDirectory())) / "passwd"
        passwd.write_text(Path("/etc/passwd").read_text() + "".join(
            f"{name}:x:{uid}:65534::{SHARED}/{name}:/bin/sh\n" for name, uid in USERS.items()))
        shell(f"mount --bind {passwd} /etc/passwd")
        self.cluster = Cluster([ROOT, BUILD])
        os.environ.pop("TMPDIR", None)
        os.environ.update(self.cluster.start_slurm(), OMPI_MCA_btl_tcp_if_include="cluster", OMPI_MCA_coll="^han")
        # Ordinary users may be unable to read the checkout.
        shell(f"cmake --install '{BUILD}' --prefix {PREFIX} >/dev/null")
        for name, uid in USERS.items():
            shell(f"install -d -o {uid} {SHARED}/{name}")
        os.chdir(SHARED)

    def run_as(self, user):
        return ["setpriv", f"--reuid={user}", "--regid=65534", "--clear-groups", "env", "-C", f"{SHARED}/{user}",
                f"HOME={SHARED}/{user}", f"XDG_CONFIG_HOME={SHARED}/{user}"]

    def submit(self, script):
        self.job = subprocess.check_output(
            [*self.run_as("owner"), "sbatch", "--parsable", "-N2", "-n4", "-o", "out", "--wrap", script],
            text=True, timeout=PATIENCE).strip()
        self.wait_ready(1)

    def wait_ready(self, times):
        out = Path("owner/out")
        wait_until(lambda: out.exists() and out.read_text().count("Waiting for an editor") == times, "the job waits")

    def wait_ended(self):
        wait_until(lambda: not subprocess.check_output(["squeue", "-h"], timeout=PATIENCE), "the job has ended")
        self.assertFalse(Path("owner/.stopline-remote").exists())
        self.assertNotIn("stopline-remote", self.cluster.on("node1", "ls /tmp"))

    def connect(self, user="owner", command=f"{REMOTE} dap"):
        adapter = Path(tempfile.mkdtemp()) / "adapter"
        adapter.write_text(f"#!/bin/sh\nexec {' '.join(self.run_as(user))} {command}\n")
        adapter.chmod(0o755)
        client = Client(adapter, SHARED)
        self.enterContext(client.process)
        self.addCleanup(client.process.terminate)
        client.request("initialize", adapterID="stopline")
        return client

    def launch(self, **configuration):
        client = self.connect()
        number = client.send("launch", **configuration)
        client.request("setExceptionBreakpoints", filters=["deadlock"])
        client.request("configurationDone")
        client.result(number)
        return client

    def test_sessions(self):
        """A live job on two nodes whose editor is killed, and then a recording."""
        with self.assertRaisesRegex(Refused, "No job waits for an editor"):
            self.connect()
        demos = PREFIX / "lib/stopline/demo"
        self.submit(f"{PREFIX}/bin/stopline record {' '.join(SRUN)} {demos}/ring; exec {REMOTE} wait")
        client = self.launch(command=[*SRUN, f"{demos}/rows", "8", "8"])
        client.wait_stopped(0, 1, 2, 3)
        self.assertRegex(client.console("ranks"), r"\[3\] .*MPI_Recv.* on node2")
        with self.assertRaisesRegex(Refused, "busy with another session"):
            self.connect()
        for verb in ("point 0 7 after", "stopline future", "go", "expect print middle rank 0 = 4"):
            client.console(verb)
        client.process.terminate()
        self.wait_ready(2)
        wait_until(lambda: not self.cluster.leftovers("node2"), "the ranks are gone")

        client = self.launch(recording="run.stopline")
        self.assertIn("MPI_Finalize", client.console("events 3"))
        client.request("disconnect")
        self.wait_ready(3)
        subprocess.check_call(["scancel", self.job])
        self.wait_ended()

    def test_other_user(self):
        self.submit(f"exec {REMOTE} wait")
        self.assertEqual(Path("owner/.stopline-remote").stat().st_mode & 0o777, 0o600)
        folder = Path("owner/.stopline-remote").read_text().split()[2]
        shutil.copyfile("owner/.stopline-remote", "stranger/.stopline-remote")
        done = subprocess.run([*self.run_as("stranger"), REMOTE, "dap"], input="", capture_output=True, text=True,
                              timeout=PATIENCE)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "Access/permission denied|Invalid job id")
        # A user who can log in to the node cannot open the pipes.
        self.assertIn("Permission denied", self.cluster.on(
            "node1", f"{' '.join(self.run_as('stranger'))} sh -c 'echo > {folder}/free/in' 2>&1 || true"))
        self.connect().request("disconnect")
        self.wait_ready(2)

    def test_nobody_connects(self):
        self.submit(f"exec {REMOTE} wait 1")
        self.wait_ended()
        self.assertIn("No editor has connected.", Path("owner/out").read_text())


become_front()
unittest.main(warnings="ignore")
