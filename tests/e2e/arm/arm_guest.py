"""Debian's arm64 kernel under QEMU's software emulation, without a network card."""
import shutil
import sys
from pathlib import Path

import arm_packages
from arm_packages import output

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "guest"))
from debian_packages import module_files  # noqa: E402
from machine import Machine  # noqa: E402

MODULES = ("virtio_mmio", "virtio_blk", "virtio_console", "9pnet_virtio", "9p", "crc32c_generic", "ext4")


class ArmGuest(Machine):
    """The guest can read `sources` and write `folder`, both under the host's paths. Its disk is discarded."""

    def __init__(self, folder, sources, page_kib, processor):
        kernel = arm_packages.kernel(page_kib)
        image, = kernel.glob("boot/vmlinuz-*")
        command = ["qemu-system-aarch64", "-M", "virt", "-accel", "tcg", "-cpu", processor, "-m", "4G",
                   "-nic", "none", "-nodefaults", "-display", "none", "-no-reboot", "-kernel", image,
                   "-initrd", initramfs(folder, kernel, f"sources {sources}\nfolder {folder}\n"),
                   "-append", "console=ttyAMA0 loglevel=4 panic=-1 mitigations=off cryptomgr.notests",
                   "-drive", f"file={arm_packages.root_image()},format=raw,if=none,id=disk,snapshot=on",
                   "-device", "virtio-blk-device,drive=disk",
                   "-serial", f"file:{folder / 'console'}", "-chardev", "stdio,id=shell",
                   "-device", "virtio-serial-device", "-device", "virtconsole,chardev=shell"]
        for tag, path, options in (("sources", sources, ",readonly=on"), ("folder", folder, "")):
            command += ["-fsdev", f"local,id={tag},path={path},security_model=none,multidevs=remap{options}",
                        "-device", f"virtio-9p-device,fsdev={tag},mount_tag={tag}"]
        super().__init__(command, folder / "console")


def initramfs(folder, kernel, shares):
    root = folder / "initramfs"
    (root / "modules").mkdir(parents=True)
    shutil.copy(arm_packages.root() / "bin/busybox", root)
    shutil.copy(HERE / "init.sh", root / "init")
    (root / "shares").write_text(shares)
    for number, file in enumerate(module_files(kernel, MODULES)):
        shutil.copy(file, root / "modules" / f"{number:03}-{file.name}")
    output("sh", "-c", "find . | qemu-aarch64 ./busybox cpio -o -H newc > ../initramfs.cpio", cwd=root)
    return folder / "initramfs.cpio"
