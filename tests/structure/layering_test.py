"""Rejects includes that go against the dependencies declared in CMake, or that do not start at the repository root.

In `replay`, includes point down REPLAY_ORDER, and its three programs include none of each other. The test also rejects
cycles between folders, even if each consists of several components.

In the preload library it also rejects references at link level that go upwards. PRELOAD_FILE lists the library's
folders from the bottom up, and then in each line a folder and its object files.

usage: layering_test.py ROOT COMPONENTS_FILE PRELOAD_FILE
"""
import graphlib
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
ROWS = [line.split() for line in Path(sys.argv[2]).read_text().splitlines() if line]
FOLDER = {row[0]: row[1] for row in ROWS}
USES = {row[1]: [FOLDER[name] for name in row[2:] if name in FOLDER] for row in ROWS}
TOP_LEVEL = ["tracelib", "gdbmi", "replay", "viewer", "app"]
REPLAY_ORDER = ["protocol", "agent", "seeker", "model", "debugger", "analyses"]
# Only their own files may include the headers of these programs.
SEPARATE_PROGRAMS = ["agent", "seeker"]
SESSION = Path("replay/debugger/session")
ANALYSES_SESSION = Path("replay/analyses/session")
ASSEMBLY = Path("replay/analyses/assembly")
PRELOAD = Path("tracelib/preload")
PRELOAD_FOLDERS, *PRELOAD_OBJECTS = [line.split(";") for line in Path(sys.argv[3]).read_text().splitlines()]
SESSION_PUBLIC = ["api", "inspect", "language", "over_time", "steps"]
SESSION_OWNERS = ["app/main.cpp", "app/window/window_main.cpp"]
# The API's headers include these for their types. A client that used them would go around the session.
PROCESS_HEADERS = ["replay/debugger/job/rank_table.h", "replay/debugger/job/rank_process.h",
                   "replay/debugger/job/clients/seek_client.h"]


def is_private_to_session(header):
    if header.is_relative_to(ASSEMBLY):
        return True
    return any(header.is_relative_to(folder) and header.relative_to(folder).parts[0] not in SESSION_PUBLIC
               for folder in (SESSION, ANALYSES_SESSION))


def keeps_replay_order(source, header):
    if header.parts[0] != "replay" or source.parts[:2] == header.parts[:2]:
        return True
    if header.parts[1] in SEPARATE_PROGRAMS:
        return False
    if source.parts[0] != "replay":
        return True
    return REPLAY_ORDER.index(header.parts[1]) < REPLAY_ORDER.index(source.parts[1])


def reachable(folder):
    return {folder}.union(*map(reachable, USES[folder]))


def component(path):
    """The declared folder that builds the file: its own, or the one that groups it."""
    return next((str(folder) for folder in path.parents if str(folder) in USES), None)


def allowed_in_preload(source, header):
    if not source.is_relative_to(PRELOAD):
        return False
    user, used = (str(path.parent.relative_to(PRELOAD)) for path in (source, header))
    if user == "runtime_watch":  # a library of its own
        return used == "base"
    return {user, used} <= set(PRELOAD_FOLDERS) and PRELOAD_FOLDERS.index(used) <= PRELOAD_FOLDERS.index(user)


def readelf(option, files):
    return subprocess.run(["readelf", "--wide", option, *files], check=True, capture_output=True, text=True).stdout


def symbols(files):
    """The global names that the object files use, define, and export in place of another library's."""
    rows = re.findall(r"(?:GLOBAL|WEAK|UNIQUE) +(\w+) +(\w+) (\S+)$", readelf("--syms", files), re.MULTILINE)
    defined = {name for _, section, name in rows if section != "UND"}
    interposed = {name for visibility, _, name in rows
                  if name in defined and visibility == "DEFAULT" and not re.match("stopline|_Z.*St", name)}
    return {name for _, _, name in rows} - defined, defined - interposed, interposed


