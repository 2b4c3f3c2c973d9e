"""Symbols belong to a process and to the build that it has loaded."""
import unittest

from replay_case import ReplayCase, job, printed, visits


class Tests(ReplayCase):
    def build_as(self, name, source, *options):
        self.build(source, *options)
        (self.folder / "app").rename(self.folder / name)

    def test_programs_behind_a_wrapper(self):
        self.build_as("left", "two_programs.c", "-DLEFT")
        self.build_as("right", "two_programs.c")
        got = self.ask("run; findings wait", *job("env", "A=1", "./left", ranks=1),
                       ":", "-n", 1, "env", "A=1", "./right")
        places = got["findings"]["data"]["findings"][0]["places"]
        self.assertEqual([place["location"]["line"] for place in places],
                         [self.line("LEFT_WAITS"), self.line("RIGHT_WAITS")])

    def test_origin_quotes_the_source_as_built(self):
        source = self.folder / "edited.c"
        source.write_text("#include <mpi.h>\nint main(int c, char** v) {\nMPI_Init(&c, &v);\nint b = c * 3;\n"
                          "return MPI_Finalize() + b - 3;\n}\n")
        self.build(source)
        output = self.script("break edited.c:5; run; wait; shell sed -i s/c.\\*.3/c-100/ edited.c; origin b",
                             *job("./app", ranks=1))
        self.assertIn("c-100", source.read_text())
        self.assertIn("assigned to b: int b = c * 3;", output)

    def test_rebuilt_library(self):
        self.build_as("libflow.so.1.0", "flow.c", "-shared", "-fPIC", "-Wl,-soname,libflow.so.1")
        (self.folder / "libflow.so.1").symlink_to("libflow.so.1.0")
        self.build_as("edited", "flow.c", "-shared", "-fPIC", "-Wl,-soname,libflow.so.1", "-DSWAPPED")
        in_library = self.at("IN_LIBRARY")
        self.build("uses_flow.c", "./libflow.so.1", f"-Wl,-rpath,{self.folder}")
        got = self.ask(f"{self.to_last()}; shell mv edited libflow.so.1.0; rollback; where; locals; "
                       f"values inflow * 10 at {in_library}", *job("./app", ranks=1))
        shown = "\n".join(got["locals"]["text"])
        self.assertEqual(printed(shown, "inflow") + printed(shown, "outflow"), ["2.5", "0.5"], self.output)
        self.assertIn(in_library, got["where"]["text"][0])
        self.assertEqual(visits(got["values"]), [25] * 4)
        self.assertNotIn("has been rebuilt", self.output)

    def expect_old_plugin(self, rebuild):
        self.build_as("plugin.so", "flow.c", "-shared", "-fPIC")
        self.build_as("edited", "flow.c", "-shared", "-fPIC", "-DSWAPPED")
        self.build("loads_flow.c", "-ldl")
        output = self.script(f"{self.to_last()}; shell {rebuild}; rollback; locals", *job("./app", ranks=1))
        self.assertEqual(printed(output, "inflow") + printed(output, "outflow"), ["2.5", "0.5"], output)

    def test_rebuilt_plugin(self):
        self.expect_old_plugin("mv edited plugin.so")

    def test_plugin_that_was_moved_aside(self):
        """NFS also renames a file that is deleted while it is open."""
        self.expect_old_plugin("mv plugin.so plugin.old && mv edited plugin.so")

    def expect_type_finding(self, recording):
        self.build("wrong_type.c", "-O1")
        output = self.script("findings", "open", recording)
        self.assertIn("MPI_Allreduce uses MPI_INT for `mine`, which holds float", output)

    def test_finding_after_a_rebuild(self):
        self.build("wrong_type.c")
        self.stopline("check", *job("./app", ranks=1), code=1)
        self.expect_type_finding("check.stopline")

    def test_finding_of_a_saved_run_after_a_rebuild(self):
        self.build("wrong_type.c")
        self.script("catch MPI_Finalize; run; wait; save saved.stopline none", "--checks", *job("./app", ranks=1))
        self.expect_type_finding("saved.stopline")

    def test_findings_name_a_rebuild_that_hides_variables(self):
        self.build_as("edited", "wrong_type.c", "-O1")
        self.build("wrong_type.c")
        output = self.script("catch MPI_Finalize; break MPI_Allreduce; run; wait; shell mv edited app; continue; wait; "
                             "findings", "--checks", *job("./app", ranks=1))
        self.assertRegex(output, "has changed since the job loaded it, so buffers were not compared with its variables")


if __name__ == "__main__":
    unittest.main()
