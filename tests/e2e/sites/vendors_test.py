"""Cray MPICH, which is imitated by a renamed MPICH, and MPIs that no module fits."""
import os
import re
import unittest
from pathlib import Path

from site_case import FINISH, LIBRARY, NO_RERUN, PROGRAMS, Case, job, line

SLINGSHOT = ("-Wl,--no-as-needed", "-lfabric_cxi")


class Tests(Case):
    def build_late_program(self, *options: object) -> None:
        self.build("loads_late", "loads_late.c", "-ldl", compiler="cc")
        self.build("sums.so", "sums.c", *LIBRARY, *options)

    def build_with_slingshot(self) -> None:
        self.build("libfabric_cxi.so", "slingshot.c", *LIBRARY, "-Wl,--no-as-needed")
        self.build("sums", "sums.c", *SLINGSHOT)

    def test_cray_library_loaded_late(self) -> None:
        self.build_late_program()
        # A name of the same length can be replaced in the files.
        old, new = b"libmpich.so.12", b"libmpi_g.so.12"
        mpich = Path(re.findall(r"=> (\S*libmpich\S*)", self.call("ldd", "sums.so"))[0])
        for source, target in ((mpich, self.folder / new.decode()), (self.folder / "sums.so",) * 2):
            target.write_bytes(source.read_bytes().replace(old + b"\0", new + b"\0"))
        self.environment.update(CRAY_LD_LIBRARY_PATH=str(self.folder), PATH="/usr/bin:/bin")
        (self.gates / "flux").symlink_to(PROGRAMS / "imitated_launcher.py")
        self.write_script("app", "exec /usr/bin/env $HIDDEN ./loads_late ./sums.so mismatch")
        self.expect_mismatch("--listen", "127.0.0.1", self.gates / "flux", "run", "-n2", "./app")

    def test_event_queue(self) -> None:
        self.build_with_slingshot()
        self.assertNotIn("shadow", self.debug(*job("./sums")))

    def test_excluded_memory_that_the_program_gets(self) -> None:
        self.build_with_slingshot()
        self.assertIn("MADV_DONTFORK", self.debug("--checkpoint-interval", "2events", *job("./sums", "lent")))

    def test_shadow_leaves_the_core(self) -> None:
        allowed = os.sched_getaffinity(0)
        self.build("sums", "sums.c")
        self.environment["STOPLINE_SHADOW_CHECKPOINTS"] = "1"

        def look() -> None:
            masks = [os.sched_getaffinity(pid) for pid, name in self.processes().items() if name == "sums"]
            self.assertCountEqual(masks, [{min(allowed)}, allowed])

        self.script(f"break {line('PRINT')}; run; wait; expect checkpoints 0 contains 6 within 20; echo MEANWHILE; "
                    f"point 0 7 before; stopline past; go; expect print cores = 1; {FINISH}", *NO_RERUN,
                    "--checkpoint-interval", "2events", *job("taskset", "-c", min(allowed), "./sums", ranks=1),
                    meanwhile=look)

    def test_unknown_mpi(self) -> None:
        self.build("libmpi_other.so", "other_mpi.c", *LIBRARY, "-DLIBRARY", compiler="cc")
        self.build("other", "other_mpi.c", "-lmpi_other", compiler="cc")
        output = self.script(f"break {line('BARRIER', 'other_mpi.c')}; run; wait; expect print size = 1; next; wait; "
                             f"expect where 1 {line('PRINT', 'other_mpi.c')}; {FINISH}", *job("./other"))
        self.assertEqual(self.results(output), 2 * ["size 1"])
        self.assertIn("an MPI that Stopline has no recording library for", output)
        self.assertNotIn("without calling MPI_Init", output)
        self.assertRegex(self.stopline("doctor", *job("./other"), code=1), "problem +MPI library: .*libmpi_other.so")

    def test_wrong_guess_for_a_late_mpi(self) -> None:
        self.build_late_program()
        command = job("./loads_late", "./sums.so", "mismatch")
        self.environment["STOPLINE_MPI"] = "openmpi"
        output = self.stopline("record", *command, code=None)
        self.assertEqual(self.results(output), ["rank 0 of 2, total 12", "rank 1 of 2, total 12"])
        self.assertIn("Set STOPLINE_MPI=mpich", output)
        self.environment["STOPLINE_MPI"] = "cray"
        self.assertRegex(self.stopline("doctor", *command, code=1), "problem +MPI module: STOPLINE_MPI is")


if __name__ == "__main__":
    unittest.main()
