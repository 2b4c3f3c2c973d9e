"""Each program goes back from checkpoints alone, before and after its end, and still gives a valid result."""
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent / "checkpoints"))
from checkpoint_case import NO_RERUN, STOPLINE, Case, job  # noqa: E402

sys.path.append(str(Path(__file__).resolve().parents[2] / "suite"))
from tour_moves import DebuggingRun  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
RANKS = 4

WATER_TOPOLOGY = """#include "oplsaa.ff/forcefield.itp"
#include "oplsaa.ff/spc.itp"
[ system ]
water
[ molecules ]
"""
WATER_RUN = dict(integrator="md", dt=0.001, nsteps=2000, coulombtype="PME", rcoulomb=0.8, rvdw=0.8, nstlog=100,
                 nstxout=100, nstenergy=100, tcoupl="v-rescale", tc_grps="System", tau_t=0.02, ref_t=300, ld_seed=1)
SILICON = """&control
  pseudo_dir = '/usr/share/espresso/pseudo', outdir = 'out', disk_io = 'high'
/
&system
  ibrav = 2, celldm(1) = 10.2, nat = 2, ntyp = 1, ecutwfc = 30
/
&electrons
  conv_thr = 1e-10
/
ATOMIC_SPECIES
Si 28.086 Si.pz-vbc.UPF
ATOMIC_POSITIONS alat
Si 0 0 0
Si 0.25 0.25 0.25
K_POINTS automatic
6 6 6 1 1 1
"""


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.environment.update(HWLOC_COMPONENTS="-gl", OPENBLAS_NUM_THREADS="1", WM_PROJECT_DIR="/usr/share/openfoam")

    def plain(self, *command):
        done = subprocess.run(list(map(str, command)), cwd=self.folder, env=self.environment, text=True, timeout=600,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def take_files(self, pattern):
        """Returns the contents of the files, and removes them."""
        files = {path: path.read_bytes() for path in self.folder.glob(pattern) if path.is_file()}
        for path in files:
            path.unlink()
        return files

    def check(self, *command):
        """`stopline check` finds no error and no warning."""
        self.assertRegex(self.plain(STOPLINE, "check", *job(*command, ranks=RANKS)),
                         r"stopline: (no findings|\d+ notes?)\.\n$")

    def tour(self, events, *command, exact=True):
        """Pauses after so many events of each rank, and returns the program's output."""
        run = DebuggingRun([events] * RANKS, random_stoplines=8, seed=self.id())
        (self.folder / "script").write_text(run.script())
        run.judge(self.stopline("--wait", 300, "--batch", "script", "--json", "--verbose", *NO_RERUN,
                                *job(*command, ranks=RANKS)))
        for stage in run.stages.values():
            self.assertEqual(stage.failures + stage.re_executions + (stage.marks if exact else []), [], stage.name)
        return run.output

    def expect_names(self, function, *command):
        """The program is stripped and works in a system library, which has this function."""
        output = self.script(f"start; expect state all stopped at the start; break {function}; continue; wait; "
                             f"expect stack 0 contains {function}; stacks", "--wait", 300, *job(*command, ranks=RANKS))
        self.assertRegex(output, rf"\[0-3\] {function}")
        self.assertNotIn("Python", output)

    def test_gromacs(self):
        (self.folder / "topol.top").write_text(WATER_TOPOLOGY)
        (self.folder / "grompp.mdp").write_text("".join(f"{key} = {value}\n" for key, value in WATER_RUN.items()))
        self.plain("gmx", "-nobackup", "solvate", "-cs", "spc216.gro", "-box", 2.5, "-o", "conf.gro", "-p", "topol.top")
        self.plain("gmx", "grompp")
        self.tour(30_000, "gmx_mpi", "mdrun", "-ntomp", 1, "-pin", "off", exact=False)
        log = (self.folder / "md.log").read_text()
        self.assertEqual(re.findall(r"Step +Time\n +(\d+)", log), [str(step) for step in range(0, 2001, 100)])
        self.assertEqual(log.count("Finished mdrun"), 1)
        temperature = re.findall(r"Conserved En\. +Temperature.*\n *\S+ +\S+ +(\S+)", log)[-2]
        self.assertAlmostEqual(float(temperature), 300, delta=40)
        self.assertRegex(self.plain("gmx", "check", "-f", "traj.trr"), r"Coords +21 ")
        self.assertEqual(list(self.folder.glob("#*")), [])
        self.check("gmx_mpi", "mdrun", "-ntomp", 1, "-pin", "off", "-nsteps", 200)
        self.expect_names("do_force", "gmx_mpi", "mdrun", "-ntomp", 1, "-pin", "off")

    def test_quantum_espresso(self):
        (self.folder / "si.in").write_text(SILICON)
        command = ("pw.x", "-in", "si.in")
        energy = re.search(r"! +total energy += +-15\.\d{6}", self.plain(*job(*command, ranks=RANKS)))[0]
        shutil.rmtree(self.folder / "out")
        output = self.tour(20_000, *command, exact=False)
        self.assertIn(energy, output)
        self.assertEqual(output.count("JOB DONE"), 1)
        self.check(*command)

    def test_openfoam(self):
        shutil.copytree("/usr/share/doc/openfoam-examples/examples/incompressible/icoFoam/cavity/cavity", self.folder,
                        dirs_exist_ok=True)
        with (self.folder / "system/controlDict").open("a") as control:
            control.write("endTime 0.4; deltaT 0.0005; writeInterval 10; purgeWrite 2;\n")
        (self.folder / "system/decomposeParDict").write_text(
            "FoamFile { version 2.0; format ascii; class dictionary; object decomposeParDict; }\n"
            "numberOfSubdomains 4; method simple; coeffs { n (2 2 1); }\n")
        self.plain("blockMesh")
        self.plain("decomposePar")
        self.plain(*job("icoFoam", "-parallel", ranks=RANKS))
        fields = self.take_files("processor*/0.*/*")
        self.plain("decomposePar", "-force")
        self.tour(50_000, "icoFoam", "-parallel")
        self.assertEqual(len(fields), RANKS * 2 * 3)
        self.assertTrue(self.take_files("processor*/0.*/*") == fields)
        self.check("icoFoam", "-parallel")

    def test_lammps(self):
        melt = Path("/usr/share/lammps/examples/melt/in.melt").read_text()
        (self.folder / "in.melt").write_text(
            re.sub(r"(?m)^run.*", "dump 9 all atom 100 out.*.dump\nrestart 100 out.a out.b\nrun 2000", melt))
        command = ("lmp", "-in", "in.melt")
        self.plain(*job(*command, ranks=RANKS))
        files = self.take_files("out.*")
        self.tour(15_000, *command)
        self.assertEqual(len(files), 23)
        self.assertTrue(self.take_files("out.*") == files)
        self.check(*command)
        self.expect_names("LAMMPS_NS::Verlet::run", *command)

    def test_petsc(self):
        self.plain("mpicc.openmpi", "-g", "-O2", PROGRAMS / "petsc_heat.c", "-o", "heat",
                   *self.plain("pkg-config", "--cflags", "--libs", "petsc").split())
        self.assertIn("total heat 79800.00\n", self.tour(20_000, "./heat", 8000))
        self.check("./heat", 200)

    def test_petsc_ghosts(self):
        self.plain("mpicc.openmpi", "-g", PROGRAMS / "petsc_ghosts.c", "-o", "ghosts",
                   *self.plain("pkg-config", "--cflags", "--libs", "petsc").split())
        lines = (PROGRAMS / "petsc_ghosts.c").read_text().splitlines()
        fill, last = (next(i for i, text in enumerate(lines, 1) if f"/* {mark} */" in text)
                      for mark in ("FILL", "LAST"))
        Path(self.folder, "script").write_text(
            f"break petsc_ghosts.c:{last}\nrun\nwait\norigin ghosted[2][4] rank 0\n"
            f"expect where 1 petsc_ghosts.c:{fill}\nexpect print 100 * row + column rank 1 = 204\n")
        output = self.plain(STOPLINE, "--batch", "script", *job("./ghosts", ranks=2))
        self.assertRegex(output,
                         r"\[0\] .* 204  copied by DMGlobalToLocal.*\n(.*\n)+.*\[1\] .* 204  copied by DMGlobalToLocal")

    def test_coarrays(self):
        self.plain("mpifort.openmpi", "-g", "-O2", "-fcoarray=lib", PROGRAMS / "coarray_halo.f90", "-o", "halo",
                   "-lcaf_openmpi")
        self.assertIn("result is correct after 20000 steps\n", self.tour(20_000, "./halo", 20_000))
        checked = self.plain(STOPLINE, "check", "--deep", *job("./halo", 300, ranks=RANKS))
        self.assertNotRegex(checked, r"\[(rma-|buffer-|incomplete)")

    def test_h5py(self):
        output = self.tour(1000, "/usr/bin/python3", PROGRAMS / "h5py_series.py", 300)
        self.assertIn("total 120600\n", output)
        self.assertEqual(list(self.folder.glob("*.h5")), [])
        self.check("/usr/bin/python3", PROGRAMS / "h5py_series.py", 30)


if __name__ == "__main__":
    unittest.main()
