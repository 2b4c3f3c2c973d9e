"""Shared by the installation and toolchain tests."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
PROGRAMS = HERE / "programs"


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.stopline = BUILD / "bin/stopline"
        self.environment = dict(os.environ, XDG_DATA_HOME=folder.name)
        for name in ("DISPLAY", "WAYLAND_DISPLAY"):
            self.environment.pop(name, None)

    def call(self, *command, code=0, stdin="", seconds=120):
        done = subprocess.run(list(map(str, command)), cwd=self.folder, env=self.environment, input=stdin, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=seconds)
        self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}")
        return done.stdout

    def pictures(self):
        return Path(os.environ.get("STOPLINE_SCREENSHOTS", self.folder))

    def script(self, verbs, *job, code=0):
        return self.call(self.stopline, "--batch", "-", *job, stdin=verbs.replace("; ", "\n") + "\n", code=code)

    def story(self, *job):
        """The demo's hang, stopline and way back, with its exact output and no process or file left."""
        e2e = HERE.parent
        self.call(sys.executable, e2e / "run_script.py", "--stopline", self.stopline, "--script",
                  e2e / "scripts/story.script", "--expected", e2e / "scripts/story.expected", "--", *job, 8, 8)

    def write_data_files(self, folder):
        """Writes out.nc and out.h5 into `folder`/good, and with one other value into `folder`/bad."""
        flags = self.call("pkg-config", "--cflags", "--libs", "netcdf", "hdf5-serial").split()
        self.call("gcc", PROGRAMS / "data_files.c", *flags, "-o", "data_files")
        for name, value in ("good", 5.5), ("bad", 7.25):
            (folder / name).mkdir()
            self.call("./data_files", value, folder / name / "out.nc", folder / name / "out.h5")

    def expect_data_files_read(self, call, stopline, *launch):
        """After write_data_files(), with copy_file built."""
        for name in "out.nc", "out.h5":
            self.assertIn(f"{name}:u[1,1] is 7.25 instead of 5.5",
                          call(stopline, "explain", "--reference", "good", *launch, "./copy_file", f"bad/{name}", name,
                               code=1))

    def install(self, name, build=BUILD):
        """Installs, then moves the tree to `name`."""
        self.call("cmake", "--install", build, "--prefix", self.folder / "staged")
        prefix = (self.folder / "staged").rename(self.folder / name)
        self.stopline = prefix / "bin/stopline"
        return prefix

    def build_solver(self, mpicc, folder, *options):
        self.call("g++", "-g", "-shared", "-fPIC", *options, PROGRAMS / "solver.cpp", "-o", folder / "libsolver.so")
        self.call(mpicc, "-g", PROGRAMS / "uses_solver.c", f"-L{folder}", f"-Wl,-rpath,{folder}", "-lsolver", "-oapp")

    def expect_solver_breakpoint(self, *job):
        self.script("break solver.cpp:6; run; wait; expect where 0 solver.cpp:6; "
                    "expect print cells contains length 3, capacity 3 = {3, 4, 5}", *job)
