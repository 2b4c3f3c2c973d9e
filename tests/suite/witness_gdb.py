"""Runs in plain gdb for cross_examine.py. It counts the visits of some lines, and notes the numbers at one of each."""
import json
import os
from pathlib import Path

import gdb


class Place(gdb.Breakpoint):
    def stop(self):
        facts = self.facts
        facts["visits"] += 1
        for text in facts["expressions"] if facts["visits"] == facts["visit"] else ():
            try:
                value = gdb.parse_and_eval(text)
                kind = value.type.strip_typedefs()
                if kind.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_FLT) and kind.sizeof > 1:
                    facts["numbers"][text] = repr(float(value) if kind.code == gdb.TYPE_CODE_FLT else int(value))
                    facts["unstored"] += [] if value.address else [text]
            except gdb.error:
                pass
        return False


exchange = Path(os.environ["WITNESS_PLACES"])
places = json.loads(exchange.read_text())
gdb.execute("set may-call-functions off")
gdb.execute("set auto-solib-add off")
for one in places:
    point = Place(f"{one['file']}:{one['line']}")
    point.facts = one
    # gdb moves the breakpoint of a line without a statement.
    point.enabled = not point.pending and all(at.line == one["line"] for at in gdb.decode_line(point.location)[1])
gdb.execute("run")
exchange.write_text(json.dumps(places))
