"""Rejects C++ outside gdbmi/base/process that calls ptrace, copies another process's memory, or spells a path in /proc.

tracelib is not checked: it runs inside the user's program, and has its own code for these jobs.

usage: processes_test.py ROOT
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
CHECKED = ["gdbmi", "replay", "viewer", "app"]
LIBRARY = "gdbmi/base/process"
COMMENT = re.compile(r'''("(?:\\.|[^"\\\n])*")|//.*''')
SIGNS = {
    "ptrace": r"\bptrace\s*\(|\bSYS_ptrace\b|\bPTRACE_[A-Z]|<sys/ptrace\.h>",
    "memory": r"\bprocess_vm_(read|write)v\s*\(",
    "/proc": r'"/proc\b',
}
# The folders and files that may show a sign. Each entry must be needed.
EXCEPTIONS = {
    "gdbmi/base/processor": "ptrace",  # reads and writes the registers of a processor
    "gdbmi/gdb/preload": "ptrace",  # wraps the function inside gdb
    "replay/debugger/job/launch/launcher_keeper.cpp": "/proc",  # has a shell script that outlives the debugger
}


def signs_in(text):
    code = COMMENT.sub(lambda match: match[1] or "", text)
    return [name for name, pattern in SIGNS.items() if re.search(pattern, code)]


def signs_in_sources():
    paths = [path for top in CHECKED for path in (ROOT / top).rglob("*") if path.suffix in (".h", ".cpp")]
    return [(path.relative_to(ROOT), sign) for path in paths for sign in signs_in(path.read_text())]


def exception_for(path, sign):
    places = (place for place, allowed in EXCEPTIONS.items() if path.is_relative_to(place) and sign == allowed)
    return next(places, None)


class Processes(unittest.TestCase):
    def test_rule(self):
        for line in ("::ptrace(request, thread)", "syscall(SYS_ptrace, 7)", "request(PTRACE_CONT)", 'open("/proc/1")',
                     'QDir(u"/proc"_s)', "::process_vm_readv(pid, a, 1, b, 1, 0)", '"a//b" + std::string("/proc")'):
            self.assertTrue(signs_in(line), line)
        for line in ('f(); // reads "/proc/PID/maps" with ptrace()', '"ptrace cannot stop it"', '"/processes"',
                     "case SYS_process_vm_writev:", "process::folderOf(pid)"):
            self.assertEqual(signs_in(line), [], line)

    def test_sources(self):
        found = signs_in_sources()
        self.assertEqual({sign for path, sign in found if path.is_relative_to(LIBRARY)}, set(SIGNS))
        outside = [(path, sign) for path, sign in found if not path.is_relative_to(LIBRARY)]
        self.assertEqual([f"{path}: {sign}" for path, sign in outside if not exception_for(path, sign)], [])
        self.assertEqual({exception_for(path, sign) for path, sign in outside}, set(EXCEPTIONS))


unittest.main(argv=sys.argv[:1])
