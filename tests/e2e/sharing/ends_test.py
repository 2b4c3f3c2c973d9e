"""What the flight recorder says of a failure, when it saves, and what it keeps."""
import subprocess
import unittest

from relax_case import STOPLINE, RelaxCase, image_places, job, line

OPEN = ("open", "run.stopline")
IMAGE_SPACE = 31
CODE_DATA = 27


class Tests(RelaxCase):
    def record(self, how: str, *options: object, code: int | None = None) -> str:
        output = self.stopline("record", "--last", "5s", *options, *job("./relax", how), code=code)
        self.wait_until(lambda: not self.processes())
        return output

    def test_crash_is_named(self) -> None:
        log = self.record("crash")
        self.assertIn(f"{line('CRASH')}: error: Rank 1 was killed by SIGSEGV (Segmentation fault) in fail.", log)
        self.assertIn(f"#1 main at {line('FAIL')}", log)
        self.assertIn("step 29 total 2\n", log)

    def test_output_is_kept(self) -> None:
        self.record("crash", "--html", "report.html")
        page = (self.folder / "report.html").read_text()
        self.assertIn(f"<h3>{line('CRASH')} ", page)
        self.assertRegex(page, r"Program output</h2><pre>step 9 total 2\nstep 19 total 2\nstep 29 total 2\n")
        self.assertIn("step 29 total 2", self.script("output launcher", *OPEN))
        self.assertIn("  the job's output\n", self.stopline("info", "run.stopline"))
        self.stopline("export", "--format", "stripped", "-o", "public.stopline", "run.stopline")
        self.assertNotIn("Private contents (", self.stopline("info", "public.stopline"))

    def test_streams_stay_apart(self) -> None:
        command = job("sh", "-c", "echo complaint >&2; exec ./relax", ranks=1)
        done = subprocess.run([STOPLINE, "record", "--last", "1s", *map(str, command)], cwd=self.folder, text=True,
                              env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, timeout=120)
        steps = "".join(f"step {step} total 1\n" for step in (9, 19, 29, 39))
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, steps, "complaint\n"))

    def test_early_exit_is_named(self) -> None:
        self.assertIn(f"{line('EXIT')}: error: Rank 1 exits without MPI_Finalize", self.record("exit"))

    def test_endless_loop(self) -> None:
        for how in ("spin", "sleep"):
            log = self.record(how, "--hang", 2)
            self.assertIn(f"{line(how.upper())}: note: Rank 1 was computing outside MPI in fail, after its event 62.",
                          log)
            self.assertIn(f"#1 main at {line('FAIL')}", log)
            self.script(f"expect where 1 {line(how.upper())}; focus 1; up; expect print step rank 1 = 30", *OPEN)

    def test_first_nan(self) -> None:
        log = self.record("nan", "--save-on", "nan", code=0)
        self.assertEqual(log.count("Rank 1 has passed a NaN to a reduction. Saving the recent past."), 1, log)
        self.assertIn("step 39 total nan\n", log)
        self.assertRegex(log, rf"{line('REDUCE')}: \w+: The first NaN in a message went from rank 1 in call 31 ")
        self.script(f"expect place 1 after 64; first-nan; expect where 1 {line('ROOT')}", *OPEN)

    def test_nan_in_place(self) -> None:
        log = self.record("nan_in_place", "--save-on", "nan", "--save", 1, code=0)
        self.assertIn("Rank 1 has passed a NaN to a reduction.", log)
        self.script(f"expect where 1 {line('IN_PLACE')}; expect print step rank 1 = 30", *OPEN)

    def test_no_nan(self) -> None:
        self.assertNotIn("stopline", self.record("well", "--save-on", "nan", "--save-on-output", "nan", code=0))

    def test_pattern_in_the_last_line(self) -> None:
        log = self.record("nan", "--save-on-output", "(?i)total NAN$", code=0)
        self.assertIn("A line of the output has matched --save-on-output. Saving the recent past.", log)
        self.script(f"first-nan; expect where 1 {line('ROOT')}; expect print u[1] rank 1 = 233.5", *OPEN)

    def test_rebuilt_while_it_runs(self) -> None:
        self.environment["RELAX_GATE"] = str(self.gates / "go")
        printed = self.gates / "printed"
        with open(printed, "w") as log, subprocess.Popen(
                [STOPLINE, "record", "--last", "60s", *map(str, job("./relax", "crash"))], cwd=self.folder,
                env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
            try:
                self.wait_until(lambda: printed.read_text().count("waits") == 2)
                self.rebuild()
            finally:
                (self.gates / "go").touch()
                process.wait(120)
        self.assertIn(f"{line('CRASH')}: error: Rank 1 was killed by SIGSEGV", printed.read_text())
        output = self.script(f"expect where 1 {line('CRASH')}; list; focus 1; break weight; reverse-continue; "
                             f"expect where 1 {line('HALF', 'weight.c')}; expect print step rank 1 = 30; list", *OPEN)
        self.assertRegex(output, r"> +\d+ +\*nowhere = 1;")
        self.assertRegex(output, r"> +2 +const double half = step \* 0.5;")

    def test_program_size(self) -> None:
        log = self.record("crash", "--program-size", "1K")
        self.assertIn(f"The recording has no copy of {self.folder}/relax, because its ", log)
        self.rebuild()
        self.assertIn("cannot be restored, because", self.script("ranks", *OPEN))

    def test_damaged_copy_of_the_program(self) -> None:
        self.record("crash")
        self.rebuild()
        self.damage("run.stopline", CODE_DATA, -1)
        self.assertIn("relax has changed, and its copy in the recording is damaged.",
                      self.script("ranks", *OPEN))

    def test_one_damaged_rank(self) -> None:
        self.record("crash")
        sound = (self.folder / "run.stopline").read_bytes()
        for damaged, other, place in ((0, 1, "CRASH"), (1, 0, "REDUCE")):
            (self.folder / "run.stopline").write_bytes(sound)
            self.damage("run.stopline", IMAGE_SPACE, damaged)
            output = self.script(f"expect where {other} {line(place)}; focus {other}; break weight; reverse-continue; "
                                 f"expect print step rank {other} = 30", *OPEN)
            self.assertIn(f"Rank {damaged} cannot be restored, because its image is damaged.", output)

    def test_one_diverging_rank(self) -> None:
        """No log has the system call by which rank 0 asks for its process id."""
        self.stopline("record", "--last", "1h", *job("./relax", "diverge"), code=None)
        verbs = (f"expect where 1 {line('CRASH')}; focus 1; break weight; reverse-continue; "
                 "expect print step rank 1 = 30")
        self.script(f"{verbs}; expect state 0 paused; expect print step rank 0 = 30", *OPEN)
        with open(self.folder / "run.stopline", "r+b") as file:  # without its final state, rank 0 must replay
            file.seek(image_places(self.folder / "run.stopline", 0)[0] + 500_000)
            file.write(b"damage")
        self.assertIn("Not every restored rank has repeated the recording: rank 0 ", self.script(verbs, *OPEN))

    def test_options(self) -> None:
        for options, text in ((["--save-on-output", "("], "--save-on-output needs a regular expression, not `(`"),
                              (["--program-size", "big"], "--program-size needs a size")):
            self.assertIn(text, self.record("well", *options, code=2))


if __name__ == "__main__":
    unittest.main()
