"""Packs a finished build with the parts of a conda environment that it needs. make-bundle runs this.

usage: assemble.py BUILD ENVIRONMENT

Everything that is not Stopline's goes to lib/stopline/runtime, in the layout of the environment. Programs find
their libraries by DT_RPATH. It takes precedence over LD_LIBRARY_PATH and sets no variable for the user's program.
"""
import compileall
import json
import os
import py_compile
import re
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Iterable
from pathlib import Path

GLIBC_LIBRARY = re.compile(r"(ld-linux-x86-64|lib(c|m|dl|pthread|rt|util|resolv))\.so\.\d")
PYTHON = f"python{sys.version_info.major}.{sys.version_info.minor}"
UNUSED_PYTHON = shutil.ignore_patterns(
    "__pycache__", "site-packages", "config-*", "_sysconfig*", "build-details.json", "test", "_test*", "*_test.*",
    "xx*", "_xx*", "ensurepip", "venv", "idlelib", "tkinter", "_tkinter*", "turtle*", "pydoc_data", "sqlite3",
    "_sqlite3*")
# Without the plugins of xcbglintegrations, Qt never asks for an OpenGL driver.
QT_PLUGINS = ["platforms/libqxcb.so", "platforms/libqoffscreen.so", "iconengines/libqsvgicon.so",
              "imageformats/libqsvg.so", "imageformats/libqgif.so", "imageformats/libqjpeg.so",
              "platforminputcontexts/libcomposeplatforminputcontextplugin.so"]
FONTS = ["DejaVuSans.ttf", *(f"SourceCodePro-{style}.ttf" for style in ("Regular", "Bold", "It", "BoldIt"))]
STATICALLY_LINKED = ["zlib", "xxhash"]
# Packages whose licence texts are in another package of the same source.
LICENSED_ELSEWHERE = {"libfreetype6": "freetype", "gxx_impl_linux-64": "gcc_impl_linux-64"}
# conda writes the environment's path into its binaries. The bundle must not read from the builder's directory.
SYSTEM_PATHS = {"/share/terminfo": "/lib/terminfo:/usr/share/terminfo", "/etc": "/etc", "/var": "/var", "": "/usr"}


def output(*command: object) -> str:
    return subprocess.run(list(map(str, command)), check=True, stdout=subprocess.PIPE, text=True).stdout


