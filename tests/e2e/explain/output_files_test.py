"""`explain` finds wrong values and NaNs in the files that a job writes."""
import json
import re
import subprocess
import unittest

from explain_case import REFERENCE, ExplainCase, job

WRONG = ("30.25", "42.25")  # cell 29 becomes 6.5 / 3 instead of 5.5 / 3
NAN = ("30.25", "-30.25")
DOUBLES = "2.1666666666666665 instead of 1.8333333333333333"
VIEWS = ("subarray.mpi", "indexed.mpi", "struct.mpi")
SYMPTOMS = {"out.nc": "out.nc:temp[3,5] is 2.1666667 instead of 1.8333334",
            "out.nc4": "out.nc4:temp[3,5] is 2.1666667 instead of 1.8333334",
            "out.txt": "line 31 of out.txt has 2.16666667 instead of 1.83333333",
            "out.bin": "out.bin differs from byte 238 on",
            "out.unf": "out.unf differs from byte 262 on",
            "subarray.mpi": "subarray.mpi differs from byte 246 on"}


class Tests(ExplainCase):
    def build_with(self, package, source, *edits, name="app", options="-O0"):
        flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", package], text=True)
        return self.build(f"files/{source}", *edits, name=name, options=f"{options} -Wl,--no-as-needed {flags}")

    def formats(self, *edits, name="app"):
        return self.build_with("netcdf", "formats.c", *edits, name=name)

    def seam(self, options="-O2"):
        (self.folder / "seam_in_file.in").write_text("cells 24 24\nsteps 12\ncreep 0.2\n")
        return self.build_with("hdf5-openmpi", "seam_in_file.cpp", options=options)

    def record_formats(self, *files, ranks=1):
        program = self.formats(name="right")
        self.stopline("record", "--data=all", "-o", "good.stopline", *job(program, *files, ranks=ranks))
        return program

    def keep_in_folder(self, *files):
        program = self.formats(name="right")
        (self.folder / "good").mkdir()
        subprocess.run(list(map(str, job(program, *files, ranks=1))), cwd=self.folder / "good", check=True, timeout=90)
        return program

    def expect_text(self, field, *parts):
        for part in parts:
            self.assertIn(part, str(self.reply[field]), self.reply)

    def expect_step(self, *statements):
        self.assertTrue(self.reply["verdicts"], self.reply)
        for one in statements:
            self.assertIn(one, "".join(map(self.lines, ("cause", "traced", "input", "effect"))), self.reply)

    def test_wrong_only_in_file(self):
        program = self.build("files/wrong_only_in_file.f90", options="-O2 -fno-inline")
        self.record(program, ranks=1)
        self.explain(*REFERENCE, *job(program))
        self.expect_text("symptom", "field.bin differs from byte 64 on.")
        self.expect_step("BUG")
        fixed = self.build("files/wrong_only_in_file.f90", ("if (ranks > 1) call set_up()", ""), name="fixed",
                           options="-O2 -fno-inline")
        self.expect_no_symptom(*REFERENCE, *job(fixed))
        self.expect_text("ruledOut", "and in 1 file")

    def test_seam_in_file(self):
        program = self.seam()
        self.record(program, ranks=1)
        self.explain(*REFERENCE, *job(program))
        self.expect_text("symptom", "land.h5:slope[11,0] is")
        self.expect_text("verdicts", "The ghost cell land.height[339] is stale")
        self.assertIn("= 0.5 * (height", self.lines("cause"))

    def test_fixed_seam(self):
        program = self.seam("-O2 -DFIXED")
        self.record(program, ranks=2)
        self.expect_no_symptom(*REFERENCE, *job(program, ranks=1))
        self.expect_text("ruledOut", "and in 2 files", "NaN in the job's files")

    def test_number_at_the_seam(self):
        program = self.seam()
        for wanted, write in (("gauge slope =", "fprintf(log"), ("land.h5:slope[11,10]", "H5Dwrite")):
            with self.subTest(wanted):
                self.explain("--number", wanted, *job(program))
                self.expect_text("symptom", "9.086046")
                self.expect_step("= 0.5 * (height", write)

    def test_equal_formats(self):
        program = self.record_formats(*SYMPTOMS)
        self.expect_no_symptom(*REFERENCE, *job(program, *SYMPTOMS))
        self.expect_text("ruledOut", "and in 6 files", "NaN in the job's files")

    def test_wrong_formats(self):
        self.record_formats(*SYMPTOMS)
        program = self.formats(WRONG)
        for file, symptom in SYMPTOMS.items():
            with self.subTest(file):
                self.explain(*REFERENCE, *job(program, file))
                self.expect_text("symptom", symptom)
                self.expect_step("FIELD")

    def test_views(self):
        program = self.record_formats(*VIEWS, ranks=2)
        self.expect_no_symptom(*REFERENCE, *job(program, *VIEWS))
        self.expect_text("ruledOut", "and in 3 files")
        self.explain(*REFERENCE, *job(self.formats(WRONG), *VIEWS))
        self.expect_text("symptom", SYMPTOMS["subarray.mpi"])

    def test_files_that_depend_on_the_layout(self):
        files = ("blocks.bin", "blocks.txt", "shares.log", "ordered.mpi", "part")
        output = self.stopline("explain", "--json", *REFERENCE, *job(self.record_formats(*files), *files), code=2)
        self.reply = json.loads(re.findall('^{".*', output, re.M)[0])
        self.assertEqual((self.reply["symptom"], self.reply["verdicts"]), (None, []))
        self.expect_text("incomplete", "Gathered data differs")
        self.expect_text("notes", "same values in another order", "blocks.txt could not", "shares.log could not",
                         "shared file pointer", "part.")
        self.expect_text("notRuledOut", "values in the data gathered at")

    def test_netcdf_written_in_turns(self):
        program = self.record_formats("turns.nc", ranks=2)
        self.expect_no_symptom(*REFERENCE, *job(program, "turns.nc"))
        self.expect_text("ruledOut", "and in 1 file")
        self.explain(*REFERENCE, *job(self.formats(WRONG), "turns.nc"))
        self.expect_text("symptom", f"turns.nc:temp[0,3,5] is {DOUBLES}")
        self.expect_step("42.25")

    def test_rounding_of_a_zero(self):
        files = ("balance.log", "out.bin")
        self.expect_no_symptom("--reference", "good", *job(self.keep_in_folder(*files), *files))
        self.record_formats(*files)
        self.explain(*REFERENCE, *job(self.formats(WRONG), *files))
        self.expect_text("symptom", SYMPTOMS["out.bin"])

    def test_wrong_index_before_the_write(self):
        self.record_formats("out.bin", ranks=2)
        program = self.formats(("= blocks[i];", "= blocks[i / 2 * 2];"), ("0.9 / ranks", "0.8 / ranks"))
        self.explain(*REFERENCE, *job(program, "out.bin"))
        self.assertIn("blocks[i / 2 * 2]", self.reply["verdicts"][0]["steps"][0]["source"], self.reply)

    def test_folder(self):
        self.keep_in_folder("out.nc")
        self.explain("--reference", "good", *job(self.formats(WRONG), "out.nc"))
        self.expect_text("symptom", SYMPTOMS["out.nc"])
        self.expect_step("FIELD", "nc_put_var_double")

    def test_command_for_a_differing_line(self):
        self.keep_in_folder("out.txt")
        self.explain("--reference", "good", *job(self.formats(WRONG), "out.txt"))
        written = (self.folder / "out.txt").read_text().splitlines()[30].strip()
        self.assertEqual(self.reply["verdicts"][0]["commands"][0], f'goto-output "{written}" in out.txt rank 0')

    def test_folder_without_a_symptom(self):
        files = ("out.nc", "out.nc4", "out.txt", "out.bin")
        program = self.keep_in_folder(*files, "out.unf")
        damaged = self.folder / "good/out.nc4"
        damaged.write_bytes(damaged.read_bytes()[:900])
        self.assertEqual(self.expect_undecided("--reference", "good", *job(program, *files)),
                         "Wrong results are not ruled out in out.nc, out.nc4.")
        self.expect_text("ruledOut", "Other results in 2 files")
        self.expect_text("notes", "in the good run, this HDF5 file is damaged", "clock were left out, as at out.txt:1",
                         "@ranks differs in whole numbers")
        self.expect_text("notRuledOut", "out.unf: not written by this run")
        self.assertIn("has overwritten the good file",
                      self.stopline("explain", "--reference", ".", *job(program, "out.bin"), code=2))

    def test_recording_has_no_files(self):
        """The file on the disk is that of a later, correct run."""
        self.keep_in_folder("out.bin")
        self.stopline("record", "--data=all", "-o", "bad.stopline", *job(self.formats(WRONG), "out.bin"))
        (self.folder / "out.bin").write_bytes((self.folder / "good/out.bin").read_bytes())
        self.assertIn("has no files to compare",
                      self.stopline("explain", "--reference", "good", "bad.stopline", code=2))

    def test_nans(self):
        program = self.formats(NAN)
        for file, symptom in (("out.nc4", "out.nc4:temp[3,5] is -nan"), ("out.unf", "double at byte 256 of out.unf"),
                              ("subarray.mpi", "double at byte 240")):
            with self.subTest(file):
                self.explain(*job(program, file))
                self.expect_text("symptom", symptom)
                self.assertIn("FIELD", self.lines("traced"), self.reply)

    def test_nan_as_a_mark(self):
        program = self.formats(("sqrt(heat) / 3", "cell == 29 ? NAN : heat"))
        self.expect_no_symptom(*job(program, "subarray.mpi"))
        self.expect_text("notes", "mark of missing data")
        self.explain(*job(program, "out.bin", "out.txt"))
        self.expect_text("symptom", "Line 31 of out.txt")

    def test_named_elements(self):
        program = self.formats()
        for wanted, write in (("out.txt:cell 29:", "fprintf"), ("subarray.mpi:double[30]", "MPI_File_write_all")):
            with self.subTest(wanted):
                self.explain("--number", wanted, *job(program, wanted.split(":")[0]))
                self.expect_text("symptom", "1.83333333")
                self.expect_step("FIELD", write)
        self.assertIn("the shape is temp[6,8], and indices begin at 0",
                      self.stopline("explain", "--number", "out.nc:temp[6,0]", *job(program, "out.nc"), code=2))


if __name__ == "__main__":
    unittest.main()
