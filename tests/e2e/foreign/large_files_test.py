"""Programs and libraries of 16 MiB and more are read through the index cache, and give the same answers."""
import os
import subprocess
import unittest
from pathlib import Path

from foreign_case import LIBRARY, MPI, Case, job, line

TOUR = (f"break {line('large_part.c', 'TRIPLE')}; run; wait; expect print value rank 1 = 2; reverse-step; "
        "rollback; focus all; delete all; break triple; continue; wait; expect print value rank 0 = 1")


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.cache = self.gates / "cache"
        self.environment["STOPLINE_INDEX_CACHE"] = str(self.cache)

    def enlarge(self, name: str) -> None:
        (self.gates / "padding").write_bytes(bytes(16 << 20))
        subprocess.run(["objcopy", "--add-section", f".padding={self.gates}/padding", self.folder / name], check=True,
                       timeout=120)

    def build_large(self, build_id: str = "sha1") -> None:
        self.build("libpart.so", "large_part.c", *LIBRARY, f"-Wl,--build-id={build_id}")
        self.build("app", "large_main.c", "-lpart", f"-Wl,--build-id={build_id}")
        self.enlarge("libpart.so")
        self.enlarge("app")

    def indexes(self) -> dict[Path, int]:
        """Without that of the system's libstdc++, which is large enough for one if it has debug information."""
        return {path: path.stat().st_mtime_ns for path in self.cache.glob("*/*.gdb-index")
                if b"__cxa_throw" not in path.read_bytes()}

    def check_index_is_built_once(self, build_id: str) -> None:
        self.build_large(build_id)
        self.script(TOUR, *job("./app"))
        built = self.indexes()
        self.assertEqual(len(built), 2)
        self.assertEqual(self.cache.stat().st_mode & 0o777, 0o700)
        self.script(f"{TOUR}; expect sources triple contains large_part.c:2", *job("./app"))
        self.assertEqual(self.indexes(), built)

    def test_index_is_built_once(self) -> None:
        self.check_index_is_built_once("sha1")

    def test_without_build_id(self) -> None:
        self.check_index_is_built_once("none")

    def test_changed_file_with_same_size_and_time(self) -> None:
        self.build_large("none")
        for name, indexes in ("triple", 2), ("treble", 4):
            for file in self.folder / "app", self.folder / "libpart.so":
                before = file.stat()
                # The first occurrence is the dynamic symbol, whose hash must stay valid.
                head, symbol, rest = file.read_bytes().partition(b"triple")
                file.write_bytes(head + symbol + rest.replace(symbol, name.encode()))
                os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))
            output = self.script(f"break main; run; wait; gdb 0 whatis {name}", *job("./app", ranks=1))
            self.assertIn("type = int (int)", output)
            self.assertEqual(len(self.indexes()), indexes)

    def test_oldest_entries_are_removed(self) -> None:
        self.build_large()
        self.cache.mkdir(mode=0o700)
        for age, name in enumerate(("index-1-1-gdb-13", "index-2-2-gdb-13", "notes")):
            (self.cache / name).mkdir()
            with open(self.cache / name / "sparse", "wb") as file:
                file.truncate(300 << 20)
            os.utime(self.cache / name, (0, 1000 - age))
        self.script("break main; run; wait", *job("./app"))
        kept = sorted(path.parent.name for path in self.cache.glob("*/sparse"))
        self.assertEqual(kept, ["index-1-1-gdb-13", "notes"])

    def test_shared_directory_is_not_used(self) -> None:
        self.build_large()
        self.cache.mkdir()
        self.cache.chmod(0o777)
        self.script(TOUR, *job("./app"))
        self.assertEqual(list(self.cache.iterdir()), [])

    def test_fortran(self) -> None:
        self.build("app", "large_main.f90", "-Wl,--build-id", compiler=f"mpifort.{MPI}")
        self.enlarge("app")
        for directory, indexes in ("", 0), (str(self.cache), 1), (str(self.cache), 1):
            self.environment["STOPLINE_INDEX_CACHE"] = directory
            self.script(f"break Advance; start; expect where 0 {line('large_main.f90', 'FIRST')}; continue; wait; "
                        f"expect where 0 {line('large_main.f90', 'ADVANCE')}; expect print Steps = 7; "
                        "expect print grid::steps = 7; rollback; expect print steps = 7", *job("./app", ranks=1))
            self.assertEqual(len(self.indexes()), indexes)


if __name__ == "__main__":
    unittest.main()