def is_elf(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(4) == b"\x7fELF"


def binaries(folder: Path) -> list[Path]:
    return sorted(path for path in folder.rglob("*") if path.is_file() and is_elf(path))


def needed_libraries(binary: Path) -> list[str]:
    return [name for name in output("patchelf", "--print-needed", binary).split() if not GLIBC_LIBRARY.fullmatch(name)]


class Bundle:
    def __init__(self, root: Path, environment: Path) -> None:
        self.root = root
        self.environment = environment
        self.private = root / "lib/stopline"
        self.runtime = self.private / "runtime"
        self.sources: set[Path] = set()

    def copy(self, source: str | Path, target: str | Path) -> None:
        self.sources.add(Path(source).resolve())
        Path(target).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)

    def replace_environment_path(self, binary: Path) -> None:
        prefix = bytes(self.environment)

        def shortened(string: re.Match[bytes]) -> bytes:
            text = string[0]
            for below, replacement in SYSTEM_PATHS.items():
                text = text.replace(prefix + below.encode(), replacement.encode())
            return text.ljust(len(string[0]), b"\0")

        binary.chmod(0o755)
        binary.write_bytes(re.sub(re.escape(prefix) + rb"[^\0]*", shortened, binary.read_bytes()))

    def add_gdb(self) -> None:
        self.copy(self.environment / "bin/gdb", self.runtime / "bin/gdb")
        printers = [f"share/{path.name}/python" for path in self.environment.glob("share/gcc-*")]
        for folder in (f"lib/{PYTHON}", "share/gdb/python", *printers):
            shutil.copytree(self.environment / folder, self.runtime / folder, ignore=UNUSED_PYTHON,
                            copy_function=self.copy)
        # With this file, Python ignores the PYTHONHOME and PYTHONPATH of the user's own Python.
        (self.runtime / "bin/python._pth").write_text(f"../lib/{PYTHON}\n../lib/{PYTHON}/lib-dynload\n")
        # Every rank starts a gdb, and the bundle may be read-only.
        compileall.compile_dir(self.private, quiet=1, stripdir=str(self.root),
                               invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)

    def add_window(self) -> None:
        """app/cli/qt_platform.cpp looks for these folders."""
        for plugin in QT_PLUGINS:
            self.copy(self.environment / "lib/qt6/plugins" / plugin, self.private / "plugins" / plugin)
        for font in FONTS:
            self.copy(self.environment / "fonts" / font, self.private / "fonts" / font)
        shutil.copy(Path(__file__).with_name("fonts.conf"), self.private / "fonts")

    def add_libraries(self) -> None:
        folder = self.runtime / "lib"
        for library in list(self.private.glob("libZydis.so*")):
            library.rename(folder / library.name)
        pending = binaries(self.root)
        while pending:
            binary = pending.pop()
            needed = needed_libraries(binary)
            for name in needed:
                if not (folder / name).exists():
                    self.copy(self.environment / "lib" / name, folder / name)
                    pending.append(folder / name)
            self.replace_environment_path(binary)
            output("strip", "--strip-debug", binary)
            output("patchelf", "--remove-rpath", binary)
            if needed and binary.name.startswith("libstopline"):
                sys.exit(f"make-bundle: {binary.name} would load {', '.join(needed)} into the user's program.")
            if needed:
                output("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/" + os.path.relpath(folder, binary.parent),
                       binary)

    def add_licences(self) -> None:
        folder = self.root / "share/doc/stopline/third-party"
        always = [*STATICALLY_LINKED, *LICENSED_ELSEWHERE.values()]
        rows = []
        for record in sorted(self.environment.glob("conda-meta/*.json")):
            package = json.loads(record.read_text())
            name = package["name"]
            if name in LICENSED_ELSEWHERE or not (name in always or self.has_any(package["files"])):
                continue
            unpacked = Path(package["extracted_package_dir"])
            texts = [path for path in (unpacked / "info/licenses", unpacked / "share/licenses") if path.is_dir()]
            if not texts:
                sys.exit(f"make-bundle: the licence of {name} is not in {unpacked}. If micromamba's cache was "
                         f"cleaned, delete {self.environment} and run make-bundle again.")
            shutil.copytree(texts[0], folder / name)
            shutil.copytree(unpacked / "info/recipe", folder / name / "recipe")
            rows.append(f"| {name} | {package['version']} | {package['license']} | {package['fn']} |\n")
        shutil.copytree(self.environment / "qscintilla/licences", folder / "qscintilla")
        (folder / "README.md").write_text(
            "# Other software in this bundle\n\nZydis (MIT) comes from the host that built the bundle.\n"
            "QScintilla (GPL-3.0-only) is linked into the program. Its recipe names Debian's source archive.\n"
            "These packages come from conda-forge. Each folder holds a package's "
            "licence and its recipe, which names the\nsource archive and the patches. "
            "The text of the GPL is in ../LICENSE.\n\n| Package | Version | Licence | File |\n|---|---|---|---|\n"
            + "".join(rows))

    def has_any(self, files: Iterable[str]) -> bool:
        return any(self.environment / name in self.sources for name in files)

    def pack(self, archive: Path) -> None:
        def without_owner(entry: tarfile.TarInfo) -> tarfile.TarInfo:
            entry.uid = entry.gid = 0
            entry.uname = entry.gname = ""
            entry.mode = 0o755 if entry.mode & 0o100 else 0o644
            return entry

        with tarfile.open(archive, "w:gz", compresslevel=6) as packed:
            packed.add(self.root, self.root.name, filter=without_owner)


def main() -> None:
    build, environment = (Path(argument).resolve() for argument in sys.argv[1:])
    version = output(build / "bin/stopline", "--version").split()[-1]
    root = build / f"stopline-{version}"
    shutil.rmtree(root, ignore_errors=True)
    output("cmake", "--install", build, "--prefix", root)
    bundle = Bundle(root, environment)
    bundle.add_gdb()
    bundle.add_window()
    bundle.add_libraries()
    bundle.add_licences()
    archive = build / f"{root.name}-linux-x86_64.tar.gz"
    bundle.pack(archive)
    print(archive)


if __name__ == "__main__":
    main()
