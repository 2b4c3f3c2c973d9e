"""usage: compilers.py FAMILY ARGUMENT... Compiles a program for Open MPI with gcc, gcc15, clang or icx."""
import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "install"))
from toolchains import CACHE, toolchain  # noqa: E402

SUFFIXES = (".c", ".cpp", ".f90")
WRAPPERS = ("mpicc.openmpi", "mpicxx.openmpi", "mpif90.openmpi")
# The toolchain, and its compiler for each suffix. conda-forge has neither Flang's runtime nor ifx.
FAMILIES = {"gcc15": ("gfortran15", "gcc", "g++", "gfortran"),
            "clang": ("clang", "clang", "clang++", "/usr/bin/flang-22"), "icx": ("icx", "icx", "icpx")}
SYSTEM = "/usr/lib/x86_64-linux-gnu"


def portable_header():
    """A folder whose mpif.h lacks MPI_Sizeof, because Debian's Flang has no real(16)."""
    folder = CACHE / "portable_mpif"
    folder.mkdir(exist_ok=True)
    draft = folder / str(os.getpid())
    draft.write_text("".join(f"include 'mpif-{part}.h'\n" for part in ("config", "constants", "handles", "sentinels")))
    draft.replace(folder / "mpif.h")
    return folder


def command(family, *arguments):
    """The first source file among the arguments chooses the language. Fortran must use mpif.h."""
    language = next(SUFFIXES.index(Path(one).suffix) for one in arguments if Path(one).suffix in SUFFIXES)
    if family == "gcc":
        return [WRAPPERS[language], *arguments, "-lm"]
    name, *programs = FAMILIES[family]
    prefix = toolchain(name)
    includes = re.findall(r"-I\S+", subprocess.check_output([WRAPPERS[0], "-show"], text=True))
    libraries = [f"{SYSTEM}/libmpi_mpifh.so"] * (SUFFIXES[language] == ".f90") + [f"{SYSTEM}/libmpi.so"]
    # icx would look for the start files beside the `gcc` in PATH, which can be a script.
    arguments += ("--gcc-toolchain=/usr",) * (family == "icx")
    # Debian's MPI needs a newer glibc than that of the toolchains.
    return [prefix / "bin" / programs[language], f"-I{portable_header()}", *includes, "-DOMPI_SKIP_MPICXX", *arguments,
            *libraries, "-lm", f"-L{prefix}/lib", f"-Wl,-rpath,{prefix}/lib,--allow-shlib-undefined"]


if __name__ == "__main__":
    words = command(*sys.argv[1:])
    os.execvp(words[0], words)
