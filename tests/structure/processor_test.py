"""Rejects code for one processor outside that processor's folders. Comments and tracelib are not checked.

usage: processor_test.py ROOT
"""
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(sys.argv[1])
PORTS = {"x86_64", "aarch64"}
CHECKED = ["gdbmi", "replay", "viewer", "app"]
COMMENT = re.compile(r'''("(?:\\.|[^"\\\n])*")|//.*|(?:^|\s)#\s.*''')
SPECIFIC = re.compile(r"""
    \b(?:[re][abcd]x|[re][sd]i|[re][sb]p|rip|r(?:8|9|1[0-5])|eflags|orig_rax|[fg]s_base|[xyz]mm\d+|mxcsr)\b
  | \b(?:R[ABCD]X|R[SD]I|R[SB]P|RIP|EFLAGS|ORIG_RAX|FS_BASE|REG_[A-Z]+|kR(?:[abcd]x|[sd]i|[sb]p))\b
  | user_(?:fp)?regs_struct | u_debugreg | PTRACE_[GS]ET(?:FP)?REGS\b | NT_X86_ | \bX86_[A-Z]
  | \bDW_OP_b?reg(?:[1-9]|[12]\d)\b | \bZYDIS_ | \basm\s*\( | asm_*\s+_*volatile | __x86_64__
  | <(?:Zydis/\w+|cpuid|\w*intrin|sys/user|sys/reg)\.h> | /x86_64/
  | NT_ARM_ | __aarch64__ | /aarch64/ | \btpidr | \$x(?:29|30)\b | user_fpsimd_struct
  | \bint3\b | (?:0x|\\x)(?:cc|e8)\b | "(?:jmp|ret|endbr64)"
  | (?i:red_?zone|sys_tgkill|longest_?instruction|debug_?registers)\s*=\s*\d | \bsp(?:\(\))?\s*-\s*128\b
  | \bsyscall\(\s*\d
""", re.VERBOSE)


def findings(text):
    code = re.sub(r'"""(?s:.*?)"""', "", text)
    return SPECIFIC.findall(COMMENT.sub(lambda match: match[1] or "", code))


class Processor(unittest.TestCase):
    def test_rule(self):
        for line in ("a = registers().rip;", 'read_register("fs_base")', 'u"$rsp"', "#include <sys/user.h>",
                     "constexpr Address kRedZone = 128;", "stop.sp - 128", r"char trap = '\xcc';", "DW_OP_breg7",
                     "ptrace(PTRACE_GETREGS, t)", "_SYS_TGKILL = 234", "syscall(39)", 'name != "jmp"',
                     '#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"',
                     'register("tpidr")', "NT_ARM_TLS"):
            self.assertTrue(findings(line), line)
        for line in ("registers().pc() // rip", "x = 1  # in rax", '"""Reads rdi."""', "PTRACE_GETREGSET", "strip()",
                     "syscall(SYS_gettid)", "DW_OP_reg0 + processor::kSp", "case EM_X86_64:", "sp - kRedZone"):
            self.assertEqual(findings(line), [], line)

    def test_sources(self):
        sources = [path.relative_to(ROOT) for top in CHECKED for path in (ROOT / top).rglob("*")
                   if path.suffix in (".h", ".cpp", ".py")]
        found = {path: findings((ROOT / path).read_text()) for path in sources}
        for port in PORTS:
            self.assertTrue(any(words for path, words in found.items() if port in path.parts))
        self.assertEqual({str(path): words for path, words in found.items() if words and not PORTS & set(path.parts)},
                         {})


unittest.main(argv=sys.argv[:1])
