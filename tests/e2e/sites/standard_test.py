"""Sessions, the calls of MPI 4.1 and the standard ABI, with Debian's MPICH and the MPIs of conda-forge."""
import os
import subprocess
import unittest
from pathlib import Path

from site_case import FINISH, NO_RERUN, Case, job, line
from checkpoint_case import BUILD
from toolchains import toolchain

SESSION_RESULTS = [f"rank {rank}, total 6, initialized 0" for rank in range(2)]


class Tests(Case):
    def use(self, name: str, compiler: str = "mpicc") -> str:
        prefix = toolchain(name)
        os.environ.update(TEST_LAUNCHER=f"{prefix}/bin/mpirun", OMPI_CC="gcc", MPICH_CC="gcc",
                          LD_RUN_PATH=f"{prefix}/lib")
        return f"{prefix}/bin/{compiler}"

    def build_with(self, compiler: str, name: str) -> None:
        self.build(name, f"{name}.c", f"-Wl,-rpath,{os.environ['LD_RUN_PATH']}", compiler=compiler)

    def check_sessions(self) -> None:
        output = self.script(f"break {line('PRINT', 'sessions.c')}; run; wait; delete all; events 0; point 1 6 after; "
                             f"stopline past; go; expect print step rank 1 = 1; expect print value rank 1 = 2; "
                             f"{FINISH}", *job("./sessions"))
        self.assertRegex(output, f"1 +begin +MPI_Comm_create_from_group.* {line('CREATE', 'sessions.c')}")
        self.assertEqual(self.results(output), SESSION_RESULTS)
        self.assertNotRegex(output, "warning: (?!Re-executing)|error")
        output = self.stopline("check", *job("./sessions"))
        self.assertEqual(self.results(output), SESSION_RESULTS)
        self.assertNotRegex(output, "warning|error:")
        self.assertRegex(self.stopline("check", *job("./sessions", "hang"), code=1), "error: Deadlock")

    def test_sessions(self) -> None:
        self.build("sessions", "sessions.c")
        self.check_sessions()

    def test_sessions_of_mpich5(self) -> None:
        self.build_with(self.use("mpich5"), "sessions")
        self.check_sessions()
        self.assertEqual(self.results(self.stopline("record", *job("./sessions", "two"))), SESSION_RESULTS)
        self.assertEqual(self.calls_of_rank_0().count("MPI_Send " + line("SEND", "sessions.c")), 3)

    def test_sessions_of_openmpi5(self) -> None:
        self.build_with(self.use("openmpi5"), "sessions")
        self.check_sessions()

    def test_killed_sessions_leave_no_segments(self) -> None:
        self.build_with(self.use("openmpi5"), "sessions")
        output = self.script(f"break {line('PRINT', 'sessions.c')}; run; wait; gdb 0 info proc mappings; rollback",
                             *job("./sessions"))
        segments = {Path(word) for word in output.split() if word.startswith("/dev/shm/sm_segment")}
        self.assertEqual([segment.exists() for segment in segments], [False, False])

    def check_mpi41(self) -> None:
        verbs = (f"break {line('PRINT', 'mpi41.c')}; run; wait; delete all; point 0 15 before; stopline past; go; "
                 f"expect print total rank 0 = 246; ranks; {FINISH}")
        for output in self.script(verbs, *NO_RERUN, *job("./mpi41")), self.script(verbs, *job("./mpi41", "poll")):
            self.assertEqual(self.results(output), ["372", "372"])
            self.assertNotIn("may differ", output)
        self.assertNotRegex(self.stopline("check", *job("./mpi41", "poll")), "error:")

    def test_calls_of_mpi41(self) -> None:
        self.build_with(self.use("mpich5"), "mpi41")
        self.check_mpi41()

    def test_standard_abi(self) -> None:
        mpicc = self.use("mpich5", "mpicc_abi")
        for name in ("sums", "sessions", "mpi41", "window", "handles"):
            self.build_with(mpicc, name)
        self.environment["XDG_DATA_HOME"] = str(self.gates)
        if not (BUILD / "bin/libstopline-mpi-abi.so").exists():
            self.assertIn("mpicc_abi", self.stopline("doctor", *job("./sums"), code=1))
            self.call("cmake", "--install", BUILD, "--prefix", self.gates / "prefix")
            subprocess.run([self.gates / "prefix/bin/stopline-add-mpi", mpicc], check=True, timeout=1800,
                           env={**self.environment, "MPICH_CC": "gcc"})
        self.assertRegex(self.stopline("doctor", *job("./sums")), "ok +MPI module: .*libstopline-mpi-abi.so")
        self.debug(*job("./sums"))
        self.expect_mismatch(*job("./sums", "mismatch"))
        self.check_sessions()
        self.check_mpi41()
        for rewind in ("checkpoint", "rerun"):
            output = self.script(f"break {line('PRINT', 'window.c')}; run; wait; delete all; point 0 13 before; "
                                 f"stopline past; go; expect print sum rank 0 = 1; {FINISH}",
                                 "--rewind", rewind, *job("./window"))
            self.assertEqual(self.results(output), ["6", "6"])
        self.assertNotRegex(self.stopline("check", *job("./handles")), "error:|warning:")
        output = self.script(f"break {line('FREE', 'handles.c')}; run; wait; delete all; point 0 13 before; "
                             "stopline past; go; expect print received rank 0 = {11, 0, 13}; "
                             "expect print cancelled rank 0 = 1", *NO_RERUN, *job("./handles"))
        output = self.script(f"run; wait; expect where 0 {line('WRONG', 'handles.c')}; ranks",
                             *job("./handles", "wrong"))
        self.assertIn("MPI_ERR_RANK", output)


if __name__ == "__main__":
    unittest.main()
