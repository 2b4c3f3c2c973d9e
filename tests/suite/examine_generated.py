#!/usr/bin/env python3
"""Asks one question at each of many places of a generated program, and scores the answers against its witness.

Half of the places are drawn by their counts. The exit code is 1 if an answer is wrong without a mark.
"""
import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import answer_scores as scores
from generated_programs import LANGUAGES, STEPS

VERBS = "counts", "why", "values", "print", "writes", "origin", "walk"
PATIENCE = 480


class Question(NamedTuple):
    verb: str
    place: str
    commands: list  # the last one gives the answer
    score: Callable  # of their replies


def _print_score(replies, truth, number, visit):
    """Visit N is a known moment only if the visits are those of the source."""
    if len(replies[0]["data"]["visits"][0]["values"]) != len(truth.visits[number]):
        return scores.score_values(replies[0], truth, number)
    return scores.score_print(replies[-1], truth.visits[number][visit].value)


class Examination:
    def __init__(self, options, folder):
        self.options, self.folder = options, folder
        self.random = random.Random(options.seed)
        self.program = LANGUAGES[options.language](options.seed, options.openmp)
        self.truths = self.observe()

    def run_tool(self, *command):
        return subprocess.run(command, cwd=self.folder, check=True, timeout=PATIENCE, text=True,
                              stdout=subprocess.PIPE).stdout

    def command(self, prefix=""):
        return [f"./{prefix}app"] if self.program.compiler else [self.options.python, prefix + self.program.main]

    def observe(self):
        program = self.program
        (self.folder / f"witness_{program.main}").write_text("\n".join(program.witness) + "\n")
        for name, lines in program.files.items():
            (self.folder / name).write_text("\n".join(lines) + "\n")
        if program.compiler:
            self.run_tool(program.plain_compiler, *program.options, f"witness_{program.main}", "-o", "witness_app")
            self.run_tool(program.compiler, "-g", f"-O{self.options.level}", *program.options,
                          *["-fopenmp"] * program.openmp, program.main, "-o", "app")
        return [scores.Truth(program.statements, self.run_tool(*self.command("witness_"), str(rank)))
                for rank in range(self.options.ranks)]

    def suits(self, verb, statement, has_run):
        if verb == "print":
            return has_run and not statement.is_parallel and statement.kind != "return"
        if verb in ("writes", "origin"):
            return has_run and len(statement.target) > 1
        if verb == "walk":
            return statement.target and statement.kernel and not statement.is_parallel
        return statement.kind != "loop" and (has_run or verb != "values")

    def question(self, verb, is_weighted):
        rank = self.random.randrange(self.options.ranks)
        truth = self.truths[rank]
        numbers = [number for number, one in enumerate(truth.statements) if self.suits(verb, one, truth.visits[number])]
        number, = self.random.choices(numbers, [len(truth.visits[one]) if is_weighted else 1 for one in numbers])
        statement = truth.statements[number]
        at = f"{statement.file}:{statement.line}"
        values = f"values {statement.operand} at {at} rank {rank} all"
        visit = self.random.randrange(len(truth.visits[number]) or 1)
        step = self.random.randint(1, STEPS)
        index = truth.visits[number][visit].index if truth.visits[number] else 0
        cell, writes = self.program.element(statement.target[:1], index), truth.writes(statement.target[:1], index)
        commands, score = {
            "counts": ([f"counts {statement.file} all rank {rank}"],
                       lambda replies: scores.score_counts(replies[0], truth, number)),
            "why": ([f"why {at} rank {rank}"], lambda replies: scores.score_why(replies[0], truth, number)),
            "values": ([values], lambda replies: scores.score_values(replies[0], truth, number)),
            "print": ([values, f"goto-visit {visit + 1} rank {rank}", f"print {statement.operand} rank {rank}"],
                      lambda replies: _print_score(replies, truth, number, visit)),
            "writes": ([f"writes {cell} all rank {rank}"],
                       lambda replies: scores.score_writes(replies[0], truth, writes, self.options.level != "0")),
            "origin": ([f"origin {cell} rank {rank}"], lambda replies: scores.score_origin(replies[0], truth, writes)),
            "walk": ([f"walk {statement.kernel} {step} all rank {rank}"],
                     lambda replies: scores.score_walk(replies[0], truth, number, step))}[verb]
        return Question(verb, at, commands, score)

    def ask(self, questions):
        """The replies to each question's commands."""
        script = [f"break {self.program.main}:{self.program.last_line}", "run", "wait"]
        starts = []
        for question in questions:
            starts.append(len(script))
            script += question.commands + ["present"] * (question.verb in ("print", "origin"))
        (self.folder / "script").write_text("".join(f"-{one}\n" for one in script))
        output = subprocess.run(
            [self.options.stopline, "--json", "--wait", "120", "--rewind", "checkpoint", "--batch", "script", "mpirun",
             "-n", str(self.options.ranks), *self.command()], cwd=self.folder, stdout=subprocess.PIPE, text=True,
            check=False, stderr=subprocess.DEVNULL, stdin=subprocess.DEVNULL, timeout=PATIENCE + 10 * len(script),
            env={**os.environ, "OMP_NUM_THREADS": "3" if self.program.openmp else "1", "OMP_WAIT_POLICY": "passive"})
        replies = [json.loads(line) for line in output.stdout.splitlines() if line.startswith("{")]
        if len(replies) != len(script):
            sys.exit("Stopline has not answered all commands:\n" + output.stdout)
        return [replies[start:start + len(one.commands)] for start, one in zip(starts, questions)]

    def questions(self):
        verbs = self.options.verb or VERBS
        return [self.question(verbs[place % len(verbs)], place // len(verbs) % 2 == 0)
                for place in range(self.options.places)]


def score_of(question, replies):
    failed = next((one for one in replies if not one["ok"]), None)
    if failed is None:
        return question.score(replies)
    if failed["error"]["code"] == "timeout":
        return scores.WRONG
    return scores.OPTIMISED_OUT if "optimised out" in failed["error"]["message"] else scores.REFUSED


def parse_options(arguments=None):
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("language", choices=LANGUAGES)
    parser.add_argument("-O", dest="level", default="0", help="the level of optimisation")
    parser.add_argument("--openmp", action="store_true", help="one kernel gets a parallel loop")
    parser.add_argument("--verb", action="append", choices=VERBS, help="ask only these (default: all in turn)")
    parser.add_argument("--verbose", action="store_true", help="print every answer that is not right")
    parser.add_argument("--stopline", default="stopline")
    parser.add_argument("--python", default="/usr/bin/python3", help="an interpreter with mpi4py")
    parser.add_argument("--keep", type=Path, help="a folder for the sources and the script")
    parser.add_argument("--ranks", type=int, default=2)
    parser.add_argument("--places", type=int, default=28)
    parser.add_argument("--seed", type=int, default=1)
    return parser.parse_args(arguments)


def main():
    options = parse_options()
    with tempfile.TemporaryDirectory() as temporary:
        folder = options.keep or Path(temporary)
        folder.mkdir(parents=True, exist_ok=True)
        examination = Examination(options, folder)
        questions = examination.questions()
        answers = examination.ask(questions)
    table = Counter()
    for question, replies in zip(questions, answers):
        score = score_of(question, replies)
        table.update([(question.verb, score), ("all", score)])
        if score in (scores.WRONG, scores.REFUSED) or (options.verbose and score != scores.RIGHT):
            text = next((one["error"] for one in replies if not one["ok"]), None) or replies[-1]["text"]
            print(f"{score} at {question.place}: {'; '.join(question.commands)}: {text}")
    for verb in dict.fromkeys([*(options.verb or VERBS), "all"]):
        print(f"{verb}:", ", ".join(f"{table[verb, score]} {score}" for score in scores.SCORES))
    return int(table["all", scores.WRONG] > 0)


if __name__ == "__main__":
    sys.exit(main())