def allowed(source, header):
    source, header = Path(source), Path(header)
    if header.parts[0] not in TOP_LEVEL or ".." in header.parts:
        return False
    if TOP_LEVEL.index(header.parts[0]) > TOP_LEVEL.index(source.parts[0]):
        return False
    if not keeps_replay_order(source, header):
        return False
    if header.is_relative_to(PRELOAD):
        return allowed_in_preload(source, header)
    if header.is_relative_to("tracelib/machine"):
        # The headers of the interface lie beside the ports, and only machine.h may include a port's.
        return header.parent == Path("tracelib/machine") or source == Path("tracelib/machine/machine.h")
    in_explain = source.is_relative_to("replay/analyses/explain")
    if in_explain and (str(header) in PROCESS_HEADERS or is_private_to_session(header)):
        return False
    if source.parts[0] == "app" and is_private_to_session(header):
        return str(source) in SESSION_OWNERS and header.name == "session.h"
    # Outside replay/, a folder declares just its dependencies within its own top-level folder.
    declared = component(source) and source.parts[0] in ("replay", header.parts[0])
    return not declared or component(header) in reachable(component(source))


def includes():
    """Pairs of a source and a header of ours that it includes."""
    sources = [path for top in TOP_LEVEL for path in (ROOT / top).rglob("*") if path.suffix in (".h", ".cpp")]
    return [(path.relative_to(ROOT), header) for path in sources
            for header in re.findall(r'^#include "([^"]+\.(?:h|def))"', path.read_text(), re.MULTILINE)]


def folder_for_cycles(path):
    parts = Path(path).parent.parts
    is_divided = parts[0] == "replay" and parts[1] in ("model", "debugger", "analyses")
    return "/".join(parts[:3 if is_divided else 2])


def folders_in_cycle(pairs):
    """The folders, such as app/cli or replay/debugger/job, of one cycle of includes."""
    graph = graphlib.TopologicalSorter()
    for pair in pairs:
        user, used = map(folder_for_cycles, pair)
        if user != used:
            graph.add(user, used)
    try:
        graph.prepare()
    except graphlib.CycleError as error:
        return set(error.args[1])
    return set()


