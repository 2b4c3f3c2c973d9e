#!/usr/bin/env python3
"""Asks one question at each of many places of a real program, and scores the answers against plain runs.

The counts come from a coverage build, and the values and writes from an unoptimised build in plain gdb. For Python, a
trace function gives all of them. The job must compute the same numbers each time. The exit code is 1 if an answer is
wrong without a mark.
"""
import argparse
import json
import os
import pickle
import re
import signal
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Callable, NamedTuple, Optional

sys.path.append(str(Path(__file__).resolve().parents[1]))
import real_scores as scores  # noqa: E402
from places import KINDS, Draw  # noqa: E402
from real_scores import OPTIMISED_OUT, PARTLY_CHECKED, REFUSED, RIGHT, SCORES, WRONG  # noqa: E402
from witnesses import PATIENCE, CompiledWitness, PythonWitness, preload_library  # noqa: E402

IMMEDIATE = "catch", "focus", "next", "run"
FOLLOWED_OPERANDS = 3


class Refusal(Exception):
    def __init__(self, reply):
        self.error = reply["error"]


class Session:
    """A served run at the end of the job, or a served flight recording of the job."""

    def __init__(self, options, folder):
        self.options, self.folder, self.log = options, folder, []
        self.environment = {**os.environ, "STOPLINE_RUNS": str(folder / "runs")}

    def stopline(self, *arguments):
        return subprocess.run([self.options.stopline, *arguments], env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=PATIENCE, check=False)

    def record(self):
        """Only a job that fails is saved, so it is made to abort at its end."""
        library = preload_library(self.folder, "abort", "exit_at.c", "-DABORTS")
        recording = self.folder / "flight.stopline"
        job = self.stopline("record", "--last", "1h", "--save", "all", "-o", recording, "mpirun", "-n",
                            str(self.options.ranks), "-x", f"LD_PRELOAD={library}", *self.options.job)
        if not recording.exists():
            sys.exit(job.stdout + job.stderr)
        return recording

    def __enter__(self):
        options = self.options
        job = ["--rewind", "checkpoint", "mpirun", "-n", str(options.ranks), *options.job]
        started = self.stopline("serve", *([self.record()] if options.flight else job))
        if started.returncode != 0:
            sys.exit(started.stdout + started.stderr)
        return self

    def __exit__(self, *_):
        self.stopline("do", "quit")

    def start(self):
        if self.options.flight:
            self.ask("wait")
        else:
            for command in *(["catch MPI_Finalize"] if self.options.unoptimised else []), "run":
                self.ask(command)
            self.ask("wait" if self.options.unoptimised else "wait exited")

    def ask(self, command):
        limit = "" if command.split()[0] in IMMEDIATE else " within 120"
        output = self.stopline("do", "--json", "--wait", "0", command + limit)
        reply = json.loads(output.stdout.splitlines()[-1])
        self.log.append(reply)
        if not reply["ok"]:
            raise Refusal(reply)
        return reply["data"]


class Examiner:
    """Each verb's method asks at a place, and returns the data of the answer with the function that scores it."""

    def __init__(self, session, place):
        self.ask, self.place, self.task = session.ask, place, place.task
        self.at, self.rank = f"{place.task['file']}:{place.task['line']}", f"rank {place.rank}"

    def counts(self):
        return self.ask(f"counts {self.task['file']} all {self.rank}"), scores.score_counts

    def why(self):
        return self.ask(f"why {self.at} {self.rank}"), scores.score_why

    def values(self):
        return self.ask(f"values {self.place.operand} at {self.at} {self.rank}"), scores.score_values

    def unrun(self):
        return self.counts() if self.task["is_weighted"] else self.why()

    def steps(self):
        step = f"steps {self.task['step']}"
        if self.task["is_weighted"]:
            return self.ask(f"counts {self.task['file']} all {step} {self.rank}"), scores.score_counts
        return self.ask(f"values {self.place.operand} at {self.at} {step} all {self.rank}"), scores.score_values

    def at_visit(self, command, score):
        """The visit is a known moment only if the visits are those of the source."""
        visits, score_visits = self.values()
        own = scores.shown_by_thread(visits)[0]
        if not scores.has_true_visits(visits, self.place) or len(own) < self.task["visit"]:
            return visits, score_visits
        self.ask(f"goto-visit {own[self.task['visit'] - 1]['visit']} {self.rank}")
        return self.ask(command), score

    def print(self):
        return self.at_visit(f"print {self.place.operand} {self.rank}", scores.score_print)

    def writes(self):
        return self.at_visit(f"writes {self.place.operand} all {self.rank}", scores.score_writes)

    def origin(self):
        return self.at_visit(f"origin {self.place.operand} {self.rank}", scores.score_origin)

    def chain(self):
        """The witness confirms the further links later; see score_chains()."""
        data, score = self.origin()
        if score is not scores.score_origin:
            return data, score
        chain = {**data, "first": len(data["links"])}
        for _ in range(FOLLOWED_OPERANDS):
            numbers = [one["number"] for one in data["operands"] if not one["index"]]
            if not numbers:
                break
            try:
                data = self.ask(f"operand {numbers[0]}")
            except Refusal:  # as for a constant
                break
            chain.update(links=chain["links"] + data["links"], notes=chain["notes"] + data["notes"])
        self.task["assigned"] = {}
        return chain, scores.score_chain

    def walk(self):
        """A function that is inlined or parallel has no numbered calls, so it is walked up to a visit."""
        facts, visits = self.place.facts, self.task["visits"]["0"]
        try:
            data = self.ask(f"walk {facts.function} {visits[0]['call']} all {self.rank}")
            if data["calls"][0]["total"] == facts.calls:
                return data, scores.score_walk
        except Refusal:
            pass
        listed = self.ask(f"values 0 at {self.at} {self.rank}")
        own = scores.shown_by_thread(listed)[0][:self.task["visit"]]
        if not own or listed["visits"][0]["location"]["line"] != self.task["line"]:
            return listed, lambda data, _: OPTIMISED_OUT if scores.has_note(data, "optimised code") else WRONG
        for command in f"focus {self.place.rank}", f"goto-visit {own[-1]['visit']} {self.rank}", "next", "wait":
            self.ask(command)
        ends = len(own), len(own) - 1
        return self.ask(f"walk all {self.rank}"), lambda data, place: scores.score_walk(data, place, ends)


