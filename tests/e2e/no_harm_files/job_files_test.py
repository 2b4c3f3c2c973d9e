"""The job's own files and data: fortified calls of libc, and random bytes."""
import re
import subprocess
import sys
import unittest
import zlib
from pathlib import Path

from files_case import BUILD, MPI, FilesCase, app, job

sys.path.append(str(Path(__file__).resolve().parents[1]))
from record_support import chunks  # noqa: E402

FORTIFY = ("-O1", "-U_FORTIFY_SOURCE", "-D_FORTIFY_SOURCE=2", "-Wno-unused-result")
INTERNAL = "libc's own name for the function. No header declares it, so no program calls it."
EXCUSED_ALIASES = dict.fromkeys(("__open64", "__pread64", "__pwrite64", "__fstat64"), INTERNAL)


def plain_name(name: str) -> str:
    return re.sub(r"^__|_chk$|_2$|64v?", "", name)


class Tests(FilesCase):
    def call(self, *command: object) -> str:
        return subprocess.run(list(map(str, command)), cwd=self.folder, check=True, text=True, capture_output=True,
                              timeout=120).stdout

    def exports(self, library: object) -> set[str]:
        return set(re.findall(r" [TWi] (\w+)", self.call("nm", "-D", "--defined-only", library)))

    def test_aliases_of_wrapped_functions(self) -> None:
        wrapped = self.exports(BUILD / f"bin/libstopline-mpi-{MPI}.so")
        libc = self.exports(self.call("cc", "-print-file-name=libc.so.6").strip())
        plain = set(map(plain_name, wrapped))
        aliases = {name for name in libc if re.search(r"_chk$|_2$|64", name) and plain_name(name) in plain}
        self.assertLessEqual({"__read_chk", "__open64_2", "pwritev64v2", "readdir64"}, aliases)
        self.assertEqual(aliases - wrapped - set(EXCUSED_ALIASES), set())

    def build_fortified(self) -> None:
        self.compile("fortified", *FORTIFY)
        self.assertLessEqual({f"__{name}_chk" for name in ("dprintf", "ppoll", "readlinkat", "ttyname_r")},
                             set(re.findall(r"U (\w+)", self.call("nm", "fortified"))))
        (self.folder / "count.txt").write_text("10\n")
        (self.folder / "link").symlink_to("first")

    def test_fortified_dprintf(self) -> None:
        self.build_fortified()
        output = self.script("break finish; run; wait; point 0 call 1 before; stopline past; go; delete all; continue; "
                             "wait exited", "--rewind", "rerun", *job("./fortified", ranks=1))
        self.assertNotIn("warning", output)
        self.assertEqual((self.names("count*"), self.read("count.txt")), (["count.txt"], b"11\n"))

    def test_fortified_inputs_are_logged(self) -> None:
        self.build_fortified()
        result = "result: 1 25 5 first\n"
        self.assertIn(result, self.stopline("record", "--data=all", *job("./fortified", ranks=1)))
        (self.folder / "link").unlink()
        self.assertIn(result, self.stopline("replay", "run.stopline", "--rank", 0))
        self.assertEqual(self.read("count.txt"), b"11\n")

    def value_logs(self, name: str) -> bytes:
        values, header = 13, 40
        data = self.read(name)
        stored = [(data[begin + 12], data[begin + header:end])
                  for kind, _, begin, end in chunks(self.folder / name) if kind == values]
        return b"".join(zlib.decompress(part) if codec else part for codec, part in stored)

    def test_stripped_export_has_no_random_bytes(self) -> None:
        key = bytes.fromhex(re.findall(r"^(\w{32}) at", self.stopline("record", *app("key")), re.M)[0])
        self.assertIn(key, self.value_logs("run.stopline"))
        for _ in range(2):
            self.stopline("export", "--format", "stripped", "-o", "public.stopline", "run.stopline")
        self.assertNotIn(key, self.value_logs("public.stopline"))
        self.assertNotEqual(self.value_logs("public.stopline"), b"")
        self.assertEqual((self.mode("run.stopline"), self.mode("public.stopline")), (0o600, 0o644))
        self.assertIn("\n  random bytes that the ranks got", self.stopline("info", "run.stopline"))
        output = self.script("replay; wait exited; expect state 0 exited; output", "open", "--yes", "public.stopline")
        self.assertIn("random bytes and file contents were removed", output)
        self.assertNotIn(key.hex(), output)


if __name__ == "__main__":
    unittest.main()
