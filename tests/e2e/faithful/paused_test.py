"""A pause in a wrapper of the preloaded library ends at a place that replays reach."""
import os
import re

from support import batch, expect, interleaved, job, line_of, main

START = f"tbreak {line_of('in_wrappers.c', 'BEGIN')}; run; wait; continue; sleep 0.3; pause; "


def busy(kind):
    out = interleaved(START + "print rounds; rollback; verify; present; !touch stop; "
                      f"break {line_of('in_wrappers.c', 'END')}; continue; wait; undo; print rounds",
                      job(1, "in_wrappers", kind))
    at_pause, after_undo = re.findall(r"rounds = (\d+)$", out, re.MULTILINE)
    assert at_pause == after_undo
    expect(out, r"^\[0\] is verified between events 2 and 4$")
    assert "Re-executing" not in out


def without_gdb(kind):
    """As in a large job, the agent traces the rank. A breakpoint would start its gdb."""
    os.environ["STOPLINE_GDB_RANKS"] = "0"
    out = interleaved("run; !while [ ! -e data ]\ndo sleep 0.1\ndone; sleep 0.3; pause; print rounds; rollback; "
                      "verify; present; continue; sleep 0.1; pause; undo; print rounds",
                      job(1, "in_wrappers", kind))
    at_pause, after_undo = re.findall(r"rounds = (\d+)$", out, re.MULTILINE)
    assert at_pause == after_undo
    expect(out, r"^\[0\] is verified between events 2 and 4$")
    assert "Re-executing" not in out and "cannot be told" not in out


def long_call():
    """The call outlasts the pause's patience. Its place could be mistaken for another one in a replay."""
    out = interleaved(START + "rollback; verify", job(1, "in_wrappers", "dprintf"))
    expect(out, r"^\[0\] is unchecked, .* it is paused in a long call through Stopline's library")


def inside_calls():
    """Undo returns to places at which the live job could not be held, and the job goes on from there."""
    look = "continue; sleep 0.05; pause; print rounds; continue; sleep 0.05; pause; undo; print rounds; "
    out = interleaved(f"tbreak {line_of('short_calls.c', 'BEGIN')}; run; wait; " + (look + "present; ") * 5 + look +
                      "!touch stop; continue; wait exited", job(2, "short_calls"))
    answers = re.findall(r"print rounds\n((?:\[.*rounds = \d+\n)+)", out)
    assert len(answers) == 12 and answers[0::2] == answers[1::2]
    assert out.count("the sum is right") == 2 and "Re-executing" not in out


THREADS_START = "run; wait events 0 4; sleep 0.1; pause; "


def threads_pause_again():
    """The pause meets the checkpoint of the previous stop, for which one of the threads forks."""
    again = "continue; pause within 20; gdb 0 backtrace; continue; sleep 0.05; pause; gdb 0 backtrace; "
    out = batch(THREADS_START + again * 15, job(1, "writing_threads", "openmp"))
    assert "signal handler called" not in out


def assert_no_silent_miss(out, count):
    undos = re.findall(r"rounds = (\d+)\n(.*?)rounds = (\d+)\n", out, re.DOTALL)
    assert len(undos) == count and "differs" not in out
    for before, said, after in undos:
        assert before == after or re.search("another round of a loop|did not pass the old place", said)


def threads_undo(kind):
    """Without a checkpoint, a wait for other threads cannot be told from that of another round."""
    look = "print rounds; continue; sleep 0.1; pause; undo; print rounds; present; continue; sleep 0.1; pause; "
    assert_no_silent_miss(batch(THREADS_START + look * 6, job(1, "writing_threads", kind)), 6)


def undo_by_re_execution():
    """Only a global variable tells the rounds apart."""
    out = batch(START + "print rounds; continue; sleep 0.1; pause; undo; print rounds",
                ["--rewind", "rerun", *job(1, "in_wrappers", "nap")])
    assert_no_silent_miss(out, 1)


def wait_that_replays_lack():
    """The replay waits only in the round before that of the pause."""
    out = interleaved("run; !while [ ! -e blocked ]\ndo sleep 0.1\ndone; sleep 0.5; pause; !touch stop; "
                      "rollback; verify", job(1, "late_worker"))
    expect(out, r"^\[0\] is unchecked, .* it ends the interval with equal variables")


def waiting():
    """The rank stays in its system call, and gdb is not asked to finish the wrapper."""
    batch(START + "expect print rounds = 0; gdb 0 backtrace 1", ["--debug-log", "log", *job(1, "in_wrappers", "sleep")])
    with open("log") as log:
        assert "-exec-finish" not in log.read()


def directly_after_continue():
    batch(START + "continue; pause; expect state 0 paused; " * 5, job(1, "in_wrappers", "clock"))


def paused_transfer(*how):
    return interleaved("run; !while [ ! -e blocked ]\ndo sleep 0.1\ndone; pause; !touch stop; continue; wait exited",
                       job(1, "blocked_transfer", *how))


def transfer(*how):
    expect(paused_transfer(*how), "transferred all, intact$")


def transfer_ends(how):
    """These end early also without Stopline."""
    expect(paused_transfer(how), "transferred a part, intact$")


def short_receives():
    out = interleaved("run; wait exited", job(1, "short_receives"))
    assert re.findall(r"^\[0\] (.* -?\d+)$", out, re.MULTILINE)[:5] == [
        "recv 100", "recvfrom 100", "control 24", "before the time-out 50", "at the time-out -1"]


main(globals())
