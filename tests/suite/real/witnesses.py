"""Learns what the ranks of a real program do, without Stopline and without the line table of the questioned build.

A task names a line: `file`, `line`, the `first` and `last` line of its statement, its `operands` and its `target`.
A witness adds the first `most` `visits` of each thread, and the `cells` of the operands at the main thread's `visit`.
"""
import json
import os
import re
import subprocess
import tempfile
from collections import Counter, defaultdict
from pathlib import Path
from typing import List, NamedTuple

HERE = Path(__file__).resolve().parent
PATIENCE = 400
WATCHPOINTS = 4


class LineFacts(NamedTuple):
    count: int
    branches: List[int]
    function: str
    calls: int  # of all functions with that name
    own_calls: int  # of the instances of this one


def preload_library(folder, name, *words):
    library = folder / f"witness_{name}.so"
    subprocess.run(["cc", "-shared", "-fPIC", *words, "-o", library], cwd=HERE, check=True, timeout=PATIENCE)
    return library


class Witness:
    """Its methods take and return a list for each rank."""

    def __init__(self, options, folder):
        self.options, self.folder, self.runs = options, folder, 0

    def launch(self, commands):
        words = [word for command in commands for word in (":", "-n", "1", "env", *command, *self.options.job[1:])]
        self.runs += 1
        job = subprocess.run(["mpirun", "--timeout", str(PATIENCE), *map(str, words[1:])], stdin=subprocess.DEVNULL,
                             env={**os.environ, "WITNESS_FILLING": str(1 + self.runs % 2),
                                  "WITNESS_TIME_LOOP": self.options.time_loop},
                             capture_output=True, text=True, errors="replace", timeout=2 * PATIENCE, check=False)
        if job.returncode != 0:
            raise RuntimeError(f"A run of the witness has failed:\n{job.stdout[-500:]}{job.stderr[-4000:]}")

    def exchange(self, tasks):
        files = [self.folder / f"tasks{rank}" for rank in range(self.options.ranks)]
        for file, own in zip(files, tasks):
            file.write_text(json.dumps(own))
        self.launch([[f"WITNESS_TASKS={file}", *self.observer()] for file in files])
        return [json.loads(file.read_text()) for file in files]

    def lines(self):
        """The facts by file and line, for the lines that ran equally often in two runs."""
        return [{place: facts for place, facts in first.items() if second.get(place) == facts}
                for first, second in zip(self.count(), self.count())]


class CompiledWitness(Witness):
    def __init__(self, options, folder):
        super().__init__(options, folder)
        for library, *words in ("init", "exit_at.c", "-DAT_INIT"), ("finalize", "exit_at.c"), ("heap", "own_heap.c"):
            preload_library(folder, library, *words)

    def preloaded(self, library):
        return f"LD_PRELOAD={self.folder}/witness_{library}.so"

    def observer(self):
        return ["gdb", "-nx", "-batch", "-ex", f"set environment {self.preloaded('heap')}", "-x",
                HERE / "observe_gdb.py", "--args", self.options.unoptimised]

    def count(self):
        """A line that has run before MPI_Init is left out, since the questions begin there."""
        with tempfile.TemporaryDirectory(dir=self.folder) as name:
            early, *ranks = (Path(name, str(one)) for one in range(self.options.ranks + 1))
            subprocess.run(["env", f"GCOV_PREFIX={early}", self.preloaded("init"), self.options.coverage,
                            *self.options.job[1:]], stdout=subprocess.DEVNULL, check=True, timeout=PATIENCE)
            self.launch([[f"GCOV_PREFIX={one}", self.preloaded("finalize"), self.options.coverage]
                         for one in ranks])
            before = {place for place, facts in self.read_counts(early).items() if facts.count}
            return [{place: facts for place, facts in self.read_counts(one).items() if place not in before}
                    for one in ranks]

    def read_counts(self, prefix):
        counts, branches, functions, calls = Counter(), defaultdict(Counter), {}, Counter()
        heads, own_calls = {}, Counter()
        for data in prefix.rglob("*.gcda"):
            data.with_suffix(".gcno").symlink_to("/" / data.relative_to(prefix).with_suffix(".gcno"))
            report = json.loads(subprocess.check_output(["gcov", "-b", "--json-format", "--stdout", data],
                                                        timeout=PATIENCE, stderr=subprocess.DEVNULL))
            for file in report["files"]:
                path = os.path.normpath(Path(report["current_working_directory"], file["file"]))
                if not path.startswith(self.options.sources):
                    continue
                names = {one["name"]: plain_name(one["demangled_name"]) for one in file["functions"]}
                starts = {one["name"]: (path, one["start_line"]) for one in file["functions"]}
                for function in file["functions"]:
                    calls[names[function["name"]]] += function["execution_count"]
                    own_calls[starts[function["name"]]] += function["execution_count"]
                for line in file["lines"]:
                    place = path, line["line_number"]
                    counts[place] += line["count"]
                    branches[place].update(dict(enumerate(one["count"] for one in line["branches"])))
                    functions[place] = names.get(line.get("function_name"), "")
                    heads[place] = starts.get(line.get("function_name"))
        return {place: LineFacts(count, list(branches[place].values()), functions[place], calls[functions[place]],
                                 own_calls[heads[place]])
                for place, count in counts.items()}

    def writes(self, tasks):
        """For each task, the writes to its first operand before its visit, or None."""
        found = [[] for _ in tasks]
        for start in range(0, max(map(len, tasks)), WATCHPOINTS):
            batch = [[{**one, "cell": one["cells"][one["operands"][0]]} for one in own[start:start + WATCHPOINTS]]
                     for own in tasks]
            for own, results in zip(found, self.exchange(batch)):
                own += [one.get("writes") for one in results]
        return found


class PythonWitness(Witness):
    def observer(self):
        return [f"WITNESS_SOURCES={self.options.sources}", self.options.job[0], "-B", HERE / "observe_python.py"]

    def count(self):
        return [{(one["file"], one["line"]): LineFacts(one["count"], one["branches"], one["function"], one["calls"],
                                                       one["calls"])
                 for one in lines} for lines in self.exchange([[]] * self.options.ranks)]

    def writes(self, tasks):
        return [[one["cells"][one["operands"][0]] for one in own] for own in tasks]


def plain_name(name):
    """Without scopes, parameters, template arguments and the decorations of Fortran."""
    while (shorter := re.sub(r"<[^<>]*>|\([^()]*\)( const)?|\[abi:\w+\]", "", name)) != name:
        name = shorter
    return re.sub(r"^.*(::| |_MOD_)|_$|\.\d+$", "", name.strip())
