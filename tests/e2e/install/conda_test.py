"""The conda recipe. The argument names one test."""
import unittest

from support import ROOT, Case
from toolchains import toolchain


class Tests(Case):
    def test_package(self):
        channel = self.folder / "channel"
        self.call(toolchain("rattler") / "bin/rattler-build", "build", "--recipe", ROOT / "resources/packaging/conda",
                  "--channel", "conda-forge", "--variant", "mpi=mpich", "--output-dir", channel, seconds=5400)
        prefix = self.folder / "environment"
        self.call("micromamba", "create", "-qy", "-p", prefix, "--override-channels", "-c", channel,
                  "-c", "conda-forge", "stopline", seconds=900)
        self.assertFalse((prefix / "bin/mpirun").exists())
        for name in ("checks", "mpi-mpich"):
            self.assertNotRegex(self.call("readelf", "-d", prefix / f"lib/stopline/libstopline-{name}.so"),
                                r"RPATH|RUNPATH|libstdc|libgcc")
        self.stopline = prefix / "bin/stopline"
        self.call("mpicc.mpich", "-g", ROOT / "resources/demo/rows.c", "-lm", "-o", "rows")
        self.story("mpirun.mpich", "-n", 4, "./rows")


unittest.main()
