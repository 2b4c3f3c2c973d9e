"""A program finds the same definitions as in a plain run, and its MPI calls are still traced."""
import unittest

from foreign_case import LIBRARY, MPI, Case, job, line
from toolchains import toolchain

BARRIER = "MPI_Barrier " + line("newer_functions.c", "BARRIER")


class Tests(Case):
    def record(self, *command, ranks=1):
        """Returns the results, which must be those of the plain run."""
        plain = self.results(self.call(*job(*command, ranks=ranks)))
        self.assertEqual(self.results(self.stopline("record", "--checks", *job(*command, ranks=ranks))), plain)
        return plain

    def record_plugins(self, *sources, ranks=1):
        self.build("host", "host.c", "-ldl", compiler="cc")
        for source in sources:
            compiler = "cc" if source == "serial_mpi.c" else f"mpi{'cc' if source.endswith('.c') else 'fort'}.{MPI}"
            self.build(f"{source}.so", source, *LIBRARY, compiler=compiler)
        return self.record("./host", *(f"./{source}.so" for source in sources), ranks=ranks)

    def test_plugin_with_fortran_name(self):
        self.assertIn("own 2 3 4", self.record_plugins("own_names.c", ranks=2))
        self.assertIn("MPI_Allreduce " + line("own_names.c", "REDUCE"), self.calls_of_rank_0())

    def test_linked_library_with_fortran_name(self):
        self.build("libown.so", "own_names.c", *LIBRARY, "-Wl,-z,now,--hash-style=sysv")
        self.build("host", "host.c", "-Wl,--no-as-needed", "-lown", "-ldl")
        self.assertIn("own 2 3 4", self.record("./host", "libown.so", ranks=2))

    def test_weak_references(self):
        self.build("newer", "newer_functions.c", "-DPROGRAM", "-Wl,-z,now")
        self.assertEqual(self.record("./newer"), ["dlsym 1 0", f"weak {int(MPI == 'mpich')} 0, code 0"])
        self.assertIn(BARRIER, self.calls_of_rank_0())

    def test_lookups_of_a_wheel(self):
        results = self.record_plugins("newer_functions.c")
        for expected in ("before MPI_Get_version 0 1 0", "loaded MPI_Get_version 0 1 0", "dlsym 1 0"):
            self.assertIn(expected, results)
        self.assertIn(BARRIER, self.calls_of_rank_0())

    def test_late_fortran(self):
        self.assertIn("fortran 0", self.record_plugins("fortran_plugin.f90"))
        self.assertIn("MPI_Barrier " + line("fortran_plugin.f90", "BARRIER"), self.calls_of_rank_0())

    def test_serial_stand_ins_beside_mpi(self):
        for order in (1, -1) if MPI == "mpich" else (1,):  # Open MPI's MPI_Init makes its library global
            self.assertIn("serial 11 12", self.record_plugins(*("serial_mpi.c", "newer_functions.c")[::order]))
            self.assertIn(BARRIER, self.calls_of_rank_0())

    def test_profiling_layer(self):
        for way in ("BY_NAME", "BY_DLSYM"):
            self.build("libprofiler.so", "profiler.c", *LIBRARY, f"-D{way}")
            self.build("newer", "newer_functions.c", "-DPROGRAM", "-lprofiler")
            self.assertIn("profiled", self.record("./newer"))
            self.assertEqual(sum(call.startswith("MPI_Barrier ") for call in self.calls_of_rank_0()), 1)

    def test_mpi4py_on_mpich_3(self):
        """mpi4py 4.1 prefers MPI_Send_c wherever the loader finds it."""
        if MPI != "mpich":
            self.skipTest("the environment has its own MPICH")
        folder = toolchain("python_mpich34") / "bin"
        (self.folder / "ring.py").write_text(
            "from array import array\nfrom mpi4py import MPI\nworld = MPI.COMM_WORLD\n"
            "value = array('i', [world.rank + 5])\n"
            "world.Send(value, 1) if world.rank == 0 else world.Recv(value, 0)\n"
            "print(f'result: MPI {MPI.Get_version()[0]}, value {value[0]}\\n', end='')\n")  # one write
        launch = (folder / "mpiexec", "-n", 2, folder / "python", "ring.py")
        for output in (self.stopline("record", *launch), self.stopline("check", *launch),
                       self.script("run; wait exited; output", *launch)):
            self.assertEqual(self.results(output), 2 * ["MPI 3, value 5"])
        self.assertIn("MPI_Send ring.py:5", self.calls_of_rank_0())


if __name__ == "__main__":
    unittest.main()
