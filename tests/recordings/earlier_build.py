"""Builds an earlier release from the Git history, and keeps it in the cache.

usage: earlier_build.py VERSION
"""
import fcntl
import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stopline" / "releases"
# They span the versions 4 and 5 of the images.
COMMITS = {"0.2.0": "6621708", "0.4.0": "88aaf5c", "0.6.0": "f635b34", "0.7.0": "be60bc1"}
LIBRARY = "stopline_mpi_openmpi"
SECONDS = 3000


def run(*command, **options):
    done = subprocess.run(list(map(str, command)), capture_output=True, timeout=SECONDS, **options)
    if done.returncode != 0:
        printed = (done.stdout[-20000:] + done.stderr[-20000:]).decode(errors="replace")
        raise RuntimeError(f"{' '.join(map(str, command))} failed:\n{printed}")
    return done.stdout


def is_in_history(version):
    """A shallow clone or an archive lacks the commit."""
    return subprocess.run(["git", "-C", ROOT, "cat-file", "-e", COMMITS[version]], capture_output=True).returncode == 0


def build(version, folder):
    """The library is optimised as it was released, because images contain it. The programs build faster without."""
    sources, products = folder / "sources", folder / "build"
    sources.mkdir(parents=True)
    run("tar", "-x", "-C", sources, input=run("git", "-C", ROOT, "archive", COMMITS[version]))
    jobs = run(ROOT / "app/build_jobs").decode().strip()
    # The releases were written for the system's compiler.
    settings = {"CMAKE_C_COMPILER": "/usr/bin/gcc", "CMAKE_CXX_COMPILER": "/usr/bin/g++", "CMAKE_BUILD_TYPE": "None",
                "STOPLINE_GUI": "OFF", "STOPLINE_TESTS": "OFF", "STOPLINE_SEEKER": "OFF", "STOPLINE_LARGE_UNITS": "ON",
                "STOPLINE_MPI_COMPILERS": "/usr/bin/mpicc.openmpi"}
    for level, target in (("-O0", "all"), ("-O2", LIBRARY)):
        flags = {f"CMAKE_{language}_FLAGS": f"{level} -DNDEBUG" for language in ("C", "CXX")}
        run("cmake", "-G", "Ninja", "-S", sources, "-B", products,
            *(f"-D{name}={value}" for name, value in (settings | flags).items()))
        run("ninja", "-C", products, "-j", jobs, target)
    for name in ("*.o", "*.a", "*.gch"):
        for path in products.rglob(name):
            path.unlink()


def program_of(version):
    """Returns the path of that release's `stopline`."""
    folder = CACHE / version
    finished = folder / "finished"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{version}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not finished.exists():
            shutil.rmtree(folder, ignore_errors=True)
            build(version, folder)
            finished.touch()
    return folder / "build/bin/stopline"


if __name__ == "__main__":
    print(program_of(sys.argv[1]))
