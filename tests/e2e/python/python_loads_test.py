"""gdb does not stop at each installed library that a script loads, and still finds code in them."""
import shutil
import subprocess
import unittest

from python_case import SOURCES, PythonCase, with_lines


class Tests(PythonCase):
    def debug_loads(self, verbs: str, function: str, folder: str = "site-packages") -> tuple[str, int]:
        """Returns the output, and the number of gdb's stops at the five libraries."""
        paths = [self.gates / folder / f"libsolver{number}.so" for number in range(5)]
        paths[0].parent.mkdir()
        subprocess.run(["cc", "-g", "-shared", "-fPIC", SOURCES / "solver_module.c", "-o", paths[0]], check=True,
                       timeout=120)
        for path in paths[1:]:
            shutil.copy(paths[0], path)
        log = self.gates / "debug.log"
        output = self.script(with_lines(verbs), "--debug-log", log,
                             *self.job(f"late_load.py {function} {' '.join(map(str, paths))}", ranks=1))
        return output, sum("solib-event" in line and "libsolver" in line for line in log.read_text().splitlines())

    def test_breakpoint_after_quiet_loads(self) -> None:
        output, stops = self.debug_loads("break @<libraries are loaded>; run; wait; break solver_module.c:3; continue; "
                                         "wait; expect where 0 solver_module.c:3; expect print value = 14; delete all; "
                                         "continue; wait exited; output", "scale")
        self.assertIn("[0] 42\n", output)
        self.assertEqual(stops, 0)

    def test_pending_breakpoint_keeps_the_stops(self) -> None:
        _, stops = self.debug_loads("break solver_module.c:3; run; wait; expect where 0 solver_module.c:3", "scale")
        self.assertEqual(stops, 5)

    def test_crash_in_a_quiet_library(self) -> None:
        output, stops = self.debug_loads("run; wait; stack 0", "crash")
        self.assertIn("[0] crash solver_module.c:7\n", output)
        self.assertEqual(stops, 0)

    def test_own_libraries_keep_the_stops(self) -> None:
        output, stops = self.debug_loads("run; wait exited; output", "scale", folder="own")
        self.assertIn("[0] 42\n", output)
        self.assertEqual(stops, 5)


if __name__ == "__main__":
    unittest.main()
