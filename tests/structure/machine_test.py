"""Rejects code in tracelib that depends on a processor and lies outside tracelib/machine.

usage: machine_test.py ROOT
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
OLD_CALLS = ("open|creat|stat|lstat|access|readlink|unlink|rename|mkdir|rmdir|link|symlink|chmod|pipe|dup2|poll|select|"
             "epoll_wait|fork|vfork|pause|alarm|time|getdents|getpgrp|arch_prctl|chown|lchown|mknod|utimes?|futimesat|"
             "epoll_create|eventfd|signalfd|inotify_init")
SIGNS = {
    "a test for the processor": r"x86|X86|i386|I386|amd64|__aarch64__|AARCH64",
    # Symbol names, directives and empty statements are portable.
    "assembly": r'\b(asm|__asm__)( volatile)?\((?!"[\w#{}]*"[\w ]*\)|"" ?:|"\.(hidden|globl) )|\bnaked\b',
    "a register": r"%(r[a-ds][xip]|[re][a-d]x|r\d+|[xy]mm|fs:)|\bREG_[A-Z]|\b(uc_mcontext|greg_t)\b",
    "an intrinsic": r"intrin\.h|cpuid|rdtsc|__builtin_(ia32|cpu)_|\b_mm\d*_|\btarget\(\"",
    "an opcode": r"\b0x(cc|c3)\b",
    "a fixed address": r"\b0x[\da-f]{1,4}'?0000'?0000\b",
    "a version of glibc's symbols": r"GLIBC_2\.",
    "a size of pages": r"\bk\w*Page(Bytes|Size)? = (4096|1 << 12)",
    "a system call that newer processors lack": rf"\b(kernel|syscall)\(\s*SYS_({OLD_CALLS})\b",
}


def signs_in(text):
    code = re.sub(r"//.*", "", text)
    return [name for name, pattern in SIGNS.items() if re.search(pattern, code)]


class Machine(unittest.TestCase):
    def test_rule(self):
        for text in ("#ifdef __x86_64__", 'asm volatile("int3" ::: "memory");', 'asm(R"(', "movq %rdi, %rax",
                     "context.uc_mcontext.gregs[REG_RIP]", "__rdtsc()", "opcode == 0xcc", "0x1fff'0000'0000",
                     'dlvsym(RTLD_NEXT, name, "GLIBC_2.2.5")', "kernel(SYS_stat, path, &status)",
                     "#if defined(__aarch64__)", "syscall(SYS_lchown, path, -1, group)", "kPageBytes = 4096;"):
            self.assertTrue(signs_in(text), text)
        for text in ('asm volatile("" ::: "memory");', 'int f() asm("__tsan_init");', "case SYS_open: // x86",
                     "kernel(SYS_openat, AT_FDCWD, path)", "hash * 0x9e3779b97f4a7c15ULL"):
            self.assertEqual(signs_in(text), [], text)

    def test_sources(self):
        sources = [path for path in (ROOT / "tracelib").rglob("*") if path.suffix in (".h", ".cpp", ".S", ".inc", ".py")
                   and not path.is_relative_to(ROOT / "tracelib/machine")]
        self.assertTrue(sources)
        wrong = [f"{path.relative_to(ROOT)} has {sign}" for path in sources for sign in signs_in(path.read_text())]
        self.assertFalse(wrong, "\n" + "\n".join(wrong))


unittest.main(argv=sys.argv[:1])
