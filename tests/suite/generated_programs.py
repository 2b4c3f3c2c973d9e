"""Generates MPI programs from the ordinary constructs of C, C++, Fortran and Python.

Each program has a witness: the same statements without MPI and threads, with calls that log every visit, branch and
assigned value. The witness knows the lines from the generator, so its log is independent of any line table.
"""
import random
from dataclasses import dataclass, field

SIZE, STEPS, KERNELS = 12, 3, 3
LOG_VISIT, LOG_BRANCH, LOG_VALUE, LOG_STEP = range(4)


@dataclass
class Statement:
    file: str
    line: int
    kernel: str
    kind: str  # assignment, if, switch, loop or return
    operand: str = ""
    target: str = ""
    guard: tuple = ()  # the number of the nearest branch, and its outcomes that lead here
    is_parallel: bool = False


@dataclass
class Program:
    """Subclasses spell the constructs. `files` has the program's lines, and `witness` those of its witness."""
    seed: int
    openmp: bool = False
    files: dict = field(default_factory=dict)
    witness: list = field(default_factory=list)
    statements: list = field(default_factory=list)
    last_line: int = 0
    main = ""

    def __post_init__(self):
        self.random = random.Random(self.seed)
        self.file, self.kernel, self.is_parallel = self.main, "", False
        self.write_head()
        for number in range(KERNELS):
            self.kernel, self.is_parallel = f"kernel{number}", self.openmp and number == 1
            self.write_kernel(number)
        self.kernel, self.is_parallel = "", False
        self.write_main()

    def emit(self, text, witness=None):
        self.files.setdefault(self.file, []).append(text)
        self.witness.append(text if witness is None else witness)

    def declare(self, kind, **facts):
        """The statement on the next line."""
        self.statements.append(Statement(self.file, len(self.files.get(self.file, [])) + 1, self.kernel, kind,
                                         is_parallel=self.is_parallel, **facts))
        return len(self.statements) - 1

    def operands(self):
        return [self.element("a"), self.element("b"), "t", "gain"] + ([] if self.is_parallel else ["u", "s"])

    def assignment_text(self, target=None, operands=None):
        targets = [self.element("a"), self.element("b"), "t"] + ([] if self.is_parallel else ["u", "s"])
        first, second = self.random.sample(operands or self.operands(), 2)
        factors = [self.real(self.random.randint(9, 31) / 64) for _ in range(2)]
        formula = f"{factors[0]} * {first} + {factors[1]} * {self.call(second)} + {self.real(self.random.random())}"
        return target or self.random.choice(targets), formula, first

    def logged_assignment(self, number, target, formula):
        return f"{target} = {formula}; {self.log(number, LOG_VALUE, target)}"

    def assignment(self, guard, target=None, operands=None):
        self.assign(guard, *self.assignment_text(target, operands))

    def assign(self, guard, target, formula, operand):
        number = self.declare("assignment", operand=operand, target=target, guard=guard)
        self.emit(self.ended(f"{target} = {formula}"),
                  self.log(number, LOG_VISIT, operand) + self.logged_assignment(number, target, formula))

    def test(self, guard, target=""):
        """Declares an `if`, and logs its visit. Returns its number and its condition."""
        operand = self.random.choice(self.operands()[:3])
        condition = f"{operand} {self.random.choice('<>')} {self.real(self.random.uniform(0.8, 2.2))}"
        number = self.declare("if", operand=operand, target=target, guard=guard)
        self.witness.append(self.log(number, LOG_VISIT, operand) + self.log(number, LOG_BRANCH, self.flag(condition)))
        return number, condition

    def one_line_if(self, guard):
        target, formula, _ = self.assignment_text()
        number, condition = self.test(guard, target)
        self.emit(self.ended(f"if ({condition}) {target} = {formula}"),
                  f"{self.opening(condition)}\n{self.logged_assignment(number, target, formula)}\n{self.END_IF}")

    def if_block(self, guard, depth):
        number, condition = self.test(guard)
        self.emit(self.opening(condition))
        self.block((number, {1}), depth + 1)
        if self.random.random() < 0.6:
            self.emit(self.ELSE)
            self.block((number, {0}), depth + 1)
        self.emit(self.END_IF)

    def switch(self, guard, depth):
        modulus = self.random.choice([3, 8])  # the larger one gets a jump table
        cases = sorted(self.random.sample(range(modulus + 1), modulus - 1))
        number = self.declare("switch", operand="step", guard=guard)
        selector = self.remainder("i + step", modulus)
        self.witness.append(self.log(number, LOG_VISIT, "step") + self.log(number, LOG_BRANCH, selector))
        self.emit(self.SWITCH.format(selector))
        for case in [*cases, None]:
            self.emit(self.DEFAULT if case is None else self.CASE.format(case))
            self.block((number, set(range(modulus)) - set(cases) if case is None else {case}), depth + 2)
            if self.BREAK:
                self.emit(self.BREAK)
        self.emit(self.END_SWITCH)

    def block(self, guard, depth):
        for _ in range(1 if depth > 1 else 2):
            choice = self.random.random() if depth < 3 else 1
            if choice < 0.2:
                self.one_line_if(guard)
            elif choice < 0.35:
                self.if_block(guard, depth)
            else:
                self.assignment(guard)

    def included(self, guard):
        name = f"{self.kernel}.inc"
        self.emit(self.INCLUDE.format(name), "")
        self.file = name
        self.assignment(guard)
        self.assignment(guard)
        self.file = self.main

    def skip(self, guard):
        number, condition = self.test(guard)
        self.emit(self.ended(f"if ({condition}) {self.CONTINUE}"))
        return number, {0}

    def loop(self):
        if self.is_parallel:
            self.emit(self.PARALLEL, "")
        self.declare("loop")
        self.emit(self.LOOP)
        self.assignment((), "t", [self.element("a"), self.element("b"), "gain"])
        parts = [self.one_line_if, self.included, self.assignment, self.assignment, None,
                 lambda guard: self.if_block(guard, 0), lambda guard: self.switch(guard, 0)]
        self.random.shuffle(parts)
        guard = ()
        for part in parts:
            if part:
                part(guard)
            elif not self.is_parallel:
                guard = self.skip(guard)
        self.emit(self.END_LOOP)

    def fill_arrays(self):
        self.declare("loop")
        self.emit(self.LOOP)
        for name, factor in ("a", 0.25), ("b", 0.125):
            self.assign((), self.element(name), f"{self.real(factor)} * {self.remainder('5 * i + rank', 13)}", "rank")
        self.emit(self.END_LOOP)

    def call(self, operand):
        return operand


