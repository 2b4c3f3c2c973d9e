"""What the tests of this folder share. Each has its own folder of runs."""
import json
import os
import re
import select
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "front_end"))
from front_end_case import BUILD, PATIENCE, STOPLINE, FrontEndCase  # noqa: E402

BUILT = BUILD / "tests/e2e/served"
SHEET = ("/usr/bin/python3", HERE / "programs/sheet.py")


def line(marker, source="faults.c"):
    lines = (HERE / "programs" / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(f'[*!#] {marker}', text))}"


def job(*command, ranks=2):
    return [os.environ["TEST_LAUNCHER"], "-n", str(ranks), *map(str, command)]


def faults(*effect):
    return job(BUILT / "faults", *effect)


class ServedCase(FrontEndCase):
    def setUp(self):
        super().setUp()
        self.runs = self.gates / "runs"
        self.environment["STOPLINE_RUNS"] = str(self.runs)
        self.assistants = []

    def tearDown(self):
        for assistant in self.assistants:
            assistant.process.communicate(timeout=PATIENCE)
        for socket in self.runs.glob("*.socket"):
            self.do("--name", socket.stem, "quit", code=None)
        super().tearDown()

    def do(self, *arguments, code=0):
        return self.call("do", *arguments, code=code)

    def data(self, verb):
        return json.loads(self.do("--json", verb)[0])["data"]

    def stop_at(self, place, command):
        self.call("serve", *command)
        self.do(f"break {place}", "run", "wait stopped")

    def await_request(self, text):
        """The number of the request, once it is under way."""
        self.wait_until(lambda: f"under way: {text}" in self.call("runs")[0])
        return int(re.search(rf"request (\d+), under way: {re.escape(text)}", self.call("runs")[0])[1])

    def gate(self):
        """A verb that waits for open_gate()."""
        os.mkfifo(self.gates / "gate")
        return f"shell cat {self.gates}/gate"

    def open_gate(self):
        subprocess.run(["tee", self.gates / "gate"], input=b"opened\n", capture_output=True, timeout=PATIENCE)


class Assistant:
    """A client of `stopline mcp`."""

    def __init__(self, case):
        self.case, self.id = case, 0
        self.process = subprocess.Popen([STOPLINE, "mcp"], cwd=case.folder, env=case.environment, bufsize=0,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        case.assistants.append(self)
        self.offer = self.ask("initialize", protocolVersion="2025-06-18", capabilities={})["result"]
        self.write(method="notifications/initialized")

    def write(self, **message):
        self.process.stdin.write(json.dumps({"jsonrpc": "2.0", **message}).encode() + b"\n")

    def read(self):
        self.case.assertTrue(select.select([self.process.stdout], [], [], PATIENCE)[0], "no reply")
        return json.loads(self.process.stdout.readline())

    def send(self, method, **parameters):
        self.id += 1
        self.write(id=self.id, method=method, params=parameters)

    def ask(self, method, **parameters):
        self.send(method, **parameters)
        reply = self.read()
        self.case.assertEqual(reply["id"], self.id)
        return reply

    def __call__(self, tool, fails=False, **arguments):
        result = self.ask("tools/call", name=tool, arguments=arguments)["result"]
        text = result["content"][0]["text"]
        self.case.assertEqual(result["isError"], fails, text)
        self.case.assertLess(len(text.encode()), 10_000)
        return text
