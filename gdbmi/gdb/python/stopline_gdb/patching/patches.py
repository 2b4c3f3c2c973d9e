"""Decides when a busy breakpoint is replaced by a jump to a stub that evaluates its condition in the rank.

Patches exist only while the rank continues. See resources/docs/internals/conditions.md.
"""
import contextlib
import mmap
import os
import re
import signal
import time
from typing import Any, Dict, List, Optional, Set, Tuple, Union

import gdb  # type: ignore

from stopline_gdb.machine import ptrace
from stopline_gdb.machine import stub_frame as machine
from stopline_gdb.patching import stubs
from stopline_gdb.patching.stubs import Refusal, Stub
from stopline_gdb.stops import breakpoints, detours

_FIRST_HITS = 200  # in gdb, they take about as long as compiling
_LATER_HITS = 20  # and these as long as the hidden stops around a patch
_SLOW_HITS = 5000
_MOST_SITES = 256
_STOPS_ALL_THREADS = int(gdb.VERSION.split(".")[0]) < 15  # at each hit; see stopline_init.py
# A row of "maintenance info breakpoints" with an enabled location. That of a further location has no type.
_LOCATION = re.compile(r"^(-?\d+)(?:\.\d+)? +([a-z -]*?) *\by +(0x[0-9a-f]+)", re.MULTILINE)


class _Process:
    """The state that ends with an exec."""

    def __init__(self) -> None:
        self.stubs: List[Stub] = []
        self.patched: Set[int] = set()
        self.silenced: List[Tuple[Any, Set[int]]] = []  # a breakpoint, and its locations that were off before
        self.faulted: Set[int] = set()  # threads whose fault in a stub gdb has yet to report
        self.alarms: List[Any] = []


_process = _Process()
_meters: Dict[int, "_Meter"] = {}
_continues = False  # the rank runs by a `continue` of RankConditions
_continued = False  # it did so until the present stop
_calls = 0  # of the program's functions by gdb, in progress
_asker: Optional[Any] = None  # the internal breakpoint that has asked for the present stop
_follows_forks = False
_pauses = False  # the next hit in gdb is to stand in for a Pause's signal


def _listing() -> str:
    return str(gdb.execute("maintenance info breakpoints", to_string=True))


def _ask_for_stop(asker: Any) -> bool:
    global _asker
    _asker = asker
    stubs.tell("examine")
    return True


class _LoaderAlarm(gdb.Breakpoint):  # type: ignore
    """Ends the patches before the loader maps or unmaps code."""

    def __init__(self, address: int) -> None:
        super().__init__(f"*{address:#x}", internal=True)
        self.silent = True

    def stop(self) -> bool:
        return not _calls and _ask_for_stop(self)


