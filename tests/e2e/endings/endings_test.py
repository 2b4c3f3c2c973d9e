"""One cell of cells.txt: `explain` ends, with the true symptom and exit code.

usage: endings_test.py ENDING SOURCE LANGUAGE THREADS
"""
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, STOPLINE, Case, job  # noqa: E402

ENDING, SOURCE, LANGUAGE, THREADS = sys.argv[1:]
KINDS = {"correct": None, "crash": "failure", "abort": "failure", "exception": "failure", "mpi_error": "failure",
         "deadlock": "deadlock", "loop": "unfinished", "nan": "nan", "wrong": "number", "sigkill": "killed",
         "ctrl_c": "unfinished", "time_limit": "unfinished"}
LIVE = {"live": (), "lost_start": ("--log-size", "16M"), "no_checkpoints": ("--checkpoint-memory", "1M")}
RECORDED = {"recording": (), "data": ("--data=all",), "last": ("--last", "60s", "--save-on", "nan")}
FROM_OUTSIDE = ENDING in ("sigkill", "ctrl_c", "time_limit")
# After an exception, mpi4py waits for the other ranks in MPI_Finalize.
HANGS = ENDING in ("deadlock", "loop") or (LANGUAGE == "python" and ENDING in ("exception", "mpi_error"))
WRONG_LINE = "step 3 energy ="
FILE = "run.stopline"
BUDGET, PATIENCE, TIME_LIMIT, HANG = 20, 90, 40, 2  # seconds


class Cell(Case):
    def setUp(self):
        super().setUp()
        self.environment.update(OMP_NUM_THREADS="2" if THREADS == "threads" else "1", OMP_WAIT_POLICY="passive",
                                OPENBLAS_NUM_THREADS="1", PYTHONDONTWRITEBYTECODE="1")
        steps, pause = (100000, 200) if FROM_OUTSIDE else (6, 0)
        (self.folder / "model.in").write_text(f"40 {steps} {pause} {1200 if SOURCE == 'lost_start' else 1}\n")
        program = ((self.python(), Path(__file__).resolve().parent / "models/python/main.py") if LANGUAGE == "python"
                   else (BUILD / "tests/e2e/endings" / MPI / f"model_{LANGUAGE}",))
        self.job = job(*program, ENDING)

    def output(self):
        return (self.gates / "output").read_text(errors="replace")

    @contextlib.contextmanager
    def at_terminal(self, *arguments):
        """Runs stopline as a terminal's foreground job, and waits for its end after the block."""
        self.keyboard, terminal = os.openpty()
        with open(self.gates / "output", "w") as output:
            self.process = subprocess.Popen(["setsid", "--ctty", STOPLINE, *map(str, arguments)], cwd=self.folder,
                                            env=self.environment, stdin=terminal, stdout=output, stderr=output)
        try:
            yield
            self.process.wait(PATIENCE)
        except (AssertionError, subprocess.TimeoutExpired) as error:
            self.end_processes()
            self.process.wait()
            self.fail(f"{error}\n{self.output()}")
        finally:
            os.close(terminal)
            os.close(self.keyboard)

    def await_ending(self):
        """Returns when the job is under way, or has hung for a while."""
        log = self.folder / "model.log"
        self.wait_until(lambda: log.exists() and "step 2" in log.read_text())
        time.sleep(HANG if HANGS else 0)

    def kill_rank(self):
        """Checkpoints have the rank's environment too, but are younger."""
        found = []
        for pid, name in self.processes().items():
            with contextlib.suppress(OSError):
                if name.startswith(("model", "python")) and re.search(
                        rb"(^|\0)PMIX?_RANK=1\0", Path(f"/proc/{pid}/environ").read_bytes()):
                    found.append((int(Path(f"/proc/{pid}/stat").read_text().split()[21]), pid))
        os.kill(min(found)[1], signal.SIGKILL)

    def end_job(self):
        self.await_ending()
        if ENDING == "sigkill":
            self.kill_rank()
        elif ENDING == "time_limit":
            os.killpg(self.process.pid, signal.SIGTERM)
        else:
            os.write(self.keyboard, b"\x03")

    def explain(self, *arguments):
        number = ("--number", WRONG_LINE) if ENDING == "wrong" else ()
        return self.at_terminal("explain", "--json", "--budget", BUDGET, *number, *arguments)

    def explain_live_job(self):
        if ENDING == "time_limit":
            self.environment["SLURM_JOB_END_TIME"] = str(int(time.time()) + TIME_LIMIT)
        with self.explain(*LIVE[SOURCE], *(("--timeout", 20) if ENDING == "loop" else ()), *self.job):
            if ENDING == "time_limit":
                with contextlib.suppress(subprocess.TimeoutExpired):
                    self.process.wait(TIME_LIMIT)
                self.assertIn('"kind"', self.output(), "Slurm would end the job before the answer")
            elif FROM_OUTSIDE:
                self.end_job()

    def debug(self, *last_verbs):
        gate = self.gates / "gate.txt"
        gate.write_text("closed\n")
        waits = HANGS or FROM_OUTSIDE
        ending = ((f"expect list {gate} contains open within 90", "-pause") if waits
                  else ("wait stopped 1", "-pause") if KINDS[ENDING] == "failure" else ())
        (self.gates / "script").write_text("\n".join(("run", *ending, "wait", *last_verbs, "")))
        with self.at_terminal("--json", "--batch", self.gates / "script", *self.job):
            if waits:
                self.end_job() if ENDING == "sigkill" else self.await_ending()
                gate.write_text("open\n")
        self.assertEqual(self.process.returncode, 0, self.output())

    def make_recording(self):
        if SOURCE == "saved":
            # Two endings have their bookmark in the present. Going back can replace a killed job.
            way = () if ENDING in ("crash", "sigkill") else ("focus 0", "rollback")
            self.debug(*way, "bookmark here", f"save {FILE}")
            return
        with self.at_terminal("record", "-o", FILE, *RECORDED[SOURCE], *self.job):
            if HANGS or FROM_OUTSIDE:
                self.end_job()

    def runTest(self):
        if SOURCE in LIVE:
            self.explain_live_job()
        elif SOURCE == "verb":
            self.debug(f"explain budget {BUDGET}" + (f' number {WRONG_LINE}' if ENDING == "wrong" else ""))
        else:
            self.make_recording()
            with self.explain(FILE):
                pass
        output = self.output()
        replies = map(json.loads, re.findall(r'^\{".*"verdicts".*', output, re.M))
        answers = [one["data"] if SOURCE == "verb" else one for one in replies]
        self.assertEqual([one["kind"] or None for one in answers], [KINDS[ENDING]], output)
        if SOURCE != "verb":
            self.assertEqual(self.process.returncode, 0 if ENDING == "correct" else 1, output)
        if ENDING == "crash" and SOURCE in ("lost_start", "no_checkpoints"):
            self.assertIn("history is lost" if SOURCE == "lost_start" else "has no checkpoints", output)
        if ENDING == "correct" or FROM_OUTSIDE:
            self.assertNotEqual(answers[0]["result"], "confirmed", output)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
