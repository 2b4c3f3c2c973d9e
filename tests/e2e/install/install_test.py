"""Installation, `doctor`, and jobs that are started in unusual ways. The argument names one test."""
import re
import shutil
import unittest

from support import BUILD, PROGRAMS, ROOT, Case

RING = BUILD / "demo/ring"
MPICH_RING = BUILD / "tests/programs_mpich/ring"


class Tests(Case):
    def test_moved_prefix(self):
        prefix = self.install("my tools: é")
        self.story("-n", 4, prefix / "lib/stopline/demo/rows")
        self.call(self.stopline, "record", "-n", 2, prefix / "lib/stopline/demo/ring")
        self.assertIn("1  24 events, 12 calls", self.call(self.stopline, "info", "run.stopline"))
        for name in ("man/man1/stopline.1", "doc/stopline/resources/docs/tutorial.md", "../lib/stopline/demo/rows.c",
                     "mime/packages/org.stopline.Stopline.xml", "metainfo/org.stopline.Stopline.metainfo.xml",
                     "bash-completion/completions/stopline"):
            self.assertTrue((prefix / "share" / name).is_file(), name)
        self.assertEqual(self.call("desktop-file-validate", *prefix.glob("share/applications/*")), "")

    def test_completion(self):
        shell = ('source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); '
                 '_stopline "$1" "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"; echo "${COMPREPLY[*]}"')
        for typed, offered in (("doc", "doctor"), ("--stop-", "--stop-at-start"), ("record --unt", "--until-fail"),
                               ("export --format o", "otf2"), ("--batch - --js", "--json"), ("-n 2 ./a", ""),
                               ("help ver", "verify"), ("open --ran", "--rank"), ("da", "dap")):
            self.assertEqual(self.call("bash", "-c", shell, ROOT / "resources/packaging/completion.bash",
                                       self.stopline, *typed.split()).strip(), offered)

    def test_manual_links(self):
        for page in [ROOT / "README.md", *ROOT.glob("resources/docs/**/*.md")]:
            text = page.read_text()
            for target in re.findall(r"\]\(([^):#]+)[#)]", re.sub(r"(?s)```.*?```", "", text)):
                self.assertTrue((page.parent / target).exists(), f"{page.name}: {target}")
            for path in re.findall(r"`((?:app|gdbmi|replay|resources|tests|tracelib|viewer)/[\w/.-]+\.\w+)`", text):
                self.assertTrue((ROOT / path).exists(), f"{page.name}: {path}")

    def test_app_run_needs_no_packages(self):
        """With an MPI on PATH and a package installer that fails, app/run still builds and starts."""
        tools = self.folder / "tools"
        stubs = {"app/ensure_packages": 'echo "install $*"; exit 1', "tools/cmake": 'echo "cmake $1"',
                 "tools/mpicc": ":", "app/build_jobs": "echo 1", "build/release/bin/stopline": 'echo "started $*"'}
        for name, text in stubs.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.folder / name).chmod(0o755)
        self.environment["PATH"] = f"{tools}:{self.environment['PATH']}"
        printed = self.call(shutil.copy(ROOT / "app/run", self.folder / "app"), "--version")
        self.assertEqual(printed.splitlines()[-2:], ["cmake --build", "started --version"])
        self.assertNotIn("packages-mpi", printed)

    def test_package_command_for_dnf(self):
        """The command names what the manual lists, except for the packages that rpm reports as installed."""
        for name in ("bash", "sed", "grep"):
            (self.folder / name).symlink_to(shutil.which(name))
        for name, text in (("dnf", "exit 1"), ("rpm", '[ "$4" = cmake ]')):
            (self.folder / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.folder / name).chmod(0o755)
        self.environment["PATH"] = str(self.folder)
        lists = [ROOT / "app/packages.txt", ROOT / "app/packages-mpi.txt"]
        printed = self.call(ROOT / "app/ensure_packages", *lists)
        self.assertIn("module load mpi/openmpi-x86_64", printed)
        manual = (ROOT / "resources/docs/install.md").read_text().replace("\\\n", "")
        apt, dnf = (set(re.search(f"sudo {tool} install (.*)", manual)[1].split()) for tool in ("apt-get", "dnf"))
        self.assertEqual(set(re.search("sudo dnf install (.*)", printed)[1].split()), dnf - {"cmake"})
        self.assertEqual(apt, set(re.findall(r"(?m)^[^#?\n]+$", "".join(path.read_text() for path in lists))))
        self.assertLessEqual(apt, set(re.findall(r"(?m)^\S+", (ROOT / "app/dnf-names.txt").read_text())))
        self.environment["HOSTTYPE"] = "aarch64"  # bash keeps an inherited one
        printed = self.call(ROOT / "app/ensure_packages", *lists)
        self.assertIn("module load mpi/openmpi-aarch64", printed)
        self.assertEqual(set(re.search("sudo dnf install (.*)", printed)[1].split()), dnf - {"cmake", "zydis-devel"})

    def test_doctor(self):
        printed = self.call(self.stopline, "doctor", "-n2", RING)
        self.assertEqual(re.findall(r"^ok +(.*?):", printed, re.MULTILINE),
                         ["gdb", "ptrace", "function calls", "hardware breakpoints", "launcher", "slots", "program",
                          "MPI library", "MPI module", "preloading", "debug information", "shared memory",
                          "checkpoints", "searches"])
        self.assertIn("warning  display: Neither DISPLAY", printed)
        self.assertIn("0 problems found.", self.call(self.stopline, "doctor"))
        self.call("strip", "-g", "-o", "stripped", RING)
        self.assertIn("./stripped has no line information", self.call(self.stopline, "doctor", "./stripped"))
        self.assertRegex(self.call(self.stopline, "doctor", MPICH_RING, code=1), "linked with MPICH.*Open MPI's")
        self.assertIn("problem  ptrace: gdb was not allowed",
                      self.call(BUILD / "bin/without_ptrace", self.stopline, "doctor", code=1))

    def same_findings(self, subjects, *job):
        findings = re.findall(r"^problem +(.*?): (.*)\n +Remedy: (.*)",
                              self.call(self.stopline, "doctor", *job, code=1), re.MULTILINE)
        self.assertEqual([subject for subject, _, _ in findings], subjects)
        launch = self.script("run; wait", *job, code=1)
        for _, text, remedy in findings:
            self.assertIn(text, launch)
            self.assertIn(remedy, launch)
        return launch

    def test_doctor_without_debug_registers(self):
        gdb = self.folder / "gdb"
        gdb.write_text(f'#!/bin/sh\nLD_PRELOAD="$LD_PRELOAD {self.folder}/sandbox.so" exec gdb "$@"\n')
        gdb.chmod(0o755)
        self.environment["STOPLINE_GDB"] = str(gdb)
        for error, text in ("0", "This host accepts one, but it never fires"), ("EIO", "gdb cannot set one: .*output"):
            self.call("gcc", "-shared", "-fPIC", f"-DERROR={error}", PROGRAMS / "no_debug_registers.c", "-osandbox.so")
            self.assertRegex(self.call(self.stopline, "doctor"), f"warning +hardware breakpoints: {text}.*\n +Remedy")

    def test_failed_launch_matches_doctor(self):
        self.environment.pop("OMPI_MCA_rmaps_base_oversubscribe", None)
        self.environment.pop("PRTE_MCA_rmaps_default_mapping_policy", None)
        self.same_findings(["slots"], "mpirun", "--host", "localhost:1", "-n", 2, RING)
        self.environment["STOPLINE_LIBRARIES"] = str(self.folder)
        self.assertIn("stopline-add-mpi", self.same_findings(["MPI module"], "-n", 1, RING))
        self.environment.update(STOPLINE_LIBRARIES=str(BUILD / "bin"), STOPLINE_GDB="absent-gdb")
        self.same_findings(["launcher", "gdb"], "--launcher", "absent-mpirun", RING)

    def test_missing_library(self):
        self.build_solver("mpicc.openmpi", self.folder)
        (self.folder / "libsolver.so").unlink()
        launch = self.same_findings(["libraries"], "-n", 1, "./app")
        self.assertIn("the shared library libsolver.so was not found", launch)
        wrapped = self.script("run; wait exited", "-n", 1, "env", "./app")
        self.assertIn("error while loading shared libraries: libsolver.so", wrapped)
        self.assertNotIn("not linked with MPI", launch + wrapped)

    def test_library_beside_mpi(self):
        """libstdc++ is static here, so gdb loads no printers by itself."""
        mpi = re.search(r"libmpi.so.40 => (\S+)", self.call("ldd", RING))[1]
        shutil.copy(mpi, self.folder)
        for name, path in re.findall(r"(\S+) => (/(?!usr/|lib)\S+)", self.call("ldd", mpi)):
            (self.folder / name).symlink_to(path)  # a relocatable MPI looks for these beside itself
        self.build_solver("mpicc.openmpi", self.folder, "-static-libstdc++")
        self.expect_solver_breakpoint("-n", 1, "./app")

    def test_launcher_forms(self):
        shutil.copy(RING, self.folder / "local_ring")
        for job in (["mpirun", "-n2", "local_ring"], ["mpirun.mpich", "-pmi-port", "-n", 2, MPICH_RING]):
            self.script("run; wait exited; expect place 1 after 24; expect state all exited", *job)

    def test_address_sanitizer(self):
        self.call("mpicc.openmpi", "-g", "-fsanitize=address", PROGRAMS / "overflow.c", "-o", "app")
        self.script("run; wait stopped 1; expect where 1 overflow.c:13; expect print last rank 1 = 4; "
                    "expect output 1 contains heap-buffer-overflow within 10; -pause; focus 1; rollback; "
                    "expect where 1 overflow.c:12", "-n", 2, "./app", "overflow")
        self.assertEqual(self.script("run; wait exited; ranks", "-n", 2, "./app").count("] exited with code 0"), 2)


unittest.main()