class _Meter(gdb.Breakpoint):  # type: ignore
    """Counts the hits of a breakpoint that go through gdb, and owns its stubs."""

    def __init__(self, point: Any) -> None:
        super().__init__(point.location, internal=True)
        self.silent = True
        self.point, self.rule = point, breakpoints.rule_of(point)
        self.compiled: Dict[Tuple[int, Any], Union[Stub, Refusal]] = {}  # by address and loaded file
        self.counter, self.granted = 0, 0
        self.reason, self.logged = "", 0
        self.restart()

    def restart(self) -> None:
        self.wanted = _LATER_HITS if self.compiled else _FIRST_HITS
        self.hits, self.total, self.began = 0, 0, 0.0

    def stop(self) -> bool:
        if self.rule is not None and self.rule.get("logged", 0) != self.logged:
            self.logged = self.rule["logged"]
            self.restart()
        self.hits += 1
        self.total += 1
        if self.total == 1:
            self.began = time.monotonic()
        reason = self.reason if _continues else "the rank is stepping"
        if self.total == _SLOW_HITS and reason and self.point.is_valid():
            stubs.tell("slow", self.point.number, round(self.total / (time.monotonic() - self.began)), reason)
        if _pauses and not _calls:
            return _ask_for_stop(self)
        if self.hits < self.wanted or not _continues or _calls or not self.point.is_valid():
            return False
        if "step resume" in _listing():  # a stop would make gdb forget that a thread returns from a handler
            self.hits -= _LATER_HITS
            return False
        return _ask_for_stop(self)

    def text(self) -> str:
        from stopline_gdb.stops.rewriting import original

        return (original(self.point.condition or "") if self.rule is None else self.rule["condition"]) or "1"

    def shares_rule(self) -> bool:
        return self.rule is not None and any(meter.rule is self.rule for meter in _meters.values() if meter is not self)

    def compile(self, sites: List[int]) -> List[Union[Stub, Refusal]]:
        from stopline_gdb.patching.compiling import compile_stubs

        if not machine.HAS_STUBS:
            raise Refusal("conditions are compiled only on x86-64")
        is_call = self.point.location.startswith("*PMPI_")
        text = breakpoints.argument_filter(self.point.condition) if is_call else self.text()
        if is_call and (self.text() != "1" or self.shares_rule()):  # gdb counts the calls that pass the filters
            if text == breakpoints.ANY_ARGUMENTS:
                raise Refusal("the rank can check only the peer and the tag of these calls")
        elif not self.counter and breakpoints.hits_to_ignore(self.point)[1]:
            place = next(stubs.free_places(sites[0]), 0)
            stubs.map_memory(place, stubs.STUB_BYTES, mmap.PROT_READ | mmap.PROT_WRITE)
            self.counter = place
        return compile_stubs(text, sites, self.counter, *(self.rule or {}).get("frame", []))

    def sites(self) -> Dict[int, Union[Stub, Refusal]]:
        from stopline_gdb.frames.dwarf import objfile_at

        keys = {(one.address, objfile_at(one.address)) for one in self.point.locations if one.enabled}
        outdated = {key for key, one in self.compiled.items() if isinstance(one, Stub) and one.is_outdated()}
        new = [key for key in keys if key not in self.compiled or key in outdated]
        try:
            if len(keys) > _MOST_SITES:
                raise Refusal("the line has too many copies")
            made = self.compile([key[0] for key in new]) if new else []
        except Refusal as refusal:
            made = [refusal] * len(new)
        self.compiled.update(zip(new, made))
        _process.stubs += [one for one in made if isinstance(one, Stub)]
        return {key[0]: self.compiled[key] for key in keys}

    def check(self, stub: Stub, locations: List[Tuple[int, str, int]]) -> None:
        """Raises what keeps the stub from being used at this moment."""
        if any(stub.site <= address < stub.end and number not in (self.number, self.point.number)
               for number, _, address in locations):
            raise Refusal("another breakpoint is at the same instructions")
        if stub.is_awaited():
            raise Refusal("a signal handler may return to these instructions")
        if self.counter and self.shares_rule() and breakpoints.hits_to_ignore(self.point)[1]:
            raise Refusal("several versions of its loop count its hits")
        others = set(stubs.threads()) - {gdb.selected_thread().ptid[1]}
        if not _STOPS_ALL_THREADS and breakpoints.hits_to_ignore(self.point)[1] and any(
                machine.place_of(thread) == stub.site for thread in others):
            raise Refusal("several threads count its hits")  # gdb does not tell whether it has counted that one

    def patch(self, usable: List[Stub]) -> None:
        for point in (self, self.point):
            _process.silenced.append((point, {one.address for one in point.locations if not one.enabled}))
            for location in point.locations:
                if any(location.address == stub.site for stub in usable):
                    location.enabled = False
        if self.counter:
            number, self.granted = breakpoints.hits_to_ignore(self.point)
            stubs.grant(self.counter, number, self.granted)
        for stub in usable:
            _process.patched.add(stub.site)
            stub.insert()


def _check_process() -> None:
    watchpoints = (gdb.BP_WATCHPOINT, gdb.BP_HARDWARE_WATCHPOINT, gdb.BP_READ_WATCHPOINT, gdb.BP_ACCESS_WATCHPOINT)
    if any(point.type in watchpoints and point.enabled for point in gdb.breakpoints()):
        raise Refusal("a watchpoint is set")
    for name in ("SIGSEGV", "SIGBUS", "SIGTRAP"):
        if not re.search(rf"\b{name} +Yes", gdb.execute(f"info signals {name}", to_string=True)):
            raise Refusal(f"{name} does not stop the rank")


def _guard_patches(locations: List[Tuple[int, str, int]]) -> None:
    global _follows_forks
    if not _follows_forks:
        gdb.execute("catch fork", to_string=True)
        number = int(gdb.convenience_variable("bpnum"))
        gdb.execute(f"condition {number} $_stopline_forked(0)", to_string=True)
        _follows_forks = True
    if not _process.alarms:
        _process.alarms = [_LoaderAlarm(address) for _, kind, address in locations if kind.startswith("shlib events")]
    for alarm in _process.alarms:
        alarm.enabled = True


def _patch(asker: _Meter) -> None:
    """The selected thread stands at a hit that gdb has dealt with."""
    here = gdb.newest_frame().pc()
    locations = [(int(number), kind, int(address, 16)) for number, kind, address in _LOCATION.findall(_listing())]
    usable: Dict[int, List[Stub]] = {}
    asker.hits, asker.wanted = 0, 2 * asker.wanted  # until a stop or a message shows that the traps are real
    asker.reason = "the rank cannot decide it at most hits"
    _check_process()
    for number, meter in _meters.items():
        for site, stub in meter.sites().items() if meter is asker or meter.compiled else ():
            try:
                if isinstance(stub, Refusal):
                    raise Refusal(str(stub))
                meter.check(stub, locations)
                usable.setdefault(number, []).append(stub)
            except Refusal as refusal:
                asker.reason = str(refusal) if meter is asker and site == here else asker.reason
    if not usable:
        return
    _guard_patches(locations)
    if any(stub.site == here for some in usable.values() for stub in some) and not ptrace.step(gdb.selected_thread()):
        return
    for number, some in usable.items():
        _meters[number].patch(some)


