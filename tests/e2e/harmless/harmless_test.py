"""Stopline's own faults, signals and leftovers, on one host."""
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "checkpoints"))
from checkpoint_case import BUILD, STOPLINE, Case, job  # noqa: E402

SOURCES = Path(__file__).resolve().parent / "programs"
UNTIL_TOLD = BUILD / "tests/e2e/harmless/until_told"
REPLACES = UNTIL_TOLD.with_name("replaces")
RESTART_BYTES = 9 << 20


class Tests(Case):
    def start(self, *arguments: object, wrapper: tuple[str, ...] = ()) -> subprocess.Popen[bytes]:
        with open(self.gates / "printed", "w") as printed:
            process = subprocess.Popen([*wrapper, STOPLINE, "record", "--last", "1s", *map(str, arguments)],
                                       cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=printed,
                                       stderr=printed, start_new_session=True)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.wait_until(lambda: "ready" in self.printed())
        return process

    def printed(self) -> str:
        return (self.gates / "printed").read_text()

    def named(self, name: str) -> list[int]:
        return sorted(pid for pid, its in self.processes().items() if its == name)

    def test_allocating_dlsym(self) -> None:
        subprocess.run(["gcc", "-O2", "-fno-builtin", "-shared", "-fPIC", SOURCES / "allocating_dlsym.c", "-ldl",
                        "-o", self.gates / "dlsym.so"], check=True, timeout=120)
        module, checks = (STOPLINE.with_name(f"libstopline-{name}.so") for name in ("mpi-openmpi", "checks"))
        for libraries in ([module], [checks], [module, checks], [checks, module]):
            for function in ("calloc", "malloc", "realloc", "posix_memalign", "aligned_alloc", "memalign"):
                preload = ":".join(map(str, [*libraries, self.gates / "dlsym.so"]))
                done = subprocess.run(["sh", "-c", "echo runs"], capture_output=True, text=True, timeout=60,
                                      cwd=self.gates, env={"LD_PRELOAD": preload, "DLSYM_ALLOCATES": function})
                self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "runs\n", ""), (function, preload))

    def test_doctor_tries_the_libraries(self) -> None:
        for library in STOPLINE.parent.glob("libstopline-*.so"):
            (self.gates / library.name).symlink_to(library)
        checks = self.gates / "libstopline-checks.so"
        self.environment["STOPLINE_LIBRARIES"] = str(self.gates)
        checks.unlink()
        subprocess.run(["gcc", "-shared", "-fPIC", "-xc", "-", "-o", checks], check=True, timeout=120, text=True,
                       input="__attribute__((constructor)) static void fail(void) { *(volatile int*)0 = 1; }")
        self.assertRegex(self.stopline("doctor", code=1),
                         "problem +preloading: .*openmpi.so and .*checks.so preloaded: it was killed by SIGSEGV")
        checks.write_text("no library")
        self.assertRegex(self.stopline("doctor", code=1), "problem +preloading: .*cannot be preloaded")

    def derail(self, pid: int, address: str) -> None:
        subprocess.run(["gdb", "-nx", "-batch", "-readnever", "-iex", "set auto-solib-add off", "-p", str(pid), "-ex",
                        "sharedlibrary /libc[.]", "-ex", "set $orig_rax = -1", "-ex", f"set $pc = {address}", "-ex",
                        "set $sp = ((long)$sp & -256) - 264"], check=True, capture_output=True, timeout=120)

    def break_agent(self, address: str, cause: str) -> None:
        self.derail(self.named("stopline-agent")[0], address)
        self.wait_until(lambda: f"ends here, because its agent has failed ({cause}). The job goes on" in self.printed())

    def test_agent_crashes(self) -> None:
        process = self.start(*job(UNTIL_TOLD))
        self.break_agent("0", "Segmentation fault")
        (self.folder / "end").touch()
        self.assertEqual(process.wait(60), 0, self.printed())
        self.assertIn("done\n", self.printed())
        self.assertRegex(self.stopline("info", "run.stopline", code=None), "it lacks the end of rank [01]")

    def test_agent_aborts(self) -> None:
        """As after an assertion. The rank does not wait in MPI_Abort, and the launcher gets its code."""
        process = self.start(*job(UNTIL_TOLD, "abort", ranks=1))
        self.break_agent("&abort", "Aborted")
        (self.folder / "end").touch()
        self.assertEqual(process.wait(60), 7, self.printed())

    def test_failed_agent_ends_with_the_recorder(self) -> None:
        process = self.start(*job(UNTIL_TOLD, ranks=1))
        self.break_agent("0", "Segmentation fault")
        process.kill()
        self.wait_until(lambda: not self.processes())

    def test_recorder_aborts(self) -> None:
        process = self.start(*job(UNTIL_TOLD, "abort"))
        self.derail(process.pid, "&abort")
        self.wait_until(lambda: "Stopline has failed (Aborted). The job goes on unrecorded" in self.printed())
        (self.folder / "end").touch()
        self.assertEqual(process.wait(60), 7, self.printed())
        self.assertRegex(self.printed(), r"\d+ steps\n")

    def test_timeout(self) -> None:
        """It sends SIGTERM to its child and again to the group, and then SIGCONT. SIGALRM is its timer."""
        self.environment["MB"] = "50"
        process = self.start(*job(UNTIL_TOLD), wrapper=("timeout", "600"))
        process.send_signal(signal.SIGALRM)
        self.assertEqual(process.wait(60), 124)
        self.assertRegex(self.printed(), r"(?s)got signal 15 .*Saved ranks 0[,-]1 ")
        self.assertNotRegex(self.printed(), "Saving has stopped|not saved|saved only")

    def test_time_limit_of_large_ranks(self) -> None:
        """Small ranks would be saved 10 s before this limit. Two images of each of these need 12 s at 100 MB/s."""
        self.environment.update(MB="290", SLURM_JOB_END_TIME=str(int(time.time()) + 40))
        process = self.start("--checkpoint-memory", "4G", *job(UNTIL_TOLD))
        self.wait_until(lambda: "Saved ranks" in self.printed())
        (self.folder / "end").touch()
        self.assertEqual(process.wait(60), 0)
        self.assertIn(int(re.findall(r"time limit is in (\d+) s", self.printed())[0]), range(17, 21))

    def replace_restart(self, *options: str, code: int = 0) -> str:
        (self.folder / "restart").write_bytes(b"A" * RESTART_BYTES)
        output = self.stopline("record", "--last", "1s", *options, *job(REPLACES, code, ranks=1), code=code)
        self.assertEqual((self.folder / "restart").read_bytes(), b"B" + b"A" * (RESTART_BYTES - 1))
        return output

    def test_originals(self) -> None:
        self.assertRegex(self.replace_restart(), r"run.stopline.files keeps the earlier contents of 1 file that the "
                                                 r"job has replaced \(9 MiB\).*--discard-originals")
        kept = self.folder / "run.stopline.files"
        self.assertEqual([path.read_bytes() for path in kept.iterdir()], [b"A" * RESTART_BYTES])
        for name in ("notes", "input.original"):
            (kept / name).write_text("the user's")
        self.assertEqual(self.replace_restart("--discard-originals"), "")
        self.assertEqual({path.name: path.read_text() for path in kept.iterdir()},
                         {"notes": "the user's", "input.original": "the user's"})

    def test_discarded_originals(self) -> None:
        """Another name of the old file stays, and a failed job keeps its originals."""
        self.assertIn("keeps the earlier contents of 1 file", self.replace_restart("--discard-originals", code=3))
        shutil.move(next((self.folder / "run.stopline.files").iterdir()), self.folder / "backup")
        os.link(self.folder / "backup", self.folder / "run.stopline.files" / f"{'0' * 32}.original")
        (self.folder / "run.stopline").unlink()  # a failure would be kept
        self.assertEqual(self.replace_restart("--discard-originals"), "")
        self.assertEqual(sorted(os.listdir(self.folder)), ["backup", "restart", "run.stopline"])
        self.assertEqual((self.folder / "backup").read_bytes(), b"A" * RESTART_BYTES)


unittest.main()
