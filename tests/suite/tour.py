#!/usr/bin/env python3
"""Takes one MPI job through the main features of Stopline, with default settings.

Every run starts in a fresh copy of the input directory. Its result must pass the check, and its files must equal
those of the plain run. The parts are:

  plain      the job without Stopline
  record     `stopline record --data=all`
  check      `stopline check`; findings are reported, and are no failure
  debug      pause, stacks, save, three rollbacks, undo, stoplines, steps backwards, verify, present, finish, undo;
             then the saved run is opened and rolled back
  alone      `stopline replay --rank`
  verify     `stopline verify`
  explain    `stopline explain`, which must find no symptom
  reference  the same with the job's own recording as the good run; skip it if the job is not deterministic
  flight     `stopline record --last`; with --save-at its ranks are also restored and rolled back
  history    `stopline record --history`; the last interval between two sets is replayed, opened and rolled back

The further programs of an MPMD job follow a colon: -n 1 -- ./ocean : -n 3 ./atmosphere

Prints a line with the time of each stage, and a summary. Marks and verdicts are reported, and are no failures,
because a job need not be deterministic. Exit code: 0 the tour is complete without a re-execution, 1 it is not,
2 the job fails without Stopline.
"""

import argparse
import contextlib
import fnmatch
import hashlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from compare_replays import RANK
from compare_runs import OPEN_MPI
from tour_moves import EARLY_EVENT, DebuggingRun, RestoredRun, Stage

PARTS = ("check", "debug", "alone", "verify", "explain", "reference", "flight", "history")