def _unpatch() -> Dict[int, Tuple[Stub, stubs.Stage]]:
    moved = stubs.withdraw(_process.stubs) if _process.stubs else {}
    _process.patched.clear()
    while _process.silenced:
        point, disabled = _process.silenced.pop()
        for location in point.locations if point.is_valid() else ():
            if not location.enabled and location.address not in disabled:
                location.enabled = True
    for meter in _meters.values():
        if meter.counter:
            _, ignored = stubs.collect(meter.counter)
            if ignored and meter.point.is_valid():
                breakpoints.set_hits_to_ignore(meter.point, meter.granted - ignored)
    for alarm in _process.alarms:
        alarm.enabled = False
    return moved


def _forget_process() -> None:
    global _process
    _process.stubs.clear()
    for meter in _meters.values():
        meter.compiled, meter.counter = {}, 0
    _unpatch()
    for alarm in _process.alarms:
        alarm.delete()
    _process = _Process()


def examine_stop(thread_number: int, reason: str, signal_name: str) -> str:
    """Returns "resume" if the stop was only for the patches, or "own" if such a stop has ended a step.

    It returns "paused" for the stop of stop_at_next_hit(), and for others "moved" if the thread was in a stub.
    """
    verdict = _examine(thread_number, reason, signal_name)
    return "resume" if verdict == "own" and _continued else verdict


def _examine(thread_number: int, reason: str, signal_name: str) -> str:
    global _asker
    asker, _asker = _asker, None
    # A silent stop names no thread.
    thread = next((one for one in gdb.selected_inferior().threads() if one.num == thread_number), gdb.selected_thread())
    if reason == "exec":
        _forget_process()
    if thread is None or reason == "exec":
        return ""
    thread.switch()
    own = thread.ptid[1]
    place = machine.place_of(own)
    if signal_name == "SIGSTOP" and place in _process.patched:
        # gdb would step over the breakpoint when the rank goes on. Let it stop again, after the jump.
        jumped = next(stub for stub in _process.stubs if stub.site == place and stub.is_inserted())
        machine.move(own, jumped.origin)
        stubs.refresh_gdb()
        os.kill(thread.ptid[0], signal.SIGSTOP)
        return "own"
    moved = _unpatch()
    _process.faulted |= {one for one, (_, stage) in moved.items()
                         if not stage.displaced and ptrace.pending_signal(one) in (signal.SIGSEGV, signal.SIGBUS)}
    if own in _process.faulted and signal_name in ("SIGSEGV", "SIGBUS"):
        _process.faulted.remove(own)
        gdb.execute("queue-signal 0", to_string=True)
        return "own"
    if signal_name == "SIGTRAP" and own in moved and place - moved[own][0].facts["trap"] in (0, len(machine.TRAP)):
        return "own"
    if asker is None or reason:
        return "moved" if own in moved or detours.leave(signal_name in ("SIGSEGV", "SIGBUS")) else ""
    if _pauses:
        return "paused"
    if isinstance(asker, _Meter):
        try:
            _patch(asker)
        except (Refusal, OSError, ValueError, RuntimeError) as error:
            asker.reason = str(error)
            _unpatch()
        stubs.refresh_gdb()
    return "own"


def _is_candidate(point: Any) -> bool:
    """Not the breakpoints for Python lines, which are in the library."""
    return (point.number > 0 and point.type == gdb.BP_BREAKPOINT and point.enabled
            and bool(point.condition or breakpoints.hits_to_ignore(point)[1])
            and not (point.location or "stopline").startswith(("stopline", "*stopline")))


def stop_at_next_hit() -> None:
    global _pauses
    _pauses = True


def before_resume(continues: bool) -> None:
    global _continues, _calls, _pauses
    _continues, _calls, _pauses = continues, 0, False
    candidates = {point.number: point for point in gdb.breakpoints() if _is_candidate(point)}
    for number in set(_meters) - set(candidates):
        _meters.pop(number).delete()
    for number, point in candidates.items():
        if number not in _meters:
            with contextlib.suppress(gdb.error, RuntimeError):
                _meters[number] = _Meter(point)
    for meter in _meters.values():
        meter.restart()


def before_unseen_resume() -> None:
    global _continues
    _continues = _continued


def on_fork(_zero: Any) -> int:
    """The condition of a catchpoint. gdb holds the child, which may be a checkpoint."""
    memory = stubs.Memory(ptrace.forked_child(gdb.selected_thread().ptid[1]))
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has been killed
        for stub in _process.stubs:
            stub.disable(memory)
    return 0


def _on_stop(_event: Any) -> None:
    global _continues, _continued
    _continues, _continued = False, _continues


def _on_call(event: Any) -> None:
    global _calls
    _calls += 1 if isinstance(event, gdb.InferiorCallPreEvent) else -1


gdb.events.stop.connect(_on_stop)
gdb.events.inferior_call.connect(_on_call)
