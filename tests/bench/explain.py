#!/usr/bin/env python3
"""Times `stopline explain` for a job that ends, against the target of three plain runs plus 30 s.

  explain.py [--reference FILE] STOPLINE mpirun -n 2 ./app args
"""
import argparse
import json
import subprocess
import time


def timed(*command: str) -> tuple[float, str]:
    begin = time.monotonic()
    run = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3600)
    return time.monotonic() - begin, run.stdout


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--reference")
    parser.add_argument("stopline")
    parser.add_argument("job", nargs=argparse.PARSER)
    options = parser.parse_args()
    reference = ("--reference", options.reference) if options.reference else ()
    plain = timed(*options.job)[0]
    seconds, output = timed(options.stopline, "explain", "--json", *reference, *options.job)
    print(f"plain {plain:.1f} s, explain {seconds:.1f} s, target {3 * plain + 30:.1f} s:", json.loads(output)["result"])


if __name__ == "__main__":
    main()
