"""Chains that end at an allocation, and the blocks of pointers."""
import re
import unittest

from reverse_case import ReverseCase, answers, at


def line(marker: str) -> str:
    return at(marker + r"\b", "blocks.cpp")


TO_END = f"break {line('LAST')}; run; wait; delete all"
CHECKPOINTS = ("--checkpoint-interval", "8events")


def ends(chain: str) -> list[tuple[str, str]]:
    """The line and action of each link after the first."""
    return re.findall(r"^\d+\. \[\d+\] (\S+)  \S+  ([^:\n]*)", chain, re.M)[1:]


def blocks(output: str) -> list[list[str]]:
    """The lines of each answer, without ranks, addresses and events."""
    return [re.sub(r"(?m)^\[\d+\] | \(0x\w+\)| after event \d+", "", one).splitlines()
            for one in answers(output, "print --block")]


class Tests(ReverseCase):
    def check_origins(self, program: str, *options: str) -> None:
        def unset(marker: str, function: str) -> tuple[str, str]:
            return line(marker), f"allocated by {function}, and never set"

        moved = (line("REALLOC"), "copied by realloc")
        expected = {"diffusion->conductivity": [unset("NEW", "operator new")],
                    "diffusion->viscosity": [(line("VISCOSITY"), "assigned to viscosity")],
                    "plain[1]": [unset("MALLOC", "malloc")],  # malloc itself writes there
                    "zeroed[9]": [(line("CALLOC"), "written by calloc")],
                    "grown[2]": [moved, (line("KEPT"), "assigned to grown[2]")],
                    "grown[3]": [moved, unset("SMALL", "malloc")],
                    "grown[4]": [unset("REALLOC", "realloc")],
                    "fresh[5000]": [unset("FRESH", "malloc")],
                    "aligned[3]": [unset("ALIGNED", "aligned_alloc")]}
        verbs = "".join(f"; origin {one}; expect where 0 {links[-1][0]}; undo" for one, links in expected.items())
        output = self.debug(TO_END + verbs, program, *options, exact=False)
        self.assertEqual(dict(zip(expected, map(ends, answers(output, "origin")))), expected)

    def test_origins(self) -> None:
        self.check_origins("blocks_cpp", *CHECKPOINTS)

    def test_optimised(self) -> None:
        self.check_origins("blocks_O3")

    def test_operand_and_input(self) -> None:
        output = self.debug(f"{TO_END}; origin loaded[0]; undo; origin sum; operand 2", "blocks_cpp", exact=False)
        self.assertEqual(ends(answers(output, "origin")[0]), [(line("READ"), "written by read")])
        self.assertIn(f"{line('NEW')}  500  allocated by operator new, and never set", answers(output, "operand")[0])

    def test_pointers(self) -> None:
        pointers = "plain", "&plain[3]", "end", "cells", "owner", "grown", "dangling", "ofMain", "ofFile"
        output = self.debug(TO_END + "".join(f"; print --block {one}" for one in pointers) +
                            f"; expect where 0 {line('LAST')}", "blocks_cpp", *CHECKPOINTS)
        found = dict(zip(pointers, blocks(output)))
        self.assertEqual(found["plain"], ["plain is at the start of a heap block of 80 bytes", "allocated by malloc",
                                          f"  #0 allocate at {line('MALLOC')}", f"  #1 main at {line('ALLOCATE')}"])
        self.assertEqual([one[0] for one in found.values()][1:],
                         ["&plain[3] is at byte 24 of a heap block of 80 bytes",
                          "end is at the end of a heap block of 80 bytes",
                          "cells is at the start of a heap block of 28 bytes",
                          "owner is at the start of a heap block of 8 bytes",
                          "grown is at the start of a heap block of 4000 bytes",
                          "dangling is at the start of a freed block of 888 bytes",
                          "ofMain is in the stack frame of main",
                          "ofFile is in the static data of the program or a library"])
        self.assertEqual(found["cells"][1], "allocated by operator new")
        self.assertIn(f"allocate at {line('RESIZE')}", "".join(found["cells"]))
        self.assertEqual([found["dangling"][i] for i in (2, 4, 5)],
                         [f"  #0 allocate at {line('DANGLING')}", "freed", f"  #0 change at {line('FREE')}"])

    def test_other_thread(self) -> None:
        output = self.debug(f"{TO_END}; print --block ofWorker; print --block freedByWorker; origin ofWorker[5]",
                            "blocks_cpp thread", exact=False)
        kept, freed = blocks(output)
        self.assertEqual(kept[:3], ["ofWorker is at the start of a heap block of 96 bytes", "allocated by malloc",
                                    f"  #0 work at {line('WORKER')}"])
        self.assertEqual(freed[freed.index("freed") + 1], f"  #0 work at {line('FREED_BY_WORKER')}")
        self.assertEqual(ends(answers(output, "origin")[0]), [(line("WORKER"), "allocated by malloc, and never set")])

    def test_fortran(self) -> None:
        allocation = at("ALLOCATE", "blocks.f90")
        for program in "blocks_f90", "blocks_f90_O3":
            output = self.debug(f"""break {at('LAST', 'blocks.f90')}; run; wait; print --block profile
                print --block profile(3); origin profile(30)""", program, exact=False)
            whole, element = blocks(output)
            self.assertEqual(whole[:3], ["profile is at the start of a heap block of 320 bytes", "allocated by malloc",
                                         f"  #0 blocks at {allocation}"])
            self.assertEqual(element[0], "profile(3) is at byte 16 of a heap block of 320 bytes")
            self.assertEqual(ends(answers(output, "origin")[0]), [(allocation, "allocated by malloc, and never set")])


if __name__ == "__main__":
    unittest.main()
