"""A client of the Debug Adapter Protocol that keeps track of the threads as an editor does."""
import json
import os
import select
import subprocess
import time
import uuid
from pathlib import Path

PATIENCE = 120


class Refused(Exception):
    pass


def framed(body: bytes) -> bytes:
    return b"Content-Length: %d\r\n\r\n%s" % (len(body), body)


def marked_processes(mark: str) -> list[int]:
    found = []
    for entry in Path("/proc").glob("[0-9]*"):
        try:
            if mark.encode() in (entry / "environ").read_bytes():
                found.append(int(entry.name))
        except OSError:
            continue  # it has ended, or is another user's
    return found


class Client:
    def __init__(self, stopline, directory):
        self.mark = uuid.uuid4().hex
        self.process = subprocess.Popen([stopline, "dap"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=directory,
                                        env={**os.environ, "DAP_TEST_MARK": self.mark, "XDG_CONFIG_HOME": directory})
        self.unread = b""
        self.messages = []
        self.sent = 0
        self.stops = {}  # by rank, of the threads that are stopped
        self.lead = None  # the rank that the editor shows

    def write(self, data: bytes):
        self.process.stdin.write(data)
        self.process.stdin.flush()

    def send(self, command, /, **arguments) -> int:
        self.sent += 1
        request = {"command": command, "arguments": arguments, "type": "request", "seq": self.sent}
        self.write(framed(json.dumps(request).encode()))
        return self.sent

    def receive(self, deadline):
        while True:
            header, separator, rest = self.unread.partition(b"\r\n\r\n")
            if separator and len(rest) >= (length := int(header.removeprefix(b"Content-Length: "))):
                self.unread = rest[length:]
                return json.loads(rest[:length])
            ready = select.select([self.process.stdout], [], [], max(0, deadline - time.monotonic()))[0]
            data = os.read(self.process.stdout.fileno(), 1 << 16) if ready else b""
            if not data:
                last = "\n".join(json.dumps(message)[:400] for message in self.messages[-25:])
                raise AssertionError(f"The adapter {'has ended' if ready else 'is silent'}. It last sent:\n{last}")
            self.unread += data

    def until(self, condition):
        """Reads messages until the condition gives a true value, and returns that."""
        deadline = time.monotonic() + PATIENCE
        while not (result := condition()):
            message = self.receive(deadline)
            assert message["seq"] == len(self.messages) + 1, message
            self.messages.append(message)
            body = message["body"]
            if message.get("event") == "continued":
                self.stops.pop(body["threadId"] - 1, None)
            elif message.get("event") == "stopped":
                everyone = self.events("thread") if body["allThreadsStopped"] else [body]
                self.stops.update({thread["threadId"] - 1: body for thread in everyone})
                self.lead = self.lead if body["preserveFocusHint"] else body["threadId"] - 1
        return result

    def response(self, number, since=0):
        return self.until(lambda: [one for one in self.messages[since:] if one.get("request_seq") == number])[0]

    def result(self, number):
        response = self.response(number)
        if not response["success"]:
            raise Refused(response["message"])
        return response["body"]

    def request(self, command, /, **arguments):
        return self.result(self.send(command, **arguments))

    def events(self, name):
        return [message["body"] for message in self.messages if message.get("event") == name]

    def output(self, category):
        return "".join(event["output"] for event in self.events("output") if event["category"] == category)

    def wait_stopped(self, *ranks):
        self.until(lambda: set(ranks) <= set(self.stops))
        return [self.stops[rank]["reason"] for rank in ranks]

    def move(self, command, rank, *awaited):
        """Resumes a thread, and returns the reasons of the next stops of `awaited`."""
        self.request(command, threadId=rank + 1)
        for one in awaited:
            self.stops.pop(one, None)
        return self.wait_stopped(*awaited)

    def names(self):
        return [thread["name"] for thread in self.request("threads")["threads"]]

    def stack(self, rank):
        return self.request("stackTrace", threadId=rank + 1)["stackFrames"]

    def children(self, parent, **page):
        listed = self.request("variables", variablesReference=parent["variablesReference"], **page)["variables"]
        return {variable["name"]: variable for variable in listed}

    def scope(self, rank, index=0):
        return self.request("scopes", frameId=self.stack(rank)[0]["id"])["scopes"][index]

    def evaluate(self, expression, rank, context="watch", level=0):
        return self.request("evaluate", expression=expression, context=context, frameId=self.stack(rank)[level]["id"])

    def console(self, text):
        return self.request("evaluate", expression=text, context="repl")["result"]

    def set_breakpoints(self, path, *breakpoints):
        return self.request("setBreakpoints", source={"path": str(path)}, breakpoints=breakpoints)["breakpoints"]

    def own_processes(self):
        """The adapter, and the idle helpers that it keeps for the whole session."""
        found = [self.process.pid]
        for pid in marked_processes(self.mark):
            try:
                parent = int(Path(f"/proc/{pid}/stat").read_text(errors="replace").rpartition(")")[2].split()[1])
                words = set(Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0"))
            except OSError:
                continue  # it has ended
            if parent == self.process.pid and words & {b"signal-witness", b"stopline-keeper"}:
                found.append(pid)
        return found

    def wait_until_only(self, allowed=list):
        """Returns the other processes of this session, if they do not end in time. Reads no message."""
        deadline = time.monotonic() + PATIENCE
        while (left := set(marked_processes(self.mark)) - set(allowed())) and time.monotonic() < deadline:
            time.sleep(0.05)
        return sorted(left)

    def leftovers(self):
        """Waits for the adapter's exit, and returns the processes that outlive it."""
        self.process.wait(PATIENCE)
        return self.wait_until_only()
