"""The debugging run of a tour: the script, and the judgement of its JSON replies."""
import json
import random
import re
from dataclasses import dataclass, field

# The first call after MPI_Init.
EARLY_EVENT = 3
RE_EXECUTION = re.compile(r"Re-executing the job .*")
RUNTIME = re.compile(r"/lib(stopline-|mpi|c[.-])")
LOGGED_VERB = re.compile(r"^(\d+):(\d+):(\S+) \[debugger\] verb: ", re.MULTILINE)
NO_LINES = re.compile(r"(has no|without) line information")


@dataclass
class Stage:
    name: str
    failures: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    re_executions: list[str] = field(default_factory=list)
    marks: list[str] = field(default_factory=list)
    differences: list[str] = field(default_factory=list)
    unverified: list[str] = field(default_factory=list)

    def require(self, condition: object, failure: str) -> None:
        if not condition:
            self.failures.append(failure)


def places_of(states: list[dict]) -> list[tuple[int, str, int]]:
    return [(state["rank"], state["side"], state["event"]) for state in states]


class DebuggingRun:
    """Pauses when each rank has made its number of events, and visits places before that."""

    def __init__(self, pause_events: list[int], random_stoplines: int = 2, seed: object = 1, save: str = ""):
        self.ranks = len(pause_events)
        self.stages: dict[str, Stage] = {}
        self.output = ""
        self.ended_before_pause = False
        self.steps: list[tuple[Stage, str]] = []
        self._present: list[tuple[int, str, int]] = []
        self._remembered: list[tuple[int, str, int]] = []
        self._stopline: list[tuple[int, str, int]] = []
        self._states: list[dict] = []
        self._has_caller = False

        choice = random.Random(str(seed))
        self._add("pause", "run", *(f"wait events {rank} {events}" for rank, events in enumerate(pause_events)),
                  "pause", "ranks")
        self._add("stacks", "stacks", "threads")
        if save:
            self._add("save", f"save {save}")
        self._add("rollback", "rollback", "ranks", "rollback", "ranks", "rollback")
        self._add("undo", "undo")
        points = [(0, EARLY_EVENT, "past")]
        for _ in range(random_stoplines):
            rank = choice.randrange(self.ranks)
            points.append((rank, choice.randint(EARLY_EVENT, pause_events[rank]), choice.choice(["past", "future"])))
        points.append((0, max(EARLY_EVENT, pause_events[0] - 4), "past"))
        for rank, event, frontier in points:
            self._add("stoplines", f"point {rank} {event} before", f"stopline {frontier}", "go")
        self._add("backwards", "focus 0", "reverse-step", "reverse-next", "stack 0", "reverse-finish", "focus all")
        self._add("verify", "verify", "verify all")
        self._add("present", "present", "ranks")
        self._add("finish", "continue", "wait exited", "output all")
        self._add("undo-finish", "undo")

    def _add(self, name: str, *verbs: str) -> None:
        stage = self.stages.setdefault(name, Stage(name))
        self.steps += [(stage, verb) for verb in verbs]

    def script(self) -> str:
        """Only a job that does not start ends the script, so that one failure hides no others."""
        return "".join(f"{'' if verb == 'run' else '-'}{verb}\n" for _, verb in self.steps)

    def judge(self, transcript: str) -> None:
        """The transcript has both output streams of `stopline --batch --json --verbose`, in their order."""
        pending = list(self.steps)
        for text in transcript.splitlines():
            if not pending:
                break
            stage, verb = pending[0]
            if text.startswith('{"'):
                reply = json.loads(text)
                if "line" in reply:
                    pending.pop(0)
                self._judge_reply(stage, verb, reply)
            elif found := RE_EXECUTION.search(text):
                stage.re_executions.append(found[0])
            elif text.startswith("departure: "):
                stage.failures.append(text)
        if pending:
            pending[0][0].failures.append(f"`{pending[0][1]}` got no reply")
        for stage, _ in pending:
            stage.require(stage.failures, "not reached")

    def add_times(self, debug_log: str) -> None:
        """A verb lasts until the next one begins. The last of them is the `kill` at the end of the script."""
        day = 24 * 3600
        starts = [3600 * int(hour) + 60 * int(minute) + float(second)
                  for hour, minute, second in LOGGED_VERB.findall(debug_log)]
        times: dict[str, list[float]] = {}
        for (stage, _), begin, end in zip(self.steps, starts, starts[1:]):
            times.setdefault(stage.name, []).append((end - begin) % day)
        for name, seconds in times.items():
            self.stages[name].notes.append(f"{sum(seconds):.1f} s, the longest verb {max(seconds):.1f} s")

    def _judge_reply(self, stage: Stage, verb: str, reply: dict) -> None:
        data = reply.get("data", {})
        states = [state for state in data.get("ranks", []) if "state" in state]
        stage.marks += [f"rank {state['rank']} {state['difference']}" for state in states if "difference" in state]
        moves = verb in ("rollback", "undo", "go") and reply["ok"]
        if moves and not stage.re_executions and not any(state["past"] for state in states):
            stage.re_executions.append(f"`{verb}` did not use a checkpoint")
        if verb.startswith("verify") and data.get("ranks"):
            self._judge_verdicts(stage, data["ranks"])
        elif not reply["ok"]:
            self._judge_refusal(stage, verb, reply["error"]["message"])
        elif verb == "ranks":
            self._judge_ranks(stage, states)
        elif verb == "rollback":
            self._remembered = places_of(self._states)
        elif verb == "stacks":
            stage.require(data["tree"], "`stacks` shows no frames")
        elif verb == "stack 0":
            # The main function may have another frame below it: `_start` in a stripped program, or Fortran's `main`.
            modules = [frame["location"].get("module", "") for frame in data["ranks"][0]["frames"]]
            self._has_caller = sum(not RUNTIME.search(module) for module in modules) > 2
        elif verb.startswith("stopline "):
            self._stopline = places_of(data["places"])
        elif verb == "go":
            self._require_places(stage, states, self._stopline)
        elif verb == "undo" and stage.name == "undo":
            self._require_places(stage, states, self._remembered)
        elif verb == "undo":
            self._judge_return_to_pause(stage, states)
        elif verb == "wait exited":
            codes = [state.get("exitCode") for state in states]
            stage.require(codes == [0] * self.ranks, f"the exit codes are {codes}")
        elif verb == "output all":
            self.output = "".join(part["text"] for part in data["output"])
        self._states = states or self._states

    def _judge_refusal(self, stage: Stage, verb: str, message: str) -> None:
        has_lines = any(state["rank"] == 0 and "line" in state.get("location", {}) for state in self._states)
        if verb.startswith("reverse-") and not has_lines and NO_LINES.search(message):
            stage.notes.append("no line information")
        elif verb == "rollback" and (0, "before", 1) in places_of(self._states):
            stage.notes.append("no earlier call")
        elif verb == "reverse-finish" and ("outermost Python frame" in message or
                                           ("outermost function" in message and not self._has_caller)):
            stage.notes.append("no caller")
        else:
            stage.failures.append(f"`{verb}`: {message}")

    @staticmethod
    def _judge_verdicts(stage: Stage, ranks: list[dict]) -> None:
        for entry in ranks:
            verdict = entry.get("verification", {"state": "exact", "text": "is in the present"})
            lists = {"differs": stage.differences, "exact": [], "verified": stage.notes}
            lists.get(verdict["state"], stage.unverified).append(f"rank {entry['rank']} {verdict['text']}")

    def _judge_ranks(self, stage: Stage, states: list[dict]) -> None:
        if stage.name == "pause":
            self.ended_before_pause = any(state.get("exitCode") == 0 for state in states)
            stage.require(all(state["state"] == "stopped" for state in states),
                          f"the ranks are {[state['state'] for state in states]}")
            self._present = places_of(states)
        elif stage.name == "present":
            stage.require(not any(state["past"] for state in states), "a rank is still in the past")
            self._require_places(stage, states, self._present)

    def _judge_return_to_pause(self, stage: Stage, states: list[dict]) -> None:
        """A rank that was paused inside a call returns to before it, and takes the ranks along that depend on it."""
        if all(side != "inside" for _, side, _ in self._present):
            self._require_places(stage, states, self._present)
        else:
            stage.require(all(state["state"] == "stopped" and state["event"] <= event + 1
                              for state, (_, _, event) in zip(states, self._present, strict=True)),
                          f"the ranks are at {places_of(states)}, and were paused at {self._present}")

    @staticmethod
    def _require_places(stage: Stage, states: list[dict], wanted: list[tuple[int, str, int]]) -> None:
        stage.require(places_of(states) == wanted, f"the ranks are at {places_of(states)} instead of {wanted}")


class RestoredRun:
    """Inspects the images of a recording, and takes rank 0 back by one message."""
    VERBS = ("wait stopped 0", "focus 0", "stack 0", "ranks", "rollback")

    def __init__(self, stage: Stage):
        self.stage = stage

    def script(self) -> str:
        return "".join(f"{verb}\n" for verb in self.VERBS)

    def judge(self, transcript: str) -> None:
        stage = self.stage
        stage.re_executions += RE_EXECUTION.findall(transcript)
        replies = [json.loads(text) for text in transcript.splitlines() if text.startswith('{"')]
        stage.failures += [reply["error"]["message"] for reply in replies if not reply["ok"]]
        stage.require(len(replies) == len(self.VERBS), "the script did not finish")
        if stage.failures:
            return
        stack, before, after = (reply["data"]["ranks"] for reply in replies[-3:])
        stage.require(stack[0]["frames"], "rank 0 has no stack")
        stage.require(after[0]["event"] <= before[0]["event"] and places_of(after[:1]) != places_of(before[:1]),
                      f"the rollback led from {places_of(before)} to {places_of(after)}")
        stage.marks += [f"rank {state['rank']} {state['difference']}" for state in before + after
                        if "difference" in state]
