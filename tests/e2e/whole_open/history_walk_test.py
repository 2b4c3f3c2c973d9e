"""Seeded walks of moves, undo and questions in an opened history. The program's values follow from its place."""
import random
import unittest

from ledger_case import SOURCES, LedgerCase, event_of, job, line, sum_before

STEPS = 150
RANKS = 3


class Tests(LedgerCase):
    def moves_of(self, chance: random.Random, source: str) -> list[tuple[list[str], dict]]:
        """One turn of the walk, with what its last reply must show."""
        step, rank = chance.randrange(10, STEPS - 1), chance.randrange(RANKS)
        point = f"point {rank} {event_of(step)} before"
        arrival = chance.choice([[point, "stopline past", "go"], [point, "stopline future", "go"], [point, "go alone"],
                                 [point, "go nearest"], [f"focus {rank}", f"goto-time-step {step}"]])
        turn = [(arrival, {"rank": rank, "step": step})]
        sender = (rank - 1) % RANKS
        received = "got" if source.endswith(".c") else "received[0]"
        follower = chance.choice([
            ([f"focus {rank}", "rollback"], {"rank": rank, "step": step - 1}),
            ([f"focus {rank}", "forward"], {"rank": rank, "step": step}),
            ([f"focus {rank}", "reverse-next"], {"rank": rank, "step": step}),
            ([f"origin early rank {rank}"], {"rank": rank, "step": 7, "line": line("EARLY", source)}),
            ([f"origin {received} rank {rank}"], {"rank": sender, "step": step - 1, "line": line("MINE", source)})])
        turn.append(follower)
        if chance.random() < 0.3:
            asked = chance.randrange(1, STEPS - 1)
            turn.append(([f"values sum at {line('SUM', source)} steps {asked} rank {rank}"],
                         {"text": str(sum_before(asked, rank, RANKS))}))
        return turn + [(["undo"], {})] * chance.randrange(3) + [(["undo"], {}), (["redo"], {})] * chance.randrange(2)

    def walk(self, seed: int, source: str, turns: int) -> None:
        chance = random.Random(seed)
        moves = [(["point 0 5 before", "go nearest"], {}), (["point 0 9 before", "go nearest"], {})]
        for _ in range(turns):
            moves += self.moves_of(chance, source)
        looks = ["focus all", "history", "ranks"]
        looks += [f"print {name} rank {rank}" for rank in range(RANKS) for name in ("step", "sum")]
        replies = iter(self.replies([verb for verbs, _ in moves for verb in verbs + looks]))
        states: dict[int, list] = {}
        for verbs, expected in moves:
            last = [next(replies) for _ in verbs][-1]
            _, history, ranks, *printed = [next(replies) for _ in looks]
            values = [int(reply["data"]["values"][0]["value"]) for reply in printed]
            places = [(one["event"], one["side"], one["location"]["line"]) for one in ranks["data"]["ranks"]]
            state = list(zip(places, values[::2], values[1::2]))
            context = f"seed {seed}, {verbs}: {state}"
            for rank, ((event, side, _), step, total) in enumerate(state):
                self.assertIn(total, (sum_before(step, rank, RANKS), sum_before(step + 1, rank, RANKS)), context)
                if event % 2 == 1 and side == "before":
                    self.assertEqual((event, total), (event_of(step), sum_before(step, rank, RANKS)), context)
            if "step" in expected:
                self.assertEqual(state[expected["rank"]][1], expected["step"], context)
            if "line" in expected:
                self.assertEqual(f"{source}:{state[expected['rank']][0][2]}", expected["line"], context)
            if "text" in expected:
                self.assertIn(expected["text"], str(last["data"]), context)
            depth = len(history["data"]["commands"])
            if verbs[0] in ("undo", "redo"):
                self.assertEqual(state, states[depth], context)
            states[depth] = state

    def test_walk(self):
        self.record_ledger(STEPS, ranks=RANKS)
        self.walk(1, "ledger.c", 8)

    def test_walk_with_threads(self):
        self.environment.update(OMP_NUM_THREADS="3", OMP_WAIT_POLICY="passive")
        self.record_ledger(STEPS, ranks=RANKS)
        self.walk(2, "ledger.c", 6)

    def test_walk_in_python(self):
        self.record("--checkpoint-interval", "300ms", *job(self.python(), SOURCES / "ledger.py", STEPS, ranks=RANKS))
        self.walk(3, "ledger.py", 5)


if __name__ == "__main__":
    unittest.main()
