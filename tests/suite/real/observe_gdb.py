"""Runs in plain gdb on an unoptimised rank. It notes the numbers at the visits of some lines, or the writes to cells.

The file WITNESS_TASKS has the tasks, and gets their results; see witnesses.py.
"""
import itertools
import json
import os
import sys
import traceback
from pathlib import Path

import gdb

MOST_WRITES = 3000
MOST_STOPS = 4000  # of all threads at a line


def number_of(value):
    if value.type.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        value = value.referenced_value()
    kind = value.type.strip_typedefs()
    if kind.code not in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_FLT) or kind.sizeof not in (4, 8):
        raise gdb.error("no number")
    return value, float(value) if kind.code == gdb.TYPE_CODE_FLT else int(value)


def evaluate(text):
    try:
        return number_of(gdb.parse_and_eval(text))
    except (gdb.error, RuntimeError):
        return None, None


def function_block(address):
    block = gdb.block_for_pc(address)
    while not block.superblock.is_static:
        block = block.superblock
    return block


class Tick(gdb.Function):
    """$tick() has another value at each call."""
    numbers = itertools.count()

    def invoke(self):
        return next(self.numbers)


class Hook(gdb.Breakpoint):
    """Stops the program only when its action returns true."""

    def __init__(self, location, action, *kinds):
        super().__init__(location, *kinds)
        self.action = action

    def stop(self):
        try:
            return bool(self.action())
        except Exception:  # gdb would go on, and the truth would lack this hit
            traceback.print_exc()
            os._exit(1)


class TimeLoop:
    """Counts the passes of the time loop at the first statement of its body."""

    def __init__(self):
        location, _, first = os.environ.get("WITNESS_TIME_LOOP", "").rpartition("=")
        self.step, self.first = None, int(first or 0)
        self.hook = Hook(location, self.begin_pass) if location else None

    def begin_pass(self):
        self.step = self.first if self.step is None else self.step + 1


class Line:
    loop = None

    def __init__(self, task):
        self.task, self.hooks, self.is_done = task, [], False
        self.calls, self.stops, self.open_targets = 0, 0, {}
        task["visits"] = {}
        location = f"{task['file']}:{task['line']}"
        try:
            places = gdb.decode_line(location)[1]
        except gdb.error:
            return
        if all(one.pc and one.line == task["line"] for one in places):  # gdb moves the others
            self.start(location, places)

    def start(self, location, places):
        self.hooks.append(Hook(location, self.visit))
        for place in places if self.task["target"] else ():
            end = place.pc
            while self.task["first"] <= gdb.find_pc_line(end).line <= self.task["last"]:
                end = gdb.find_pc_line(end).last + 1
            self.hooks += [Hook(f"*{end}", self.complete), Hook(f"*{function_block(place.pc).start}", self.enter)]

    def enter(self):
        self.calls += 1
        self.is_done = self.calls > MOST_STOPS
        return self.is_done

    def visit(self):
        thread = gdb.selected_thread().num
        visits = self.task["visits"].setdefault(str(thread - 1), [])
        self.stops += 1
        if len(visits) < self.task["most"]:
            values = {text: evaluate(text) for text in self.task["operands"]}
            visits.append({"call": self.calls, "step": self.loop.step,
                           "numbers": {text: one[1] for text, one in values.items()}})
            if self.task["target"]:
                target = evaluate(self.task["target"])[0]
                self.open_targets[thread] = visits[-1], None if target is None else target.address
            if thread == 1 and len(visits) == self.task["visit"]:
                self.task["cells"] = {text: [int(value.address), value.type.sizeof, isinstance(number, float)]
                                      for text, (value, number) in values.items()
                                      if value is not None and value.address is not None}
            return False
        in_team = "._omp_fn." in (gdb.selected_frame().name() or "") or len(self.task["visits"]) > 1
        team = int(os.environ.get("OMP_NUM_THREADS", "1")) if in_team else 1
        full = sum(len(one) == self.task["most"] for one in self.task["visits"].values())
        self.is_done = full >= team or self.stops > MOST_STOPS
        return self.is_done

    def complete(self):
        visit, address = self.open_targets.pop(gdb.selected_thread().num, (None, None))
        if address is not None:
            visit["assigned"] = number_of(address.dereference())[1]


