"""Each option and verb that writes a file replaces only a file of its own kind, and writes it privately."""
import json
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from files_case import STOPLINE, TOKEN, FilesCase, app, job, line

ROOT = Path(__file__).resolve().parents[3]
DATA = b"dt 0.1\n"
FILE = object()
WRITES = app("write=started")
# These share the options of `open`, but need a foreign job or a core file before they look at them.
LIKE_OPEN = dict.fromkeys(("attach", "cores"), "open")
# The arguments after the subcommand with which each writing option is tried.
OPTION_WRITERS = {
    ("record", "output"): ("-o", FILE, *WRITES),
    ("record", "html"): ("--last", "1s", "--html", FILE, *WRITES),
    ("check", "output"): ("-o", FILE, *WRITES),
    ("check", "html"): ("--html", FILE, *WRITES),
    ("check", "sarif"): ("--sarif", FILE, *WRITES),
    ("explain", "html"): ("--html", FILE, *WRITES),
    ("replay", "output"): ("run.stopline", "--data=all", "-o", FILE),
    ("export", "output"): ("--format", "chrome", "-o", FILE, "run.stopline"),
    **{(name, "debug-log"): ("--debug-log", FILE, *WRITES) for name in ("record", "check", "explain", "serve")},
    ("replay", "debug-log"): ("run.stopline", "--rank", 0, "--debug-log", FILE),
    ("verify", "debug-log"): ("run.stopline", "--debug-log", FILE),
    ("dap", "debug-log"): ("--debug-log", FILE),
    **{(name, option): (*script, f"--{option}", FILE, *operands)
       for name, operands in (("", WRITES), ("open", ("run.stopline",)))
       for option, script in (("debug-log", ("--batch", "script")), ("transcript", ("--batch", "script")),
                              ("screenshot", ()), ("screenshots", ("--session-script", "script")))},
}
# These name files that are only read, or directories in which Stopline makes new files of its own.
OTHER_OPTIONS = {"batch", "session-script", "input", "suppressions", "reference", "noise", "executable", "debug-build",
                 "wd", "log-directory"}
# The lines that try each writing verb, with the name of a file that it can write.
VERB_WRITERS = {
    "array": {"a.csv": "array field csv {}", "a.npy": "array field npy {}", "a.png": "array field png {}"},
    "whole-array": {"w.npy": "whole-array field npy {}", "w.png": "whole-array field png {}"},
    "save-values": {"v.csv": "save-values {}"},
    "save": {"s.stopline": "save {} none"},
    "keep-good": {"g.stopline": "keep-good {}"},
    "export": {f"{subject}.{form}": f"export {subject} {{}}" for subject, forms in (
        ("findings", "txt html sarif"), ("chain", "txt html"), ("explanation", "txt html")) for form in forms.split()},
    "picture": {f"p.{form}": "picture {}" for form in ("svg", "png", "pdf")},
    "screenshot": {"shot.png": "screenshot shot"},
}
READING_VERBS = {"open", "goto-output", "counts", "diff", "debug-build", "source"}
# Only these files of the front ends open a file for writing without the guard.
UNGUARDED_SOURCES = {
    "app/batch/script_files.cpp": "takes its descriptor from the guard",
    "app/commands/chosen_job.cpp": "a temporary folder",
    "app/commands/job_exchange.cpp": "a temporary folder",
    "app/commands/self_test.cpp": "a temporary folder",
    "app/demos/demo_build.cpp": "a folder that it has just created",
    "app/remote/run_folder.cpp": "the private folder of served runs",
    "app/script/build_sources.cpp": "a temporary folder",
    "app/serve/serve_main.cpp": "the private folder of served runs",
    "app/window/panel_layout.cpp": "a buffer in memory",
}


