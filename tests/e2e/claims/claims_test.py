"""Negative answers, watchers that are full or out of time, re-executions, and comparisons."""
import re
import struct
import subprocess
import unittest
import zlib

from claims_case import BUILD, SOURCES, ClaimsCase, error, job, text, visits


def with_version(recording, version):
    """Rewrites the chunks that describe the job."""
    header = struct.Struct("<IIiIIIQI")
    data = recording.read_bytes()
    at, parts = 16, [data[:16]]
    while at < len(data):
        magic, kind, rank, codec, _, stored, position, _ = header.unpack_from(data, at)
        chunk = data[at:at + 40 + stored]
        at += len(chunk)
        if kind == 1:
            fields = zlib.decompress(chunk[40:]) if codec else chunk[40:]
            fields = re.sub(rb"(?m)^stopline .*", b"stopline " + version, fields)
            head = header.pack(magic, kind, rank, 0, len(fields), len(fields), position, zlib.crc32(fields))
            chunk = head + struct.pack("<I", zlib.crc32(head)) + fields
        parts.append(chunk)
    recording.write_bytes(b"".join(parts))


class Tests(ClaimsCase):
    def test_code_before_init(self):
        self.build("early_code.c")
        self.stopline("record", "--last", "60s", "-o", "run.stopline", *job("./app", ranks=1), code=None)
        place = self.at("SET")
        got = self.ask(f"why {place}; counts read_options; -walk read_options; values blocks at {place}; -first-nan",
                       "open", "run.stopline")
        gap = "the history begins at MPI_Init"
        self.assertRegex(text(got["why"]), rf"{place} did not run in events 2 to \d+ \({gap}\); never called")
        for verb in "why", "counts", "values":
            coverage = got[verb]["data"]["coverage"]
            self.assertEqual((coverage["extent"], coverage["gaps"]),
                             ("partial", [{"limit": "before-init", "reason": gap, "ranks": [0]}]))
        for verb in "counts", "walk", "values":
            self.assertIn(gap, text(got[verb]))
        self.assertIn(gap, error(got["first-nan"]))

    def test_late_pause_is_no_deadlock(self):
        """The ranks pause inside their sends, while each gdb is frozen and cannot report that."""
        self.build("slow_send_library.c", "-shared", "-fPIC")
        library = (self.folder / "app").rename(self.folder / "slow.so")
        self.build("slow_sends.c", "-Wl,--no-as-needed", library)
        freeze = "shell (sleep 1 && kill -STOP $PPID && sleep 3 && kill -CONT $PPID) >/dev/null 2>&1 &"
        verbs = [f"break {self.at('START')}", "run", "wait", "delete all", f"gdb 0 {freeze}", f"gdb 1 {freeze}",
                 "continue", "wait events 0 82", "pause", "wait", "findings"]
        printed = subprocess.run([BUILD / "bin/stopline", "--cli", *map(str, job("./app"))], input="\n".join(verbs),
                                 cwd=self.folder, env=self.environment, text=True, stdout=subprocess.PIPE,
                                 stderr=subprocess.STDOUT, timeout=120).stdout
        self.assertIn("[potential-deadlock]", printed)
        self.assertNotIn("Deadlock", printed)

    def test_verbs_of_places(self):
        self.build("many_faults.c", "-fopenmp")
        got = self.ask(f"{self.to_last()}; break {self.at('FAULT')}; -goto-output absent; origin field rank 1; "
                       "present; focus 1; reverse-continue; present; -nextrace", *job("./app", 1, 5, ranks=3))
        extents = {verb: got[verb]["data"]["coverage"]["extent"]
                   for verb in ("goto-output", "origin", "reverse-continue", "nextrace")}
        self.assertEqual(extents, dict.fromkeys(extents, "whole"))
        self.assertEqual(got["origin"]["data"]["coverage"]["ranks"], [1])
        self.assertEqual(error(got["goto-output"]), "the output has 0 such lines")

    def test_unsaved_rank(self):
        self.build("many_faults.c", "-fopenmp")
        self.stopline("record", "--last", "60s", "--save", 0, "-o", "run.stopline",
                      *job("./app", 1, 5, "slow", ranks=3), code=None)
        got = self.ask("-verify all 1; -goto-output absent; -check-memory", "open", "run.stopline")
        self.assertIn("it has no image in this session: it was not saved", text(got["verify"]))
        self.assertEqual(got["verify"]["data"]["coverage"]["gaps"],
                         [{"limit": "absent-rank", "reason": "the rank was not saved", "ranks": [1]}])
        self.assertEqual(error(got["goto-output"]), "the output has 0 such lines in the examined part "
                                                    "(a restored run lacks its earlier output)")
        self.assertRegex(text(got["check-memory"]),
                         r"no memory error was found in the examined part \(.*on ranks 1,2, the rank was not saved")

    def test_opened_run(self):
        self.build("sums.c")
        self.record_good(1)
        self.script("break finish; run; wait; save bad.stopline", *job("./app", 2))
        got = self.ask("diff; diff-origin", "open", "bad.stopline", "--reference", "good.stopline")
        self.assertEqual(text(got["diff"]), self.stopline("diff", "good.stopline", "bad.stopline", code=1).strip())
        self.assertIn("iteration 4: MPI_Allreduce", text(got["diff-origin"]))

    def test_nothing_to_compare(self):
        self.build("sums.c")
        self.record_good(1)
        got = self.ask(f"break {self.at('MPI_Allreduce')}; run; wait; -diff-origin 2; continue; wait; diff; "
                       "-diff-origin 2", "--reference", "good.stopline", *job("./app", 2))
        self.assertRegex(self.output, "nothing was examined: the good run goes on beyond")
        self.assertEqual(got["diff"]["data"]["coverage"]["extent"], "partial")
        self.assertEqual(got["diff-origin"]["data"]["coverage"], got["diff"]["data"]["coverage"])
        self.assertIn("does not differ from the good one in the examined part (the good run goes on",
                      error(got["diff-origin"]))

    def test_re_execution(self):
        def again(label):
            self.environment["LABEL"] = label
            return self.stopline("replay", "run.stopline", "--data=all", "-o", "again.stopline")

        self.build("sends_its_label.c")
        self.environment["LABEL"] = "1"
        self.stopline("record", "--check-data", "-o", "run.stopline", *job("./app", ranks=1))
        self.assertEqual(again("1"), "")
        self.assertIn("Rank 0 has sent other data than in the recorded run", again("2"))
        self.stopline("record", "-o", "run.stopline", *job("./app", ranks=1))
        self.assertIn("The data of rank 0 was not compared in full", again("2"))
        self.assertIn("Rank 0 has sent other data than in the recorded run", again("1"))

    def test_re_execution_with_threads(self):
        """The threads can happen to keep their order, so the sums decide what has to be said."""
        self.build("openmp_sum.c", "-fopenmp")
        self.environment.update(OMP_NUM_THREADS="4", OMP_WAIT_POLICY="passive")
        first = self.stopline("record", "--check-data", "-o", "run.stopline", *job("./app")).splitlines()[0]
        again = self.stopline("replay", "run.stopline", "--data=all", "-o", "again.stopline")
        self.assertEqual("has sent other data" in again, first not in again.splitlines(), again)

    def test_re_execution_in_a_session(self):
        def roll_back(*options):
            got = self.ask(f"{self.to_last()}; rollback; compared", "--rewind", "rerun", *options, *job("./app"))
            return [one["reason"] for one in got["compared"]["data"]["coverage"]["gaps"]]

        self.build("openmp_sum.c", "-fopenmp")
        warning = "The re-execution compares only the calls"
        self.environment.update(OMP_NUM_THREADS="4", OMP_WAIT_POLICY="passive")
        self.assertRegex(roll_back()[0], "^only the calls and samples of their data were compared")
        self.assertEqual(self.output.count(warning), 1)
        self.assertRegex(roll_back("--serial-threads", "--check-data")[0], "^the data that was sent after event 0")
        self.assertNotIn(warning, self.output)
        self.environment.update(OMP_NUM_THREADS="1")
        roll_back()
        self.assertNotIn(warning, self.output)

    def test_older_recording(self):
        self.stopline("record", "--data=all", "-o", "run.stopline",
                      *job(self.python(), "-c", "from mpi4py import MPI; print(1); MPI.COMM_WORLD.Barrier()", ranks=1))
        with_version(self.folder / "run.stopline", b"0.5.0")
        self.assertRegex(self.stopline("verify", "run.stopline"),
                         "is verified in its calls and messages; .*Its output and files were not compared")

    def test_forgotten_wait(self):
        self.build("forgotten_wait.c")
        got = self.replies(f"{self.to_last()}; values ghost[0] at {self.at('inflow +=')} rank 0")
        if got["values"]["data"]["trust"]["state"] == "incomplete":  # a message has arrived between two calls
            self.expect_doubt(got["values"], "incomplete", "has not waited for its previous receive", "POST")
        else:
            self.assertEqual(visits(got["values"]), list(range(1, 201)))

    def test_forgotten_wait_for_a_large_buffer(self):
        self.build("forgotten_wait.c", "-DN=1100000", "-DSTEPS=4")
        got = self.replies(f"{self.to_last()}; values ghost[0] at {self.at('inflow +=')} rank 0")
        self.expect_doubt(got["values"], "incomplete", "has not waited for its previous receive", "POST")

    def test_early_window_read(self):
        self.build("early_window_read.c")
        got = self.replies(f"{self.to_last()}; values ghost[0] at {self.at('USE')} rank 0")
        self.expect_doubt(got["values"], "incomplete", "reads a part of its window before the end of the epoch", "USE")

    def test_window_read_after_the_fence(self):
        self.build("early_window_read.c", "-DCORRECT")
        for arguments in [], ["create"]:
            got = self.replies(f"{self.to_last()}; values ghost[0] at {self.at('AFTER')} rank 0", *arguments)
            self.assertEqual(visits(got["values"]), [1, 2, 3, 4, 5, 6])
            self.assertEqual(got["values"]["data"]["trust"], {"state": "unchecked"})

    def test_large_mapped_file(self):
        self.source = SOURCES / "large_memmap.py"
        verbs = f"{self.to_last()}; values peer at {self.at('USE')} rank 0"
        trust = self.replies(verbs, self.source, "shared", program=self.python())["values"]["data"]["trust"]
        self.assertEqual(trust["state"], "different")
        self.assertIn("a large mapped file that another process has changed", trust["reason"])
        self.expect_no_doubt(self.replies(verbs, self.source, "own", program=self.python())["values"])

    def test_late_race(self):
        self.build("late_race.c", "-fopenmp")
        got = self.replies(f"{self.to_last()}; values sum at {self.at('KEEP')}", ranks=1)["values"]
        self.assertRegex(text(got), r"rank 0 was not fully searched for data races after event \d+ \(`check-threads`")
        self.assertEqual([one["rank"] for one in got["data"]["trust"]["unsearched"]], [0])
        self.assertNotIn("several threads", text(got))

    def test_other_iteration(self):
        self.build("solver_iterations.c")
        self.record_good(8, ranks=1)
        verbs = f"break {self.at('REPORT')} if step == 6; run; wait; -good print step"
        got = self.ask(f"{verbs}; values step at {self.at('REPORT')} steps 3", "--reference", "good.stopline",
                       *job("./app", 24, ranks=1))
        self.assertIn(f"it is in another iteration of the loop at {self.at('for (int step')}", error(got["good"]))
        self.assertEqual(visits(got["values"]), [3])

    def test_other_iteration_without_source(self):
        self.source = self.folder / "solver.c"
        self.source.write_text((SOURCES / "solver_iterations.c").read_text())
        self.build(self.source)
        verbs = f"break {self.at('REPORT')} if step == 6; run; wait; -good print step"
        self.source.unlink()
        self.record_good(8, ranks=1)
        got = self.ask(verbs, "--reference", "good.stopline", *job("./app", 24, ranks=1))
        self.assertIn("another number of times, and the source is missing", error(got["good"]))
        got = self.ask(verbs, "--reference", "good.stopline", *job("./app", 7, ranks=1))
        self.assertIn("step = 6", text(got["good"]))

    def test_other_iteration_in_python(self):
        def good_step(residual):
            return self.ask(f"break {self.at('REPORT')} if step == 6; run; wait; -good print step",
                            "--reference", "good.stopline", *job(self.python(), self.source, residual, ranks=1))["good"]

        self.source = SOURCES / "solver_iterations.py"
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(self.python(), self.source, 8, ranks=1))
        self.assertIn(f"it is in another iteration of the loop at {self.at('for step')}", error(good_step(24)))
        self.assertIn("step = 6", text(good_step(7)))

    def test_same_iteration(self):
        self.build("solver_iterations.c")
        self.record_good(8, ranks=1)
        got = self.ask(f"break {self.at('REPORT')} if step == 6; run; wait; good print step",
                       "--reference", "good.stopline", *job("./app", 7, ranks=1))
        self.assertIn("step = 6", text(got["good"]))


if __name__ == "__main__":
    unittest.main()
