"""Breakpoints whose conditions are evaluated in the rank. gdb alone would exceed every wait here by far."""
import os
import re
import signal
import subprocess
import unittest

from condition_case import ADD, BUILD, FINISH, HOT, MEANWHILE, NO_RERUN, PROGRAMS, ConditionCase, at, job

SUM = sum(range(3000000))
START = "break add_up; run; wait; delete 2; continue"


class Tests(ConditionCase):
    def let_stubs_run(self):
        """The hits in gdb before a patch take the rank far less time."""
        for _ in range(8):
            self.let_rank_0_compute()

    def test_hot_loop(self):
        for level in ("O0", "O2"):
            output = self.debug(f"break {HOT} if v[i] < 0; run; wait stopped 1; pause; wait; focus 1; where; "
                                f"print step; print i; print v[i]; focus all; {FINISH}", f"hot_c_{level}", ranks=2)
            self.assertRegex(output, rf"\[1\] .*{HOT}")
            self.assertEqual(re.findall(r"^\[1\] \S+ = (.*)", output, re.M), ["12", "765432", "-8"], output)
            self.assertEqual(output.count("total 1999986.000"), 2, output)

    def test_languages(self):
        for name, source, condition in (("cxx", "hot_loop.cpp", "u[i] < 0"), ("fortran", "hot_loop.f90", "u(i) < 0")):
            for level in ("O0", "O2"):
                output = self.debug(f"break {at('HOT', source)} if {condition}; run; wait; print i; {FINISH}",
                                    f"hot_{name}_{level}")
                self.expect_values(output, i="765432")
                self.assertIn("total 999988.000", output)

    def test_steps_and_code_show_no_patch(self):
        output = self.debug(f"break {HOT} if i % 400000 == 0; run; wait; gdb 0 x/4i $pc; continue; wait; "
                            "gdb 0 x/4i $pc; print i; step; step; print i; continue; wait; print step; print i",
                            "hot_c_O0")
        self.expect_values(output, i="800000 800001 400000", step="1")
        self.assertEqual(len(re.findall(r"<main\+\d+>:", output)), 8, output)
        self.assertNotIn("jmp", output)

    def test_the_past(self):
        """The checkpoints of the first run are forked while the patch is in place."""
        output = self.debug(
            f"break {HOT} if step == 30 && i == 5; run; wait; checkpoints; delete all; point 0 41 before; "
            f"stopline past; go; print step; break {at('UPDATE')} if step == 25 && i == 999000; continue; wait; "
            f"expect checkpoints 0 contains in the past; print step; print i; delete all; break {HOT}; continue; "
            "wait; print i; verify", "hot_c_O0 1000000 40", *NO_RERUN, "--checkpoint-interval", "4events")
        self.expect_values(output, step="19 25", i="999000 999000")
        self.assertRegex(output, "verified")

    def test_undo_by_running_again(self):
        output = self.debug(f"break {HOT} if v[i] < 0; run; wait; continue; wait; print step; undo; print step; "
                            "print i", "hot_c_O0", "--rewind", "rerun")
        self.expect_values(output, step="13 12", i="765432")

    def test_ignore_count(self):
        output = self.debug(f"break {ADD} ignore 2345678; run; wait; print i; continue; wait; print i", "awkward sum")
        self.expect_values(output, i="2345678 2345679")

    def test_ignore_count_across_pauses(self):
        pauses = f"{MEANWHILE}; pause; wait; continue; " * 5
        output = self.debug(f"break {ADD} ignore 30000000 if i % 2 == 1; {START}; {pauses}wait; print i",
                            "awkward sum 1000000000", meanwhile=self.let_rank_0_compute)
        self.expect_values(output, i="60000001")

    def test_logpoint(self):
        output = self.debug(f'log {ADD} "at {{i}}" ignore 2 if i % 500000 < 2; run; wait exited; logs', "awkward sum")
        self.assertEqual(re.findall(r"^\[0\] at (\d+)", output, re.M),
                         [str(i + j) for i in range(500000, 3000000, 500000) for j in (0, 1)], output)

    def test_threads(self):
        output = self.debug(f'log {ADD} "at {{id}} {{i}}" if i % 300000 == 299999; run; wait exited; logs; output',
                            "awkward threads")
        self.assertEqual(sorted(re.findall(r"^\[0\] at (\d \d+)", output, re.M)),
                         sorted(f"{id} {i}" for id in range(4) for i in range(299999, 3000000, 300000)), output)
        self.assertIn(f"total {4 * SUM + 6}", output)

    def test_pauses_in_threads(self):
        pauses = f"{MEANWHILE}; pause; wait; threads; continue; " * 10
        output = self.debug(f"break {ADD} if i * one < 0; {START}; {pauses}pause; wait; {FINISH}",
                            "awkward threads 400000000", meanwhile=self.let_stubs_run)
        self.assertNotIn("??", output)
        self.assertGreaterEqual(len(re.findall(r"add_up.*awkward\.c", output)), 36, output)
        self.assertIn(f"total {2 * 400000000 * 399999999 + 6}", output)

    def test_pauses_while_gdb_checks_threads(self):
        """gdb stops the other threads at each hit, with the same signal as a Pause."""
        pauses = "sleep 0.3; pause; wait; ranks; continue; " * 10
        output = self.debug(f"break {ADD} if i + $_gdb_major < 0; {START}; {pauses}sleep 0.1; delete all; "
                            "wait exited; output", "awkward threads 1000000")
        self.assertEqual(len(re.findall(r"^\[0\] paused", output, re.M)), 10, output)
        self.assertIn(f"total {2 * 1000000 * 999999 + 6}", output)

    def test_pauses_without_patches(self):
        self.environment["STOPLINE_CONDITIONS"] = "gdb"
        self.test_pauses_while_gdb_checks_threads()

    def test_pauses_in_an_attached_job(self):
        command = [str(word) for word in job(PROGRAMS / "awkward", "held", ranks=1)]
        launcher = self.enterContext(subprocess.Popen(command, env=self.environment, stdout=subprocess.PIPE, text=True))
        self.addCleanup(launcher.terminate)
        self.assertEqual(launcher.stdout.readline(), "held\n")
        pauses = "continue; sleep 0.3; pause; ranks; " * 10
        verbs = f"break {ADD} if i < 0; set var ticks = 1; {pauses}detach"
        output = subprocess.run([BUILD / "bin/stopline", "attach", "--batch", "-", str(launcher.pid)], text=True,
                                input=verbs.replace("; ", "\n"), env=self.environment, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, timeout=300).stdout
        self.assertEqual(len(re.findall(r"^\[0\] paused", output, re.M)), 10, output)
        self.assertEqual(launcher.communicate(timeout=60)[0], f"total {4 * SUM + 6}\n")

    def test_bad_pointer(self):
        output = self.debug(f"break {ADD} if *item < 0; run; wait; print i; continue; wait exited; output",
                            "awkward sum")
        self.expect_values(output, i="2000000")
        self.assertIn("its condition cannot be evaluated: Cannot access memory at address 0x8", output)
        self.assertIn(f"sum {SUM}", output)

    def test_bad_pointer_in_threads(self):
        output = self.debug(f"break {ADD} if *item < 0; run; " + "wait; print i; continue; " * 4 +
                            "wait exited; output", "awkward threads")
        self.expect_values(output, i="2000000 2000000 2000000 2000000")
        self.assertIn(f"total {4 * SUM + 6}", output)

    def test_floating_point_state(self):
        """The program traps divisions by zero, rounds upwards, and has a timer."""
        output = self.debug(f"break {ADD} if one / zero < 0 || zero / zero > i || (one / 3 == 0.3333333333333333 && "
                            "i == 2500000); run; wait; print i; continue; wait exited; output", "awkward state")
        self.expect_values(output, i="2500000")
        self.assertIn(f"sum {SUM} flags 0 errno 33 third 0x1.5555555555556p-2", output)

    def test_forked_child(self):
        output = self.debug(f"break {ADD} if id == 1 || (id == 2 && i == 2999999); run; wait; print id; {FINISH}",
                            "awkward children")
        self.expect_values(output, id="2")
        self.assertIn(f"child {7 << 8}", output)

    def test_library_is_loaded_again(self):
        output = self.debug(f"break {at('PLUGIN', 'plugin.c')} if i == 2000000; run; " +
                            "wait; print load; continue; " * 3 + "wait exited; output",
                            f"awkward reload 3000000 {PROGRAMS / 'plugin.so'}")
        self.expect_values(output, load="0 1 2")
        self.assertIn(f"plugin {SUM + 2}", output)

    def test_neighbours(self):
        """Two patches in one loop, and then a second breakpoint inside the displaced instructions."""
        output = self.debug(f"break {at('UPDATE')} if i == 600000; break {HOT} if i == 300000 || i == 601000; run; "
                            "wait; print i; continue; wait; print i; continue; wait; print i; delete 1; "
                            "gdb 0 break *($pc + 3) if i == 602000; continue; wait; print i", "hot_c_O0")
        self.expect_values(output, i="300000 600000 601000 602000")

    def test_gdb_dies(self):
        def kill_gdb():
            self.let_stubs_run()
            os.kill(next(pid for pid, name in self.processes().items() if name == "gdb"), signal.SIGKILL)

        output = self.debug(f"break {ADD} ignore 400000000; {START}; {MEANWHILE}; wait; print i; {FINISH}",
                            "awkward sum 400000009", meanwhile=kill_gdb)
        self.assertIn("has been replaced", output)
        self.expect_values(output, i="400000000")
        self.assertIn(f"sum {400000009 * 400000008 // 2}", output)

    def test_reason_for_gdb(self):
        output = self.debug(f"break {ADD} if (i >> 1) == 3000; run; wait; print i", "awkward sum", "--verbose")
        self.expect_values(output, i="6000")
        self.assertRegex(output, rf"The breakpoint at {ADD} slows rank 0 to \d+ hits per second\. gdb has to check "
                                 "each hit, because .*`>> 1")

    def test_switch(self):
        for setting, patches in (("gdb", False), ("", True)):
            self.environment["STOPLINE_CONDITIONS"] = setting
            output = self.debug(f"break {ADD} if i == 1000; run; wait; print i", "awkward sum", "--debug-log", "log")
            self.expect_values(output, i="1000")
            self.assertEqual("stopline-patches" in (self.folder / "log").read_text(), patches)


if __name__ == "__main__":
    unittest.main()
