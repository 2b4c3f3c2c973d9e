"""The conda recipe. The argument names one test."""
import unittest

from remote_window import RemoteWindow
from support import PROGRAMS, ROOT, Case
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
        self.write_data_files(self.folder)
        self.call("mpicc.mpich", "-g", PROGRAMS / "copy_file.c", "-o", "copy_file")
        self.expect_data_files_read(self.call, self.stopline, "mpirun.mpich", "-n", 1)
        self.assertTrue((prefix / "share/doc/stopline/third-party/qscintilla/LICENSE").exists())
        with RemoteWindow() as remote:
            remote.open(self.stopline, self.folder / "rows", "mpirun.mpich")
            remote.press("F10")
            remote.do("expect where 0 rows.c:34 within 60", f"screenshot {self.pictures()}/conda")


unittest.main()
