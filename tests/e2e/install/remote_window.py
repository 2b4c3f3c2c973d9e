"""The window as a user has it through `ssh -X`, stopped in a loop of the demo `rows`."""
import os
import subprocess
import tempfile
from pathlib import Path

from x_display import Display

SOURCE = Path(__file__).resolve().parents[3] / "resources/demo/rows.c"
LOOP = SOURCE.read_text().partition("MPI_Send(")[0].count("\n") + 1


class RemoteWindow(Display):
    def open(self, stopline, rows, launcher="mpirun.openmpi"):
        home, work = (self.enter_context(tempfile.TemporaryDirectory()) for _ in range(2))
        self.stopline = stopline
        self.environment = dict(os.environ, DISPLAY=self.forwarded, QT_QPA_PLATFORM="xcb", XDG_CONFIG_HOME=home,
                                XDG_STATE_HOME=home, XDG_RUNTIME_DIR=home)
        process = self.enter_context(subprocess.Popen(
            [stopline, "--serve", f"remote{os.getpid()}", launcher, "-n", "4", rows, "64", "8"], cwd=work,
            env=self.environment))
        self.callback(process.terminate)
        self.window = self.focus_window()
        self.do("break deal_rows", "break take_rows", "run", "wait", "delete all", f"break rows.c:{LOOP}", "focus 0",
                "continue", "wait", "delete all")

    def do(self, *verbs):
        return subprocess.check_output([self.stopline, "do", "--name", f"remote{os.getpid()}", *verbs],
                                       env=self.environment, text=True, timeout=120)
