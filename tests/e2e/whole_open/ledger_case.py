"""What the tests of an opened history share."""
import json
import re
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "history"))
sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, MEANWHILE, job  # noqa: E402, F401
from history_case import HistoryCase  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
PROGRAMS = BUILD / "tests/e2e/whole_open"
RUN = ("--verbose", "open", "run.stopline")
REPLAYING = "Replaying all ranks from set"


def line(marker: str, source: str = "ledger.c") -> str:
    lines = (SOURCES / source).read_text().splitlines()
    return f"{source}:{next(i for i, text in enumerate(lines, 1) if re.search(rf'[*#] {marker}', text))}"


def event_of(step: int) -> int:
    """The begin of the step's MPI_Sendrecv."""
    return 3 + 2 * step


def go_to(step: int, rank: int = 0) -> str:
    return f"point {rank} {event_of(step)} before; go nearest"


def sum_before(step: int, rank: int, ranks: int) -> int:
    return sum(1000 * ((rank - 1) % ranks + 1) + earlier for earlier in range(step))


def stands(step: int, rank: int, ranks: int = 2) -> str:
    """The verbs that expect the rank before the message of that step."""
    return f"expect print step rank {rank} = {step}; expect print sum rank {rank} = {sum_before(step, rank, ranks)}"


class LedgerCase(HistoryCase):
    def setUp(self) -> None:
        super().setUp()
        self.cache = self.gates / "cache"
        self.cache.mkdir()

    def record_ledger(self, *arguments: object, ranks: int = 2, code: int | None = 0) -> None:
        self.record("--checkpoint-interval", "300ms", *job(PROGRAMS / "ledger", *arguments, ranks=ranks), code=code)

    def debug(self, verbs: str, *options: object, code: int = 0, file: str = "run.stopline") -> str:
        """The session must not run the job, and must leave no file behind."""
        before = sorted(path.name for path in self.folder.iterdir() if path.name != "script")
        output = self.script(verbs, "--verbose", "open", "--log-directory", self.cache, *options, file, code=code)
        self.assertNotIn("Re-executing", output)
        self.assertEqual(list(self.cache.iterdir()), [])
        self.assertEqual(sorted(path.name for path in self.folder.iterdir() if path.name != "script"), before)
        return output

    def replies(self, verbs: list[str]) -> list[dict]:
        output = self.debug("; ".join(verbs), "--json")
        replies = [json.loads(text) for text in output.splitlines() if text.startswith('{"')]
        return [reply for reply in replies if "line" in reply]
