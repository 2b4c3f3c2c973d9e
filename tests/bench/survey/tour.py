"""One session that uses every verb, and the floor of each use."""
from dataclasses import dataclass
from pathlib import Path

from jobs import Job

_NO_VERBS = Path(__file__).resolve().parent / "no_verbs.txt"
# These verbs need a job or a session of another kind.
UNTIMED = {
    "cancel": "It ends another verb.", "commands": "It only stores lines.", "silent": "It only stores a line.",
    "sleep": "It takes the given time.", "quit": "It ends the session.", "detach": "It needs an attached job.",
    "debug-build": "See debug_build.py.", "extract": "See open_history.py.", "domino": "See targets.py domino.",
    "first-nan": "See reverse/measure.py.", "check-threads": "See race_check.py.",
    **dict.fromkeys(("take", "nextrace", "execution", "differ"), "It needs a message race."),
    **dict.fromkeys(("goto-finding", "suppress"), "It needs a finding."),
    **dict.fromkeys(("diff-origin", "diff-values", "diff-element", "goto-step"), "It needs a wrong result."),
    "term": "See scan.py.", "modules": "It needs Fortran."}


@dataclass(frozen=True)
class Use:
    """The floor is the time of `gdb` in one plain gdb per rank, plus the share `replayed` of a plain run."""
    lines: str  # Semicolons separate them.
    gdb: str = "info breakpoints"  # Semicolons separate these commands too.
    replayed: float = 0
    repeats: bool = False  # The plain gdbs do not perform `gdb` here. Its latest time counts.
    before: str = ""  # These lines are not timed.
    label: str = ""
    needs_window: bool = False

    @property
    def name(self) -> str:
        return self.label or self.verbs[0]

    @property
    def verbs(self) -> list[str]:
        return [line.split()[0] for line in self.lines.split("; ")]


def _moving(lines: str, replayed: float, before: str = "", label: str = "") -> Use:
    """gdb has no such command, so a step of it stands for the stop."""
    return Use(lines, "next", replayed, True, before, label)


def _running(job: Job) -> list[Use]:
    return [Use("start", "start"),
            Use(f"break {job.loop}", f"break {job.loop}"),
            Use("continue; wait", "continue", label="continue to the first hit"),
            Use(f"print {job.scalar}", f"print {job.scalar}", label="first print"),
            Use("continue; wait", "continue", label="continue for a time step"),
            Use("disable", "disable"), Use("enable", "enable"), Use("ignore 1 0"),
            Use(f"condition 1 {job.counter} == {job.stop}", f"print {job.counter}"),
            Use("continue; wait", "continue", job.stop / job.steps, True, label="continue to a condition"),
            Use("breakpoints"), Use("delete", "delete")]


def _looking(job: Job) -> list[Use]:
    scalar = f"print {job.scalar}"
    return [Use(f"print {job.element}", f"print {job.element}"), Use(f"across {job.scalar}", scalar),
            Use(f'printf "%g\\n", {job.scalar}', scalar), Use(f"whatis {job.scalar}", f"whatis {job.scalar}"),
            Use(f"display {job.scalar}", scalar), Use("displays"), Use("undisplay"),
            Use(f"parts {job.structure}", f"print {job.structure}"), Use("locals", "info locals"),
            Use(f"expect print {job.counter} = {job.stop}", scalar), Use("where", "frame"), Use("stack", "bt"),
            Use("stacks", "bt"), Use("threads", "info threads"), Use("thread", "info threads"), Use("frame", "frame"),
            Use("list", "list"), Use("disassemble", "disassemble"), Use("sources", "info source"),
            Use("console info frame", "info frame"), Use("gdb 0 info frame", "info frame"),
            Use(f"array {job.array}", scalar, 1 / job.steps), Use(f"whole-array {job.array}", scalar, 1 / job.steps),
            *map(Use, ("ranks", "focus all", "show 0", "group pair 0-1", "groups", "ungroup pair", "output", "logs",
                       "stops", "times", "history", "executions", "checkpoints", "help", "echo text", "shell true",
                       f"source {_NO_VERBS}", "sourcemap /nowhere /tmp", "follow off", "refresh", "messages",
                       "transfers",
                       "events 0 1 20", "call-stack 0 7", "iterations", "iteration 2", "calls", "matrix", "profile",
                       "range all", "filter off", "findings", "races", "bookmark here", "bookmarks",
                       "export findings findings.txt", "input text", "end-input")),
            *(Use(one, needs_window=True) for one in (
                "select 0 7", "axis logical", "zoom all", "dock variables", "resize 1400 900", "style dark",
                "picture diagram.png", "screenshot window"))]


