"""Builds programs/relax.c and its library in the test's folder."""
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("checkpoints", "flight")]
from checkpoint_case import MEANWHILE, MPI, STOPLINE, Case, job  # noqa: E402
from chunks import chunks_of, image_places  # noqa: E402

__all__ = ["MEANWHILE", "MPI", "STOPLINE", "RelaxCase", "image_places", "job", "line"]
SOURCES = Path(__file__).resolve().parent / "programs"


def line(marker: str, source: str = "relax.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*] {marker} ', text))}"


class RelaxCase(Case):
    def setUp(self) -> None:
        super().setUp()
        for name in ("relax.c", "weight.c"):
            shutil.copy(SOURCES / name, self.folder)
        self.build()

    def build(self) -> None:
        for command in (["gcc", "-g", "-shared", "-fPIC", "weight.c", "-o", "libweight.so"],
                        [f"mpicc.{MPI}", "-g", "relax.c", "-o", "relax", "-L.", "-lweight", "-lm",
                         f"-Wl,-rpath,{self.folder}"]):
            subprocess.run(command, cwd=self.folder, check=True, timeout=120)

    def compile(self, name: str) -> None:
        """Another program of the folder."""
        subprocess.run([f"mpicc.{MPI}", "-g", SOURCES / f"{name}.c", "-o", self.folder / name], check=True, timeout=120)

    def compile_text(self, text: str, *options: str) -> None:
        """C code without MPI."""
        subprocess.run(["gcc", "-xc", "-", *options], input=text, text=True, cwd=self.folder, check=True, timeout=120)

    def rebuild(self) -> None:
        """Moves all lines, and changes the code of both files."""
        for name, old, new in (("relax.c", "step == 30", "step == 31"), ("weight.c", "0.5", "0.25")):
            source = self.folder / name
            source.write_text("/* edited */\n" * 3 + source.read_text().replace(old, new))
        self.build()

    def damage(self, name: str, kind: int, rank: int) -> None:
        """Overwrites the middle of each such chunk."""
        data, found = bytearray((self.folder / name).read_bytes()), 0
        for chunk in list(chunks_of(bytes(data))):
            if (chunk.kind, chunk.rank) == (kind, rank) and len(chunk.data) >= 12:
                middle = chunk.data[len(chunk.data) // 2]
                data[middle:middle + 6] = b"damage"
                found += 1
        self.assertGreater(found, 0)
        (self.folder / name).write_bytes(data)
