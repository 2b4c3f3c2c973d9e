"""Programs that are rebuilt while they run, and programs without debug information."""
import os
import signal
import subprocess
import unittest

from checkpoint_case import MEANWHILE, NO_RERUN, SOURCES, TO_END, Case, go_to, job, line


def answer(output: str, verb: str) -> list[str]:
    """The lines that the last use of the verb has printed."""
    return output.rpartition(f"> {verb}\n")[2].partition("> ")[0].splitlines()


class Tests(Case):
    def compile(self, *arguments: object) -> None:
        subprocess.run(["mpicc.openmpi", *map(str, arguments)], cwd=self.folder, check=True, timeout=300)

    def build_ring(self, *options: str) -> None:
        self.compile("-g", SOURCES / "ring.c", "-o", "ring", *options)

    def rebuild(self) -> None:
        self.build_ring("-O2")

    def test_rebuilt_program(self) -> None:
        """The second gdb has read the old file before the rebuild."""
        self.build_ring()
        output = self.script(
            f"{TO_END}; {go_to(7)}; present; {MEANWHILE}; {go_to(3)}; focus 0; stack 0; rollback; "
            f"reverse-finish; expect print step rank 0 = 3; origin step; expect print step rank 0 = 2; "
            f"present; expect print step rank 0 = 10; next; expect print steps rank 0 = 10",
            *NO_RERUN, *job("./ring", 10, 4), meanwhile=self.rebuild)
        self.assertEqual(answer(output, "stack 0")[0], f"[0] exchange {line('SEND')}")
        self.assertNotIn("warning", output)

    def test_rebuilt_after_the_exit(self) -> None:
        """A replay would run the new program, so it is refused once."""
        self.build_ring()
        output = self.script(f"run; wait exited; {MEANWHILE}; {go_to(3)}; stack 0; -replay",
                             *job("./ring", 10, 4), meanwhile=self.rebuild)
        self.assertEqual(answer(output, "stack 0")[0], f"[0] exchange {line('SEND')}")
        self.assertNotIn("built anew", output.partition("> stack 0")[0])
        self.assertIn("ring has been built anew since the run was recorded", output)

    def test_rebuilt_without_a_checkpoint(self) -> None:
        """The checkpoints are killed, so the move would need a re-execution."""
        def rebuild_and_kill() -> None:
            self.rebuild()
            for pid, name in self.processes().items():
                if name.startswith("stopline-ckpt"):
                    os.kill(pid, signal.SIGKILL)

        self.build_ring()
        output = self.script(f"{TO_END}; {MEANWHILE}; -rollback; expect where 0 {line('LATE')}; "
                             f"expect print step rank 0 = 10", *job("./ring", 10, 4), meanwhile=rebuild_and_kill)
        self.assertNotIn("Re-executing", output)
        self.assertIn("ring has been built anew since the run was recorded", output)

    def build_packaged(self, *options: str) -> None:
        self.compile("-shared", "-fPIC", "-DLIBRARY", SOURCES / "packaged.c", "-o", "libsolver.so", "-lelf", *options)

    def packaged(self) -> tuple[object, ...]:
        self.build_packaged("-s")
        self.compile("-s", SOURCES / "packaged.c", "-o", "packaged", "-L.", "-lsolver", "-lelf", "-Wl,-rpath,$ORIGIN")
        return job("./packaged")

    def test_rebuilt_library(self) -> None:
        output = self.script(f"break elf_errno; run; wait; {MEANWHILE}; rollback; stack 0", *NO_RERUN,
                             *self.packaged(), meanwhile=lambda: self.build_packaged("-O2"))
        self.assertEqual(answer(output, "stack 0")[0], "[0] solve", output)
        self.assertNotIn("has been rebuilt", output)

    def test_no_debug_information(self) -> None:
        output = self.script("start; ranks; break elf_version; continue; wait; stack 0; stacks; kill", *self.packaged())
        self.assertEqual(answer(output, "ranks"), [f"[{rank}] stopped at the start  before MPI_Init" for rank in "01"])
        self.assertEqual(answer(output, "stack 0"), ["[0] elf_version", "[0] solve"])
        self.assertEqual(answer(output, "stacks"), ["[0,1] solve", "  [0,1] elf_version"])
        self.assertIn("calls MPI from libsolver.so, which has no line information", output)
        self.assertIn("Stacks show the function names of its symbol table", output)
        self.assertNotIn("Python", output)


if __name__ == "__main__":
    unittest.main()
