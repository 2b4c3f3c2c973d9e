"""Random loops that compilers vectorise and unroll. Each seed gives one kernel, and one program holds many kernels.

All arrays start at index 0, and no two input elements are equal. So the generator knows the line and the operands of
each result, and the visits of each line.
"""
import random
from dataclasses import dataclass

SIZE = 160
BASES = {"a": 1.25, "b": 3.25, "c": 5.25}
# The subscripts in C. `map` is a permutation.
SUBSCRIPTS = {"i": lambda i: i, "i + 1": lambda i: i + 1, "i + 3": lambda i: i + 3, "2 * i": lambda i: 2 * i,
              "90 - i": lambda i: 90 - i, "map[i]": lambda i: 7 * i % SIZE}
CONDITIONS = {"wet[i] == 1": lambda i: i % 3 == 1, "wet[i] > 0": lambda i: i % 3 > 0,
              "level[i] > 0.5": lambda i: i % 2 == 1}
FUNCTIONS = ("sqrt", "log", "exp", "sin")
INPUTS = "a, b, c, level, map, wet"


def value_of(array, index):
    return BASES[array] + index / 128


@dataclass
class Assignment:
    text: str
    target: str  # its subscript
    reads: list[tuple[str, str]]  # arrays with their subscripts
    visits: list[int]  # the values of the counter
    line: int = 0

    def element(self, i):
        return SUBSCRIPTS[self.target](i)

    def operands(self, i):
        return {(array, SUBSCRIPTS[subscript](i)) for array, subscript in self.reads}


class Kernel:
    """`body` has texts and assignments. A loop with a constant count unrolls, and one with a call stays scalar."""

    def __init__(self, seed):
        self.seed = seed
        self.random = pick = random.Random(seed)
        self.is_constant = pick.random() < 0.3
        self.count = pick.randint(3, 6) if self.is_constant else pick.randint(35, 75)
        self.calls = pick.random() < 0.25
        self.condition = pick.choice(sorted(CONDITIONS)) if pick.random() < 0.45 else None
        self._target = pick.choices(["i", "2 * i", "map[i]"], [8, 1, 1])[0]
        taken = [i for i in range(self.count) if not self.condition or CONDITIONS[self.condition](i)]
        self.assignments = [self._assignment(taken)]
        if self.condition and pick.random() < 0.7:
            self.assignments.append(self._assignment([i for i in range(self.count) if i not in taken]))

    def _assignment(self, visits):
        pick = self.random
        reads = [(array, pick.choices(list(SUBSCRIPTS), [8, 2, 1, 1, 1, 3])[0])
                 for array in pick.sample(sorted(BASES), pick.randint(2, 3))]
        text = ""
        for array, subscript in reads:
            form = pick.choices(["{}", "3 * {}", pick.choice(FUNCTIONS) + "({})"], [7, 1, 2])[0]
            text += f" {pick.choice('+-*/')} " * bool(text) + form.format(f"{array}[{subscript}]")
        return Assignment(f"o[{self._target}] = {text}", self._target, reads, visits)


class LoopProgram:
    """A subclass supplies the texts. `end` is the location after all kernels."""

    def __init__(self, seeds):
        self.kernels = [Kernel(seed) for seed in seeds]
        self.file = "kernels" + self.SUFFIX
        lines = []
        for kernel in self.kernels:
            for one in self._kernel(kernel):
                if isinstance(one, Assignment):
                    one.line, one = len(lines) + 1, f"      {one.text}{self.TERMINATOR}"
                lines.append(self.spell(one))
        main = self._main()
        self.end = f"main{self.SUFFIX}:{len(main) - 1}"
        self.files = {self.file: lines, "main" + self.SUFFIX: main}

    def _kernel(self, kernel):
        first, *others = kernel.assignments
        body = [first, *([self.ELSE, *others] if others else [])]
        if kernel.condition:
            body = [self.IF.format(kernel.condition), *body, self.END_IF]
        head = self.HEAD.format(seed=kernel.seed, count=kernel.count if kernel.is_constant else "n")
        return [*head.splitlines(), *body, *[self.CALL] * kernel.calls, *self.TAIL.splitlines()]

    def write(self, folder):
        folder.mkdir()
        for name, lines in self.files.items():
            (folder / name).write_text("".join(text + "\n" for text in lines))
        return list(self.files)


