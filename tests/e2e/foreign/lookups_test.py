"""MPI calls that do not use the loader's usual search are recorded, or else the gap is reported."""
import re
import unittest

from foreign_case import LIBRARY, PROGRAMS, Case, job, line

WARNING = "stopline: libplugin.so reaches MPI directly, so its calls are not recorded."


class Tests(Case):
    def build_plugin(self, *options):
        self.build("libplugin.so", "bypass.c", *LIBRARY, "-Wl,--no-as-needed", *options)

    def check(self, *command, code=0, ranks=2):
        """Returns the ids of the findings, and the output. The results must be those of the plain run."""
        output = self.stopline("check", *job(*command, ranks=ranks), code=code)
        self.assertEqual(self.results(output), self.results(self.call(*job(*command, ranks=ranks))))
        return re.findall(r"\[([a-z-]+)\]$", output, re.M), output

    def test_handle(self):
        self.build_plugin()
        self.build("app", "by_handle.c", "-ldl")
        findings, output = self.check("./app", "./libplugin.so")
        self.assertEqual(findings, [], output)
        self.assertLessEqual({"MPI_Recv 1 1 no error", "same 1"}, set(self.results(output)))
        self.script(f"break {line('by_handle.c', 'END')}; run; wait; focus 0; rollback; "
                    f"expect where 0 {line('by_handle.c', 'RECEIVE')}; expect print value = 2",
                    "--rewind", "checkpoint", *job("./app", "./libplugin.so"))

    def test_ctypes(self):
        self.stopline("record", "--data=all", *job(self.python(), PROGRAMS / "by_ctypes.py"))
        self.assertIn("MPI_Barrier by_ctypes.py:7", self.calls_of_rank_0())
        self.assertEqual(self.stopline("replay", "run.stopline", "--rank", 0), "")

    def test_forwarding_layer(self):
        self.build_plugin()
        self.build("libforwarder.so", "forwarder.c", *LIBRARY)
        self.build("app", "newer_functions.c", "-DPROGRAM", "-lforwarder")
        output = self.stopline("record", *job("./app", ranks=1))
        self.assertEqual(self.results(output).count("forwarded"), 1)
        self.assertNotIn("not recorded", output)
        self.assertEqual(sum(call.startswith("MPI_Barrier ") for call in self.calls_of_rank_0()), 1)

    def expect_gap(self, *arguments):
        self.build("host", "bypass.c", "-DPROGRAM", "-ldl")
        findings, output = self.check("./host", "./libplugin.so", *arguments)
        self.assertEqual((findings, self.results(output)), (["incomplete"], ["7"]), output)
        self.assertIn(WARNING, output)
        self.assertIn("The MPI calls of libplugin.so are not recorded", output)

    def test_deep_binding(self):
        for binding in "lazy", "now":
            self.build_plugin(f"-Wl,-z,{binding}")
            self.expect_gap("deep")

    def test_next_definition(self):
        self.build_plugin("-DBY_NEXT")
        self.expect_gap()

    def test_ordinary_plugin_is_checked(self):
        self.build_plugin("-DLEAK")
        self.build("host", "bypass.c", "-DPROGRAM", "-ldl")
        findings, output = self.check("./host", "./libplugin.so", code=1)
        self.assertEqual(findings, ["message-leak"], output)


if __name__ == "__main__":
    unittest.main()