def examine(session, place):
    """The score, with the data and the scoring function of an answer that was given."""
    session.log.clear()
    try:
        data, score = getattr(Examiner(session, place), place.verb)()
        return score(data, place), data, score
    except Refusal as refusal:
        if refusal.error["code"] == "timeout":
            session.stopline("do", "cancel")
            return REFUSED, None, None
        is_lost = re.search("optimi[sz]ed out|the compiler has not kept it", refusal.error["message"])
        return OPTIMISED_OUT if is_lost else REFUSED, None, None
    finally:
        session.stopline("do", "present")


def kinds_of(options):
    """Only a compiled program has counts of the lines that did not run, and a witness of its time steps."""
    lacking = set() if options.unoptimised else {"unrun", "steps"}
    return options.verb or [one for one in KINDS if one not in lacking and (one != "steps" or options.time_loop)]


def new_draw(options, folder):
    return Draw(options, (CompiledWitness if options.unoptimised else PythonWitness)(options, folder))


def draw_places(options, draw):
    if options.keep and options.keep.exists():
        return pickle.loads(options.keep.read_bytes())
    places = draw.places(kinds_of(options))
    print("drawn again, for lack of a true answer:", dict(draw.dropped), flush=True)
    if options.keep:
        options.keep.write_bytes(pickle.dumps(places))
    return places


class Answer(NamedTuple):
    place: scores.Place
    score: str
    data: Optional[dict]
    scorer: Optional[Callable]
    replies: list


def score_chains(draw, answers):
    """Scores the chains again, after a run of the witness has noted what the statements of their links assign."""
    chains = [one for one in answers if one.scorer is scores.score_chain]
    assigned = draw.assigned_at([(one.place, one.data["links"][one.data["first"]:]) for one in chains])
    for answer, numbers in zip(chains, assigned):
        answer.place.task["assigned"] = numbers
    return [one._replace(score=one.scorer(one.data, one.place)) if one.scorer is scores.score_chain else one
            for one in answers]


def examine_all(options, folder):
    draw = new_draw(options, folder)
    places = draw_places(options, draw)
    with Session(options, folder) as session:
        session.start()
        answers = [Answer(place, *examine(session, place), list(session.log)) for place in places]
    return score_chains(draw, answers)


def parse_options(arguments=None):
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--unoptimised", help="the program built with -g -O0; omit it for Python")
    parser.add_argument("--coverage", help="the program built with -O0 --coverage")
    parser.add_argument("--flight", action="store_true", help="ask a flight recording of the whole job")
    parser.add_argument("--sources", default=".", type=os.path.abspath, help="the folder of the program's sources")
    parser.add_argument("--files", default="", help="a pattern for the files to draw from")
    parser.add_argument("--verb", action="append", choices=KINDS, help="ask only these (default: all in turn)")
    parser.add_argument("--time-loop", default="", metavar="FILE:LINE=N",
                        help="the first statement in the body of the time loop, and the number of the first step")
    parser.add_argument("--keep", type=Path, help="a file of your own for the places, which a later run reuses")
    parser.add_argument("--log", default=os.devnull,
                        help="a file for the replies and the truth of answers that are not right")
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--ranks", type=int, default=2)
    parser.add_argument("--threads", type=int, default=1)
    parser.add_argument("--places", type=int, default=28)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("job", nargs=argparse.REMAINDER)
    options = parser.parse_args(arguments)
    if bool(options.unoptimised) != bool(options.coverage):
        parser.error("a compiled program needs both --unoptimised and --coverage")
    options.is_optimised = bool(options.unoptimised) and options.unoptimised != options.job[0]
    return options


def main():
    options, table = parse_options(), Counter()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # which ends the served run too
    os.environ.update(OMP_NUM_THREADS=str(options.threads), OMP_WAIT_POLICY="passive")
    with tempfile.TemporaryDirectory() as folder, open(options.log, "w") as log:
        answers = examine_all(options, Path(folder))
        for place, score, _, _, replies in answers:
            table.update([(place.verb, score), ("all", score)])
            if score not in (RIGHT, PARTLY_CHECKED):
                print(f"{score}: {place.verb} at {Path(place.task['file']).name}:{place.task['line']}")
                print(json.dumps({"score": score, "verb": place.verb, "task": place.task, "facts": place.facts,
                                  "replies": replies}), file=log)
    for verb in dict.fromkeys([*kinds_of(options), "all"]):
        print(f"{verb}:", ", ".join(f"{table[verb, score]} {score}" for score in SCORES))
    return int(not answers or table["all", WRONG] > 0)


if __name__ == "__main__":
    sys.exit(main())
