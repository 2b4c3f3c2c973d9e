"""Debian 12's packages for arm64. They are unpacked into the cache, and never installed."""
import fcntl
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stopline" / "arm64"
MIRROR = "http://deb.debian.org/debian"
SOURCES = [f"deb {MIRROR} {suite} main" for suite in ("bookworm", "bookworm-backports")]
KERNELS = {4: "linux-image-arm64", 16: "linux-image-arm64-16k"}  # by the KiB of a page
PACKAGES = ("busybox-static", "dash", "bash", "coreutils", "base-files", "libc-bin", "gdb", "openmpi-bin",
            "libopenmpi-dev", "qt6-base-dev", "qt6-qpa-plugins", "libqscintilla2-qt6-dev", "qt6-svg-dev", "zlib1g-dev",
            "libzstd-dev", "libssl-dev", "libxxhash-dev", "libdw-dev", "libelf-dev", "libreadline-dev",
            "fonts-dejavu-core", "libgfortran5", "libgomp1", "libc6-dev", "python3")


def output(*command, cwd=None, seconds=1800):
    done = subprocess.run(list(map(str, command)), cwd=cwd, env=dict(os.environ, LC_ALL="C"), text=True,
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=seconds)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed:\n{done.stdout[-20000:]}{done.stderr[-20000:]}")
    return done.stdout


def cached(name, wanted, make):
    """The path `name` in the cache. `make` creates it, unless it has done so for the same `wanted`."""
    path, stamp = CACHE / name, CACHE / f"{name}.requested"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            stamp.unlink(missing_ok=True)
            shutil.rmtree(path, ignore_errors=True)
            make(path)
            stamp.write_text(wanted)
    return path


def complete_root(folder):
    """Does the little of the packages' scripts that is needed, and keeps the linker from the host's files."""
    for link in (path for path in (folder / "usr/lib").rglob("*") if path.is_symlink()):
        if (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(folder / target.relative_to("/"), link.parent))
    for scripts in ("usr/lib/python3.11", "usr/share/gdb"):  # each gdb would compile them under emulation
        output("/usr/bin/python3", "-m", "compileall", "-q", folder / scripts)
    (folder / "usr/bin/mpirun").symlink_to("orterun")
    (folder / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\nuser:x:1000:1000::/home/user:/bin/sh\n")
    (folder / "etc/hosts").write_text("127.0.0.1 localhost guest\n")


def root():
    """The sysroot of the cross build, which is also the guest's root file system."""
    def make(folder):
        output("mmdebstrap", "--variant=extract", "--arch=arm64", "--skip=check/qemu",
               f"--include={','.join(PACKAGES)}", "bookworm", folder, SOURCES[0])
        complete_root(folder)

    return cached("root", " ".join(PACKAGES), make)


def root_image():
    def make(folder):
        folder.mkdir()
        output("/sbin/mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", root(), folder / "disk", "4G")

    return cached("image", " ".join(PACKAGES), make) / "disk"


def kernel(page_kib):
    """The files of a kernel's package."""
    def make(folder):
        with tempfile.TemporaryDirectory() as name:
            state = Path(name)
            (state / "lists/partial").mkdir(parents=True)
            (state / "sources.list").write_text("\n".join(SOURCES) + "\n")
            settings = ["APT::Architecture=arm64", "APT::Architectures=arm64", f"Dir::State={state}",
                        f"Dir::Cache={state}", "Dir::State::status=/dev/null", "Dir::Etc::sourceparts=/dev/null",
                        f"Dir::Etc::sourcelist={state}/sources.list"]
            options = [word for setting in settings for word in ("-o", setting)]
            output("apt-get", *options, "update")
            needs = output("apt-cache", *options, "depends", KERNELS[page_kib])
            current = re.search(r"Depends: (linux-image-\S+)", needs)
            output("apt-get", *options, "download", current[1], cwd=state)
            output("dpkg-deb", "--extract", *state.glob("*.deb"), folder)
        release, = (folder / "lib/modules").iterdir()
        output("qemu-aarch64", root() / "bin/busybox", "depmod", "-b", folder, release.name)

    return cached(f"kernel-{page_kib}k", KERNELS[page_kib], make)