class LoopsInC(LoopProgram):
    SUFFIX, TERMINATOR = ".c", ";"
    SIGNATURE = ("void kernel{seed}(int n, double *restrict o, const double *a, const double *b, const double *c, "
                 "const double *level, const int *map, const int *wet)")
    HEAD = "#include <math.h>\n#include <unistd.h>\n" + SIGNATURE + " {{\n  for (int i = 0; i < {count}; i++) {{"
    IF, ELSE, END_IF, CALL, TAIL = "    if ({}) {{", "    } else {", "    }", "    getuid();", "  }\n}"

    @staticmethod
    def spell(text):
        return text

    def _main(self):
        return ["#include <mpi.h>", f"double a[{SIZE}], b[{SIZE}], c[{SIZE}], level[{SIZE}];",
                f"int map[{SIZE}], wet[{SIZE}];",
                *(f"double out{one.seed}[{SIZE}]; {self.SIGNATURE.format(seed=one.seed)};" for one in self.kernels),
                "int main(int argc, char **argv) {", "  MPI_Init(&argc, &argv);",
                f"  for (int i = 0; i < {SIZE}; i++) {{",
                *(f"    {array}[i] = {base} + i / 128.0;" for array, base in BASES.items()),
                f"    level[i] = i % 2, map[i] = 7 * i % {SIZE}, wet[i] = i % 3;", "  }",
                "  MPI_Barrier(MPI_COMM_WORLD);",
                *(text for one in self.kernels for text in (
                    f"  kernel{one.seed}({one.count - 1} + argc, out{one.seed}, {INPUTS});",
                    f"  MPI_Bcast(out{one.seed}, 0, MPI_DOUBLE, 0, MPI_COMM_WORLD);")),
                "  MPI_Finalize();", "}"]


class LoopsInFortran(LoopProgram):
    SUFFIX, TERMINATOR = ".f90", ""
    HEAD = (f"subroutine kernel{{seed}}(n, o, {INPUTS})\n  real(8), dimension(0:{SIZE - 1}) :: o, a, b, c, level\n"
            f"  integer :: n, i, map(0:{SIZE - 1}), wet(0:{SIZE - 1}), user\n  do i = 0, {{count}} - 1")
    IF, ELSE, END_IF, CALL = "    if ({}) then", "    else", "    end if", "    call MPI_Get_version(user, user, user)"
    TAIL = "  end do\nend subroutine"

    @staticmethod
    def spell(text):
        return text.replace("[", "(").replace("]", ")")

    def _main(self):
        return ["module fields", f"  real(8), dimension(0:{SIZE - 1}) :: a, b, c, level",
                f"  integer, dimension(0:{SIZE - 1}) :: map, wet",
                *(f"  real(8) :: out{one.seed}(0:{SIZE - 1})" for one in self.kernels), "end module",
                "program loops", "  use fields", "  include 'mpif.h'", "  call MPI_Init(ierr)",
                f"  do i = 0, {SIZE - 1}",
                *(f"    {array}(i) = {base}d0 + i / 128d0" for array, base in BASES.items()),
                f"    level(i) = mod(i, 2); map(i) = mod(7 * i, {SIZE}); wet(i) = mod(i, 3)", "  end do",
                "  call MPI_Barrier(MPI_COMM_WORLD, ierr)",
                *(text for one in self.kernels for text in (
                    f"  call kernel{one.seed}({one.count} + command_argument_count(), out{one.seed}, {INPUTS})",
                    f"  call MPI_Bcast(out{one.seed}, 0, MPI_REAL8, 0, MPI_COMM_WORLD, ierr)")),
                "  call MPI_Finalize(ierr)", "end program"]
