"""Makes a race-free OpenMP program and its settings from a seed. usage: random_program.py SEED

Each construct is a function of its own, whose argument `x` is the same under every schedule.
"""
import itertools
import random
import sys

SETTINGS = {
    "OMP_SCHEDULE": ["static,2", "dynamic", "monotonic:dynamic,3", "guided", "auto"],
    "OMP_MAX_ACTIVE_LEVELS": ["2"],
    "OMP_THREAD_LIMIT": ["64"],
    "OMP_STACKSIZE": ["256K"],
    "OMP_WAIT_POLICY": ["passive"],
    "GOMP_SPINCOUNT": ["0", "1000"],
    "KMP_BLOCKTIME": ["0", "1"],
    "KMP_ENABLE_TASK_THROTTLING": ["0"],
    "KMP_DETERMINISTIC_REDUCTION": ["true"],
    "KMP_DISP_NUM_BUFFERS": ["2", "3"],
    "KMP_TASKLOOP_MIN_TASKS": ["2"],
}
# Tasks are not logged with these.
UNLOGGED_SETTINGS = [("OMP_MAX_TASK_PRIORITY", "3"), ("OMP_CANCELLATION", "true")]


class Program:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.functions = []
        self.chains = itertools.count()
        self.optimisation = self.pick("-O0", "-O0", "-O2", "-O3")
        self.placement = self.pick((), (), ("-fno-pie", "-no-pie"))
        self.settings = {name: self.pick(*values) for name, values in SETTINGS.items() if self.random.random() < 0.3}
        self.settings["OMP_NUM_THREADS"] = str(self.random.randint(2, 8))
        self.logs_tasks = self.random.random() >= 0.1
        if not self.logs_tasks:
            self.settings.update([self.pick(*UNLOGGED_SETTINGS)])
        regions = "\n".join(self.region() for _ in range(self.random.randint(2, 3)))
        self.source = "\n".join(['#include "random_support.inc"', *self.functions,
                                 f"static void regions(word x) {{\n{regions}\n}}\n"])

    def pick(self, *choices):
        return self.random.choice(choices)

    def maybe(self, *clauses):
        return " ".join(clause for clause in clauses if self.random.random() < 0.25)

    def call(self, argument, *lines):
        """Defines a function with these lines, and returns its call. A line that starts with `omp ` is a pragma."""
        number = len(self.functions)
        body = "\n".join(f"#pragma {line}" if line.startswith("omp ") else f"    {line}" for line in lines)
        self.functions.append(f"static void f{number}(word x) {{\n{body}\n}}")
        return f"f{number}(mix({argument}, {number}));"

    def schedule(self):
        return "schedule(%s)" % self.pick("static", "static, 2", "dynamic", "dynamic", "dynamic, 3",
                                          "monotonic: dynamic", "guided", "runtime", "auto")

    def leaf(self, x):
        return self.pick(f"work({x});", f"work({x});", f"locked({self.random.randrange(4)}, {x});",
                         f"atomically({self.random.randrange(6)}, {x});")

    def own_work(self, x, depth):
        """Work of one thread or task."""
        if depth == 0:
            return self.leaf(x)
        kind = self.pick(self.tasks, self.tasks, self.awaited_tasks, self.group, self.graph, self.task_loop,
                         self.untied_task, self.message, self.nested_region, *([self.flood] if depth > 1 else []))
        return self.call(x, *kind(depth - 1))

    def task(self, clauses=""):
        condition = "UNTIED_IF" if "untied" in clauses else "if"
        return f"omp task {clauses} " + self.maybe(f"{condition}((x + i) % 3 != 0)", "final((x + i) % 4 == 0)",
                                                   "priority(i % 3)")

    def tasks(self, depth):
        return [f"for (int i = 0; i < {self.random.randint(1, 4)}; ++i) {{", self.task(self.maybe("untied")),
                self.own_work("x + i", depth), self.maybe("omp taskyield"), "}"]

    def flood(self, _depth):
        """More tasks than the runtimes defer."""
        return [f"for (int i = 0; i < {self.pick(150, 300, 600)}; ++i) {{", "omp task", "work(x + i);", "}"]

    def awaited_tasks(self, depth):
        return ["word out[3] = {0}, in[3] = {x};", "for (int i = 0; i < 3; ++i) {", "in[i] += i;",
                "omp task shared(out) firstprivate(in)",
                f"{{ {self.own_work('x + i', depth)} out[i] = mix_all(0, in, 3); }}", "}", "omp taskwait",
                "work(mix_all(0, out, 3));"]

    def group(self, depth):
        return ["word out[2] = {0};", "omp taskgroup", "for (int i = 0; i < 2; ++i) {", self.task("shared(out)"),
                self.task("shared(out)"), f"{{ {self.own_work('x + i', depth)} out[i] = x; }}", "}",
                "work(mix_all(0, out, 2));"]

    def graph(self, depth):
        return ["word c[CELLS] = {x}, sum = 0;", f"for (int i = 0; i < {self.random.randint(3, 7)}; ++i) {{",
                "const int from = mix(x, i) % 4, to = (from + 1 + i % 3) % 4;",
                self.task("shared(c) depend(in: c[from]) depend(inout: c[to])"),
                f"{{ {self.own_work('x + i', depth)} c[to] = mix(c[to], c[from]); }}",
                f"omp task shared(sum) depend({self.pick('inout', 'mutexinoutset')}: sum)", "work(x), sum += i;", "}",
                "omp taskwait", "work(mix_all(sum, c, CELLS));"]

    def task_loop(self, depth):
        size = self.pick("", "grainsize(2)", "num_tasks(3)", "num_tasks(100)")
        count = self.pick(1, 5, 7) if depth else self.pick(1, 9, 45)
        return ["word last = 0;",
                f"omp taskloop {size} {self.pick('nogroup', 'lastprivate(last)')} {self.maybe('if(x % 2)')}",
                f"for ({self.pick('int', 'long')} i = 3; i < {3 + 2 * count}; i += 2)",
                f"{{ {self.own_work('x + i', depth)} last = i; }}", "work(last);"]

    def untied_task(self, depth):
        return [f"omp task untied {self.maybe('UNTIED_IF(x % 2)')}", "{", self.leaf("x"), "omp taskyield",
                self.own_work("x", depth), "omp taskwait", self.leaf("x + 1"), "}"]

    def message(self, _depth):
        return ["word got = 0;", "omp critical(mpi)",
                "MPI_Sendrecv(&x, 8, MPI_BYTE, 0, 0, &got, 8, MPI_BYTE, 0, 0, MPI_COMM_SELF, MPI_STATUS_IGNORE);",
                "work(got + omp_in_final() + omp_get_max_threads());"]

    def nested_region(self, _depth):
        return ["if (x % 8 == 0) {", f"omp parallel for num_threads(2) {self.schedule()}",
                "for (int i = 0; i < 4; ++i) {", self.maybe("omp task"), self.leaf("x + i"), "}", "}"]

    def team_work(self):
        """Work that all threads of the team come to."""
        kind = self.pick(self.loop, self.loop, self.loops_without_wait, self.ordered_loop, self.reduction,
                         self.real_reduction, self.sections, self.single, self.single, self.copyprivate,
                         self.each_thread, self.barrier)
        return self.call("x", *kind())

    def loop(self):
        chain = f"chains[{next(self.chains)}]"
        # libomp 14 can lose the last value if threads steal chunks, also in a plain run.
        schedule = self.pick("static", "static, 2", "monotonic: dynamic", "monotonic: dynamic, 3", "monotonic: guided")
        return ["static word last;", f"omp for schedule({schedule}) lastprivate(last)",
                f"for ({self.pick('int', 'unsigned', 'long', 'word')} i = 0; i < 1 + x % 20; ++i)",
                f"{{ {self.own_work('x + i', self.pick(0, 1))} last = x + i; }}",
                f"omp single {self.maybe('nowait')}", f"{chain} += last;"]

    def loops_without_wait(self):
        return ["omp master", "usleep(1000);", f"for (int n = 0; n < {self.pick(2, 12)}; ++n) {{",
                f"omp for {self.schedule()} nowait", f"for (int i = 0; i < 20; ++i) {self.leaf('x + i')}", "}"]

    def ordered_loop(self):
        chain = f"chains[{next(self.chains)}]"
        return [f"omp for ordered {self.schedule()} {self.maybe('nowait')}", "for (int i = 0; i < 24; ++i) {",
                self.leaf("x + i"), f"if (i % {self.pick(1, 5)} == 0) {{", "omp ordered",
                f"{chain} = mix({chain}, x + i);", "}", "}"]

    def reduction(self):
        return ["static word sum, most;",
                f"omp for {self.schedule()} reduction(+: sum) {self.pick('', 'reduction(max: most)')}",
                f"for (int i = 0; i < 9; ++i) {{ {self.own_work('x + i', self.pick(0, 1))} sum += mix(x, i); }}",
                "work(sum);"]

    def real_reduction(self):
        """Only the rounding depends on the schedule."""
        real, operator = self.pick("float", "double"), self.pick("+", "+", "*")
        return [f"static {real} value = 1;", f"omp for {self.schedule()} reduction({operator}: value)",
                f"for (int i = 0; i < 17; ++i) {{ {self.leaf('x + i')} value {operator}= 1 + 1.0 / (3 + i); }}",
                "omp master", "rounding = mix(rounding, bits_of(value));"]

    def sections(self):
        parts = [line for i in range(3) for line in ("omp section", self.own_work(f"x + {i}", self.pick(0, 1)))]
        return [f"omp sections {self.maybe('nowait')}", "{", *parts, "}"]

    def single(self):
        return [self.pick("omp single", "omp single nowait", "omp master"), self.own_work("x", 2)]

    def copyprivate(self):
        return ["word table[CELLS] = {0};", "omp single copyprivate(table)", "{", "for (int i = 0; i < CELLS; ++i) {",
                "omp task shared(table)", "work(x), table[i] = x + i;", "}",
                self.own_work("x", 1), "}", "work(mix_all(0, table, CELLS));"]

    def each_thread(self):
        return [self.own_work("x + omp_get_thread_num()", 1)]

    def barrier(self):
        """All tasks have finished there."""
        return ["omp barrier", "omp master", f"chains[{next(self.chains)}] += exchange(result);", "omp barrier"]

    def region(self):
        threads = self.pick("", "", f"OTHER_TEAM({self.random.randint(1, 8)})")
        if self.random.random() < 0.15:
            return self.call("x", f"omp parallel for {threads} {self.schedule()}",
                             f"for (int i = 0; i < 12; ++i) {self.own_work('x + i', 1)}")
        work = [self.team_work() for _ in range(self.random.randint(2, 5))]
        return self.call("x", "word members = 0;",
                         f"omp parallel {threads} {self.pick('reduction(+: members)', 'firstprivate(members)')}",
                         "{", "++members;", *work, "}", "result += exchange(members);")


if __name__ == "__main__":
    program = Program(int(sys.argv[1]))
    print("//", program.optimisation, *program.placement,
          *(f"{name}={value}" for name, value in program.settings.items()))
    print(program.source)
