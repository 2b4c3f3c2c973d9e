"""`stopline demo`, and the help for verbs."""
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "front_end"))
from front_end_case import PATIENCE, STOPLINE, FrontEndCase  # noqa: E402


class Tests(FrontEndCase):
    def test_demo(self):
        (self.folder / "stopline-rows").mkdir()
        for name in ("OMPI_MCA_rmaps_base_oversubscribe", "PRTE_MCA_rmaps_default_mapping_policy"):
            self.environment.pop(name, None)
        done = subprocess.run([STOPLINE, "demo", "--cli"], cwd=self.folder, env=self.environment, text=True,
                              input="run\nfindings wait\npause\nwhy rows.c:36 rank 0\nquit\n", capture_output=True,
                              timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("  cd stopline-rows-2\n  mpicc -g -O0 rows.c -o rows -lm\n  stopline --cli -n 4 ./rows\n",
                      done.stdout)
        self.assertIn("last with i = 4, middle = 4", done.stdout)
        self.assertEqual(list((self.folder / "stopline-rows").iterdir()), [])
        self.assertTrue((self.folder / "stopline-rows-2/rows.c").stat().st_mode & 0o200)

    def test_demo_errors(self):
        self.assertIn("`stopline demo --list` lists them", self.call("demo", "columns", code=2)[1])
        self.environment["MPICC"] = "false"
        self.assertIn("`false -g -O0 rows.c -o rows -lm` has failed", self.call("demo", code=1)[1])
        self.environment.update(MPICC="", PATH=str(self.gates))
        self.assertIn("mpicc is not in PATH", self.call("demo", "river", code=1)[1])
        self.assertFalse((self.folder / "stopline-river").exists())

    def test_every_demo_builds(self):
        names = re.findall(r"^\w+", self.call("demo", "--list")[0], re.M)
        demos = Path(__file__).resolve().parents[3] / "resources/demo"
        programs = [file.stem for file in demos.iterdir() if file.suffix in (".c", ".f90", ".py")]
        self.assertCountEqual([*names, "self_test"], programs)  # that one is the job of `doctor --self-test`
        for name in names:
            command = self.call("demo", "--build-only", name)[0].splitlines()[-1].split()
            for file in set(command[command.index("-n") + 2:]) - {"python3", "1000"}:
                self.assertTrue((self.folder / f"stopline-{name}" / file).is_file(), file)
        self.assertTrue((self.folder / "stopline-river/river_old").is_file())

    def test_help(self):
        overview, everything = self.batch("help; help all", "./none")[0].split("> help all")
        verbs = re.findall(r"^  ([a-z-]+) ", overview, re.M)
        self.assertIn(len(verbs), range(18, 25))
        self.assertLessEqual({"why", "writes", "counts", "walk"}, set(verbs))
        self.assertLessEqual(set(verbs), set(everything.split()))
        self.assertGreater(len(everything.split()), 150)
        self.assertIn(self.call("help", "why")[0], self.batch("help why", "./none")[0])
        self.assertTrue(self.call("help", "p")[0].startswith("print "))
        self.assertTrue(self.call("help", "verbs", "explain")[0].startswith("explain "))
        self.assertIn("Did you mean `writes`?", self.call("help", "writs", code=2)[1])


if __name__ == "__main__":
    unittest.main()
