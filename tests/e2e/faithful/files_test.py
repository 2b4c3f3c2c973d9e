"""The guarantees of resources/docs/files.md."""
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from support import FINISH, OPEN, STOPLINE, batch, expect, interleaved, job, line_of, main, record, rewinding, run, tree

RESTART = Path("restart.dat")
AT_BARRIER = f"break {line_of('restart_file.c', 'MPI_Barrier')}"
BACK_FROM_5 = f"{AT_BARRIER} if step == 5; run; wait; rollback; expect print state rank 0 = 104"


def fresh_inputs():
    for path in Path().iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    for name, text in (("restart.dat", "100\n"), ("shared.bin", "aA"), ("log", "earlier\n"), ("stale", "x")):
        Path(name).write_text(text)


def like_plain_run(script, launch, mode):
    fresh_inputs()
    run(launch)
    plain = tree()
    fresh_inputs()
    out = batch(script, rewinding(mode) + launch)
    assert "not protected" not in out and "no private copy" not in out
    assert tree() == plain, f"{tree()}\n{plain}"
    return out


def restart(mode):
    assert "Re-executing" not in like_plain_run(f"{BACK_FROM_5}; {FINISH}", job(2, "restart_file"), mode)
    assert RESTART.read_text() == "110\n"


def language(source, mode):
    stop = f"break {line_of(source)} if step =="
    like_plain_run(f"{stop} 1; run; wait; rollback; delete all; {stop} 3; continue; wait; rollback; "
                   f"expect print step rank 0 = 3; {FINISH}", job(2, Path(source).stem), mode)


def python(mode):
    like_plain_run(f"run; wait exited; point 0 call 4 after; stopline past; go; {FINISH}", job(2, "py_files.py"), mode)


def quit_in_the_past(mode):
    RESTART.write_text("100\n")
    batch(f"{BACK_FROM_5}; delete all; {AT_BARRIER} if step == 8; continue; wait; undo; "
          "expect print state rank 0 = 104",
          rewinding(mode) + job(2, "restart_file"))
    assert tree() == {"restart.dat": b"108\n"}, tree()


def opened_result():
    record(job(2, "result_truncated"))
    before = tree()
    assert len(before["result.dat"]) == 20
    batch("point 0 call 3 after; stopline past; go; quit", OPEN)
    assert tree() == before


def opened_restart():
    RESTART.write_text("100\n")
    record(job(2, "restart_file", "restart.dat"))
    RESTART.write_text("7\n")
    before = tree()
    out = batch("replay; wait exited; expect output 0 contains final 110; expect compared contains identical", OPEN)
    assert "has changed" not in out and tree() == before


def opened_without_journal():
    """As a recording of release 0.1."""
    RESTART.write_text("100\n")
    run([STOPLINE, "record", "-o", "run.stopline", *job(2, "restart_file")], STOPLINE_FILE_STORE="off")
    before = tree()
    batch("replay; wait exited; expect output 0 contains final 120", OPEN)
    assert tree() == before


def warnings():
    Path("input").write_text("1")
    launch = job(1, "fails", "unprotected")
    record(launch[:3] + ["sh", "-c", 'cat input; exec "$0" "$1"'] + launch[3:])
    Path("input").write_text("22")
    expect(batch("replay; wait exited", OPEN), "^warning: /dev/full is not protected: it is a device",
           "^warning: .*/raw.dat is not protected: .* did not see", "^warning: .*/input has changed since")


def wait_until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, os.listdir()
        time.sleep(0.05)


