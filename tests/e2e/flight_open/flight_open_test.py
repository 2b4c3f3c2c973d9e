"""`stopline open` on a flight recording: ranks on demand, several saves, time steps, output and changed libraries."""
import random
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("checkpoints", "flight")]
from checkpoint_case import MPI, STOPLINE, Case, job  # noqa: E402
from chunks import chunks_of, image_places, stored_chunk  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
OPEN = ("open", "run.stopline")
SAVE = 30


def line(marker: str, source: str) -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if f'/* {marker} */' in text)}"


class Tests(Case):
    def build(self, source: str) -> Path:
        program = self.gates / Path(source).stem
        subprocess.run([f"mpicc.{MPI}", "-g", SOURCES / source, "-lm", "-o", program], check=True, timeout=120)
        return program

    def record(self, *arguments: object) -> str:
        output = self.stopline("record", *arguments, code=None)
        self.wait_until(lambda: not self.processes())
        return output

    def record_large_ranks(self, ranks: int) -> None:
        self.record("--last", "60s", "--program-size", 0, "--save", "all", *job(self.build("large.c"), ranks=ranks))

    def test_memory_limit(self) -> None:
        """One rank fits. The chain takes its place, and the failed rank returns when it is named."""
        self.record_large_ranks(2)
        self.environment["SLURM_MEM_PER_NODE"] = "900"
        output = self.script(
            f"expect where 1 {line('FAIL', 'large.c')}; expect state 0 not started; rollback; "
            f"expect where 1 {line('TAKE', 'large.c')}; present; origin value rank 1; "
            f"expect where 0 {line('SPOIL', 'large.c')}; expect state 1 not started; print value rank 1; "
            f"expect where 1 {line('FAIL', 'large.c')}; expect state 0 not started", *OPEN)
        self.assertRegex(output, r"also has images of rank 0, but only .* of Slurm's limit of 900.* \(`show 0`\)")
        self.assertIn(f"[0] {line('SPOIL', 'large.c')}  -8  assigned to value", output)
        self.assertIn("[1] value = -8", output)

    def test_failed_rank_stays_while_others_give_way(self) -> None:
        self.record_large_ranks(4)
        self.environment["SLURM_MEM_PER_NODE"] = "1250"
        output = self.script(
            "expect state 2 stopped; expect state 1 not started; rollback; show 1; expect state 2 not started; "
            f"expect where 3 {line('TAKE', 'large.c')}; expect print step rank 1 = 8; undo; "
            f"expect where 3 {line('FAIL', 'large.c')}; expect state 1 stopped; redo; undo; -first-nan; "
            f"origin value rank 3; expect where 0 {line('SPOIL', 'large.c')}; expect state 3 stopped; visit 3; "
            f"expect where 2 {line('PASS', 'large.c')}; expect print step rank 2 = 8", *OPEN)
        self.assertIn("the list leaves out ranks 0,2", output)

    def test_breakpoints_and_a_killed_job(self) -> None:
        self.record_large_ranks(3)
        self.environment["SLURM_MEM_PER_NODE"] = "900"
        barrier = line("BARRIER", "large.c")
        self.script(f"break {barrier}; focus 1; reverse-continue; reverse-continue; expect where 1 {barrier}; "
                    "continue; wait; expect print step rank 1 = 8; kill; wait exited; focus 2; "
                    f"expect where 2 {line('FAIL', 'large.c')}; focus 0; expect print step rank 0 = 8", *OPEN)

    def test_damaged_image_on_demand(self) -> None:
        """The other ranks stay usable."""
        self.record_large_ranks(3)
        with open(self.folder / "run.stopline", "r+b") as file:
            for place in image_places(self.folder / "run.stopline", 0):
                file.seek(place)
                file.write(b"damage")
        self.environment["SLURM_MEM_PER_NODE"] = "1250"
        output = self.script(f"expect state 0 not started; -show 0; show 2; origin value; "
                             f"expect where 1 {line('TAKE', 'large.c')}", *OPEN)
        self.assertIn("Rank 0 cannot be restored, because its image is damaged", output)

    def test_window(self) -> None:
        self.record_large_ranks(2)
        self.environment.update(SLURM_MEM_PER_NODE="900", QT_QPA_PLATFORM="offscreen")
        (self.folder / "verbs").write_text(
            "show 0\nexpect state 0 stopped\nexpect state 1 not started\nshow 1\n"
            f"expect where 1 {line('FAIL', 'large.c')}\norigin value\nexpect where 0 {line('SPOIL', 'large.c')}\n")
        self.stopline("--session-script", "verbs", *OPEN)

    def test_no_rank_fits(self) -> None:
        self.record_large_ranks(2)
        self.environment["SLURM_MEM_PER_NODE"] = "128"
        self.assertRegex(self.script("ranks", *OPEN),
                         r"cannot be restored, because that takes .* Open the recording on a host or in an allocation")

    def test_reduction_of_many_ranks(self) -> None:
        """More ranks contribute than are ever restored together."""
        self.record("--last", "60s", "--program-size", 0, "--save", "all", *job(self.build("reduction.c"), ranks=18))
        output = self.script("expect state 13 not started; origin dt[7] rank 0; operand 14; "
                             f"expect where 13 {line('SPOIL', 'reduction.c')}; "
                             "expect state 0 stopped", *OPEN)
        for rank in range(18):
            self.assertIn(f"contribution of rank {rank} = {-14 if rank == 13 else rank + 1}", output)

    def test_every_save_is_reachable(self) -> None:
        self.record("--last", "100ms", "--program-size", 0, "--save-on", "nan", *job(self.build("late_abort.c"), 1500))
        self.assertRegex(self.stopline("info", "run.stopline"),
                         r"\n  1  Rank \d has passed a NaN to a reduction \(ranks .*\)\n  2  Rank \d called MPI_Abort ")
        output = self.script("-first-nan; findings; -goto-finding 2", *OPEN)
        self.assertIn("The job was saved 2 times. Save 2 is open, and --from-save N opens another:", output)
        self.assertIn("save 1 has the time before the first NaN in a reduction: open the recording with --from-save 1",
                      output)
        self.assertIn("s of the run); save 1 has that event: open the recording with --from-save 1", output)
        sender = re.findall(r"The first NaN in a message went from rank (\d)", output)[0]
        output = self.script(
            f"expect print step rank 0 = 40; first-nan; expect where 0 {line('ROOT', 'late_abort.c')}; findings; "
            f"goto-finding 2; expect where {sender} {line('SUM', 'late_abort.c')}; "
            f"expect print step rank {sender} = 40; time-steps", "--from-save", 1, *OPEN)
        self.assertIn("in time step 40 of 40", output)
        self.assertNotIn("save 1 has", output)
        self.assertIn("The recording has no images of a save 3.", self.script("ranks", "--from-save", 3, *OPEN, code=1))
        self.assertIn("--from-save needs the number of a save", self.stopline("--from-save", "x", *OPEN, code=2))

    def test_damaged_causes(self) -> None:
        """The cause of a save is replaced by random fields. Half of the chunks also get a wrong byte."""
        (self.folder / "go").touch()
        self.record("--last", "60s", "--program-size", 0, *job(self.build("waits.c"), ranks=1))
        data = (self.folder / "run.stopline").read_bytes()
        save = next(chunk for chunk in chunks_of(data) if chunk.kind == SAVE)
        words = [b"number ", b"cause ", b"nan ", b"1", b"-1", b"9" * 30, b"\n", b"\\", b"\0", b"\xff",
                 b"\x1b[2J", b"SLCK"]
        chance = random.Random(1)
        for _ in range(40):
            text = b"number 1\ncause " * chance.randrange(2) + b"".join(chance.choices(words, k=12)) + b"\n"
            chunk = bytearray(stored_chunk(SAVE, -1, 0, text))
            chunk[chance.randrange(len(chunk))] ^= chance.randrange(2) * 0x55
            (self.folder / "damaged").write_bytes(data[:save.begin] + chunk + data[save.data.stop:])
            output = subprocess.check_output([STOPLINE, "info", "damaged"], cwd=self.folder, timeout=60)
            self.assertRegex(output, rb"opens one\)\n  1  [^\n\x1b]* \(rank 0\)\n")

    def test_time_steps(self) -> None:
        self.record("--last", "100ms", "--program-size", 0, *job(self.build("steps.c")))
        output = self.script("time-steps search; origin gain rank 0; -goto-time-step 5; goto-time-step 1499; "
                             "expect print step rank 0 = 1499", *OPEN)
        self.assertRegex(output, rf"\* 1: \d+ steps of the loop at {line('LOOP', 'steps.c')} in main: "
                                 r"`step` from \d+ to 1501")
        self.assertIn("[0] in time step 1501 of 1501", output)
        self.assertIn(f"the sources assign to the name `gain` at {line('GAIN', 'steps.c')};", output)
        notes = re.findall(r"saved time of rank 0 is events \d+ to \d+, time steps (\d+) to 1501, [\d.]+ s to [\d.]+ s",
                           output)
        self.assertEqual(len(notes), 3, output)
        first = int(notes[0])
        self.assertGreater(first, 5)
        self.script(f"time-steps search; goto-time-step {first + 1}; expect print step rank 0 = {first + 1}; "
                    f"-goto-time-step {first - 1}; expect print step rank 0 = {first + 1}", *OPEN)

    def test_output_has_its_rank(self) -> None:
        self.record("--last", "60s", "--program-size", 0, "--save-on", "nan", *job(self.build("late_abort.c")))
        output = self.script(
            f'goto-output "step 37 "; expect where 1 {line("PRINT", "late_abort.c")}; expect print step rank 1 = 37; '
            f'goto-output "nearly"; expect where 0 {line("WARN", "late_abort.c")}; -goto-output "step 44 "; '
            '-goto-output "step 36 " rank 0', *OPEN)
        self.assertRegex(output, r"no replay of the saved time of ranks .* prints that line")
        self.assertIn("rank 1 has printed that line", output)
        output = self.stopline("explain", "run.stopline", code=None)
        self.assertRegex(output, r"The sent -?nan comes from this statement")
        self.assertIn(line("ROOT", "late_abort.c"), output)

    def test_prefix_with_space(self) -> None:
        tools = self.gates / "my tools"
        tools.mkdir()
        for file in STOPLINE.parent.glob("libstopline-*"):
            shutil.copy(file, tools)
        self.environment["STOPLINE_LIBRARIES"] = str(tools)
        (self.folder / "go").touch()
        self.record("--last", "60s", "--program-size", 0, *job(self.build("waits.c"), ranks=1))
        output = self.script("expect print wanted = 8; gdb 0 info sharedlibrary stopline-mpi", *OPEN)
        self.assertIn(f"{tools}/libstopline-mpi-", output)

    def test_abort_in_free(self) -> None:
        self.environment["OMPI_MCA_opal_signal"] = ""
        self.record("--last", "60s", "--program-size", 0, *job(self.build("overrun.c"), ranks=1))
        output = self.stopline("explain", "run.stopline", code=None)
        self.assertRegex(output, r"(?s)Rank 0 writes outside `rain`.*then fails inside\s+free.*"
                         + line("OVERRUN", "overrun.c"))
        self.assertNotIn("No cause found", output)

    def test_updated_libraries(self) -> None:
        """In a mount namespace, libraries are replaced while the job runs. Each gets another build id."""
        program = self.build("waits.c")
        listing = subprocess.check_output(["ldd", program], text=True)
        libraries = [Path(path).resolve()
                     for path in re.findall(r"(/\S*/(?:libc\.so|ld-linux|libudev|libmpi\.so)\S*) \(", listing)]
        self.assertGreaterEqual(len(libraries), 3)
        system = libraries[0].parent
        for name in ("upper", "work"):
            (self.gates / name).mkdir()
        mount = f"mount -t overlay overlay -o lowerdir={system},upperdir={self.gates}/upper,workdir={self.gates}/work"
        if subprocess.run(["unshare", "-m", "sh", "-c", f"{mount} {system}"], capture_output=True).returncode:
            self.skipTest("mounting is not allowed here")
        for library in libraries:
            build = re.findall(r"Build ID: (\w+)", subprocess.check_output(["readelf", "-n", library], text=True))[0]
            changed = self.gates / library.name
            changed.write_bytes(library.read_bytes().replace(bytes.fromhex(build), bytes.fromhex(build)[::-1]))
            changed.chmod(0o755)
        update = "; ".join(f"cp {self.gates / one.name} {one}.new; mv {one}.new {one}" for one in libraries)
        (self.folder / "verbs").write_text(
            f"expect where 0 {line('FAIL', 'waits.c')}\norigin wanted\nexpect where 0 {line('COUNT', 'waits.c')}\n"
            "expect print wanted = 7\ngdb 0 info sharedlibrary\n")
        launch = " ".join(map(str, job(program, ranks=1)))
        done = subprocess.run(
            ["unshare", "-m", "sh", "-ec",
             f"{mount} {system}; touch log; {STOPLINE} record --last 60s {launch} >log 2>&1 & "
             f"timeout 60 sh -c 'until grep -q waits log; do sleep 0.1; done'; sleep 2; {update}; touch go; "
             f"wait; cat log; {STOPLINE} --batch verbs open run.stopline"],
            cwd=self.folder, env=self.environment, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("so the recording's copies are used", done.stdout)
        for library in libraries:
            self.assertRegex(done.stdout, rf"/stopline-installed/{re.escape(library.name)}")

    def test_libraries_beyond_the_limit(self) -> None:
        (self.folder / "go").touch()
        output = self.record("--last", "60s", "--program-size", "1M", *job(self.build("waits.c"), ranks=1))
        self.assertRegex(output, r"has no copy of .* exceed what is left of the limit .* It also lacks \d+ more")
        self.assertEqual(output.count("has no copy of"), 1)
        self.script("expect print wanted = 8", *OPEN)


if __name__ == "__main__":
    unittest.main()
