"""Debian's kernel under QEMU's software emulation, with the host's programs and without a network card."""
import shutil
from pathlib import Path

from debian_packages import module_files, output, unpacked
from machine import Machine

PACKAGES = "/opt/packages"  # where the guest sees the unpacked packages
BOOT_MODULES = ("virtio_pci", "virtio_blk", "9pnet_virtio", "9p", "crc32c_generic", "ext4")


class Guest(Machine):
    """`folder` takes the guest's disk and console. The guest can read each folder of `shared` under the host's path.

    No test may step over a write to watched memory, as `origin` does. QEMU 7.2 then raises two debug exceptions, the
    second on entry to the handler of the first, and the guest's kernel hangs.
    """

    def __init__(self, folder: Path, shared: list[Path], modules: tuple[str, ...]) -> None:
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
                   "-serial", f"file:{folder / 'console'}", "-serial", "stdio"]
        for tag, (outside, _) in shares.items():
            command += ["-virtfs",
                        f"local,path={outside},mount_tag={tag},security_model=none,readonly=on,multidevs=remap"]
        super().__init__(command, folder / "console")


def initramfs(folder: Path, modules: tuple[str, ...], mounts: str) -> Path:
    root = folder / "initramfs"
    (root / "modules").mkdir(parents=True)
    shutil.copy(unpacked() / "bin/busybox", root)
    shutil.copy(Path(__file__).with_name("init.sh"), root / "init")
    (root / "shares").write_text(mounts)
    for number, file in enumerate(module_files(unpacked(), modules)):
        shutil.copy(file, root / "modules" / f"{number:03}-{file.name}")
    output("sh", "-c", "find . | ./busybox cpio -o -H newc > ../initramfs.cpio", cwd=root)
    return folder / "initramfs.cpio"
