"""Builds Stopline for AArch64, with warnings as errors. As a program, it passes its arguments to ninja."""
import os
import shlex
import sys
from pathlib import Path

import arm_packages
import cross_compiler
from arm_packages import output

ROOT = Path(__file__).resolve().parents[3]
BUILD = ROOT / "build/arm64"


def mpi_wrapper(name, compiler, flags, libraries):
    """Open MPI's own wrappers are Arm programs. These use Debian 12's compilers, as a user's programs would."""
    root = arm_packages.root()
    folder = root / "usr/lib/aarch64-linux-gnu"
    search = ":".join(map(str, (folder, root / "lib/aarch64-linux-gnu")))
    before = [f"aarch64-linux-gnu-{compiler}", f"--sysroot={root}", *(f"-I{folder / one}" for one in flags)]
    after = [f"-L{folder}/openmpi/lib", f"-Wl,-rpath-link,{search}", *(f"-l{one}" for one in libraries)]
    path = BUILD / "wrappers" / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\nexec {shlex.join(before)} "$@" {shlex.join(after)}\n')
    path.chmod(0o755)
    return path


def configure():
    root = arm_packages.root()
    libraries = root / "usr/lib/aarch64-linux-gnu"
    host_libraries = Path("/usr/lib") / output("gcc", "-print-multiarch").strip()
    settings = {
        "CMAKE_SYSTEM_NAME": "Linux", "CMAKE_SYSTEM_PROCESSOR": "aarch64", "CMAKE_SYSROOT": root,
        "CMAKE_C_COMPILER": cross_compiler.command("gcc"), "CMAKE_CXX_COMPILER": cross_compiler.command("g++"),
        "CMAKE_CROSSCOMPILING_EMULATOR": f"qemu-aarch64;-L;{root}", "CMAKE_FIND_ROOT_PATH_MODE_PROGRAM": "NEVER",
        "CMAKE_FIND_ROOT_PATH_MODE_LIBRARY": "ONLY", "CMAKE_FIND_ROOT_PATH_MODE_INCLUDE": "ONLY",
        "QT_HOST_PATH": "/usr", "QT_HOST_PATH_CMAKE_DIR": host_libraries / "cmake",
        **{f"Qt6{part}Tools_DIR": host_libraries / f"cmake/Qt6{part}Tools"
           for part in ("Core", "Gui", "Widgets", "DBus")},
        "STOPLINE_WARNINGS_AS_ERRORS": "ON", "STOPLINE_TESTS": "ON", "STOPLINE_MPI_COMPILERS": "",
        "STOPLINE_OPENMPI_INCLUDE": libraries / "openmpi/include",
        "STOPLINE_MPICC": mpi_wrapper("mpicc", "gcc", ["openmpi/include"], ["mpi"]),
        "STOPLINE_MPICXX": mpi_wrapper("mpicxx", "g++", ["openmpi/include"], ["mpi_cxx", "mpi"]),
        "STOPLINE_MPIFORT": mpi_wrapper("mpifort", "gfortran", ["fortran/gfortran-mod-15/openmpi"],
                                        ["mpi_usempif08", "mpi_usempi_ignore_tkr", "mpi_mpifh", "mpi"])}
    output("cmake", "--preset", "release", "-B", BUILD, *(f"-D{name}={value}" for name, value in settings.items()),
           cwd=ROOT)


def prepare():
    """ninja can run CMake again, so it needs the same environment."""
    root = arm_packages.root()
    os.environ["PKG_CONFIG_SYSROOT_DIR"] = str(root)
    os.environ["PKG_CONFIG_LIBDIR"] = f"{root}/usr/lib/aarch64-linux-gnu/pkgconfig:{root}/usr/share/pkgconfig"
    if not (BUILD / "build.ninja").exists():
        configure()


def build():
    prepare()
    output("ninja", "-C", BUILD, "-j", output(ROOT / "app/build_jobs").strip(), seconds=7200)


if __name__ == "__main__":
    prepare()
    os.execvp("ninja", ["ninja", "-C", str(BUILD), *sys.argv[1:]])
