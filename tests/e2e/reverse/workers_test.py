"""Searches that start or end in an OpenMP worker."""
import unittest

from reverse_case import ReverseCase, at


def line(marker: str) -> str:
    return at(marker, "workers.c")


def stands(marker: str, **variables: int) -> str:
    return "; ".join([f"expect where 0 contains {line(marker)}",
                      *(f"expect print {name} = {value}" for name, value in variables.items())])


TO_LAST = f"break {line('LAST')}; run; wait; delete all"
IN_WORKER = "expect print $_thread != 1 = 1"


class Tests(ReverseCase):
    def search(self, verbs: str, command: str = "workers_c", schedule: str = "static") -> str:
        self.environment["OMP_SCHEDULE"] = schedule
        return self.debug(verbs, command, exact=False)

    def test_abort(self) -> None:
        self.search(f"""run; wait; {IN_WORKER}; origin cells[7]; {stands('BAD')}; undo; {stands('ABORT')}
            reverse-step; {stands('ABORT', i=7)}; reverse-step; {stands('CHECK', i=7)}; {IN_WORKER}; present
            rollback; expect print cells[7] = 407; point 0 15 before; go alone; {stands('ABORT')}""", "workers_c abort")

    def test_crash(self) -> None:
        self.search(f"""run; wait; origin cells[7]; {stands('BAD')}; undo; reverse-next; {stands('CRASH', i=7)}
            break {line('CELL')} if i == 5; reverse-continue; {stands('CELL', i=5, step=4)}""", "workers_c crash")

    def writes(self, schedule: str) -> None:
        output = self.search(f"""{TO_LAST}; watch cells[7]; reverse-continue; {stands('CELL', i=7, step=4)}
            expect print cells[7] = 307; reverse-continue; {stands('CELL', i=7, step=3)}; delete all; next
            expect print cells[7] = 307; present; origin cells[7]; {stands('CELL', i=7)}; operand 1
            {stands('WEIGHT', step=4)}; visit 2; {stands('CELL', i=7, step=4)}; continue; wait exited""",
                             schedule=schedule)
        self.assertIn(f"{line('CELL')}  407  assigned to cells[7]", output)

    def test_writes(self) -> None:
        self.writes("static")

    def test_writes_with_a_dynamic_schedule(self) -> None:
        self.writes("dynamic")

    def test_hits(self) -> None:
        self.search(f"""{TO_LAST}; break {line('CELL')} if i == 6; reverse-continue; {stands('CELL', i=6, step=4)}
            {IN_WORKER}; reverse-continue; {stands('CELL', i=6, step=3)}; reverse-next; {stands('WORK', i=6)}
            break {line('WEIGHT')}; reverse-continue; {stands('WEIGHT', step=3)}
            reverse-continue; {stands('CELL', i=6, step=2)}""")

    def test_from_a_breakpoint(self) -> None:
        self.search(f"""break {line('CELL')} if i == 6 && step == 2; run; wait; delete all; reverse-next
            {stands('WORK', i=6, step=2)}; present; origin cells[5]; {stands('CELL', i=5, step=2)}
            reverse-next; reverse-next; {stands('WORK', i=5, step=2)}""")

    def test_optimised(self) -> None:
        self.search(f"""run; wait; origin cells[7]; {stands('BAD')}; origin cells[7]; {stands('CELL', step=4)}
            {IN_WORKER}; expect print cells[7] = 307""", "workers_O2 abort")


unittest.main()
