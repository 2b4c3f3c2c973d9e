"""At random cuts of random programs, checkpoints must show the same state as re-execution."""
import os
import random
import re
import unittest

from checkpoint_case import BUILD, MPI, NO_RERUN, Case, job

PROGRAMS = BUILD / "tests" / ("programs" if MPI == "openmpi" else "programs_mpich")
# Even without Stopline, Open MPI 4.1.4 can corrupt a restarted MPI_Bsend_init, and crashes in MPI_Ialltoallw (36).
BROKEN_SEEDS = (11, 29, 36)
AFTER_FINALIZE = "random_mpi.c:75"
# `sum` is a checksum of all that a rank has received.
STATE = ("ranks; print {'plan.c'::sum, 'plan.c'::plan_state, 'plan.c'::own_state, 'plan.c'::last_id}; "
         "print 'open.c'::open_count")


def visits(points: list[str], frontier: str) -> str:
    return "; ".join(f"point {point}; stopline {frontier}; go; {STATE}; echo end" for point in points)


def states(output: str) -> dict[str, str]:
    return dict(re.findall(r"> point (.*?)\n.*?> ranks\n(.*?)> echo", output, re.S))


def without_eager_sends(past: str, rerun: str) -> list[str]:
    """A checkpoint can stand inside a send that MPI completes at once. The variables are the same after it."""
    for rank, event in re.findall(r"(?m)^\[(\d)\] .*  inside (\d+) ", past):
        rerun, count = re.subn(rf"(?m)^\[{rank}\] .*  after {int(event) + 1} MPI_Send .*\n", "", rerun)
        past = re.sub(rf"(?m)^\[{rank}\] .*  inside .*\n", "", past) if count else past
    return [past, rerun]


class Tests(Case):
    maxDiff = None

    def compare(self, seed: int, cuts: int) -> None:
        draw = random.Random(seed)
        rank = draw.randrange(3)
        frontier = draw.choice(["past", "future"])
        command = job(PROGRAMS / "random_mpi", seed, ranks=3)
        self.stopline("record", *command)
        calls = self.script(f"events {rank}", "open", "run.stopline").count(" begin MPI_")
        # Ascending cuts let re-execution run forward instead of starting again.
        points = [f"{rank} call {call} {draw.choice(['before', 'after'])}"
                  for call in sorted(draw.sample(range(1, calls - 1), cuts))]
        expected = states(self.script(visits(points, frontier), "--rewind", "rerun", "open", "run.stopline"))
        self.assertEqual(len(expected), cuts)
        draw.shuffle(points)
        output = self.script(f"break {AFTER_FINALIZE}; run; wait; {visits(points, frontier)}; delete all; continue; "
                             "wait exited; expect output contains checksum", *NO_RERUN, "--data",
                             draw.choice(["all", "domino"]), "--checkpoint-interval", f"{draw.randint(10, 90)}events",
                             *command)
        for point, state in states(output).items():
            self.assertEqual(*without_eager_sends(state, expected[point]), point)

    def test_one_program(self) -> None:
        self.compare(1, 3)

    def test_fifty_programs(self) -> None:
        for seed in range(*map(int, os.environ.get("TEST_SEEDS", "1 54").split())):
            if seed in BROKEN_SEEDS:
                continue
            with self.subTest(seed=seed):
                self.compare(seed, 10)

    def test_racing_programs_alone(self) -> None:
        """Cancellation, errors and probes: a rank prints what it printed in the job, or says why it cannot."""
        for seed in range(1, 21):
            recorded = self.stopline("record", "--data=all", *job(PROGRAMS / "racing", seed, 1, 4, ranks=3))
            output = self.stopline("replay", "run.stopline", "--rank", seed % 3, code=None)
            with self.subTest(seed=seed):
                if not re.search("frees a receive|cannot replay", output):
                    self.assertIn(output or "no output", recorded)


if __name__ == "__main__":
    unittest.main()
