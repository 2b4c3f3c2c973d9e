"""Libraries, mappings, requests and Fortran attributes: the past has the values of the live run."""
import subprocess
import unittest

from outside_case import FROM_MIDDLE, FROM_START, NO_RERUN, OutsideCase, job, values


def go_before(event: int) -> str:
    return f"point 0 {event} before; stopline past; go; expect checkpoints 0 contains in the past"


class Tests(OutsideCase):
    def exact_digest(self, kind: str, digest: int, **options: object) -> None:
        self.assertEqual(values(self.expect_exact_past(kind, **options), "digest")[0], str(digest))

    def test_deleted_library(self) -> None:
        self.build("generated.c")
        self.exact_digest("deleted", 409770)

    def test_deleted_library_alone(self) -> None:
        self.build("generated.c", "-O3")
        self.expect_same_alone(self.record("deleted"))

    def test_library_that_was_missing(self) -> None:
        self.build("generated.c", "-O3")
        self.exact_digest("cached", 440346)

    def test_library_that_was_missing_alone(self) -> None:
        self.build("generated.c")
        self.expect_same_alone(self.record("cached"))

    def test_overwritten_library(self) -> None:
        self.build("generated.c")
        self.exact_digest("overwritten", 409770)
        self.expect_same_alone(self.record("overwritten"))

    def test_library_overwritten_under_a_checkpoint(self) -> None:
        self.build("generated.c")
        output = self.script(f"{self.to_end()}; {go_before(9)}; expect print digest rank 0 = 700; ranks", *NO_RERUN,
                             "--checkpoint-interval", "4events", *job("./program", "overwritten"))
        self.assertNotIn("may differ", output)

    def install_libraries(self) -> None:
        """other.so has the size and the mtime of libinner.so, and neither has a build id."""
        self.build("installed.c", f"-Wl,-rpath,{self.folder}/lib")
        subprocess.run("""set -e; mkdir lib; cd lib; link='cc -shared -Wl,--build-id=none,--no-as-needed -x c -'
            echo 'int inner = 1;' | $link -o libinner.so
            echo 'int inner = 2;' | $link -o ../other.so
            echo 'int outer = 40;' | $link -o libouter.so -L. -linner -Wl,-rpath,"$PWD"
            ln -s libinner.so libalias.so
            touch -r libinner.so ../other.so""", shell=True, cwd=self.folder, check=True, timeout=60)

    def test_library_with_a_new_link_or_mode(self) -> None:
        self.install_libraries()
        for i, options in enumerate((FROM_START, FROM_MIDDLE)):
            self.exact_digest("", 41, options=options, shown=("digest",),
                              shell=f"chmod 700 lib/libouter.so && ln lib/libinner.so link{i}")
        self.assertEqual((self.folder / "lib/libinner.so").stat().st_nlink, 3)

    def test_library_changed_with_its_size_and_date(self) -> None:
        self.install_libraries()
        change = "dd if=other.so of=lib/libinner.so conv=notrunc && touch -r other.so lib/libinner.so"
        output = self.script(f"{self.to_end()}; gdb 0 shell {change} && ln lib/libinner.so link; rollback; ranks",
                             *NO_RERUN, *FROM_START, *job("./program", ranks=1))
        self.assertRegex(output, "may differ .* reads .*/libinner.so, which has changed since")

    def reads_table(self, kind: str, *options: str) -> None:
        """Event 37 begins the second barrier of step 8."""
        self.build("shared.c", *options)
        for interval in (FROM_START, FROM_MIDDLE):
            output = self.script(f"{self.to_end()}; {go_before(37)}; expect print step rank 0 = 8; "
                                 "expect print seen rank 0 = 800; ranks", *NO_RERUN, *interval, *job("./program", kind))
            self.assertNotIn("[0] may differ", output)
            self.assertNotRegex(output, r"Rank 0 may differ")

    def test_shared_memory(self) -> None:
        self.reads_table("memory")

    def test_shared_memory_alone(self) -> None:
        self.build("shared.c", "-O3")
        self.expect_same_alone(self.record("memory"))

    def test_shared_file(self) -> None:
        self.reads_table("file", "-O3")

    def test_shared_memory_without_an_ordering_call(self) -> None:
        self.build("shared.c")
        self.script(f"{self.to_end()}; rollback; expect print seen rank 0 = 1200; "
                    "expect ranks contains shared memory that another process has changed between two MPI calls",
                    *NO_RERUN, *FROM_START, *job("./program", "child"))

    def test_shared_memory_that_is_not_kept(self) -> None:
        self.build("shared.c")
        output = self.script(f"{self.to_end()}; point 0 37 before; -go alone; expect print step rank 0 = 13",
                             *NO_RERUN, *FROM_MIDDLE, *job("./program", "sysv"))
        self.assertIn("rank 0 uses shared memory that a checkpoint does not keep", output)

    def test_mapping_with_changed_protection(self) -> None:
        self.build("shared.c")
        for interval in (FROM_START, FROM_MIDDLE):
            self.expect_exact_past("private", options=interval)

    def test_freed_receive(self) -> None:
        self.build("requests.c", "-O3")
        self.exact_digest("freed", 10093, then=f"{go_before(7)}; expect print digest rank 0 = 2000; present")
        self.expect_same_alone(self.record("freed"))

    def test_absolute_addresses(self) -> None:
        self.build("requests.c", "-O3")
        recorded = self.record("addresses")
        self.assertIn("digest 10063\n", recorded)
        self.expect_same_alone(recorded)

    def test_differences_of_addresses(self) -> None:
        self.build("requests.c", "-O3")
        recorded = self.record("distances")
        self.assertIn("digest 10063\n", recorded)
        self.expect_same_alone(recorded)
        output = self.script("run; wait exited; check-memory", *job("./program", "distances"))
        self.assertIn("has covered the whole history of ranks 0,1", output)

    def test_padding_in_a_message(self) -> None:
        self.build("requests.c", "-O2", "-Wl,-z,now")
        self.exact_digest("padding", 10015)
        output = self.script(f"{self.to_end()}; rollback; ranks", *NO_RERUN, *FROM_START,
                             *job("./program", "padding", "by_chance"))
        self.assertIn("since event 14: it sends other data in MPI_Sendrecv than it did live", output)

    def test_further_random_bytes(self) -> None:
        self.build("requests.c")
        self.record("plain")
        self.environment["UNSEEDED"] = "1"
        alone = self.stopline("replay", "run.stopline", "--rank", 0)
        self.assertIn("digest 10000\n", alone)
        self.assertIn("since event 14: it asks for random bytes more often than it did live", alone)

    def test_generalized_request(self) -> None:
        self.build("requests.c")
        self.exact_digest("generalized", 10033, then=f"{go_before(7)}; expect print digest rank 0 = 2000; present")

    def test_history_before_the_end_of_the_log(self) -> None:
        self.build("requests.c")
        output = self.script(f"""{self.to_end()}; -rollback; expect print step rank 0 = 10; {go_before(7)}
            expect print digest rank 0 = 2000; present; expect print digest rank 0 = 10000
            continue; wait exited; {go_before(9)}; expect print digest rank 0 = 3000""",
                             *NO_RERUN, *FROM_START, *job("./program", "representation"))
        self.assertRegex(output, "not every rank is at its place: rank 0 uses .*a data representation")

    def test_stack_bounds_after_the_exit(self) -> None:
        self.build("requests.c")
        output = self.script(f"run; wait exited; {go_before(19)}; expect print digest rank 0 = 8001; ranks",
                             *NO_RERUN, *FROM_START, *job("./program", "stack"))
        self.assertNotIn("may differ", output)

    def test_job_that_would_depart(self) -> None:
        self.build("requests.c")
        output = self.script(f"{self.to_end()}; -rollback; expect print step = 10; expect checkpoints 0 contains "
                             "in the present; continue; wait exited", *FROM_START, *job("./program", "chance"))
        self.assertRegex(output, "expected to depart, because a replay has shown .* kill the job first")
        self.assertNotIn("Re-executing", output)

    def test_finish_in_a_stripped_program(self) -> None:
        self.build("requests.c", "-s")
        output = self.script(f"run; wait exited; {go_before(7)}; reverse-finish", *NO_RERUN,
                             *job("./program", "plain", ranks=1), code=1)
        self.assertIn("rank 0 is in code without line information", output)

    def fortran_attributes(self, *options: str) -> None:
        self.build("attributes.F90", *options)
        output = self.expect_exact_past(shown=("digest",))
        self.assertEqual(values(output, "digest")[0], "9144")
        self.expect_same_alone(self.record())

    def test_fortran_attributes(self) -> None:
        self.fortran_attributes()

    def test_fortran_2008_attributes(self) -> None:
        self.fortran_attributes("-DF08", "-O3")


if __name__ == "__main__":
    unittest.main()
