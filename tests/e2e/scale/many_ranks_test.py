"""Jobs with many events or many ranks. Large ones run on simulated hosts. The argument names one test."""
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path += [str(HERE.parent), str(HERE.parent / "install")]
from record_support import chunks  # noqa: E402
from support import BUILD, Case  # noqa: E402

PROGRAMS = BUILD / "tests/e2e/scale"
HEADER_CHUNK = 4
BOOKMARK_CHUNK = 24


def simulated(ranks, pattern, rounds, end):
    return "--launcher", PROGRAMS / "simulated_launcher", "-n", ranks, PROGRAMS / "idle", pattern, rounds, end


def fetched_ranks(path):
    return {chunk[1] for chunk in chunks(path) if chunk[0] == HEADER_CHUNK} if path.exists() else set()


class Tests(Case):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.environment["STOPLINE_GDB_RANKS"] = "0"

    def test_probing(self):
        """Each rank has 400,000 probes. A pass over them for each send would take many minutes."""
        self.script("run; wait exited; expect messages contains no open messages; expect place 0 after 2400004; "
                    "expect place 1 after 2400004", "--wait", 100, "-n", 2, PROGRAMS / "probing", 400_000)

    def test_late_agents(self):
        """Two agents are suspended during a pause, as on a crowded host. They go on after Stopline's notice."""
        (self.folder / "delay").write_text(
            "kill -STOP $(cat agent1 agent2)\n"
            "(for i in $(seq 600); do grep -q 'not answer' printed && break; sleep 0.1; done\n"
            " kill -CONT $(cat agent1 agent2)) > /dev/null 2>&1 &\n")
        (self.folder / "script").write_text("run\nwait events 0 4\nwait events 1 4\nwait events 2 4\nshell sh delay\n"
                                            "pause\nranks\ncontinue\nwait running\npause\nranks\n")
        printed = self.call("sh", "-c", '"$@" > printed 2>&1; code=$?; cat printed; exit $code', "sh", self.stopline,
                            "--batch", "script", "--wait", 100, "-n", 3, PROGRAMS / "idle")
        self.assertEqual(re.findall(r"error: (.*) —", printed)[:1],
                         ["The agents of ranks 1,2 do not answer the request to stop."])
        self.assertEqual(printed.count("paused"), 6, printed)
        self.assertNotIn("silent", printed)

    def test_hang_limit_spares_a_large_job(self):
        """Only rank 0 makes calls."""
        output = self.call(self.stopline, "record", "--until-fail", 1, "--hang", 2, "-o", "run.stopline",
                           *simulated(600, "polls", 2, "linger"))
        self.assertIn("One run, and it did not fail", output)

    def test_hang_limit_ends_a_large_job(self):
        output = self.call(self.stopline, "record", "--until-fail", 1, "--hang", 2, "-o", "run.stopline",
                           *simulated(1024, "polls", 2, "hang"), code=143)
        self.assertIn("no rank has begun or ended an MPI call for 2 s", output)

    def test_findings_of_a_large_job(self):
        self.script("run; wait exited; expect findings contains Only buffering prevents a deadlock: ranks 0-1023 "
                    "would wait in MPI_Send within 100", "--wait", 100, *simulated(1024, "probes", 4, "exit"))

    def test_races_of_many_workers(self):
        """The first receive of rank 0 has 198 alternatives, and each later one has one less."""
        output = self.script("run; wait exited; races", "--wait", 100, *simulated(200, "wildcards", 1, "exit"))
        unlisted = [int(count) for count in re.findall(r"(\d+) other messages are not listed", output)]
        self.assertEqual(unlisted, list(range(138, 8, -1)))
        self.assertEqual(output.count("need not come after") + sum(unlisted), sum(range(199)))

    def test_agent_finds_the_sites_in_blocks(self):
        """The barrier is in neither the dictionary nor the last events, and its program is gone afterwards."""
        shutil.copy(PROGRAMS / "new_tags", self.folder)
        self.call(self.stopline, "record", "-o", "run.stopline", "-n", 1, "./new_tags")
        (self.folder / "new_tags").unlink()
        self.assertRegex(self.script("profile", "open", "run.stopline"), r"MPI_Barrier .*new_tags.c:15\b")

    def test_agent_makes_the_bookmarks(self):
        self.call(self.stopline, "record", "--last", "10s", "-o", "run.stopline", "-n", 1, PROGRAMS / "new_tags")
        self.assertIn(BOOKMARK_CHUNK, [chunk[0] for chunk in chunks(self.folder / "run.stopline")])

    def test_strides(self):
        output = self.script("run; wait events 255 12; pause; group odd 1-255/2; stacks odd", "--wait", 100,
                             *simulated(256, "polls", 2, "hang"))
        self.assertIn("odd: 1-255/2\n", output)
        self.assertIn("[1-253/2 (127 ranks)] main solver.c:38\n", output)

    def test_hang_from_start_to_kill(self):
        """Each command to all ranks takes several turns of the event loop."""
        output = self.script("run; wait events 1023 12; pause; stacks; findings; kill; ranks",
                             "--wait", 100, *simulated(1024, "polls", 2, "hang"))
        self.assertIn("[0-1022] main solver.c:38\n", output)
        self.assertIn("[1023] main solver.c:31\n", output)
        self.assertIn("rank 1023 is the odd one out", output)
        self.assertEqual(output.count("ended with the job"), 1024)

    def test_commands_to_all_gdbs(self):
        """Rank 5 is examined first, so its gdb has had other requests. The hosts have 128, 128 and 44 ranks."""
        output = self.script("run; wait events 299 12; pause; print count rank 5; break solver.c:50; next; "
                             "print count; print rank; stacks; continue; wait running; pause; stacks",
                             "--wait", 100, "--debug-log", "log", *simulated(300, "polls", 2, "hang"))
        self.assertEqual(re.findall(r"(?m)^\[(\d+)\] count = 7$", output), list(map(str, [5, *range(300)])))
        self.assertEqual(re.findall(r"(?m)^\[(\d+)\] rank = (\d+)$", output), [(str(r), str(r)) for r in range(300)])
        self.assertEqual(output.count("[0-298] main solver.c:39\n"), 2, output)
        self.assertEqual(output.count("[299] main solver.c:32\n"), 2, output)
        sharing = re.findall(r'one line of (\d+) gdbs\n[^\n]*\^done,value="7"', (self.folder / "log").read_text())
        self.assertEqual(sorted(map(int, sharing)), [1, 1, 44, 128, 128])  # rank 5's first count, and rank 7's number

    def test_recorder_ends_with_a_large_job(self):
        """The recorder fetches all ranks while they run. After a signal, it gets the end of each one."""
        command = [self.stopline, "record", "-o", "run.stopline", *simulated(512, "polls", 2, "busy")]
        part = self.folder / "run.stopline.part"
        with subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment,
                              stdin=subprocess.DEVNULL) as recorder:
            self.addCleanup(recorder.kill)
            deadline = time.monotonic() + 100
            while time.monotonic() < deadline and len(fetched_ranks(part)) < 512:
                time.sleep(0.2)
            fetched = fetched_ranks(part)
            recorder.send_signal(signal.SIGTERM)
            self.assertEqual(recorder.wait(100), 143)
        self.assertEqual(fetched, set(range(512)))
        info = self.call(self.stopline, "info", "run.stopline")
        self.assertRegex(info, r"whole +yes")
        self.assertRegex(info, r"MPI_Finalize +511 ")
        self.assertNotIn("may be missing", info)


unittest.main()
