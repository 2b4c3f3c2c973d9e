"""Verbs and script files as people type and save them, on a real job."""
import unittest

from inspect_support import PROGRAMS, InspectCase, placed

JOB = ("-n", "2", str(PROGRAMS / "labels"))
FAULTS = {
    "wait stopped 0 1": "`1` is not expected here",
    "wait events 0": "N is missing",
    "group g comm": "the value of `comm` is missing",
    "group g 0 1": "`1` is not expected here",
    "expect where 0": "FILE:LINE is missing",
    "expect place 0 after": "EVENT is missing",
    "expect place 0 after 2 x": "`x` is not expected here",
    "expect state 0": "WORDS is missing",
    "expect print total": "` = VALUE` is missing",
    "goto-iteration 1 loop": "K is missing",
    "goto-iteration 1 lop 2": "`lop 2` is not expected here",
    "iteration 1 rank": "the value of `rank` is missing",
    "filter tag 1 peer 2": "`peer 2` is not expected here",
    "range time 1": "TO is missing",
    "range all 1": "`1` is not expected here",
    "diff rtol": "the value of `rtol` is missing",
    "diff-values total in labels.c:3": "`at FILE:LINE` is missing",
    "explain budget": "the value of `budget` is missing",
    "explain why": "`why` is not expected here",
    "extract step": "N is missing",
    "extract stop 5": "`stop 5` is not expected here",
    "operand 1 link": "K is missing",
    "first-nan last": "`last` is not expected here",
    "goto-output two words": "`words` is not expected here",
    "payload 0 1 as": "TYPE is missing",
    "payload 0 1 as real": "`real` is no type",
    "point 0 call 1": "before|after is missing",
    "point 0 1 after x": "`x` is not expected here",
    "go back": "`back` is not expected here",
    "export all a.html": "`all` is not expected here",
    "counts rank 0": "FUNCTION|FILE|executed|differ is missing",
    "writes rank 0": "EXPRESSION is missing",
    "walk steps 2": "FUNCTION is missing",
    "why main": "FILE:LINE must be a place such as solver.c:80, not `main`",
    "values total at main": "FILE:LINE must be a place such as solver.c:80, not `main`",
    "values total labels.c:18": "`at FILE:LINE` is missing",
    "when at labels.c:18": "CONDITION is missing",
    "thread apply all": "COMMAND is missing",
    "take 0 1 1 1 instead 1": "EVENT is missing",
}


class Tests(InspectCase):
    def test_arguments_are_named(self) -> None:
        script = placed("break @REPORT\nrun\nwait\n") + "".join(f"-{line}\n" for line in FAULTS)
        output = self.call(self.stopline, "--batch", "-", *JOB, stdin=script)
        errors = [line.partition(": ")[2] for line in output.splitlines() if line.startswith("line ")]
        self.assertEqual([error.partition("; usage: ")[0] for error in errors],
                         [f"{line}: {fault}" for line, fault in FAULTS.items()])

    def test_durations_and_counts(self) -> None:
        self.dialogue("""
            > sleep 0 min 10 ms
            > sleep 1:30
            ! needs a number of seconds from 0 to 3600, not `1:30`: it can mean hours and minutes, or minutes and \
seconds; write 1h30m or 1m30s
            > shell sleep 30 within "100 ms"
            ! not so after 0.1 s
            > break @SET
            breakpoint 1
            > run
            > wait within 1 min
            > reverse-next 3
            > expect where all labels.c:22
            > next 3
            > expect where all @SET
            > reverse-step 0
            ! needs a number of steps of 1 or more, not `0`
            > range time 20us 1.5h
            > range time 0 1,5
            ! TO needs a number of seconds, or a time such as 20ms, not `1,5`: a comma can be a decimal point or \
separate thousands; write 1.5 or 1500
            """, *JOB)

    def test_saved_files(self) -> None:
        """Windows saves text with CRLF, and with a byte order mark or as UTF-16."""
        for encoding in ("utf-8-sig", "utf-16"):
            (self.folder / "inner").write_bytes("echo größer \r\n".encode(encoding))
            (self.folder / "outer").write_bytes("# title\r\nsource inner\t\r\n".encode(encoding))
            self.assertEqual(self.call(self.stopline, "--batch", "outer"), "> source inner\ngrößer\n")

    def test_pasted_blanks(self) -> None:
        output = self.call(self.stopline, "--batch", "-", *JOB, stdin="break\u00a0main\u00a0rank\u00a01\n")
        self.assertEqual(output.splitlines()[1:], ["breakpoint 1"])


if __name__ == "__main__":
    unittest.main()