class Tests(FilesCase):
    def test_tables_have_no_unknown_writer(self) -> None:
        """A new option, verb or dialog that names a file must be added to a table above."""
        subcommands = re.findall(r"^  ([a-z]+) ", self.stopline("help").split("The options below")[0], re.M)
        options = {(LIKE_OPEN.get(name, name), option) for name in {"", *subcommands} - {"stopline"}
                   for option in re.findall(r"--([a-z-]+) <(?:file|directory|folder|path)>",
                                            self.stopline(*name.split(), "--help"))}
        self.assertEqual({one for one in options if one[1] not in OTHER_OPTIONS}, set(OPTION_WRITERS))
        usages = re.findall(r"^  ([a-z-]+)( .*)$", self.stopline("help", "verbs"), re.M)
        verbs = {verb for verb, rest in usages if re.search(r"\b(FILE|DIRECTORY|FOLDER|PATH)\b(?!:)", rest)}
        self.assertEqual(verbs - READING_VERBS | {"screenshot"}, set(VERB_WRITERS))
        opens = re.compile(r"QSaveFile|::(WriteOnly|ReadWrite|Append|NewOnly)\b|ofstream|O_CREAT|QFile::(copy|rename)|"
                           r"std::rename|fopen\(")
        sources = {str(path.relative_to(ROOT)) for folder in ("app", "viewer")
                   for path in (ROOT / folder).rglob("*.cpp") if opens.search(path.read_text())}
        self.assertEqual(sources, set(UNGUARDED_SOURCES))

    def test_tables_of_options_refuse(self) -> None:
        self.stopline("record", *app())
        (self.folder / "script").write_text("run\nwait exited\n")
        (self.folder / "in.png").write_bytes(DATA)
        before = self.contents()
        for (name, option), arguments in OPTION_WRITERS.items():
            with self.subTest(name=name, option=option):
                output = self.stopline(*name.split(), *("in.png" if one is FILE else one for one in arguments),
                                       code=1 if name == "export" else 2)
                self.assertRegex(output, r"in\.png.*(it exists and is no |is no directory)")
                self.assertEqual(self.contents(), before)

    def test_verbs(self) -> None:
        files = {name: verb.format(name) for lines in VERB_WRITERS.values() for name, verb in lines.items()}
        for name in files:
            (self.folder / name).write_bytes(DATA)
        verbs = "\n".join(files.values())
        (self.folder / "script").write_text(
            f"break {line('END')}\nrun\nwait\nvalues step at {line('STEP')}\nexplain\norigin field[0][0]\npresent\n" +
            "".join(f"-{verb}\n" for verb in files.values()) +
            f"shell cat {' '.join(files)} > kept; rm {' '.join(files)}\n{verbs}\n"
            f"shell chmod 644 {' '.join(files)}\n{verbs}\n")
        output = self.stopline("--session-script", "script", *app())
        self.assertEqual(output.count("it exists and is no "), len(files), output)
        self.assertEqual(self.read("kept"), DATA * len(files))
        self.assertEqual({name: self.mode(name) for name in files}, dict.fromkeys(files, 0o600))
        self.assertEqual(self.names("*.stopline*"), ["g.stopline", "s.stopline"])

    def test_record_replaces_no_other_file(self) -> None:
        shutil.copy(self.folder / "app", self.folder / "copy")
        for name in ("in.dat", "a.stopline.part", "b.stopline.files", "c.stopline.history", "d.stopline.trial"):
            (self.folder / name).write_bytes(DATA)
        (self.folder / "link").symlink_to("in.dat")
        self.link_devices()
        before = self.contents()
        for name, cause in (("app.c", "it is a source file"), ("copy", "it is a program"),
                            ("link", "it exists and is no recording"), ("stdout", "it is no regular file"),
                            ("a.stopline", "it needs the name a.stopline.part, but it exists and is no recording"),
                            ("b.stopline", "it needs the name b.stopline.files, but that is no directory"),
                            ("c.stopline", "it needs the name c.stopline.history, but that is no directory")):
            for options in (), ("--until-fail", 2):
                output = self.stopline("record", *options, "-o", name, *job("./copy", 0, "write=started"), code=2)
                self.assertIn(f"{name} cannot be written: {cause}", output)
        self.stopline("record", "--until-fail", 2, "-o", "d.stopline", *WRITES, code=2)
        self.assertIn("it is a source file", self.stopline("--batch", "-", "--transcript", "app.c", *WRITES, code=2))
        self.assertIn("--html needs a file name of its own, but -o names ./x too.",
                      self.stopline("record", "--last", "1s", "-o", "x", "--html", "./x", *WRITES, code=2))
        self.assertEqual(self.contents(), before)

    def test_record_leaves_the_jobs_result(self) -> None:
        output = self.stopline("record", "-o", "out", *app("write=out"), code=1)
        self.assertIn("out.part cannot be given its name out: it exists and is no recording.", output)
        self.assertEqual(self.read("out"), b"result\n")
        self.assertIn("Recording of 1 rank", self.stopline("info", "out.part"))

    def test_reports_are_private_and_repeatable(self) -> None:
        names = ("explain.html", "log", "flight.html", "check.html", "check.sarif", "run.json")
        for _ in range(2):
            self.stopline("record", "--last", "1s", "--html", "flight.html", *app("crash"), code=139)
            self.stopline("explain", "--html", "explain.html", "--debug-log", "log", "run.stopline", code=1)
            self.stopline("check", "--html", "check.html", "--sarif", "check.sarif", *app())
            self.stopline("export", "--format", "chrome", "-o", "run.json", "run.stopline")
            self.assertEqual({name: self.mode(name) for name in names}, dict.fromkeys(names, 0o600))
            for name in names:
                (self.folder / name).chmod(0o644)
        for name in ("explain.html", "flight.html"):
            self.assertIn(TOKEN.encode(), self.read(name))
        self.assertEqual(self.read("log").count(b"Stopline debug log"), 1)
        self.assertIn("is no HTML report", self.stopline("check", "--html", "check.sarif", *app(), code=2))

    def test_transcripts(self) -> None:
        """Most have no title, as in release 0.7."""
        title = "# Stopline transcript\n"
        for verbs, options, code, start in (("echo one", (), 0, ""), ("echo two", ("--json",), 0, ""),
                                            ("no-such-verb", (), 2, title), ("echo three", (), 0, "")):
            output = self.script(verbs, *options, "--transcript", "said", *app(), code=code)
            self.assertEqual((self.read("said").decode(), self.mode("said")), (start + output, 0o600))
        (self.folder / "mail").write_text("> run the tests again\n")
        self.assertIn("is no transcript", self.script("echo one", "--transcript", "mail", *app(), code=2))

    def test_links_and_streams(self) -> None:
        self.stopline("record", *app())
        export = ("export", "--format", "chrome", "run.stopline", "-o")
        (self.folder / "empty").touch()
        (self.folder / "link").symlink_to("absent")
        for name in ("empty", "link", "link", "/dev/null"):
            self.stopline(*export, name)
        self.assertEqual((self.read("absent"), (self.folder / "link").is_symlink()), (self.read("empty"), True))
        self.assertEqual(json.loads(self.stopline(*export, "/dev/stdout")), json.loads(self.read("empty")))
        with open(self.folder / "output", "wb") as output:
            output.write(DATA)
            output.flush()
            subprocess.run([STOPLINE, *export, "/dev/stdout"], cwd=self.folder, stdout=output, check=True, timeout=60)
        self.assertEqual(self.read("output"), DATA + self.read("empty"))
        first = self.script("echo one", "--transcript", "said", "--debug-log", "/dev/null", *app())
        os.link(self.folder / "said", self.folder / "backup")
        second = self.script("echo two", "--transcript", "said", *app())
        self.assertEqual((self.read("backup").decode(), self.read("said").decode()), (first, second))


if __name__ == "__main__":
    unittest.main()
