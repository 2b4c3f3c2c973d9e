"""A log that grows quickly is complete on each of its ways to the file."""
import contextlib
import re
import unittest
from pathlib import Path

from checkpoint_case import FINISH, MEANWHILE, NO_RERUN, RING, Case, job, line, values

PROGRAM = RING.with_name("mixed_sizes")


class Tests(Case):
    def replay_whole_run(self, *options):
        """Returns the MiB of large chunks that the live rank has mapped."""
        mapped = []

        def look():
            for pid, name in self.processes().items():
                with contextlib.suppress(OSError):  # a shadow may have ended
                    if name == PROGRAM.name and Path(f"/proc/{pid}/oom_score_adj").read_text() != "1000\n":
                        maps = Path(f"/proc/{pid}/maps").read_text()
                        ranges = re.findall(r"^(\w+)-(\w+) .*stopline-chunks", maps, re.M)
                        mapped.append(sum(int(end, 16) - int(begin, 16) for begin, end in ranges) >> 20)

        output = self.script(f"break {line('LATE', 'mixed_sizes.c')}; run; wait; {MEANWHILE}; rollback; print sum; "
                             f"verify; present; {FINISH}", *NO_RERUN, "--checkpoint-interval", "1000000events",
                             *options, meanwhile=look)
        self.assertEqual(values(output, "sum"), [re.search(r"sum (\d+)", output)[1]], output)
        return mapped

    def test_large_chunks(self):
        self.assertEqual(self.replay_whole_run("--checkpoint-memory", "512M", *job(PROGRAM, ranks=1)), [16])

    def test_small_budget(self):
        self.assertEqual(self.replay_whole_run("--checkpoint-memory", "256M", *job(PROGRAM, ranks=1)), [0])

    def test_agent_frees_no_chunk(self):
        self.assertEqual(self.replay_whole_run("--checkpoint-memory", "512M", *job(PROGRAM, "stop", ranks=1)), [16])


if __name__ == "__main__":
    unittest.main()
