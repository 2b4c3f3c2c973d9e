"""`origin` at a crash, and at a pointer in a register."""
import re
import unittest
from typing import Any

from registers_case import RegistersCase, at, line

SOURCE = "crashes.cpp"


def links(reply: Any) -> list[tuple[int, int, str]]:
    """The rank, the line and the value of each."""
    found = (re.match(r"\d+\. \[(\d+)\] \S+:(\d+)  (\S+)", text) for text in reply["text"])
    return [(int(match[1]), int(match[2]), match[3]) for match in found if match]


class Tests(RegistersCase):
    def check_not_found(self, reply: Any) -> None:
        text = "\n".join(reply["text"])
        self.assertIn(f"{at('NOT_FOUND', SOURCE)}  0x0  a constant that find returned: return nullptr;", text)
        self.assertIn(f": id = 4  (condition in line {line('COMPARE', SOURCE)})", text)

    def test_null_pointer(self) -> None:
        crash, variable = self.debug("run; wait; origin; present; origin block", "crashes_O3 null")
        self.assertEqual(crash["text"][0], f"1. [0] {at('USE', SOURCE)}  0x0  SIGSEGV: the pointer of an access to 0x8")
        self.assertEqual(variable["text"][0], f"1. [0] {at('USE', SOURCE)}  0x0  value of block")
        self.check_not_found(crash)
        self.check_not_found(variable)

    def test_unoptimised_null_pointer(self) -> None:
        self.check_not_found(self.debug("run; wait; origin", "crashes_O0 null")[0])

    def test_index_in_a_thread(self) -> None:
        reply, = self.debug("run; wait stopped 1; origin rank 1", "crashes_O3 index", ranks=2)
        self.assertIn("SIGSEGV: the index of an access", reply["text"][0])
        self.assertEqual(links(reply), [(rank, line(marker, SOURCE), str(1 << 30)) for rank, marker in
                                        ((1, "GATHER"), (1, "GATHER"), (1, "RECEIVE"), (0, "SEND"), (0, "SLOT"))])

    def test_library_and_calls(self) -> None:
        for case, role, marker in (("destination", "the pointer in argument 1 of a call of the C library", "BUFFER"),
                                   ("length", "the length in argument 3 of a call of the C library", "LENGTH"),
                                   ("call", "the address of a called function", "REPORT"),
                                   ("return", "a return address, which has been overwritten", "SMASH")):
            reply, = self.debug("run; wait; origin", f"crashes_O3 {case}")
            self.assertIn(role, reply["text"][0])
            self.assertEqual(links(reply)[-1][1], line(marker, SOURCE), reply["text"])

    def test_refusals(self) -> None:
        for verbs, case, reason in (("run; wait; origin", "stack", "The stack has probably overflowed"),
                                    ("break configure; run; wait; origin", "null",
                                     "does not stand at a SIGSEGV or SIGBUS")):
            self.assertIn(reason, self.debug(verbs, f"crashes_O3 {case}", code=1)[0]["error"]["message"])

    def test_fortran(self) -> None:
        factor, crash = self.debug("run; wait; print FACTOR; origin", "dropped_fortran")
        self.assertEqual(factor["text"][1], f"[0]     last value 1.5, at line {line('FACTOR', 'dropped.f90')}")
        self.assertEqual(links(crash), [(0, line(marker, "dropped.f90"), "2000000000") for marker in ("STORE", "SLOT")])
        self.assertEqual(crash["text"][-1], "  * operand 1: offset = 2000000")


if __name__ == "__main__":
    unittest.main()
