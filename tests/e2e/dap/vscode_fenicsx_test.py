"""A FEniCSx script in VS Code, without a launch.json."""
import shutil
import unittest
from pathlib import Path

from selenium.webdriver.common.keys import Keys

from vscode_case import BUILD, CONSOLE, THREADS, VARIABLES, VsCodeCase


class Tests(VsCodeCase):
    def setUp(self) -> None:
        self.make_workspace("membrane")
        shutil.copy(Path(__file__).parent / "programs/membrane.py", self.workspace)
        # The job gets Debian's Python, and compiles its forms into an empty cache.
        wrapper = self.home / "stopline"
        wrapper.write_text(f'#!/bin/sh\nPATH=/usr/bin:$PATH XDG_CACHE_HOME={self.home} '
                           f'exec {BUILD}/bin/stopline "$@"\n')
        wrapper.chmod(0o755)
        self.start_editor(wrapper)

    def test_script(self) -> None:
        self.perform(self.run_to_a_breakpoint, self.look_at_values, self.step_back, self.assign_and_finish)

    def type_in_console(self, text: str) -> None:
        self.code.click(".repl-input-wrapper .view-lines")
        self.code.press(text + " ", Keys.ESCAPE, Keys.ENTER)

    def wait_ranks(self, state: str) -> None:
        self.code.wait_texts(THREADS, f"rank 0: {state}", f"rank 1: {state}")

    def run_to_a_breakpoint(self) -> None:
        code = self.code
        code.click(".explorer-folders-view .monaco-list-row", "membrane.py")
        code.point_at_source("volume = round", "volume").click().perform()
        code.wait_texts(".statusbar-item", "Python")
        code.press(Keys.F9)
        code.find(".editor-instance .codicon-debug-breakpoint")
        code.press(Keys.F5)
        code.find(".quick-input-title", "Number of ranks")
        code.press("2", Keys.ENTER)
        self.wait_ranks("stopped at breakpoint, membrane.py:17")
        code.click_tool("Step Over")
        self.wait_ranks("stopped after step, membrane.py:18")

    def look_at_values(self) -> None:
        code = self.code
        code.click(".pane-header", "WATCH")
        code.enlarge(".part.sidebar", wider=170)
        code.wait_texts(VARIABLES, "load = 2.0", "volume = 2.0")
        code.find(VARIABLES, "heights = float64[")
        code.click(".debug-variables .scope", "Globals")
        code.wait_texts(VARIABLES, "LOAD = 2.0")
        self.type_in_console("'height' in fields")
        code.wait_texts(CONSOLE, "True")
        self.type_in_console("across square.comm.size")
        code.find(CONSOLE, "[0,1] 2")
        code.point_at_source("return fields", "name").perform()
        code.find(".debug-hover-widget", "'f'")
        self.screenshot("fenicsx-values")

    def step_back(self) -> None:
        code = self.code
        code.click(".codicon-debug-step-back")
        self.wait_ranks("stopped after step, membrane.py:17 (past)")
        code.until(lambda: {"load = 2.0", "volume = 2.0"} & set(code.texts(VARIABLES)) == {"load = 2.0"})
        code.click(".part.panel .action-label", "DIAGRAM")
        with code.webview():
            code.find('#calls [title$="membrane.py:17"]')
        self.screenshot("fenicsx-past")
        code.click(".statusbar-item", "In the past")
        code.wait_texts(VARIABLES, "volume = 2.0")

    def assign_and_finish(self) -> None:
        code = self.code
        code.click(".part.panel .action-label", "DEBUG CONSOLE")
        self.type_in_console("set var volume *= 4")
        code.wait_texts(VARIABLES, "volume = 8.0")
        code.click_tool("Continue")
        code.wait_texts(CONSOLE, "[0] f 8.0 True", "[1] f 8.0 True")
        self.wait_ranks("exited with code 0")
        self.screenshot("fenicsx-end")
        code.click_tool("Stop")


if __name__ == "__main__":
    unittest.main()
