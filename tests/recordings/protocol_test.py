"""Checks that the memory which Stopline shares with a saved rank's library keeps its layout.

usage: protocol_test.py CXX [--print]
Each line of library-protocol.txt must still hold. --print writes all present lines, to add new ones.
"""
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
HEADERS = ("block_watch", "checkpoint_control", "descriptor_service", "exchange", "library_notices",
           "memory_control", "python_control", "used_locks")
# These may grow at their end. So may the header of the mapping, which has a page to itself.
OUTERMOST = ("BlockWatch", "DataControl", "DescriptorRequest", "FinalStateRequest", "HeapHeader", "LibraryNotices",
             "MappingHeader", "MemoryArea", "MemoryControl", "MemoryThread", "PastControl", "PythonControl",
             "RestoredThread", "SentMessage", "SignalFrame", "UsedLocks")
# These lie in arrays, and cannot grow.
ELEMENTS = ("ExchangeHeader", "Mailbox", "MessageBlock", "MessageLabel", "SentHash")
ENUMS = ("FinalStateResult", "Gate", "RankState", "Shadow", "StopReason")
CONSTANTS = ("kCheckpointSignal", "kDataDescriptorOffset", "kHeaderBytes", "kPythonControlAddress", "kUnsetByte",
             "BlockWatch::kSlots", "CheckpointSlot::kAsLive", "CheckpointSlot::kFromSeeker",
             "CheckpointSlot::kFromVerifier", "LibraryNotices::kOffset", "shadowOf(0)")
DESCRIBE = """
seen = set()
def describe(type):
    type = type.strip_typedefs()
    if type.code == gdb.TYPE_CODE_ARRAY:
        return describe(type.target())
    if (type.name or "").startswith("std::atomic<"):
        return describe(type.template_argument(0))
    if not (type.name or "").startswith("stopline::") or type.name in seen:
        return
    seen.add(type.name)
    name = type.name.replace("stopline::trace::", "")
    if type.code == gdb.TYPE_CODE_ENUM:
        for field in type.fields():
            print(f"{name}::{field.name.split('::')[-1]} = {field.enumval}")
        return
    for field in (one for one in type.fields() if hasattr(one, "bitpos")):
        size = "" if field.type.name == "stopline::trace::MappingHeader" else f", {field.type.sizeof} bytes"
        print(f"{name}::{field.name} at {field.bitpos // 8}{size}")
        describe(field.type)
"""

with tempfile.TemporaryDirectory() as folder:
    source = [f'#include "tracelib/format/control/{header}.h"' for header in HEADERS]
    source += ["using namespace stopline::trace;", *(f"{name}* use{name};" for name in OUTERMOST + ELEMENTS + ENUMS)]
    source += [f"unsigned long constant{number} = {name};" for number, name in enumerate(CONSTANTS)]
    subprocess.run([sys.argv[1], "-std=c++20", "-g", "-fno-eliminate-unused-debug-types", f"-I{HERE.parents[1]}",
                    "-shared", "-fPIC", "-xc++", "-", "-o", f"{folder}/layout"], input="\n".join(source), text=True,
                   check=True, timeout=100)
    verbs = [f"describe(gdb.parse_and_eval('use{name}').type.target())" for name in OUTERMOST + ELEMENTS + ENUMS]
    verbs += [f"print('{name} =', gdb.parse_and_eval('constant{number}'))" for number, name in enumerate(CONSTANTS)]
    Path(folder, "describe.py").write_text("\n".join([DESCRIBE, *verbs]))
    present = subprocess.check_output(["gdb", "-nx", "-batch", "-x", f"{folder}/describe.py", f"{folder}/layout"],
                                      text=True, timeout=100).splitlines()

if "--print" in sys.argv:
    print(*present, sep="\n")
elif broken := [line for line in (HERE / "library-protocol.txt").read_text().splitlines() if line not in present]:
    sys.exit("Stored images rely on these lines, which no longer hold. resources/docs/internals/images.md tells where "
             "to add a field.\n" + "\n".join(broken))
