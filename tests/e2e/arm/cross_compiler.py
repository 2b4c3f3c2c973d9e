"""GCC 16 for Debian 12 on arm64, which runs on this host. It is unpacked into the cache, and never installed.

Debian 12 has no such compiler, so it comes from Debian 14. The runtime libraries of that one need a newer glibc, so
they come from conda-forge, like those that .ci/toolchain installs on an Arm host.
"""
import shlex
import shutil

import arm_packages
from arm_packages import cached, output

COMPILER = "g++-16-aarch64-linux-gnu"
SUITE = "forky"
RUNTIME = "gxx_impl_linux-aarch64=16"


def is_program(path):
    if path.is_symlink() or not path.is_file() or ".so" in path.name:
        return False
    with path.open("rb") as file:
        return file.read(4) == b"\x7fELF"


def compiler():
    """Its programs use the loader and the libraries of their own release."""
    def make(folder):
        expiry = output("apt-config", "dump", "Acquire::Check-Valid-Until").strip()  # the host's rule for its mirror
        output("mmdebstrap", "--variant=extract", f"--include={COMPILER}", *([f"--aptopt={expiry}"] if expiry else []),
               SUITE, folder, f"deb {arm_packages.MIRROR} {SUITE} main")
        libraries = folder / "usr/lib/x86_64-linux-gnu"
        for path in filter(is_program, (*folder.glob("usr/bin/aarch64-*"), *folder.glob("usr/libexec/gcc-cross/**/*"))):
            output("patchelf", "--set-interpreter", libraries / "ld-linux-x86-64.so.2", path)
            output("patchelf", "--force-rpath", "--set-rpath", libraries, path)
        for runtime_part in ("include", "lib"):
            shutil.rmtree(folder / "usr/aarch64-linux-gnu" / runtime_part)

    return cached("compiler", f"{SUITE} {COMPILER}", make)


def runtime():
    """The folder with GCC's headers, static libraries and start files."""
    def make(folder):
        output("micromamba", "create", "--quiet", "--yes", "--always-copy", "--override-channels", "--channel",
               "conda-forge", "--platform", "linux-aarch64", "--prefix", folder, RUNTIME)
        specs, = folder.glob("lib/gcc/*/*/specs")
        specs.unlink()  # It would add a search path to each program.

    folder, = cached("runtime", RUNTIME, make).glob("lib/gcc/*/*")
    return folder


def command(name):
    """A script that runs gcc or g++."""
    tools, libraries = compiler(), runtime()
    words = [tools / f"usr/bin/aarch64-linux-gnu-{name}-16", f"-B{libraries}/"]
    if name == "g++":
        headers = libraries / "include/c++"
        words += ["-nostdinc++", f"-isystem{headers}", f"-isystem{headers}/aarch64-conda-linux-gnu"]
    path = tools / name
    path.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, words))} "$@"\n')
    path.chmod(0o755)
    return path