class Cell(Line):
    """Its writes are those since its allocation, up to one visit of the line."""

    def start(self, location, _):
        self.writes, self.seen = [], 0
        self.address, size, is_real = self.task["cell"]
        self.kind = gdb.lookup_type({(4, True): "float", (8, True): "double", (4, False): "int", (8, False): "long"}[
            size, is_real])
        # The expression changes each time, so gdb also reports a write of the same value.
        watched = f"*({'int' if size == 4 else 'long'}*){self.address} * 0 + $tick()"
        # A write just before the visit shares its stop, at which gdb calls the older hook first.
        self.hooks = [Hook(watched, self.write, gdb.BP_WATCHPOINT, gdb.WP_WRITE), Hook(location, self.visit)]
        # A software watchpoint would take hours, so such a place gets no writes and is drawn again.
        while self.hooks and self.hooks[0].type != gdb.BP_HARDWARE_WATCHPOINT:
            self.hooks.pop().delete()

    def visit(self):
        self.seen += gdb.selected_thread().num == 1
        if self.seen == self.task["visit"]:
            value, number = evaluate(self.task["operands"][0])
            is_same = value is not None and int(value.address) == self.address
            if is_same and self.writes and self.writes[-1]["number"] == number:
                self.task["writes"] = self.writes
            self.is_done = True
        return self.is_done

    def write(self):
        lines, libraries, frame = [], [], gdb.newest_frame()
        while frame is not None and frame.pc() != 0:
            place = gdb.find_pc_line(frame.pc() - 1)
            if frame.name() in ("malloc", "realloc"):
                self.is_done = frame.name() == "realloc"  # the earlier writes were to another address
                return self.is_done
            if place.symtab is not None and not gdb.solib_name(frame.pc()):
                if not place.symtab.fullname().startswith("/usr/"):  # the headers of the standard library
                    lines.append([Path(place.symtab.filename).name, place.line])
            elif not lines:
                libraries.append(gdb.solib_name(frame.pc()) or "")
            frame = frame.older()
        try:
            stored = gdb.selected_inferior().read_memory(self.address, self.kind.sizeof)
            number = number_of(gdb.Value(stored, self.kind))
        except gdb.error:
            return False
        if libraries and self.writes and self.writes[-1]["lines"] == lines and self.writes[-1]["by_library"]:
            self.writes.pop()  # one call can store a value in parts
        self.writes.append({"number": number[1], "lines": lines, "by_library": bool(libraries),
                            "by_mpi": any("mpi" in one for one in libraries), "step": self.loop.step})
        self.stops += 1
        self.is_done = self.stops > MOST_WRITES
        return self.is_done


def main():
    exchange = Path(os.environ["WITNESS_TASKS"])
    tasks = json.loads(exchange.read_text())
    sys.path.append("/usr/share/gcc/python")
    import libstdcxx.v6  # its methods index vectors without a call
    libstdcxx.v6.register_libstdcxx_printers(None)
    for command in ("set may-call-functions off", "set auto-solib-add off", "set breakpoint always-inserted on",
                    "set print thread-events off", "break main", "run", "delete", "sharedlibrary libc.so",
                    "sharedlibrary witness_heap", "set language c"):
        gdb.execute(command)
    if any("cell" in one for one in tasks):  # gdb unwinds only the libraries whose symbols it has read
        gdb.execute("set auto-solib-add on")
        gdb.execute("sharedlibrary")
    Tick("tick")
    Line.loop = TimeLoop()  # gdb calls the older hook first
    observers = [(Cell if "cell" in one else Line)(one) for one in tasks]
    gdb.execute("set language auto")
    while gdb.selected_inferior().pid:
        gdb.execute("continue", to_string=True)
        for observer in observers:
            while observer.is_done and observer.hooks:
                observer.hooks.pop().delete()
    for task in tasks:
        task["last_step"] = Line.loop.step
        for write in task.get("writes", []):  # the last pass has no known end
            write["step"] = write["step"] if write["step"] != Line.loop.step else None
    exchange.write_text(json.dumps(tasks))


main()
