"""Environments from conda-forge, which are kept between runs of the tests."""
import fcntl
import os
import shutil
import subprocess
import sys
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stopline"
# Builds whose name starts with "h" hold the library. The others refer to an external MPI.
PACKAGES = {"openmpi5": ["openmpi=5.*=h*"], "mpich34": ["mpich=3.4.3=h*"], "mpich42": ["mpich=4.2.*=h*"],
            "mpich5": ["mpich=5.*=h*"], "mvapich": ["mvapich=4.1"], "impi": ["impi_rt=2021.17"], "gdb": ["gdb"],
            "shell": ["bash", "coreutils", "tar", "gzip"], "cuda_gdb": ["cuda-gdb=13.1", "python=3.11"],
            **{f"python3{minor}": [f"python=3.{minor}", "mpi4py", "numpy", "openmpi=*=h*"]
               for minor in (9, 10, 12, 13, 14)},
            "gfortran15": ["gcc=15", "gxx=15", "gfortran=15"], "gdb18": ["gdb=18"],
            "clang": ["clang=23", "clangxx=23", "llvm-openmp"], "icx": ["dpcpp_impl_linux-64=2025.3"],
            "mkl": ["mkl", "mkl-include"], "eigen": ["eigen=5"],
            "python315": ["python=3.15"], "apptainer": ["apptainer"], "rattler": ["rattler-build"],
            "python_cython": ["python=3.10", "mpi4py", "h5py", "pandas", "openmpi=5.*=h*"],
            "python_mpich": ["python=3.11", "mpi4py", "numpy", "mpich=4.2.*=h*"],
            "python_mpich34": ["python=3.11", "mpi4py=4.1", "mpich=3.4.3=h*"],
            "build": ["gcc=16", "gxx=16", "sysroot_linux-64=2.28", "cmake=4.4", "ninja", "pkg-config", "python",
                      "qt6-main", "elfutils", "openssl", "readline", "ncurses",
                      "zlib", "xxhash", "gdb", "mpich=5.*=h*"]}


def skip(reason):
    print("skipped:", reason, flush=True)
    os._exit(77)


def need_micromamba():
    if not shutil.which("micromamba"):
        skip("micromamba is needed to install packages from conda-forge")


def toolchain(name):
    """Returns the environment's prefix. Its programs run on the oldest glibc that Stopline supports."""
    prefix = CACHE / "toolchains" / name
    wanted = " ".join(PACKAGES[name])
    stamp = prefix / "requested"
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            need_micromamba()
            shutil.rmtree(prefix, ignore_errors=True)
            # A further hard link would change the ctime of a library that another test is replaying.
            subprocess.run(["micromamba", "create", "--always-copy", "-qy", "-p", prefix, "-c", "conda-forge",
                            *PACKAGES[name]],
                           env=dict(os.environ, CONDA_OVERRIDE_GLIBC="2.28"), stdout=sys.stderr, check=True,
                           timeout=1800)
            stamp.write_text(wanted)
    return prefix


if __name__ == "__main__":
    print(toolchain(sys.argv[1]))
