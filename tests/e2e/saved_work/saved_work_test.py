"""Moves that keep the symbols of libraries, walks that skip long calls, and verbs that ask all ranks at once."""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "claims"))
from claims_case import ClaimsCase, job  # noqa: E402

PROGRAMS = Path(__file__).resolve().parent / "programs"
FILES = "gdb 0 python print(*(one.filename.split('/')[-1] for one in gdb.objfiles()))"


class Tests(ClaimsCase):
    def setUp(self):
        """The library is loaded through a symbolic link, from a folder with a space in its name."""
        super().setUp()
        self.source = PROGRAMS / "sweeps.c"
        libraries = self.folder / "own libraries"
        libraries.mkdir()
        (libraries / "libmodel.so.1").symlink_to("libmodel.so.1.2")
        for words in ([PROGRAMS / "model.c", "-shared", "-fPIC", "-Wl,-soname,libmodel.so.1",
                       "-o", libraries / "libmodel.so.1.2"],
                      [self.source, libraries / "libmodel.so.1", f"-Wl,-rpath,{libraries}", "-o", "app"]):
            subprocess.run(["mpicc", "-g", *words], cwd=self.folder, check=True, timeout=120)

    def all_replies(self, verbs, cells, ranks=2):
        self.output = self.script(verbs, "--json", *job("./app", cells, ranks=ranks))
        return [json.loads(one) for one in self.output.splitlines() if one.startswith("{")]

    def data_of(self, verb, replies):
        return [reply["data"] for reply in replies if reply["verb"] == verb]

    def test_library_after_moves(self):
        look = "print shares rank 0"
        replies = self.all_replies(f"{self.to_last()}; delete; rollback; {look}; rollback; {look}; rollback; {look}; "
                                   f"undo; {look}; {FILES}; break sweep; continue; wait; print number rank 0", 5)
        self.assertEqual([data["values"][0]["value"] for data in self.data_of("print", replies)],
                         ["10", "9", "8", "9", "19"])
        files = " ".join(next(reply["text"] for reply in replies if reply["verb"] == "gdb")).split()
        self.assertEqual([files.count(name) for name in ("libmodel.so.1", "libstopline-mpi-openmpi.so")], [1, 1])

    def test_step_into_a_call_after_a_loop(self):
        for source, compiler, options in (("total.f90", "mpif90", ()), ("total.f90", "mpif90", ("-O2", "-fno-inline")),
                                          ("total.c", "mpicc", ())):
            self.source = PROGRAMS / source
            subprocess.run([compiler, "-g", *options, self.source, "-o", "app"], cwd=self.folder, check=True,
                           timeout=120)
            replies = self.all_replies(f"tbreak {self.at('LOOPS')}; run; wait; step into; wait; ranks", 5_000_000, 1)
            place = self.data_of("ranks", replies)[0]["ranks"][0]["location"]
            self.assertIn("twice", place["function"], (source, options))
            self.assertEqual(place["line"], self.line("CALLED"), (source, options))

    def test_walk_after_long_calls(self):
        cells, numbers = 100_000, (1, 2, 13, 14, 20)
        verbs = "; ".join(f"walk sweep {number} rank 1" for number in numbers)
        walks = [reply["text"] for reply in self.all_replies(f"{self.to_last()}; {verbs}", cells)
                 if reply["verb"] == "walk"]
        self.assertEqual([(text[0], text[-1].strip()) for text in walks],
                         [(f"[1] sweep(cells = {cells}, number = {number}), call {number} of 20",
                           f"returned {cells * number}") for number in numbers])

    def test_deleted_library(self):
        (self.folder / "remove").write_text("rm -r 'own libraries'\n")
        replies = self.all_replies("break model.c:11 if number == 7; run; wait; shell sh remove; walk sweep 3 rank 0; "
                                   "reverse-next; ranks", 5)
        self.assertEqual(next(reply["text"][-1].strip() for reply in replies if reply["verb"] == "walk"), "returned 15")
        places = [rank["location"] for rank in self.data_of("ranks", replies)[0]["ranks"]]
        self.assertEqual([(place["function"], place["line"]) for place in places], [("sweep", 8)] * 2)

    def test_walk_numbers_each_call_of_threads_once(self):
        self.source = PROGRAMS / "team.c"
        subprocess.run(["mpicc", "-g", "-fopenmp", self.source, "-o", "app"], cwd=self.folder, check=True, timeout=120)
        verbs = "; ".join(f"walk leaf {number}" for number in range(1, 13))
        replies = self.all_replies(f"{self.to_last()}; {verbs}", 0, ranks=1)
        shown = [int(re.search(r"id = (\d+)", reply["text"][0])[1]) for reply in replies if reply["verb"] == "walk"]
        self.assertEqual([sorted(shown[first:first + 3]) for first in range(0, 12, 3)],
                         [[10 * step + thread for thread in range(3)] for step in range(4)])

    def test_locals_and_stacks_of_ranks_without_gdb(self):
        ranks, cells = 10, 5
        replies = self.all_replies(f"{self.to_last()}; delete; goto-time-step 3; locals; stack", cells, ranks)
        shown = [{one["name"]: one["value"] for one in rank["variables"]} | {"listed": rank["rank"]}
                 for rank in self.data_of("locals", replies)[0]["ranks"]]
        self.assertEqual([(one["listed"], one["rank"], one["step"], one["sum"]) for one in shown],
                         [(rank, str(rank), "3", str(cells * (7 + 8))) for rank in range(ranks)])
        self.assertEqual([(rank["rank"], rank["frames"][-1]["location"]["line"])
                          for rank in self.data_of("stack", replies)[0]["ranks"]],
                         [(rank, self.line("SHARE")) for rank in range(ranks)])


if __name__ == "__main__":
    unittest.main()
