"""The debugger's memory, for a program whose tags and sizes change in every step."""
import re
import unittest
from pathlib import Path

from front_end_case import PROGRAMS, FrontEndCase
from checkpoint_case import MEANWHILE

TO_END = "break varying.c:21; run; wait"


def go_to(step):
    return f"point 0 {3 + 10 * step + 8} before; stopline past; go; expect print step rank 0 = {step}"


class Tests(FrontEndCase):
    def peaks(self, steps):
        """The peak of resident memory in bytes, by process name."""
        found = {}

        def look():
            for pid, name in self.processes().items():
                peak = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())
                found[name] = max(found.get(name, 0), int(peak[1]) << 10 if peak else 0)

        self.script(f"{TO_END}; {MEANWHILE}", "--wait", 600, "--rewind", "rerun", "-n", 2, PROGRAMS / "varying", steps,
                    meanwhile=look)
        return found

    def test_bytes_per_call(self):
        short, long = self.peaks(80_000), self.peaks(280_000)
        calls = 200_000 * 5 * 2
        for name in ("stopline", "stopline-agent", "varying"):
            self.assertLess((long[name] - short[name]) / calls, 40, name)

    def limited(self, *options):
        _, err = self.batch(f"{TO_END}; {go_to(19_000)}", "--verbose", "--wait", 600, "--history-size", "1M",
                            *options, "-n", 2, PROGRAMS / "varying", 20_000)
        self.assertRegex(err, r"The history of rank 0 starts at event \d+; older events are gone")

    def test_limit(self):
        self.limited("--rewind", "checkpoint")

    def test_limit_with_re_execution(self):
        self.limited("--rewind", "rerun")

    def test_limit_of_a_file(self):
        self.call("record", "-n", 2, PROGRAMS / "varying", 40_000)
        _, err = self.batch(go_to(39_000), "--wait", 600, "--history-size", "2M", "open", "run.stopline")
        self.assertIn("The events take more than 2 MiB, so only the latest are shown (--history-size).", err)


if __name__ == "__main__":
    unittest.main()
