#!/usr/bin/env python3
"""usage: unexpected_skips.py CTEST_OUTPUT. Names the skipped tests that expected-skips.txt lacks, and then fails."""
import re
import sys
from pathlib import Path


def unexpected(output, expected):
    patterns = [line for line in expected.splitlines() if line and not line.startswith("#")]
    skipped = re.findall(r"^\s+\d+ - (.+) \(Skipped\)", output, re.MULTILINE)
    return [name for name in skipped if not any(re.fullmatch(pattern, name) for pattern in patterns)]


if __name__ == "__main__":
    names = unexpected(Path(sys.argv[1]).read_text(errors="replace"),
                       Path(__file__).with_name("expected-skips.txt").read_text())
    for name in names:
        print(f"{name} was skipped. Supply what it needs, or add it to tests/expected-skips.txt with the reason.")
    sys.exit(1 if names else 0)
