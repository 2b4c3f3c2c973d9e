"""`explain` and `origin` name the input from which a value comes, and explain a lack of memory."""
import re
import resource
import shutil
import struct
import unittest

from explain_case import DEMO, REFERENCE, SOURCES, ExplainCase, job

KEYS = ("unused", "mapped", "streamed", "scaled", "digits", "sent")
PLAIN = "\n" + "".join(f"{key} 25\n" for key in KEYS)
UNTIDY = "# mapped 25\r\n" + " # or 25\r\n".join(f"\t{key}\t \t25" for key in KEYS)


class Tests(ExplainCase):
    def explain(self, *arguments, code=1):
        return super().explain("--budget", 400, *arguments, code=code)  # each search gets only a share

    def case(self, source, options="-O2", folder=SOURCES / "inputs"):
        for file in folder.glob(source.split(".")[0] + ".*"):
            shutil.copy(file, self.folder)
        return self.build(folder / source, options=options)

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, new))

    def files(self):
        return {one.name: (one.read_bytes(), one.stat().st_mtime_ns) for one in self.folder.iterdir()}

    def expect_text(self, field, *parts):
        for part in parts:
            self.assertIn(part, str(self.reply[field]), self.reply)

    def expect_lines(self, result, *lines):
        self.assertEqual((self.reply["result"], self.lines("traced").splitlines()), (result, list(lines)), self.reply)

    def origins(self, text, names, options):
        """The input at which each variable's chain ends, without its comment."""
        program = self.case("parsers.cpp", options)
        (self.folder / "case.in").write_bytes(text.encode())
        (self.folder / "table.bin").write_bytes(struct.pack("5d", *[25] * 5))
        self.environment.update(DEPTH="25", HEIGHT="25")
        end = (self.folder / "app.cpp").read_text().split("// END")[0].count("\n") + 1
        verbs = "; present; ".join(f"origin {name} rank 1" for name in names)
        output = self.script(f"break app.cpp:{end}; run; wait; {verbs}", *job(program, "--depth", 25, 25))
        return [re.findall(r"^ +((?:read|computed) from .*?)(?: #.*)?$", one, re.M)
                for one in output.split("> origin")[1:]], output

    def expect_text_origins(self, text, options):
        found, output = self.origins(text, KEYS[1:], options)
        self.assertEqual(found, [[f"{'computed' if key == 'scaled' else 'read'} from case.in:{line}: {key} 25"]
                                 for line, key in enumerate(KEYS[1:], 3)], output)

    def test_parsers(self):
        self.expect_text_origins(PLAIN, "-O2")

    def test_untidy_text_gives_the_same_lines(self):
        self.expect_text_origins(UNTIDY, "-O0")

    def test_other_sources(self):
        found, output = self.origins(PLAIN, ("argument", "variable", "element", "constant"), "-O0")
        self.assertEqual(found, [["read from argument 2: --depth 25"], ["read from the environment: DEPTH=25"],
                                 ["read from byte 24 of table.bin"], []], output)

    def test_missing_key(self):
        program = self.case("missing_key.f90", "-O3")
        self.assertIn("`clay`", str(self.explain(*job(program))))
        self.expect_text("facts", "missing_key.nml does not set `clay`")
        self.edit("missing_key.nml", "0.35", "0.35, clay = 0.0")
        self.explain(*job(program))
        self.expect_text("facts", "comes from missing_key.nml:2: sand = 0.35, clay = 0.0")
        self.edit("missing_key.nml", "clay = 0.0", "clay = 0.1")
        self.expect_no_symptom(*job(program))

    def test_misspelt_key(self):
        program = self.case("rod.c", folder=DEMO)
        before = self.files()
        self.explain(*job(program))
        self.assertEqual(self.reply["result"], "lead", self.reply)
        self.expect_text("facts", "rod.in:6: conductivty = 401", "has `conductivity`")
        self.assertEqual(self.files(), before)

    def test_misspelt_key_and_a_number_in_a_table(self):
        self.case("rod.c", folder=DEMO)
        self.edit("rod.in", "1358", "1e9")
        program = self.build(DEMO / "rod.c", ("    configure(&rod);", 'configure(&rod); FILE* table = '
                                              'rank == 0 ? fopen("table.dat", "a") : NULL;'),
                             ('printf("step %d: hottest = %.2f', 'fprintf(table, "%d %.6f'))
        self.record(program)
        row = (self.folder / "table.dat").read_text().splitlines()[1]
        output = self.stopline("explain", "--budget", 400, "--number", row.split()[1], *job(program), code=1)
        self.assertRegex(output, "(?s)Symptom: Line 2 of table.dat.*may be unused.*conductivty = 401")
        self.assertNotIn("second job", output)

    def test_inputs_of_a_saved_run(self):
        program = self.case("rod.c", folder=DEMO)
        self.script("run; wait; save run.stopline", *job(program))
        self.edit("rod.in", "conductivty", "conductivity")
        self.explain("run.stopline")
        self.expect_text("facts", "rod.in:6: conductivty = 401")

    def test_default_behind_a_grid(self):
        self.explain("--number", "mass =", *job(self.case("shell.f90", "-O0"), "print"))
        self.expect_text("facts", "= 30 is a default: shell.nml does not set `outer`", "['outer = 30d0 (app.f90:5)']")

    def changed_shell(self, tilt):
        program = self.case("shell.f90", "-O0")
        self.record(program)
        for old, new in (("1.5", "1.6"), ("2.7", "27"), ("0.001", tilt)):
            self.edit("shell.nml", old, new)
        self.explain(*REFERENCE, *job(program))

    def test_changed_input_and_a_nan_in_a_binary_file(self):
        self.changed_shell("0.05")
        self.expect_lines("lead", "  tilt = 0.05")
        self.expect_text("symptom", "of shell.bin is -nan")

    def test_changes_seen_in_a_raw_file(self):
        """Its type is unknown, so the changes cannot be ranked."""
        self.changed_shell("0.01")
        self.assertEqual(sorted(self.lines("traced").split()[::3]), ["density", "inner", "tilt"], self.reply)
        self.assertEqual(self.reply["verdicts"][0]["claim"], "Each of these changes of the input alters the result.")
        self.expect_text("symptom", "other values in shell.bin")

    def test_harmless_misspelling_is_no_cause(self):
        program = self.case("rod.c", folder=DEMO)
        self.edit("rod.in", "melting = 1358", "melting = 13.58")
        self.explain(*job(program))
        self.assertEqual(self.reply["result"], "lead", self.reply)
        self.assertIn("rod.in:10: melting = 13.58", str(self.reply))

    def test_input_edited_since_the_good_run(self):
        program = self.case("rod.c", folder=DEMO)
        self.edit("rod.in", "conductivty", "conductivity")
        self.record(program)
        self.edit("rod.in", "conductivity = 401\n", "")
        self.edit("rod.in", "dt = 0.05\n", "dt =\t0.05 # as before\r\n")
        self.explain(*REFERENCE, *job(program))
        self.assertEqual([(step["location"]["function"], step["text"]) for step in self.reply["verdicts"][0]["steps"]],
                         [("rod.in", "lacks the good run's line: conductivity = 401")], self.reply)
        self.assertIn("as before (good", str(self.reply["facts"]))

    def test_several_changes(self):
        program = self.case("several_changes.f90")
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(program, "several_changes.good.nml"))
        before = self.files()
        self.explain(*REFERENCE, *job(program, "several_changes.nml"))
        self.expect_lines("lead", "  relaxation = 1.09")
        self.expect_text("facts", "several_changes.nml:4: recharge = 0.035 (good run: recharge = 0.02)")
        self.assertEqual(self.files(), before)

    def test_untidy_inputs_differ_in_the_same_line(self):
        program = self.depths()
        self.record(program)
        (self.folder / "depths.in").write_bytes(b"depths.bin\r\n\t2.0\t! as before\r\n4\r\n\t0 ! none")
        self.explain(*REFERENCE, *job(program))
        self.expect_lines("lead", "\t0 ! none")
        self.assertEqual(str(self.reply["facts"]).count("(good run:"), 2, self.reply)

    def depths(self, text="depths.bin\n2.0\n4\n8\n", size=384):
        (self.folder / "depths.in").write_text(text)
        (self.folder / "depths.bin").write_bytes(struct.pack(">96f", *[34.5] * 96)[:size])
        return self.case("depths.f90")

    def test_changed_result(self):
        program = self.depths()
        self.record(program)
        self.edit("depths.in", "2.0\n4", "20.0\n5")
        self.explain(*REFERENCE, *job(program))
        self.expect_lines("lead", "20.0")
        self.assertEqual(float((self.folder / "depths.out").read_text()), 690)

    def test_kept_run(self):
        program = self.depths()
        self.script("run; wait exited; keep-good good.stopline", *job(program))
        self.assertEqual(self.explain(*REFERENCE, *job(program), code=0)["facts"], [])
        self.edit("depths.in", "2.0\n4", "20.0\n5")
        self.explain(*REFERENCE, *job(program))
        self.expect_lines("lead", "20.0")

    def test_number_from_a_binary_file(self):
        self.explain("--number", "deepest =", *job(self.depths()))
        self.expect_text("facts", "comes from byte 240 of depths.bin", "comes from depths.in:2: 2.0")

    def test_missing_component(self):
        (self.folder / "missing_key.nml").write_text("&soil mix%sand = 0.35 /\n")
        self.explain(*job(self.build(
            "inputs/missing_key.f90", ("/ sand, clay", "/ mix"), ("= sand", "= mix%sand"), ("= clay", "= mix%clay"),
            (", sand = 0, clay = 0", "; type parts; real(8) :: sand, clay; end type\ntype(parts) :: mix"))))
        self.expect_text("facts", "missing_key.nml does not set `mix%clay`")

    def test_crash(self):
        self.explain(*job(self.depths("depths.bin\n0\n4\n0\n")))
        self.expect_text("facts", "`tiles` = 0 comes from depths.in:4: 0")
        self.assertNotIn("depths.in:2", str(self.reply))

    def test_short_file(self):
        self.explain(*job(self.depths(size=200)))
        self.assertIn("needs 64 bytes after a seek to byte 192, but depths.bin ends after 200 bytes",
                      self.expect("lead", ") stored")["claim"])

    def test_malformed_number(self):
        self.explain(*job(self.depths("depths.bin\n2.0\n4.5\n8\n")))
        self.assertIn("depths.in:3: 4.5", self.expect("lead", "*) record")["claim"])
        self.expect_text("facts", "Bad integer")

    def test_missing_file(self):
        self.explain(*job(self.depths("heights.bin\n2.0\n4\n8\n")))
        self.assertIn("cannot open heights.bin, whose name is in depths.in:1", self.expect("lead", "open (")["claim"])

    def test_overflowed_size(self):
        self.explain(*job(self.case("no_memory.cpp", "-O0"), "malloc", 1300))
        self.assertIn("-16783738368 as a signed number", self.expect("lead", "PRODUCT")["claim"])
        self.expect_text("facts", "`edge` = 1300 comes from argument 2: 1300")

    def test_huge_vector(self):
        for options in ("-O0", "-O2"):
            self.explain(*job(self.case("no_memory.cpp", options), "vector", 1300))
            self.expect_text("verdicts", "more elements than a C++ container", "overflow of 1690000 * 1300")
            self.expect_text("facts", "argument 2: 1300")

    def test_leak_up_to_the_limit(self):
        program = self.case("no_memory.cpp", "-O0")
        limits = resource.getrlimit(resource.RLIMIT_AS)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_AS, limits)
        # A replay needs more address space than its rank. The last 600 MB suffice for both, but not for a block.
        resource.setrlimit(resource.RLIMIT_AS, (20_600_000_000, limits[1]))
        self.explain(*job(program, "leak"))
        self.expect("lead", "ALLOCATION")
        self.expect_text("verdicts", "cannot allocate 1000000000 bytes")
        self.expect_text("facts", "The memory of rank 1 over time")

    def test_killed_rank(self):
        self.explain(*job(self.case("no_memory.cpp", "-O0"), "killed"))
        self.assertIn("blocks of 2 MiB on average", self.expect("lead", "GROWTH")["claim"])
        self.expect_text("facts", "The memory of rank 1 over time")


if __name__ == "__main__":
    unittest.main()
