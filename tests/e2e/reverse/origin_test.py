"""Following values through messages, collectives and copies, and showing the data of messages."""
import re
import unittest

from reverse_case import ReverseCase, answers, at

FILL = at("FILL", "routes.c")
TO_END = f"break {at('LAST', 'routes.c')}; run; wait; delete all"


def links(answer: str) -> list[tuple[str, ...]]:
    """Rank, line, value and action."""
    return re.findall(r"^\d+\. \[(\d+)\] (\S+)  (\S+)  ([^:\n]*)", answer, re.M)


class Tests(ReverseCase):
    def routes(self, expected: dict[str, int]) -> list[str]:
        """Each value must lead to the rank and the iteration that it is named after."""
        verbs = [TO_END]
        for question, value in expected.items():
            rank, index = divmod(value, 100)
            verbs.append(f"origin {question}; expect where {rank} {FILL}; expect print i rank {rank} = {index}; undo")
        output = self.debug("; ".join(verbs), "routes_c", "--checkpoint-interval", "12events", ranks=3)
        chains = answers(output, "origin")
        self.assertEqual([{link[2] for link in links(chain)} for chain in chains],
                         [{str(value)} for value in expected.values()])
        return chains

    def test_messages(self) -> None:
        chains = self.routes({"unpacked[4] rank 0": 226, "strided[5] rank 0": 210, "posted[0][1] rank 1": 3,
                              "posted[1][0] rank 1": 204, "persistent[1][1] rank 0": 109, "probed[1] rank 2": 111,
                              "replaced[1] rank 0": 213})
        self.assertEqual([(link[0], link[3]) for link in links(chains[0])],
                         [("0", "value of unpacked[4]"), ("0", "copied by MPI_Unpack"),
                          ("0", "received by MPI_Sendrecv"), ("2", "sent by MPI_Sendrecv"),
                          ("2", "copied by MPI_Pack"), ("2", "assigned to own[26]")])

    def test_collectives(self) -> None:
        self.routes({"broadcast[2] rank 0": 231, "gathered[3] rank 0": 104, "gatheredv[3] rank 0": 207,
                     "scattered[1] rank 2": 105, "scatteredv[1] rank 2": 102, "everywhere[5] rank 1": 241,
                     "exchanged[1] rank 0": 205, "exchangedv[0] rank 1": 202, "neighbours[1] rank 1": 3,
                     "neighbours[1] rank 0": 45, "edges[0] rank 0": 208})

    def test_reductions(self) -> None:
        output = self.debug(f"""{TO_END}; origin scanned[1] rank 1; origin shares[2] rank 2; origin summed[3] rank 0
            operand 2; expect where 1 {FILL}; expect print i rank 1 = 3; visit 3; expect print summed[3] rank 1 = 103
            visit 1; expect where 0 {at('LAST', 'routes.c')}""", "routes_c", ranks=3)
        self.assertEqual([re.findall(r"contribution of rank \d = (\d+)", chain) for chain in answers(output, "origin")],
                         [["1", "101"], ["4", "104", "204"], ["3", "103", "203"]])

    def test_ends_of_chains(self) -> None:
        output = self.debug(f"""{TO_END}; origin untouched; origin unset[1]; undo; origin rank; undo; origin unset[0]
            operand; expect where 0 {at('PASS', 'routes.c')}; origin own[9]; chain""", "routes_c", ranks=3, exact=False)
        self.assertEqual([links(chain)[-1][3] for chain in answers(output, "origin")[:3]],
                         ["never written", "uninitialised since finish was entered", "written by MPI_Comm_rank"])
        self.assertEqual([link[3] for link in links(answers(output, "chain")[0])],
                         ["value of unset[0]", "assigned to unset[0]", "passed to finish", "assigned to own[9]"])

    def test_payload(self) -> None:
        output = self.debug(f"{TO_END}; payload 0 5; payload 0 7; payload 1 9; payload 1 9 as byte; payload 1 11; "
                            "continue; wait exited; payload 1 13", "routes_c", ranks=3)
        for text in ("rank 0 to rank 1, tag 0: 4 x double\n  1 4 7 10\n",
                     "rank 2 to rank 0, tag 0: 4 x double\n  201 204 207 210\n",
                     "rank 2 to rank 0, tag 1: 2 x {int32, 2 double}\n  {0, 0, 0} {9, 0.5, -2}\n",
                     'received by rank 1: 3 x char\n  "a<\\x0a"\n', "3 x byte\n  61 3c 0a\n",
                     "sent by rank 1: 48 x double\n  100 101 ", "48 values, min 200 at [0], max 247 at [47]",
                     "rank 0 to rank 1, tag 2: 2 x double\n  2 3\n"):
            self.assertIn(text, output)

    def test_fortran(self) -> None:
        output = self.debug(f"""break {at('LAST', 'walk.f90')}; run; wait; expect output 0 contains last within 10
            goto-output last rank 0; expect where 0 {at('PRINT', 'walk.f90')}; origin field(2,2); operand
            expect print i rank 1 = 3; expect print turn rank 1 = 50""", "walk_f90", ranks=2)
        self.assertIn("* operand 1: field(3,0) = 5003", output)
        self.assertIn("assigned to field(3,1): field(i, 1) = 100 * turn + i\n", output)

    def test_tutorial(self) -> None:
        output = self.debug("""run; wait exited; goto-output nan; origin u[1]; operand auto within 200
            expect print rank rank 3 = 3; expect place 3 after 2; chain""", "demo/nan_through_halo", ranks=4)
        chain = links(answers(output, "chain")[0])
        self.assertEqual({link[2] for link in chain}, {"nan"})
        self.assertEqual({link[0] for link in chain}, set("0123"))
        self.assertEqual(chain[-1][::3], ("3", "assigned to u[5]"))

    def test_cancel(self) -> None:
        """Each `cancel` must find the series under way, whichever phase it is in."""
        rounds = "".join(f"-operand auto within {delay}; cancel; chain; wait; chain; "
                         for delay in (0, 0.03, 0.06, 0.09, 0.12, 0.15))
        output = self.debug(f"run; wait exited; goto-output nan; origin u[1]; {rounds}",
                            "demo/nan_through_halo", ranks=4, exact=False)
        # The name of the last link's target may still arrive after `cancel`.
        chains = [[link[:3] for link in links(answer)] for answer in answers(output, "chain")]
        self.assertEqual(len(chains), 12)
        self.assertEqual(chains[0::2], chains[1::2])

    def test_moves_after_many_cancels(self) -> None:
        """Some of them end a past process while gdb steps over a breakpoint."""
        start = "goto-output nan; origin u[1]; "
        rounds = "".join(start * (number % 6 == 0) + f"-operand auto within {0.03 + number / 1000:.3f}; -cancel; wait; "
                         for number in range(120))
        output = self.debug(f"run; wait exited; {rounds}{start}expect where 0 nan_through_halo.c:20",
                            "demo/nan_through_halo", ranks=4, exact=False)
        self.assertNotIn("could not join", output)


unittest.main()
