"""A history of a program that takes a new tag for each exchange."""
import contextlib
import re
import subprocess
import time
import unittest
from pathlib import Path

from tight_case import EXACT, MIB, STOPLINE, TightCase, mix


class Tests(TightCase):
    def test_memory(self):
        """No set is due, so the ranks must agree between the sets. A counter for each tag would take 120 MiB."""
        peak = 0
        deadline = time.monotonic() + 400
        command = [STOPLINE, "record", "--history", "4G", *mix("tags=5000", "steps=200")]
        with subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment,
                              stdin=subprocess.DEVNULL) as process:
            while process.poll() is None and time.monotonic() < deadline:
                for pid in (pid for pid, name in self.processes().items() if name == "stopline-log"):
                    with contextlib.suppress(OSError, IndexError):
                        status = Path(f"/proc/{pid}/status").read_text()
                        peak = max(peak, int(re.findall(r"VmHWM:\s*(\d+) kB", status)[0]) << 10)
                time.sleep(0.1)
            process.kill()
        self.assertEqual(process.returncode, 0)
        self.assertGreater(peak, MIB)
        self.assertLess(peak, 25 * MIB)

    def test_replay(self):
        """Each step leaves a message in flight, whose count its sender hands over before the next cut."""
        self.environment["STOPLINE_HISTORY_HASH_ALL"] = "1"
        output = self.record("--checkpoint-interval", "300ms", *mix("tags=2500", "steps=30", ranks=3))
        self.assertNotRegex(output, "given up|history ends")
        sets = self.sets()
        self.assertGreaterEqual(len(sets), 3)
        self.assertLess(max(path.stat().st_size for path in self.files("*.counts")), 3 * 2048 * 48)
        self.assertEqual(self.files("handovers"), [])
        for number in list(sets)[-2:]:
            output = self.extract("--at", f"set:{number}", "--save", "all")
            self.assertRegex(output, EXACT)
            self.assertGreater(int(re.findall(EXACT, output)[0]), 2500)


if __name__ == "__main__":
    unittest.main()
