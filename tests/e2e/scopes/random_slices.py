"""Random programs for two ranks whose generator knows the statements on which the printed number depends.

Each statement is a loop in a function of its own. The generator runs them on sets of lines instead of numbers.
"""
import random
from dataclasses import dataclass

SIZE = 24
ARRAYS = "abcde"
STATEMENTS = 28


@dataclass(frozen=True)
class Slice:
    values: frozenset[int] = frozenset()  # the lines whose results have flowed into an element
    choices: frozenset[int] = frozenset()  # those that have set its indices and conditions

    def __or__(self, other):
        return Slice(self.values | other.values, self.choices | other.choices)


class SliceProgram:
    """A subclass supplies the texts. Both ranks run the same statements, so one set of slices serves both."""

    def __init__(self, seed):
        self.pick = random.Random(seed)
        self.lines = self.HEAD.splitlines()
        self.calls = []
        self.assignments = set()
        self.guarded_copies = set()
        self.slices = {}
        for number, array in enumerate(ARRAYS):
            line = self._loop(0, SIZE, f"{array}[i] = {number + 1}.25 + i")
            self.slices.update({(array, i): Slice(frozenset([line])) for i in range(SIZE)})
        self._set_map()
        self._set_flags()
        for _ in range(STATEMENTS):
            self.pick.choices([self._assign, self._set_map, self._set_flags], [10, 1, 1])[0]()
        (array, index), self.truth = max(self.pick.sample(list(self.slices.items()), 8),
                                         key=lambda item: len(item[1].values))
        self.calls.append(self.SEND.format(array, SIZE))
        for _ in range(2):  # these must not matter
            self._loop(0, SIZE, f"{self.pick.choice(ARRAYS)}[i] = got[i] + 1")
        self.lines += self.MAIN.format("\n".join(self.calls), index).splitlines()

    def _loop(self, first, end, text, condition=None):
        name = f"part{len(self.calls)}"
        self.calls.append(self.CALL.format(name))
        self.lines += self.LOOP.format(name, first, end).splitlines()
        self.lines.append(self.spell(f"    if ({condition}) {text}" if condition else f"    {text}"))
        line = len(self.lines)
        self.assignments.add(line)
        self.lines += self.END.splitlines()
        return line

    def _set_map(self):
        self.factor = self.pick.choice([5, 7, 11])
        self.map_line = self._loop(0, SIZE, f"map[i] = mod({self.factor} * i, {SIZE})")

    def _set_flags(self):
        self.period = self.pick.choice([2, 3, 4])
        self.flag_line = self._loop(0, SIZE, f"wet[i] = mod(i, {self.period})")

    def _assign(self):
        pick = self.pick
        subscripts = {"i": lambda i: i, "i + 2": lambda i: i + 2, f"{SIZE - 1} - i": lambda i: SIZE - 1 - i,
                      "map[i]": lambda i: self.factor * i % SIZE}
        target, *sources = pick.sample(ARRAYS, pick.randint(2, 3))
        reads = [(array, pick.choice(sorted(subscripts))) for array in sources]
        first, end, is_guarded = pick.randint(0, 6), pick.randint(14, SIZE - 2), pick.random() < 0.3
        terms = [pick.choice(["{}", "0.75 * {}", "sqrt({})", "log(2 + {})"]).format(f"{array}[{subscript}]")
                 for array, subscript in reads]
        line = self._loop(first, end, f"{target}[i] = {' + '.join(terms)}", "wet[i] > 0" if is_guarded else None)
        if is_guarded and terms == ["{}[{}]".format(*reads[0])]:
            self.guarded_copies.add(line)
        choices = [self.flag_line] * is_guarded + [self.map_line for _, one in reads if one == "map[i]"]
        for i in range(first, end):
            if not is_guarded or i % self.period > 0:
                self.slices[target, i] = Slice(frozenset([line]), frozenset(choices))
                for array, subscript in reads:
                    self.slices[target, i] |= self.slices[array, subscripts[subscript](i)]


class SlicesInC(SliceProgram):
    FILE = "slices.c"
    HEAD = ("#include <math.h>\n#include <mpi.h>\n#include <stdio.h>\n#define mod(a, b) ((a) % (b))\n"
            f"double {', '.join(f'{one}[{SIZE}]' for one in [*ARRAYS, 'got'])};\nint map[{SIZE}], wet[{SIZE}], zero;")
    LOOP = "void {}(void) {{\n#pragma omp parallel for\n  for (int i = {}; i < {} + zero; i++) {{"
    END, CALL = "  }\n}", "  {}(); MPI_Barrier(MPI_COMM_WORLD);"
    SEND = ("  MPI_Sendrecv({0}, {1}, MPI_DOUBLE, 1 - rank, 0, got, {1}, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, "
            "MPI_STATUS_IGNORE);")
    MAIN = ("int main(void) {{\n  int rank;\n  MPI_Init(0, 0);\n  MPI_Comm_rank(MPI_COMM_WORLD, &rank);\n{}\n"
            '  if (rank == 0) printf("result %.12e\\n", got[{}]);\n  MPI_Finalize();\n}}')

    @staticmethod
    def spell(text):
        return text + ";"


class SlicesInFortran(SliceProgram):
    FILE = "slices.f90"
    HEAD = (f"module parts\n  real(8), dimension(0:{SIZE - 1}) :: {', '.join(ARRAYS)}, got\n"
            f"  integer :: map(0:{SIZE - 1}), wet(0:{SIZE - 1}), zero = 0\ncontains")
    LOOP = "subroutine {}\n  !$omp parallel do\n  do i = {}, {} + zero - 1"
    END, CALL = "  end do\nend subroutine", "  call {}; call MPI_Barrier(MPI_COMM_WORLD, ierr)"
    SEND = ("  call MPI_Sendrecv({0}, {1}, MPI_REAL8, 1 - me, 0, got, {1}, MPI_REAL8, 1 - me, 0, MPI_COMM_WORLD, "
            "MPI_STATUS_IGNORE, ierr)")
    MAIN = ("end module\nprogram slices\n  use parts\n  include 'mpif.h'\n  call MPI_Init(ierr)\n"
            "  call MPI_Comm_rank(MPI_COMM_WORLD, me, ierr)\n{}\n  if (me == 0) print *, 'result', got({})\n"
            "  call MPI_Finalize(ierr)\nend program")

    @staticmethod
    def spell(text):
        return text.replace("[", "(").replace("]", ")")
