"""The Debian packages that only the guest runs. They are unpacked into the cache, and never installed."""
import fcntl
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stopline" / "guest"
KERNEL = "linux-image-amd64"  # depends on the package of the current kernel
PACKAGES = ("busybox-static", "nfs-kernel-server", "nfs-common", "rpcbind", "libtirpc3", "libwrap0")


def output(*command: object, cwd: Path | None = None) -> str:
    done = subprocess.run(list(map(str, command)), cwd=cwd, env=dict(os.environ, LC_ALL="C"), text=True,
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=900)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def unpack(folder: Path) -> None:
    kernel = re.search(r"Depends: (linux-image-\S+)", output("apt-cache", "depends", KERNEL))
    if not kernel:
        raise RuntimeError(f"apt does not know {KERNEL}. The guest tests need Debian, and `apt-get update`.")
    # Debian 12's packages have files in /bin, /sbin and /lib.
    for name in ("bin", "sbin", "lib"):
        (folder / "usr" / name).mkdir(parents=True)
        (folder / name).symlink_to(f"usr/{name}")
    with tempfile.TemporaryDirectory() as name:
        downloads = Path(name)
        output("apt-get", "download", kernel[1], *PACKAGES, cwd=downloads)
        for package in downloads.glob("*.deb"):
            output("bash", "-o", "pipefail", "-c", 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink',
                   package, cwd=folder)
    release, = (folder / "lib/modules").iterdir()
    output(folder / "bin/busybox", "depmod", "-b", folder, release.name)


def unpacked() -> Path:
    """Returns the root of the packages' files."""
    folder = CACHE / "packages"
    stamp = folder / "requested"
    wanted = " ".join((KERNEL, *PACKAGES))
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != wanted:
            shutil.rmtree(folder, ignore_errors=True)
            unpack(folder)
            stamp.write_text(wanted)
    return folder


def module_files(root: Path, names: tuple[str, ...]) -> list[Path]:
    """The files of kernel modules and of their dependencies, in the order of loading."""
    release, = (root / "lib/modules").iterdir()
    needs = {}
    for line in (release / "modules.dep").read_text().splitlines():
        file, dependencies = line.split(":")
        needs[file] = dependencies.split()
    files = {Path(file).name.split(".")[0]: file for file in needs}
    built_in = {Path(file).stem for file in (release / "modules.builtin").read_text().split()}

    def closure(file: str) -> list[str]:
        return [earlier for dependency in needs[file] for earlier in closure(dependency)] + [file]

    order = (file for name in names if name not in built_in for file in closure(files[name]))
    return [release / file for file in dict.fromkeys(order)]
