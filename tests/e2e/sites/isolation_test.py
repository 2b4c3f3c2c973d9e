"""Ranks behind Yama, which is imitated, and in real user namespaces and containers."""
import subprocess
import unittest

from site_case import FINISH, PROGRAMS, Case, job, line
from toolchains import toolchain

UNSHARE = ("unshare", "--user", "--map-root-user")
needs_namespaces = unittest.skipIf(subprocess.run([*UNSHARE, "true"], capture_output=True, timeout=60).returncode,
                                   "user namespaces are not allowed here, as in a chroot")


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.build("sums", "sums.c")
        self.environment["OMPI_MCA_btl"] = "self,tcp"  # shared memory would ask for PR_SET_PTRACER_ANY

    def use_yama(self) -> None:
        self.build("yama", "yama.c", compiler="cc")
        self.prefix = ("./yama",)

    def apptainer(self, *options: str) -> tuple[object, ...]:
        """The image has the host's /usr, and lacks the folders of Stopline and of the test."""
        image = self.gates / "image"
        for name in ("usr", "etc", "tmp", "proc", "sys", "dev"):
            (image / name).mkdir(parents=True, exist_ok=True)
        for name in ("bin", "lib", "lib64"):
            if not (image / name).is_symlink():
                (image / name).symlink_to(f"usr/{name}")
        folder = toolchain("apptainer") / "bin"
        self.environment.update(PATH=f"{self.environment['PATH']}:{folder}", APPTAINER_BIND="/usr,/etc")
        return ("apptainer", "--silent", "exec", "--userns", "--no-home", *options, image)

    def test_yama_behind_a_script(self) -> None:
        self.use_yama()
        self.assertIn("Operation not permitted",
                      self.call("sh", "-c", "sleep 60 & gdb -nx -batch -p $!; kill $!"))
        self.write_script("wrap.sh", "./sums\nexit $?")
        self.debug(*job("./wrap.sh"))

    def test_yama_and_a_forked_interpreter(self) -> None:
        self.use_yama()
        output = self.script(f"break {line('BARRIER', 'forks.py')}; run; wait; expect print rank rank 1 = 1; {FINISH}",
                             *job("/usr/bin/python3", PROGRAMS / "forks.py"))
        self.assertEqual(self.results(output), ["0", "1"])

    @needs_namespaces
    def test_check_in_a_user_namespace(self) -> None:
        self.expect_mismatch(*job(*UNSHARE, "./sums", "mismatch"))

    @needs_namespaces
    def test_past_in_a_user_namespace(self) -> None:
        self.debug(*job(*UNSHARE, "./sums"))

    @needs_namespaces
    def test_large_log_and_rerun_in_a_user_namespace(self) -> None:
        self.build("window", "window.c")
        for rewind in ("checkpoint", "rerun"):
            output = self.script(f"break {line('PRINT', 'window.c')}; run; wait; delete all; point 0 13 before; "
                                 f"stopline past; go; expect print step rank 0 = 1; expect print sum rank 0 = 1; "
                                 f"ranks; {FINISH}", "--rewind", rewind, *job(*UNSHARE, "./window"))
            self.assertEqual(self.results(output), ["6", "6"])
            self.assertNotIn("may differ", output)

    @needs_namespaces
    def test_replay_of_one_rank_in_a_user_namespace(self) -> None:
        self.stopline("record", "--data", "all", *job(*UNSHARE, "./sums"))
        self.assertIn("result: rank 1 of 2, total 12", self.stopline("replay", "--rank", 1, "run.stopline"))

    @needs_namespaces
    def test_pid_namespace(self) -> None:
        for options in ((), ("--mount-proc",)):
            output = self.stopline("record", *job(*UNSHARE, "--pid", "--fork", *options, "./sums", ranks=1), code=None)
            self.assertIn("result: rank 0 of 1, total 6", output)
            self.assertIn("The program runs in its own PID namespace", output)

    @needs_namespaces
    def test_doctor(self) -> None:
        self.assertRegex(self.stopline("doctor", *job(*UNSHARE, "./sums")), "ok +container")
        for options, cause in ((("--pid", "--fork"), "own PID namespace"), (("--net",), "own network")):
            self.assertRegex(self.stopline("doctor", *job(*UNSHARE, *options, "./sums"), code=1),
                             f"problem +container: .*{cause}")

    def test_apptainer(self) -> None:
        self.debug(*job(*self.apptainer(), "./sums", "file"))
        self.assertEqual((self.folder / "totals.txt").read_text(), "12\n")
        self.expect_mismatch(*job(*self.apptainer(), "./sums", "mismatch"))

    def test_apptainer_protects_files(self) -> None:
        self.script(f"break {line('PRINT')}; run; wait; point 0 5 before; stopline past; go; {FINISH}",
                    "--rewind", "rerun", *job(*self.apptainer(), "./sums", "file"))
        self.assertEqual((self.folder / "totals.txt").read_text(), "12\n")

    def test_apptainer_and_doctor(self) -> None:
        self.assertRegex(self.stopline("doctor", *job(*self.apptainer(), "./sums")), "ok +container")
        self.assertRegex(self.stopline("doctor", *job(*self.apptainer("--cleanenv"), "./sums"), code=1),
                         "problem +container: .*LD_PRELOAD")


if __name__ == "__main__":
    unittest.main()
