"""Clocks, random numbers and the user's assignments in a replay."""
import re
from pathlib import Path

from support import FINISH, batch, expect, job, line_of, main, rewinding


def wtime():
    out = batch(f"break {line_of('wtime_backwards.c', 'MPI_Barrier')}; run; wait; rollback; {FINISH}; output",
                rewinding("rerun") + job(2, "wtime_backwards"))
    elapsed = [float(seconds) for seconds in re.findall(r"elapsed (\S+)", out)]
    assert len(elapsed) == 2 and min(elapsed) >= 0.2


def timed_waits():
    batch(f"break {line_of('timed_waits.cpp')}; run; wait; rollback; {FINISH}; "
          "expect output contains 6 clocks, 5 waits, 5 in a thread", rewinding("rerun") + job(1, "timed_waits"))


def python_random():
    out = batch("run; wait exited; output; replay; wait exited; output", job(2, "py_random.py"),
                PYTHONHASHSEED="random")
    first, second = re.findall(r"sum .*", out)
    assert first == second


def raw_random():
    out = batch(f"break {line_of('raw_random.c')}; run; wait; print sum; rollback; print sum; "
                f"expect checkpoints 0 contains in the past; {FINISH}; output; replay; wait exited; output",
                job(1, "raw_random"))
    sums = re.findall(r"sum = (\d+)", out) + re.findall(r"sum (\d+), other calls pass", out)
    assert len(sums) == 4 and len(set(sums)) == 1, sums


def assignment(mode):
    # The second assignment falsifies the breakpoint's condition. The third is made one round later.
    batch(f"break {line_of('assigned.c')} if i == 3; run; wait; print u[100]=12345; print i=6; step; undo; "
          "expect print i = 6; expect print u[100] = 12345; step; step; step; "
          "gdb 0 set var u[100]=1; step; step; undo; "
          f"expect print sum = 12346; {FINISH}; expect output contains sum 12348", rewinding(mode) + job(1, "assigned"))


def assignment_at_stopline():
    batch("run; wait exited; point 0 call 2 after; stopline past; go; print sum=7; replay; wait exited; "
          "expect output contains sum 7; restart; wait exited; expect output contains sum 0",
          rewinding("rerun") + job(1, "assigned"))


def assignment_in_fortran():
    for name in ("restart.dat", "shared.bin", "stale"):
        Path(name).write_text("100\n")
    batch(f"break {line_of('units.f90')} if step == 1; run; wait; rollback; print state=7; step; "
          "print state=state+2; step; undo; "
          "expect print state = 9", rewinding("rerun") + job(1, "units"))


def assignment_dropped():
    out = batch("run; expect output contains sum 0 within 60; pause; print u[1]=5; replay; wait events 0 6",
                job(1, "assigned", "spin"))
    expect(out, r"^warning: The assignment `u\[1\]=5` on rank 0 at assigned.c:\d+ was dropped")


main(globals())
