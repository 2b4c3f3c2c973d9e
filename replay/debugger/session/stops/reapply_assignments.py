"""Runs inside a rank's gdb, and repeats the user's assignments in a re-execution. See assignment_log.h.

The breakpoints are internal and never stop the rank, so stepping and rewinding do not notice them.
"""
import itertools
import json
from contextlib import nullcontext
from typing import Any, Callable, Dict, Iterator, List

import gdb  # type: ignore

from stopline_gdb.expressions.evaluation import evaluate
from stopline_gdb.values.edits import breakpoints_off

NEVER = 2**63 - 1
MOST_FRAMES = 256  # the debugger counts no further


def frames() -> Iterator[Any]:
    frame = gdb.newest_frame()
    while frame is not None:
        yield frame
        frame = frame.older()


def depth() -> int:
    """As depthOf() in arrival_check.cpp."""
    stack = list(itertools.islice(frames(), MOST_FRAMES))
    while len(stack) > 1 and stack[1].pc() == stack[0].pc() and stack[1].name() != stack[0].name():
        stack.pop(0)
    return len(stack)


class Hook(gdb.Breakpoint):  # type: ignore
    def __init__(self, location: str, action: Callable[[], None]) -> None:
        super().__init__(location, internal=True)
        self.action = action

    def stop(self) -> bool:
        self.action()
        return False


class Assignment:
    def __init__(self, fields: Dict[str, Any]) -> None:
        self.number: int = fields["number"]
        self.event: int = fields["event"]
        self.expression: str = fields["expression"]
        self.frame: int = fields["frame"]
        self.route: List[Dict[str, Any]] = fields["route"]
        self.flag = int(gdb.parse_and_eval("&stopline_assigned"))
        gdb.set_convenience_variable(f"stopline_assigned_{self.number}", 0)

    def advance(self, address: int) -> None:
        stop = self.route[0]
        if (stop["address"], stop["thread"]) != (address, gdb.selected_thread().num) or (
                stop["depth"] and stop["depth"] != depth()):
            return
        try:
            if stop["condition"] and not evaluate(stop["condition"]):
                return
        except (gdb.error, ValueError):
            pass  # gdb also stops when a condition fails
        stop["count"] -= 1
        if stop["count"] <= 0:
            self.route.pop(0)

    def apply(self) -> None:
        gdb.set_convenience_variable(f"stopline_assigned_{self.number}", 1)
        try:
            with_lines = [frame for frame in frames() if frame.find_sal().line > 0]
            if with_lines:
                with_lines[min(self.frame, len(with_lines) - 1)].select()
            with breakpoints_off() if "(" in self.expression else nullcontext():
                gdb.parse_and_eval(self.expression)
            gdb.selected_inferior().write_memory(self.flag, b"\1")
            self.report("")
        except gdb.error as error:
            self.report(str(error))
        gdb.newest_frame().select()

    def report(self, error: str) -> None:
        gdb.write(f"stopline-assignment {self.number} {error}\n")
        gdb.flush()


class Reapplier:
    def __init__(self, request: str) -> None:
        self.pending = [Assignment(fields) for fields in json.loads(request)]
        self.event = 0
        self.wanted = NEVER
        self.counter = int(gdb.parse_and_eval("&stopline_watched_event"))
        if any(one.event or one.route for one in self.pending):
            self.event_hook = Hook("stopline_event_reached", self.on_event)
        addresses = {stop["address"] for one in self.pending for stop in one.route}
        self.hooks = {address: Hook(f"*{address:#x}", self.on_address) for address in addresses}
        self.update()

    def active(self) -> List[Assignment]:
        return [one for one in self.pending if one.event <= self.event]

    def on_event(self) -> None:
        self.event = self.wanted
        self.update()

    def on_address(self) -> None:
        # All conditions are evaluated before an assignment can change them.
        for one in self.active():
            one.advance(gdb.newest_frame().pc())
        self.update()

    def update(self) -> None:
        for one in self.active():
            if one.event < self.event:
                one.report("the rank did not come to that place again")
            elif not one.route:
                one.apply()
            else:
                continue
            self.pending.remove(one)
        awaited = {one.route[0]["address"] for one in self.active()}
        for address, hook in self.hooks.items():
            if hook.enabled != (address in awaited):
                hook.enabled = address in awaited
        self.wanted = min((max(one.event, self.event + 1) for one in self.pending), default=NEVER)
        gdb.selected_inferior().write_memory(self.counter, self.wanted.to_bytes(8, "little"))
