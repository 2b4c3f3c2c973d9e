"""Compares the tags in the compressed blocks of the samples with those of their programs. usage: STOPLINE"""
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

STOPLINE = sys.argv[1]
SAMPLES = Path(__file__).resolve().parent / "format1-blocks1"


def printed(sample, verbs):
    return subprocess.run([STOPLINE, "--batch", "-", "open", SAMPLES / sample], input=verbs, text=True, check=True,
                          stdout=subprocess.PIPE, timeout=100).stdout


def sent_tags(output):
    return [int(tag) for tag in re.findall(r"begin MPI_Send\w* to \d tag (\d+)", output)]


class Tests(unittest.TestCase):
    def test_blocks_with_bookmarks(self):
        self.assertTrue(sent_tags(printed("blocks.stopline", "events 1\n")) == [one % 7 for one in range(100_000)])

    def test_blocks_after_dropped_ones(self):
        first = int(re.search(r"history starts at event (\d+): older", (SAMPLES / "dropped.info").read_text())[1])
        output = printed("dropped.stopline", "events 0\n")
        self.assertEqual(output.splitlines()[1], f"[0] events 1 to {first - 1} are not available")
        rounds = range((first - 3) // 2, 200_000)
        self.assertTrue(sent_tags(output) == [one * one % 1_000_003 % 200 for one in rounds])

    def test_excerpt_is_loaded_first(self):
        sample = SAMPLES.with_name("format1-excerpts1") / "relay.stopline"
        with tempfile.NamedTemporaryFile("r") as log:
            output = subprocess.run([STOPLINE, "--batch", "-", "open", sample, "--debug-log", log.name], text=True,
                                    input="events 0\n", env=dict(os.environ, STOPLINE_RECENT_EVENTS="100"),
                                    check=True, stdout=subprocess.PIPE, timeout=100).stdout
            starts = re.findall(r"load: rank 0 starts at event (\d+)", Path(log.name).read_text())
        self.assertEqual((starts[0], starts[-1]), ("99907", "1"))
        self.assertTrue(sent_tags(output) == [one % 7 for one in range(50_000)] + [9])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
