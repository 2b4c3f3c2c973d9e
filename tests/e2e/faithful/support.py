"""Runs Stopline in a scratch directory. usage of the test files: STOPLINE PROGRAMS LAUNCHER CASE [ARGUMENT...]"""
import itertools
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

STOPLINE, PROGRAMS, LAUNCHER, CASE, *ARGUMENTS = sys.argv[1:]
SOURCES = Path(__file__).resolve().parent / "programs"
OPEN = ["open", "run.stopline"]
FINISH = "delete all; continue; wait exited"


def job(ranks, program, *arguments):
    command = ["/usr/bin/python3", str(SOURCES / program)] if program.endswith(".py") else [f"{PROGRAMS}/{program}"]
    return [LAUNCHER, "-n", str(ranks), *command, *arguments]


def rewinding(mode):
    return ["--rewind", mode]


def line_of(source, text="STOP"):
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{max(number for number, line in enumerate(lines, 1) if text in line)}"


def run(command, text="", code=0, **environment):
    result = subprocess.run(command, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                            timeout=150,
                            env={**os.environ, **environment})
    print(result.stdout, flush=True)
    assert code is None or result.returncode == code, f"exit code {result.returncode}"
    return result.stdout


def batch(script, launch, **options):
    return run([STOPLINE, "--batch", "-", *launch], script.replace("; ", "\n") + "\n", **options)


def interleaved(script, launch):
    """As batch(), but a step that starts with ! is a shell command, which runs when the steps before it are done."""
    out = ""
    with subprocess.Popen(["timeout", "150", STOPLINE, "--cli", *launch], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        for step in script.split("; "):
            print("echo OUTSIDE" if step.startswith("!") else step, file=process.stdin, flush=True)
            if step.startswith("!"):
                out += "".join(itertools.takewhile(lambda line: line != "OUTSIDE\n", process.stdout))
                out += run(["sh", "-ec", step[1:]])
        process.stdin.close()
        out += process.stdout.read()
    print(out, flush=True)
    assert process.returncode == 0
    return out


def record(launch, code=0):
    """Returns what `record` and `info` print."""
    return run([STOPLINE, "record", "-o", "run.stopline", *launch], code=code) + run([STOPLINE, "info", "run.stopline"])


def expect(text, *patterns):
    for pattern in patterns:
        assert re.search(pattern, text, re.MULTILINE), f"no match for {pattern!r}"


def tree():
    return {str(path): path.is_dir() or path.read_bytes() for path in Path().rglob("*")}


def main(cases):
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as settings:
        os.environ["XDG_CONFIG_HOME"] = settings  # the prompt saves and restores breakpoints there
        os.chdir(folder)
        cases[CASE](*ARGUMENTS)
