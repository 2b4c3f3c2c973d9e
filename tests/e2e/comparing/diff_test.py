"""`stopline diff`, and the verbs `diff` and `diff-origin`."""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, STOPLINE, Case, job  # noqa: E402

sys.path.append(str(Path(__file__).resolve().parents[1] / "flight"))
from chunks import DATA_CONTENTS, chunks_of  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/comparing" / MPI


def number_of(marker: str, source: str = "drift.c") -> int:
    return next(i for i, text in enumerate((SOURCES / source).read_text().splitlines(), 1) if f"/* {marker} */" in text)


def at(marker: str, source: str = "drift.c") -> str:
    return f"{source}:{number_of(marker, source)}"


class Tests(Case):
    maxDiff = None

    def record(self, name: str, command: str, ranks: int = 3, data: str = "all") -> None:
        program, *arguments = command.split()
        self.stopline("record", f"--data={data}", "-o", name, *job(PROGRAMS / program, *arguments, ranks=ranks),
                      code=None if "crash" in arguments else 0)

    def diff(self, *arguments: object, code: int = 1) -> list[str]:
        return self.stopline("diff", *arguments, code=code).splitlines()

    def first(self, *arguments: object) -> Any:
        return json.loads(self.diff("--json", *arguments)[0])["differences"][0]

    def debug(self, verbs: str, command: str, *options: object, code: int = 0) -> str:
        program, *arguments = command.split()
        return self.script(verbs, *NO_RERUN, *options, *job(PROGRAMS / program, *arguments, ranks=3), code=code)

    def test_values_and_tolerances(self) -> None:
        self.record("good", "drift")
        self.record("bad", "drift value tiny")
        self.assertEqual(self.diff("good", "good", code=0), ["No difference in 18 messages and 0 collectives."])
        expected = [f"First difference: rank 1, {at('SEND')}, iteration 4: MPI_Send to rank 2, tag 7",
                    "  element 2: good 12, bad 12.5",
                    "  no other value of 4 x double differs",
                    f"  received by rank 2 at {at('POST')}",
                    "Compared 18 messages and 0 collectives. The differences reach ranks 0-2."]
        self.assertEqual(self.diff("--rtol", "1e-9", "good", "bad"), expected)
        self.assertEqual(self.diff("--atol", "1e-9", "good", "bad"), expected)
        self.assertEqual(self.diff("good", "bad")[:2],
                         [f"First difference: rank 0, {at('SEND')}, iteration 2: MPI_Send to rank 1, tag 7",
                          f"  element 1: good 21, bad {21 + 2 ** -40}"])
        self.diff("--atol", "0.5", "good", "bad", code=0)
        self.diff("--rtol", "0.041", "good", "bad", code=1)
        self.diff("--rtol", "0.042", "good", "bad", code=0)
        report = json.loads(self.diff("--json", "--rtol", "1e-9", "good", "bad")[0])
        self.assertEqual([(one["rank"], one["from"]) for one in report["spread"]], [(0, 2), (1, None), (2, 1)])
        self.assertEqual(report["differences"][0]["repeats"], 3)

    def test_another_build(self) -> None:
        self.record("good", "drift_other")
        self.record("bad", "drift value")
        lines = self.diff("good", "bad")
        self.assertEqual(lines[1], "  element 2: good 12, bad 12.5")
        self.assertEqual(lines[4], f"  in the good run this call is at drift.c:{number_of('SEND') + 991}")

    def test_calls_and_sizes(self) -> None:
        self.record("good", "drift")
        self.record("size", "drift size value")
        self.assertEqual(self.diff("good", "size")[:2],
                         [f"First difference: rank 2, {at('SEND')}, iteration 3: MPI_Send to rank 0, tag 7",
                          "  size: good 4 x double, bad 3 x double"])
        self.record("call", "drift call")
        self.assertEqual(self.diff("good", "call")[:2],
                         [f"First difference: rank 2, {at('SEND')}, iteration 5: MPI_Send to rank 0, tag 8",
                          f"  the good run calls MPI_Send to rank 0, tag 7 at {at('SEND')} instead"])
        self.record("both", "drift call value")
        self.assertEqual(self.first("good", "both")["bad"], "12.5")
        self.record("barrier", "drift barrier value")
        self.assertEqual(self.first("good", "barrier")["call"]["function"], "MPI_Barrier")
        self.assertEqual(self.first("--ignore", at("BARRIER"), "good", "barrier")["bad"], "12.5")
        self.assertEqual(self.first("--ignore", at("BARRIER"), "barrier", "good")["bad"], "12")
        self.record("crash", "drift crash")
        first = self.first("good", "crash")
        self.assertEqual((first["kind"], first["call"]["rank"], first["goodCall"]["iteration"]), ("end", 1, 5))

    def test_noise(self) -> None:
        for name in ("good", "second", "third"):
            self.record(name, "drift timed")
        self.assertEqual(self.first("good", "third")["call"]["location"]["line"], number_of("SUM"))
        for site in (at("SUM"), "sum"):
            self.assertEqual(self.diff("--ignore", site, "good", "third", code=0),
                             ["No difference in 18 messages and 0 collectives."])
        self.assertIn("Note: there is no MPI call to ignore at `ift.c`.",
                      self.diff("--ignore", "ift.c", "good", "third"))
        self.assertEqual(self.diff("--noise", "second", "good", "third", code=0),
                         ["No difference in 18 messages and 12 collectives.",
                          f"Note: noise was ignored at {at('SUM')}."])
        # The noisy line also carries results: in another element, and in other calls.
        for fault, expected in (("energy", (9, 1, "3", "4")), ("work", (6, 0, "3", "5"))):
            self.record(fault, f"drift timed {fault}")
            first = self.first("--noise", "second", "good", fault)
            self.assertEqual((first["call"]["iteration"], first["index"], first["good"], first["bad"]), expected)
        self.assertEqual(first["contributors"], [0])

    def test_rank_counts(self) -> None:
        self.record("good", "halo_one_short", ranks=1)
        self.record("bad", "halo_one_short")
        lines = self.diff("good", "bad")
        self.assertEqual(lines[0], "First difference: rank 0, halo_one_short.c:23, iteration 1: MPI_Gather with root 0")
        self.assertRegex(lines[1], r"^  element 0: good 1\.\d+, bad 1\.\d+$")
        self.assertEqual(lines[-1], "Note: not compared: 20 point-to-point messages.")
        first = self.first("--atol", "0.1", "good", "bad")
        self.assertEqual((first["call"]["rank"], first["index"]), (1, 4))
        output = self.debug("run; wait exited; diff-origin", "halo_one_short", "--reference", "good", "--atol", "0.1")
        self.assertRegex(output, r"\[1\] halo_one_short.c:21 .* assigned to u\[1\]")

    def test_refusals(self) -> None:
        self.record("plain", "drift", data="none")
        self.record("good", "drift")
        self.record("two", "drift", ranks=2)
        whole = bytearray((self.folder / "good").read_bytes())
        contents = next(chunk.data for chunk in chunks_of(bytes(whole)) if chunk.kind == DATA_CONTENTS)
        whole[contents[len(contents) // 2]] ^= 1
        (self.folder / "damaged").write_bytes(whole)
        for arguments, text in ((("good", "plain"), "plain has no message contents. Record it with --data=all"),
                                (("missing", "good"), "missing"), (("good", "damaged"), "damaged"),
                                (("good",), "diff needs two recordings"),
                                (("--rtol", "-1", "good", "good"), "--rtol needs a number of 0 or more"),
                                (("good", "two"), "no data that could be compared")):
            self.assertIn(text, "\n".join(self.diff(*arguments, code=2)))

    def test_memory_does_not_grow(self) -> None:
        kibibytes = []
        for length, messages in (("long", 250_000), ("huge", 1_000_000)):
            self.record("good", f"drift {length}", ranks=1)
            self.record("bad", f"drift {length} tiny", ranks=1)
            with subprocess.Popen([STOPLINE, "diff", "--json", "good", "bad"], cwd=self.folder,
                                  stdout=subprocess.PIPE) as process:
                assert process.stdout
                report = json.load(process.stdout)
                usage = os.wait4(process.pid, 0)[2]
            self.assertEqual((report["messages"], report["differences"][0]["repeats"]), (messages, messages - 1))
            kibibytes.append(usage.ru_maxrss)
            print(f"{messages} messages: {usage.ru_utime + usage.ru_stime:.1f} s, {usage.ru_maxrss} KiB")
        self.assertLess(kibibytes[1] - kibibytes[0], 4096)  # the content streams alone grow by 46 MiB

    def test_debugging_run(self) -> None:
        self.record("good", "drift")
        output = self.debug(f"break {at('POST')} if step == 2; run; wait; -diff; diff reference good; -diff-origin; "
                            "delete all; continue; wait exited; diff rtol 1e-9; diff-origin; "
                            "expect print step rank 1 = 3; diff rtol 0 ignore main; diff ignore none",
                            "drift value tiny")
        self.assertIn("name the recording of a good run", output)
        self.assertEqual(re.findall(r"First difference: (rank \d), .* (iteration \d)", output),
                         [("rank 0", "iteration 2"), ("rank 1", "iteration 4"), ("rank 0", "iteration 2")])
        self.assertIn("Note: the good run goes on beyond the present place of ranks 0-2.", output)
        self.assertRegex(output, rf"\[1\] {at('FAULT')}  12.5  assigned to u\[2\]")

    def guided(self, suffix: str) -> None:
        self.record("good", f"relax{suffix}")
        output = self.debug("run; wait exited; diff-origin; operand auto", f"relax_bad{suffix}", "--reference", "good")
        self.assertIn("assigned to masses[30]", output)
        last = output[output.rindex("assigned"):]
        self.assertRegex(output, rf"{at('FAULT', 'relax.c')}  \S+  assigned to weights\[30\]")
        self.assertIn("with equal operands, so the difference begins here", last)
        self.assertNotRegex(output, "note:")

    def test_good_run_guides_the_operands(self) -> None:
        self.guided("")

    def test_good_run_guides_optimised_operands(self) -> None:
        self.guided("_O2")

    def test_tutorial(self) -> None:
        self.stopline("record", "--data=all", "-o", "good", *job(BUILD / "demo/river_old", ranks=4))
        tutorial = (SOURCES.parents[3] / "resources/docs/comparing.md").read_text()
        verbs = re.findall(r"```\n(run\n.*?)\n```", tutorial, re.S)[0].replace("\n", "; ")
        output = self.script(f"{verbs}; expect where 0 river.c:37; focus 0; reverse-step; reverse-step; "
                             "expect where 0 river.c:15",
                             *NO_RERUN, "--reference", "good", *job(BUILD / "demo/river", ranks=4))
        self.assertIn("* operation 1: [3] river.c:21  after event 24  -nan", output)
        self.assertIn("the good run has 1.952 from river.c:37, with equal operands", output)

    def test_good_program_is_gone(self) -> None:
        """The recording has kept it."""
        shutil.copy(PROGRAMS / "relax", self.folder / "old")
        self.stopline("record", "--data=all", "-o", "good", *job(self.folder / "old", ranks=3))
        shutil.copy(PROGRAMS / "drift", self.folder / "old")
        output = self.debug("run; wait exited; diff-origin; operand auto", "relax_bad", "--reference", "good")
        self.assertIn("the good run has 31.25 from relax.c:22, with equal operands", output)
        self.assertIn("rank 0 sends 85865.5 instead of 85834.5 in line 39, as in the good run", output)

    def test_differing_call_in_a_debugging_run(self) -> None:
        self.record("good", "drift")
        self.debug("run; wait exited; diff-origin; expect print step rank 2 = 4; expect print tag rank 2 = 8",
                   "drift call", "--reference", "good")

    def test_opened_recording(self) -> None:
        self.record("good", "drift")
        self.record("bad", "drift value")
        output = self.script("diff; diff-origin; diff", "open", "bad", "--reference", "good")
        self.assertEqual(output.count("element 2: good 12, bad 12.5"), 3, output)
        self.assertRegex(output, rf"\[1\] {at('FAULT')}  12.5  assigned to u\[2\]")

    def check_forms(self, **indices: int | None) -> None:
        """Each form of communication must blame rank 1 and lead to the fault."""
        for form, index in indices.items():
            with self.subTest(form):
                self.record("good", f"forms {form}")
                output = self.debug("run; wait exited; diff; diff-origin; -operand auto", f"forms {form} bad",
                                    "--reference", "good", "--json")
                replies = {reply["verb"]: reply for reply in map(json.loads, re.findall("^{.*", output, re.M))}
                differences = replies["diff"]["data"]["differences"]
                self.assertEqual([(one["call"]["rank"], one.get("index"), one.get("count", 1)) for one in differences],
                                 [(1, index, 1)])
                if index is not None:
                    self.assertEqual(float(differences[0]["bad"]) - float(differences[0]["good"]), 0.5)
                links = replies["diff-origin"]["data"]["links"] + replies["operand"]["data"].get("links", [])
                self.assertIn((1, number_of("FAULT", "forms.c")),
                              [(link["rank"], link["location"].get("line")) for link in links])

    def test_messages(self) -> None:
        self.check_forms(large=299995, persistent=5, wildcard=5, overtaking=5, put=None)

    def test_collectives(self) -> None:
        self.check_forms(bcast=5, gather=13, gatherv=5, allgather=13, scatter=1, alltoall=3, iallreduce=5, maximum=None)

    def test_padding(self) -> None:
        for form, position in (("struct", "element 5, value 1"), ("bytes", "byte 88 (read as double)"),
                               ("longdouble", "element 5")):
            self.record("good", f"forms {form}")
            self.record("bad", f"forms {form} bad")
            lines = self.diff("good", "bad")
            self.assertEqual(lines[1], f"  {position}: good 105, bad 105.5")
            self.diff("--atol", "0.5", "good", "bad", code=0)


if __name__ == "__main__":
    unittest.main()
