"""UCX, which Debian's MPICH uses, and Stopline both see the program's mappings."""
import unittest

from foreign_case import FINISH, Case, job


class Tests(Case):
    def expect_in_all_modes(self, expected):
        self.build("hooks", "memory_hooks.c", "-ldl")
        (self.folder / "in.txt").write_text("5")
        command = job("./hooks", ranks=1)
        self.assertEqual(self.results(self.call(*command)), [expected])
        self.assertEqual(self.results(self.script(f"break main; run; wait; {FINISH}", *command)), [expected])
        for options in (), ("--data=all",):
            output = self.stopline("record", *options, "-o", "run.stopline", *command)
            self.assertEqual(self.results(output), [expected])
        (self.folder / "in.txt").write_text("6")
        self.assertEqual(self.results(self.stopline("replay", "run.stopline", "--rank", 0)), [expected])

    def test_patched_functions(self):
        self.expect_in_all_modes("unmapped 1, read 5")

    def test_redirected_callers(self):
        # In this mode, UCX 1.13 deadlocks in its own malloc hooks.
        self.environment.update(UCX_MEM_MMAP_HOOK_MODE="reloc", UCX_MEM_MALLOC_HOOKS="no", UCX_MEM_MALLOC_RELOC="no")
        self.expect_in_all_modes("unmapped 0, read 5")


if __name__ == "__main__":
    unittest.main()
