"""The commands that a user of gdb types, on a real job."""
import json
import re
import textwrap
import unittest

import pexpect

from inspect_support import MARKS, PROGRAMS, SOURCES, InspectCase, placed

JOB = ("-n", "2", str(PROGRAMS / "labels"))
LINES = (SOURCES / "labels.c").read_text().splitlines()
ESCAPES = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")


def line_of(mark):
    return int(MARKS[mark].split(":")[1])


def listed(first, last, current=0):
    return [f"{'>' if number == current else ' '}{number:4}  {LINES[number - 1]}" for number in range(first, last + 1)]


def stop(why, mark, function):
    return [f"[0,1] stopped {why}  @{mark} {function}", *listed(*[line_of(mark)] * 3)]


class Tests(InspectCase):
    def start_prompt(self, job=JOB):
        environment = dict(self.environment, XDG_CONFIG_HOME=str(self.folder), TERM="xterm", INPUTRC="/dev/null")
        self.terminal = pexpect.spawn(str(self.stopline), ["--cli", *job], cwd=self.folder, env=environment,
                                      encoding="utf-8", timeout=90, dimensions=(50, 200))
        self.addCleanup(self.terminal.close)
        self.terminal.expect_exact("(stopline all) ")

    def say(self, typed, *answers):
        """Types lines, and compares all that is printed until the prompt has performed them."""
        self.terminal.send(placed(typed).replace("\n", "\r") + "\recho ANSWERED\r")
        self.terminal.expect(r"(?<!echo )ANSWERED\r\n")
        # A carriage return starts a line anew, as after a progress report.
        shown = [ESCAPES.sub("", line).split("\r")[-1] for line in self.terminal.before.split("\r\n")]
        lines = [re.sub(r"0x[0-9a-f]{6,}", "0x…", line) for line in shown
                 if line and not line.startswith(("(stopline all)", "info: The gdb of rank"))
                 and line.removeprefix("> ") not in placed(typed).split("\n")]
        # The prompt merges the stops of the ranks only if they are close in time.
        lines = list(dict.fromkeys(re.sub(r"^\[[01]\] stopped", "[0,1] stopped", line) for line in lines))
        lines.sort(key=lambda line: "] returned " in line)
        self.assertEqual([placed(answer) for answer in answers], lines, typed)

    def test_sample_session(self):
        self.start_prompt()
        self.say("set width 70", "`set width` has no effect: Stopline does not wrap, page or confirm gdb's output")
        self.say("break main", "breakpoint 1")
        self.say("d\nb @FRAMED", "breakpoints deleted: 1", "breakpoint 2")
        self.say("run\nwait", *stop("at breakpoint", "FRAMED", "main"))
        self.say("s", *stop("after step", "MARKS", "set_marks"))
        self.say("bt", "note: Unlike in gdb, `bt` omits frame numbers and arguments. `bt full` prints them.",
                 "[0] set_marks @MARKS", "[0] main @FRAMED", "[1] set_marks @MARKS", "[1] main @FRAMED")
        self.say("n\n", "[0,1] stopped after step  labels.c:22 set_marks", *listed(22, 22, 22),
                 *stop("after step", "SWAPPED", "set_marks"))
        self.say("s", *stop("after step", "LENGTH", "length_of"))
        self.say("fin", *stop("after step", "SWAPPED", "set_marks"), "[0,1] returned 1")
        self.say("step", "note: Unlike in gdb, `step` goes over calls. `s` and `step into` enter them.",
                 *stop("after step", "SECOND", "set_marks"))
        self.say("step", *stop("after step", "SET", "set_marks"))
        self.say("p opening", '[0] opening = 0x… "<<<"', '[1] opening = 0x… "<<<"')
        self.say("l\n", *listed(20, 30, line_of("SET")), *listed(31, 40))
        self.say("p opening_length=strlen(opening)", "[0] opening_length=strlen(opening) = 3",
                 "[1] opening_length=strlen(opening) = 3")
        self.say("set var closing_length = length_of(closing)")
        self.say("!echo outside", "outside")
        self.say("b @BODY\ncommands\nsilent\nset var total += 100\ncont\nend", "breakpoint 3")
        self.terminal.send("c\r")
        self.terminal.expect_exact("[0] <<<1020>\r\n")
        self.terminal.send("wait exited\r\x04")
        self.terminal.expect(pexpect.EOF)
        self.assertEqual(self.terminal.wait(), 0)

    def test_frames_and_history(self):
        self.start_prompt()
        self.say("b @MARKS\nrun\nwait", "breakpoint 1", *stop("at breakpoint", "MARKS", "set_marks"))
        self.say("tb +2\ni b", "breakpoint 2", "1 @MARKS hits 2", "2 tbreak @SWAPPED hits 0")
        self.say("delete breakpoints 1 2\ni b")
        self.say("p first rank 0\np $[1] rank 0", '[0] first = 0x… "<<<"', "[0] $[1] = 60 '<'")
        self.say("p ++total rank 0\np $ + $$ + total rank 0", "[0] ++total = 1", "[0] $ + $$ + total = 62")
        self.say("p add_to_total(2) rank 0\np $ rank 0\np total rank 0", "[0] add_to_total(2) = void", "[0] $ = void",
                 "[0] total = 3")
        self.say("l labels.c:length_of\nl", *listed(7, 27, line_of("MARKS")))
        self.say("up 9", "[0,1] #1 main @FRAMED", *listed(*[line_of("FRAMED")] * 3))
        self.say("fin", "note: Unlike in gdb, `finish` leaves the innermost frame, not the selected one. "
                 "`finish N` leaves N frames.", *stop("after step", "LOOP", "main"))
        self.say("c 3", "`3` is not expected here; usage: continue",
                 "note: `ignore ID N` skips the next N hits of a breakpoint.")
        self.say("show args", "show: `args` is not a set of ranks like 3 or 0-3,7",
                 "note: `show` selects a rank. For a setting of gdb, use `console show args`.")

    def test_end_of_input(self):
        """A replay gets the end too, and a new run has an open input again."""
        counted = "wait exited; expect output 0 contains lines: "
        self.script(f"run; input a; input b; end-input; input c; {counted}2; replay; {counted}2; "
                    f"restart; input d; end-input; {counted}1",
                    "-n", "1", "/usr/bin/python3", "-c", "import mpi4py.MPI, sys; print('lines:', len([*sys.stdin]))")

    def test_breakpoints(self):
        self.dialogue("""
            > tb @FRAMED
            breakpoint 1
            > b @BODY
            breakpoint 2
            > b length_of
            breakpoint 3
            > run
            > wait
            > clear length_of
            deleted breakpoint 3
            > clear 2
            ! there is no breakpoint at 2; `breakpoints` lists them
            > ignore 2 1
            > cont
            > wait
            > display round
            [0,1] 1: round = 1
            > condition 2 missing > 1
            ! No symbol "missing" in current context. The breakpoint is unchanged.
            > cond 2 round == 3
            > c
            > wait
            [0,1] 1: round = 3
            > undisplay
            > condition 2
            > disable
            > b @AFTER
            breakpoint 4
            > b @ADD rank 1
            breakpoint 5
            > commands
            >> printf "adds %d\\n", amount
            >> continue
            >> end
            > c
            > wait
            [1] adds 3
            [1] adds 4
            > where
            [0] @AFTER main
            [1] @AFTER main
            > delete 2 9
            ! there is no breakpoint 9
            > delete 2 4-5
            > i b
            """, *JOB)

    def test_edits_are_repeated(self):
        self.dialogue("""
            > b @AFTER
            breakpoint 1
            > run
            > wait
            > b add_to_total
            breakpoint 2
            > call add_to_total(100) rank 1
            > set var total += 1000 rank 0
            > set total = missing
            ! [0,1] No symbol "missing" in current context.
            > delete
            breakpoints deleted: 2
            > b @REPORT
            breakpoint 3
            > c
            > wait
            > printf "%d\\n", sum
            [0,1] 1120
            > replay
            > wait
            > printf "%d\\n", sum
            [0,1] 1120
            """, *JOB)

    def test_moving(self):
        self.dialogue("""
            > b @MARKS
            breakpoint 1
            > run
            > wait
            > next 2
            > where 0
            [0] @SWAPPED set_marks
            > next 0
            ! needs a number of steps of 1 or more, not `0`
            > advance length_of
            > bt full
            [0,1] #0 length_of @LENGTH
            [0,1]     text = 0x… ">"
            [0,1] #1 set_marks @SWAPPED
            [0,1]     first = 0x… "<<<"
            [0,1]     last = 0x… ">"
            [0] #2 main @FRAMED
            [0]     argc = 1
            [0]     argv = 0x…
            [0]     rank = 0
            [1] #2 main @FRAMED
            [1]     argc = 1
            [1]     argv = 0x…
            [1]     rank = 1
            > thread apply 1 bt
            [0,1] thread 1
            [0,1]   #0 length_of @LENGTH
            [0,1]   #1 set_marks @SWAPPED
            [0,1]   #2 main @FRAMED
            > advance @AFTER
            > where 0
            [0] @SWAPPED set_marks
            > until nowhere
            ! there is no code at nowhere; name a line or a function
            > until @SET
            > finish
            > until @BODY
            > until
            > where 0
            [0] @LOOP main
            > until
            > where 0
            [0] @AFTER main
            > whatis total
            [0,1] type = int
            > b rank 1 if total > 0
            breakpoint 7
            > watch -l total
            watchpoint 8
            > i b
            1 @MARKS hits 2
            7 @AFTER if total > 0 rank 1 hits 0
            8 watch (total) hits 0
            """, *JOB)

    def test_instructions(self):
        script = f"b @REDUCE; run; wait; nexti 2; stepi; undo; console x/i $pc; {'stepi; ' * 16}where"
        output = self.script(placed(script), *JOB)
        places = re.findall(r"(?m)^\[0,1\] => 0x… (<.*?>):", output)
        self.assertEqual(places[2], places[0], "undo takes back one instruction")
        self.assertEqual(places[3], places[1])
        self.assertRegex(" ".join(places), r"<MPI_Allreduce@plt> .*<main\+\d+>")
        self.assertNotIn("<MPI_Allreduce", " ".join(places).replace("<MPI_Allreduce@plt", ""))

    def test_a_call_in_the_past_is_repeated(self):
        self.dialogue("""
            > b @AFTER
            breakpoint 1
            > b @REPORT
            breakpoint 2
            > run
            > wait
            > next
            > next
            > undo
            > call add_to_total(7)
            > c
            > wait
            > printf "%d\\n", sum
            [0,1] 34
            """, *JOB)

    def test_actions_while_a_peer_waits(self):
        self.start_prompt(("-n", "2", str(PROGRAMS / "waits")))
        self.terminal.send(placed("b @SLEEP\rdisplay numbers[1]\rrun\r"))
        self.terminal.expect_exact("[0] 1: numbers[1] = 10\r\n")
        self.terminal.send("commands\recho dropped\r")
        self.terminal.expect(r"echo dropped\r\n.*> ")
        self.terminal.send("\x03")
        self.terminal.expect_exact("(stopline all) ")
        self.say("i b", "1 @SLEEP hits 1")
        self.terminal.send('commands\rsilent\rprintf "again %d\\n", rank\rc\rend\rc\r')
        for _ in range(3):
            self.terminal.expect_exact("[0] again 0\r\n")
            self.assertNotIn("stopped at", self.terminal.before)
        self.terminal.send("pause\rexpect state 1 paused\rexpect where 1 waits.c:18\rquit 7\r")
        self.terminal.expect(pexpect.EOF)
        self.assertNotIn("expect: ", self.terminal.before)
        self.assertEqual(self.terminal.wait(), 7)

    def test_notes_and_a_slow_gdb(self):
        self.start_prompt()
        self.say("b @AFTER\nrun\nwait", "breakpoint 1", *stop("at breakpoint", "AFTER", "main"))
        self.say("where 0", "note: Unlike in gdb, `where` prints one line for each rank. `bt` prints the stacks.",
                 "[0] @AFTER main")
        self.say("where 0\nstack 1", "[0] @AFTER main", "[1] main @AFTER")
        self.say("bt 1", "note: Unlike in gdb, `bt N` prints the stack of rank N. `console bt N` prints N frames.",
                 "[1] main @AFTER")
        self.say("gdb 1 python import time; time.sleep(7)")
        self.assertIn("waiting for the gdb of rank 1", self.terminal.before)

    def test_json_of_actions(self):
        script = "b @AFTER rank 1; b @REPORT; commands 1; p total; c; end; display sum; run; wait"
        replies = [json.loads(line) for line in self.script(placed(script), "--json", *JOB).splitlines()
                   if line.startswith("{")]
        self.assertEqual([(reply["line"], reply["verb"], reply["text"]) for reply in replies[4:]],
                         [(8, "run", []), (4, "print", ["[1] total = 10"]), (5, "continue", []), (9, "wait", []),
                          (0, "display", ["[0,1] 1: sum = 20"])])

    def test_pretty_printers(self):
        (self.folder / "gdb").mkdir()
        (self.folder / "gdb/gdbinit").write_text(textwrap.dedent(f"""
            break main
            define hook-stop
              python raise SystemError("a block is skipped")
            end
            python import missing_printers
            source {self.folder}/printers.py
            """))
        (self.folder / "printers.py").write_text(textwrap.dedent("""
            class Count:
                def __init__(self, value):
                    self.to_string = lambda: f"{int(value)} in all"
            gdb.pretty_printers.append(lambda value: Count(value) if str(value.type) == "short" else None)
            gdb.execute("set output-radix 16")
            gdb.events.stop.connect(lambda event: gdb.execute("kill"))
            """))
        (self.folder / "stop.txt").write_text(placed("b @AFTER\nrun\nwait\n"))
        self.environment["XDG_CONFIG_HOME"] = str(self.folder)
        self.dialogue(f"""
            > source stop.txt
            breakpoint 1
            > p (short)total rank 0
            [0] (short)total = 10 in all
            > p total rank 0
            [0] total = 10
            > info gdbinit
            [0,1] The Python code of {self.folder}/gdb/gdbinit has run.
            [0,1] {self.folder}/gdb/gdbinit: ModuleNotFoundError: No module named 'missing_printers'
            """, *JOB)

    def test_shell_and_source(self):
        (self.folder / "self.txt").write_text("source self.txt\n")
        (self.folder / "wrong.txt").write_text("echo first\nfocus\n")
        self.dialogue("""
            > shell echo 'a  # b'; printf c; exit 3
            a  # b
            c
            ! the command exited with code 3
            > shell sleep 30 within 0.1
            ! not so after 0.1 s
            > source wrong.txt
            ! wrong.txt:2: RANKS is missing; usage: focus RANKS
            > help tb
            tbreak [LOCATION] …
                    as `break`, but stop each rank only once
                    Example: tbreak solve
            """, *JOB)
        self.assertIn("16 files are nested", self.script("source self.txt", *JOB, code=1))


if __name__ == "__main__":
    unittest.main()