def _stepping(job: Job) -> list[Use]:
    return [Use("step into", "step", label="step into"), Use("up", "up"), Use("down", "down"),
            Use("stepi", "stepi"), Use("nexti", "nexti"), Use("step out", "finish", label="step out"),
            Use("step", "next", label="first step"), Use("step", "next"), Use("until", "until"),
            Use(f"runto {job.loop}", f"tbreak {job.loop}; continue"),
            Use(f"advance {job.function}", f"advance {job.function}"),
            Use(f"tbreak {job.loop}", f"tbreak {job.loop}"),
            Use("continue; wait", "continue", label="continue to a temporary breakpoint"),
            Use(f'log {job.inner} "text"', f"break {job.inner}"), Use("catch MPI_Finalize", "break MPI_Finalize"),
            Use(f"watch {job.scalar}", f"watch {job.scalar}"), Use("delete", "delete", label="delete three")]


def _going_back(job: Job) -> list[Use]:
    step, whole = 1 / job.steps, job.stop / job.steps

    def moving(lines: str, replayed: float = step, before: str = "", label: str = "") -> Use:
        return _moving(lines, replayed, before, label)

    return [moving("rollback", label="first rollback"), moving("rollback"), moving("forward"), moving("undo"),
            moving("redo"), Use("locals", "info locals", label="first look at the past"),
            moving("verify"), Use("compared"), moving("present"), moving("reverse-next"), moving("reverse-step"),
            moving("reverse-continue", before=f"present; break {job.loop}"),
            Use("point 0 21 before", before="delete; present"), Use("frontier past"), Use("stopline past"),
            moving("go"), moving("align"), Use("clear"), moving("goto-iteration 3"), moving("goto-bookmark here"),
            Use("delete-bookmark here"), moving("payload 0 7", before="present"),
            moving("time-steps", whole), moving("goto-time-step 3"),
            moving(f'goto-output "{job.printed}" rank 0', before="present"),
            moving(f"origin {job.element} rank 0", before="present"), moving("operand 1"), Use("chain"),
            moving("visit 1"), moving(f"values {job.scalar} at {job.loop}", whole, before="present; focus all"),
            Use("save-values values.csv"), moving("goto-visit 2 rank 0"),
            moving(f"when {job.counter} == {job.stop - 1} at {job.loop}", whole, before="present"),
            moving(f"writes {job.element} rank 0", whole, before="present; focus all"),
            moving(f"counts {job.function}", whole), moving(f"why {job.inner} rank 0"),
            moving(f"walk {job.function} rank 0"), moving("check-memory", whole, before="present"),
            moving("reverse-finish", before=f"focus all; advance {job.function}")]


def _ending(job: Job) -> list[Use]:
    def starting(lines: str, before: str = "") -> Use:
        return Use(lines, "start", repeats=True, before=before)

    return [Use("save run.stopline", "generate-core-file core", before="delete; present; focus all"),
            _moving("continue; wait exited", 1 - job.stop / job.steps, label="continue to the end"),
            _moving("keep-good good.stopline", 0), starting("restart; wait"),
            _moving("diff", 0, before="continue; wait exited"),
            _moving("explain", 1), Use("explanation"), starting("replay; wait", before=f"break {job.loop}"),
            starting(f"good print {job.scalar}"),
            Use(f"set var {job.scalar} = 1", f"set var {job.scalar} = 1"),
            Use("call (int) getpid()", "call (int) getpid()"),
            _moving("continue; pause", 0, before="delete", label="continue and pause"), _moving("kill", 0),
            starting("run"), starting("open run.stopline", before="kill")]


def tour(job: Job) -> list[Use]:
    return [*_running(job), *_looking(job), *_stepping(job), *_going_back(job), *_ending(job)]
