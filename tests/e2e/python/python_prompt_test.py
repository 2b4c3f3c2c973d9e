"""The commands that a user of pdb types."""
import re
import subprocess
import unittest

from python_case import BUILD, SLOW_START, PythonCase, number_of, with_lines


class Tests(PythonCase):
    def prompt(self, *exchanges: tuple[str, ...]) -> None:
        """Each exchange has typed lines, and all that they print apart from the announcements of stops."""
        typed = "".join(f"echo NEXT\n{with_lines(exchange[0])}\n" for exchange in exchanges) + "echo NEXT\n"
        output = subprocess.run([BUILD / "bin/stopline", "--cli", *map(str, self.job("edited.py", 1))], input=typed,
                                cwd=self.folder, env=dict(self.environment, XDG_CONFIG_HOME=str(self.gates)),
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300).stdout
        answers = re.sub(rf"^(\(stopline |\[0\] stopped |> |.*{SLOW_START}).*\n", "", output,
                         flags=re.M).split("NEXT\n")[1:-1]
        self.assertEqual([answer.splitlines() for answer in answers],
                         [list(map(with_lines, exchange[1:])) for exchange in exchanges], output)

    def test_pdb_commands(self) -> None:
        call = number_of("call mix")[1]
        self.prompt(
            ("b @<mix them>, factor == 3\nrun\nwait", "breakpoint 1"),
            ("w", "[0] mix @<mix them>", "[0] main @<call mix>", "[0] <module> @<call main of edited>"),
            ("u", "[0] #1 main @<call mix>"),
            ("ll", f"[0]  {call - 2:4}  def main():", f'[0]  {call - 1:4}      label = "old"',
             f'[0] >{call:4}      result = mix(3, "more")  # call mix',
             f"[0]  {call + 1:4}      MPI.COMM_WORLD.Barrier()  # after mix",
             f'[0]  {call + 2:4}      text = f"{{label}} {{result}}"',
             f"[0]  {call + 3:4}      print(text)  # print the mixture"),
            ("d", "[0] #0 mix @<mix them>"),
            ("b", "1 @<mix them> if factor == 3 hits 1"),
            ("cl 1\nb",),
            ("a", "[0] factor = 3", "[0] rest = ('more',)"),
            ("pp rest\nlen(rest)", "[0] rest = ('more',)", "[0] len(rest) = 1"),
            ("factor += 1\n!shared = 5\nfactor in (4, 5)", "[0] factor in (4, 5) = True"),
            ('printf "%d %.1f\\n", factor, shared', "[0] 4 5.0"),
            ("n = 3", "set: [0] NameError: mix has no variable 'n'"),
            ("brek 3", "`brek` is not a verb; `help` lists them. Did you mean `break`?"),
            ("interact", "pdb's `interact` is not a verb. Type expressions and assignments at this prompt."),
            ("display factor\nundisplay factor\nn", "[0] 1: factor = 4"),
            ("r\nresult", "[0] result = [4, 5, 1, 0.0, 0, True]"))

    def test_before_the_run_and_source(self) -> None:
        setter, call = number_of("in the setter")[1], number_of("call mix")[1]
        method = (f" {setter - 1:4}      def open_to(self, percent):",
                  f" {setter:4}          self.level = percent // 10  # in the setter")
        self.prompt(
            (f"l {setter - 1},{setter}", *method),
            (f"b mix, factor == 3;; b {call}\nb", "breakpoint 1", "breakpoint 2", "1 mix if factor == 3 pending",
             "2 @<call mix> pending"),
            ("cl 2\nrun\nwait",),
            ("p factor;; ';;';; \"';;\"", "[0] factor = 3", "[0] ';;' = ';;'", "[0] \"';;\" = \"';;\""),
            ("source Valve.open_to", *("[0] " + text for text in method)),
            (f"list Valve.open_to\nl {setter - 1}, 1", *method, *method),
            ("list missing", "list: no file or function matches missing"),
            ("source factor", "console: [0] factor is not a function, class or module with Python source."))


if __name__ == "__main__":
    unittest.main()
