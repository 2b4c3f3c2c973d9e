"""The supervisor of second jobs ends a command before each effect outside its store, and allows the rest."""
import os
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from explain_case import Case
from checkpoint_case import BUILD

PRELUDE = "import ctypes, fcntl, os, socket, subprocess, threading; libc = ctypes.CDLL(None, use_errno=True)\n"
READ = "os.open('real', os.O_RDONLY)"


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.store = self.folder / "store"
        self.report = self.gates / "report"
        self.store.mkdir()
        (self.folder / "store2").mkdir()
        (self.folder / "real").write_text("old\n")
        (self.store / "own").write_text("new\n")
        (self.store / "link").symlink_to("../real")
        (self.store / "dangling").symlink_to("../new")
        (self.gates / "tmp").mkdir()
        self.environment["TMPDIR"] = str(self.gates / "tmp")

    def start(self, code, *before, **options):
        return subprocess.Popen([*before, BUILD / "bin/stopline-agent", "--contain", self.store, self.report,
                                 sys.executable, "-BIS", "-c", PRELUDE + code],
                                cwd=self.folder, env=self.environment, **options)

    def files(self):
        return {one.name: (one.stat().st_ctime_ns, one.stat().st_mode, one.is_file() and one.read_bytes())
                for one in self.folder.iterdir() if one != self.store}

    def expect(self, code, report, exit_code, *before, **options):
        with self.subTest(code):
            files = self.files()
            ended = self.start(code, *before, **options).wait(120)
            self.assertEqual((self.report.read_text().replace(f"{self.folder}/", ""), ended), (report, exit_code))
            self.assertEqual(self.files(), files)
            self.assertEqual(list((self.gates / "tmp").iterdir()), [])

    def refuses(self, action, *codes):
        for code in codes:
            self.expect(code, f"was ended before it could {action}", 125)

    def test_contents(self):
        self.refuses("write to real", "open('real', 'a')", "open('store/../real', 'r+')", "open('store/link', 'w')",
                     "os.truncate('store/link', 0)", "os.open('real', os.O_RDONLY | os.O_TRUNC)",
                     f"open('/dev/fd/%d' % {READ}, 'w')", "libc.creat(b'real', 0o600)",
                     "os.open('../real', os.O_WRONLY, dir_fd=os.open('store', 0))",
                     "os.wait() if libc.syscall(56, 0x800011, 0, 0, 0, 0) else open('real', 'w')",  # CLONE_UNTRACED
                     "threading.Thread(target=open, args=('real', 'w')).start()",
                     "subprocess.run('echo > real', shell=True, env={}, start_new_session=True)")
        os.mkfifo(self.folder / "pipe")
        self.refuses("read from pipe", "os.open('pipe', os.O_NONBLOCK)")

    def test_names(self):
        self.refuses("create new", "open('store/dangling', 'w')", "os.mkdir('new/')", "os.symlink('real', 'new')",
                     "os.mkfifo('new')", "os.rename('store/own', 'new')", "socket.socket(socket.AF_UNIX).bind('new')")
        self.refuses("create store2/new", "open('store2/new', 'x')")
        self.refuses("remove real", "os.unlink('real')", "os.system('rm real')")
        self.refuses("remove store2", "os.rmdir('store2')")
        self.refuses("replace real", "os.rename('store/own', 'real')", "os.system('mv store/own real')")
        self.refuses("rename or link real", "os.rename('real', 'store/x')", "os.link('real', 'store/x')",
                     "os.system('ln -L store/link store/x')")

    def test_attributes(self):
        self.refuses("change the attributes of real", f"os.fchmod({READ}, 0o400)", "os.chmod('store/link', 0o400)",
                     "os.utime('store/link')", f"os.utime({READ})", "os.lchown('real', -1, -1)",
                     "os.system('chmod 400 real')", "os.system('chgrp $(id -g) store/link')",
                     "os.setxattr('real', 'user.a', b'b')", f"fcntl.ioctl({READ}, 0x40086602, bytes(8))")

    def test_shared_memory(self):
        with tempfile.NamedTemporaryFile(dir="/dev/shm") as foreign:
            self.refuses(f"write to {foreign.name}", f"open('{foreign.name}', 'w')")
            self.expect(f"open('{foreign.name}.own', 'w'); open('{foreign.name}.own', 'r+')", "", 0)
            self.assertFalse(Path(foreign.name + ".own").exists())
        segment = subprocess.check_output(["ipcmk", "-M", "4096"], text=True).split()[-1]
        self.addCleanup(subprocess.check_call, ["ipcrm", "-m", segment])
        self.refuses("use the shared memory of another program", f"libc.shmat({segment}, None, 0)",
                     f"libc.shmctl({segment}, 0, None)")
        self.refuses("use named System V memory", "libc.shmget(1, 4096, 0)")
        self.refuses("make system call 68, whose effects cannot be contained", "libc.msgget(1, 0)")

    def test_servers(self):
        for family, address in ((socket.AF_INET, ("127.0.0.1", 0)), (socket.AF_UNIX, f"{self.gates}/server"),
                                (socket.AF_UNIX, f"\0{self.gates}")):
            with socket.create_server(address, family=family) as server:
                peer = server.getsockname()
                name = f"127.0.0.1, port {peer[1]}" if family == socket.AF_INET else address.replace("\0", "@")
                self.refuses(f"connect to {name}", f"socket.socket({int(family)}).connect({peer!r})")
                server.setblocking(False)
                self.assertRaises(BlockingIOError, server.accept)
        with socket.socket(type=socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", 0))
            peer, client = server.getsockname(), "socket.socket(type=socket.SOCK_DGRAM)"
            self.refuses(f"connect to 127.0.0.1, port {peer[1]}", f"{client}.sendto(b'x', {peer})",
                         f"{client}.sendmsg([b'x'], [], 0, {peer})")
            self.assertRaises(BlockingIOError, server.recv, 1, socket.MSG_DONTWAIT)

    def test_other_host(self):
        """In an empty network namespace."""
        isolated = ("unshare", "--map-root-user", "--net")
        if subprocess.run([*isolated, "true"]).returncode != 0:
            self.skipTest("needs network namespaces")
        self.expect("socket.socket().connect(('192.0.2.1', 25))",
                    "was ended before it could connect to 192.0.2.1, port 25", 125, *isolated)

    def test_other_process(self):
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE, start_new_session=True) as other:
            self.refuses("act on a process outside the job", f"os.kill({other.pid}, 15)",
                         f"os.killpg({other.pid}, 15)", f"os.setpriority(os.PRIO_PROCESS, {other.pid}, 19)")
            self.assertIsNone(other.poll())

    def test_harmless_work(self):
        with (self.folder / "real").open("a") as inherited:
            self.expect(f"""
assert libc.write({inherited.fileno()}, b'x', 1) == -1
assert (libc.syscall(425, 1, None), ctypes.get_errno()) == (-1, 38)  # io_uring
subprocess.run('set -e; mkdir -p store2 store/a; cp -p real store/a; rm -f absent store/link; mktemp >/dev/null; '
               'test $(echo x >/dev/stdout) = x; test $(ulimit -Hc) = 0; sleep 600 & kill $!; setsid sleep 600 &',
               shell=True, check=True)
server = socket.create_server(('127.0.0.1', 0))
socket.create_connection(server.getsockname())
os._exit(7)""", "", 7, pass_fds=[inherited.fileno()])
        self.assertEqual((self.store / "a/real").read_text(), "old\n")

    def test_job_ends_with_its_supervisor(self):
        for number in (signal.SIGTERM, signal.SIGKILL):
            with self.start("os.system('setsid sleep 600 & echo up; wait')", stdout=subprocess.PIPE) as supervisor:
                self.wait_until(lambda: "sleep" in self.processes().values())
                supervisor.send_signal(number)
                self.wait_until(lambda: not self.processes())

    def test_host_without_the_means(self):
        for call in ("ptrace", "seccomp"):
            self.expect("open('real', 'w')",
                        f"was not started, because it cannot be contained here ({call}: Operation not permitted)",
                        124, BUILD / f"bin/without_{call}")


if __name__ == "__main__":
    unittest.main()
