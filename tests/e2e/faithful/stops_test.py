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


def ignored_hits(mode):
    line = line_of("restart_file.c", "state++")
    out = batch(f'break {line} if step == 1; run; wait; delete all; break {line} ignore 2; log {line} "at {{step}}"; '
                f"continue; wait; expect print step = 4; logs; delete all; "
                # The count begins in the past and ends in the live process.
                f"rollback; rollback; expect print step = 3; break {line} ignore 4; continue; wait; "
                "expect print step = 7", rewinding(mode) + job(1, "restart_file"))
    assert re.findall(r"^\[0\] at (\d)$", out, re.MULTILINE) == ["2", "3", "4"]


main(globals())
