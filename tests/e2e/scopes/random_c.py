"""Random C and C++: statics in several files, hidden names, namespaces, `using`, classes, lambdas and OpenMP."""
from random_program import NAMES, ROUNDS, SITES, RandomProgram, Undescribed

# The declarator, its initialiser and an element. They take the name and a value.
KINDS = [("int {0}", "{1}", "{0}"), ("long {0}", "{1}", "{0}"), ("double {0}", "{1}", "{0}"),
         ("int {0}[2][3]", "{{{{1}}, {{2, 3, {1}}}}}", "{0}[1][2]"), ("struct cell {0}", "{{1, {1}}}", "{0}.n")]
# A global with one of the other names would replace a function that MPI calls.
GLOBAL_NAMES = "step y0 gamma rank size n dt".split()


class RandomC(RandomProgram):
    """A scope maps each name to an expression that reads a number of it."""
    COMPILERS = "gcc", "mpicc"
    SUFFIX = "c"
    ASSIGN = "{} = {};"
    BARRIER = "MPI_Barrier(MPI_COMM_WORLD);"
    NOTE = "note({}, {}, {});"
    AND, OR = "&&", "||"

    def __init__(self, seed):
        super().__init__(seed)
        self.header = self.files["shared.h"] = [
            "@M#define OMPI_SKIP_MPICXX", "@M#include <mpi.h>", "struct cell { int dt, n; };",
            "extern volatile int turn;", "extern double outcome;", "void note(int site, int number, double value);",
            "static inline double added(double n, double dt) {", "double step = n + dt;", "return step;", "}"]
        self.definitions = ["volatile int turn;", "double outcome;"]
        self.globals = self.externals(GLOBAL_NAMES)
        self.prepare()
        for number in range(SITES):
            if number % 2 == 0:
                lines, statics = self.variables(set(NAMES) - set(self.globals), 4, "static ")
                lines = self.files[f"part{number}.{self.SUFFIX}"] = ['#include "shared.h"', *self.private(lines)]
            self.header.append(f"void work{number}(int);")
            lines += self.function(number, self.globals | statics)
        self.files[f"main.{self.SUFFIX}"] = [
            '#include "shared.h"', *self.definitions, "void note(int site, int number, double value) {",
            r'@L__builtin_printf("%d %d %d %f\n", site, number, turn, value);', "}", "int main(void) {",
            "@MMPI_Init(0, 0);",
            *(f"for (turn = 1; turn <= {ROUNDS}; turn = turn + 1) work{one}({self.number()} + turn);"
              for one in range(SITES)), "@MMPI_Finalize();", "}"]

    def sum_of(self, operands):
        """With optimisation, the site can begin with the code of a function that has its own `n` and `dt`."""
        is_call = len(operands) == 2 and len(self.sites) == 2
        return "added({}, {})".format(*operands) if is_call else super().sum_of(operands)

    def prepare(self):
        """Adds further declarations to the header."""

    def private(self, statics):
        return statics

    def externals(self, names, prefix=""):
        scope = {}
        for name in self.some(names, 4):
            declarator, value, element = self.random.choice(KINDS)
            self.header.append(f"extern {declarator.format(name)};")
            self.definitions.append(f"{declarator} = {value};".format(prefix + name, self.number()))
            scope[name] = element.format(name)
        return scope

    def variables(self, names, most, storage=None):
        lines, scope = [], {}
        for name in self.some(names, most):
            declarator, value, element = self.random.choice(KINDS)
            prefix = "static " * self.chance(0.2) if storage is None else storage
            lines.append(f"{prefix}{declarator} = {value};".format(name, f"{self.number()}" + " + turn" * (not prefix)))
            scope[name] = element.format(name)
        return lines, scope

    def wrappers(self):
        return [(["{"], ["}"]), (["for (int once = turn; once == turn; ++once) {"], ["}"]),
                (["#pragma omp parallel num_threads(2)", "#pragma omp master", "{"], ["}"])]

    def body(self, scope, argument, qualified=()):
        """Beside the site, variables that are out of scope or not yet declared have the same names."""
        def used(lines, names):
            return [*lines, *(self.NOTE.format(-1, 0, text) for text in names.values())]

        outer_lines, outer = self.variables(set(NAMES) - {argument}, 2)
        opening, closing = self.random.choice(self.wrappers())
        inner_lines, inner = self.variables(NAMES, 2)
        for lines, names in [(outer_lines, outer), (inner_lines, inner)] * ("omp" in opening[0]):
            # Only the symbol table has the statics of a region, and it can have several of one name.
            names.update({name: Undescribed(text) for line, (name, text) in zip(lines, names.items())
                          if line.startswith("static")})
        visible = [*filter(None, (scope | {argument: argument} | outer | inner).values()), *qualified]
        return [*outer_lines, *opening, *inner_lines, "{", *used(*self.variables(NAMES, 2)), "}",
                *self.site(visible, visible), *used(*self.variables(set(NAMES) - set(inner), 2)), *closing]

    def function(self, number, scope):
        argument = self.random.choice(NAMES)
        return [f"static void inner{number}(int {argument}) {{", *self.body(scope, argument), "}",
                *self.caller(number, f"inner{number}")]

    def caller(self, number, callee):
        argument = self.random.choice(NAMES)
        return [f"void work{number}(int {argument}) {{", f"{callee}({argument} + 7);", f"note(-1, 0, {argument});", "}"]


class RandomCxx(RandomC):
    COMPILERS = "g++", "mpicxx"
    SUFFIX = "cpp"

    def prepare(self):
        self.spaces = {}
        for space in ("a", "a::b", "c"):
            self.header.append(f"namespace {space} {{")
            self.spaces[space] = self.externals(NAMES, f"{space}::")
            self.header.append("}")

    def private(self, statics):
        return ["namespace {", *statics, "}"] if self.chance(0.5) else statics

    def wrappers(self):
        return [*super().wrappers(), (["[&] {"], ["}();"])]

    def function(self, number, scope):
        qualified = [f"::{text}" for text in self.some(scope.values(), 1)]
        qualified += [f"c::{text}" for text in self.some(self.spaces["c"].values(), 1)]
        first, argument = [], self.random.choice(NAMES)
        if self.chance(0.4):  # a name that is also global becomes ambiguous
            first.append("using namespace c;")
            scope = scope | {name: None if name in scope else text for name, text in self.spaces["c"].items()}
        space = self.random.choice(["a", "a::b", "d"])
        scope = scope | self.spaces.get(space[0], {}) | self.spaces.get(space, {})
        lines, head, callee = [], f"inner{number}", f"{space}::inner{number}"
        if self.chance(0.5):
            inherited_lines, inherited = self.variables(NAMES, 2, "")
            shared_lines, shared = self.variables(NAMES, 2, "static inline ")
            shared = {name: Undescribed(text) for name, text in shared.items()}  # if it is never used
            lines = [f"struct Base{number} {{", *inherited_lines, "};",
                     f"struct Own{number} : Base{number} {{", *shared_lines, "void run(int);", "};"]
            scope, head, callee = scope | inherited | shared, f"Own{number}::run", f"{space}::Own{number}().run"
        for name in self.some(set(self.spaces["c"]) - {argument}, 1):
            first.append(f"using c::{name};")
            scope = scope | {name: self.spaces["c"][name]}
        return [f"namespace {space} {{", *lines, f"void {head}(int {argument}) {{", *first, "{",
                *self.body(scope, argument, qualified), "}", "}", "}", *self.caller(number, callee)]
