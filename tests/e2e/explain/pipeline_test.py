"""A job fails before its post-processing. No second job or replay may perform that, and a re-execution warns."""
import contextlib
import shutil
import socket
import subprocess
import unittest

from explain_case import REFERENCE, ExplainCase, job

OLD = "last week's result\n"
HELPERS = {
    "./merge": "write to",
    "/usr/bin/python3 -Bc 'import subprocess; subprocess.run(\"echo > result.dat\", shell=True, env={})'": "write to",
    "LD_PRELOAD=libm.so.6 rm result.dat": "remove",
    "LD_PRELOAD= /usr/bin/python3 -Bc 'import os; os.fchmod(os.open(\"result.dat\", 0), 0o400)'":
        "change the attributes of"}
ANNOUNCEMENT = "Starting a second job"
COMMANDS = "If the program starts commands or contacts a server, a re-execution really does so"
RACE = ("    FILE* in", "    if (rank) MPI_Send(&u, 1, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD);\n"
        "    else for (int i = 0; i < 2; ++i)\n"
        "        MPI_Recv(&u, 1, MPI_DOUBLE, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);\n    FILE* in")


class Tests(ExplainCase):
    def prepare(self, *edits):
        self.program = self.build("inputs/pipeline.c", *edits)
        self.write("run.in", "cfl = 0.4")
        if not edits:
            self.record(self.program)
            self.write("run.in", "cfl = 1.5")
        self.result = self.folder / "result.dat"
        self.result.write_text(OLD)
        self.changed = self.result.stat().st_ctime_ns
        merge = '#include <stdio.h>\nint main(void) { return fputs("new", fopen("result.dat", "w")) < 0; }'
        subprocess.run(["gcc", "-static", "-xc", "-", "-o", self.folder / "merge"], input=merge, text=True, check=True)

    def write(self, name, text):
        (self.folder / name).write_text(text + "\n")

    def expect_old_result(self):
        self.assertEqual((self.result.read_text(), self.result.stat().st_ctime_ns), (OLD, self.changed))

    def answer(self, *arguments):
        output = self.stopline("explain", "--budget", 400, *arguments, code=1)
        self.expect_old_result()
        return output

    def expect_end(self, action, *launch):
        output = self.answer(*REFERENCE, *(launch or job(self.program)))
        self.assertEqual(output.count(ANNOUNCEMENT), 1, output)
        self.assertIn(f"the second job was ended before it could {action}", output)
        self.assertNotIn("Confirmed", output)

    def wrapper(self):
        real = shutil.which(job()[0])
        self.write("mpirun", f'#!/bin/sh\ncase $1 in --version|-V) exec {real} "$@";; esac\n'
                             f'{real} "$@" && echo new > result.dat')
        (self.folder / "mpirun").chmod(0o755)
        return "./mpirun", "-n", 2, self.program

    def test_no_job_on_a_guess(self):
        self.prepare()
        self.write("after.sh", "\n".join(HELPERS))
        self.assertNotIn("second job", self.answer(*job(self.program)))

    def test_static_helper(self):
        self.prepare()
        self.write("after.sh", "./merge")
        self.expect_end(f"write to {self.result}")

    def test_helpers_without_the_library(self):
        self.prepare()
        for command, action in list(HELPERS.items())[1:]:
            self.write("after.sh", command)
            self.expect_end(f"{action} {self.result}")

    def test_launcher_script(self):
        self.prepare()
        self.expect_end(f"write to {self.result}", *self.wrapper())

    def test_requests(self):
        self.prepare()
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
            for name in ("before", "after"):
                self.write(f"{name}.sh", f"bash -c 'echo {name} > /dev/tcp/127.0.0.1/{port}'")
            self.expect_end(f"connect to 127.0.0.1, port {port}")
            server.setblocking(False)
            requests = []
            with contextlib.suppress(BlockingIOError):
                while True:
                    with server.accept()[0] as client:
                        requests.append(client.recv(99))
        self.assertEqual(requests, [b"before\n"])

    def test_each_job_is_announced(self):
        self.prepare()
        output = self.answer(*REFERENCE, *job(self.program))
        self.assertRegex(output, f"(?s){ANNOUNCEMENT} with 1 of 1 .*{ANNOUNCEMENT} with 0 of 1 .*Lead: The symptom ")

    def test_forbidden(self):
        self.prepare()
        arguments = ("--no-second-jobs", *REFERENCE, *job(self.program))
        for output in (self.answer(*arguments), self.script("run; wait; explain within 400", *arguments)):
            self.assertIn("--no-second-jobs forbids a second job", output)
            self.assertNotIn(ANNOUNCEMENT, output)

    def test_experiment_starts_nothing(self):
        """The replay that takes the other way comes to the command."""
        self.prepare(('if (rank == 0 && access("after.sh", R_OK) == 0) system("sh after.sh");',
                      'if (rank == 1) {\nsystem(rank ? "true" : "sh after.sh");\nMPI_Barrier(MPI_COMM_WORLD); }'))
        self.write("after.sh", "\n".join(HELPERS))
        self.assertRegex(self.answer(*job(self.program)), r"(?s)Lead: .*if \(rank == 1\)")

    def test_re_execution_warns_once(self):
        self.prepare()
        output = self.script("run; wait; rollback; echo AGAIN; replay; wait; replay; wait", *self.wrapper())
        self.assertRegex(output, rf"AGAIN\n(> .*\n)*warning: A re-execution runs the script ./mpirun .* {COMMANDS}")
        self.assertEqual(output.count(COMMANDS), 1, output)

    def test_other_orders_warn(self):
        self.prepare(RACE)
        launch = job(self.program, ranks=3)
        either = "-take 0 3 1 3; -wait exited; -take 0 3 2 3; -wait exited"  # the message that came is refused
        self.assertIn(COMMANDS, self.script(f"run; wait exited; {either}", *launch))
        self.assertNotIn(COMMANDS, self.stopline("check", "--explore", 1, *launch))  # its runs are contained
        self.assertNotIn(COMMANDS, self.stopline("record", "-o", "run.stopline", *launch))
        self.assertIn(COMMANDS, self.stopline("replay", "--data=all", "-o", "full.stopline", "run.stopline"))

    def test_plain_program_gets_no_warning(self):
        self.prepare(("system(", "puts("))
        self.assertNotIn("warning", self.script("run; wait exited; replay; wait exited", *job(self.program)))


if __name__ == "__main__":
    unittest.main()
