"""What the random programs of all languages share.

A program calls each of its procedures in ROUNDS rounds. A procedure has one *site*: an assignment, a barrier, and calls
that log the expressions which are valid there. A generator knows only which names are valid. The compiler says what
they mean.
"""
import random
from dataclasses import dataclass

ROUNDS = 3
SITES = 5
# Few names, so that they clash. Most are also functions of libc, or words of gdb's Fortran parser.
NAMES = "step time index y0 gamma signal rank size n dt".split()


class Undescribed(str):
    """An expression that the debug information may lack even without optimisation. It may be refused."""


@dataclass
class Site:
    expressions: list[str]
    operands: list[str]
    changed: list[str]  # just before the site
    file: str = ""
    line: int = 0

    @property
    def location(self):
        return f"{self.file}:{self.line}"


class RandomProgram:
    """`files` has the lines of each file, in the order of compilation. A line can begin with one of these marks:

    @S  a site
    @L  only in the build that logs the truth. The other build need not use a name that is asked for.
    @M  only in the build for MPI
    """

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.files = {}
        self.sites = []
        self._numbers = iter(self.random.sample(range(100, 90000, 50), 1500))

    def number(self):
        """No two variables start with the same one."""
        return next(self._numbers)

    def chance(self, share):
        return self.random.random() < share

    def some(self, items, most):
        items = sorted(items)
        return self.random.sample(items, min(len(items), self.random.randint(most // 2, most)))

    def sum_of(self, operands):
        return " + ".join(operands)

    def site(self, variables, changeable, computed=()):
        operands = self.random.sample(variables, min(2, len(variables))) or ["turn"]
        site = Site([*variables, *computed] or operands, operands, self.some(changeable, 3))
        self.sites.append(site)
        return [*(self.ASSIGN.format(one, f"{one} + turn") for one in site.changed),
                "@S" + self.ASSIGN.format("outcome", self.sum_of(operands)),
                "@M" + self.BARRIER,
                *("@L" * self.chance(0.4) + self.NOTE.format(len(self.sites) - 1, index, text)
                  for index, text in enumerate(site.expressions)),
                self.NOTE.format(-1, 0, "outcome")]

    def write(self, folder, for_mpi):
        """Returns the names of the files to compile."""
        folder.mkdir()
        sites = iter(self.sites)
        for name, lines in self.files.items():
            for number, text in enumerate(lines, 1):
                if text.startswith("@S"):
                    site = next(sites)
                    site.file, site.line = name, number
            kept = ("" if text.startswith("@L" if for_mpi else "@M") else text for text in lines)
            (folder / name).write_text("".join(text[2 * text.startswith("@"):] + "\n" for text in kept))
        return [name for name in self.files if not name.endswith(".h")]
