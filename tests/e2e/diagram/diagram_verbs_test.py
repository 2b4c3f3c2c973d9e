"""Iterations, ranges, filters and pictures of a real job, with and without the window."""
import random
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

sys.path.append(str(Path(__file__).resolve().parents[1] / "inspect"))
from inspect_support import BUILD, InspectCase  # noqa: E402

JOB = ("-n", 4, BUILD / "tests/e2e/diagram/sweeps")


class Tests(InspectCase):
    def test_live_job(self):
        self.dialogue("""
            > matrix
            ! there is no history; run the job or open a recording
            > break sweeps.c:24
            breakpoint 1
            > run
            > wait
            > iterations 2
            [2] loop 1: 200 iterations of 10 calls, from MPI_Irecv at sweeps.c:17; 1 differing, first 137
            [2] loop 2: 600 iterations of 3 calls, from MPI_Irecv at sweeps.c:17
            > matrix
            0 -> 1: messages 600, bytes 19200
            1 -> 2: messages 600, bytes 19200
            2 -> 3: messages 600, bytes 19192
            3 -> 0: messages 600, bytes 19200
            > iteration differs rank 0-1
            no iteration differs
            > iteration differs
            [2] iteration 137 of 200: events 2725-2744; event 2733 is MPI_Send to 3 tag 1 24 B at sweeps.c:19 \
instead of MPI_Send to 3 tag 1 32 B at sweeps.c:19
            > filter tag 1 rank 2
            > calls
            [2] 2731 steps 2731-2732 MPI_Irecv from 1 tag 1 at sweeps.c:17
            [2] 2733 steps 2733-2734 MPI_Send to 3 tag 1 24 B at sweeps.c:19
            [2] 2735 steps 2735-2736 MPI_Wait at sweeps.c:20
            > range events 5 204
            > matrix
            2 -> 3: messages 10, bytes 320
            > filter comm 2
            > expect profile contains MPI_Allreduce at sweeps.c:22: calls 20,
            > matrix
            no messages
            > iteration 201 rank 0
            ! rank 0 has only 200 iterations
            > iteration 1 loop 9
            ! there is no loop 9; `iterations` lists the loops
            > filter tag x
            ! a tag is a number from 0 on, not `x`
            > range time nan 1
            ! FROM needs a number of seconds, or a time such as 20ms, not `nan`
            > range time 2s 1s
            ! needs 0 <= FROM <= TO <= 1e+09
            """, *JOB)

    def test_recording_in_the_window(self):
        self.call(self.stopline, "record", "-o", "run.stopline", *JOB)
        lines = ["filter comm 2 tag 1 rank 0-2", "range time 0 0.5", "range events 5 90", "iteration 7 loop 2 rank 1",
                 "zoom 3", "axis events", "iterations 1"]
        odd = ["-1", "0", "1e308", "1e-300", "nan", "4294967296", "tag", "rank", "all", "differs", "%1", "é", '""', "3"]
        rng = random.Random(1)
        script = []
        for _ in range(150):
            words = rng.choice(lines).split()
            words[rng.randrange(1, len(words))] = rng.choice(odd)
            script.append("-" + " ".join(words))
        script += ["filter off", "iteration 137 rank 2", "axis logical", "matrix", "picture a.svg", "picture a.png"]
        (self.folder / "script").write_text("\n".join(script), encoding="utf-8")
        output = self.call(self.stopline, "open", "--session-script", "script", "run.stopline")
        self.assertIn("1 -> 2: messages 3, bytes 96\n2 -> 3: messages 3, bytes 88\n", output)
        texts = {node.text for node in ElementTree.parse(self.folder / "a.svg").iterfind(".//{*}text")}
        self.assertLessEqual({"logical time", "iteration (rank 2)", "137", "138"}, texts)
        self.assertEqual((self.folder / "a.png").read_bytes()[:4], b"\x89PNG")


if __name__ == "__main__":
    unittest.main()