class Job:
    """Runs commands in the job's directory. That has one path in all runs, because programs write it into files."""

    def __init__(self, options: argparse.Namespace, work: Path):
        self.options, self.work, self.folder = options, work, work / "job"
        self.launch = [*shlex.split(options.launcher), "-n", str(options.ranks), *options.command]
        self.environment = {**OPEN_MPI, "QT_QPA_PLATFORM": "offscreen", **os.environ,
                            "OMP_NUM_THREADS": str(options.threads), **dict(options.env)}

    def reset(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
        if self.options.input:
            shutil.copytree(self.options.input, self.folder, symlinks=True)
        else:
            self.folder.mkdir()

    def run(self, name: str, *command: object) -> tuple[int | None, str]:
        """The exit code is None after a timeout. The output also stays in NAME.log."""
        log = self.work / f"{name}.log"
        with log.open("wb") as output, open(self.folder / self.options.stdin, "rb") as source, subprocess.Popen(
                list(map(str, command)), cwd=self.folder, env=self.environment, stdin=source,
                stdout=output, stderr=subprocess.STDOUT, start_new_session=True) as process:
            try:
                code = process.wait(self.options.seconds)
            except subprocess.TimeoutExpired:
                code = None
            finally:
                self._end(process)
        return code, log.read_text(errors="replace")

    @staticmethod
    def _end(process: subprocess.Popen) -> None:
        for number in (signal.SIGTERM, signal.SIGKILL):  # a launcher ends its ranks only after the first
            if process.poll() is None:
                os.killpg(process.pid, number)
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(10)

    def files(self) -> dict[str, str]:
        """The hash of each file. Of a varying file only the name counts, and of dated files only their number."""
        found = {}
        dated: Counter[str] = Counter()
        for path in self.folder.rglob("*"):
            name = str(path.relative_to(self.folder))
            if not path.is_file():
                continue
            if patterns := [pattern for pattern in self.options.dated if fnmatch.fnmatch(name, pattern)]:
                dated[patterns[0]] += 1
            else:
                varies = any(fnmatch.fnmatch(name, pattern) for pattern in self.options.varying)
                found[name] = "" if varies else hashlib.sha256(path.read_bytes()).hexdigest()
        return found | {pattern: str(count) for pattern, count in dated.items()}

    def check_result(self, stage: Stage, output: str) -> None:
        for pattern in self.options.expect:
            stage.require(pattern.search(output), f"the output lacks `{pattern.pattern}`")
        if self.options.check:
            done = subprocess.run(self.options.check, shell=True, cwd=self.folder, env=self.environment, input=output,
                                  text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                  timeout=self.options.seconds)
            stage.require(done.returncode == 0, f"the result is invalid: {last_line(done.stdout)}")


def last_line(text: str) -> str:
    lines = text.strip().splitlines()
    return ([line for line in lines if line.startswith("stopline: ")] or lines or ["no output"])[-1]


class Tour:
    def __init__(self, job: Job):
        self.job, self.options = job, job.options
        self.stopline = self.options.bin / "stopline"
        self.recording = job.work / "tour.stopline"
        self.stages: list[Stage] = []
        self.plain_files: dict[str, str] | None = None
        self.recorded_output = ""
        self.events: list[int] = []
        self.plain_seconds = 0.0

    def report(self, stage: Stage) -> None:
        self.stages.append(stage)
        details = [*stage.failures, *stage.re_executions, *(f"marked: {mark}" for mark in stage.marks),
                   *stage.differences, *stage.unverified, *stage.notes]
        result = "FAILED" if stage.failures else "ok"
        print(f"  {stage.name:<16} {result:<7}{'; '.join(dict.fromkeys(details))}".rstrip(), flush=True)

    @contextlib.contextmanager
    def stage(self, name: str) -> Iterator[Stage]:
        stage, begin = Stage(name), time.monotonic()
        yield stage
        stage.notes.append(f"{time.monotonic() - begin:.1f} s")
        self.report(stage)

    def run(self, stage: Stage, *command: object, codes: tuple[int, ...] = (0,)) -> str:
        code, output = self.job.run(stage.name, *command)
        ending = f"no end within {self.options.seconds} s" if code is None else f"exit code {code}"
        stage.require(code in codes, f"{ending}: {last_line(output)}")
        return output

    def compare_result(self, stage: Stage, output: str) -> None:
        files = self.job.files()
        if self.plain_files is None:
            self.plain_files = files
        differing = sorted({name for name, _ in files.items() ^ self.plain_files.items()})
        stage.require(not differing, f"files differ from the plain run: {' '.join(differing[:8])}")
        self.job.check_result(stage, output)

    def run_job(self, stage: Stage, *prefix: object, codes: tuple[int, ...] = (0,)) -> str:
        self.job.reset()
        output = self.run(stage, *prefix, *self.job.launch, codes=codes)
        self.compare_result(stage, output)
        return output

    def plain(self) -> bool:
        begin = time.monotonic()
        with self.stage("plain") as stage:
            self.run_job(stage)
        self.plain_seconds = time.monotonic() - begin
        return not stage.failures

    def record(self) -> bool:
        with self.stage("record") as stage:
            self.recorded_output = self.run_job(stage, self.stopline, "record", "--data=all", "-o", self.recording,
                                                *self.options.option)
            _, summary = self.job.run("info", self.stopline, "info", self.recording)
            self.events = [int(found[2]) for found in map(RANK.match, summary.splitlines()) if found]
            recorded = len(self.events) == self.options.all_ranks and min(self.events) > EARLY_EVENT
            stage.require(recorded, f"the ranks were not recorded: {last_line(summary)}")
            stage.notes.append(f"{sum(self.events)} events")
        return recorded

    def check(self) -> None:
        with self.stage("check") as stage:
            output = self.run_job(stage, self.stopline, "check", "-o", self.job.work / "check.stopline",
                                  *self.options.option, codes=(0, 1))
            stage.notes.append(last_line(output).removeprefix("stopline: ").partition(".")[0])

    def debug(self) -> None:
        """A script cannot react to the job, so a job that ends before the pause gets an earlier one."""
        begin = time.monotonic()
        log, saved = self.job.work / "debugger.log", self.job.work / "saved.stopline"
        for share in (0.5, 0.1, 0):
            log.write_text("")
            saved.unlink(missing_ok=True)
            moves = DebuggingRun([max(EARLY_EVENT, int(events * share)) for events in self.events],
                                 save=f"../{saved.name}")
            (self.job.work / "script").write_text(moves.script())
            self.job.reset()
            ending = Stage("debug")
            moves.judge(self.run(ending, self.stopline, "--batch", self.job.work / "script", "--json", "--verbose",
                                 "--wait", self.options.seconds // 3 + 1, "--input", self.options.stdin,
                                 "--debug-log", log, *self.options.option, *self.job.launch))
            if not moves.ended_before_pause:
                break
        moves.add_times(log.read_text(errors="replace"))
        moves.stages["pause"].notes.append(f"after {share:.0%} of the events")
        self.compare_result(moves.stages["finish"], moves.output)
        ending.name = "quit"
        ending.notes.append(f"{time.monotonic() - begin:.1f} s in the debugger")
        for stage in (*moves.stages.values(), ending):
            self.report(stage)
        self.restore("open", saved)

    def restore(self, name: str, recording: Path) -> None:
        with self.stage(name) as stage:
            moves, before, script = RestoredRun(stage), self.job.files(), self.job.work / f"{name}.script"
            script.write_text(moves.script())
            moves.judge(self.run(stage, self.stopline, "--batch", script, "--json", "--verbose",
                                 "--wait", self.options.seconds // 3 + 1, "open", recording))
            stage.require(self.job.files() == before, "it has changed files")

    def explain(self, name: str = "explain", *options: object) -> None:
        with self.stage(name) as stage:
            output = self.run_job(stage, self.stopline, "explain", *options, "--input", self.options.stdin,
                                  *self.options.option)
            if stage.failures:
                stage.failures += re.findall(r"^Symptom: .*", output, re.MULTILINE)

    def reference(self) -> None:
        self.explain("reference", "--reference", self.recording)

    def flight(self) -> None:
        recording = self.job.work / "flight.stopline"
        trigger = ("--save", "all", "--save-on-output", self.options.save_at) if self.options.save_at else ()
        with self.stage("flight") as stage:
            self.run_job(stage, self.stopline, "record", "--last", "60s", *trigger, "-o", recording,
                         *self.options.option)
        if trigger:
            self.restore("open-flight", recording)

    def history(self) -> None:
        """A job that is too short for a second set is replayed from the first one to its end."""
        recording, part = self.job.work / "history.stopline", self.job.work / "part.stopline"
        with self.stage("history") as stage:
            output = self.run_job(stage, self.stopline, "record", "--history", "8G", "--checkpoint-interval",
                                  f"{int(250 * self.plain_seconds)}ms", "-o", recording, *self.options.option)
            sets = re.findall(r"Set (\d+) is complete", output)
            stage.require(sets, f"no set was written: {last_line(output)}")
            stage.notes.append(f"{len(sets)} sets")
        if not sets:
            return
        with self.stage("extract") as stage:
            before, end = self.job.files(), ("--at", f"set:{sets[-1]}") if len(sets) > 1 else ()
            output = self.run(stage, self.stopline, "replay", recording, *end, "--save", "all", "-o", part)
            stage.require(self.job.files() == before, "it has changed files")
            stage.marks += re.findall(r"The replay may differ .*", output)
            stage.require(stage.marks or "The replay agrees" in output, "there is no verdict")
        if not stage.failures:
            self.restore("open-part", part)

    def alone(self) -> None:
        for rank in self.options.alone or [0]:
            with self.stage(f"alone-{rank}") as stage:
                before = self.job.files()
                output = self.run(stage, self.stopline, "replay", self.recording, "--rank", rank)
                stage.require(self.job.files() == before, "it has changed files")
                stage.marks += re.findall(r"^stopline: (Rank \d+ may differ .*)", output, re.MULTILINE)
                # The launcher may have mixed the lines of several ranks, so only words are compared.
                strange = [word for word in output.split() if word not in self.recorded_output]
                if strange and not stage.failures and not stage.marks:
                    stage.marks.append(f"rank {rank} prints `{strange[0]}`, which is not in the recorded output")

    def verify(self) -> None:
        with self.stage("verify-recording") as stage:
            output = self.run(stage, self.stopline, "verify", self.recording, codes=(0, 1))
            verdicts = re.findall(r"^\[(\d+)\] (\S.*)", output, re.MULTILINE)
            stage.require(len(verdicts) == len(self.events), f"not every rank has a verdict: {last_line(output)}")
            for rank, text in verdicts:
                listed = (stage.notes if text.startswith("is verified") else
                          stage.differences if text.startswith("differs") else stage.unverified)
                listed.append(f"rank {rank} {text}")

    def summarise(self) -> bool:
        def names(chosen: str) -> str:
            return ", ".join(stage.name for stage in self.stages if getattr(stage, chosen))

        failed, repeated, marked = names("failures"), names("re_executions"), names("marks")
        differing, unverified = names("differences"), names("unverified")
        verifies = any(stage.name.startswith("verify") for stage in self.stages) and "verify" not in failed
        verdicts = [f"{word} in {stages}" for word, stages in (("DIFFERS", differing), ("not verified", unverified))
                    if stages]
        print(f"{self.options.name}: " + "; ".join([
            f"FAILED in {failed}" if failed else "complete",
            f"RE-EXECUTED in {repeated}" if repeated else "no re-execution",
            f"marked in {marked}" if marked else "not marked",
            *(verdicts or ["verified" if verifies else "no verdict"])]))
        return not failed and not repeated


def further_ranks(command: list[str]) -> int | None:
    """Of the programs after the colons of an MPMD job. None if one has no count."""
    counts = [re.fullmatch(r"--?np? (\d+)", " ".join(command[at + 1:at + 3]))
              for at, word in enumerate(command) if word == ":"]
    return sum(int(count[1]) for count in counts) if all(counts) else None


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=lambda path: Path(path).resolve(), help="folder with stopline")
    parser.add_argument("--name", help="of the job in the summary (default: the program's)")
    parser.add_argument("-n", "--ranks", type=int, default=2, help="of the first program (default 2)")
    parser.add_argument("--threads", type=int, default=1, help="value of OMP_NUM_THREADS (default 1)")
    parser.add_argument("--launcher", default="mpirun", help="with its options")
    parser.add_argument("--option", action="append", default=[], help="of Stopline, as in --option=--serial-threads")
    parser.add_argument("--env", action="append", default=[], metavar="NAME=VALUE",
                        type=lambda text: text.partition("=")[::2])
    parser.add_argument("--input", type=Path, metavar="FOLDER", help="is copied to the job's working directory")
    parser.add_argument("--stdin", default=os.devnull, metavar="FILE", help="in the job's working directory")
    parser.add_argument("--expect", action="append", default=[], metavar="REGEX",
                        type=lambda text: re.compile(text, re.MULTILINE), help="must occur in the job's output")
    parser.add_argument("--check", metavar="COMMAND",
                        help="shell command that must succeed in the job's directory; its input is the job's output")
    parser.add_argument("--varying", action="append", default=[], metavar="GLOB",
                        help="files whose contents differ between plain runs, such as logs with times")
    parser.add_argument("--dated", action="append", default=[], metavar="GLOB",
                        help="files whose names differ between plain runs, such as reports named after the time")
    parser.add_argument("--alone", action="append", type=int, metavar="RANK", help="rank to replay alone (default 0)")
    parser.add_argument("--save-at", metavar="REGEX",
                        help="line of output, well before the job's end, at which the flight recorder saves the ranks")
    parser.add_argument("--skip", action="append", default=[], choices=PARTS)
    parser.add_argument("--plain-only", action="store_true", help="test these options by two runs without Stopline")
    parser.add_argument("--seconds", type=int, default=600, help="that each run may take (default 600)")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="for the logs, the script and the recording")
    parser.add_argument("command", nargs="+", help="the program and its arguments, after --")
    options = parser.parse_args()
    options.name = options.name or Path(options.command[0]).name
    if (further := further_ranks(options.command)) is None:
        parser.error("each colon of an MPMD job must be followed by -n COUNT")
    options.all_ranks = options.ranks + further
    if not options.expect and not options.check:
        parser.error("the result needs a check: give --expect or --check")
    if options.input and not options.input.is_dir():
        parser.error(f"--input: {options.input} is not a directory")
    if not options.plain_only and not (options.bin / "stopline").is_file():
        parser.error(f"--bin: {options.bin} does not contain stopline")
    return options


def main() -> int:
    options = parse_options()
    with tempfile.TemporaryDirectory(prefix="tour-") as temporary:
        work = (options.keep or Path(temporary)).resolve()
        work.mkdir(parents=True, exist_ok=True)
        tour = Tour(Job(options, work))
        if not tour.plain() or (options.plain_only and not tour.plain()):
            print(f"{options.name}: fails without Stopline")
            return 2
        if options.plain_only:
            print(f"{options.name}: works without Stopline")
            return 0
        if tour.record():
            for part in PARTS:
                if part not in options.skip:
                    getattr(tour, part)()
        return 0 if tour.summarise() else 1


if __name__ == "__main__":
    sys.exit(main())
