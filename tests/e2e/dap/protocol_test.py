"""`stopline dap` with a real mpirun and gdb."""
import base64
import json
import os
import re
import shutil
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path

from dap_client import PATIENCE, Client, Refused, framed, marked_processes

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
STOPLINE = os.environ.get("STOPLINE_TEST_PROGRAM", BUILD / "bin/stopline")
LAUNCHER = os.environ["TEST_LAUNCHER"]
PROGRAMS = BUILD / "tests/e2e/dap"
SOURCES = Path(__file__).resolve().parent / "programs"
RELAY = SOURCES / "relay.c"


def at(marker, source=RELAY):
    return next(number for number, text in enumerate(source.read_text().splitlines(), 1) if f"* {marker} *" in text)


def values(variables):
    return {name: variable["value"] for name, variable in variables.items()}


class Tests(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def connect(self):
        client = self.enter(Client(STOPLINE, self.directory))
        capabilities = client.request("initialize", adapterID="stopline", supportsProgressReporting=True,
                                      supportsStoplineEvents=True)
        self.assertTrue(capabilities["supportsStepBack"])
        client.until(lambda: client.events("initialized"))
        return client

    def enter(self, client):
        def close():
            client.process.stdin.close()
            client.process.stdout.close()
            self.assertEqual(client.leftovers(), [])
        self.addCleanup(close)
        self.client = client
        return client

    def start(self, *breakpoints, request="launch", source=RELAY, filters=("deadlock",), **configuration):
        client = self.connect()
        if request == "launch" and not {"recording", "command"} & set(configuration):
            configuration = {"program": str(PROGRAMS / "relay"), "ranks": 2, "launcher": LAUNCHER, **configuration}
        number = client.send(request, **configuration)
        client.set_breakpoints(source, *breakpoints)
        client.request("setExceptionBreakpoints", filters=filters)
        client.request("configurationDone")
        client.result(number)
        return client

    def lines(self, *ranks):
        return [self.client.stack(rank)[0]["line"] for rank in ranks]

    def value(self, expression, rank, **options):
        return self.client.evaluate(expression, rank, **options)["result"]

    def assert_refused(self, pattern, command, /, **arguments):
        with self.assertRaisesRegex(Refused, pattern):
            self.client.request(command, **arguments)

    def finish(self, code=0):
        """From a stop, runs to the end of the job and of the session."""
        client = self.client
        client.console("delete all")
        client.console("focus all")
        client.move("continue", 0, 0)
        client.until(lambda: f"The job has ended with code {code}." in client.output("console"))
        client.request("continue", threadId=1)
        client.until(lambda: client.events("terminated"))
        self.assertEqual(client.events("exited"), [{"exitCode": code}])
        client.request("disconnect")
        self.assertEqual(client.process.wait(PATIENCE), 0)

    def test_session(self):
        client = self.start({"line": at("twice"), "hitCondition": "3"},
                            {"line": at("added"), "logMessage": "got {received}", "condition": "rank 1"})
        self.assertEqual(client.wait_stopped(0, 1), ["breakpoint"] * 2)
        self.assertEqual(client.names(), [f"rank {rank}: stopped at breakpoint, relay.c:16" for rank in (0, 1)])
        self.assertEqual({event["breakpoint"]["id"]: event["breakpoint"]["verified"]
                          for event in client.events("breakpoint")}, {1: True, 2: True})
        self.assertEqual([(frame["name"], frame["source"]["path"], frame["line"]) for frame in client.stack(1)],
                         [("twice", str(RELAY), at("twice")), ("main", str(RELAY), at("loop"))])
        self.assertEqual(len({frame["id"] for rank in (0, 1) for frame in client.stack(rank)}), 4)
        self.assertEqual([self.value("n", 0), self.value("n", 1, context="hover")], ["2", "3"])
        self.assertEqual(self.value("parcel.sum", 1, level=1), "6")

        # Looking at a variable runs no verb of its name, and a hover changes nothing.
        self.assertEqual(self.value("n", 1, context="repl"), "3")
        self.assertEqual(self.value("n * 2", 1, context="repl"), "6")
        self.assertEqual(self.value("print n", 1, context="repl"), "[0] n = 2\n[1] n = 3")
        self.assertEqual(self.value("print step rank 1", 1, context="repl", level=1), "[1] step = 2")
        self.assert_refused("would change the program", "evaluate", expression="n++", context="hover")
        self.assert_refused("Did you mean `stacks`", "evaluate", expression="stakcs all", context="repl")
        self.assert_refused('No symbol "nothing"', "evaluate", expression="nothing", context="repl")
        targets = client.request("completions", text="print dou", column=10, frameId=client.stack(0)[0]["id"])
        self.assertEqual([target["label"] for target in targets["targets"]], ["doubled"])

        # All ranks step, and the editor stays with the selected one.
        stale = client.scope(1)
        self.assertEqual(client.move("stepOut", 1, 0, 1), ["step"] * 2)
        self.assertEqual((client.lead, self.lines(0, 1)), (1, [at("loop")] * 2))
        self.assert_refused("no such variable", "variables", variablesReference=stale["variablesReference"])
        client.console(f"runto relay.c:{at('after loop')}")
        client.wait_stopped(0, 1)
        client.move("next", 1, 0, 1)
        self.assertEqual(self.lines(0, 1), [at("branch")] * 2)
        client.move("stepBack", 1, 0, 1)
        self.assertEqual((client.lead, self.lines(0, 1)), (1, [at("after loop")] * 2))
        client.move("reverseContinue", 1, 0, 1)
        self.assertEqual((self.lines(0, 1), self.value("n", 1)), ([at("twice")] * 2, "3"))
        client.stops.clear()
        client.console("present")
        client.until(lambda: client.events("stopline/status")[-1]["past"] == "")
        client.wait_stopped(0, 1)

        parcel = client.children(client.scope(0))["parcel"]
        weights = client.children(parcel)["weights"]
        self.assertEqual((weights["indexedVariables"], client.children(weights)["[2]"]["evaluateName"]),
                         (3, "parcel.weights[2]"))
        table = client.evaluate("table", 0)
        self.assertEqual(table["indexedVariables"], 200000)
        self.assertEqual(values(client.children(table, filter="indexed", start=199998, count=100)),
                         {"[199998]": "599994", "[199999]": "599997"})
        self.assertEqual(client.request("setVariable", variablesReference=parcel["variablesReference"], name="sum",
                                        value="100")["value"], "100")
        self.assertEqual(client.children(parcel)["sum"]["value"], "100")

        # Rank 1 alone steps into its receive. It returns when rank 0 has sent.
        client.console("focus 1")
        client.move("next", 1, 1)
        self.assertEqual(self.lines(0, 1), [at("branch"), at("receive")])
        watched = client.request("dataBreakpointInfo", name="parcel.sum", frameId=client.stack(1)[0]["id"])
        self.assertTrue(client.request("setDataBreakpoints", breakpoints=[watched])["breakpoints"][0]["verified"])
        client.move("continue", 1)
        self.assertEqual(client.move("continue", 0, 1), ["data breakpoint"])
        self.assertEqual(client.events("stopline/status")[-1]["focus"], "rank 0")
        self.assertEqual(client.stops[1]["text"], "stopped at watchpoint (parcel.sum changed from 12 to 112)")
        self.finish()
        self.assertEqual(client.output("stdout").splitlines()[-1], "[1] sum <b>112</b>")
        self.assertEqual(client.output("stderr"), "[1] no line end\n")

    def test_deadlock(self):
        client = self.start(program=str(BUILD / "demo/rows"), ranks=4)
        client.wait_stopped(0, 1, 2, 3)
        sentence = client.request("exceptionInfo", threadId=1)["description"]
        self.assertRegex(sentence, "^Deadlock: ")
        self.assertEqual((client.lead, client.stops[0]["reason"], client.stops[0]["text"]), (0, "exception", sentence))
        self.assertIn(sentence, client.output("console"))
        self.assertEqual(client.names()[1], "rank 1: paused in MPI_Recv, rows.c:45")
        self.assertEqual([(frame["name"], frame["line"]) for frame in client.stack(1)],
                         [("take_rows (in MPI_Recv)", 45), ("main", 95)])
        finding = client.events("stopline/findings")[-1]["findings"][0]
        self.assertEqual((finding["id"], finding["text"], finding["places"][0]["source"]["name"]),
                         ("deadlock", sentence, "rows.c"))
        self.assertEqual(client.move("continue", 0, 0, 1, 2, 3)[0], "exception")

        diagram = client.request("stopline/diagram", width=900, height=300, scale=2)
        self.assertEqual(struct.unpack(">II", base64.b64decode(diagram["png"])[16:24]), (1800, 600))
        sends = [call for call in diagram["calls"] if call["text"].startswith("rank 0: MPI_Send")]
        self.assertEqual((len(sends), sends[2]["text"]), (12, "rank 0: MPI_Send to 1 tag 1 1 KiB rows.c:36"))
        client.request("stopline/command", line=f"point 0 call {sends[2]['call']} after")
        client.until(lambda: client.events("stopline/diagramChanged"))
        client.console("stopline future\ngo")
        client.until(lambda: [stop["reason"] for stop in client.stops.values()] == ["goto"] * 4)
        self.assertEqual({name: self.value(name, 0) for name in ("i", "middle", "rows")},
                         {"i": "2", "middle": "4", "rows": "8"})
        self.assertEqual((client.lead, client.events("stopline/status")[-1]["past"]), (0, "ranks 0-3"))
        self.assertEqual(len(client.events("progressStart")), len(client.events("progressEnd")))

    def test_explain(self):
        client = self.start(program=str(BUILD / "demo/rows"), ranks=3)
        client.wait_stopped(0, 1, 2)
        self.assertRegex(client.console("explain"), r"Lead: Two ranks disagree.*\n +1\. either +\[0\] rows.c:34 ")
        self.assertIn("Explain: following the operands", [one["message"] for one in client.events("progressUpdate")])
        client.console("goto-step 1")
        self.assertEqual((self.lines(0), self.value("i", 0), self.value("middle", 0)), ([34], "4", "4"))

    def test_bad_requests(self):
        client = self.connect()

        def refusal(data, number=0):
            since = len(client.messages)
            client.write(data)
            response = client.response(number, since)
            self.assertFalse(response["success"])
            return response["message"]

        self.assertRegex(refusal(b"Content-Length: -4\r\n\r\nabcd"), "no valid header")
        self.assertRegex(refusal(framed(b'{"seq": 901, "command": "threads"'), 901), "not valid JSON")
        self.assertRegex(refusal(framed(b"[1]")), "not a JSON object")
        self.assertRegex(refusal(framed(b'{"seq": 902, "type": "request"}'), 902), "`command` is missing")
        large = {"command": "evaluate", "arguments": {"expression": "x" * 5_000_000}, "type": "request", "seq": 903}
        self.assertEqual(refusal(framed(json.dumps(large).encode()), 903),
                         "The message is larger than the limit of 4 MiB.")
        self.assert_refused("does not support the request `fly`", "fly")
        self.assert_refused("`threadId` must be an integer", "next", threadId="one")
        self.assert_refused("no thread 7", "stackTrace", threadId=7)
        self.assert_refused("no such frame", "scopes", frameId=1)
        self.assert_refused("`line` is missing", "setBreakpoints", source={"path": "a.c"}, breakpoints=[{}])
        self.assert_refused("`axis` is time, events or logical", "stopline/diagram", width=1, height=1, axis="up")
        self.assertEqual(client.request("stopline/diagram", width=2**31 - 1, height=0, end=1e300)["calls"], [])
        self.assertEqual(client.set_breakpoints(RELAY, {"line": 1, "hitCondition": "%2"})[0]["message"],
                         "A hit count is N, >=N or >N. Each rank stops from that hit on.")
        client.request("configurationDone")
        self.assert_refused("exactly one of", "launch")
        self.assert_refused("key `programm` is unknown, and has no effect. Did you mean `program`?", "launch",
                            programm="a")
        self.assert_refused("`args` must be a list of strings", "launch", program="a", args="b c")
        self.assert_refused("Correct `cwd`", "launch", program="a", cwd="/no/such/place")
        self.assert_refused("Unknown option 'fast'", "launch", program="a", options=["--fast"])
        self.assert_refused("no/such/program", "launch", program="./no/such/program")
        self.assert_refused("missing.stopline", "launch", recording="missing.stopline")
        self.assert_refused("set `processId`", "attach", processId="mpirun")

        waiting = client.send("evaluate", expression="sleep 3000", context="repl")
        self.assertEqual(client.console("echo meanwhile"), "meanwhile")
        client.request("cancel", requestId=waiting)
        self.assertEqual(client.response(waiting)["message"], "cancelled")

    def test_client_disappears(self):
        client = self.start({"line": at("finalize"), "condition": "rank 0"}, args=["idle"])
        client.until(lambda: client.output("stderr"))
        self.assertEqual(client.move("pause", 1, 0, 1), ["pause"] * 2)
        client.console("focus 1\ncontinue")
        self.assertGreaterEqual(len(marked_processes(client.mark)), 8)  # with mpirun, 2 agents, 2 gdbs and 2 ranks
        client.send("evaluate", expression="wait exited", context="repl")
        client.write(b"Content-Length: 100\r\n\r\n{")
        client.process.stdin.close()
        self.assertEqual((client.leftovers(), client.process.returncode), ([], 0))

    def test_other_ends(self):
        for end in ("stdout", "terminate", "SIGTERM", "SIGKILL", "starting"):
            with self.subTest(end):
                client = self.connect() if end == "starting" else self.start(args=["idle"])
                if end == "stdout":
                    client.process.stdout.close()
                    client.send("threads")
                elif end == "terminate":
                    client.request("terminate")
                    client.until(lambda: client.events("terminated"))
                    self.assertCountEqual(marked_processes(client.mark), client.own_processes())
                    client.request("disconnect")
                elif end == "starting":
                    client.send("launch", program=str(PROGRAMS / "relay"), args=["idle"], launcher=LAUNCHER)
                    client.request("configurationDone")
                    client.until(lambda: client.events("progressStart"))
                    client.request("disconnect")
                else:
                    client.process.send_signal(15 if end == "SIGTERM" else 9)
                self.assertEqual(client.leftovers(), [])

    def test_crash_and_restart(self):
        client = self.start(args=["crash"], stopOnEntry=True)
        self.assertEqual(client.wait_stopped(0, 1), ["entry"] * 2)
        self.assertEqual(client.move("continue", 0, 1), ["exception"])
        self.assertEqual((client.lead, self.lines(1)), (1, [at("crash")]))
        self.assertRegex(client.stack(1)[0]["name"], r"^main \(in (\w*strlen\w*|libc.so.6)\)$")
        self.assertIn("SIGSEGV", client.request("exceptionInfo", threadId=2)["description"])
        client.request("setFunctionBreakpoints", breakpoints=[{"name": "twice", "condition": "rank 2 if n == 4"}])
        client.request("restart", arguments={"program": str(PROGRAMS / "relay"), "ranks": 3, "args": ["fail"],
                                             "launcher": LAUNCHER})
        self.assertEqual((client.wait_stopped(2), self.value("n", 2), len(client.names())), (["breakpoint"], "4", 3))
        self.finish(3)

    def test_back_from_the_exit(self):
        client = self.start()
        client.wait_stopped(0, 1)
        self.assertEqual(client.names(), ["rank 0: exited with code 0", "rank 1: exited with code 0"])
        self.assertEqual([(frame["name"], frame["line"]) for frame in client.stack(1)],
                         [("last call: MPI_Finalize", at("finalize"))])
        self.assert_refused("Cannot step over: there is no job. Go back", "next", threadId=1)
        client.set_breakpoints(RELAY, {"line": at("print")})
        client.move("reverseContinue", 1, 1)
        self.assertEqual((client.lead, self.value("received", 1)), (1, "6"))
        reply = client.request("stopline/command", line="origin received", frameId=client.stack(1)[0]["id"])
        self.assertEqual([(link["rank"], link["location"]["line"]) for link in reply["data"]["links"]],
                         [(1, at("print")), (1, at("receive")), (0, at("send")), (0, at("add"))])
        client.until(lambda: client.lead == 0)
        self.assertEqual(self.lines(0), [at("add")])
        client.console("quit")
        client.until(lambda: client.events("terminated"))

    def test_without_debugging(self):
        client = self.start({"line": at("loop")}, noDebug=True, command=[LAUNCHER, "-n", "3", str(PROGRAMS / "relay")])
        client.until(lambda: client.events("terminated"))
        self.assertEqual((client.output("stdout"), client.events("stopped"), client.events("exited")),
                         ("[2] sum <b>36</b>\n", [], [{"exitCode": 0}]))

    def test_recording(self):
        subprocess.run([STOPLINE, "record", LAUNCHER, "-n", "2", PROGRAMS / "relay"], cwd=self.directory, check=True,
                       capture_output=True, timeout=PATIENCE)
        client = self.start({"line": at("print")}, recording="run.stopline", cwd=str(self.directory))
        client.wait_stopped(0, 1)
        self.assertEqual((client.names(), self.lines(0)), (["rank 0: recorded", "rank 1: recorded"], [at("finalize")]))
        for count, answer in enumerate(("no", "yes"), 1):
            client.request("continue", threadId=1)
            client.until(lambda: len(client.events("stopline/question")) == count)
            self.assertCountEqual(marked_processes(client.mark), client.own_processes())
            client.console(answer)
            client.wait_stopped(0 if answer == "no" else 1)
        client.until(lambda: client.stops.get(1, {}).get("reason") == "breakpoint")
        self.assertEqual(self.value("parcel.sum", 1), "18")
        client.request("setExpression", expression="received", value="5", frameId=client.stack(1)[0]["id"])
        self.assertEqual(self.value("received", 1), "5")

    def test_attach(self):
        job = self.enterContext(subprocess.Popen([LAUNCHER, "-n", "2", PROGRAMS / "relay", "idle"],
                                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE))
        self.addCleanup(job.terminate)
        self.assertEqual(job.stdout.readline().strip(), b"sum <b>18</b>")
        client = self.start(request="attach", processId=job.pid)
        client.wait_stopped(0, 1)
        self.assertEqual([self.value("parcel.sum", rank) for rank in (0, 1)], ["6", "18"])
        self.assert_refused("an attached job has no message history", "stepBack", threadId=1)
        pids = [rank["pid"] for rank in client.request("stopline/command", line="ranks")["data"]["ranks"]]
        client.request("disconnect")
        self.assertEqual(client.leftovers(), [])
        for pid in pids:
            self.assertRegex(Path(f"/proc/{pid}/status").read_text(), r"(?s)State:\s+[RS].*TracerPid:\s+0\n")

    def test_cores(self):
        client = self.start({"line": at("finalize")})
        client.wait_stopped(0, 1)
        for rank in (0, 1):
            client.console(f"gdb {rank} generate-core-file {self.directory}/core.{rank}")
        client = self.start(request="attach", program=str(PROGRAMS / "relay"), cores=["core.1", "core.0"])
        client.wait_stopped(0, 1)
        self.assertEqual([self.value("parcel.sum", rank) for rank in (0, 1)], ["6", "18"])
        self.assert_refused("Cannot continue: core files cannot run", "continue", threadId=1)

    def test_cancelled_search(self):
        client = self.start({"line": at("after loop")}, ranks=1)
        client.wait_stopped(0)
        # Without a hit, the search evaluates the condition at 200,000 visits.
        client.set_breakpoints(RELAY, {"line": at("fill"), "condition": "twice(i) < 0"})
        for how in ("pause", "cancel"):
            since = len(client.events("progressStart"))
            client.move("reverseContinue", 0)
            progress = client.until(lambda: client.events("progressStart")[since:])[0]
            client.request(how, threadId=1, progressId=progress["progressId"])
            client.wait_stopped(0)
            self.assertEqual(self.lines(0), [at("after loop")])
        self.assertEqual(client.output("important"), "")

    def test_moved_sources(self):
        moved = self.directory / "my sources"
        moved.mkdir()
        shutil.copy(RELAY, moved)
        (self.directory / "link").symlink_to(moved)
        seen = self.directory / "link/relay.c"
        client = self.start({"line": at("add")}, source=seen, sourceMap={str(SOURCES): str(moved)})
        self.assertEqual(client.wait_stopped(0), ["breakpoint"])
        self.assertEqual(client.stack(0)[0]["source"]["path"], str(seen))

    def test_refused_condition(self):
        client = self.start({"line": at("add"), "condition": "nothing > 1"})
        self.assertEqual(client.wait_stopped(0, 1), ["entry"] * 2)
        state = client.events("breakpoint")[-1]["breakpoint"]
        self.assertEqual((state["verified"], state["reason"]), (False, "failed"))
        self.assertIn('No symbol "nothing"', state["message"])
        self.assertEqual(client.set_breakpoints(RELAY), [])
        client.request("setExceptionBreakpoints", filters=[], filterOptions=[{"filterId": "mpi", "condition": "send"}])
        self.assertEqual((client.move("continue", 1, 0), client.lead, self.lines(0)), (["breakpoint"], 0, [at("send")]))

    def test_slow_client(self):
        client = self.start(args=["flood"], stopOnExit=False, ranks=1)
        # The job ends although nobody reads its 10 MB of output.
        self.assertEqual(client.wait_until_only(client.own_processes), [])
        client.until(lambda: client.events("terminated"))
        self.assertIn("Output is skipped here", client.output("console"))
        self.assertEqual(re.findall(r"\[0\] 0*(\d+)\n", client.output("stdout"))[:1000], list(map(str, range(1000))))

    def test_many_ranks(self):
        client = self.start(ranks=20, stopOnEntry=True)
        client.wait_stopped(*range(20))
        self.assertEqual([event["threadId"] for event in client.events("thread")], list(range(1, 21)))
        self.assertEqual(client.names(), [f"rank {rank}: stopped at the start, relay.c:23" for rank in range(20)])
        client.move("continue", 19, *range(20))
        self.assertEqual((client.output("stdout"), client.events("stopped")[-1]["allThreadsStopped"]),
                         ("[19] sum <b>1260</b>\n", True))

    def hover(self, line, word):
        found = self.client.request("stopline/variableAt", text=line, offset=line.index(word),
                                    frameId=self.client.stack(0)[0]["id"])["expression"]
        return found, self.value(found, 0, context="hover")

    def test_cplusplus(self):
        client = self.start(program=str(PROGRAMS / "containers"), ranks=1, filters=["throw"])
        client.wait_stopped(0)
        self.assertEqual(self.lines(0), [at("throw", SOURCES / "containers.cpp")])
        local = client.children(client.scope(0))
        self.assertEqual((local["depth"]["value"], local["depth (outer)"]["value"]), ("2", "1"))
        self.assertEqual(local["numbers"]["indexedVariables"], 500000)
        page = client.children(local["numbers"], filter="indexed", start=499900, count=2)
        self.assertEqual((values(page), page["[499901]"]["evaluateName"]),
                         ({"[499900]": "499910", "[499901]": "499911"}, "numbers[499901]"))
        self.assertEqual(values(client.children(local["ages"])), {'["ash"]': "3", '["elm"]': "5"})
        self.assertEqual(values(client.children(client.children(local["chain"])["more"])), {"[1000]": "1010"})
        self.assertEqual(values(client.children(client.evaluate("cells", 0))),
                         {"[0]": "{mass = 0.5, corners = [2] {1, 2}}", "[1]": "{mass = 1.5, corners = [2] {3, 4}}"})
        self.assertEqual(self.value("week", 0), "{mon = 1, tue = 2, wed = 3, thu = 4, fri = 5, sat = 6, ...}")
        self.assertEqual(self.hover("sum += cells[depth - 1].mass;", "ass"), ("cells[depth - 1].mass", "1.5"))
        for text, offset in (("cells[depth--].mass", 16), ("depth", 5), ("", 1 << 30)):
            self.assertEqual(client.request("stopline/variableAt", text=text, offset=offset), {"expression": ""})

    def test_fortran(self):
        source = SOURCES / "fields.f90"
        client = self.start({"line": at("filled", source)}, source=source, program=str(PROGRAMS / "fields"), ranks=1)
        client.wait_stopped(0)
        local = client.children(client.scope(0))
        self.assertEqual(local["line"]["indexedVariables"], 500000)
        self.assertEqual(values(client.children(local["line"], start=499998, count=2)),
                         {"(499993)": "999986", "(499994)": "999988"})
        column = client.children(client.children(local["grid"])["(:,3)"])
        self.assertEqual(values(column), {"(1,3)": "13", "(2,3)": "23"})
        self.assertEqual(column["(2,3)"]["evaluateName"], "grid(2,3)")
        self.assertEqual(client.children(local["corner"])["mass"]["evaluateName"], "corner%mass")
        self.assertEqual(self.value("corner", 0), "{mass = 12.5}")
        self.assertEqual(self.hover("corner%mass = 1", "mass"), ("corner%mass", "12.5"))
        modules = client.children(client.scope(0, 1))
        self.assertEqual(values(client.children(modules["module settings"])), {"cycles": "12"})

    def test_fortran_comparison(self):
        source = SOURCES / "fields.f90"
        client = self.start({"line": at("filled", source)}, source=source, program=str(PROGRAMS / "fields"), ranks=1)
        client.wait_stopped(0)
        for context in ("watch", "hover", "repl"):
            self.assertEqual(self.value("cycles /= 0", 0, context=context), ".TRUE.")
        self.assertEqual(self.value("cycles--1", 0), "13")
        self.assert_refused("would change the program", "evaluate", expression="cycles = 0", context="watch")
        client.move("stepBack", 0, 0)
        self.assertEqual(self.lines(0), [at("filled", source) - 1])
        self.assertEqual(self.value("cycles /= 12", 0), ".FALSE.")


if __name__ == "__main__":
    unittest.main()
