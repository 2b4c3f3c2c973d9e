"""The bytes that the window sends to an X server without shared memory: at the start, for a step, and while idle.

usage: x_traffic.py BUILD [STOPLINE...]

It measures the build's program, or each of the given ones.
It needs Xvfb, xdotool and the settings of tests/mpi.env.
"""
import statistics
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "e2e/install"))
from remote_window import RemoteWindow  # noqa: E402

STEPS = 12


def report(name, samples):
    plain, compressed = (statistics.mean(column) / 1000 for column in zip(*samples))
    print(f"  {name:24} {plain:9.1f} kB, compressed {compressed:7.1f} kB", flush=True)


def measure(stopline, rows):
    with RemoteWindow() as remote:
        def traffic():
            remote.await_silence(patience=6)  # a blinking caret allows none
            return remote.take_traffic()

        remote.open(stopline, rows)
        print(stopline, remote.tool("xdotool", "getwindowgeometry", remote.window).split()[-1].decode())
        report("start to the first stop", [traffic()])
        steps = []
        for _ in range(STEPS):
            remote.press("F10")
            steps.append(traffic())
        report(f"step, mean of {STEPS}", steps)
        remote.press("ctrl+f")
        traffic()
        time.sleep(60)
        report("idle minute with a caret", [remote.take_traffic()])


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    build, *programs = (Path(word).resolve() for word in sys.argv[1:])
    for program in programs or [build / "bin/stopline"]:
        measure(program, build / "demo/rows")
