"""Going back keeps the live job and its checkpoints, and says where the past may differ from the live run."""
import os
import pty
import re
import select
import signal
import subprocess
import unittest

from checkpoint_case import (FINISH, MEANWHILE, NO_RERUN, RING, STOPLINE, TO_END, Case, before_send, go_to, job, line,
                             values)

PROGRAM = RING.with_name("unrepeatable")
OPTIMISED = RING.with_name("unrepeatable_O2")
RARELY = ("--checkpoint-interval", "100s")
TO_LATE = f"break {line('LATE', 'unrepeatable.c')}; run; wait; delete all"
TO_STEP_8 = f"break {line('STEP')} if step == 8; run; wait; delete all"
# `checkpoints` is answered after the agents have dealt with the exit.
TO_EXIT = "continue; wait exited; checkpoints"
DIFFERS = "may differ from the live run since event"


class Tests(Case):
    def quietly(self, verbs: str, *arguments: object) -> str:
        output = self.script(verbs, *NO_RERUN, *arguments)
        self.assertNotIn("warning:", output, output)
        return output

    def expect_constant(self, output: str, expression: str, times: int) -> None:
        found = values(output, expression)
        self.assertEqual(found, found[:1] * times, output)

    def other_sends(self, program: object) -> None:
        output = self.script(f"""{TO_LATE}; print x; rollback; print x; expect print step = 40
            expect ranks contains {DIFFERS} 2: it sends other data in MPI_Allreduce
            expect compared contains [0] {DIFFERS} 2; focus 0; reverse-next; origin x
            expect ranks contains {DIFFERS} 2; go exact; expect print step rank 0 = 0; expect compared contains first
            present; print x; {FINISH}""", *NO_RERUN, *RARELY, *job(program, "cycles"))
        self.expect_constant(output, "x", 3)
        self.assertRegex(output, f"warning: Rank 0 {DIFFERS} 2.*nearest exact place is event 2")
        self.assertIn("The place of rank 0 may not be exact: rank 0 sends other data", output)
        self.assertIn("the chain may not be exact: rank 0 sends other data", output)

    def test_other_sends(self) -> None:
        self.other_sends(PROGRAM)

    def test_other_sends_optimised(self) -> None:
        self.other_sends(OPTIMISED)

    def test_decision_of_a_root(self) -> None:
        output = self.script(f"{TO_LATE}; print x; rollback; print x; expect ranks contains other data in MPI_Bcast",
                             *NO_RERUN, *RARELY, *job(PROGRAM, "decides"))
        self.expect_constant(output, "x", 2)

    def test_reduction_by_threads(self) -> None:
        for program in (PROGRAM, OPTIMISED):
            output = self.script(f"{TO_LATE}; print x; rollback; print x", *NO_RERUN, *RARELY, *job(program, "sum"))
            self.expect_constant(output, "x", 2)

    def other_output(self, *arguments: str) -> None:
        mark = f'expect compared contains [0] {DIFFERS} 4: it prints "cycle '
        self.script(f"""{TO_LATE}; rollback; {mark}; rollback; expect compared contains first
            break {line('PRINTED', 'unrepeatable.c')}; continue; wait; {mark}""",
                    *NO_RERUN, *RARELY, *job(PROGRAM, *arguments, ranks=1))

    def test_other_output(self) -> None:
        self.other_output("stdout")

    def test_going_to_other_output(self) -> None:
        output = self.script(f'{TO_LATE}; goto-output "cycle " rank 0; where', *NO_RERUN, *RARELY,
                             *job(PROGRAM, "stdout", ranks=1))
        self.assertIn("may not be exact: rank 0 prints this line with other numbers in a replay", output)
        self.assertIn(f"> where\n[0] {line('CYCLE', 'unrepeatable.c')} ", output)

    def test_other_buffered_output(self) -> None:
        self.other_output("stdout", "buffered")
        self.other_output("stderr")

    def test_unset_ghost(self) -> None:
        for program in (PROGRAM, OPTIMISED):
            output = self.script(f"{TO_LATE}; print ghost_sum; rollback; print ghost_sum; compared",
                                 *NO_RERUN, *RARELY, *job(program, "ghost"))
            live, past = values(output, "ghost_sum")
            self.assertEqual(live != past, f'[0] {DIFFERS} 4: it prints "sum = {past}"' in output, output)

    def test_equal_output(self) -> None:
        for command in ((PROGRAM, "steady"), (PROGRAM, "steady", "buffered"),
                        ("sh", "-c", f"exec {PROGRAM} steady > /dev/null")):
            self.quietly(f"{TO_LATE}; rollback; rollback; rollback; reverse-step; expect print step = 39; {FINISH}; "
                         "undo; rollback", "--checkpoint-interval", "25events", *job(*command))

    def test_after_exit(self) -> None:
        output = self.quietly(f"""{TO_STEP_8}; print sum; {TO_EXIT}; undo; expect checkpoints 0 contains in the past
            print sum; redo; expect state 0 exited; {go_to(8)}; print sum; undo; expect state 1 exited
            goto-output "rank 1 sum"; expect where 1 contains {line('LATE')}; {FINISH}""", *job(RING, 20, 10))
        self.expect_constant(output, "sum", 3)
        self.assertEqual(re.findall("job ended.*", output), ["job ended: the launcher exited with code 0"])
        self.expect_steps_written_once(20)

    def test_searches_after_exit(self) -> None:
        self.quietly(f"""start; {TO_EXIT}; reverse-step; expect print step = 20; reverse-next; reverse-next
            expect where 0 contains {line('LATE')}; present; origin sums[7] rank 1; expect print step rank 1 = 7
            undo; expect state 1 exited; break {line('SEND')}; reverse-continue; expect print step = 19""",
                     *job(RING, 20, 10))

    def test_after_a_crash(self) -> None:
        # Open MPI's handler raises the signal again.
        output = self.script(f"""run; wait; focus 1; print sum; continue; wait; -continue; wait exited; undo
            expect checkpoints 1 contains in the past; expect where 1 contains {line('CRASH')}; print sum
            reverse-finish; expect print step rank 1 = 5""", *NO_RERUN, *job(RING, 20, 10, "crash"))
        live, past = re.findall(r"^\[1\] sum = (.*)", output, re.M)
        self.assertEqual(live, past)

    def test_release_after_exit(self) -> None:
        output = self.script(f"start; {TO_EXIT}; rollback; present; kill; expect checkpoints 0 contains no checkpoints",
                             *job(PROGRAM, "fails"))
        self.assertIn("> kill\njob ended: the launcher exited with code 3\n", output)

    def test_exit_of_a_re_execution(self) -> None:
        self.script(f"{TO_STEP_8}; replay; wait exited; checkpoints; {go_to(12)}; "
                    f"expect checkpoints 0 contains in the past; {MEANWHILE}", *job(RING, 20, 10),
                    meanwhile=lambda: self.expect_steps_written_once(20))

    def test_killed_debugger_after_exit(self) -> None:
        def kill() -> None:
            os.kill(next(pid for pid, name in self.processes().items() if name == "stopline"), signal.SIGKILL)

        self.script(f"start; {TO_EXIT}; undo; {MEANWHILE}", *job(RING, 20, 10), meanwhile=kill, code=-signal.SIGKILL)

    def test_failed_move(self) -> None:
        output = self.script(f"{TO_LATE}; focus 0; ranks; history; -rollback; ranks; history; {FINISH}",
                             *NO_RERUN, *RARELY, *job(PROGRAM, "tags"))
        self.assertIn("diverged", output)
        before, after = re.findall(r"> ranks\n.*?> history\n.*?\n(?=> )", output, re.S)
        self.assertEqual(before, after)

    def test_question(self) -> None:
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        process = subprocess.Popen([STOPLINE, "--cli", *map(str, job(RING, 20, 10, "unlogged"))], cwd=self.folder,
                                   env=dict(self.environment, XDG_CONFIG_HOME=str(self.folder), TERM="dumb"),
                                   stdin=theirs, stdout=theirs, stderr=theirs)
        os.close(theirs)
        self.addCleanup(process.kill)

        def type_in(text: str, reply: str) -> str:
            os.write(ours, text.encode())
            seen = ""
            while not (match := re.search(reply, seen, re.S)):
                self.assertTrue(select.select([ours], [], [], 60)[0], seen)
                seen += os.read(ours, 4096).decode()
            return match[0]

        question = (r"because rank . uses .*a data representation.*ends the live job and takes about \d+ s.*"
                    r"\(y or \[n\]\) ")
        type_in("", r"\(stopline all\) ")
        type_in(TO_END.replace("; ", "\n") + "\nprint step\n", "step = 20")
        live = {pid for pid, name in self.processes().items() if name == "ring"}
        for verb, asked, answer in (("rollback", question, "\n"), ("rollback", question, "\x03"),
                                    ("replay", r"End the Job\? ", "n\n"), ("undo", r"End the Job\? ", "no\n")):
            type_in(verb + "\n", asked)
            type_in(answer, r"\(stopline all\) ")
            type_in("print step\n", "step = 20")
        self.assertEqual(len(live & self.processes().keys()), 2)
        type_in("rollback\n", question)
        type_in("y\nprint step rank 0\nquit\n", "step = 19")
        self.assertEqual(process.wait(60), 0)

    def test_assignment(self) -> None:
        output = self.quietly(f"""{TO_STEP_8}; print sum = 5000000; break {line('LATE')}; continue; wait; delete all
            print sums[12]; undo; expect print sum = 5000000; {go_to(12)}; print sum; {go_to(7)}
            expect print sum < 5000000 = 1; break {line('SEND')} if step == 12; continue; wait; print sum
            expect checkpoints 0 contains in the past; {FINISH}""", *RARELY, *job(RING, 20, 10))
        self.assertEqual(values(output, "sum")[-2:], values(output, "sums[12]") * 2)

    def test_assignment_in_a_call(self) -> None:
        self.quietly(f"""{TO_END}; delete all; kill; {go_to(8)}; print spins = 7 rank 0; break {line('LATE')}
            continue; wait; delete all; undo; expect print spins rank 0 = 7; {go_to(9)}; expect print spins rank 0 = 7
            {go_to(7)}; expect print spins rank 0 = 0; present; kill; {go_to(15)}; {go_to(9)}
            expect checkpoints 0 contains in the past; expect print spins rank 0 = 7""", *RARELY, *job(RING, 20, 10))

    def test_searches_across_an_assignment(self) -> None:
        output = self.script(f"""{TO_STEP_8}; focus 0; print sum = 5000000; next; step into; reverse-step
            expect print sums[8] rank 0 = 5000000; expect compared contains first; focus all; break {line('LATE')}
            continue; wait; origin sums[3] rank 0; expect print step rank 0 = 3; present
            origin sums[8] rank 0; expect print sum rank 0 = 5000000
            origin sum rank 0""", *NO_RERUN, *RARELY, *job(RING, 20, 10))
        self.assertRegex(output, r"(?s)> origin sum rank.*an assignment of yours")

    def test_assignment_in_the_past(self) -> None:
        output = self.script(f"{TO_END}; {go_to(8)}; print spins = 7 rank 0; present; expect print spins = 0; "
                             f"{before_send(9)}; go alone; expect print spins = 0", *NO_RERUN, *job(RING, 20, 10))
        self.assertIn("was dropped: it was made in the past", output)


if __name__ == "__main__":
    unittest.main()
