"""Builds a program, and compares its past with its live run."""
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent / "checkpoints"))
from checkpoint_case import FINISH, MPI, NO_RERUN, Case, job, line, values  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
FROM_START = ("--checkpoint-interval", "100s")
FROM_MIDDLE = ("--checkpoint-interval", "10events")


class OutsideCase(Case):
    def build(self, source, *options):
        self.source = PROGRAMS / source
        compiler = {".f90": "mpifort", ".F90": "mpifort", ".cpp": "mpicxx", ".c": "mpicc"}[self.source.suffix]
        subprocess.run([f"{compiler}.{MPI}", "-g", "-fopenmp", *options, self.source, "-o", "program"],
                       cwd=self.folder, env=self.environment, check=True, timeout=120)
        (self.folder / "in.txt").write_text("5\n")

    def line(self, marker):
        return Path(line(marker, str(self.source))).name

    def to_end(self):
        return f"break {self.line('LATE')}; run; input abcdefgh; wait; delete all"

    def expect_exact_past(self, *arguments, options=FROM_START, then="present", shell="true",
                          shown=("digest", "block")):
        """Rolls back over the last call, after a shell command has changed the outside."""
        prints = "; ".join(f"print {name} rank 0" for name in shown)
        output = self.script(f"{self.to_end()}; {prints}; gdb 0 shell {shell}; rollback; "
                             f"expect checkpoints 0 contains in the past; {prints}; ranks; {then}; {FINISH}",
                             *NO_RERUN, *options, *job("./program", *arguments))
        for name in shown:
            self.assertEqual(values(output, name)[1], values(output, name)[0], output)
        self.assertNotIn("may differ", output)
        self.assertIn(f"digest {values(output, 'digest')[0]}\n", output)
        return output

    def record(self, *arguments):
        return self.stopline("record", "--data=all", "-o", "run.stopline", *job("./program", *arguments))

    def expect_same_alone(self, recorded):
        digest = next(text for text in recorded.splitlines() if text.startswith("digest"))
        self.assertIn(digest + "\n", self.stopline("replay", "run.stopline", "--rank", 0))
