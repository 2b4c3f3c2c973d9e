"""Debian's kernel under QEMU's software emulation, with the host's programs and without a network card."""
import os
import re
import select
import shlex
import shutil
import subprocess
import time
from pathlib import Path

from debian_packages import module_files, output, unpacked

PACKAGES = "/opt/packages"  # where the guest sees the unpacked packages
BOOT_MODULES = ("virtio_pci", "virtio_blk", "9pnet_virtio", "9p", "crc32c_generic", "ext4")
BOOT_SECONDS = 600
END = "end of the guest's command:"


class Guest:
    """`folder` takes the guest's disk and console. The guest can read each folder of `shared` under the host's path.

    No test may step over a write to watched memory, as `origin` does. QEMU 7.2 then raises two debug exceptions, the
    second on entry to the handler of the first, and the guest's kernel hangs.
    """

    def __init__(self, folder: Path, shared: list[Path], modules: tuple[str, ...]) -> None:
        self.console = folder / "console"
        self.console.touch()
        shares = {f"share{i}": (path, path) for i, path in enumerate([Path("/usr"), Path("/etc"), *sorted(shared)])}
        shares["packages"] = (unpacked(), Path(PACKAGES))
        kernel, = unpacked().glob("boot/vmlinuz-*")
        mounts = "".join(f"{tag} {inside}\n" for tag, (_, inside) in shares.items())
        output("/sbin/mke2fs", "-q", "-t", "ext4", "-E", "lazy_journal_init", folder / "disk", "4G")
        command = ["qemu-system-x86_64", "-accel", "tcg", "-cpu", "max", "-m", "2G", "-nic", "none",
                   "-nodefaults", "-display", "none", "-no-reboot", "-kernel", kernel,
                   "-initrd", initramfs(folder, BOOT_MODULES + modules, mounts),
                   "-append", "console=ttyS0 loglevel=5 panic=-1 mitigations=off cryptomgr.notests",
                   "-drive", f"file={folder / 'disk'},format=raw,if=virtio,cache=unsafe",
                   "-serial", f"file:{self.console}", "-serial", "stdio"]
        for tag, (outside, _) in shares.items():
            command += ["-virtfs",
                        f"local,path={outside},mount_tag={tag},security_model=none,readonly=on,multidevs=remap"]
        self.qemu = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, bufsize=0)

    def await_boot(self) -> None:
        self.read_until("ready\n", BOOT_SECONDS)

    def stop(self) -> None:
        self.qemu.kill()
        self.qemu.communicate()

    def run(self, script: str, seconds: float) -> tuple[int, str]:
        """Runs a shell script as root. Returns its exit code and output."""
        self.qemu.stdin.write(f'sh -ec {shlex.quote(script)} </dev/null 2>&1; echo "{END} $?"\n'.encode())
        end = self.read_until(rf"{END} (\d+)\n", seconds)
        return int(end[1]), end.string[:end.start()]

    def read_until(self, pattern: str, seconds: float) -> re.Match[str]:
        deadline = time.monotonic() + seconds
        received = b""
        while not (found := re.search(pattern, text := received.decode(errors="replace"))):
            ready = select.select([self.qemu.stdout], [], [], max(0, deadline - time.monotonic()))[0]
            more = os.read(self.qemu.stdout.fileno(), 65536) if ready else b""
            if not more:
                cause = "QEMU has ended" if ready else f"The guest has not finished within {seconds} s"
                raise AssertionError(f"{cause}.\n{text}\nConsole:\n{self.console.read_text(errors='replace')}")
            received += more
        return found


def initramfs(folder: Path, modules: tuple[str, ...], mounts: str) -> Path:
    root = folder / "initramfs"
    (root / "modules").mkdir(parents=True)
    shutil.copy(unpacked() / "bin/busybox", root)
    shutil.copy(Path(__file__).with_name("init.sh"), root / "init")
    (root / "shares").write_text(mounts)
    for number, file in enumerate(module_files(modules)):
        shutil.copy(file, root / "modules" / f"{number:03}-{file.name}")
    output("sh", "-c", "find . | ./busybox cpio -o -H newc > ../initramfs.cpio", cwd=root)
    return folder / "initramfs.cpio"
