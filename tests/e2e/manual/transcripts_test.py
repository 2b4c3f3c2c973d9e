"""Performs the manual's transcripts, and compares the whole output of each command.

A test gives one prelude for each transcript of its page: the commands that the text only describes. Verbs run as a
script, whose output is the prompt's without the announcements of stops. The flight recorder's tests
perform tutorial-batch.md.
"""
import itertools
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from transcript import Step, steps_of, transcripts_of

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/e2e/checkpoints"))
from checkpoint_case import BUILD, Case  # noqa: E402

FINISHED = "> run; > wait exited"
DROPPED = "$ stopline --cli -n 1 $BUILT/registers/dropped_O2 2000"


def demo(name: str) -> str:
    return f"$ ln -s {BUILD}/demo/{name} ."


def built(name: str) -> str:
    """The demo as the guide's reader gets it."""
    return f"$ stopline demo --build-only {name} && ln -s stopline-{name}/* ."


def compiled(source: str, name: str = "app") -> str:
    return f"$ cp $E2E/{source} {name}.c; $ mpicc -g {name}.c -o {name}"


class Tests(Case):
    def setUp(self) -> None:
        super().setUp()
        self.docs = ROOT / "resources/docs"
        self.performed: list[str] = []
        (self.gates / "python3").symlink_to("/usr/bin/python3")  # it has Debian's mpi4py
        self.environment.update(PATH=f"{BUILD}/bin:{self.gates}:{os.environ['PATH']}", E2E=str(ROOT / "tests/e2e"),
                                BUILT=str(BUILD / "tests/e2e"), DEMO=str(ROOT / "resources/demo"))

    def perform(self, shell: Step, verbs: list[Step], folder: str) -> list[str]:
        """The output of the shell command, and of each verb that is typed into it."""
        done = subprocess.run(["bash", "-c", shell.command.replace(" --cli ", " --batch - ")], cwd=folder,
                              input="".join(verb.command + "\n" for verb in verbs), env=self.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
        reports = shell.command.startswith(("stopline check", "stopline diff", "stopline explain"))
        self.assertEqual(done.returncode, int(reports), f"{shell.command}\n{done.stdout}")
        # A busy machine adds the notice of a slow gdb.
        printed = re.sub(r"^(job ended|info: The gdb of rank).*\n", "", done.stdout, flags=re.M)
        return re.split(r"^> \S.*\n", printed, flags=re.M)

    def check(self, page: str, *preludes: str) -> None:
        transcripts = transcripts_of(self.docs / page)
        self.performed.append(page)
        self.assertEqual(len(transcripts), len(preludes), f"each transcript of {page} needs a prelude")
        for prelude, shown in zip(preludes, transcripts):
            steps = steps_of(prelude.replace("; ", "\n…\n") + "\n…") + shown
            folder = tempfile.mkdtemp(dir=self.folder)
            for index, shell in enumerate(steps):
                if not shell.in_shell:
                    continue
                verbs = list(itertools.takewhile(lambda step: not step.in_shell, steps[index + 1:]))
                with self.subTest(shell.command):
                    printed = zip([shell, *verbs], self.perform(shell, verbs, folder), strict=True)
                    wrong = [f"`{step.command}` prints:\n{text}" for step, text in printed if not step.matches(text)]
                    if wrong:
                        self.fail(f"{page} is out of date.\n" + "".join(wrong))

    def test_comparison_is_strict(self) -> None:
        (step,) = steps_of("> print n\n[0] n = 0x…\n…\nlast")
        texts = ("[0] n = 0x10\nlast\n", "[0] n = 0x\na\nb\nlast\n", "[0] n = 1\nlast\n", "[0] n = 0x1\nlast\nmore\n")
        self.assertEqual([step.matches(text) for text in texts], [True, True, False, False])

    def test_every_page_is_performed(self) -> None:
        checked = set(re.findall(r'self\.check\("(.*?)"', Path(__file__).read_text())) | {"tutorial-batch.md"}
        self.assertEqual([page.name for page in (ROOT / "resources/docs").glob("*.md")
                          if transcripts_of(page) and page.name not in checked], [])

    def test_readme(self) -> None:
        self.check("../../README.md", demo("seasons"))

    def test_explain(self) -> None:
        self.check("explain.md", demo("rows"))

    def test_guide_tutorial(self) -> None:
        self.check("tutorial.md", built("rows"),
                   f"{built('rows')}; $ stopline --cli -n 4 ./rows; > run; > findings wait; > pause")

    def test_guide_value(self) -> None:
        at_sum = (f"{built('river')}; $ stopline --cli -n 4 ./river; {FINISHED}; > goto-output volume; "
                  "> origin volume rank 0; > operand 4")
        self.check("tutorial-value.md", built("river"), at_sum, at_sum)

    def test_guide_hang(self) -> None:
        self.check("tutorial-hang.md", built("rows"), built("heat"), built("seasons"))

    def test_guide_crash(self) -> None:
        self.check("tutorial-crash.md", built("seasons"), built("seasons"), built("profile"))

    def test_guide_number(self) -> None:
        river = built("river")
        self.check("tutorial-nan.md", river, river, river, f"{river}; $ stopline --cli -n 4 ./river; {FINISHED}",
                   built("room"))

    def test_input(self) -> None:
        self.check("tutorial-input.md", built("rod"), built("rod"))

    def test_guide_check(self) -> None:
        self.check("tutorial-check.md", built("heat"))

    def test_installed_tutorials(self) -> None:
        """All pages but tutorial-batch.md, with nothing of the build folder."""
        prefix = self.gates / "prefix"
        subprocess.run(["cmake", "--install", BUILD, "--prefix", prefix], check=True, stdout=subprocess.DEVNULL,
                       timeout=300)
        self.environment["PATH"] = f"{prefix}/bin:{os.environ['PATH']}"
        self.docs = prefix / "share/doc/stopline/resources/docs"
        for test in (self.test_guide_tutorial, self.test_guide_value, self.test_guide_hang, self.test_guide_crash,
                     self.test_guide_number, self.test_input, self.test_guide_check):
            test()
        self.assertCountEqual([*self.performed, "tutorial-batch.md"],
                              [page.name for page in self.docs.glob("tutorial*.md")])

    def test_guide_fortran(self) -> None:
        self.check("fortran.md", demo("heat"))

    def test_comparing(self) -> None:
        drift = "$ stopline record --data=all -n 3 -o {}.stopline $BUILT/comparing/openmpi/drift"
        record, debug = "$ stopline record --data=all -o good", "$ stopline --cli --reference good"
        plate = "$BUILT/comparing/openmpi/plate"
        self.check("comparing.md", f"{drift.format('good')}; {drift.format('bad')} value",
                   f"{compiled('comparing/programs/restarts.c', 'waves')}; {record} -n 3 ./waves every=4; "
                   f"{debug} -n 3 ./waves from=4 forget=1; {FINISHED}",
                   f"{record} -n 2 {plate}; {debug} -n 3 {plate} halo; {FINISHED}")

    def test_diagram(self) -> None:
        self.check("diagram.md", f"$ stopline --cli -n 4 $BUILT/diagram/sweeps; {FINISHED}")

    def test_files(self) -> None:
        self.check("files.md", demo("tally"))

    def test_findings(self) -> None:
        self.check("findings.md", demo("rows"), compiled("manual/programs/early_read.c"))

    def test_going_back(self) -> None:
        self.check("going-back.md", demo("tally"))

    def test_memory(self) -> None:
        self.check("memory.md", f"{demo('profile')}; $ stopline --cli -n 2 ./profile; > run; > findings wait")

    def test_one_sided(self) -> None:
        self.check("one-sided.md", compiled("manual/programs/open_epoch.c"))

    def test_prompt(self) -> None:
        self.check("prompt.md", demo("tally"))

    def test_python(self) -> None:
        debug = "$ stopline --cli -n 2 python3"
        self.check("python.md", f"{debug} $E2E/python/programs/heat.py; > break heat.py:42 if step == 1; > run; > wait",
                   f"{debug} $DEMO/jacobi.py; > break jacobi.py:32; > run; > wait")

    def test_recordings(self) -> None:
        self.check("recordings.md", demo("tally"))

    def test_questions(self) -> None:
        self.check("questions.md",
                   "$ cp $E2E/questions/programs/unsent_flag.f90 flag.f90; $ mpif90 -g flag.f90 -o flag; "
                   "$ stopline --cli -n 2 ./flag; > run; > wait",
                   f"{demo('tally')}; $ stopline --cli -n 2 ./tally; {FINISHED}")

    def test_reverse(self) -> None:
        self.check("reverse.md",
                   "$ cp $DEMO/nan_through_halo.c halo.c; $ mpicc -g halo.c -o halo; $ stopline --cli -n 4 ./halo; "
                   "> break halo.c:22; > run; > wait",
                   "$ stopline --cli -n 1 $BUILT/registers/crashes_O3 null; > run; > wait",
                   f"$ stopline --cli -n 3 $BUILT/reverse/openmpi/routes_c; {FINISHED}")

    def test_variables(self) -> None:
        self.check("variables.md", f"{DROPPED}; > break dropped.c:46; > run; > wait",
                   "$ mpicxx -g -O2 -DOMPI_SKIP_MPICXX $E2E/scopes/programs/hidden.cpp; $ stopline --cli -n 1 ./a.out; "
                   "> break hidden.cpp:25; > run; > wait",
                   "$ stopline --cli -n 1 $BUILT/reverse/openmpi/blocks_cpp; > break blocks.cpp:91; > run; > wait")


if __name__ == "__main__":
    unittest.main()
