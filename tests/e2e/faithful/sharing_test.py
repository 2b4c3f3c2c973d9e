"""Recordings that go to other people or other machines."""
import os
import re
import stat
import struct
import subprocess
import zlib
from pathlib import Path

import pexpect
from support import LAUNCHER, OPEN, PROGRAMS, STOPLINE, batch, expect, job, line_of, main, record, run, tree

RECORDING = Path("run.stopline")
REPLAY = "replay; wait exited; expect compared contains identical"


def mode(path):
    return stat.S_IMODE(os.stat(path).st_mode)


def chunks(path):
    data, at = Path(path).read_bytes(), 16
    while at < len(data):
        _, kind, rank, codec, _, size, position = struct.unpack_from("<IIiIIIQ", data, at)
        stored = data[at + 40:at + 40 + size]
        yield kind, rank, position, zlib.decompress(stored) if codec else stored
        at += 40 + size


def contents(path):
    return b"".join(chunk[-1] for chunk in chunks(path))


def edit_recording(old, new):
    edited = RECORDING.read_bytes()[:16]
    for kind, rank, position, data in chunks(RECORDING):
        data = data.replace(old, new)
        header = struct.pack("<4sIiIIIQI", b"SLCK", kind, rank, 0, len(data), len(data), position, zlib.crc32(data))
        edited += header + struct.pack("<I", zlib.crc32(header)) + data
    RECORDING.write_bytes(edited)


def permissions():
    os.umask(0o022)
    launch = job(1, "restart_file")
    assert "Private" not in record(launch) and mode(RECORDING) == 0o644
    os.truncate("restart.dat", 9 << 20)
    record(launch)
    assert (mode(RECORDING), mode("run.stopline.files")) == (0o600, 0o700)
    for words, text in ((launch, "input"), (["--data=all", *launch], ""), ([LAUNCHER, "-x", "A=b", *launch[1:]], "")):
        os.remove("restart.dat")
        RECORDING.unlink()
        run([STOPLINE, "record", *words], text)
        assert mode(RECORDING) == 0o600, words


def stripped():
    os.umask(0o022)
    Path("restart.dat").write_text("100 SECRET1\n")
    run([STOPLINE, "record", "--data=all", LAUNCHER, "-n", "2", "-x", "TOKEN=SECRET2", "env", "KEY=SECRET3",
         f"{PROGRAMS}/restart_file"], "SECRET4")
    assert all(b"SECRET%d" % number in contents(RECORDING) for number in range(1, 5))
    expect(run([STOPLINE, "info", RECORDING]), r"^  standard input \(7 bytes\)$", "^  value of TOKEN$",
           "^  value of KEY$", "^  original contents of /.*/restart.dat$", "^  data log: contents of /.*/restart.dat$")
    export = [STOPLINE, "export", RECORDING, "--format"]
    for form in ("stripped", "chrome"):
        expect(run([*export, form, "-o", RECORDING], code=2), "must name another file")
    run([*export, "stripped", "-o", "copy"])
    run([*export, "chrome", "-o", "json"])
    assert b"SECRET" not in contents("copy") + Path("json").read_bytes() and mode("copy") == 0o644
    expect(run([STOPLINE, "info", "copy"]), "^whole +yes", "^Private contents were removed")
    assert batch("events 1", ["open", "copy"]).split("> events")[1] == batch("events 1", OPEN).split("> events")[1]
    expect(batch(REPLAY, ["open", "copy", "--yes"]), "^warning: .* were removed",
           "^warning: .*restart.dat is not protected")


def launcher_script(text):
    Path("mpirun").write_text(f"#!/bin/sh\n{text}\n")
    Path("mpirun").chmod(0o755)


def roll_back_at_prompt(home, answer, question="Run"):
    """Returns whether the launcher was run, even if only for its version."""
    Path(".started").unlink(missing_ok=True)
    with pexpect.spawn(STOPLINE, ["--cli", *OPEN], env={**os.environ, "XDG_CONFIG_HOME": home, "TERM": "dumb"},
                       timeout=60, encoding="utf-8") as prompt:
        prompt.expect_exact("(stopline all) ")
        prompt.sendline("rollback")
        prompt.expect(rf"cd /\S+ && \./mpirun -n 1 \S+/result_truncated \S+\s.*{question}\? ")
        assert not Path(".started").exists()
        prompt.sendline(answer)
        prompt.expect("cancelled" if answer == "n" else "rolled back")
        prompt.sendline("quit")
        prompt.expect(pexpect.EOF)
    return Path(".started").exists()


def question():
    mine, other = os.path.abspath(".mine"), os.path.abspath(".other")
    launcher_script(f'touch .started; exec {LAUNCHER} "$@"')
    run([STOPLINE, "record", "./mpirun", *job(1, "result_truncated", "argument")[1:]], XDG_CONFIG_HOME=mine)
    assert mode(".mine/stopline/recording-key") == 0o600
    assert roll_back_at_prompt(mine, "y", "Run Again")
    assert not roll_back_at_prompt(other, "n")
    edit_recording(b"argument", b"altered")
    assert roll_back_at_prompt(mine, "y")


def launcher_log(option):
    # By itself, Open MPI 5.0.11 fails this option with PMIX_ERR_EXISTS and writes nothing.
    if option == "--output-filename" and "MPI) 5." in subprocess.check_output([LAUNCHER, "--version"], text=True):
        option = "--output-directory"
    record([LAUNCHER, option, "job.out", *job(2, "restart_file")[1:]])
    before = tree()
    assert b"final 10\n" in before.values()
    out = batch("point 0 call 3 after; stopline past; go; continue; wait exited; expect output 0 contains final", OPEN)
    assert tree() == before and "not protected" not in out
    expect(batch(f"break {line_of('restart_file.c', 'MPI_Barrier')}; run; wait; rollback",
                 ["--rewind", "rerun", LAUNCHER, option, "job.out", *job(2, "restart_file")[1:]]),
           "output files keep the output of the first run")


def other_launcher():
    """The launcher takes the number of ranks from an allocation, which is gone at the replay."""
    launcher_script(f'case $1 in -*) exec {LAUNCHER} "$@";; esac; exec {LAUNCHER} -n ${{TASKS:-1}} "$@"')
    run([STOPLINE, "record", "./mpirun", f"{PROGRAMS}/restart_file"], TASKS="3")
    batch(REPLAY, OPEN)
    launcher_script(f'test "$1" = -n && shift 2 && set -- -n 1 "$@"; exec {LAUNCHER} "$@"')
    out = batch("replay; wait exited", OPEN, code=None)
    expect(out, "^error: .* started 1 .* recording has 3.*--launcher")
    assert "malloc" not in out
    batch(REPLAY, [*OPEN, "--launcher", LAUNCHER, "--launcher-args", "--bind-to none"])


def search_paths():
    """A rank finds the same programs and libraries as without Stopline."""
    launch = [Path(LAUNCHER).name, *job(1, "commands", 'echo "paths: $PATH and $LD_LIBRARY_PATH."')[1:]]
    plain = re.search("paths: /.*", run(launch))[0]
    assert plain in record(launch)
    assert plain in batch("run; wait exited; output all", launch)


def missing_directory():
    folder = Path("scratch").resolve()
    folder.mkdir()
    run(["env", "-C", folder, STOPLINE, "record", "-o", RECORDING.resolve(), *job(1, "restart_file")])
    folder.rename("moved")
    expect(batch("replay; wait exited", OPEN, code=None), f"working directory, {folder}, does not exist")


main(globals())
