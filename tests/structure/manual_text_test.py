"""The manual stays short, describes the present, and uses the glossary's terms."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "resources/docs"


def pages_under(heading: str) -> list[Path]:
    section = (DOCS / "index.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [DOCS / name for name in re.findall(r"^\| \[.*?\]\((.*?)\)", section, re.M)]


def words_in(pages: list[Path]) -> int:
    return sum(len(page.read_text().split()) for page in pages)


README = [ROOT / "README.md"]
GUIDE = pages_under("Guide")
FOR_USERS = GUIDE + pages_under("Reference")


class Tests(unittest.TestCase):
    def test_lengths(self) -> None:
        self.assertLess(words_in(README), 900)
        written = [page for page in DOCS.rglob("*.md") if page.name != "verbs.md"]
        self.assertEqual([page.name for page in written if words_in([page]) > 1500], [])

    def test_wording(self) -> None:
        """The generated page of the verbs has the program's texts, so it is exempt."""
        advice = {r"no longer|after a correction|then became": "describe the present",
                  r"(the|its|their) targets? (is|are|for)\b": "leave out the project's own targets",
                  r"\b(is|are) marked\b|\bmarks? the (rank|replay)": "write: may differ",
                  r"past process|\bseeker": "write: replay"}
        found = [f"{page.name}: {match[0]} ({hint})" for page in README + FOR_USERS if page.name != "verbs.md"
                 for pattern, hint in advice.items() for match in re.finditer(pattern, page.read_text(), re.I)]
        self.assertEqual(found, [])

    def test_glossary_is_sorted_and_used(self) -> None:
        terms = [term.lower() for term in re.findall(r"^\| (\w.*?) \|", (DOCS / "glossary.md").read_text(), re.M)[1:]]
        self.assertEqual(terms, sorted(set(terms), key=lambda term: term.replace("-", "")))
        text = " ".join(page.read_text().lower() for page in FOR_USERS if page.name != "glossary.md")
        self.assertEqual([term for term in terms if term not in text], [])


if __name__ == "__main__":
    unittest.main()