class C(Program):
    main, compiler, plain_compiler, options = "app.c", "mpicc", "cc", []
    ELSE, END_IF, END_SWITCH, END_LOOP = "} else {", "}", "}", "}"
    SWITCH, CASE, DEFAULT, BREAK, CONTINUE = "switch ({}) {{", "case {}:", "default:", "break;", "continue"
    INCLUDE, PARALLEL, LOOP = '#include "{}"', "#pragma omp parallel for private(t)", "for (i = 0; i < n; i++) {"

    def element(self, array, index="i"):
        return f"{array}[{index}]"

    def real(self, number):
        return f"{number:.6f}"

    def ended(self, text):
        return text + ";"

    def opening(self, condition):
        return f"if ({condition}) {{"

    def flag(self, condition):
        return f"({condition})"

    def remainder(self, value, modulus):
        return f"(({value}) % {modulus})"

    def log(self, number, kind, value):
        return f'printf("{number} {kind} %d %.17g\\n", i, (double){value}); '

    def write_head(self):
        self.emit("#include <mpi.h>", "#include <stdio.h>\n#include <stdlib.h>")
        self.emit(f"double a[{SIZE}], b[{SIZE}], total;")

    def heading(self, number):
        self.emit(f"__attribute__((noipa)) double {self.kernel}(int n, double* a, double* b, int step, double gain) {{")

    def write_kernel(self, number):
        self.heading(number)
        self.emit("int i = 0;")
        self.emit("double s = gain, t = gain, u = gain;")
        self.loop()
        self.emit("return s + u;")
        self.emit("}")

    def write_main(self):
        self.emit("int main(int argc, char** argv) {")
        self.emit(f"int i = 0, rank, n = {SIZE} * (argc > 0);")
        self.emit("MPI_Init(&argc, &argv);", "")
        self.emit("MPI_Comm_rank(MPI_COMM_WORLD, &rank);", "rank = atoi(argv[1]);")
        self.fill_arrays()
        self.emit(f"for (int step = 1; step <= {STEPS}; step++) {{")
        self.emit("MPI_Barrier(MPI_COMM_WORLD);", self.log(0, LOG_STEP, "step"))
        for number in range(KERNELS):
            self.emit(f"total += kernel{number}(n, a, b, step, 0.5 * step + rank);")
        self.emit("}")
        self.emit("MPI_Finalize();", "")
        self.last_line = len(self.files[self.main])
        self.emit("return total < 0;")
        self.emit("}")


class Cxx(C):
    """Two of its kernels are templates, and all have a lambda."""
    main, compiler, plain_compiler = "app.cpp", "mpicxx", "c++"
    options = ["-DOMPI_SKIP_MPICXX", "-DMPICH_SKIP_MPICXX"]

    def heading(self, number):
        if number == 0:
            super().heading(number)
        else:
            self.emit(f"template <class T> __attribute__((noipa)) T {self.kernel}(int n, T* a, T* b, int step, T gain)"
                      " {")
        self.emit("const auto blend = [gain](double x) {")
        number = self.declare("return", operand="x")
        self.emit("return 0.75 * x + 0.125 * gain;",
                  f"int i = 0; {self.log(number, LOG_VISIT, 'x')}return 0.75 * x + 0.125 * gain;")
        self.emit("};")

    def call(self, operand):
        return f"blend({operand})" if self.random.random() < 0.2 else operand


