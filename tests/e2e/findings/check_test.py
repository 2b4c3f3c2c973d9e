"""`stopline check`: each kind of misuse, exit codes, suppressions and reports."""
import html.parser
import json
import re
import shutil
import unittest
from pathlib import Path

from findings_support import BUILT, HERE, RECEIVES_NOT_CHECKED, CheckCase

SOURCE = HERE / "programs/misuse.c"
MARKS = {number: found[1] for number, line in enumerate(SOURCE.read_text().splitlines(), 1)
         if (found := re.search(r"/\* (\w+) \*/", line))}
LINES = {mark: number for number, mark in MARKS.items()}


class Page(html.parser.HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.tags, self.links, self.text = set(), set(), ""
        self.feed(path.read_text())

    def handle_starttag(self, tag, attrs):
        self.tags.add(tag)
        self.links.update(value for name, value in attrs if name in ("src", "href"))

    def handle_data(self, data):
        self.text += data


class Tests(CheckCase):
    def misuse(self, *mistakes, **how):
        """The findings, with marks for line numbers and without the lists of ranks."""
        lines = [re.sub(r" \(ranks? [^()]*\) \[", " [", line) for line in self.check("misuse", 2, *mistakes, **how)]
        return [re.sub(r"^\d+", lambda number: MARKS[int(number[0])], line) for line in lines]

    def files(self):
        return sorted(path.name for path in self.folder.iterdir())

    def test_arguments(self):
        self.assertEqual(self.misuse("arguments"), [
            f"{name}: error: The argument {name} of {rest}. [invalid-argument]" for name, rest in (
                ("count", "MPI_Send is -3, which is negative"),
                ("dest", "MPI_Send is 2, but the ranks of its communicator are 0 to 1"),
                ("buf", "MPI_Recv is a null pointer"),
                ("datatype", "MPI_Send is MPI_DATATYPE_NULL"),
                ("comm", "MPI_Send is MPI_COMM_NULL"),
                ("root", "MPI_Bcast is 5, but the ranks of its communicator are 0 to 1"),
                ("op", "MPI_Allreduce is MPI_OP_NULL, which is not a reduction"))])

    def test_buffers(self):
        self.assertEqual(self.misuse("sizes", "ownership"), [
            "heap: error: MPI_Sendrecv may write 12 bytes, but its buffer ends after 8 "
            "(in an allocation of 40 bytes). [buffer-too-small]",
            "callee: error: MPI_Sendrecv may write 16 bytes, but `local` has room for 12. [buffer-too-small]",
            "static: error: MPI_Sendrecv may write 12 bytes, but `table` has room for 8. [buffer-too-small]",
            "overlap: error: MPI_Send sends from memory that an incomplete MPI_Irecv receives into. [buffer-overlap]",
            "owner: note: rank 0: MPI_Irecv from 1 tag 0",
            "start: error: The buffer of MPI_Start changed before the request completed. [buffer-modified]",
            "wait: note: rank 0: MPI_Wait",
            "returned: error: The buffer of MPI_Isend is a local variable of a function that returned before the "
            "request completed. [buffer-freed]",
            "late: note: rank 0: MPI_Wait",
            "float: warning: MPI_Bcast uses MPI_INT for `real`, which holds float. [buffer-type]"])

    def test_types(self):
        self.assertEqual(self.misuse("types"), [
            "ints: error: MPI_Recv on rank 1 expects MPI_INT, but rank 0 sent MPI_FLOAT. [type-mismatch]",
            "pair: note: rank 0: MPI_Send to 1 tag 0 8 B",
            "operation: error: The operation of MPI_Allreduce differs: MPI_SUM on rank 0, MPI_MAX on rank 1. "
            "[collective-mismatch]",
            "operation: note: rank 1: MPI_Allreduce",
            "commit: note: The datatype committed here is never freed. [datatype-leak]"])

    def test_leaks_and_thread_level(self):
        self.assertEqual(self.misuse("window", "thread", "leaks"), [
            "thread: error: A thread other than the main one calls MPI_Barrier, which MPI_THREAD_SINGLE does not "
            "allow. [thread-level]",
            "lost: warning: Rank 1 reaches MPI_Finalize without receiving this message from rank 0 (tag 9, 8 bytes). "
            "[message-leak]",
            "dup: warning: Rank 0 never frees 12 communicators made by this MPI_Comm_dup. [communicator-leak]",
            "window: note: Rank 0 never frees a window made by this MPI_Win_allocate. [window-leak]"])

    def test_bad_ends(self):
        self.assertEqual(self.misuse("finalized"),
                         ["finalized: error: MPI_Barrier is called after MPI_Finalize. [call-outside-mpi]"])
        self.assertEqual(self.misuse("fail"), ["fail: error: Rank 1 exited with code 3. [exit-code]"])

    def test_timeout(self):
        self.assertEqual(self.misuse("poll", options=["--timeout", 3])[0],
                         "poll: error: The time limit ended the job with ranks 0,1 in MPI_Iprobe. [timeout]")

    def test_deadlock_leaves_only_the_recording(self):
        self.environment["CHECK_TEST_MARK"] = str(self.folder)
        self.assertEqual(self.misuse("hang")[0], f"hang: error: Deadlock: ranks 0,1 wait in MPI_Recv "
                                                 f"(misuse.c:{LINES['hang']}) for each other. [deadlock]")
        self.assertEqual(self.files(), ["check.stopline"])
        self.assertIn("whole      yes", self.call(self.stopline, "info", "check.stopline"))
        del self.environment["CHECK_TEST_MARK"]
        self.call("sh", "-c", 'while grep -qsF "MARK=$0" /proc/[0-9]*/environ; do sleep 0.1; done', self.folder,
                  seconds=20)

    def test_lawful_program(self):
        earlier = b"STLEC\r\x1a\nan earlier failure"
        (self.folder / "check.stopline").write_bytes(earlier)
        self.check("lawful", 2, code=0)
        self.assertEqual(self.text, "sum 1\n" + RECEIVES_NOT_CHECKED + "stopline: no findings.\n")
        self.assertEqual([path.read_bytes() for path in self.folder.iterdir()], [earlier])

    def test_late_thread(self):
        self.check("lawful", 2, "threads", code=0)
        self.assertEqual(self.text, "sum 1\nstopline: not checked: deadlocks of ranks with several MPI threads; "
                                    "data races between threads (see --threads).\n"
                                    "stopline: no findings.\n")

    def test_suppressions(self):
        found = self.misuse("unsafe", options=["--suppress", "potential-deadlock:other.c"])
        self.assertEqual(found[0], "unsafe: warning: Only buffering prevents a deadlock: ranks 0,1 would wait in "
                                   f"MPI_Send (misuse.c:{LINES['unsafe']}) for each other. [potential-deadlock]")
        self.assertIn("these suppressions match no finding: `potential-deadlock:other.c`.", self.text)
        self.assertIn("no findings, 1 suppressed", self.script("suppress * unsafe; findings", "open", "check.stopline"))
        self.assertIn("`* other.c` matches none of the present findings",
                      self.script("findings; suppress * other.c", "open", "check.stopline"))
        (self.folder / ".stopline-suppressions").write_text(f"# known\npotential-deadlock misuse.c:{LINES['unsafe']}\n")
        self.misuse("unsafe", "leaks", options=["--suppress", "*-leak"], code=0)
        self.assertIn("no findings, 3 suppressed", self.text)
        self.assertNotIn("match no finding", self.text)

    def test_option_behind_the_program(self):
        self.misuse("--memory", code=0)
        self.assertRegex(self.text, r"--memory went to the program, because it follows \S+\. .*\n.*no findings")
        self.assertIn("--memory went to the program", self.call(self.stopline, "check", "true", "--memory", code=2))

    def test_could_not_run(self):
        for words, reason in ((["--suppress", "dedlock", "true"], "`dedlock` is not a finding id"),
                              (["--suppressions", "/dev/zero", "true"], "larger than 1 MiB"),
                              (["--html", "missing/report.html", "true"], "missing/report.html cannot be written"),
                              (["--html", "a", "--sarif", "a", "true"], "--sarif needs a file name of its own"),
                              (["--timeout", "nan", "true"], "--timeout needs a number"),
                              (["--explore", "0", "true"], "--explore needs a number"),
                              ([], "check needs a program"),
                              (["./absent"], "absent"),
                              (["-n", "1", "true"], "No rank called MPI_Init")):
            self.assertIn(reason, self.call(self.stopline, "check", *words, code=2))
        self.assertEqual(self.files(), [])

    def test_reports_keep_text(self):
        name = "<img src=x> [a](1) %1.c"
        shutil.copy(SOURCE, self.folder / name)
        self.call("mpicc", "-g", name, "-o", "<b>app")
        self.check(self.folder / "<b>app", 2, "unsafe", "hang", options=["--html", "r.html", "--sarif", "r.sarif"])
        output = "<script>alert('out')</script> & {0} [link](1)\n"
        self.assertEqual(self.text.count(output), 2)

        page = Page(self.folder / "r.html")
        self.assertEqual(page.tags & {"script", "img", "b", "link", "svg", "mark"}, {"svg", "mark"})
        self.assertEqual(page.links, {"#f1", "#f2"})
        stacks = f"main {name}:{LINES['caller']}  ranks 0,1\n  hang {name}:{LINES['hang']}  ranks 0,1\n    MPI_Recv"
        for text in (output, stacks, "<b>app unsafe hang", "NONE); /* hang */", "event 7: MPI_Recv from 1 tag 0"):
            self.assertIn(text, page.text)

        run = json.loads((self.folder / "r.sarif").read_text())["runs"][0]
        result = run["results"][0]
        self.assertEqual([(one["ruleId"], one["level"]) for one in run["results"]],
                         [("deadlock", "error"), ("potential-deadlock", "warning")])
        self.assertEqual(run["tool"]["driver"]["rules"][result["ruleIndex"]]["id"], "deadlock")
        self.assertIn(r"<img src=x> \[a\](1) %1.c", result["message"]["text"])
        self.assertEqual(result["locations"][0]["physicalLocation"], {
            "artifactLocation": {"uri": "%3Cimg%20src%3Dx%3E%20%5Ba%5D%281%29%20%251.c", "uriBaseId": "SRCROOT"},
            "region": {"startLine": LINES["hang"]}})
        self.assertEqual(run["artifacts"][0]["contents"]["text"], 2 * output)

    def test_held_rank_is_free(self):
        text = self.script(f"break misuse.c:{LINES['hang']} rank 1; run; wait stopped 1; wait events 0 3; "
                           "findings; continue; findings wait; findings 1; go; expect place 0 before 3; "
                           "expect place 1 before 3; findings", "-n", 2, BUILT / "misuse", "hang")
        self.assertEqual(re.findall(r"^(no findings|1 error)$", text, re.MULTILINE), ["no findings"] + 2 * ["1 error"])

    def test_manual_lists_all_ids(self):
        listed = [tuple(line.split()[:2]) for line in self.call(self.stopline, "check", "--list").splitlines()]
        page = Path(HERE.parents[2], "resources/docs/finding-ids.md").read_text()
        self.assertEqual(sorted(re.findall(r"^\| `([a-z-]+)` \| (\w+)", page, re.MULTILINE)), sorted(listed))


if __name__ == "__main__":
    unittest.main()
