# Spack's modules exist only inside Spack.
# mypy: ignore-errors
from pathlib import Path

from spack.package import conflicts, depends_on, license, requires, variant, version
from spack_repo.builtin.build_systems.cmake import CMakePackage, generator


class Stopline(CMakePackage):
    """Debugger for MPI programs that can go back in time."""

    # The checkout that holds this recipe.
    git = Path(__file__).resolve().parents[7].as_uri()

    license("GPL-3.0-or-later AND MIT")
    version("main", branch="main")
    generator("ninja")
    conflicts("%gcc@:15")
    requires("platform=linux")
    requires("target=x86_64:", "target=aarch64:", policy="one_of")
    # Spack removes Zydis_ROOT from the environment of a build.
    variant("zydis", default="/usr", values=str, description="Prefix of Zydis 4 or 5 and Zycore, for x86-64")
    variant("gui", default=True, description="Build the window")
    variant("formats", default=True, description="Read HDF5 and NetCDF output files")

    depends_on("c", type="build")
    depends_on("cxx", type="build")
    depends_on("cmake@4.4:", type="build")
    depends_on("pkgconfig", type="build")
    depends_on("python@3:", type="build")
    depends_on("elfutils@0.188:")
    depends_on("mpi")
    depends_on("openssl@1.1.1:")
    depends_on("qt-base@6.4: +gui +network")
    depends_on("qt-base +widgets +accessibility", when="+gui")
    depends_on("qt-svg", when="+gui", type=("link", "run"))
    depends_on("qscintilla@2.13: ~python", when="+gui")
    depends_on("hdf5 ~mpi", when="+formats")
    depends_on("netcdf-c ~mpi", when="+formats")
    depends_on("readline")
    depends_on("xxhash")
    depends_on("zlib +pic")  # the modules contain its static library
    depends_on("zstd")
    depends_on("gdb@13: +python", type="run")

    def cmake_args(self) -> list:
        mpicc = self.spec["mpi"].mpicc
        return [
            self.define_from_variant("Zydis_ROOT", "zydis"),
            self.define_from_variant("STOPLINE_GUI", "gui"),
            self.define("STOPLINE_DIAGRAM", True),
            self.define("STOPLINE_TESTS", False),
            self.define_from_variant("STOPLINE_DATA_FORMATS", "formats"),
            self.define("STOPLINE_OTF2", False),
            self.define("STOPLINE_MPI_COMPILERS", mpicc),
            self.define("STOPLINE_MPICC", mpicc),
            self.define("STOPLINE_MPIFORT", False),
        ]
