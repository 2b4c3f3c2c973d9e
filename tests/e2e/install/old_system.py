"""A root file system with the glibc 2.28 of RHEL 8, a shell, and only the folders that a test adds.

Commands run in it as an ordinary user, without a network, and without the system calls after Linux 4.18.
"""
import os
import shlex
import shutil
import subprocess
from pathlib import Path

from support import PROGRAMS
from toolchains import CACHE, skip, toolchain

TOOLS = CACHE / "bundle/tools"
SYSROOT = TOOLS / "x86_64-conda-linux-gnu/sysroot"
USER = 1000
HOME = Path("/home/user")


def need_root():
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "true"]).returncode != 0:
        skip("making a root file system needs root")


class OldSystem:
    def __init__(self, root, *visible):
        """The folders `visible` keep their paths and are read-only."""
        need_root()
        self.root = root
        self.home = root / HOME.relative_to("/")
        shell = toolchain("shell")
        self.visible = [shell, *visible]
        self.sockets = []
        self.path = [folder / "bin" for folder in self.visible] + ["/bin"]
        shutil.copytree(SYSROOT / "lib64", root / "lib64", symlinks=True)
        shutil.copytree(SYSROOT / "usr/lib/locale/C.utf8", root / "usr/lib/locale/C.utf8")
        for name in ("bin", "usr/bin", "etc", "dev", "proc", "sys", "tmp", self.home):
            (root / name).mkdir(parents=True)
        (root / "tmp").chmod(0o1777)
        os.chown(self.home, USER, USER)
        (root / "bin/sh").symlink_to(shell / "bin/bash")
        (root / "usr/bin/env").symlink_to(shell / "bin/env")
        (root / "etc/passwd").write_text(f"root:x:0:0::/:/bin/sh\nuser:x:{USER}:{USER}::{HOME}:/bin/sh\n")
        (root / "etc/group").write_text(f"root:x:0:\nuser:x:{USER}:\n")
        (root / "etc/hosts").write_text("127.0.0.1 localhost old\n")
        subprocess.run([TOOLS / "bin/gcc", PROGRAMS / "old_kernel.c", "-o", root / "bin/old_kernel"], check=True)

    def connect(self, display):
        socket = self.root / display.socket.lstrip("/")
        socket.parent.mkdir()
        socket.touch()
        self.sockets.append(display.socket)

    def command(self, *words, **environment):
        """The command line that runs `words` in the user's home directory."""
        return in_root(self.root, self.path, ["/bin/old_kernel"], self.mounts(), words, environment)

    def mounts(self):
        setup = []
        for folder in (shlex.quote(str(folder)) for folder in self.visible):
            setup += [f"mkdir -p .{folder}", f"mount --bind -o ro {folder} .{folder}"]
        return setup + [f"mount --bind {socket} .{socket}" for socket in self.sockets]


def in_root(root, path, wrapper, mounts, words, environment):
    """The command line that runs `words` through `wrapper`, as the user of this root file system."""
    setup = ["hostname old", "ip link set lo up", f"cd {shlex.quote(str(root))}", "mount -t proc proc proc",
             "mount -t sysfs sysfs sys", "mount -t tmpfs tmpfs dev", "mkdir dev/shm dev/pts", "chmod 1777 dev/shm",
             "mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts", "ln -s pts/ptmx dev/ptmx",
             "ln -s /proc/self/fd dev/fd", "cp -a /dev/null /dev/zero /dev/full /dev/*random /dev/std* dev", *mounts]
    variables = {name: value for name, value in os.environ.items() if name.startswith(("OMPI_", "PRTE_"))}
    variables["PMIX_MCA_gds"] = "hash"  # PMIx 5.0 cannot map its shared store here, also without Stopline
    variables.update(HOME=HOME, PATH=":".join(map(str, path)), **environment)
    return ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child",
            "bash", "-ec", "; ".join(setup) + '; "$@"; exit', "init",
            "chroot", f"--userspec={USER}:{USER}", ".", *wrapper, "/usr/bin/env", "-i", "-C", HOME,
            *(f"{name}={value}" for name, value in variables.items()), *words]
