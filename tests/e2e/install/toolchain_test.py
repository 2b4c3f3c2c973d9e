"""Current MPIs and gdb from conda-forge, and builds that take minutes. The argument names one test."""
import unittest

from support import BUILD, PROGRAMS, ROOT, Case
from toolchains import toolchain


class Tests(Case):
    def use(self, name):
        prefix = toolchain(name)
        self.environment.update(PATH=f"{prefix}/bin:{self.environment['PATH']}", OMPI_CC="gcc", MPICH_CC="gcc",
                                LD_RUN_PATH=f"{prefix}/lib")
        return prefix

    def check_story(self, *options):
        self.call("mpicc", "-g", ROOT / "resources/demo/rows.c", "-lm", "-o", "rows")
        for rewind in ("rerun", "auto"):
            self.environment["STOPLINE_REWIND"] = rewind
            self.story("mpirun", *options, "-n", 4, "./rows")
        self.assertRegex(self.call(self.stopline, "doctor", "-n", 2, "./rows"), r"ok +MPI library: .*/toolchains/")
        printed = self.call(self.stopline, "check", "-n", 4, "./rows", 8, 8, code=1)
        self.assertIn("error: Deadlock", printed)
        self.assertNotIn("not recorded", printed)

    def check_mpi(self, *options):
        self.check_story(*options)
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

    def test_mpich34(self):
        self.use("mpich34")
        self.check_story()

    def test_mvapich(self):
        self.use("mvapich")
        self.check_mpi()

    def test_intel_mpi(self):
        """conda-forge has only its runtime, so the programs are compiled with MPICH's header."""
        intel = self.use("impi")
        mpicc = self.folder / "mpicc"
        mpicc.write_text(f'#!/bin/sh\nexec gcc "$@" -I{toolchain("mpich42")}/include -L{intel}/lib -lmpi\n')
        mpicc.chmod(0o755)
        self.environment.update(PATH=f"{self.folder}:{self.environment['PATH']}", I_MPI_ROOT=str(intel),
                                I_MPI_FABRICS="shm")
        self.check_mpi()

    def test_conda_gdb_and_libraries(self):
        self.use("gdb")
        prefix = self.use("openmpi5")
        self.addCleanup((prefix / "lib/libsolver.so").unlink)
        self.build_solver("mpicc", prefix / "lib", f"-Wl,-rpath,{prefix}/lib")
        self.expect_solver_breakpoint("-n", 1, "./app")

    def test_cuda_gdb(self):
        self.environment["STOPLINE_GDB"] = str(toolchain("cuda_gdb") / "bin/cuda-gdb")
        self.call("mpicc", "-g", ROOT / "resources/demo/rows.c", "-lm", "-o", "rows")
        self.story("mpirun", "-n", 4, "./rows")

    def add_module(self, name):
        prefix = self.install("my tools")
        for module in prefix.glob("lib/stopline/libstopline-mpi-*.so"):
            module.unlink()
        self.use(name)
        self.assertIn("stopline-add-mpi", self.call(self.stopline, "doctor", code=1))
        self.call(prefix / "bin/stopline-add-mpi", seconds=1200)

    def test_add_openmpi5(self):
        self.add_module("openmpi5")
        self.check_mpi()

    def test_add_mpich34(self):
        """The module that is built with the headers of MPI 3 also records MPI 4."""
        self.add_module("mpich34")
        self.check_story()
        self.use("mpich42")
        self.check_mpi()

    def test_conda_build(self):
        """The manual's build in a conda environment, with only MPICH 5. e2e.bundle.archive compiles the other targets
        with the same compiler and libraries."""
        inside = ["micromamba", "run", "-p", self.use("build")]
        build = self.folder / "build"
        self.call(*inside, "cmake", "-S", ROOT, "-B", build, "--preset", "nogui", "-DSTOPLINE_MPI_COMPILERS=mpicc")
        self.assertNotIn("stopline_mpi_openmpi", (build / "build.ninja").read_text())
        self.call(*inside, "cmake", "--build", build, "--target", "stopline_mpi_mpich", "stopline_demo",
                  "--parallel", int(self.call(ROOT / "app/build_jobs")), seconds=2400)
        self.environment["STOPLINE_LIBRARIES"] = str(build / "bin")
        self.story("-n", 4, build / "demo/rows")

    def test_second_configuration(self):
        """With glibc 2.28, it changes no compiler flag, because that would rebuild everything."""
        build = self.folder / "build"
        configure = ["micromamba", "run", "-p", self.use("build"), "cmake", "-S", ROOT, "-B", build,
                     "--preset", "nogui", "-DSTOPLINE_MPI_COMPILERS=mpicc"]
        commands = build / "compile_commands.json"
        self.call(*configure)
        first = set(commands.read_text().splitlines())
        self.call(*configure)
        self.assertEqual(set(commands.read_text().splitlines()) - first, set())

    def test_debian_package(self):
        self.call("cpack", "--config", BUILD / "CPackConfig.cmake", "-B", self.folder, seconds=1200)
        package, = self.folder.glob("stopline_*.deb")
        self.assertRegex(self.call("dpkg-deb", "--field", package, "Depends"), "gdb.*libqt6widgets6")
        self.call("dpkg-deb", "--extract", package, "root")
        self.stopline = self.folder / "root/usr/bin/stopline"
        self.story("-n", 4, self.folder / "root/usr/lib/stopline/demo/rows")


unittest.main()
