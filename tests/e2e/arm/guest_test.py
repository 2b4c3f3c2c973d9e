"""Cross-compiles Stopline, and runs core_test.py on Debian's arm64 kernels. An argument names one test."""
import os
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import core_test
import cross_build
import other_processor_test
from arm_guest import ArmGuest

SECONDS = 5400
# Open MPI would look for ssh, and hwloc's plugins are slow to load.
ENVIRONMENT = ("HOME=/home/user", "PATH=/usr/bin:/bin", "LC_ALL=C.UTF-8", "OMPI_MCA_plm=isolated",
               "OMPI_MCA_btl=self,vader", "OMPI_MCA_osc=sm,pt2pt", "HWLOC_PLUGINS_PATH=/nonexistent",
               f"STOPLINE_TEST_BUILD={cross_build.BUILD}")


class Tests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cross_build.build()

    def run_in_guest(self, page_kib, processor, tests=(), module=core_test, recording=None):
        """Returns the folder with the guest's results. `recording` is copied into it first."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        folder.chmod(0o777)
        if recording:
            Path(shutil.copy(recording, folder)).chmod(0o644)
        guest = ArmGuest(folder, cross_build.ROOT, page_kib, processor)
        self.addCleanup(guest.stop)
        guest.await_boot()
        self.assertEqual(guest.run("getconf PAGESIZE; ls /sys/class/net", 60), (0, f"{page_kib << 10}\nlo\n"))
        command = ["env", "-i", *ENVIRONMENT, f"STOPLINE_TEST_RESULTS={folder}", "python3", "-B", module.__file__,
                   "-v", *(f"Tests.test_{name}" for name in tests)]
        code, printed = guest.run(f"su user -c {shlex.quote(shlex.join(command))} && sync", SECONDS)
        print(printed)
        self.assertEqual(code, 0)
        if module is core_test and (pictures := os.environ.get("STOPLINE_SCREENSHOTS")):
            shutil.copy(folder / "stopline.png", Path(pictures) / f"arm-{page_kib}k.png")
        return folder

    def on_host(self, *arguments, script=""):
        return subprocess.run([core_test.BUILD / "bin/stopline", *arguments], input=script, text=True, timeout=300,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def test_pages_of_4_kib(self):
        """Its addresses have 48 bits. The recordings also open on the host."""
        folder = self.run_in_guest(4, "neoverse-n1")
        printed = self.on_host("--batch", "-", "open", folder / "misuse.stopline", script="findings\n")
        core_test.expect_misuse(self, printed)
        printed = self.on_host("--batch", "-", "open", folder / "crash.stopline", script="events 0 1 4\nfindings\n")
        self.assertRegex(printed, r"MPI_Barrier.* crash\.c:\d+")
        self.assertIn("it ran on AArch64, and this host is", printed)
        self.run_in_guest(4, "max,pauth-impdef=on,sve=off,sme=off", ("saved_without_keys",), other_processor_test,
                          folder / "signed.stopline")

    def test_pages_of_16_kib(self):
        """This processor also has SVE and pointer authentication."""
        folder = self.run_in_guest(16, "max,pauth-impdef=on,sve256=on",
                                   ("demo_in_the_window", "fortran", "check", "final_state", "signed_frames"))
        self.run_in_guest(16, "max,sve256=on", ("saved_with_another_cipher",), other_processor_test,
                          folder / "signed.stopline")


if __name__ == "__main__":
    unittest.main()
