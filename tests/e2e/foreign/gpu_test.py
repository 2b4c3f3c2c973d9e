"""Jobs that pass device memory to MPI, or that have a GPU context. The GPU is only imitated."""
import unittest

from foreign_case import FINISH, LIBRARY, Case, job, line

RESULTS = ["rank 0, sum 156, never forked", "rank 1, sum 150, never forked"]
USES = ("send", "receive", "persistent", "vector", "mixed", "collective", "pack", "window", "write", "read")
OFTEN = ("--checkpoint-interval", "2events")
NOT_LOGGED = "uses a GPU or other memory that the processor cannot read"
NOT_CHECKED = "The data of those messages is not checked."


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.build("liblayer.so", "gpu_layer.c", *LIBRARY)
        self.build("gpu", "gpu.c", "-llayer")

    def debug(self, *arguments):
        """Goes back from the last step to the one before, and then runs to the end."""
        output = self.script(f"break {line('gpu.c', 'STEP')} if step >= 4; run; wait; continue; wait; "
                             "expect print step rank 0 = 5; undo; expect print step rank 0 = 4; "
                             f"expect print sum rank 0 = 105; {FINISH}", *OFTEN, *job("./gpu", *arguments))
        self.assertEqual(self.results(output), RESULTS)
        self.assertEqual(output.count("Its message data is not logged"), 1, output)
        self.assertRegex(output, f"Re-executing the job .* {NOT_LOGGED}")

    def record(self, *arguments):
        output = self.stopline("record", "--data=all", "--check-data", *job("./gpu", *arguments))
        self.assertEqual(self.results(output), RESULTS)
        self.assertEqual(output.count(NOT_LOGGED), 1, output)

    def check(self, *arguments):
        output = self.stopline("check", "--deep", *job("./gpu", *arguments))
        self.assertEqual(self.results(output), RESULTS)
        self.assertNotRegex(output, "error:|warning:")

    def device_file(self, name):
        path = self.folder / "dev" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        return path

    def test_debugger(self):
        self.debug("send")

    def test_record_and_check(self):
        self.record("receive")
        self.check("send", "heap")
        output = self.stopline("record", "--check-data", *job("./gpu", "send"))
        self.assertEqual(self.results(output), RESULTS)
        self.assertEqual(output.count(NOT_CHECKED), 1, output)

    def test_every_use(self):
        for use in USES:
            with self.subTest(use):
                self.record(use)
                self.check(use)
                output = self.script("run; wait exited; output", *OFTEN, *job("./gpu", use))
                self.assertEqual(self.results(output), RESULTS)

    def test_every_kind_of_address(self):
        for where in ("outside", "heap", "reused"):
            for use in ("send", "receive", "collective"):
                with self.subTest(where=where, use=use):
                    self.record(use, where)
                    self.check(use, where)

    def test_context_with_host_buffers(self):
        self.debug("opened", self.device_file("nvidia-uvm"))

    def test_other_contexts(self):
        self.debug("mapped", self.device_file("kfd"))
        self.debug("opened", self.device_file("dri/renderD128"))

    def expect_checkpoints(self, *options):
        output = self.script(f"break {line('gpu.c', 'STEP')} if step >= 4; run; wait; continue; wait; undo; "
                             f"expect print sum rank 0 = 105; {FINISH}",
                             "--rewind", "checkpoint", *options, *OFTEN, *job("./gpu", "host"))
        self.assertEqual(self.results(output), ["rank 0, sum 156, forked", "rank 1, sum 150, forked"])
        self.assertNotIn("GPU", output)

    def test_driver_without_context(self):
        self.environment["DRIVER"] = str(self.device_file("nvidia0"))
        self.expect_checkpoints()

    def test_context_on_the_driver_of_mpi(self):
        self.environment["DRIVER"] = str(self.device_file("nvidia0"))
        self.debug("context")

    def test_override(self):
        self.environment["STOPLINE_USES_GPU"] = "1"
        self.debug("host")
        self.environment["STOPLINE_USES_GPU"] = "0"
        self.debug("send")  # device memory still counts
        del self.environment["STOPLINE_USES_GPU"]
        self.environment["DRIVER"] = str(self.device_file("kfd"))
        self.debug("host")
        self.expect_checkpoints("--env", "STOPLINE_USES_GPU=0")

    def test_similar_file_is_no_context(self):
        notes = self.device_file("nvidia/notes")
        output = self.script("run; wait exited; output", *OFTEN, *job("./gpu", "opened", notes))
        self.assertEqual(self.results(output), ["rank 0, sum 156, forked", "rank 1, sum 150, forked"])

    def test_invalid_buffer(self):
        """MPI faults as it does in a plain run, and the checkpoints still lead back from there."""
        self.build("faults", "faults.c")
        output = self.script(f"run; wait; expect state 0 SIGSEGV; expect where 0 {line('faults.c', 'BUFFER')}; "
                             "point 0 5 before; stopline past; go; expect print step = 1",
                             "--rewind", "checkpoint", "--check-data", *job("./faults", "buffer", ranks=1))
        self.assertNotRegex(output, "GPU|inside Stopline")


if __name__ == "__main__":
    unittest.main()
