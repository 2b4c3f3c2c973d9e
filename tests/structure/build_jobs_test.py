"""The build scripts start no more compilers than the memory allows."""
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "app/build_jobs"
GIB = 1 << 30


def jobs(available_gib, cgroup="", files=None, **variables):
    """On a host with 128 processors."""
    contents = {"proc/meminfo": f"MemTotal: 999999999 kB\nMemAvailable: {available_gib << 20} kB",
                "proc/self/cgroup": cgroup, "nproc": "#!/bin/sh\necho ${OMP_NUM_THREADS:-128}",
                **{"sys/fs/cgroup/" + name: text for name, text in (files or {}).items()}}
    with tempfile.TemporaryDirectory() as root:
        for name, text in contents.items():
            Path(root, name).parent.mkdir(parents=True, exist_ok=True)
            Path(root, name).write_text(f"{text}\n")
        Path(root, "nproc").chmod(0o755)
        environment = {"PATH": f"{root}:{os.environ['PATH']}", **variables}
        return int(subprocess.check_output([SCRIPT, root], env=environment, timeout=60))


class Tests(unittest.TestCase):
    def test_host(self):
        self.assertEqual([jobs(500), jobs(14), jobs(1)], [128, 7, 1])

    def test_variables(self):
        self.assertEqual(jobs(1, CMAKE_BUILD_PARALLEL_LEVEL="7"), 7)
        self.assertEqual(jobs(500, OMP_NUM_THREADS="1"), 128)

    def test_limit_of_an_ancestor(self):
        for name in ("memory.max", "memory.high"):
            files = {f"user/login/{name}": "max", f"user/{name}": 8 * GIB,
                     "user/memory.stat": f"anon {2 * GIB}\nfile {6 * GIB}"}
            self.assertEqual(jobs(500, "0::/user/login", files), 3)

    def test_container(self):
        self.assertEqual(jobs(500, "0::/", {"memory.max": 5 * GIB}), 2)

    def test_first_version_of_cgroups(self):
        files = {"memory/memory.limit_in_bytes": 9223372036854771712, "memory/job/memory.limit_in_bytes": 6 * GIB,
                 "memory/job/memory.stat": f"rss 0\ntotal_rss {GIB}"}
        self.assertEqual(jobs(500, "5:cpu:/\n4:memory:/job", files), 2)


if __name__ == "__main__":
    unittest.main()
