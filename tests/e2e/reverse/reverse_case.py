"""Runs scripts on the programs of this folder. No move may re-execute a live job."""
import re
import sys
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"


def at(marker: str, source: str = "loops.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*!] {marker}', text))}"


def answers(output: str, verb: str) -> list[str]:
    """The output of each use of a verb."""
    return re.findall(rf"^> {verb}\b.*\n((?:(?!> |job ended).*\n)*)", output, re.M)


class ReverseCase(Case):
    maxDiff = None

    def command(self, words: str, ranks: int) -> tuple[object, ...]:
        name, *arguments = words.split()
        return job(BUILD / name if "/" in name else BUILD / "tests/e2e/reverse" / MPI / name, *arguments, ranks=ranks)

    def debug(self, verbs: str, command: str, *options: object, ranks: int = 1, exact: bool = True,
              meanwhile: Callable[[], None] | None = None) -> str:
        output = self.script(verbs, *NO_RERUN, *options, *self.command(command, ranks), meanwhile=meanwhile)
        if exact:
            # The short searches for races have a time limit, so their note depends on the load.
            self.assertNotRegex(output, r"warning:|note: (?!rank \d+ was not fully searched)", output)
        return output
