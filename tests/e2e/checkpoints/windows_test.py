"""Going back in programs with one-sided communication."""
import os
import re
import subprocess
import unittest

from checkpoint_case import FINISH, MPI, NO_RERUN, RING, SOURCES, Case, job, line, values

WINDOWS = RING.with_name("windows")
TABLE = RING.with_name("shared_table")
FLAVORS = ("create", "allocate", "shared", "dynamic")
COARRAYS = "../../production/programs/coarray_halo.f90"


def at(marker, source="windows.c"):
    return os.path.basename(line(marker, source))


TO_END = f"break {at('LATE')}; run; wait; delete all"


def leads_to(expression, rank, marker, index):
    return (f"origin {expression} rank 0; expect where {rank} {at(marker)}; expect print step rank {rank} = 5; "
            f"expect print i rank {rank} = {index}; undo")


class Tests(Case):
    def goes_back(self, flavor, interval):
        output = self.script(f"{TO_END}; print sums[4]; print (long)cells; focus 0; break {at('STEP')} if step == 4; "
                             f"reverse-continue; print sum; print (long)cells; ranks; {FINISH}",
                             *NO_RERUN, "--checkpoint-interval", interval, *job(WINDOWS, flavor, 6))
        self.expect_true_past(output, "sums[4]")
        live, past = values(output, "(long)cells")
        self.assertEqual(past, live)
        self.assertNotIn("may differ", output)

    def runs_alone(self, *command, ranks=2):
        printed = self.stopline("record", "--data=all", "-o", "run.stopline", *job(*command, ranks=ranks))
        for rank in range(ranks):
            self.assertIn(re.search(rf"rank {rank} .*\n", printed)[0],
                          self.stopline("replay", "run.stopline", "--rank", rank))
        (self.folder / "run.stopline").unlink()

    def test_alone(self):
        for flavor in FLAVORS:
            with self.subTest(flavor):
                self.runs_alone(WINDOWS, flavor, 20, 40_000, ranks=3 if MPI == "openmpi" else 2)

    def test_checkpoint_of_a_shared_window(self):
        self.goes_back("shared", "50events")

    def test_all_flavors(self):
        for flavor in FLAVORS:
            for interval in ("50events", "100s"):
                with self.subTest(flavor=flavor, interval=interval):
                    self.goes_back(flavor, interval)

    def test_window_in_the_heap_of_mpi(self):
        self.environment["OMPI_MCA_osc"] = "^ucx,sm"
        self.goes_back("allocate", "100s")
        self.runs_alone(WINDOWS, "allocate", 20)

    def origins(self, flavor, more=""):
        return self.script("; ".join([TO_END, leads_to("cells[12]", 1, "OUTGOING", 2),
                                      leads_to("cells[25]", 1, "OUTGOING", 5), leads_to("fetched[2]", 1, "OWN", 5),
                                      more]), *NO_RERUN, "--checkpoint-interval", "50events", *job(WINDOWS, flavor, 6))

    def test_origin(self):
        output = self.origins("allocate")
        self.assertIn("sent by MPI_Put", output)
        self.assertIn("fetched by MPI_Get", output)

    def test_origin_in_other_flavors(self):
        self.assertIn("one update of the window", self.origins("create", leads_to("cells[26]", 1, "OUTGOING", 6)))
        self.origins("dynamic", leads_to("cells[24]", 1, "OUTGOING", 4))
        self.origins("shared", f"origin cells[96] rank 0; expect where 1 {at('STORE')}")

    def test_own_stores_are_not_logged(self):
        """Each rank writes 800 MB to its window."""
        output = self.script(f"{TO_END}; rollback; checkpoints 0; ranks", *NO_RERUN,
                             *job(WINDOWS, "allocate", 100, 1_000_000))
        self.assertRegex(output, r"log [\d.]+ KiB of")
        self.assertNotIn("may differ", output)

    def test_table_read_early(self):
        late, early, fill = (at(marker, "shared_table.c") for marker in ("LATE", "EARLY", "FILL"))
        self.script(f"break {late}; run; wait; delete all; origin late rank 2; operand; expect where 0 {fill}; "
                    f"expect print i rank 0 = 99; present; origin early rank 2; expect where 2 {early}; "
                    f"expect print table[99] rank 2 = 0; present; expect print table[99] rank 2 = 99; {FINISH}",
                    *NO_RERUN, *job(TABLE, ranks=3))

    def test_skipped_comparisons_are_marked(self):
        output = self.script(f"{TO_END}; rollback; ranks", "--wait", 200, *NO_RERUN, "--checkpoint-interval", "100s",
                             *job(WINDOWS, "shared", 400, 8_000_000, "idle"))
        self.assertRegex(output, "may differ.*too large to compare")

    def test_fortran(self):
        self.runs_alone(RING.with_name("windows_f"))

    def test_polling(self):
        self.runs_alone(TABLE, 40)

    def test_polling_without_calls(self):
        output = self.script(f"break {at('PRINT', 'shared_table.c')}; run; wait; -rollback; {FINISH}", *NO_RERUN,
                             "--checkpoint-interval", "100s", *job(TABLE, 40, "bare"))
        self.assertIn("may poll a shared window without MPI_Win_sync", output)

    def test_search_across_polling(self):
        output = self.script(f"break {at('PRINT', 'shared_table.c')}; run; wait; -verify all; {FINISH}", *NO_RERUN,
                             "--checkpoint-interval", "100s", *job(TABLE, 40, "bare"))
        self.assertRegex(output, r"it stays in a loop after event \d+ that it left in the live run")

    def test_coarrays(self):
        if MPI != "openmpi":
            self.skipTest("with Debian's MPICH 4.0.2 this program gives a wrong result in a plain run")
        subprocess.run(["mpifort.openmpi", "-g", "-fcoarray=lib", (SOURCES / COARRAYS).resolve(), "-lcaf_openmpi", "-o",
                        self.folder / "halo"], check=True)
        update = at("UPDATE", COARRAYS)
        output = self.script(f"break {at('GHOSTS', COARRAYS)} if step == 15; run; wait; delete all; "
                             f"origin u(0) rank 0; expect where 2 {update}; expect print i rank 2 = 1000; "
                             f"expect print step rank 2 = 14; undo; origin u(1001) rank 0; expect where 1 {update}; "
                             "expect print i rank 1 = 1; focus 1; reverse-step; rollback; ranks; present; "
                             f"{FINISH}", *NO_RERUN, "--checkpoint-interval", "100events", *job("./halo", 20, ranks=3))
        self.assertIn("result is correct after 20 steps", output)
        self.assertNotIn("may differ", output)


if __name__ == "__main__":
    unittest.main()
