"""Non-blocking collectives and one-sided calls, as OTF2's own reader prints them."""
import os
import re
import shutil
import unittest
from pathlib import Path

from support import BUILD, Case


def records_by_call(printed):
    """One line for each record: the call that contains it, its type and its fields."""
    call = None
    for kind, fields in re.findall(r"^([A-Z_]+) +\d+ +\d+ *(.*)$", printed, re.MULTILINE):
        if kind == "ENTER":
            call = fields.split('"')[1]
        elif kind != "LEAVE":
            plain = re.sub(r' \("main thread" <\d>\)|(?<!"") <\d+>', "", fields)
            yield f"{call} {kind} {plain}".strip()


@unittest.skipUnless(shutil.which("otf2-print"), "needs otf2-tools")
class Tests(Case):
    maxDiff = None

    def test_records(self):
        self.call(self.stopline, "record", "-o", "run.stopline", "--", os.environ["TEST_LAUNCHER"],
                  "--oversubscribe", "-n", 2, BUILD / "tests/e2e/export/records")
        self.assertEqual(self.call(self.stopline, "export", "--format", "otf2", "-o", "out", "run.stopline"), "")
        definitions = self.call("otf2-print", "--warnings-as-errors", "-G", "out/traces.otf2")
        self.assertRegex(definitions, r'RMA_WIN +0 .*Communicator: "MPI_COMM_WORLD"')
        self.assertRegex(definitions, r"GROUP +2 .* 1 Member: 1 ")
        events = self.call("otf2-print", "--warnings-as-errors", "-L", 0, "out/traces.otf2")
        expected = Path(__file__).with_name("records.expected").read_text()
        self.assertEqual(list(records_by_call(events)), expected.splitlines())


if __name__ == "__main__":
    unittest.main()