class Fortran(Program):
    main, compiler, plain_compiler = "app.f90", "mpifort", "gfortran"
    options = ["-fno-inline", "-ffree-line-length-none"]
    ELSE, END_IF, END_SWITCH, END_LOOP = "else", "end if", "end select", "end do"
    SWITCH, CASE, DEFAULT, BREAK, CONTINUE = "select case ({})", "case ({})", "case default", "", "cycle"
    INCLUDE, PARALLEL, LOOP = "include '{}'", "!$omp parallel do private(t)", "do i = 0, n - 1"

    def element(self, array, index="i"):
        return f"{array}({index})"

    def real(self, number):
        return f"{number:.6f}d0"

    def ended(self, text):
        return text

    def opening(self, condition):
        return f"if ({condition}) then"

    def flag(self, condition):
        return f"merge(1, 0, {condition})"

    def remainder(self, value, modulus):
        return f"mod({value}, {modulus})"

    def log(self, number, kind, value):
        return f"print '(3(i0, 1x), es25.17)', {number}, {kind}, i, dble({value}); "

    def write_head(self):
        for text in "module kernels", "implicit none", "contains":
            self.emit(text)

    def write_kernel(self, number):
        for text in (f"subroutine {self.kernel}(n, a, b, step, gain, total)", "integer :: n, step, i",
                     "real(8) :: a(0:n-1), b(0:n-1), gain, total, s, t, u", "s = gain; t = gain; u = gain"):
            self.emit(text)
        self.loop()
        self.emit("total = total + s + u")
        self.emit("end subroutine")

    def write_main(self):
        for text in "end module", "program main", "use kernels":
            self.emit(text)
        self.emit("use mpi", "")
        self.emit("implicit none")
        self.emit("integer :: i, n, rank, step, error")
        self.emit(f"real(8), save :: a(0:{SIZE - 1}), b(0:{SIZE - 1}), total = 0")
        self.emit("call MPI_Init(error)", "character(8) :: word; call get_command_argument(1, word)")
        self.emit("call MPI_Comm_rank(MPI_COMM_WORLD, rank, error)", "read (word, *) rank")
        self.emit(f"n = {SIZE} + min(rank, 0)")
        self.fill_arrays()
        self.emit(f"do step = 1, {STEPS}")
        self.emit("call MPI_Barrier(MPI_COMM_WORLD, error)", self.log(0, LOG_STEP, "step"))
        for number in range(KERNELS):
            self.emit(f"call kernel{number}(n, a, b, step, 0.5d0 * step + rank, total)")
        self.emit("end do")
        self.emit("call MPI_Finalize(error)", "")
        self.last_line = len(self.files[self.main])
        self.emit("end program")


class Python(C):
    """A comment closes each block, and the lines are indented at the end."""
    main, compiler = "app.py", None
    ELSE, END_IF, END_SWITCH, END_LOOP, BREAK = "else:", "# end", "# end", "# end", "# end"
    SWITCH, DEFAULT, LOOP = "match {}:", "case _:", "for i in range(n):"

    def __post_init__(self):
        self.openmp = False
        super().__post_init__()
        self.files[self.main] = self.indented(self.files[self.main])
        self.witness = self.indented("\n".join(self.witness).split("\n"))

    def indented(self, lines):
        depth, result = 0, []
        for line in lines:
            depth -= line in (self.END_IF, self.ELSE)
            result.append("    " * depth + line)
            depth += line.endswith(":")
        return result

    def ended(self, text):
        return text.replace(") ", "): ", 1) if text.startswith("if (") else text

    def opening(self, condition):
        return f"if {condition}:"

    def flag(self, condition):
        return f"int({condition})"

    def log(self, number, kind, value):
        return f"print({number}, {kind}, i, {value}); "

    def included(self, guard):
        self.assignment(guard)

    def call(self, operand):
        return f"blend({operand})" if self.random.random() < 0.2 else operand

    def write_head(self):
        self.emit("from mpi4py import MPI", "import sys")

    def write_kernel(self, number):
        self.emit(f"def {self.kernel}(n, a, b, step, gain):")
        self.emit("def blend(x):")
        returning = self.declare("return", operand="x")
        self.emit("return 0.75 * x + 0.125 * gain",
                  f"{self.log(returning, LOG_VISIT, 'x')}return 0.75 * x + 0.125 * gain")
        self.emit(self.END_IF)
        self.emit("s = t = u = gain")
        self.loop()
        self.emit("return s + u")
        self.emit(self.END_IF)

    def write_main(self):
        self.emit("rank = MPI.COMM_WORLD.rank", "rank = int(sys.argv[1])")
        self.emit(f"n, total, a, b = {SIZE}, 0, [None] * {SIZE}, [None] * {SIZE}")
        self.fill_arrays()
        self.emit(f"for step in range(1, {STEPS + 1}):")
        self.emit("MPI.COMM_WORLD.Barrier()", self.log(0, LOG_STEP, "step"))
        for number in range(KERNELS):
            self.emit(f"total += kernel{number}(n, a, b, step, 0.5 * step + rank)")
        self.emit(self.END_LOOP)
        self.emit("MPI.Finalize()", "")
        self.last_line = len(self.files[self.main])


LANGUAGES = {"c": C, "cxx": Cxx, "fortran": Fortran, "python": Python}
