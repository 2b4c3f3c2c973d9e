"""As witness_gdb.py, for the Python script in its arguments."""
import inspect
import json
import numbers
import os
import re
import runpy
import sys
from pathlib import Path

exchange = Path(os.environ["WITNESS_PLACES"])
places = {(one["file"], one["line"]): one for one in json.loads(exchange.read_text())}
files = {file for file, _ in places}


def is_computed(text, frame):
    """A property is a call, as are those that gdb must not make."""
    for dot in re.finditer(r"\.(\w+)", text):
        found = inspect.getattr_static(eval(text[:dot.start()], frame.f_globals, frame.f_locals), dot[1])
        if isinstance(found, property) or inspect.isgetsetdescriptor(found):
            return True
    return False


def trace(frame, event, _):
    code = frame.f_code
    if code.co_filename not in files or (code.co_name.startswith("<") and code.co_name != "<module>"):
        return None
    facts = places.get((code.co_filename, frame.f_lineno))
    if event == "line" and facts and "mpi4py.MPI" in sys.modules:
        facts["visits"] += 1
        for text in facts["expressions"] if facts["visits"] == facts["visit"] else ():
            try:
                value = eval(text, frame.f_globals, frame.f_locals)
                if is_computed(text, frame):
                    continue
            except Exception:
                continue
            if isinstance(value, numbers.Real):
                facts["numbers"][text] = str(value)
    return trace


del sys.argv[0]
sys.path[0] = str(Path(sys.argv[0]).resolve().parent)
sys.settrace(trace)
try:
    runpy.run_path(os.path.abspath(sys.argv[0]), run_name="__main__")
finally:
    sys.settrace(None)
    exchange.write_text(json.dumps(list(places.values())))
