"""Variables that are optimised out or merged, and searches with split DWARF."""
import os
import sys
import unittest
from pathlib import Path
from typing import Any

from registers_case import BUILD, PROGRAMS, SOURCES, RegistersCase, at, line

sys.path.append(str(Path(__file__).resolve().parents[1] / "dap"))
from dap_client import Client  # noqa: E402

NEXT = "continue; wait; locals --last"


def last_values(reply: Any, rank: int = 0) -> dict[str, Any]:
    """A value with its line and whether that was in an earlier iteration, or else the reason for none."""
    return {last["name"]: last.get("reason") or (last["value"], last["line"], last["earlierIteration"])
            for variable in reply["data"]["ranks"][rank]["variables"] for last in variable.get("lastValues", [])}


def values(reply: Any) -> dict[str, Any]:
    """The current or last ones."""
    current = {variable["name"]: variable["value"] for variable in reply["data"]["ranks"][0]["variables"]}
    return current | {name: last[0] if isinstance(last, tuple) else None for name, last in last_values(reply).items()}


class Tests(RegistersCase):
    def check_iteration(self, reply: Any, number: int) -> None:
        self.assertEqual(last_values(reply), {
            "early": (str(10 * number), line("EARLY"), False),
            "late": "it has had no location yet in this iteration",
            "carried": (str(100 * (number - 1) + 1), line("CARRIED"), True)})

    def check_calls_and_loops(self, program: str) -> None:
        printed, straight, iteration, recursive, merged, outer = self.debug(
            f"break {at('STRAIGHT')} ignore 1; break {at('ITERATION')}; break {at('RECURSIVE')}; break {at('MERGED')}; "
            f"run; wait; print product; locals --last; {NEXT}; {NEXT}; continue; wait; print second; up; locals --last",
            f"{program} 2000")
        self.assertEqual(printed["text"],
                         ["[0] product = <optimized out>", f"[0]     last value 6, at line {line('USED')}"])
        found = last_values(straight)
        self.assertEqual([found[name] for name in ("product", "pair.x", "pair.y")],
                         [(value, line("USED"), False) for value in ("6", "7", "12")])
        self.assertEqual(found["later"], "it has had no location yet in this call")  # only in the call before
        self.assertEqual(values(straight)["count"], "4")
        self.check_iteration(iteration, 2000)
        self.assertEqual(values(recursive), {"depth": "2", "level": "3"})
        self.assertEqual(merged["data"]["values"], [{"rank": 0, "value": "40", "mergedWith": ["first"]}])
        self.assertEqual(last_values(outer)["setting"], ("0.25", line("SETTING"), False))

    def test_calls_and_loops(self) -> None:
        self.check_calls_and_loops("dropped_O2")

    def test_calls_and_loops_o3(self) -> None:
        self.check_calls_and_loops("dropped_O3")

    def test_each_inlined_call_has_its_own(self) -> None:
        replies = self.debug("break stop ignore 4; run; wait; up; locals --last" +
                             "; continue; wait; up; locals --last" * 3, "dropped_O2 1")
        self.assertEqual([values(reply)["own"] for reply in replies], ["0.5", "1.5", "0", "2.5"])

    def test_later_assignment_hides_the_value(self) -> None:
        reply, = self.debug(f"break {at('CHANGED')}; run; wait; locals --last", "dropped_O2 1")
        self.assertEqual(last_values(reply)["root"],
                         f"line {line('UNKEPT')} may have changed it since it last had a location")

    def test_pointer_is_that_of_the_shown_process(self) -> None:
        stored, reply = self.debug(f"break {at('STRAIGHT')} ignore 1; run; wait; "
                                   "print (unsigned long)seen; locals --last", "dropped_O2 1")
        self.assertEqual(int(values(reply)["block"], 16), int(stored["data"]["values"][0]["value"]))

    def test_ranks_across_checkpoints(self) -> None:
        reply, = self.debug(f"break {at('END')}; run; wait; locals --last", "dropped_O2 1", "--checkpoint-interval",
                            "1000events",
                            ranks=2)
        self.assertEqual([last_values(reply, rank)["setting"][0] for rank in (0, 1)], ["0.25", "1.25"])

    def test_worker_thread(self) -> None:
        reply, origin = self.debug(f"break {at('TEAM')}; run; wait; locals --last; origin square", "dropped_O2 team")
        self.assertEqual(values(reply), {"i": "3000", "square": "9000000"})
        self.assertIn("  * operand 1: i = 3000", origin["text"])

    def test_origin_of_registers(self) -> None:
        derived, operand, second = self.debug(f"break {at('MERGED')}; run; wait; origin next; operand; present; "
                                              "origin second", "dropped_O2 1")
        self.assertEqual(derived["text"][-1], "  * operand 1: first (merged with second) = 40")
        for reply in (operand, second):
            self.assertIn(f"{at('FIRST')}  40  computed: int first = passInt(rank + 40);", "\n".join(reply["text"]))
        self.assertRegex(second["text"][-1],
                         r"^note: second is merged by the compiler: it shares register \w+ with first$")

    def test_without_checkpoints(self) -> None:
        output = self.script(f"break {at('STRAIGHT')}; run; wait; print product", "--rewind", "rerun", "-n", 1,
                             PROGRAMS / "dropped_O2", 1)
        self.assertIn("[0] product = <optimized out>\n[0]     no last value: searching the past needs checkpoints",
                      output)

    def check_split(self, program: str) -> None:
        iteration, listed, origin = self.debug(
            f"break {at('ITERATION')}; break {at('MERGED')}; run; wait; locals --last; continue; wait; "
            f"values i * weights[1] at {at('CARRIED')}; origin next", f"{program} 1")
        self.check_iteration(iteration, 1)
        self.assertEqual([visit["value"] for visit in listed["data"]["visits"][0]["values"]], ["0", "2.5", "5"])
        self.assertEqual(origin["text"][-1], "  * operand 1: first (merged with second) = 40")

    def test_split_dwarf(self) -> None:
        self.check_split("dropped_split5")

    def test_split_dwarf_4(self) -> None:
        self.check_split("dropped_split4")

    def test_missing_dwo_file(self) -> None:
        program = self.folder / "lost"
        program.write_bytes((PROGRAMS / "dropped_split5").read_bytes().replace(b"dropped.dwo", b"missing.dwo"))
        program.chmod(0o755)
        reply, = self.debug(f"run; wait exited; values i at {at('CARRIED')}", f"{program} 1", code=1)
        self.assertRegex(str(reply), r"missing\.dwo, which is missing or from another build")

    def test_editor(self) -> None:
        client = Client(BUILD / "bin/stopline", self.folder)
        self.addCleanup(lambda: self.assertEqual(client.leftovers(), []))
        self.addCleanup(client.process.stdout.close)
        self.addCleanup(client.process.stdin.close)
        client.request("initialize", adapterID="stopline")
        client.until(lambda: client.events("initialized"))
        launch = client.send("launch", program=str(PROGRAMS / "dropped_O2"), args=["1"], ranks=1,
                             launcher=os.environ["TEST_LAUNCHER"])
        client.set_breakpoints(SOURCES / "dropped.c", {"line": line("STRAIGHT")})
        client.request("configurationDone")
        client.result(launch)
        client.wait_stopped(0)
        self.assertEqual(client.children(client.scope(0))["product"]["value"], "<optimized out>")
        scope = client.scope(0, 1)
        self.assertEqual((scope["name"], scope["expensive"]), ("Last values (optimised out)", True))
        self.assertEqual(client.children(scope)["product"]["value"], f"last value 1.5, at line {line('USED')}")


if __name__ == "__main__":
    unittest.main()
