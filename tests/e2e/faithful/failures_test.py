"""Failures are recorded and replay, and threads are recorded separately."""
import os
import re
import shutil

from support import LAUNCHER, OPEN, PROGRAMS, STOPLINE, batch, expect, job, line_of, main, record, rewinding, run


def wildcard(how):
    expect(record(job(3, "fails", how), code=None), "first: rank 0 failed with MPI_ERR_TRUNCATE in event",
           "2 -> 0  receive posted")
    out = batch("replay; wait; ranks; executions", OPEN, OTHER="1")
    expect(out, r"^\[0\] .*MPI_ERR_(TRUNCATE|IN_STATUS).* inside")
    assert "ended well" not in out and "departs" not in out


def other_than_probed():
    """Whether this program fails is up to MPI. Its replay must agree."""
    failed = "MPI_ERR_TRUNCATE in event" in record(job(3, "receive_other_than_probed"), code=None)
    out = batch("replay; wait; ranks; executions", OPEN)
    assert ("MPI_ERR_TRUNCATE" in out) == failed and ("ended well" in out) != failed and "departs" not in out


def inside_failed_call(mode):
    batch("run; wait; expect place 0 inside 7; show 0; rollback; expect place 0 before 7; "
          "expect print from rank 0 = 3; "
          "undo; expect place 0 inside 7", rewinding(mode) + job(4, "remainder_truncated"))


def rejected_call():
    expect(record(job(2, "fails", "count"), code=None), "first: rank 1 failed with MPI_ERR_COUNT in event 3 MPI_Send",
           "1 -> 0  receive waits, not sent")
    out = batch("replay; wait; expect executions contains departed within 20; executions", OPEN, OTHER="1", code=None)
    expect(out, r"rank 1, event 4 .* recorded the rank's end \(failed with MPI_ERR_COUNT\)")


def other_exit_code():
    record(job(1, "fails", "code"), code=3)
    out = batch("replay; wait exited; expect executions contains departed within 20; executions", OPEN, OTHER="1",
                code=None)
    expect(out, "rank 0 exited with code 0 at event 4; recorded: exited with code 3", r"^\W*1 .*code 3")


def first_failure():
    expect(record(["--until-fail", "1", *job(3, "root_returns_early")], code=None),
           "Run 1 of 1 failed: rank 0 exited with code 0 without MPI_Finalize",
           "first: rank 0 exited with code 0 without MPI_Finalize")


def imitated_launcher(name, **options):
    shutil.copy(f"{PROGRAMS}/orterun", name)
    os.symlink(name, "mpirun")
    return run([STOPLINE, "record", "-o", "run.stopline", "./mpirun", *job(1, "fails", "code")[1:]],
               LAUNCHER=LAUNCHER, **options)


def launcher_deadlocks(name):
    expect(imitated_launcher(name, code=3), "launcher is deadlocked in its clean-up and is killed")
    expect(run([STOPLINE, "info", "run.stopline"]), "rank 0 exited with code 3")


def launcher_has_slow_reader():
    assert "deadlocked" not in imitated_launcher("prte", code=0, SLOW="1")


def launcher_crashes():
    def crashing(how, code, **environment):
        return run([STOPLINE, "record", "-o", "run.stopline", f"{PROGRAMS}/orterun", *job(1, "fails", how)[1:]],
                   code=code, LAUNCHER=LAUNCHER, CRASH="1", **environment)

    expect(crashing("code", 3), "launcher has crashed. .* first failure: rank 0 exited with code 3")
    expect(crashing("abort", 7), "launcher has crashed. .* first failure: rank 0 called MPI_Abort")
    crashing("code", 139, OTHER="1")  # no rank has failed, so the crash is the job's failure


def crash_while_held():
    record(job(2, "fails", "buffer"))
    out = batch("point 0 5 before; stopline future; go", OPEN, code=1, OTHER="1")
    expect(out, "rank 0 crashed while it was held before 5 MPI_Wait: SIGSEGV")


def wait_for_stopped_ranks():
    out = batch(f"break {line_of('irecv_into_strided_row.f90', 'MPI_Irecv')}; run; wait exited",
                job(2, "irecv_into_strided_row"), code=1)
    expect(out, "wait exited: all ranks are stopped")


def cancelled():
    expect(record(job(2, "cancel_no_wait")), "any -> 0  receive cancelled", r"rank 1 event 3 MPI_Irecv .*\(cancelled\)")
    batch("expect messages contains cancelled", OPEN)


def thread_polls():
    expect(record(job(2, "threads_poll")), "^Unmatched messages\n  none", "^Open requests\n  none")


def thread_order():
    record(job(2, "threads_blame_heap"))
    # With one thread the departure is certain.
    out = batch("replay; wait; expect executions contains departed within 20", OPEN, code=None, OMP_THREAD_LIMIT="1")
    expect(out, "^warning: Several threads call MPI on rank 0", "^error: .*departs.*several threads call MPI")
    assert not re.search(r"the heap|malloc", out)


def thread_line():
    line = line_of("threads_share_collective.c", "MPI_Allreduce")
    out = batch(f"run; wait events 0 4; point 0 3 before; stopline past; go; expect where 0 {line}",
                rewinding("rerun") + job(2, "threads_share_collective"))
    expect(out, "^warning: Several threads call MPI on rank")


main(globals())
