"""Reverse step, next, finish and continue, and going to a line of output."""
import random
import re
import unittest

from reverse_case import SOURCES, ReverseCase, answers, at
from checkpoint_case import MEANWHILE

LOOK = "stack 0; locals 0"


def states(output: str, source: str) -> list[list[str]]:
    """The stack and the locals at each look. Locals that have no value yet are left out."""
    lines = (SOURCES / source).read_text().splitlines()
    found = []
    for stack, variables in zip(answers(output, "stack"), answers(output, "locals")):
        here = int(re.findall(r":(\d+)", stack)[0])
        state = stack.splitlines()
        for name, value in re.findall(r"^\[0\] (?:argument )?(\w+) = (.*)", variables, re.M):
            first = next((i for i, text in enumerate(lines, 1) if re.search(rf"\b{name}( =|\()", text)), 0)
            if first < here:
                state.append(f"{name} = {value}")
        found.append(state)
    return found


def stands(marker: str, **values: object) -> str:
    checks = [f"expect print {name} rank 0 = {value}" for name, value in values.items()]
    return "; ".join([f"expect where 0 {at(marker)}", *checks])


class Tests(ReverseCase):
    def there_and_back(self, source: str, steps: int, seed: int, forward: str = "s", back: str = "rs") -> None:
        """Steps through the live job, and returns with seeded changes of direction."""
        chance = random.Random(seed)
        verbs = [f"break {at('FIRST', source)}; run; wait; delete all"] + ["next"] * chance.randrange(1, 12)
        verbs += [LOOK] + [f"{forward}; {LOOK}"] * steps + ["focus 0"]
        positions = list(range(steps + 1))
        while positions[-1] > 0:
            onward = positions[-1] < steps - 1 and chance.random() < 0.1
            verbs.append(f"{forward if onward else back}; {LOOK}")
            positions.append(positions[-1] + (1 if onward else -1))
        output = self.debug("; ".join(verbs), source.replace(".", "_"), "--checkpoint-interval", "6events", ranks=2)
        seen = states(output, source)
        self.assertEqual(len(seen), len(positions))
        self.assertGreater(len(set(map(tuple, seen))), steps / 2)
        for state, position in zip(seen, positions):
            self.assertEqual(state, seen[position], f"step {position}, which precedes {seen[position + 1]}")

    def test_short_walks(self) -> None:
        for source in ("walk.c", "walk.cpp", "walk.f90"):
            with self.subTest(source):
                self.there_and_back(source, 14, seed=1)

    def test_walk_c(self) -> None:
        self.there_and_back("walk.c", 200, seed=2)

    def test_walk_cpp(self) -> None:
        self.there_and_back("walk.cpp", 200, seed=3)

    def test_walk_fortran(self) -> None:
        self.there_and_back("walk.f90", 200, seed=4)

    def test_walks_over_calls(self) -> None:
        for source in ("walk.c", "walk.cpp", "walk.f90"):
            with self.subTest(source):
                self.there_and_back(source, 30, 5, "next", "reverse-next")

    def test_crash(self) -> None:
        self.debug(f"""run; wait; reverse-step; reverse-step; {stands('CHOOSE', k=321)}; undo; undo
            expect state 0 stopped by signal; expect origin cell contains {at('CHOOSE')}; {stands('CHOOSE', k=321)}
            break {at('BOTTOM')}; reverse-continue; reverse-finish; reverse-finish; {stands('RECURSE', depth=2)}
            undo; {stands('RECURSE', depth=1)}; redo; delete all; next; rn; {stands('RECURSE', depth=2)}
            continue; wait; {stands('CRASH', k=321)}""", "loops_c crash 100")

    def test_abort(self) -> None:
        self.debug(f"run; wait; reverse-step; {stands('ABORT', k=123)}", "loops_c abort 100")

    def long_loop(self) -> None:
        self.debug(f"""break {at('TURN')} if turn == 4; run; wait; delete all
            reverse-step; reverse-step; {stands('STORE', turn=4, i=9999)}
            reverse-next; {stands('ADD', i=9999)}; step; {stands('STORE', i=9999)}; reverse-step
            {stands('ADD', i=9999)}""", "loops_c plain 10000", ranks=2)

    def test_long_loop(self) -> None:
        self.long_loop()

    def test_long_loop_without_perf_events(self) -> None:
        self.environment["STOPLINE_NO_PERF_EVENTS"] = "1"
        self.long_loop()

    def test_conditions(self) -> None:
        self.debug(f"""break {at('STORE')} if cells[i - 1] == 2040; run; wait; {stands('STORE', turn=2, i=41)}
            reverse-step; {stands('ADD', turn=2, i=41)}; delete all
            break {at('ADD')} if i == 77; reverse-continue; {stands('ADD', turn=1, i=77)}; delete all
            catch MPI_Barrier; reverse-continue; {stands('BARRIER', turn=1)}; reverse-continue
            {stands('BARRIER', turn=0)}; delete all; present
            break {at('ADD')} ignore 150; continue; wait; {stands('ADD', turn=3, i=94)}
            rs; rs; {stands('STORE', turn=3, i=93)}; delete all
            watch sum if i == 9; reverse-continue; {stands('ADD', turn=3, i=9)}""", "loops_c plain 100")

    def watch_cells(self, mode: str) -> list[str]:
        """Returns the addresses of the array, live and in the past."""
        output = self.debug(f"""break {at('TURN')} if turn == 3; run; wait; delete all; print (long)cells
            watch cells[700]; continue; wait; reverse-continue; {stands('STORE', turn=4, i=700)}
            expect print cells[700] = 3700; rc; rc; rc; rc; {stands('STORE', turn=0, i=700)}; print (long)cells
            continue; wait; continue; wait; expect print cells[700] = 1700; expect print i = 700
            present; delete all; watch cells[1]; reverse-continue; {stands('EARLY')}""",
                            f"loops_c {mode} 10000", "--checkpoint-interval", "6events")
        return answers(output, "print")

    def test_watchpoints(self) -> None:
        self.assertEqual(*self.watch_cells("plain"))

    def test_watchpoints_on_a_moved_block(self) -> None:
        self.assertNotEqual(*self.watch_cells("moved"))

    def test_undo_beyond_the_kept_checkpoints(self) -> None:
        back, again = "reverse-step; " * 21, "undo; " * 20
        self.debug(f"""break {at('TURN')}; run; wait; delete all; reverse-step; {back}{again}{stands('STORE', i=99)}
            undo; undo; {stands('TURN', turn=0)}""", "loops_c plain 100")

    def test_undo_by_re_execution(self) -> None:
        self.debug(f"""break {at('TURN')}; run; wait; delete all; rs; rs; rs; kill; undo; {stands('STORE', i=29)}
            rs; {stands('ADD', i=29)}""", "loops_c plain 30")

    def test_outer_loop_in_a_new_job(self) -> None:
        """The counter of the outer loop has one wrong value at the first visits, as an unset variable would."""
        output = self.script(f"break {at('LAST', 'nest.c')}; run; wait; delete all; origin table[2][3]; "
                             "bookmark found; kill; goto-bookmark found; print row; print column",
                             *self.command("nest_c", 1))
        self.assertIn("> goto-bookmark found\n> print row\n[0] row = 2\n> print column\n[0] column = 3\n", output)

    def test_from_a_pause(self) -> None:
        self.environment["STOPLINE_CONDITIONS"] = "gdb"  # the condition keeps the loop slow
        output = self.debug(f"""tbreak {at('ADD')}; run; wait; break {at('ADD')} if i < 0; continue; {MEANWHILE}
            pause; delete all; runto {at('STORE')}; print i; rs; {stands('ADD')}; print i""", "loops_c plain 15000",
                            meanwhile=self.let_rank_0_compute)
        before, after = answers(output, "print")
        self.assertEqual(before, after)

    def test_from_events(self) -> None:
        self.debug(f"""break {at('LAST')}; run; wait; delete all; point 0 9 before; go alone
            reverse-next; {stands('BARRIER', turn=2)}; point 0 9 after; go alone; next; reverse-next
            {stands('BARRIER', turn=2)}; point 0 9 after; go alone; reverse-next; rn 2; {stands('AGAIN', turn=1)}
            point 0 1 after; go alone; reverse-step; expect place 0 before MPI_Init""", "loops_c plain 100")

    def test_output(self) -> None:
        self.debug(f"""break {at('LAST')}; run; wait; expect output 0 contains turn 5 within 10; delete all
            goto-output "turn 3" rank 0; {stands('TURN', turn=3)}; goto-output again 5 rank 0
            {stands('AGAIN', turn=4)}; goto-output depth rank 1; expect where 1 {at('DEPTH')}
            present; continue; wait exited; expect output 0 contains done within 10; goto-output done rank 0
            {stands('DONE')}; goto-output "turn 1" rank 0; {stands('TURN', turn=1)}""",
                   "loops_c plain 100", "--checkpoint-interval", "4events", ranks=2)

    def test_one_rank_alone(self) -> None:
        self.stopline("record", "--data=all", "-o", "run.stopline", *self.command("loops_c plain 100", 2))
        self.script(f"""break {at('TURN')} if turn == 2; replay; wait stopped 0; rs; rs
            {stands('STORE', turn=2, i=99)}; origin cells[1]; {stands('EARLY')}""", "open", "run.stopline", "--rank", 0)

    def test_cancel(self) -> None:
        output = self.debug(f"""break {at('TURN')}; run; wait; -reverse-step within 2; cancel; {stands('TURN', turn=0)}
            expect checkpoints contains in the present; origin cells[19000000]; {stands('STORE', i=19000000)}""",
                            "loops_c plain 20000000")
        self.assertRegex(output, r"Reverse step: searching rank 0 at event \d+, \d+% of its history replayed")

    def test_threads(self) -> None:
        output = self.debug(f"""break {at('LAST')}; run; wait; origin cells[90]; {stands('PARALLEL', i=90)}; present
            origin cells[10]; {stands('PARALLEL', i=10)}; reverse-step; {stands('PARALLEL', i=0)}; present
            reverse-next; {stands('FLUSH')}""", "loops_c threads 100", exact=False)
        self.assertIn(f"{at('PARALLEL')}  -90  assigned to cells[90]", output)
        self.assertNotIn("has several threads", output)

    def test_refusals(self) -> None:
        output = self.debug(f"""-reverse-step; start; -reverse-step; -reverse-finish; -reverse-continue
            runto {at('EARLY')}; break {at('LAST')}; -reverse-continue; -origin nothing; -origin length + 1
            -origin sum++; -operand; -visit 3; -payload 0 999; -payload 0 1; -goto-output none; {stands('EARLY')}
            reverse-step; print sum = 1; -reverse-step""", "loops_c plain 100", exact=False)
        reasons = ["there is no job", "has no earlier line", "outermost function", "has no breakpoint",
                   "has no earlier hit", 'No symbol "nothing"', "is not in memory", "would change the program",
                   "no value is being followed", "has no link 3", "has no event 999", "no data has been sent",
                   "has 0 such lines", "a variable has been assigned to"]
        self.assertRegex(output, "(?s)" + ".*".join(reasons))


unittest.main()
