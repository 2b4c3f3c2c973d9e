"""HPE's PALS and Flux. Both are imitated."""
import unittest

from site_case import PROGRAMS, Case

LOOPBACK = ("--listen", "127.0.0.1")  # a job of Flux may span hosts


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.build("sums", "sums.c")
        self.write_script("app", 'exec /usr/bin/env -u PMIX_RANK $HIDDEN ./sums "$@"')
        for name in ("mpiexec", "flux"):
            (self.gates / name).symlink_to(PROGRAMS / "imitated_launcher.py")
        self.environment.update(PATH=f"{self.gates}:/usr/bin:/bin", FLUX_URI="local:///imitated")

    def test_pals(self) -> None:
        self.debug("mpiexec", "-n", 3, "-d", 2, "--env", "A=1", "--ppn", 3, "--transfer", "./app", ranks=3)

    def test_pals_without_the_environment(self) -> None:
        self.expect_mismatch("mpiexec", "--envnone", "--envlist", "PATH,CHECKPOINT_TEST", "-n", 2, "./app", "mismatch")

    def test_pals_recording_runs_again(self) -> None:
        self.stopline("record", "mpiexec", "-d", 2, "--env", "SECRET=word", "-n", 3, "./app")
        self.script("open run.stopline; point 0 5 before; stopline past; go; expect print total rank 0 = 3")

    def test_pals_needs_the_number_of_ranks(self) -> None:
        self.assertIn("Give it to mpiexec with -n", self.stopline("record", "mpiexec", "./app", code=None))
        self.assertRegex(self.stopline("doctor", "mpiexec", "./app", code=1), "problem +ranks: PALS does not tell")
        self.assertRegex(self.stopline("doctor", "mpiexec", "-n", 2, "./sums"), "ok +slots")

    def test_flux(self) -> None:
        self.environment["STOPLINE_MPI"] = "mpich"
        self.debug(*LOOPBACK, "flux", "run", "-N1", "-xn3", "-o", "pmi=off", "--env=-STOPLINE_[CT]*", "./app", ranks=3)

    def test_flux_as_the_default_launcher(self) -> None:
        self.environment["STOPLINE_MPI"] = "mpich"
        self.expect_mismatch(*LOOPBACK, "--launcher", "flux", "-n", 2, "./app", "mismatch")
        self.assertRegex(self.stopline("doctor", "flux", "run", "-n2", "./sums"), "ok +slots")
        self.assertIn("`flux run` only", self.stopline("doctor", "flux", "submit", "./sums", code=1))


if __name__ == "__main__":
    unittest.main()
