"""Re-execution arrives at a failure, and Stopline's own signals do not show at a stop."""
import re

from support import batch, expect, job, line_of, main, rewinding


def peer_of_failed_rank(how):
    source = "fails_late.c"
    batch(f"break {line_of(source, 'DELAY')}; break {line_of(source, 'END')}; run; wait stopped 0; wait stopped 2; "
          "pause; focus 0; continue; wait; focus 1; continue; wait; focus 0; rollback within 40; "
          "expect place 0 before 5; expect place 2 after 4; expect stack 1 contains fail",
          rewinding("rerun") + job(3, "fails_late", how))


def call_at_abort():
    expect(batch("run; wait; across field.at(1)", job(4, "all_abort")), r"^\[0-3\] 2$")


def names_of_the_library():
    """The preloaded library has member functions with these names."""
    batch("break start; break update; break run; break MPI_Finalize; run; wait; expect stack 0 contains commands.c:15; "
          "continue; wait exited", job(1, "commands"))


def ignored_hits(mode):
    line = line_of("restart_file.c", "state++")
    out = batch(f'break {line} if step == 1; run; wait; delete all; break {line} ignore 2; log {line} "at {{step}}"; '
                f"continue; wait; expect print step = 4; logs; delete all; "
                # The count begins in the past and ends in the live process.
                f"rollback; rollback; expect print step = 3; break {line} ignore 4; continue; wait; "
                "expect print step = 7", rewinding(mode) + job(1, "restart_file"))
    assert re.findall(r"^\[0\] at (\d)$", out, re.MULTILINE) == ["2", "3", "4"]


def condition_calls(mode):
    line = line_of("calls_in_condition.c", "SERIAL")
    out = batch(f"break {line} if twice(step) >= 2; run; wait; expect print step = 1; continue; wait; "
                f"expect print step = 2; undo; expect print step = 1; delete all; "
                f'log {line} "twice {{twice(step)}}"; continue; wait exited; logs; output',
                rewinding(mode) + job(1, "calls_in_condition"))
    assert re.findall(r"^\[0\] twice (\d)$", out, re.MULTILINE) == ["4", "6"]
    expect(out, "sum 4008$")


def condition_calls_in_threads():
    line = line_of("calls_in_condition.c", "PARALLEL")
    out = batch(f"break {line} if twice(i) % 80 == 2; run; " + "wait; print i; continue; " * 3 + "wait exited; output",
                job(1, "calls_in_condition"))
    assert sorted(map(int, re.findall(r"\bi = (\d+)$", out, re.MULTILINE))) == [1, 41, 81]
    expect(out, "sum 4008$")


def condition_call_crashes():
    line = line_of("calls_in_condition.c", "SERIAL")
    out = batch(f"break {line} if initial(name) == 0; run; wait; expect print step = 3; delete all; continue; "
                "wait exited; output", job(1, "calls_in_condition"))
    expect(out, "Rank 0 stops.* condition", "sum 4008$")


def watch_condition_fails():
    out = batch(f"tbreak {line_of('calls_in_condition.c', 'SERIAL')}; run; wait; watch step if *(int*)0 == 1; "
                "continue; wait; expect print step = 1", job(1, "calls_in_condition"))
    expect(out, "Rank 0 stops, as a condition cannot be evaluated: Cannot access memory at address 0x0")


main(globals())
