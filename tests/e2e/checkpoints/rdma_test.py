"""Ranks with registered memory get their checkpoints from a shadow. RDMA is only imitated."""
import subprocess
import unittest

from checkpoint_case import FINISH, NO_RERUN, RING, SOURCES, Case, job, line

REGISTERED = RING.with_name("registered")
TO_END = f"break {line('LATE', 'registered.c')}; run; wait; delete all"


class Tests(Case):
    def setUp(self):
        super().setUp()
        for name in ("infiniband", "class/infiniband_verbs"):
            (self.folder / name).mkdir(parents=True)
            (self.folder / name / "uverbs0").touch()
        subprocess.run(["cc", "-shared", "-fPIC", "-Wl,-soname,libibverbs.so.1", SOURCES / "fake_verbs.c", "-o",
                        self.folder / "libibverbs.so.1"], check=True)
        self.environment["OMPI_MCA_mca_base_component_show_load_errors"] = "0"

    def goes_back(self, kind, checkpoints):
        output = self.script(f"{TO_END}; expect checkpoints 0 contains {checkpoints} within 20; print sums[45]; "
                             f"origin buffer[0] rank 0; expect where 1 {line('FILL', 'registered.c')}; present; "
                             "point 0 93 before; stopline past; go; expect print step rank 0 = 45; print sum rank 0; "
                             f"checkpoints 0; undo; expect print step = 50; {FINISH}",
                             *NO_RERUN, "--checkpoint-interval", "20events",
                             *job(REGISTERED, 50, kind))
        self.expect_true_past(output, "sums[45]")
        return output

    def test_no_copy_on_fork(self):
        output = self.goes_back("verbs", "40 60 80")
        self.assertIn("rank 0 was never forked", output)
        self.assertIn("from a shadow, because the rank has registered memory", output)

    def test_memory_excluded_from_forks(self):
        output = self.goes_back("dontfork", "42 62 82")
        self.assertIn("rank 0 was never forked", output)
        self.assertIn("MADV_DONTFORK", output)

    def test_copy_on_fork(self):
        self.environment["COPY_ON_FORK"] = "1"
        output = self.goes_back("verbs", "42 62 82")
        self.assertIn("rank 0 was forked", output)
        self.assertNotIn("shadow", output)

    def test_shadow_keeps_up_with_a_full_log(self):
        output = self.script(f"{TO_END}; print sums[999]; rollback; print sum rank 0; {FINISH}", *NO_RERUN,
                             "--log-size", "32M", *job(REGISTERED, 1000, "verbs"))
        self.expect_true_past(output, "sums[999]")
        self.assertIn("rank 0 was never forked", output)

    def test_doctor(self):
        self.environment.update(SYSFS_PATH=str(self.folder), LD_LIBRARY_PATH=str(self.folder))
        self.assertRegex(self.stopline("doctor"), r"warning +checkpoints.* shadow")
        self.environment["COPY_ON_FORK"] = "1"
        self.assertRegex(self.stopline("doctor"), r"ok +checkpoints.*copy-on-fork")


if __name__ == "__main__":
    unittest.main()
