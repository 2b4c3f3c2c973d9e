"""A wrapper reaches the definition of a plain run, and keeps no other thread waiting."""
import os
import re
import unittest
from unittest import mock

from foreign_case import FINISH, LIBRARY, MPI, Case, job, line
from checkpoint_case import BUILD, NO_RERUN

MODULE = BUILD / f"bin/libstopline-mpi-{MPI}.so"
GNU, LLVM = "libgomp.so.1", "libomp.so.5"
WAYS_TO_BLOCK = ("detach", "wait", "callback", "join", "operation", "poll")


def linked(*libraries):
    return ("-Wl,--no-as-needed", *(f"-l:{name}" for name in libraries), "-ldl", "-Wl,--as-needed")


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.environment["STOPLINE_REPORT_TIMEOUTS"] = "1"

    def expect_result(self, expected, output):
        self.assertEqual(set(self.results(output)), {expected}, output)
        self.assertNotRegex(output, "time-out|differ")

    def expect_replay(self, expected, command):
        self.expect_result(expected, self.stopline("record", "--data=all", "-o", "run.stopline", *command))
        self.expect_result(expected, self.stopline("replay", "run.stopline", "--rank", 0))

    def expect_in_all_modes(self, expected, command):
        self.expect_result(expected, self.call(*command))
        self.expect_result(expected, self.stopline("record", *command))
        self.expect_result(expected, self.stopline("record", "--last", "10s", *command))
        self.expect_result(expected, self.script(f"break main; run; wait; {FINISH}", *command))
        self.expect_replay(expected, command)

    def functions_of(self, path):
        return re.findall(r" [TWi] (\w+)@*(\S*)", self.call("nm", "-D", "--defined-only", path))

    def expect_bindings(self, libraries, *loaded_at_start):
        """Refers to each version of each wrapped function. Returns the references that have no wrapper."""
        wrapped = {name for name, _ in self.functions_of(MODULE)}
        references = sorted({(name, version) for library in libraries for name, version in
                             self.functions_of(self.call("cc", f"-print-file-name={library}").strip())
                             if name in wrapped})
        self.assertGreater(len(references), 100)
        (self.folder / "references.h").write_text("".join(f'REFERENCE(function{number}, "{name}", "{version}")\n'
                                                          for number, (name, version) in enumerate(references)))
        # GNU ld 2.46 writes a damaged symbol table for these references, so the system's toolchain links them.
        self.build("libreferences.so", "bindings.c", *LIBRARY, "-DLIBRARY", "-I.", *linked(*libraries),
                   compiler="/usr/bin/cc")
        self.build("bindings", "bindings.c", *linked(*loaded_at_start), compiler="cc")
        sections = self.call("readelf", "-SW", MODULE)
        tables = [int(number, 16) for name in ("next", "second")
                  for number in re.search(rf"stopline_{name} +\w+ +(\w+) \w+ (\w+)", sections).groups()]
        plain, traced = ([row.split() for row in self.call("env", f"LD_PRELOAD={preload}", "./bindings", *tables)
                          .splitlines()] for preload in ("", MODULE))
        self.assertEqual((len(plain), len(traced)), (len(references), len(references)))
        self.assertEqual([(one, other) for one, other in zip(plain, traced) if one[:2] != other[:2]], [])
        return [row[0] for row in traced if row[2] == "0"]

    def test_caches_are_filled_at_load(self):
        """A later dlsym would wait for the loader's lock. The library fills only the caches in their section."""
        for library in MODULE, BUILD / "bin/libstopline-checks.so":
            symbols = re.findall(r"^\w+ .{7} (\S+)\t\w+ +(.*)", self.call("objdump", "-tC", library), re.M)
            caches = [one for one in symbols if re.search(r"stopline_next\.|::nextFunction$", one[1])]
            self.assertEqual([name for section, name in caches if section != "stopline_next"], [])
            size = re.search(r"stopline_next +\w+ +\w+ \w+ (\w+)", self.call("readelf", "-SW", library))[1]
            self.assertEqual(16 * len(caches), int(size, 16))

    def test_all_versions(self):
        for start in (GNU, "libreferences.so"):
            self.assertEqual(self.expect_bindings((GNU, "libc.so.6"), start),
                             ["sched_getaffinity@GLIBC_2.3.3", "sched_setaffinity@GLIBC_2.3.3"])

    def test_all_versions_with_libomp(self):
        self.assertEqual(self.expect_bindings((LLVM,), LLVM), [])
        for runtimes in (GNU, LLVM), (LLVM, GNU):
            for start in ("libreferences.so",), runtimes, runtimes[:1], ():
                with self.subTest(runtimes=runtimes, start=start):
                    self.expect_bindings(runtimes, *start)

    def build_old_versions(self):
        self.build("old", "old_versions.c", "-pthread")
        (self.folder / "dangling").symlink_to("absent")
        (self.folder / "no_interpreter").write_text("exit 7\n")
        (self.folder / "no_interpreter").chmod(0o755)
        return "woken 1, link 1 0, allocated 0, shell 7", job("./old", ranks=1)

    def test_old_versions(self):
        self.expect_replay(*self.build_old_versions())

    def test_old_versions_in_all_modes(self):
        self.expect_in_all_modes(*self.build_old_versions())

    def test_libgomp_beside_libomp(self):
        expected = "program 50, library 51"
        for program, library in ("gcc", "clang"), ("clang", "gcc"):
            self.build("libcount.so", "two_runtimes.c", *LIBRARY, "-O2", "-fopenmp", "-DLIBRARY", "-DNAME=other",
                       compiler=library)
            with mock.patch.dict(os.environ, OMPI_CC=program, MPICH_CC=program):
                self.build("linked", "two_runtimes.c", "-O2", "-fopenmp", *linked("libcount.so"))
                self.build("loading", "two_runtimes.c", "-O2", "-fopenmp", "-ldl")
            self.expect_in_all_modes(expected, job("./linked", ranks=1))
            self.expect_in_all_modes(expected, job("./loading", "./libcount.so", ranks=1))

    def test_blocked_calls(self):
        self.build("blocked", "blocked_calls.c", "-pthread")
        self.expect_replay("total 607", job("./blocked", *WAYS_TO_BLOCK))

    def test_past_of_blocked_calls(self):
        self.build("blocked", "blocked_calls.c", "-pthread")
        visits = "".join(f"point 0 {event} before; stopline past; go; expect print total rank 0 = {total}; "
                         for event, total in ((31, 405), (27, 301), (7, 1)))
        for interval in "100s", "2events":
            output = self.script(f"break {line('blocked_calls.c', 'LATE')}; run; wait; verify all 0; "
                                 f"{visits}present; {FINISH}",
                                 *NO_RERUN, "--checkpoint-interval", interval, *job("./blocked", *WAYS_TO_BLOCK))
            self.expect_result("total 607", output)
            self.assertIn("[0] is verified between events 0 and", output)

    def test_stalled_polls(self):
        self.build("stalled", "stalled_polls.c", "-pthread")
        self.expect_replay("total 269550", job("./stalled"))

    def test_reused_request(self):
        self.build("libstall.so", "stalled_wait.c", *LIBRARY)
        self.build("reused", "reused_request.c", "-pthread", "-lstall")
        for ending in "wait", "test", "free":
            with self.subTest(ending):
                self.expect_replay("11 22 33", job("./reused", ending, ranks=1))

    def test_errors_with_threads(self):
        self.build("errors", "threaded_errors.c")
        for options in (), ("--data=all",), ("--checks",):
            self.expect_result("returned 4, handled 1", self.stopline("record", *options, *job("./errors", ranks=1)))
        output = self.script(f"run; wait; expect where 0 {line('threaded_errors.c', 'FATAL')}; ranks",
                             *job("./errors", "fatal", ranks=1))
        self.assertIn("MPI_ERR_RANK", output)

    def test_report_of_a_timeout(self):
        self.build("waiting", "waiting_team.c", "-fopenmp")
        self.assertIn("stopline: time-out while waiting for a serial thread\n",
                      self.stopline("record", "--serial-threads", *job("./waiting", ranks=1)))


if __name__ == "__main__":
    unittest.main()
