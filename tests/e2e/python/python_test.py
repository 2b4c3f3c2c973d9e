"""Breakpoints, steps, values and the past of Python programs."""
import unittest

from python_case import BUILD, SOURCES, PythonCase, number_of, with_lines
from dap_client import Client, Refused

RESULT = """
    > delete all
    ...
    > focus all
    ...
    > continue
    > wait exited
    > output
    [0] rank 0: residual 4.0, sum 171.0
    [1] rank 1: residual 4.0, sum 234.0
    """

STEPS = """
    > break @<call relax> if step == 1
    > run
    > wait
    > s
    > wait
    > where 0
    [0] @<first of relax> relax
    > next
    > wait
    > runto @<inner>
    > wait
    > next
    > wait
    > next
    > wait
    > print k rank 0
    [0] k = 1
    > finish
    > wait
    > where 0
    [0] @<reduce> solve
    > next
    > wait
    > print step, res rank 0
    [0] step, res = (1, 8.0)
    > undo
    ...
    > undo
    ...
    > where 0
    [0] @<inner> relax
    > print k, total rank 0
    [0] k, total = (1, 0)
    """


class Tests(PythonCase):
    def editor_at(self, line: int, condition: str) -> Client:
        client = Client(BUILD / "bin/stopline", self.folder)
        self.addCleanup(client.process.stdout.close)
        self.addCleanup(client.process.stdin.close)
        client.request("initialize", adapterID="stopline")
        client.until(lambda: client.events("initialized"))
        launch = client.send("launch", program=self.python, args=[str(SOURCES / "heat.py")], ranks=2,
                             launcher=self.launcher)
        client.set_breakpoints(SOURCES / "heat.py", {"line": line, "condition": condition})
        client.request("configurationDone")
        client.result(launch)
        self.assertEqual(client.wait_stopped(0, 1), ["breakpoint"] * 2)
        return client

    def test_values(self) -> None:
        self.dialogue("""
            > break relax
            > log @<reduce> "{step}: {change} {grid.u.max()}" rank 1
            > run
            > wait
            > stack 0
            [0] relax @<first of relax>
            [0] solve @<call relax>
            [0] <module> @<call solve>
            > locals 0
            [0] argument u = [[0.0, 16.0, 16.0, 16.0, 16.0, 32.0], [0.0, 16.0, 16.0, 16.0, 16.0, 32.0], ...]
            [0] argument weight = 0.5
            > across u[:, 1:-1].sum() / comm.size
            [0] 96.0
            [1] 192.0
            min 96.0 (rank 0), max 192.0 (rank 1)
            > array u.T[::-2, 1:] rank 1
            [1] float64 [0:3][0:2]: 6 values, min 0 at [0][0], max 32 at [1][0], mean 21.3333333
            [1]   [0][:] 0 0
            [1]   [1][:] 32 32
            [1]   [2][:] 32 32
            > -array u * 2 rank 1
            ...
            > parts grid.info rank 0
            [0] ['name'] = 'strip'  str
            [0] ['sizes'] = [3, 4]  list
            > print u.fill(9) rank 0
            [0] u.fill(9) = None
            > -print del weight rank 0
            ! This needs an expression, not a statement. `set var` assigns a variable.
            > -print comm.Barrier() rank 0
            ! An expression cannot call MPI, except for a communicator's rank and size.
            > -print open('made', 'w') rank 0
            ! An expression cannot write files.
            > -print nothing rank 0
            ! NameError: name 'nothing' is not defined
            > expect sources relax contains heat.py:29
            > events 0 3 3
            [0] 3 begin MPI_Sendrecv to nobody (MPI_PROC_NULL) tag 0 0 B from 1 any tag  @<to the left>
            > continue
            > wait
            > logs
            [1] 0: 16.0 32.0
            """ + RESULT, "heat.py")
        self.assertFalse((self.folder / "made").exists())

    def test_steps_and_undo(self) -> None:
        self.dialogue(STEPS + """
            > rn
            > rn
            > print k, total rank 0
            [0] k, total = (0, 0)
            > reverse-finish
            > rs
            > where 0
            [0] @<left ghost> exchange
            > break @<inner> if k == 3
            > rc
            > up
            ...
            > print step rank 0
            [0] step = 0
            """ + RESULT, "heat.py")

    def test_undo_by_re_execution(self) -> None:
        self.dialogue(STEPS + RESULT, "heat.py", rewind="rerun")

    def test_origin(self) -> None:
        self.dialogue("""
            > break @<call relax> if step == 1
            > run
            > wait
            > origin grid.u[1, -1] rank 0
            1. [0] @<call relax>  24  value of grid.u[1, -1]
            2. [0] @<right ghost>  24  copied
            3. [0] @<to the left>  24  received by MPI_Sendrecv
            4. [1] @<to the left>  24  sent by MPI_Sendrecv
            5. [1] @<to the left>  24  copied
            6. [1] @<stencil>  24  assigned to u[1, 1]: u[:, 1:-1] = weight * (old[:, :-2] + old[:, 2:])
            operand old[1, 0] = 16
            operand old[1, 2] = 32
            operand weight = 0.5
            > print u[1, 1] rank 1
            [1] u[1, 1] = 32.0
            """, "heat.py")

    def test_origin_of_a_constant(self) -> None:
        self.dialogue("""
            > break jacobi.py:41
            > run
            > wait
            > origin band[0, 3] rank 0
            1. [0] jacobi.py:41  100  value of band[0, 3]
            2. [0] jacobi.py:40  100  assigned to band[0, 3]: band[0] = 100.0
            """, "../../../../resources/demo/jacobi.py")

    def test_exception(self) -> None:
        self.dialogue("""
            > run
            > wait
            > focus 1
            ...
            > expect state 1 uncaught KeyError('missing')
            > stack
            [1] solve @<raises>
            [1] <module> @<call solve>
            > print step, res
            [1] step, res = (2, 4.0)
            > rn
            > rn
            > rn
            > where 1
            [1] @<reduce> solve
            > print step, res
            [1] step, res = (2, 8.0)
            """, "-m mpi4py heat.py fail")

    def test_own_exception_hook(self) -> None:
        self.dialogue("""
            > run
            > wait
            > expect state 1 uncaught IndexError('list index out of range')
            > print sizes rank 1
            [1] sizes = [1, 2]
            """, "corners.py hooked")

    def test_program_is_untouched(self) -> None:
        self.dialogue("""
            > break @<watched> if i == 5
            > break @<watched> if noisy.value == table[i] or queue.pop() == 0
            > log @<watched> "{noisy.value} {len(queue)}"
            > run
            > wait exited
            > logs
            [0] 7 3
            [0] 7 3
            [0] 7 3
            > output
            [0] freed
            [0] after 0 {} [1, 2, 3] 2 None 0 True
            """, "corners.py untouched", ranks=1)

    def test_control_flow(self) -> None:
        self.dialogue("""
            > tbreak @<recurse> if n == 3
            > break @<comprehension>
            > break @<yield> ignore 1
            > run
            > wait
            > next
            > wait
            > print n, smaller
            [0] n, smaller = (3, 2)
            > rn
            > where
            [0] @<recurse> factorial
            > print n
            [0] n = 3
            > continue
            > wait
            > continue
            > wait
            > print i
            [0] i = 1
            > next
            > wait
            > where
            [0] @<add square> control_flow
            > delete 3
            > continue
            > wait exited
            > output
            [0] 24 50 5
            """, "corners.py control_flow", ranks=1)

    def test_pause_in_a_loop(self) -> None:
        output = self.dialogue("""
            > run
            > wait events 0 4
            > sleep 0.05
            > pause
            > wait
            > expect print count > 0 = True
            > break @<twice>
            > continue
            > wait
            > print count
            ...
            > continue
            > wait
            > undo
            > print count
            ...
            > rn
            > print count + 1
            ...
            """, "corners.py spin", ranks=1)
        counts = [line.split()[-1] for line in output.splitlines() if line.startswith("[0] count")]
        self.assertEqual(counts, counts[:1] * 3)

    def test_threads(self) -> None:
        self.dialogue("""
            > break @<in worker> rank 0 if item == 2
            > catch MPI_Barrier
            ...
            > run
            > wait
            > print results rank 0
            [0] results = [0, 1]
            > focus 0
            ...
            > continue
            > wait
            > focus all
            ...
            > print results, progress[0] > 0
            [0] results, progress[0] > 0 = ([0, 1, 2], True)
            [1] results, progress[0] > 0 = ([0, 1, 2], True)
            > next
            > wait
            > where
            [0] @<set stop> threads
            [1] @<set stop> threads
            > continue
            > wait exited
            """, "corners.py threads")

    def test_blocked_in_mpi(self) -> None:
        self.dialogue("""
            > run
            > wait events 0 3
            ...
            > wait events 1 3
            ...
            > pause
            ...
            > wait
            ...
            > where
            [0] @<blocked> hang
            [1] @<blocked> hang
            > print secret
            [0] secret = 40
            [1] secret = 41
            """, "corners.py hang")

    def test_rollback(self) -> None:
        self.dialogue("""
            > break @<result>
            > run
            > wait
            > point 0 17 before
            ...
            > stopline past
            ...
            > go
            > where 0
            [0] @<to the left> exchange
            > print u[0], comm.rank rank 0
            [0] u[0], comm.rank = ([0.0, 8.0, 16.0, 16.0, 24.0, 32.0], 0)
            > next
            > wait
            > where 0
            [0] @<right ghost> exchange
            > break @<inner> if k == 4
            > continue
            > wait
            > continue
            > wait
            > undo
            > up
            ...
            > print step rank 0
            [0] step = 1
            """ + RESULT, "heat.py")

    def test_pickles_and_nans(self) -> None:
        output = self.dialogue("""
            > break @<numbers result>
            > run
            > wait
            > origin other[2, 3] rank 0
            ...
            > where 1
            [1] @<table> numbers
            > present
            > origin total rank 0
            ...
            > operand 2
            ...
            > present
            > first-nan
            ...
            > where 0
            [0] @<zero by zero> numbers
            > present
            > continue
            > wait exited
            > goto-output "last" rank 0
            > where 0
            [0] @<numbers result> numbers
            """, "corners.py numbers")
        for link in ("[1] @<pickled array>  8.25  sent by MPI_Isend", "total = 0.75", "table[0, 0] = 0",
                     "[1] @<pickled sum>  0.5  sent by MPI_Send",
                     "[1] @<half>  0.5  assigned: half = 0.25 * (rank + 1)"):
            self.assertIn(with_lines(link), output)

    def test_origin_across_checkpoints(self) -> None:
        self.dialogue("""
            > break @<loop result>
            > run
            > wait
            > origin marked[7]
            1. [0] @<loop result>  2  value of marked[7]
            2. [0] @<mark>  2  assigned: marked = u * 0.5
            operand a constant = 0.5
            operand u[7] = 4
            > print step
            [0] step = 3
            """, "corners.py long_loop", "--checkpoint-interval", "100events", ranks=1)

    def test_watchpoint(self) -> None:
        self.dialogue("""
            > tbreak @<call solve>
            > run
            > wait
            > watch grid.u[1, 4] rank 0
            ...
            > tbreak @<reduce> rank 1
            > continue
            > wait
            > where 0
            [0] @<stencil> relax
            > focus 0
            > next
            > wait
            > print u[1, 4]
            [0] u[1, 4] = 24.0
            > rc
            > where 0
            [0] @<stencil> relax
            > print u[1, 4]
            [0] u[1, 4] = 16.0
            """, "heat.py")

    def test_shared_memory_is_protected(self) -> None:
        output = self.dialogue("""
            > break @<numbers result>
            > run
            > wait
            > -print shared.fill(5) rank 0
            ...
            > print shared[0] == 5 rank 0
            [0] shared[0] == 5 = False
            """, "corners.py numbers shared")
        self.assertIn("cannot write shared memory", output)

    def test_crash(self) -> None:
        self.dialogue("""
            > run
            > wait
            > where
            [0] @<null pointer> crash
            > print address
            [0] address = 8
            > continue
            > wait
            > expect output 0 contains Failing at address: 0x8
            """, "corners.py crash", ranks=1)

    def test_many_ranks(self) -> None:
        self.dialogue("""
            > break @<inner> if k == 3
            > run
            > wait within 300
            > continue
            > wait
            > undo
            > where 8
            [8] @<inner> relax
            > print k, u[0, 2] rank 8
            [8] k, u[0, 2] = (3, 144.0)
            > rn
            > where 3
            [3] @<loop> relax
            """, "heat.py", ranks=9)

    def test_recording(self) -> None:
        self.stopline("record", "-o", "run.stopline", *self.job("heat.py"))
        output = self.script("open run.stopline; events 1 5 5")
        self.assertIn(with_lines("tag 0 0 B from 0 any tag  @<to the right>"), output)

    def test_debug_adapter(self) -> None:
        line = number_of("call relax")[1]
        client = self.editor_at(line, "step == 1")
        self.assertEqual([(frame["name"], frame["line"]) for frame in client.stack(1)],
                         [("solve", line), ("<module>", number_of("call solve")[1])])
        row = client.children(client.children(client.children(client.scope(1))["grid"])["u"])["[2]"]
        self.assertEqual((row["value"], row["evaluateName"]), ("[24.0, 24.0, 32.0, 32.0, 16.0, 0.0]", "grid.u[2]"))
        self.assertEqual(client.move("stepIn", 1, 1), ["step"])
        self.assertEqual(client.evaluate("weight * 4", 1)["result"], "2.0")
        client.request("disconnect")
        self.assertEqual(client.leftovers(), [])

    def test_scopes_and_console(self) -> None:
        client = self.editor_at(number_of("last of relax")[1], "u[0, 1] != 0")
        self.assertRegex(client.children(client.scope(1))["old"]["value"], r"^float64\[3, 6\] \[\[16.0, 32.0, ")
        self.assertEqual(client.scope(1, 1)["name"], "Globals")
        shown = client.children(client.scope(1, 1))
        self.assertEqual((shown["rank"]["value"], list(client.children(shown["grid"]))), ("1", ["u", "info"]))
        self.assertEqual(client.evaluate("[64]", 1)["result"], "[64]")
        self.assertEqual(client.evaluate("k in {4: 1}", 1, "repl")["result"], "True")
        self.assertIn("relax", client.evaluate("list", 1, "repl")["result"])  # the verb, not the built-in class
        self.assertEqual(client.evaluate("k += 1", 1, "repl")["result"], "5")
        scope = client.scope(1)
        self.assertEqual(client.children(scope)["k"]["value"], "5")
        changed = client.request("setVariable", variablesReference=scope["variablesReference"], name="k", value="k * 2")
        self.assertEqual((changed["value"], client.evaluate("k", 1)["result"]), ("10", "10"))
        filters = [{"filterId": "raise", "condition": "KeyError"}]
        made = client.request("setExceptionBreakpoints", filters=[], filterOptions=filters)
        self.assertIn("raise KeyError", client.console("breakpoints"), made)
        client.request("disconnect")
        self.assertEqual(client.leftovers(), [])

    def test_keyword_arguments(self) -> None:
        client = self.editor_at(number_of("first of relax")[1], "u[0, 1] != 0")
        before = "[48.0, 96.0, 96.0, 96.0, 96.0, 0.0]"

        def expect(sums: str) -> None:
            for context in ("watch", "hover", "repl"):
                self.assertEqual(client.evaluate("u.sum(axis=0)", 1, context)["result"], sums)
            self.assertEqual(client.console("print u.sum(axis=0) rank 1"), "[1] u.sum(axis=0) = " + sums)
            with self.assertRaisesRegex(Refused, "would change the program"):
                client.evaluate("(weight := 3) + 1", 1)
            self.assertEqual(client.evaluate("weight if u.any() else None", 1, "repl")["result"], "0.5")

        expect(before)
        client.move("continue", 1, 0, 1)
        expect("[72.0, 72.0, 96.0, 96.0, 48.0, 0.0]")
        client.move("reverseContinue", 1, 1)
        expect(before)
        self.assertEqual(client.evaluate("step in (0, 7)", 1, "repl", level=1)["result"], "True")
        place = client.request("dataBreakpointInfo", name="u[0, 1]", frameId=client.stack(1)[1]["id"])
        self.assertEqual(place["dataId"], "1 1000001 u[0, 1]")
        client.request("disconnect")
        self.assertEqual(client.leftovers(), [])


if __name__ == "__main__":
    unittest.main()
