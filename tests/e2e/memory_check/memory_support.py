"""Runs `stopline check --memory` on the programs of this folder."""
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "findings"))
from findings_support import BUILD, MarkedCase  # noqa: E402

COVERED = "the memory search has covered the whole history of ranks 0,1"
OFFER = "An earlier memory error may be the cause of the crash. `check-memory` searches for it."


def skipped(rank):
    return (f"stopline: note: The memory search is incomplete: rank {rank} was not searched for unset values, because "
            "it damages its heap. [incomplete]")


class MemoryCase(MarkedCase):
    sources = HERE / "programs"

    def built(self, source, level="O0"):
        self.program_of(source)
        return BUILD / "tests/e2e/memory_check" / level / Path(source).stem

    def search(self, source, *arguments, level="O0", options=(), **how):
        self.text = self.call(self.stopline, "check", "--memory", "--timeout", 100, *options, "-n", 2,
                              self.built(source, level), *arguments, **{"code": 1, **how})
        return self.marked(self.text)

    def assert_finds(self, source, *arguments, expected):
        for level in ("O0", "O3"):
            with self.subTest(level):
                self.assertEqual(self.search(source, *arguments, level=level), expected, self.text)
                self.assertIn(COVERED, self.text)
