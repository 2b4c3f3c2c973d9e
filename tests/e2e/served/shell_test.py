"""`stopline serve`, `do`, `runs` and `join`."""
import contextlib
import json
import os
import pty
import re
import select
import shutil
import signal
import socket
import subprocess
import unittest

from served_case import BUILT, PATIENCE, STOPLINE, ServedCase, faults, job, line

NOBODY = 65534


class Terminal:
    def __init__(self, case, *arguments):
        self.case, self.unread = case, b""
        self.master, slave = pty.openpty()
        self.process = subprocess.Popen(["setsid", "--ctty", STOPLINE, *arguments], stdin=slave, stdout=slave,
                                        stderr=slave, cwd=case.folder, env=dict(case.environment, TERM="dumb"))
        os.close(slave)
        case.addCleanup(self.process.kill)

    def type(self, keys, *expected):
        os.write(self.master, keys.encode())
        for text in map(str.encode, expected):
            while text not in self.unread:
                self.case.assertTrue(select.select([self.master], [], [], 60)[0], (text, self.unread))
                self.unread += os.read(self.master, 4096)
            self.unread = self.unread.partition(text)[2]


class Tests(ServedCase):
    def connect(self):
        client = socket.socket(socket.AF_UNIX)
        self.addCleanup(client.close)
        client.settimeout(PATIENCE)
        client.connect(str(self.runs / "faults.socket"))
        return client

    def refusal(self, client, request):
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            client.sendall(request)
        event = json.loads(client.recv(4096))
        self.assertEqual(event["kind"], "refused")
        return event["text"]

    def server_pid(self):
        return int(re.search(r"pid (\d+)", self.call("runs")[0])[1])

    def expect_rescue(self, number, cause):
        self.environment.update(XDG_CONFIG_HOME=str(self.gates), XDG_STATE_HOME=str(self.gates))
        self.call("serve", *faults("hang"))
        self.do("run", "findings wait")
        os.kill(self.server_pid(), number)
        self.wait_until(lambda: not self.processes())
        note = self.call("runs")[1]
        self.assertRegex(note, rf"{cause} on .* while you debugged faults\. The run is saved\. ")
        self.call("serve", re.search(r"stopline serve '(.*)'", note)[1])
        self.assertIn("[1] slot = -3", self.do("print slot rank 1")[0])

    def test_terminated(self):
        self.expect_rescue(signal.SIGTERM, "Stopline was terminated")

    def test_hung_up(self):
        self.expect_rescue(signal.SIGHUP, "The connection was lost")

    def test_deleted_socket(self):
        self.call("serve", *faults())
        self.do("break main")
        for delete in ((self.runs / "faults.socket").unlink, lambda: shutil.rmtree(self.runs)):
            delete()
            self.wait_until(lambda: "faults: pid" in self.call("runs", code=None)[0])
            self.assertIn("main", self.do("breakpoints")[0])
        self.assertIn("already served", self.call("serve", "--name", "faults", *faults(), code=2)[1])

    def test_hang(self):
        self.assertIn("no live job and no client for 3600 s", self.call("serve", *faults("hang"))[0])
        answer = "".join(self.do("run", "findings wait"))
        self.assertIn(f"rank 1 waits in MPI_Recv ({line('HANG')}) for rank 0", answer)
        self.assertNotIn("greetings", answer)
        self.do("wait within 0.1", code=3)
        waiting = self.start("do", "wait", "where 1")
        self.await_request("wait")
        self.do("pause")
        self.assertEqual(self.finish(waiting)[0], f"> wait\n> where 1\n[1] {line('HANG')} main\n")
        self.assertIn("needs the user's consent", self.do("replay", code=1)[1])
        self.assertEqual(self.do("print slot rank 1")[0], "[1] slot = -3\n")
        self.assertEqual(self.data("print sum")["trust"]["state"], "verified")
        self.assertEqual(self.do("output 1")[0], "[1] greetings from rank 1\n")
        self.do("quit 7", code=7)
        self.assertIn("no run is served", self.do("ranks", code=2)[1])

    def test_crash(self):
        self.call("serve", *faults("crash"))
        self.assertIn(f"{line('CRASH')}: error: Rank 1", self.do("run", "findings wait")[0])
        clients = [self.start("do", "origin slot rank 1", "present") for _ in range(2)]
        for client in clients:
            self.assertIn(f"[0] {line('FAULT')}  -3  assigned to slot", self.finish(client)[0])

    def test_wrong_number(self):
        self.call("serve", "--run", *faults())
        self.do("wait exited")
        visits = self.data(f"values slot at {line('ADD')} rank 1")["visits"][0]["values"]
        self.assertEqual([visit["value"] for visit in visits], ["1", "0", "-3"])
        self.do("goto-output sum")
        self.assertIn(f"[1] {line('ADD')}  -2  assigned to sum", self.do("origin sum rank 1")[0])

    def test_two_clients(self):
        self.call("serve", *faults())
        killed = self.start("do", self.gate(), "echo later")
        number = self.await_request("shell")
        self.assertEqual(self.do("break main")[0], "breakpoint 1\n")
        killed.kill()
        self.finish(killed, -signal.SIGKILL)
        self.open_gate()
        self.assertRegex(self.do("--answer", number)[0], r"gate\nopened\n> echo later\nlater\n$")

        slow = json.loads(self.do("--json", "--wait", 1, "sleep 3000", "delete", code=3)[0])
        self.do("--cancel", slow["request"])
        self.assertEqual(json.loads(self.do("--answer", slow["request"], code=1)[0])["error"]["code"], "cancelled")
        self.assertEqual(len(self.data("breakpoints")["breakpoints"]), 1)

        waiting = self.start("do", "sleep 3000")
        self.await_request("sleep")
        self.do("quit")
        self.assertEqual(self.finish(waiting, 1)[1], "sleep 3000: cancelled\n")

    def test_long_answer(self):
        self.call("serve", *faults())
        whole = "".join(f"{number}\n" for number in range(1, 3001))
        first, note = self.do("shell seq 3000")
        self.assertIn("Page 1 of 3; the answer has 3000 lines. `stopline do --name faults --answer 2 --page 2`", note)
        self.assertEqual(first + "".join(self.do("--answer", 2, "--page", page)[0] for page in (2, 3)), whole)
        self.assertEqual(self.do("--answer", 2, "--all"), (whole, ""))
        self.do("--answer", 2, "--page", 4, code=2)
        self.assertEqual(json.loads(self.do("--json", "shell seq 3000")[0])["text"], whole.split())
        self.assertEqual([self.do("--page", page, "echo " + "€" * 3000)[0] for page in (1, 2)],
                         ["€" * 1999 + "\n", "€" * 1001 + "\n"])

    def test_names(self):
        self.call("serve", *faults())
        os.kill(self.server_pid(), signal.SIGKILL)
        self.wait_until(lambda: not self.processes())
        for _ in range(2):
            self.call("serve", *faults())
        self.assertIn("missing.stopline", self.call("serve", "missing.stopline", code=1)[1])
        self.assertEqual(re.findall(r"^(\S+): pid", self.call("runs")[0], re.M), ["faults", "faults-2"])
        self.assertIn("faults, faults-2", self.do("ranks", code=2)[1])
        self.assertEqual(self.do("--name", "faults-2", "ranks")[0], "no job\n")
        self.assertIn("already served", self.call("serve", "--name", "faults", *faults(), code=2)[1])
        self.assertIn("cannot name a run", self.call("serve", "--name", "../x", *faults(), code=2)[1])

    def test_bad_requests(self):
        self.call("serve", *faults())
        self.connect().sendall(b'{"kind":')
        for request, reason in ((b"run\n", "not a JSON object"), (b"[" * 100_000 + b"\n", "not a JSON object"),
                                (b'{"kind":"perform","readOnly":1}\n', "`readOnly`"),
                                (b'{"kind":"perform","verbs":[1]}\n', "`verbs`"),
                                (b'{"kind":"follow","number":99}\n', "request 99 is not kept"),
                                (b"x" * (3 << 20), "longer than 1048576 bytes")):
            self.assertIn(reason, self.refusal(self.connect(), request))
        self.assertEqual(self.do("echo first", "frobnicate", code=2)[0], "")
        self.assertEqual(self.do("continue", "echo never", code=1)[0], "> continue\n")
        self.assertIn("\nstill\n", self.do("--", "-continue", "echo still")[0])

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_another_user(self):
        def connect_as_nobody():
            os.seteuid(NOBODY)
            try:
                return self.connect()
            finally:
                os.seteuid(0)

        self.call("serve", *faults())
        self.gates.chmod(0o755)
        self.assertRaises(PermissionError, connect_as_nobody)
        try:
            self.runs.chmod(0o755)
            (self.runs / "faults.socket").chmod(0o777)
            self.assertEqual(self.refusal(connect_as_nobody(), b'{"kind":"perform","verbs":["quit"]}\n'),
                             "the run belongs to another user")
            self.assertIn("mode 700", self.do("ranks", code=2)[1])
        finally:
            self.runs.chmod(0o700)
        self.assertEqual(self.do("ranks")[0], "no job\n")

    def test_failed_launch(self):
        for command in (("-n", 2, "./missing"), ("--launcher", "./missing", "true")):
            self.call("serve", *command)
            self.assertIn("missing", self.do("run", code=1)[1])
            self.do("breakpoints", "quit")

    def test_rebuilt_program(self):
        program = shutil.copy(BUILT / "faults", self.gates)
        self.stop_at(line("END"), job(program))
        os.unlink(program)
        shutil.copy(BUILT / "effects", program)
        self.assertIn("no rank has been started", self.do("--yes", "replay", code=1)[1])
        self.assertIn("[0] 1 calls, 5\n", self.do("delete", "restart", "wait exited", "output")[0])

    def test_actions_at_stops(self):
        self.call("serve", *faults())
        self.do(f"break {line('ADD')}", "commands", "print slot", "continue", "end", f"break {line('END')}")
        self.assertEqual(re.findall(r"^\[1\] (.*)", self.do("display sum", "run", "wait")[0], re.M),
                         ["slot = 1", "slot = 0", "slot = -3", "1: sum = -2"])

    def test_idle(self):
        self.call("serve", "--idle", 2, *faults())
        self.do(f"break {line('END')}", "run", "wait")
        self.assertEqual(self.refusal(self.connect(), b"{"), "no complete request has come within 5 s")
        self.call("serve", "--foreground", "--idle", 4, *faults())  # the first run is idle for longer than its limit
        self.do("continue", "wait exited")
        self.wait_until(lambda: not self.processes())
        self.assertIn("quitting after 2 s", (self.runs / "faults.log").read_text())

    def test_flight_recording(self):
        self.call("record", "--last", "60s", *faults("crash"), code=None)
        self.call("serve", "run.stopline", "--idle", 3)
        self.assertEqual(self.data("print sum")["trust"]["state"], "unchecked")
        self.assertIn(f"[0] {line('FAULT')}  -3  assigned to slot", self.do("origin slot rank 1")[0])
        self.wait_until(lambda: not self.processes())

    def test_join(self):
        self.call("serve", *faults("hang"))
        first = Terminal(self, "join")
        first.type("", "no job", "(faults all) ")
        first.type("run\n", "[1] greetings from rank 1", "Deadlock")
        first.type("\x03", f"{line('HANG')} main")
        first.type("replay\n", "End the Job? (y or [n]) ")
        os.close(first.master)
        first.process.wait(PATIENCE)

        second = Terminal(self, "join", "faults")
        second.type("focus 1\n", "(faults rank 1) ")
        second.type("p slot\n", "[1] slot = -3")
        second.type("sleep 3000\n", "Ctrl+C cancels")
        second.type("\x03", "sleep 3000: cancelled")
        second.type("quit\n", "(y or [n]) ")
        second.type("n\n", "(faults rank 1) ")
        second.type("leave\n", "The run goes on.")
        self.assertEqual(second.process.wait(PATIENCE), 0)

        third = Terminal(self, "join")
        third.type("focus all\n", "(faults all) ")
        third.type("replay\n", "End the Job? (y or [n]) ")
        third.type("y\n", "[1] greetings from rank 1")
        third.type("quit\n", "(y or [n]) ")
        third.type("y\n", "The run has ended.")
        self.assertEqual(third.process.wait(PATIENCE), 0)

    def test_slow_origin_at_the_prompt(self):
        prompt = Terminal(self, "--cli", "--wait", "1", *faults("crash"))
        prompt.type("run within 200\nfindings wait within 200\n", "[crash]")
        gdbs = [pid for pid, name in self.processes().items() if name == "gdb"]
        for pid in gdbs:
            os.kill(pid, signal.SIGSTOP)
        prompt.type("origin slot rank 1\n", *["Ctrl+C cancels"] * 5)  # drawn twice a second
        for pid in gdbs:
            os.kill(pid, signal.SIGCONT)
        prompt.type("", f"[0] {line('FAULT')}  -3  assigned to slot")
        prompt.type("quit\n")
        prompt.process.wait(PATIENCE)

    def test_window(self):
        self.environment.update(QT_QPA_PLATFORM="offscreen", XDG_CONFIG_HOME=str(self.gates))
        window = self.start("--serve", "shown", *faults("crash"))
        self.wait_until((self.runs / "shown.socket").exists)
        self.do("run", "findings wait")
        self.assertIn(f"[0] {line('FAULT')}  -3  assigned to slot", self.do("origin slot rank 1")[0])
        self.do("screenshot chain", "quit 5", code=5)
        self.finish(window, 5)
        self.assertEqual((self.folder / "chain.png").read_bytes()[:4], b"\x89PNG")


if __name__ == "__main__":
    unittest.main()
