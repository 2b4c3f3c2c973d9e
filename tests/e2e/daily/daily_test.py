"""Time steps, and good runs that outlast a rebuild."""
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import MEANWHILE, Case, job  # noqa: E402

TEXT = (Path(__file__).resolve().parent / "programs/nested_steps.c").read_text()
BROKEN = "\n" * 4 + TEXT.replace("1.0 * step", "1.1 * step")
BLOCKS = (Path(__file__).resolve().parent / "programs/blocks.c").read_text()
JOB = job("./nested")


def at(code: str, text: str = TEXT) -> str:
    return "nested.c:" + str(text[:text.index(code)].count("\n") + 1)


class Tests(Case):
    def compile(self, *words: str) -> None:
        subprocess.run([shutil.which("mpicc.openmpi") or "mpicc", "-g", *words], cwd=self.folder, check=True,
                       timeout=300)

    def build(self, text: str = TEXT, *options: str) -> None:
        (self.folder / "nested.c").write_text(text)
        self.compile("nested.c", "-o", "nested", *options)

    def expect_cause(self, output: str) -> None:
        self.assertRegex(output, rf"1\. cause +\[0\] {at('1.1 *', BROKEN)} .*\n +\| double load = 1\.1 \* step;")
        self.assertIn("| double load = 1.0 * step;", output)
        self.assertIn(f"Fact: The place at {at('1.1 *', BROKEN)} lies in time step 1 of 12.", output)

    def explain(self) -> str:
        return self.script("run; wait exited; explain", "--reference", "good.stopline", *JOB)

    def test_time_steps(self) -> None:
        self.build()
        output = self.script(
            "run; wait exited; iterations 0; time-steps; goto-time-step back; expect print step rank 0 = 12; "
            "goto-time-step 5; goto-time-step back; expect print step rank 1 = 4; -goto-time-step 13; "
            f"time-steps {at('trade(field)')}; goto-time-step 69; expect print sweep rank 0 = 1; "
            "whole-array field[0:10][0:16]; -print AT(1,4); -time-steps nested.c:1; focus 1; down; print step rank 1",
            *JOB)
        for text in ("loop 2: 12 iterations of about 157 calls, from MPI_Bcast",
                     f"* 1: 12 steps of the loop at {at('for (int step')} in main: `step` from 1 to 12\n",
                     f"* 2: 606 steps of the loop at {at('for (int sweep')} in main: its passes 1 to 606\n",
                     "[0] in time step 4 of 12\n", "rank 0 has the steps 1 to 12", "give `ghost WIDTH`",
                     "select its frame with `up`", "compile with -g3", "`nested.c:1` names no loop"):
            self.assertIn(text, output)

    def test_steps_of_a_growing_run(self) -> None:
        self.build()
        output = self.script(f"break {at('trade(field)')} if sweep == 9; run; wait; time-steps; continue; wait; "
                             "continue; wait; time-steps; goto-time-step back; expect print step rank 0 = 2", *JOB)
        self.assertIn("[0] in time step 1 of 1\n", output)
        self.assertIn("[0] in time step 3 of 3\n", output)

    def test_setup_and_blocks(self) -> None:
        self.build(BLOCKS)
        output = self.script(f"break advance; run; wait; time-steps; -goto-time-step 1; delete 1; "
                             f"break {at('cells[0]++', BLOCKS)}; continue; wait; time-steps; delete 2; continue; "
                             "wait exited; time-steps; goto-time-step 17; expect print cells[0] rank 0 = 16", *JOB)
        for text in (f"  1: 21 steps of the loop at {at('for (int row', BLOCKS)}", "rank 0 has reached no time loop",
                     f"* 1: 1 step of the loop at {at('for (int i', BLOCKS)}",
                     f"* 1: 30 steps of the loop at {at('for (int i', BLOCKS)}"):
            self.assertIn(text, output)

    def test_length_of_a_pointer(self) -> None:
        self.build(BLOCKS)
        output = self.script(f"break {at('advance(table', BLOCKS)}; break {at('MPI_Finalize', BLOCKS)}; run; wait; "
                             "array table; -array table+1 rank 0; -array &rank rank 0; delete 1; continue; wait; "
                             "-array table rank 0", *JOB)
        self.assertIn("[0] int [0:21]: 21 values", output)
        self.assertIn("[1] int [0:22]: 22 values, min 0 at [0], max 20 at [20]", output)
        self.assertEqual(output.count("The length is unknown"), 3, output)

    def test_step_of_a_failure(self) -> None:
        for code, condition, facts in (("trade(field);", "step == 4", ["4 of 4"]),
                                       ("double load", "step == 4", ["4 of 4"]), ("free(field)", "1", [])):
            self.build(TEXT.replace(code, f"if (rank == 0 && {condition}) abort();\n{code}"))
            output = self.script("run; wait; explain", *JOB)
            self.assertEqual(re.findall(r"Fact: Rank 0 has failed in time step (.*)\.", output), facts, output)

    def test_steps_without_stacks(self) -> None:
        self.build()
        self.stopline("record", "-o", "plain.stopline", *JOB)
        output = self.script("-time-steps; iterations 0", "open", "plain.stopline")
        self.assertIn("the time steps are unknown, because rank 0 has no MPI call that a replay can reach", output)
        self.assertIn("loop 2: 12 iterations", output)

    def test_saved_run_as_reference(self) -> None:
        self.build()
        self.script("run; wait exited; save good.stopline", *JOB)
        self.build(BROKEN)
        self.expect_cause(self.explain())

    def test_unfinished_good_run(self) -> None:
        """The calls after its end are no difference."""
        self.build()
        self.script(f"break {at('MPI_Bcast')} if step == 3; run; wait; keep-good good.stopline", *JOB)
        self.assertIn("No symptom found", self.explain())

    def test_keep_good(self) -> None:
        self.build()
        self.environment["XDG_STATE_HOME"] = str(self.gates)
        output = self.script(f"run; wait exited; keep-good; restart; wait exited; explain; {MEANWHILE}; restart; "
                             "wait exited; explain; export explanation why.txt", *JOB,
                             meanwhile=lambda: self.build(BROKEN))
        self.assertEqual(output.count("No symptom found."), 1, output)
        self.expect_cause((self.folder / "why.txt").read_text())

    def test_failed_run_keeps_the_good_one(self) -> None:
        self.build()
        keep = "keep-good good.stopline"
        self.assertNotIn("warning", self.script(f"run; wait exited; {keep}; {keep}", *JOB))
        good = (self.folder / "good.stopline").read_bytes()
        self.build(TEXT.replace("1.0 * step", "step < 3 ? step : MPI_Abort(MPI_COMM_WORLD, 1)"))
        output = self.script(f"run; wait; {keep}; rollback; {keep}", *JOB)
        self.assertEqual(re.findall(r"has failed\. It replaces the good run, which stays as (.*)\.", output),
                         ["good-former-1.stopline", "good-former-2.stopline"], output)
        self.assertEqual((self.folder / "good-former-1.stopline").read_bytes(), good)

    def test_recording_keeps_its_program(self) -> None:
        self.build()
        self.stopline("record", "--data=all", "-o", "good.stopline", *JOB)
        self.build(BROKEN)
        self.expect_cause(self.explain())

    def replay_with_rebuilt_library(self, linking: str, code: int | None) -> str:
        def build_library(gain: int) -> None:
            (self.folder / "gain.c").write_text(f"double gain(void) {{ return {gain}; }}\n")
            self.compile("-shared", "-fPIC", "gain.c", "-o", "libgain.so")

        build_library(1)
        self.build("double gain(void);\n" + TEXT.replace("1.0 *", "gain() *"), "-L.", "-lgain",
                   f"-Wl,-rpath,$ORIGIN,{linking}")
        self.recorded = self.stopline("record", "--data=all", "-o", "good.stopline", *JOB)
        build_library(2)
        return self.stopline("replay", "good.stopline", "--rank", 0, code=code)

    def test_recording_keeps_its_library(self) -> None:
        last = self.replay_with_rebuilt_library("--enable-new-dtags", 0).splitlines()[-1]
        self.assertTrue(last.startswith("step 12 row 8"), last)
        self.assertIn(last + "\n", self.recorded)

    def test_library_at_a_fixed_path(self) -> None:
        output = self.replay_with_rebuilt_library("--disable-new-dtags", None)
        self.assertIn("libgain.so has changed since the run, and is loaded by a fixed path", output)
        self.assertNotIn("step 1 row", output)

    def test_older_recording_refuses_a_rebuild(self) -> None:
        self.build()
        self.stopline("record", "--data=all", "-o", "good.stopline", *JOB)
        file = self.folder / "good.stopline"
        data = file.read_bytes()
        kept, rest = data[:16], data[16:]
        while rest:  # leaves out the chunks with code, which earlier releases did not write
            size = 40 + int.from_bytes(rest[20:24], "little")
            kept += b"" if rest[4] in (27, 28) else rest[:size]
            rest = rest[size:]
        file.write_bytes(kept)
        self.build(BROKEN)
        output = self.explain()
        self.assertIn("has been rebuilt since the run, and the recording has no copy of it", output)
        self.assertNotIn("Lead:", output)

    def test_breakpoints_follow(self) -> None:
        self.build()
        self.script(f"break {at('1.0 *')}; break {at('MPI_Allreduce')}; run; wait; {MEANWHILE}; restart; wait; "
                    f"expect where 0 {at('1.1 *', BROKEN)}; delete 1; continue; wait; "
                    f"expect where 0 {at('MPI_Allreduce', BROKEN)}", *JOB, meanwhile=lambda: self.build(BROKEN))

    def test_breakpoints_stay_without_a_rebuild(self) -> None:
        self.build()
        self.script(f"break {at('1.0 *')}; run; wait; {MEANWHILE}; restart; wait; expect where 0 {at('1.0 *')}", *JOB,
                    meanwhile=lambda: (self.folder / "nested.c").write_text(BROKEN))


if __name__ == "__main__":
    unittest.main()
