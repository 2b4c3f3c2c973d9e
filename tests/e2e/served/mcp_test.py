"""`stopline mcp`."""
import json
import os
import re
import shutil
import subprocess
import unittest

from served_case import BUILD, BUILT, HERE, PATIENCE, SHEET, STOPLINE, Assistant, ServedCase, faults, job, line

VERSION = "io.modelcontextprotocol/protocolVersion"
CAUSE = f"[0] {line('FAULT')}  -3  assigned to slot"


class Tests(ServedCase):
    def assert_refused(self, tool, expression, reason, place, array):
        """By each read-only tool that takes an expression."""
        for name, arguments in (("evaluate", {"expressions": [expression]}),
                                ("evaluate", {"expressions": [expression], "ranks": "0"}),
                                ("array", {"slice": array.format(expression)}),
                                ("origin", {"expression": expression}),
                                ("values", {"expressions": [expression], "line": place})):
            with self.subTest(tool=name, **arguments):
                self.assertRegex(tool(name, fails=True, **arguments), reason)

    def test_hang(self):
        tool = Assistant(self)
        self.assertIn(f"rank 1 waits in MPI_Recv ({line('HANG')}) for rank 0", tool("start", job=faults("hang")))
        self.assertIn(f"[1] main {line('HANG')}", tool("overview"))
        answer = tool("evaluate", expressions=["missing", "slot"], ranks="1")
        self.assertIn("[1] slot = -3\n", answer)
        self.assertRegex(answer, rf"Ranks of run `run`:\n\[0\] .*{line('END')} main\n\[1\] .*{line('HANG')} main\n"
                                 "Trust: verified")
        self.assertIn("led there once, with slot = -3", tool("why", line=line("HANG"), ranks="1"))
        self.assertRegex(tool("counts"), rf"{line('HANG').split(':')[1]} .*HANG")
        self.assertIn("slot was written 6 times", tool("writes", expression="slot", ranks="1"))
        self.assertIn("sum = 1, 1", tool("walk", rank=1))
        tool("verbs", verbs=["continue", "wait running"])
        self.assertIn("does not pause the job", tool("origin", fails=True, expression="slot", rank=1))

    def test_crash(self):
        tool = Assistant(self)
        self.assertIn(f"{line('CRASH')}: error: Rank 1", tool("start", job=faults("crash"), run="mine"))
        answer = tool("origin", rank=1, follow=True)
        self.assertIn(CAUSE, answer)
        self.assertRegex(answer, rf"\n\[1\] .*SIGSEGV.*{line('CRASH')} main\nTrust: (unchecked|verified)")
        self.assertNotIn("in the past", answer)
        self.assertIn(CAUSE, self.do("--name", "mine", "chain")[0])

    def test_wrong_number(self):
        tool = Assistant(self)
        self.assertNotIn("greetings", tool("start", job=faults()))
        self.assertIn("[1] sum = -2\n", tool("output"))
        self.assertIn(line("PRINT"), tool("go", output="sum =", bookmark="wrong the sum is negative"))
        self.assertIn("the sum is negative", self.do("bookmarks")[0])
        self.assertIn("20 values, min 100 at [0][0]", tool("array", slice="grid", ranks="1"))
        operand = re.search(r"operand (\d): slot = -3", tool("origin", expression="sum", rank=1))[1]
        self.assertIn(CAUSE, tool("origin", operand=int(operand)))
        self.assertIn("[1] visit 3: -3\n", tool("values", expressions=["slot"], line=line("ADD")))

    def test_ranks_stay(self):
        tool = Assistant(self)
        tool("start", job=faults("hang"))
        before = self.do("ranks", "where")
        self.assertIn("[1] faults.c:15  103  assigned", tool("origin", expression="grid[0][3]", rank=1))
        self.assertIn("[1] faults.c:15  119  assigned", tool("origin", expression="grid[3][4]", rank=1))
        self.assertIn("[1] faults.c:14  19  assigned to i", tool("origin", operand=2))
        self.assertEqual(self.do("ranks", "where"), before)
        self.assertIn("in the past", tool("go", link=2))

        query = {"expressions": ["i", "2 * i"], "line": "faults.c:15", "ranks": "0"}
        self.assertEqual(re.findall(r"visit \d+: (.*)", tool("values", condition="i > 17 && !isnan(1.0 * i)", **query)),
                         ["i = 18, 2 * i = 36", "i = 19, 2 * i = 38"])

    def test_summary(self):
        tool = Assistant(self)
        tool("start", job=job(BUILD / "demo/rows", 100))
        answer = tool("values", expressions=["i"], line="rows.c:36", ranks="0")
        self.assertRegex(answer, r"(?s)summary of 50 visits.*max 49")

    def test_explain(self):
        tool = Assistant(self)
        tool("start", job=faults("crash"))
        self.assertIn("Symptom: Rank 1", tool("explain", seconds=20))

    def test_protocol(self):
        tool = Assistant(self)
        self.assertEqual(tool.offer["protocolVersion"], "2025-06-18")
        found = tool.ask("server/discover", _meta={VERSION: "2026-07-28"})["result"]
        self.assertEqual((found["supportedVersions"][0], found["resultType"]), ("2026-07-28", "complete"))
        self.assertEqual(tool.ask("tools/list", _meta={VERSION: "1900-01-01"})["error"]["code"], -32022)
        tools = tool.ask("tools/list")["result"]["tools"]
        self.assertEqual([one["name"] for one in tools if one["annotations"]["readOnlyHint"]],
                         ["overview", "evaluate", "array", "origin", "values", "why", "writes", "counts", "walk",
                          "output", "answer"])
        page = (HERE.parents[2] / "resources/docs/assistants.md").read_text()
        self.assertEqual([one["name"] for one in tools if f"`{one['name']}`" not in page], [])
        self.assertEqual(tool.ask("prompts/list")["error"]["code"], -32601)
        self.assertEqual(tool.ask("tools/call", name="guess")["error"]["code"], -32602)
        for text, code in ((b"{", -32700), (b"[]", -32600), (b"x" * (2 << 20), -32600)):
            tool.process.stdin.write(text + b"\n")
            self.assertEqual(tool.read()["error"]["code"], code)
        self.assertEqual(tool("origin", fails=True, rank="one"), "`rank` must be an integer of 0 or more.")
        self.assertEqual(tool("array", fails=True), "`slice` is missing.")
        self.assertIn("one line", tool("output", fails=True, ranks="0\nrun"))
        self.assertIn("no run is served", tool("overview", fails=True))
        self.assertIn("none.stopline", tool("start", fails=True, recording="none.stopline"))
        self.assertIn("nowhere", tool("start", fails=True, job=faults(), directory="nowhere"))

    def test_two_clients(self):
        self.call("serve", *faults())
        killed, tool = Assistant(self), Assistant(self)
        killed.send("tools/call", name="verbs", arguments={"verbs": [self.gate(), "shell seq 3000"]})
        number = self.await_request("shell")
        self.assertIn("breakpoint 1\n", tool("verbs", verbs=["break main"]))
        killed.process.kill()
        self.open_gate()
        self.assertIn(f"3003 lines. For more, call `answer` with request {number} and page 2.",
                      tool("answer", request=number))
        self.assertIn("\n3000\nPage 3 of 3", tool("answer", request=number, page=3))

        tool.send("tools/call", name="verbs", arguments={"verbs": ["sleep 3000"]})
        number = self.await_request("sleep")
        tool.write(method="notifications/cancelled", params={"requestId": tool.id})
        self.assertIn("sleep 3000: cancelled", tool("answer", fails=True, request=number))

        if os.geteuid() == 0:
            os.chown(self.runs, 65534, -1)
            answer = tool("overview", fails=True)
            os.chown(self.runs, 0, -1)
            self.assertIn("is not a folder that belongs to you", answer)

    def test_slow_verb(self):
        self.call("serve", *faults())
        tool = Assistant(self)
        self.assertIn("Request 2 is still under way (sleep 3000)", tool("verbs", verbs=["sleep 3000"]))
        self.assertIn("sleep 3000: cancelled", tool("cancel", request=2))

    def test_read_only(self):
        self.stop_at(line("END", "effects.cpp"), job(BUILT / "effects", ranks=1))
        tool = Assistant(self)
        for expression, reason in (("calls = 2", "cannot assign"), ("calls++", "cannot assign"),
                                   ("calls >>= 1", "cannot assign"), ("$rax", "without \\$"),
                                   ("bump()", "may-call-functions"), ("table[1]", "may-call-functions|not an array"),
                                   ("NEXT", "would change the program")):
            self.assert_refused(tool, expression, reason, line("EARLIER", "effects.cpp"), "cells[0:{}]")
        for text in ("cells csv out #", "cells npy out #", 'cells\tpng "out'):
            self.assertIn("cannot write a file", tool("array", fails=True, slice=text))
        self.assertIn("cannot write a file", tool("array", fails=True, slice="cells", ranks="0 npy out", whole=True))
        tool("array", fails=True, slice="cells offset bump()", whole=True)
        self.assertEqual(list(self.folder.glob("out*")), [])
        self.assertIn("\n[0] true\n", tool("evaluate", expressions=["calls == 1 && (long)cells[1] >= 6"]))
        self.assertIn("[0] 2 calls, 5", tool("verbs", verbs=["call bump()", "continue", "wait exited", "output"]))

    def test_read_only_fortran(self):
        self.stop_at(line("END", "plate.f90"), job(BUILT / "plate", ranks=1))
        tool, place = Assistant(self), line("EARLIER", "plate.f90")
        self.assert_refused(tool, "bump(i)", "may-call-functions", place, "u(0:{},1)")
        self.assertIn("\n[0] 23\n", tool("evaluate", expressions=["maxval(u) + calls"]))
        self.assertIn("visit 1: 12\n", tool("values", expressions=["u(1,2)"], line=place))

    def test_read_only_python(self):
        self.stop_at(line("END", "sheet.py"), job(*SHEET, ranks=1))
        tool, place = Assistant(self), line("EARLIER", "sheet.py")
        for expression in ("u.fill(0)", "(print) (1)", "[0for u[0] in [1]]", "(force := 1)"):
            self.assert_refused(tool, expression, "read-only request cannot", place, "u[{}]")
            self.assertIn("read-only request cannot",
                          tool("values", fails=True, expressions=["force"], line=f"{place} if {expression}"))
        self.assertIn("\n[0] 14\n", tool("evaluate", expressions=["force and (force * u.shape[0])"]))
        self.assertIn("\n[0] 3\n", tool("evaluate", expressions=["len(u) + (not np.isnan(u[0, 0]))"]))
        for expression in ("u.sum(0)", "u. max(0)", "len(print(1))", "abs(len)(1)"):
            self.assertIn("read-only request cannot", tool("evaluate", fails=True, expressions=[expression]))
        self.assertIn("visit 1: 5", tool("values", expressions=["u[1, 2]"], line=place))
        self.assertIn("6 values", tool("array", slice="u"))
        self.assertIn("sheet.py:4", tool("origin", expression="u[1, 2]"))

    def test_consent(self):
        self.call("record", *faults())
        self.environment.update(XDG_CONFIG_HOME=str(self.gates), XDG_STATE_HOME=str(self.gates))  # another key
        tool = Assistant(self)
        tool("start", recording="run.stopline")
        tool("overview")
        self.assertIn("starts no job", tool("values", fails=True, expressions=["slot"], line=line("ADD")))
        for name, arguments in (("verbs", {"verbs": ["replay"]}), ("go", {"line": line("ADD")})):
            self.assertRegex(tool(name, fails=True, **arguments), "(?s)not known as one of your.*user's consent")
        self.assertEqual(set(self.processes().values()), {"stopline", "signal-witness"})
        self.do("--yes", "replay", "wait exited")
        self.assertIn("[1] visit 3: -3\n", tool("values", expressions=["slot"], line=line("ADD")))

    def test_official_client(self):
        subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--prefix", self.gates,
                        "@modelcontextprotocol/client@2.6.0"], check=True, timeout=600)
        script = shutil.copy(HERE / "official_client.mjs", self.gates)
        for mode, revision in (("legacy", "2025-11-25"), ("auto", "2026-07-28")):
            seen = json.loads(subprocess.run(["node", script, mode, STOPLINE, *faults("crash")], env=self.environment,
                                             cwd=self.folder, stdout=subprocess.PIPE, timeout=PATIENCE).stdout)
            self.assertEqual((seen["revision"], seen["tools"], seen["unknown"]), (revision, 16, -32602))
            self.assertIn(CAUSE, seen["origin"])
            self.assertIn(CAUSE, self.do("chain", "quit")[0])  # the run has outlived the client and its server


if __name__ == "__main__":
    unittest.main()
