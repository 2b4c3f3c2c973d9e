"""Times merged stacks and the array reader. Usage: inspect_bench.py BUILD_DIRECTORY [RANKS]"""
import subprocess
import sys
import time
from pathlib import Path

BUILD = Path(sys.argv[1])


def seconds(program, ranks, lines):
    """The duration of each script line."""
    command = [BUILD / "bin/stopline", "--wait", "300", "--batch", "-", "-n", str(ranks),
               BUILD / "tests/e2e/inspect" / program]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as stopline:
        stopline.stdin.write("\n".join(lines + ["quit"]))
        stopline.stdin.close()
        starts = [time.monotonic() for line in stopline.stdout if line.startswith("> ")]
    if stopline.returncode != 0:
        sys.exit("the script failed")
    return [end - start for start, end in zip(starts, starts[1:])]


def report(name, measured, baseline_name, baseline):
    print(f"{name}: {measured:.2f} s, {measured / baseline:.1f} times {baseline_name}")


def main():
    ranks = int(sys.argv[2]) if len(sys.argv) > 2 else 64
    times = seconds("waits", ranks, ["tbreak waits.c:13", "run", "wait", "stacks", "continue", "sleep 1", "pause",
                                     "stacks", "continue", "sleep 1", "pause", "stacks", "across rank", "stack"])
    for name, index in (("stacks at a breakpoint", 3), ("stacks at the first pause in MPI", 7),
                        ("stacks at the second pause", 11), ("across", 12)):
        report(f"{name}, {ranks} ranks", times[index], "`stack` on one rank after another", times[13])
    start = "large._M_impl._M_start"
    times = seconds("cells", 1, ["break update", "run", "wait", "up", "array values", "array large",
                                 f"console dump binary memory /dev/null {start} {start}+10000000"])
    report("10 million doubles", times[5], "gdb's dump of the same bytes", times[6])


if __name__ == "__main__":
    main()
