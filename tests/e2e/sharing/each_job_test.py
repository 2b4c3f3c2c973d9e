"""Commands that start MPI jobs themselves: `--each-job` and `--job`."""
import json
import shutil
import signal
import subprocess
import unittest

from relax_case import MPI, STOPLINE, RelaxCase, job, line

LAUNCHER = shutil.which(str(job()[0]))
STEPS = "".join(f"step {step} total 2\n" for step in (9, 19, 29, 39))


class Tests(RelaxCase):
    def write_script(self, text: str) -> None:
        (self.folder / "job.sh").write_text("#!/bin/sh\n" + text.replace("LAUNCHER", str(LAUNCHER)) + "\n")
        (self.folder / "job.sh").chmod(0o755)

    def apart(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        return subprocess.run([STOPLINE, *map(str, arguments)], cwd=self.folder, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=300)

    def test_script_is_recognised(self) -> None:
        self.write_script("touch ran  # mpirun comes next\nLAUNCHER -n 2 ./relax")
        for command in ("check", "record"):
            output = self.stopline(command, "./job.sh", "a b", code=2)
            self.assertIn(f"./job.sh calls {LAUNCHER} in line 3, so Stopline does not start it once for each rank. "
                          "For all its jobs, use `stopline check --each-job ./job.sh 'a b'`", output)
        self.assertIn("ctest runs other programs", self.stopline("check", "ctest", code=2))
        self.assertIn("`stopline --job 1 sh job.sh`", self.script("run; wait", "sh", "job.sh", code=1))
        self.assertFalse((self.folder / "ran").exists())

    def test_wrapper_of_a_rank_still_runs(self) -> None:
        self.write_script('echo "use: mpirun -n 2 $0" > /dev/null\nexec ./relax')
        self.assertEqual(self.stopline("check", "-n", 2, "./job.sh"), STEPS + "stopline: no findings.\n")

    def test_merged_report(self) -> None:
        self.write_script("LAUNCHER --version > /dev/null\nLAUNCHER -n 2 ./relax; echo status $?\n"
                          "mkdir sub; cd sub\nfor i in 1 2; do LAUNCHER -n 2 ../relax exit > /dev/null 2>&1 & done\n"
                          "wait $!; echo status $?")
        done = self.apart("check", "--each-job", "--sarif", "all.sarif", "--html", "all.html", "./job.sh")
        statuses = (3, 9) if MPI == "mpich" else (3,)  # see internals/corner-cases.md
        self.assertIn((done.returncode, done.stdout), [(1, f"{STEPS}status 0\nstatus {one}\n") for one in statuses],
                      done.stderr)
        self.assertEqual(done.stderr.count(f"{line('EXIT')}: error: Rank 1 exits without MPI_Finalize"), 1, done.stderr)
        self.assertIn("    in jobs 2, 3\nstopline: 3 jobs checked: 2 errors.\n", done.stderr)
        self.assertIn(f"job 2: {LAUNCHER} -n 2 ../relax exit: 2 errors. stopline open check.jobs/2-relax.stopline",
                      done.stderr)
        self.assertEqual(sorted(path.name for path in (self.folder / "check.jobs").iterdir()),
                         ["2-relax.stopline", "3-relax.stopline"])
        result, _ = json.loads((self.folder / "all.sarif").read_text())["runs"][0]["results"]
        self.assertEqual([one["number"] for one in result["properties"]["jobs"]], [2, 3])
        self.assertEqual(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], "relax.c")
        self.assertIn("<small>in jobs 2, 3</small>", (self.folder / "all.html").read_text())

    def test_idle_suppressions(self) -> None:
        """A rule that only one of the jobs needs is not idle."""
        self.write_script("LAUNCHER -n 2 ./relax; LAUNCHER -n 2 ./relax exit; true")
        output = self.stopline("check", "--each-job", "--suppress", "*", "--suppress", "*:other.c", "./job.sh")
        self.assertIn("stopline: these suppressions match no finding: `*:other.c`.\nstopline: 2 jobs checked", output)

    def test_parallel_ctest(self) -> None:
        tests = {"a": "well", "b": "hang", "c": "well", "d": "well"}
        (self.folder / "CTestTestfile.cmake").write_text(
            "".join(f"add_test({name} {LAUNCHER} -n 2 ./relax {how})\n" for name, how in tests.items()))
        output = self.stopline("check", "--each-job", "ctest", "-j", 3, code=1)
        self.assertIn("1 tests failed out of 4", output)
        self.assertIn("error: Deadlock", output)
        self.assertIn("stopline: 4 jobs checked: 1 error. ctest exited with code 8.\n", output)
        output = self.stopline("check", "--each-job", "-o", "clean", "ctest", "-E", "b")
        self.assertTrue(output.endswith("stopline: 3 jobs checked: no findings.\n"), output)
        self.assertFalse((self.folder / "clean").exists())

    def test_job_is_unchanged(self) -> None:
        """Its input, environment and both streams are those of a plain run."""
        self.environment["ASAN_OPTIONS"] = "verbosity=0"
        self.write_script("echo 5 | X=$(printf 'a\\377') LAUNCHER -n 1 sh -c "
                          "'echo $X | od -c >&2; env | grep -e EACH_JOB -e stopline-jobs; exec ./relax read' "
                          "> out 2> errors")
        subprocess.run(["./job.sh"], cwd=self.folder, env=self.environment, check=True, timeout=120)
        plain = [(self.folder / name).read_text() for name in ("out", "errors")]
        self.assertIn("step 39 total 5", plain[0])
        for command in ("check", "record"):
            self.stopline(command, "--each-job", "./job.sh")
            self.assertEqual([(self.folder / name).read_text() for name in ("out", "errors")], plain)

    def test_no_false_all_clear(self) -> None:
        self.write_script("true")
        self.assertIn("./job.sh has started no job", self.stopline("check", "--each-job", "./job.sh", code=2))
        self.write_script("LAUNCHER -n 2 ./relax; exit 7")
        self.assertIn("1 job checked: no findings. ./job.sh exited with code 7.",
                      self.stopline("check", "--each-job", "./job.sh", code=1))
        (self.folder / "programs").write_text("-n 2 ./relax\n")
        self.write_script("LAUNCHER -n 1 ./relax; LAUNCHER --app programs")
        output = self.stopline("check", "--each-job", "./job.sh", code=2)
        self.assertIn(STEPS, output)
        self.assertIn("job 2: The launcher option --app takes the programs from a file.", output)
        self.write_script("LAUNCHER -n 1 ./relax; LAUNCHER -n 1 true; ./relax")
        self.assertIn("not checked: MPI programs that ran without a known launcher (relax).\n"
                      "stopline: 1 job checked: no findings.", self.stopline("check", "--each-job", "./job.sh"))

    def test_killed_job(self) -> None:
        self.write_script("RELAX_GATE=never LAUNCHER -n 1 ./relax > out &\n"
                          "until grep -qs waits out; do sleep 0.1; done; kill -9 $!")
        self.assertIn("Stopline was killed before the job had ended",
                      self.stopline("check", "--each-job", "./job.sh", code=2))

    def test_launcher_that_is_a_script(self) -> None:
        (self.folder / "mpiexec").write_text(f'#!/bin/sh -e\nexec {LAUNCHER} "$@"\n')
        (self.folder / "mpiexec").chmod(0o755)
        self.assertEqual(self.stopline("check", "--each-job", "env", "./mpiexec", "-n", 2, "./relax"),
                         STEPS + "stopline: 1 job checked: no findings.\n")

    def test_record(self) -> None:
        self.write_script("LAUNCHER -n 2 ./relax; LAUNCHER -n 3 ./relax crash > /dev/null 2>&1; exit 5")
        done = self.apart("record", "--each-job", "--last", "5s", "-o", "kept", "./job.sh")
        self.assertEqual((done.returncode, done.stdout), (5, STEPS), done.stderr)
        self.assertIn(f"job 2: {line('CRASH')}: error: Rank 1 was killed by SIGSEGV", done.stderr)
        self.assertTrue(done.stderr.endswith("stopline: 2 jobs recorded in kept.\n"), done.stderr)
        self.script("expect state 1 exited; events 1 84 84", "open", "kept/1-relax.stopline")
        self.script(f"expect where 1 {line('CRASH')}", "open", "kept/2-relax.stopline")

    def test_debugger_takes_a_chosen_job(self) -> None:
        self.write_script("LAUNCHER -n 1 ./relax; mkdir -p sub; cd sub; export CHOSEN=yes\n"
                          "LAUNCHER -n 3 ../relax read <<END\n7\nEND\ntouch ../went_on")
        for choice in (2, "relax read"):
            output = self.script(f"break {line('END')}; run; wait; expect print u[0] rank 0 = 7; "
                                 'expect print rank rank 2 = 2; print (char*)getenv("CHOSEN") rank 1',
                                 "--job", choice, "./job.sh")
            self.assertIn(f"debugging job 2: {LAUNCHER} -n 3 ../relax read", output)
            self.assertIn('"yes"', output)
            self.wait_until(lambda: not self.processes())
        self.assertFalse((self.folder / "went_on").exists())
        output = self.script("run", "--job", 3, "./job.sh", code=2)
        self.assertIn("relax read\nstopline: ./job.sh has ended without starting the job `3`.", output)

    def test_make_keeps_the_result_of_a_chosen_job(self) -> None:
        self.compile("small_job")
        (self.folder / "Makefile").write_text(f"result.dat:\n\t{LAUNCHER} -n 1 ./small_job 1\n")
        self.script("run; wait exited", "--job", 1, "make")
        self.wait_until(lambda: not self.processes())
        self.assertEqual((self.folder / "result.dat").read_text(), "1\n")

    def test_script_ends_with_its_chosen_job(self) -> None:
        self.write_script("trap 'echo the time limit is near' TERM HUP\nLAUNCHER -n 1 ./relax > new.txt\n"
                          "mv new.txt final.txt")
        (self.folder / "final.txt").write_text("earlier results\n")
        for wrapper in ("", "timeout 100", "setsid -w", "set -m;"):
            for verbs, code in (("quit", 0), ("shell kill $PPID", 143), ("shell kill -9 $PPID", -signal.SIGKILL)):
                with self.subTest(wrapper=wrapper, verbs=verbs):
                    self.script(verbs, "--job", 1, "bash", "-c", f"{wrapper} ./job.sh; rm final.txt", code=code)
                    self.wait_until(lambda: not self.processes())
                    self.assertEqual((self.folder / "final.txt").read_text(), "earlier results\n")

    def sweep(self, command: str, loop: str, summary: str) -> None:
        self.compile("small_job")
        self.write_script(loop)
        done = self.apart(command, "--each-job", "./job.sh")
        self.assertEqual((done.returncode, done.stdout), (0, "value 1\nvalue 2\nvalue 3\n"), done.stderr)
        self.assertIn(summary, done.stderr)

    def test_loop_keeps_its_pipe(self) -> None:
        self.sweep("check", "seq 3 | while read -r value; do LAUNCHER --stdin none -n 1 ./small_job $value; done",
                   "3 jobs checked: no findings.\n")

    def test_loop_keeps_its_file(self) -> None:
        (self.folder / "mpiexec").write_text(f'#!/bin/sh\nexec {LAUNCHER} "$@" < /dev/null\n')
        (self.folder / "mpiexec").chmod(0o755)
        self.sweep("record", "seq 3 > list; while read -r value; do $PWD/mpiexec -n 1 ./small_job $value; done < list",
                   "3 jobs recorded")

    def test_long_input_arrives(self) -> None:
        self.write_script("seq 200000 > list; cat list | LAUNCHER -n 1 cmp - list && LAUNCHER -n 1 cmp - list < list")
        self.stopline("record", "--each-job", "./job.sh")

    def test_older_libraries(self) -> None:
        """As after `module load gcc/9`. Stopline cannot start with this library, and the job must get its path."""
        (self.folder / "old").mkdir()
        self.compile_text("int unused;", "-shared", "-o", "old/libstdc++.so.6")
        self.environment["LD_BIND_NOW"] = "1"
        self.write_script("export LD_LIBRARY_PATH=$PWD/old; unset LD_BIND_NOW\n"
                          "LAUNCHER -n 1 sh -c 'echo ${LD_LIBRARY_PATH##*:}$LD_BIND_NOW; env | grep ^STOPLINE_OF; "
                          "exec ./relax well 0' 2> /dev/null")
        self.assertEqual(self.stopline("check", "--each-job", "./job.sh"),
                         f"{self.folder}/old\nstopline: 1 job checked: no findings.\n")

    def test_own_sanitizer_options(self) -> None:
        self.compile_text("int main(void) { return 0; }", "-fsanitize=address", "-o", "serial_test")
        self.write_script("ASAN_OPTIONS=detect_leaks=0 ./serial_test && echo passed")
        done = self.apart("record", "--each-job", "./job.sh")
        self.assertEqual((done.returncode, done.stdout), (0, "passed\n"), done.stderr)

    def test_job_runs_where_stopline_cannot(self) -> None:
        """The limit leaves room for a shell, and none for Qt."""
        (self.folder / "mpiexec").write_text(f'#!/bin/sh\nulimit -Sv unlimited\nexec {LAUNCHER} "$@"\n')
        (self.folder / "mpiexec").chmod(0o755)
        self.write_script("LAUNCHER -n 2 ./relax; ulimit -Sv 20000; ./mpiexec -n 2 ./relax")
        done = self.apart("check", "--each-job", "./job.sh")
        self.assertEqual((done.returncode, done.stdout), (2, STEPS * 2), done.stderr)
        self.assertIn("job 2: ./mpiexec -n 2 ./relax: not checked.\n", done.stderr)
        self.assertIn("not checked: job 2.\nstopline: 1 job checked: no findings. Some jobs were not checked.\n",
                      done.stderr)

    def test_unhandled_jobs_run(self) -> None:
        for command, before, code, text in (("record", "rmdir run.jobs", 0, "not recorded: job 1."),
                                            ("check", "export STOPLINE_LIBRARIES=$PWD", 2, "no module for this MPI"),
                                            ("check", "rm $STOPLINE_EACH_JOB/request", 2, "could not be registered")):
            self.write_script(f"{before}; LAUNCHER -n 2 ./relax")
            done = self.apart(command, "--each-job", "./job.sh")
            self.assertEqual((done.returncode, done.stdout), (code, STEPS), done.stderr)
            self.assertIn(text, done.stderr)

    def test_static_mpi_is_not_checked(self) -> None:
        self.compile_text("int PMPI_Init(void) { return 0; } int MPI_Init(void) { return PMPI_Init(); }\n"
                          "int main(void) { return MPI_Init(); }", "-o", "static_mpi")
        self.write_script("LAUNCHER -n 1 ./relax; LAUNCHER -n 1 ./static_mpi")
        self.assertIn('job 2: MPI is linked into "./static_mpi" statically',
                      self.stopline("check", "--each-job", "./job.sh", code=2))

    def test_options(self) -> None:
        for arguments, text in ((["check", "--each-job"], "--each-job needs a command"),
                                (["check", "--each-job", "-n", 2, "true"], "Leave out -n."),
                                (["check", "--each-job", "--memory", "true"], "--memory cannot be used with"),
                                (["check", "--each-job", "--suppress", "nonsense", "true"], "nonsense"),
                                (["check", "--each-job", "-o", "relax.c", "true"], "relax.c is no directory"),
                                (["record", "--each-job", "./missing"], "./missing cannot be started"),
                                (["--cli", "--job", 0, "true"], "--job needs a number from 1")):
            self.assertIn(text, self.stopline(*arguments, code=2))
        self.assertEqual(list(self.folder.glob("*.jobs")), [])


if __name__ == "__main__":
    unittest.main()
