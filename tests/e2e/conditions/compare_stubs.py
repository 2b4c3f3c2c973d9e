"""Runs in gdb. Compares the stubs of random conditions with gdb's answers, at each line that is marked SITE."""
import contextlib
import json
import random
from pathlib import Path

import gdb

from stopline_gdb.machine import ptrace
from stopline_gdb.machine import stub_frame as machine
from stopline_gdb.patching import stubs
from stopline_gdb.patching.compiling import compile_stubs
from stopline_gdb.machine.processor import VECTOR_SET

C_VALUES = """k u big x f i sum seen cell->small cell->port cell->weight cell->colour GREEN cell->history[i]
    cell[0].history[u%3] cell->next->weight (cell->next==0) grid[u%4][1] grid[1][k]""".split()
FORTRAN_VALUES = """k n big x f i total flag p%tag p%path(2) p%path(k) shaped(i,2) shaped(k,1) plain(i,1) plain(2,k)
    field(i,2) field(k,3) abs(x) abs(k) mod(k,3) x**2 k**2""".split()
NUMBERS = "0 1 2 3 7 255 2147483647 5000000000 0.1 2.5 1e300 16777217".split()


class Conditions:
    def __init__(self, seed, fortran, values):
        self.random, self.fortran, self.values = random.Random(seed), fortran, values

    def number(self, depth):
        kind = self.random.random()
        if depth == 0 or kind < 0.4:
            return self.random.choice(self.values if self.random.random() < 0.75 else NUMBERS)
        if kind < 0.5:
            return f"(-{self.number(depth - 1)})"
        operator = self.random.choice("+-*/" if self.fortran else "++--**//%")
        return self.bracket(f"{self.number(depth - 1)} {operator} {self.number(depth - 1)}")

    def bracket(self, text):
        return f"({text})" if self.random.random() < 0.6 else text

    def truth(self, depth):
        kind = self.random.random()
        both, either, opposite, differs = (".and.", ".or.", ".not.", "/=") if self.fortran else ("&&", "||", "!", "!=")
        if depth == 0 or kind < 0.5:
            return f"{self.number(2)} {self.random.choice(['<', '<=', '>', '>=', '==', differs])} {self.number(1)}"
        if kind < 0.6:
            return opposite + self.bracket(self.truth(depth - 1))
        return self.bracket(f"{self.truth(depth - 1)} {self.random.choice([both, either])} {self.truth(depth - 1)}")


def holds(text):
    """gdb can fail in an operand that a logical operator skips. It then gets the operands one by one."""
    try:
        return bool(gdb.parse_and_eval(text))
    except gdb.error:
        text = text.strip()
        outside = [i for i in range(len(text)) if text.count("(", 0, i) == text.count(")", 0, i)]
        for operator in ("||", ".or.", "&&", ".and."):
            for i in outside:
                if text.startswith(operator, i):
                    left, right = text[:i], text[i + len(operator):]
                    return holds(left) or holds(right) if operator in ("||", ".or.") else holds(left) and holds(right)
        for prefix in ("(", "!(", ".not.("):
            if text.startswith(prefix) and outside[-1] < len(prefix):
                return holds(text[len(prefix):-1]) == (prefix == "(")
        raise


def gdb_answer(text):
    try:
        return "true" if holds(text) else "false"
    except gdb.error:
        return "error"


def registers(thread):
    words = ptrace.general_registers(thread)
    words[15], words[18] = 0, words[18] & 0xcd5  # without orig_rax, and the flags of tracing
    state = ptrace.register_set(thread, VECTOR_SET)
    return words.tobytes(), state[:464] + state[576:]


def run_stub(stub, steps):
    """Takes the thread out after some steps, or at the end, and compares its registers. True if it has passed."""
    thread, memory = gdb.selected_thread(), stubs.Memory()
    number = thread.ptid[1]
    before = registers(number)
    end = next(stage.begin for stage in stub.stages if stage.displaced)
    machine.move(number, stub.origin)
    if steps is None:
        original = memory.read(end, 1)
        memory.write(end, machine.TRAP)
        ptrace._run_to_trap(thread.ptid[0], number)
        memory.write(end, original)
        if machine.place_of(number) == end + 1:
            machine.move(number, end)
    for _ in range(steps or 0):
        if machine.place_of(number) in (end, stub.facts["trap"]) or not ptrace.step(thread):
            break
    passed = machine.place_of(number) == end
    machine.leave(number, stub.stage_at(machine.place_of(number)), memory.read)
    # A single step makes pushf store the trap flag.
    words = ptrace.general_registers(number)
    words[18] &= ~0x100
    ptrace.set_register_set(number, ptrace.GENERAL_SET, words.tobytes())
    assert registers(number) == before, f"registers differ: {stub.facts}"
    return passed


def compare(source, seed, count, extra_values):
    fortran = source.endswith("f90")
    lines = [number for number, text in enumerate(Path(source).read_text().splitlines(), 1) if " SITE" in text]
    for line in lines:
        gdb.Breakpoint(f"{Path(source).name}:{line}")
    gdb.execute("run", to_string=True)
    chance, compiled = random.Random(seed), {}
    tally = {"true": 0, "false": 0, "error": 0, "needless": 0}
    missed, valid = [], set()
    for _ in range(150):
        site = gdb.newest_frame().pc()
        if site not in compiled:
            values = [one for one in (FORTRAN_VALUES if fortran else C_VALUES) + extra_values
                      if gdb_answer(one) != "error" or "next" in one or "k" in one[1:]]
            maker = Conditions(f"{seed} {len(compiled)}", fortran, values)
            texts = [maker.truth(2) for _ in range(count)]
            compiled[site] = [(text, compile_stubs(text, [site], 0)[0]) for text in texts]
        for text, stub in compiled[site]:
            if isinstance(stub, stubs.Stub):
                expected = gdb_answer(text)
                if chance.random() < 0.1:
                    run_stub(stub, chance.randrange(80))
                passed = run_stub(stub, None)
                tally[expected] += 1
                tally["needless"] += expected == "false" and not passed
                with contextlib.suppress(gdb.error):
                    bool(gdb.parse_and_eval(text))
                    valid.add((site, text))
                if expected != "false" and passed:
                    missed.append((site, text, f"is {expected} at line {gdb.newest_frame().find_sal().line}"))
        stubs.refresh_gdb()
        gdb.execute("continue", to_string=True)
    # gdb rejects some conditions at every hit, such as arithmetic on a logical. They stop before they are compiled.
    tally["missed"] = [f"{text} {answer}" for site, text, answer in missed if (site, text) in valid]
    tally["refused"] = sorted({str(stub) for some in compiled.values() for _, stub in some
                               if isinstance(stub, stubs.Refusal)})
    print("tally", json.dumps(tally))
