"""Current MPIs and gdb from conda-forge, and builds that take minutes. The argument names one test."""
import os
import shutil
import sys
import unittest
from pathlib import Path

from support import BUILD, PROGRAMS, ROOT, Case

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stopline/toolchains"
# Builds whose name starts with "h" hold the library. The others refer to an external MPI.
PACKAGES = {"openmpi5": ["openmpi=5.*=h*"], "mpich42": ["mpich=4.2.*=h*"], "mpich5": ["mpich=5.*=h*"], "gdb": ["gdb"],
            "build": ["cxx-compiler", "c-compiler", "sysroot_linux-64=2.34", "cmake", "ninja", "pkg-config", "python",
                      "qt6-main", "elfutils", "openssl", "readline", "ncurses",
                      "zlib", "xxhash", "libcapstone", "gdb", "mpich=5.*=h*"]}


class Tests(Case):
    def use(self, name):
        prefix = CACHE / name
        if not (prefix / "bin").exists():
            if not shutil.which("micromamba"):
                print("skipped: micromamba is needed to install", *PACKAGES[name])
                sys.stdout.flush()
                os._exit(77)
            self.call("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", *PACKAGES[name], seconds=1800)
        self.environment.update(PATH=f"{prefix}/bin:{self.environment['PATH']}", OMPI_CC="gcc", MPICH_CC="gcc",
                                LD_RUN_PATH=f"{prefix}/lib")
        return prefix

    def check_mpi(self, *options):
        self.call("mpicc", "-g", ROOT / "resources/demo/rows.c", "-lm", "-o", "rows")
        for rewind in ("rerun", "auto"):
            self.environment["STOPLINE_REWIND"] = rewind
            self.story("mpirun", *options, "-n", 4, "./rows")
        self.call("mpicc", "-g", PROGRAMS / "mpi4.c", "-o", "mpi4")
        printed = self.script("run; wait exited; expect output 1 contains got 10, sum 21, part 7; events 0; "
                              "point 0 6 after; stopline past; go; expect print got rank 0 = 11", "-n", 2, "./mpi4")
        self.assertNotIn("error:", printed)
        for name in ("MPI_Isendrecv", "MPI_Allreduce_init", "MPI_Pready_list"):
            self.assertIn(name, printed)
        self.call(self.stopline, "record", "-n", 2, "./mpi4")
        self.assertIn("Unmatched messages\n  none", self.call(self.stopline, "info", "run.stopline"))

    def test_openmpi5(self):
        self.use("openmpi5")
        self.check_mpi("--unset-env", "UNUSED", "--hetero-nodes", "--gpu-support", "false")
        # The settings of tests/mpi.env must allow every flavor of window.
        self.call("mpicc", "-g", ROOT / "tests/e2e/checkpoints/programs/windows.c", "-o", "windows")
        for flavor in ("create", "allocate", "shared", "dynamic"):
            self.script("run; wait exited; expect state all exited with code 0", "-n", 3, "./windows", flavor, 6)

    def test_mpich42(self):
        self.use("mpich42")
        self.check_mpi("-pmi-port")

    def test_mpich5(self):
        self.use("mpich5")
        self.check_mpi("-rankmap", "(vector,(0,1,4))", "-memory-alloc-kinds", "system", "-hybrid-hosts")

    def test_conda_gdb_and_libraries(self):
        self.use("gdb")
        prefix = self.use("openmpi5")
        self.addCleanup((prefix / "lib/libsolver.so").unlink)
        self.build_solver("mpicc", prefix / "lib", f"-Wl,-rpath,{prefix}/lib")
        self.expect_solver_breakpoint("-n", 1, "./app")

    def add_module(self, name):
        prefix = self.install("my tools")
        for module in prefix.glob("lib/stopline/libstopline-mpi-*.so"):
            module.unlink()
        self.use(name)
        self.assertIn("stopline-add-mpi", self.call(self.stopline, "doctor", code=1))
        self.call(prefix / "bin/stopline-add-mpi", seconds=1200)
        self.check_mpi()

    def test_add_openmpi5(self):
        self.add_module("openmpi5")

    def test_add_mpich42(self):
        self.add_module("mpich42")

    def test_conda_build(self):
        """The manual's route without root: no window, only MPICH, and the checkout deleted afterwards."""
        inside = ["micromamba", "run", "-p", self.use("build")]
        self.call("git", "clone", ROOT.as_uri(), "checkout")
        build = self.folder / "checkout/build/nogui"
        self.call(*inside, "cmake", "-S", "checkout", "--preset", "nogui", "-DSTOPLINE_MPI_COMPILERS=mpicc")
        self.call(*inside, "cmake", "--build", build, "--parallel", os.cpu_count(), seconds=2400)
        prefix = self.install("prefix", build)
        shutil.rmtree(self.folder / "checkout")
        self.assertEqual(sorted(path.name for path in prefix.glob("lib/stopline/*.so")),
                         ["libstopline-checks.so", "libstopline-mpi-mpich.so"])
        self.assertNotRegex(self.call("ldd", self.stopline), "Widgets|Qt6Gui|libX11|libE?GL|scintilla")
        self.story("-n", 4, prefix / "lib/stopline/demo/rows")
        self.assertIn("this build has no window", self.call(self.stopline, code=2))

    def test_debian_package(self):
        self.call("cpack", "--config", BUILD / "CPackConfig.cmake", "-B", self.folder, seconds=1200)
        package, = self.folder.glob("stopline_*.deb")
        self.assertRegex(self.call("dpkg-deb", "--field", package, "Depends"), "gdb.*libqt6widgets6")
        self.call("dpkg-deb", "--extract", package, "root")
        self.stopline = self.folder / "root/usr/bin/stopline"
        self.story("-n", 4, self.folder / "root/usr/lib/stopline/demo/rows")


unittest.main()