def killed(step, number):
    RESTART.write_text("100\n")
    script = f"{BACK_FROM_5}; delete all; {AT_BARRIER} if step == {step}; replay; wait; echo READY; sleep 60"
    expected = f"{100 + max(5, int(step))}\n"
    with subprocess.Popen([STOPLINE, "--batch", "-", *rewinding("rerun"), *job(2, "restart_file")],
                          stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as process:
        try:
            process.stdin.write(script.replace("; ", "\n"))
            process.stdin.close()
            assert "READY\n" in process.stdout
            wait_until(lambda: RESTART.read_text() == expected)
        finally:
            process.send_signal(int(number))
    wait_until(lambda: os.listdir() == ["restart.dat"])
    assert RESTART.read_text() == expected, RESTART.read_text()


def on_small_disk(size, launch, script, afterwards):
    if subprocess.run(["unshare", "-rm", "true"]).returncode != 0:
        print("skipped: mount namespaces are not available")
        sys.exit(77)
    return run(["unshare", "-rm", "sh", "-ec",
                f'mount -t tmpfs -o size={size} tmpfs "$PWD"; cd "$PWD"; "$@"; {afterwards}', "sh",
                STOPLINE, "--batch", "-", *rewinding("rerun"), *launch], script.replace("; ", "\n"))


def full_disk():
    # The disk fills up while the replay stands before its first write.
    script = ("run\nwait exited\npoint 0 call 3 after\nstopline past\ngo\n"
              "gdb 0 shell head -c 2000000 /dev/zero >filler 2>/dev/null\ncontinue\nwait exited\n")
    out = on_small_disk("1m", job(2, "result_truncated"), script, "wc -l result.dat")
    expect(out, "^10 result.dat$", "The disk was full during the replay")


def first_run(end, source):
    return "run; wait exited" if end == "exited" else f"break {line_of(source, 'MPI_Finalize')}; run; wait"


def quota(ending, end):
    out = on_small_disk("60m", job(1, "quota", "40", ending), f"{first_run(end, 'quota.c')}; rollback; {FINISH}",
                        "wc -c result.dat")
    expect(out, f"^{40 << 20} result.dat$", "^warning: The disk was full during the replay")


def sweep(end, outside, mode):
    Path("in.txt").write_text("5\n")
    Path("results.csv").write_text("header\n")
    return interleaved(f"{first_run(end, 'sweep.c')}; !{outside}; rollback; {FINISH}",
                       rewinding("rerun") + job(2, "sweep", "A", mode))


def others_write(end):
    out = sweep(end, " ".join(job(2, "sweep", "B", "r")) + " </dev/null && echo 7 >in.txt", "r+")
    expected = {"in.txt": b"7\n", "results.csv": b"header\nA,5\nB,5\n"}
    if end == "paused":
        expect(out, "warning: .*/results.csv was not replaced, because another program has changed it")
        expected["results.csv.stopline-replay"] = b"header\nA,5\n"
    assert tree() == expected, tree()


def input_edited():
    expect(sweep("exited", "echo 7 >in.txt", "r"), "in.txt has changed", "results.csv was not replaced")
    assert tree() == {"in.txt": b"7\n", "results.csv": b"header\nA,5\n",
                      "results.csv.stopline-replay": b"header\nA,7\n"}, tree()


def unfinished_branch():
    """A replay with another input gets further than the first run, but does not finish."""
    Path("in.txt").write_text("5\n")
    out = interleaved(f"break {line_of('sweep.c', 'MPI_Barrier')}; run; wait; !echo 7 >in.txt; rollback; delete all; "
                      f"break {line_of('sweep.c', 'MPI_Finalize')}; continue; wait",
                      rewinding("rerun") + job(2, "sweep", "A", "r"))
    expect(out, "results.csv was not replaced")
    assert tree() == {"in.txt": b"7\n", "results.csv": b"A,5\n", "results.csv.stopline-replay": b"A,7\n"}, tree()


def replay_fails_early():
    """The replay exits after the first run's last MPI call, but before its last write."""
    out = interleaved(f"break {line_of('commands.c')}; run; wait; !touch fail; rollback; delete all; continue; wait; "
                      "continue; wait exited",
                      rewinding("rerun") + job(1, "commands", "seq 1 >result; test ! -e fail && seq 2 >result"))
    expect(out, "result was not replaced")
    assert tree() == {"fail": b"", "result": b"1\n2\n", "result.stopline-replay": b"1\n"}, tree()


def clean_up_at_start():
    Path("out").mkdir()
    out = interleaved(f"break {line_of('commands.c', 'MPI_Barrier')} if step == 2; run; wait; !echo mine >out/notes; "
                      f"rollback; {FINISH}",
                      rewinding("rerun") + job(2, "commands", "rm -r out; mkdir out; echo 1 >out/1", "echo 2 >out/2"))
    expect(out, "out/notes was not removed, because another program has put it there")
    assert tree() == {"out": True, "out/1": b"1\n", "out/2": b"2\n", "out/notes": b"mine\n"}, tree()


def repeated():
    """Only an assignment makes a replay replace the result of a finished run."""
    RESTART.write_text("100\n")
    identity = "!stat -c 'identity %i %y' restart.dat"
    out = interleaved(f"run; wait exited; {identity}; rollback; {FINISH}; {identity}; {AT_BARRIER} if step == 5; "
                      f"replay; wait; gdb 0 set var state = 0; {FINISH}",
                      rewinding("rerun") + job(2, "restart_file"))
    before, after = (line for line in out.splitlines() if line.startswith("identity"))
    assert before == after and tree() == {"restart.dat": b"5\n"}, tree()


def piped_output():
    RESTART.write_text("100\n")
    out = run(["sh", "-c", '"$@" 2>&1 | cat | tee log', "sh", STOPLINE, "--batch", "-", *rewinding("rerun"),
               *job(2, "restart_file")],
              f"{AT_BARRIER}\nrun\nwait\ncontinue\nwait\nrollback\ndelete all\ncontinue\nwait exited\n")
    assert "not protected" not in out and RESTART.read_text() == "110\n"
    assert "not protected" not in run(
        ["sh", "-c", '"$@" | tee log; printf "replay\\nwait exited\\n" | "$1" --batch - open run.stopline', "sh",
         STOPLINE, "record", "-o", "run.stopline", *job(2, "restart_file")])


main(globals())