class Layering(unittest.TestCase):
    def test_rule(self):
        self.assertTrue(allowed("replay/debugger/session/a.cpp", "replay/model/timeline/b.h"))
        for header in ("replay/debugger/session/b.h", "gdbmi/gdb/b.h", "app/cli/b.h", "b.h", "../races/b.h"):
            self.assertFalse(allowed("replay/model/timeline/a.cpp", header), header)

    def test_front_ends_see_only_the_interfaces(self):
        self.assertTrue(allowed("app/panels/a.cpp", "replay/debugger/session/api/b.h"))
        self.assertTrue(allowed("app/main.cpp", "replay/analyses/assembly/session.h"))
        for header in ("replay/analyses/assembly/session.h", "replay/debugger/session/stops/b.h"):
            self.assertFalse(allowed("app/panels/a.cpp", header), header)

    def test_explain_sees_only_the_interfaces(self):
        self.assertTrue(allowed("replay/analyses/explain/plans/a.cpp", "replay/debugger/session/api/b.h"))
        for header in ("replay/analyses/assembly/session.h", "replay/debugger/session/search/b.h", *PROCESS_HEADERS):
            self.assertFalse(allowed("replay/analyses/explain/plans/a.cpp", header), header)
        used = {folder.name for folder in map(Path, reachable("replay/analyses/explain"))
                if folder.is_relative_to(SESSION)}
        self.assertLessEqual(used, set(SESSION_PUBLIC))

    def test_order_in_replay(self):
        def keeps(user, used):
            return keeps_replay_order(Path(user, "a.cpp"), Path(used, "b.h"))
        self.assertEqual({path.name for path in ROOT.glob("replay/*") if path.is_dir()}, set(REPLAY_ORDER))
        for program in ("replay/debugger", "replay/agent", "replay/seeker"):
            self.assertTrue(keeps(program, "replay/protocol"))
            for other in {"replay/debugger", "replay/agent", "replay/seeker", "replay/analyses"} - {program}:
                self.assertFalse(keeps(program, other), (program, other))
        self.assertTrue(keeps("replay/analyses", "replay/debugger"))
        self.assertFalse(keeps("replay/model", "replay/debugger"))
        self.assertFalse(keeps("app/cli", "replay/agent"))

    def test_debugger_links_no_analysis(self):
        self.assertEqual([folder for folder in reachable(str(SESSION)) if folder.startswith("replay/analyses")], [])

    def test_every_replay_folder_is_a_component(self):
        sources = [path.relative_to(ROOT) for path in ROOT.glob("replay/**/*.cpp")]
        in_libraries = [path for path in sources if path.parent.name != "main" and path.parts[1] != "agent"]
        self.assertEqual([path for path in in_libraries if not component(path)], [])

    def test_rule_in_preload(self):
        source = "tracelib/preload/features/files/a.cpp"
        for header in ("preload/base", "preload/features/files", "preload/features/loader"):
            self.assertTrue(allowed(source, f"tracelib/{header}/b.h"), header)
        for header in ("preload/features/inputs", "preload/entry/libc", "preload", "machine/x86_64"):
            self.assertFalse(allowed(source, f"tracelib/{header}/b.h"), header)
        self.assertFalse(allowed("replay/agent/a.cpp", "tracelib/preload/base/b.h"))

    def test_every_preload_source_is_in_a_layer(self):
        folders = {str(path.parent.relative_to(ROOT / PRELOAD)) for path in (ROOT / PRELOAD).rglob("*")
                   if path.suffix in (".h", ".cpp", ".S", ".inc", ".py")}
        self.assertEqual(folders, {*PRELOAD_FOLDERS, "runtime_watch"})

    def test_preload_links_downwards(self):
        units = [(PRELOAD_FOLDERS.index(folder), *symbols(files)) for folder, *files in PRELOAD_OBJECTS]
        lowest = {name: level for level, _, defined, _ in sorted(units, key=lambda unit: -unit[0]) for name in defined}
        self.assertEqual(PRELOAD_FOLDERS[lowest["stoplineThread"]], "base")
        self.assertEqual([f"{PRELOAD_FOLDERS[level]} uses {name}" for level, used, _, _ in units for name in used
                          if lowest.get(name, level) > level], [])
        interposing = {PRELOAD_FOLDERS[level] for level, _, _, interposed in units if interposed}
        self.assertEqual(interposing, {"entry/mpi", "entry/libc"})

    def test_preload_has_one_constructor(self):
        tables = [(folder, int(size, 16) // 8) for folder, *files in PRELOAD_OBJECTS
                  for size in re.findall(r"INIT_ARRAY +\w+ \w+ (\w+)", readelf("--sections", files))]
        self.assertEqual(set(tables), {("entry/libc", 1)})

    def test_rule_for_cycles(self):
        pairs = [("replay/a/x.cpp", "replay/a/x.h"), ("replay/a/x.h", "replay/b/x.h"), ("replay/b/x.h", "replay/c/x.h")]
        self.assertEqual(folders_in_cycle(pairs), set())
        pairs.append(("replay/c/upper/x.cpp", "replay/a/lower/x.h"))
        self.assertEqual(folders_in_cycle(pairs), {"replay/a", "replay/b", "replay/c"})

    def test_folders_form_no_cycle(self):
        self.assertEqual(folders_in_cycle(includes()), set())

    def test_includes(self):
        pairs = includes()
        self.assertTrue(pairs)
        wrong = [f"{source} includes {header}" for source, header in pairs if not allowed(source, header)]
        self.assertFalse(wrong, "\n" + "\n".join(wrong))

    def test_lint_exemptions_name_existing_files(self):
        names = (ROOT / ".ci/lint-exempt.txt").read_text().splitlines()
        self.assertEqual([name for name in names if not name.startswith("#") and not (ROOT / name).exists()], [])


unittest.main(argv=sys.argv[:1])
