"""`--batch --json` on real jobs."""
import json
import subprocess
import unittest

from inspect_support import BUILD, PROGRAMS, InspectCase, placed


def line_of(location):
    return f"{location['file'].split('/')[-1]}:{location['line']}"


class Tests(InspectCase):
    def objects(self, verbs, *job, code=0):
        done = subprocess.run(list(map(str, [self.stopline, "--batch", "-", "--json", *job])), cwd=self.folder,
                              env=self.environment, input=placed(verbs).replace("; ", "\n"), text=True,
                              capture_output=True, timeout=240)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def data(self, verbs, *job):
        """By verb, of its last use."""
        objects = self.objects(verbs, *job)
        self.assertEqual([one["command"] for one in objects], placed(verbs).replace("-p", "p").split("; "))
        return {one["verb"]: one["data"] for one in objects}

    def test_envelope_and_errors(self):
        text = 'a "b" \\ é\t<c>'
        self.assertEqual(self.objects(f"# note; ECHO {text}; -c; wait running 5; echo never", "true", code=1), [
            {"line": 2, "command": f"ECHO {text}", "verb": "echo", "ok": True, "text": [text], "data": {}},
            {"line": 3, "command": "c", "verb": "continue", "ok": False, "text": [], "data": {},
             "error": {"code": "failed", "message": "there is no job"}},
            {"line": 4, "command": "wait running 5", "verb": "wait", "ok": False, "text": [], "data": {},
             "error": {"code": "failed", "message": "there is no rank 5: the job has 0 ranks"}}])
        self.assertEqual(self.objects("run; undo now", "true", code=2),
                         [{"line": 2, "ok": False, "error": {
                             "code": "invalid", "message": "`now` is not expected here; usage: undo"}}])
        [failure] = self.objects("ranks", "open", "missing.stopline", code=1)
        self.assertEqual((set(failure), failure["error"]["code"]), ({"ok", "error"}, "failed"))

    def test_state(self):
        data = self.data("break @UPDATE if rank < 9; run; wait; ranks; breakpoints; stack 1; stacks; locals 0; "
                         "-print 6 / (rank - 1) rank 1-2; across energy; array values rank 2; parts cell rank 0; "
                         "checkpoints 0; up; origin energy rank 2", "--rewind", "auto", "-n", 4, PROGRAMS / "cells")
        ranks = data["ranks"]["ranks"]
        self.assertEqual([(one["rank"], one["state"], one["reason"], line_of(one["location"])) for one in ranks],
                         [(rank, "stopped", "breakpoint", placed("@UPDATE")) for rank in range(4)])
        self.assertEqual({(one["side"], one["event"]) for one in ranks}, {("after", 4)})
        [point] = data["breakpoints"]["breakpoints"]
        self.assertEqual((point["id"], point["verb"], point["condition"], point["hits"]), (1, "break", "rank < 9", 4))
        self.assertEqual([line_of(frame["location"]) for frame in data["stack"]["ranks"][0]["frames"]],
                         placed("@UPDATE @CALL").split())
        [main] = data["stacks"]["tree"]
        self.assertEqual((main["ranks"], line_of(main["callees"][0]["location"])), ([0, 1, 2, 3], placed("@UPDATE")))
        self.assertIn({"name": "local", "type": "int", "value": "0", "argument": False},
                      data["locals"]["ranks"][0]["variables"])
        self.assertEqual(data["print"]["values"], [{"rank": 1, "error": "Division by zero"}, {"rank": 2, "value": "6"}])
        self.assertEqual(data["across"]["answers"], [{"ranks": [0, 1, 3], "value": "2.5"},
                                                     {"ranks": [2], "value": "nan(0x8000000000000)", "mark": "NaN"}])
        self.assertEqual(data["array"]["arrays"], [{"rank": 2, "type": "double", "shape": "[0:4]", "count": 4, "min": 2,
                                                    "max": 4, "allFinite": False, "values": ["2", "2", "nan", "4"]}])
        self.assertEqual(data["parts"]["ranks"][0]["variables"][1], {"name": "mass", "type": "double", "value": "1.5"})
        [checkpoints] = data["checkpoints"]["ranks"]
        self.assertEqual((checkpoints["past"], checkpoints["events"][0]), (False, 0))
        link = data["origin"]["links"][-1]
        self.assertEqual((link["rank"], link["value"], link["what"].split(":")[0]), (2, "nan", "assigned to energy"))

    def test_history(self):
        data = self.data("run; wait exited; races; events 0 3 4; point 0 3 before; stopline past; matrix",
                         "-n", 3, BUILD / "tests/programs/unordered")
        self.assertEqual([one["exitCode"] for one in data["wait"]["ranks"]], [0, 0, 0])
        race = data["races"]["races"][0]
        self.assertEqual([(call["rank"], call["event"], call["function"])
                          for call in (race["call"], race["send"], race["alternatives"][0]["send"])],
                         [(0, 3, "MPI_Recv"), (1, 3, "MPI_Send"), (2, 7, "MPI_Send")])
        begin, end = data["events"]["events"]
        self.assertEqual((begin["kind"], begin["receive"], line_of(begin["location"])),
                         ("begin", {"tag": 1, "bytes": 4}, "unordered.c:11"))
        self.assertEqual((end["event"], end["status"]), (4, {"peer": 1, "tag": 1, "bytes": 4}))
        self.assertEqual(data["stopline"]["places"][0], {"rank": 0, "event": 3, "side": "before"})
        self.assertEqual(data["matrix"]["pairs"][0], {"sender": 1, "receiver": 0, "messages": 3, "bytes": 12})

    def test_deadlock(self):
        _, findings, messages, wait = self.objects("run; findings wait; messages; wait within 0.1",
                                                   "-n", 2, BUILD / "tests/programs/deadlock", code=3)
        finding = findings["data"]["findings"][0]
        self.assertEqual((finding["id"], finding["level"], finding["ranks"]), ("deadlock", "error", [0, 1]))
        self.assertEqual(line_of(finding["places"][0]["location"]), "deadlock.c:9")
        self.assertEqual([(one["sender"], one["receiver"], one["tag"], one["state"], one["send"])
                          for one in messages["data"]["messages"]],
                         [(1, 0, 9, "unsent", None), (0, 1, 9, "unsent", None)])
        self.assertEqual(wait["error"], {"code": "timeout", "message": "not so after 0.1 s"})


unittest.main()
