"""The root file system of a Debian release, with its compiler and its MPICH. It is kept between runs of the tests.

Commands run in it as an ordinary user, without a network, and can change only their home directory and /tmp.
"""
import fcntl
import os
import shlex
import shutil
import subprocess
import sys

from old_system import HOME, USER, in_root, need_root
from toolchains import CACHE, skip

PACKAGES = "gcc,libc6-dev,mpich,libmpich-dev"


def debian_mirror():
    """The one that this host uses."""
    listed = subprocess.run(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"], check=True,
                            capture_output=True, text=True, timeout=60).stdout.split()
    if not listed:
        skip("apt knows no Debian mirror on this host")
    return listed[0]


def debian_root(suite):
    need_root()
    root = CACHE / "debian" / suite
    stamp = root / "requested"
    root.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{root}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != PACKAGES:
            if not shutil.which("mmdebstrap"):
                skip("mmdebstrap is needed to make a Debian system")
            subprocess.run(["rm", "-rf", "--one-file-system", root], check=True, timeout=600)
            # Its mounts end with the namespace, even if it is killed.
            subprocess.run(["unshare", "--mount", "mmdebstrap", "--mode=root", "--variant=essential",
                            f"--include={PACKAGES}", suite, root, f"deb {debian_mirror()} {suite} main"],
                           stdout=sys.stderr, check=True, timeout=2400)
            (root / HOME.relative_to("/")).mkdir()
            (root / "etc/hosts").write_text("127.0.0.1 localhost old\n")
            with open(root / "etc/passwd", "a") as users:
                users.write(f"user:x:{USER}:{USER}::{HOME}:/bin/sh\n")
            stamp.write_text(PACKAGES)
    return root


class DebianSystem:
    def __init__(self, home, suite):
        """`home` is a new folder, which becomes the user's home directory."""
        self.root = debian_root(suite)
        self.home = home
        self.path = ["/usr/bin", "/bin"]
        home.mkdir()
        os.chown(home, USER, USER)

    def command(self, *words, **environment):
        mounts = [f"mount --bind {shlex.quote(str(self.home))} .{HOME}", "mount -t tmpfs tmpfs tmp",
                  "mount -t tmpfs tmpfs var/tmp"]
        return in_root(self.root, self.path, [], mounts, words, environment)


if __name__ == "__main__":
    print(debian_root(sys.argv[1]))
