"""The relocatable archive. The argument names one test. `archive` builds it for the others."""
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from debian_system import DebianSystem
from old_system import HOME, SYSROOT, TOOLS, OldSystem
from support import BUILD, HERE, PROGRAMS, ROOT, Case
from toolchains import CACHE, need_micromamba, toolchain
from x_display import Display

GLIBC_FILES = {"libc.so.6", "libdl.so.2", "libpthread.so.0", "librt.so.1", "ld-linux-x86-64.so.2"}
INSTALLED = HOME / "my tools"
DEMOS = ROOT / "resources/demo"


def archive():
    return max(ROOT.glob("build/bundle/stopline-*.tar.gz"), key=lambda path: path.stat().st_mtime)


class Tests(Case):
    def unpack(self):
        prefix = self.folder / "my tools"
        prefix.mkdir()
        self.call("tar", "xf", archive(), "-C", prefix, "--strip-components=1")
        self.stopline = prefix / "bin/stopline"
        return prefix

    def exports(self, library):
        """(address, name, version) of each symbol."""
        return re.findall(r"(?m)^(\w+) [TWi] ([^@\n]+)(.*)", self.call("nm", "-D", "--defined-only", library))

    def test_archive(self):
        need_micromamba()
        # The licences come from micromamba's cache, which must outlast this test as the tools do.
        self.call("env", "-u", "XDG_DATA_HOME", ROOT / "resources/packaging/bundle/make-bundle", seconds=3400)
        prefix = self.unpack()
        files = {path: path.read_bytes() for path in prefix.rglob("*") if path.is_file()}
        self.assertEqual([path for path, content in files.items() if bytes(CACHE) in content], [])
        binaries = [path for path, content in files.items() if content.startswith(b"\x7fELF")]
        headers = {path.name: self.call("readelf", "-dVW", path) for path in binaries}
        for name, text in headers.items():
            self.assertLessEqual(max(map(int, re.findall(r"Name: GLIBC_2\.(\d+)", text)), default=0), 28, name)
            self.assertNotRegex(text, r"GLIBC_(PRIVATE|ABI)|RUNPATH|rpath: \[(?!\$ORIGIN)", name)
        preloaded = sorted(name for name in headers if name.startswith("libstopline"))
        self.assertEqual(preloaded, ["libstopline-checks.so", "libstopline-gdb.so", "libstopline-jobs.so",
                                     "libstopline-mpi-mpich.so", "libstopline-mpi-openmpi.so",
                                     "libstopline-mpi-openmpi5.so"])
        for name in preloaded:
            self.assertLessEqual(set(re.findall(r"Shared library: \[(.*)\]", headers[name])), GLIBC_FILES, name)
            self.assertNotIn("RPATH", headers[name])
        licences = prefix / "share/doc/stopline/third-party"
        self.assertIn("GNU GENERAL PUBLIC LICENSE", (licences / "qscintilla/LICENSE").read_text())
        for package in ("gdb", "python", "qt6-main", "openssl", "readline", "elfutils", "xxhash", "hdf5", "libnetcdf",
                        "font-ttf-source-code-pro"):
            self.assertIn(f"| {package} |", (licences / "README.md").read_text())
            self.assertNotEqual({path.name for path in (licences / package).iterdir()}, {"recipe"}, package)
        self.check_interposed_functions(prefix / "lib/stopline/libstopline-mpi-openmpi.so")

    def check_interposed_functions(self, module):
        """The old headers hide no function, and each one with an outdated first version is looked up by version."""
        ours, usual = ({name for _, name, _ in self.exports(path) if "mpi" not in name.lower()}
                       for path in (module, BUILD / "bin" / module.name))
        self.assertEqual(ours, usual)
        table = (ROOT / "tracelib/machine/x86_64/inlines.h").read_text()
        for library in GLIBC_FILES:
            symbols = self.exports(SYSROOT / "lib64" / library)
            first = {name: address for address, name, version in symbols if version == "@GLIBC_2.2.5"}
            for address, name, version in symbols:
                if name in ours and version.startswith("@@") and first.get(name, address) != address:
                    self.assertIn(f'{{"{name.removesuffix("64")}", "{version[2:]}"}}', table)

    def test_beside_other_software(self):
        """This system's MPIs, and modules that have loaded another Python and another Qt."""
        prefix = self.unpack()
        self.build_solver("mpicc.openmpi", self.folder)
        for name in ("libQt6Core.so.6", "libdw.so.1", "libmpfr.so.6", "libicuuc.so.78"):
            (self.folder / name).write_text("not a library")
        self.environment.update(PYTHONHOME="/absent", PYTHONPATH=str(self.folder), LD_LIBRARY_PATH=str(self.folder))
        (self.folder / "json.py").write_text("raise ImportError")
        self.expect_solver_breakpoint("-n", 1, "./app")
        for launcher, ring in (("mpirun.openmpi", "demo/ring"), ("mpirun.mpich", "tests/programs_mpich/ring")):
            printed = self.script("run; wait exited; show 1; rollback; expect checkpoints 1 contains in the past; "
                                  "gdb 1 python print(open(f'/proc/{gdb.selected_inferior().pid}/maps').read())",
                                  launcher, "-n", 2, BUILD / ring)
            self.assertEqual(set(re.findall(rf"{prefix}/lib/stopline/(\w+-\w+|\w+)", printed)), {"libstopline-mpi"})
        launch = (shutil.which("mpirun"), "-n", 1)
        plain = set(self.call(*launch, "env").splitlines())
        self.call(self.stopline, "record", *launch, "sh", "-c", 'env > variables; exec "$0"', BUILD / "demo/ring")
        added = set((self.folder / "variables").read_text().splitlines()) - plain
        self.assertEqual([entry for entry in added if re.match(f"LD_L|QT|PY|.*{prefix}", entry)], [])
        plugins = next(Path("/usr/lib").glob("*/qt6/plugins"))
        with Display() as display:
            self.environment.update(DISPLAY=display.name, QT_QPA_PLATFORM="wayland", QT_PLUGIN_PATH=str(plugins),
                                    QT_QPA_PLATFORM_PLUGIN_PATH=str(plugins / "platforms"))
            mapped = self.call(self.stopline, "--session-script", "-", *launch, BUILD / "demo/ring",
                               stdin="shell cat /proc/$PPID/maps\n")
        self.assertIn(f"{prefix}/lib/stopline/plugins/platforms/libqxcb.so", mapped)
        self.assertNotIn(str(plugins), mapped)

    def test_options_without_values(self):
        """The bundle's Qt warns of more than the system's, so both must print the same."""
        self.unpack()
        for arguments in (("record", "--help"), ("help", "--man"), ("check", "--memory", "--help")):
            self.assertEqual(self.call(self.stopline, *arguments), self.call(BUILD / "bin/stopline", *arguments))

    def test_explain(self):
        self.unpack()
        printed = self.call(self.stopline, "explain", "mpirun.openmpi", "-n", 4, BUILD / "demo/rows", code=1)
        self.assertIn("At this branch, rank 0 turns away from the MPI_Send that rank 1 expects.\n"
                      "  1. either [0] rows.c:34  turns away, with i = 4, middle = 4\n", printed)

    def test_editor(self):
        """The test of `stopline dap` that includes a picture of the diagram."""
        self.unpack()
        self.environment.update(STOPLINE_TEST_PROGRAM=str(self.stopline), TEST_LAUNCHER="mpirun.openmpi")
        self.call(sys.executable, "-B", HERE.parent / "dap/protocol_test.py", "Tests.test_deadlock")

    def test_remote_display(self):
        """The bundle's Qt is much newer than the system's."""
        self.unpack()
        self.environment.update(STOPLINE_TEST_PROGRAM=str(self.stopline))
        self.call(sys.executable, "-B", HERE / "remote_display_test.py", seconds=1200)

    def old_system(self, mpi, *visible):
        """The user unpacks the bundle."""
        self.mpi = toolchain(mpi)
        self.system = OldSystem(self.folder / "root", self.mpi, *visible)
        self.unpack_inside()

    def unpack_inside(self):
        shutil.copy(archive(), self.system.home / "bundle.tar.gz")
        self.inside("mkdir", INSTALLED)
        self.inside("tar", "xf", "bundle.tar.gz", "-C", INSTALLED, "--strip-components=1")
        self.system.path.append(INSTALLED / "bin")

    def inside(self, *command, code=0, stdin="", seconds=600, **environment):
        return self.call(*self.system.command(*command, **environment), code=code, stdin=stdin, seconds=seconds)

    def script_inside(self, verbs, *job):
        return self.inside("stopline", "--batch", "-", *job, stdin=verbs.replace("; ", "\n") + "\n")

    def compiler(self, name):
        library = self.mpi / "lib"
        return [TOOLS / "bin" / name, f"-I{self.mpi}/include", "-pthread", "-Wl,--no-as-needed", f"-L{library}",
                f"-Wl,-rpath,{library}", "-lmpi", "-lm", "-lrt"]

    def compile(self, source):
        """Outside, because the system has no compiler."""
        shutil.copy(source, self.system.home)
        compiler = self.compiler("g++" if source.suffix == ".cpp" else "gcc")
        subprocess.run([*compiler, "-g", source.name, "-o", source.stem,
                        f"-ffile-prefix-map={self.system.home}={HOME}"], cwd=self.system.home, check=True, timeout=300)

    def check_minimal_root(self, mpi):
        self.old_system(mpi)
        self.assertEqual(self.inside("sh", "-c", "id -un; type -p gdb python3 cc gcc; true"), "user\n")
        for source in (DEMOS / "rows.c", DEMOS / "nan_through_halo.c", PROGRAMS / "libc_calls.c"):
            self.compile(source)
        self.assertIn("0 problems found.", self.inside("stopline", "doctor", "-n", 2, "./rows"))
        for rewind in ("checkpoint", "rerun"):
            self.script_inside("run; wait events 0 29; wait events 1 11; wait events 2 11; wait events 3 11; pause; "
                               "point 0 7 after; stopline future; go; expect print middle rank 0 = 4; focus 0; "
                               "rollback; expect place 0 before 7; expect where 0 rows.c:36",
                               "--rewind", rewind, "-n", 4, "./rows", 8, 8)
        printed = self.script_inside('run; wait exited; goto-output "u = nan"; origin u[1] rank 0; '
                                     "operand auto within 400; expect where 3 nan_through_halo.c:12",
                                     "-n", 4, "./nan_through_halo")
        self.assertNotRegex(printed, "warning:|locale")
        self.assertRegex(self.inside("stopline", "check", "-n", 4, "./rows", 8, 8, code=1), r"error: Deadlock")
        stop = (PROGRAMS / "libc_calls.c").read_text().partition("STOP")[0].count("\n") + 1
        self.script_inside(f"break libc_calls.c:{stop} if step == 2; run; wait; rollback; expect print step = 1; "
                           "delete all; continue; wait exited; expect output contains glibc 2.28",
                           "--rewind", "rerun", "-n", 1, "./libc_calls")
        self.assertEqual((self.system.home / "steps").read_text(), "0\n1\n2\n3\n")

    def test_minimal_root_mpich(self):
        self.check_minimal_root("mpich42")

    def test_minimal_root_openmpi(self):
        self.check_minimal_root("openmpi5")

    def check_debian(self, suite, glibc):
        """With the release's own compiler and MPICH."""
        self.system = DebianSystem(self.folder / "home", suite)
        self.unpack_inside()
        self.assertEqual(self.inside("getconf", "GNU_LIBC_VERSION"), f"glibc {glibc}\n")
        for name in ("ring", "rows", "seasons"):
            shutil.copy(DEMOS / f"{name}.c", self.system.home)
            self.inside("mpicc", "-g", f"{name}.c", "-lm", "-o", name)
        self.assertRegex(self.inside("stopline", "doctor", "-n", 2, "./ring"), r"(?s)ok +preloading:.*\n0 problems")
        self.script_inside("run; wait events 0 29; wait events 1 11; wait events 2 11; wait events 3 11; pause; "
                           "point 0 7 after; stopline future; go; expect print middle rank 0 = 4; focus 0; "
                           "rollback; expect place 0 before 7; expect where 0 rows.c:36", "-n", 4, "./rows", 8, 8)
        self.assertIn("no findings", self.inside("stopline", "check", "-n", 2, "./ring"))
        self.assertIn("error: Deadlock", self.inside("stopline", "check", "-n", 4, "./rows", 8, 8, code=1))
        self.assertIn("No symptom found", self.inside("stopline", "explain", "-n", 2, "./ring"))
        self.assertIn("  1. either [0] rows.c:34  turns away, with i = 4, middle = 4\n",
                      self.inside("stopline", "explain", "-n", 4, "./rows", code=1))
        log = self.inside("sh", "-c", "! stopline record --last 100ms mpirun -n 3 ./seasons")
        self.assertIn("Rank 2 was killed by SIGSEGV (Segmentation fault). Saving", log)
        self.script_inside("expect where 2 seasons.c:34; expect print year rank 2 = -68", "open", "run.stopline")

    def test_debian_11(self):
        """The dlsym of its glibc calls calloc."""
        self.check_debian("bullseye", "2.31")

    def test_debian_13(self):
        self.check_debian("trixie", "2.41")

    def test_window_on_old_glibc(self):
        """The system has no fonts, no OpenGL and no X library. Keys give the commands, and verbs check the results."""
        self.old_system("mpich42")
        self.compile(DEMOS / "rows.c")
        display = self.enterContext(Display())
        self.system.connect(display)
        command = self.system.command("stopline", "--serve", "old", "-n", 4, "./rows", 8, 8, DISPLAY=display.name)
        process = self.enterContext(subprocess.Popen(list(map(str, command)), stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        window = display.focus_window()

        def do(*verbs):
            return self.inside("stopline", "do", "--all", "--wait", 300, *verbs)

        def use(name, key, *expectations):
            display.press(key)
            do(*(f"expect {text} within 60" for text in expectations), "wait")
            display.tool("import", "-window", window, self.pictures() / f"bundle-{name}.png")

        do("break rows.c:36 if worker == 3", "break take_rows")
        use("launch", "F5", "where 0 rows.c:36", "print worker rank 0 = 3")
        rank = do("gdb 0 python print(*(open(f'/proc/{gdb.selected_inferior().pid}/{name}').read().replace(chr(0), ' ')"
                  " for name in ('environ', 'maps')))")
        self.assertRegex(rank, r"(?s)DISPLAY=.*libstopline-mpi-mpich")
        self.assertNotRegex(rank, r"LD_LIBRARY_PATH|QT_|FONTCONFIG|XKB|XLOCALE|HDF5|PYTHON|LC_|runtime/lib")
        do("delete all", "point 0 7 after", "stopline past")
        use("stopline", "ctrl+F5", "place 0 after 8", "print worker rank 0 = 1")
        use("undo", "ctrl+z", "print worker rank 0 = 3")
        do("focus 0")
        use("message-back", "alt+Left", "print worker rank 0 = 2", "print i rank 0 = 3")
        mapped = do("shell cat /proc/$PPID/maps")
        for name in "DejaVuSans.ttf", "SourceCodePro-Regular.ttf", "libqsvg.so":
            self.assertIn(name, mapped)
        do("quit")
        self.assertEqual((process.communicate(timeout=60)[1], process.returncode), ("", 0))

    def test_data_files_on_old_glibc(self):
        self.old_system("mpich42")
        self.write_data_files(self.system.home)
        self.compile(PROGRAMS / "copy_file.c")
        self.expect_data_files_read(self.inside, "stopline", "-n", 1)

    def test_files_on_old_glibc(self):
        """The tests of file protection and clocks, with this system's Python replaced by the build's."""
        self.old_system("mpich42", TOOLS, HERE.parent)
        faithful = HERE.parent / "faithful"
        for name in ("restart_file.c", "result_truncated.c", "streams.cpp", "timed_waits.cpp", "wtime_backwards.c"):
            self.compile(faithful / "programs" / name)
        for case in ("files restart rerun", "files restart auto", "files language streams.cpp rerun",
                     "files language streams.cpp auto", "files quit_in_the_past rerun", "files opened_result",
                     "files opened_restart", "inputs timed_waits", "inputs wtime"):
            topic, *arguments = case.split()
            with self.subTest(case):
                self.inside("python", faithful / f"{topic}_test.py", "stopline", HOME, "mpirun", *arguments)

    def test_past_on_old_glibc(self):
        """The tests of a past process's inputs, signals, threads and heap."""
        self.old_system("mpich42", TOOLS, HERE.parent)
        self.system.path.append(HOME)
        for wrapper, compiler in (("mpicc.mpich", "gcc"), ("mpicxx.mpich", "g++")):
            command = " ".join(map(str, self.compiler(compiler)))
            (self.system.home / wrapper).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
            (self.system.home / wrapper).chmod(0o755)
        for topic, cases in (("outside", "all_kinds optimised_with_open_files alone cxx mapped_files workers"),
                             ("process", "signals helpers callbacks heap")):
            with self.subTest(topic):
                self.inside("python", HERE.parent / f"outside/{topic}_test.py",
                            *(f"Tests.test_{case}" for case in cases.split()),
                            seconds=900, STOPLINE_TEST_BUILD=INSTALLED, TEST_MPI="mpich")


unittest.main()
